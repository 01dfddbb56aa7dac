// The Journal of a simulated run: it feeds the trace, the ValueTrail and the RunRecorder.
#pragma once

#include "sim/program/simulated/run_trace.h"

namespace quorate::sim::program {

class SimulatedJournal final : public Journal {
 public:
  SimulatedJournal(KernelRun& run, RunTrace& trace) : run_(run), trace_(trace) {}

  void note(Party machine, const std::string& text) override { trace_.tell(machine, text); }
  void note_intervention(NodeId node, const std::string& text) override {
    trace_.tell_of_intervention(node, text);
  }
  void note_outcome(Party machine, const std::string& text) override {
    trace_.tell_of_outcome(machine, text);
  }
  void note_try(Party client, const Request& request) override {
    if (trace_.trail()) trace_.trail()->hear_of(client, request);
    if (run_.recorder != nullptr) run_.recorder->began(run_.world.now(), client, request);
  }
  void note_end(Party client, TryEnd end) override {
    if (trace_.trail() && end == TryEnd::succeeded) trace_.trail()->hear_of_success(client);
    if (run_.recorder != nullptr) run_.recorder->ended(run_.world.now(), client, end);
  }
  void note_answer(Party client, const std::string& literal, const std::string& text) override {
    if (run_.recorder != nullptr) run_.recorder->answered(client, literal, text);
  }
  void note_idling() override {
    if (run_.recorder != nullptr) run_.recorder->recorded.has_idled = true;
  }

 private:
  KernelRun& run_;
  RunTrace& trace_;
};

}  // namespace quorate::sim::program
