// Keeps the clients of a real run in step with those of the simulated run.
//
// A message or an answer that comes early is held until its simulated time, and the run's clock
// waits for one that is late. So requests overlap each other and the faults as in the simulation.
#pragma once

#include "sim/program/recorded/real_plan.h"

namespace quorate::sim::program::real {

struct ClientsNeed {
  Time limit = Time::never();   // the clock must not pass this time
  bool awaits_success = false;  // the clock waits for a request that succeeded in simulation
  std::uint32_t answers = 0;    // requests that have succeeded
};

class ClientPacer {
 public:
  // `system` and `plan` must outlive the pacer.
  ClientPacer(const System& system, const RealPlan& plan) : system_(system), plan_(plan) {}

  void began(Time now, Party client, const Request& request);
  void ended(Party client, TryEnd end);
  // Records a message between a client and a node, and returns the time at which it may leave.
  Time sent(Time now, Party from, Party to);
  void on_answer(Party client) { clients_[client].has_answer = true; }
  // Returns the earliest time at which the test may see the client's answer.
  Time answer_due(Party client) const;

  // Returns what the clock must wait for. `stood` is the real time for which it has waited; if that
  // is too long, the awaited try is no longer paced.
  ClientsNeed need(Time now, Duration stood);

 private:
  struct Client {
    Dialogue dialogue;
    const RecordedRun::Try* model = nullptr;  // the simulated try that it follows; null: not paced
    bool has_answer = false;
  };

  const System& system_;
  const RealPlan& plan_;
  std::map<Party, Client> clients_;
  Time last_begin_;
  std::uint32_t answers_ = 0;
  Duration waited_in_vain_;
};

// How long the clock waits for an event that may need an election.
inline Duration longest_wait_for(const System& system) {
  return milliseconds(1000 + 2 * system.failover_ms);
}

}  // namespace quorate::sim::program::real
