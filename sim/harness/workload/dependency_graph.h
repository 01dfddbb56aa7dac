// A graph of dependencies between transactions, and the search for its cycles.
//
// Nodes 0 to transactions - 1 are transactions. The others are junctions, which let m + n edges
// stand for all m * n from one set to another: an edge of any kind leads in, and `onward` edges
// out.
#pragma once

#include <cstdint>
#include <vector>

namespace quorate::sim::workload::txn {

enum class Dependency : std::uint8_t { onward, ww, wr, rw, real_time };

struct Edge {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  Dependency kind = Dependency::onward;
  std::uint32_t key = 0;    // `key` and `place` serve only to explain a cycle
  std::uint32_t place = 0;  // the length of the list version that the edge concerns
};

using Path = std::vector<Edge>;  // from transaction to transaction, without the junctions

// Adya's classes of cycles. Each includes those before it.
enum class CycleClass {
  g0,           // only ww
  g1c,          // ww and wr
  single,       // at most one rw
  nonadjacent,  // no two rw in a row
  g2_item,      // any ww, wr and rw
  real_time,    // any edges
};

class DependencyGraph {
 public:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  explicit DependencyGraph(std::uint32_t transactions)
      : transactions_(transactions), first_(transactions, kNone) {}

  std::uint32_t add_junction();
  void add(const Edge& edge);  // ignores an edge from a node to itself
  void remove_last_edge();

  // Finds the strongly connected components for `wanted`, in linear time. Resets the step budget.
  void find_components(CycleClass wanted);
  // Returns the component of `transaction`. Two transactions are on a common closed walk if their
  // components are equal and not kNone.
  std::uint32_t component(std::uint32_t transaction) const { return components_[2 * transaction]; }
  bool is_exhausted() const { return steps_left_ < 0; }

  // The shortest cycle of the class that is found within the budget. It is empty only if there is
  // none, except for `single`: no linear test is known for that, and `nonadjacent` covers it.
  Path shortest_cycle(CycleClass wanted);
  // Returns the `nonadjacent` cycle that the last added edge, a ww, closes in a component, if any.
  Path cycle_of_last_edge() { return search(2 * edges_.back().to, CycleClass::nonadjacent, kNone); }

 private:
  // Where two rw must not follow each other, each node has two states (Cerone and Gotsman:
  // Analysing snapshot isolation, 2016): 2 * node + 1 was reached by an rw, and 2 * node by another
  // edge.
  using State = std::uint32_t;
  struct Visit {
    std::uint32_t search = 0;  // the number of the search that set the other fields
    State from = 0;
    std::uint32_t edge = 0;
    std::uint32_t length = 0;
  };

  static State follow(State state, const Edge& edge, CycleClass wanted);  // kNone: not allowed
  Path search(State start, CycleClass wanted, std::size_t shorter_than);
  Path trace_back(State start) const;

  std::uint32_t transactions_;
  std::vector<Edge> edges_;
  std::vector<std::uint32_t> first_;       // by node: the first edge that leaves it
  std::vector<std::uint32_t> next_;        // by edge: the next edge that leaves the same node
  std::vector<std::uint32_t> components_;  // by state
  std::vector<Visit> visits_;              // by state
  std::uint32_t searches_ = 0;
  std::int64_t steps_left_ = 0;
};

}  // namespace quorate::sim::workload::txn
