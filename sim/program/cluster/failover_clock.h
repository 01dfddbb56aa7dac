// Measures the failovers of one run, and changes nothing in it.
//
// A failover begins when the leader loses its majority while another node has one. It ends when
// another node prints `leader`. Without that key some other node must fail a write, and then one
// must confirm a write while the leader is still away. Clients ask only now and then, so the end is
// taken to be halfway between that node's last failure and its success.
#pragma once

#include <map>
#include <string>

#include "reports/observation.h"
#include "sim/program/system/system.h"
#include "sim/world/world.h"

namespace quorate::sim::program {

class FailoverClock {
 public:
  // After each happening.
  void look(const World& world, const System& system, NodeId leader);
  // A try of a write has ended.
  void tried_write(const World& world, const System& system, NodeId node, Time tried_at,
                   bool is_confirmed);

  reports::Observations observations;

 private:
  void count(Time end, const System& system);

  NodeId leader_;  // the last one, even if it has stopped
  bool has_majority_ = false;
  Time lost_at_ = Time::never();      // never: there is no failover now
  std::map<NodeId, Time> failed_at_;  // the last try at each other node that has failed
};

}  // namespace quorate::sim::program
