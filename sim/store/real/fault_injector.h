// Injects a scenario's faults into a real cluster: with a relay on each link concerned, with
// signals, and with a bit flipped in a file.
//
// Each fault must act as sim/docs/reference/faults.md specifies. Callers must not pass faults that
// can't be injected for real (sim/store/real/for_real.h). Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "sim/harness/fault/fault.h"
#include "sim/store/real/local_cluster.h"
#include "sim/store/real/resp_client.h"

namespace quorate::cli {

class FaultInjector {
 public:
  // Creates the relays. Requires that `cluster` has not started yet, and outlives this object.
  FaultInjector(LocalCluster& cluster, std::vector<sim::PlannedFault> faults);

  // Arms the faults that the relays inject by themselves. Call it once the cluster is running.
  void begin();
  void inject(std::size_t index, Time now);
  void end(std::size_t index);
  void restart(std::size_t index);
  // Drives the faults that repeat, which are those of kind `wake_up`.
  void poll(Time now);
  // Ends all delays, partitions, pauses and wake-ups.
  void end_all();

 private:
  struct WakeUp {
    std::size_t index = 0;
    Time next;
    std::optional<RespClient> client;
  };
  // One direction of a link.
  struct Way {
    NodeId from;
    NodeId to;
    Relay& relay;
    sim::Direction direction;  // as the relay sees it
  };

  std::vector<Way> ways_of(const sim::PlannedFault& fault,
                           sim::Direction direction = sim::Direction::to_peer);
  void find_leader(sim::PlannedFault& fault) const;
  void set_link(std::size_t index, bool on);
  void wake(WakeUp& wake_up, Time now);
  void damage(const sim::PlannedFault& fault) const;

  LocalCluster& cluster_;
  std::vector<sim::PlannedFault> faults_;
  // The delays and the partitions that are in force in each direction of a link, and the pauses of
  // each node.
  std::map<std::tuple<NodeId, NodeId, sim::FaultKind>, std::set<std::size_t>> in_force_;
  std::map<NodeId, std::set<std::size_t>> pauses_;
  std::vector<bool> has_crashed_;     // by fault: crashes and stops that took a node down
  std::vector<std::size_t> damages_;  // the `damage_disk` faults that wait for their node's restart
  std::vector<WakeUp> wake_ups_;
};

}  // namespace quorate::cli
