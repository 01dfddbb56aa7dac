// Nodes whose replication code is somebody else's: the kind of node that a test program plays.
#pragma once

#include <quorate/test.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/replica/late_post.h"
#include "core/replica/witness.h"
#include "sim/guest/coverage.h"
#include "sim/guest/workload_model.h"
#include "sim/search/node_kind.h"
#include "sim/search/picture.h"
#include "sim/search/trace.h"

namespace quorate::sim {

// Before each line of a trace that is printed.
inline constexpr char kTraceMark = '\x1e';

class GuestNodes final : private Witness, private ClientListener {
 public:
  // `testing` must outlive it.
  explicit GuestNodes(const Testing& testing);
  GuestNodes(const GuestNodes&) = delete;
  GuestNodes& operator=(const GuestNodes&) = delete;

  // From the next run on: tells it what the replicas do, and their clients. `is_printed`: each line
  // goes to standard output, too, before the replica's next call.
  void set_trace(Trace* trace, bool is_printed) {
    trace_ = trace;
    is_printed_ = is_printed;
  }
  // For a picture: what the nodes say of themselves is appended there.
  void set_notes(std::vector<NodeNote>* notes) { notes_ = notes; }
  // A message in the words of that node's code; as it is, if the node is down.
  std::string explain(NodeId node, std::string_view message) const;
  // Of the run before; `faults` are those that struck.
  Coverage coverage(std::uint64_t faults) const;

  const NodeKind& kind() const { return kind_; }

 private:
  std::unique_ptr<Server> make(const ServerSettings& settings);
  void begin(World& world, const Plan& plan, Checker& checker);
  void ask_workload(Request& request, std::uint64_t nth);
  void look(NodeId node);  // after a call of its replica
  bool is_telling() const { return trace_ != nullptr || notes_ != nullptr; }
  void print_trace();
  void tell(NodeId node, const std::string& what);

  // ---- Witness
  void call_begins(NodeId node, const char* call, std::uint32_t from,
                   std::string_view text) override;
  std::int64_t clock_speed() const override { return std::max<int>(testing_.clock_speed, 1); }
  void call_ends(NodeId node) override;
  void applied(NodeId node, std::uint64_t index, std::string_view command) override;
  void noted(NodeId node, std::string_view line) override;
  void reached(std::string_view situation) override;
  void broken(NodeId node, std::string_view why) override;
  void threw(NodeId node, std::string_view what) override;

  // ---- ClientListener
  void sent(const Request& request) override;
  void ended(const Request& request, const Answer& answer) override;

  const Testing& testing_;
  std::optional<WorkloadModel> model_;
  NodeKind kind_;
  Checker* checker_ = nullptr;
  World* world_ = nullptr;
  std::vector<std::uint64_t> thrown_;         // by client: dice for the workload so far
  std::vector<const Inspectable*> replicas_;  // by node - 1; null: down
  std::vector<std::string> described_;        // by node - 1
  std::vector<LatePost> posts_;               // by node - 1
  std::vector<std::uint64_t> dice_;           // by node - 1: of what its code draws from the system
  std::vector<Time> clocks_;                  // by node - 1: what its clock showed last
  Time now_;                                  // of the last call
  bool is_ending_ = false;                    // the replica under way is being destroyed
  NodeId leader_;                             // of the newest term so far
  std::uint64_t term_ = 0;
  Coverage coverage_;
  Trace* trace_ = nullptr;
  std::vector<NodeNote>* notes_ = nullptr;
  bool is_printed_ = false;
  std::size_t printed_ = 0;  // lines
};

}  // namespace quorate::sim
