// A simulated host that is neither a cluster member nor one of the workload's clients. Throughout
// the run it connects to one node at a time, and sends unusual input (visits.h).
#pragma once

#include <cstdint>

#include "core/base/buffer.h"
#include "sim/harness/world/world.h"
#include "sim/store/nodes/store_servers.h"
#include "sim/store/nodes/visits.h"

namespace quorate::sim {

struct VisitReport {
  Visit visit;
  NodeId node;
  Time began_at;
  Buffer heard;
  bool was_closed = false;  // the node closed the connection; false: the stranger timed out
};

class Stranger {
 public:
  // Starts a run. If `mean_pause` is zero, the stranger never connects. `world` must outlive the
  // run.
  void begin(World& world, const StoreServers& servers, Duration mean_pause);
  // Handles an event for which World::is_of_stranger() is true. If that ends a visit, returns its
  // report, which is valid until the next call. Otherwise returns null.
  const VisitReport* happened(const Happening& event);

 private:
  const VisitReport* woken();
  void dial();
  void send();
  const VisitReport* read();
  const VisitReport* leave();
  void rest();
  void wait_for_node();

  World* world_ = nullptr;
  const StoreServers* servers_ = nullptr;
  Duration mean_pause_;
  std::uint64_t visits_ = 0;
  Time due_at_;  // when the next visit starts or this one times out; an alarm is always set
  bool is_visiting_ = false;
  bool reads_ = false;
  std::uint32_t pipe_ = 0;
  std::size_t sent_ = 0;
  VisitReport report_;
};

}  // namespace quorate::sim
