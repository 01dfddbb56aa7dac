// What the parts of a cluster share during one run. Everything that it refers to outlives them.
#pragma once

#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/run/cluster.h"
#include "sim/program/cluster/node_status.h"
#include "sim/program/output/observed_output.h"

namespace quorate::sim::program {

struct ProgramRun {
  const System& system;
  const Scenario& scenario;
  const Plan& plan;
  World& world;
  BlackBoxChecker& checker;
  Machines& machines;
  const MachineFacts& facts;
  Journal& journal;
  NodeStatus& status;
  ObservedOutput& output;
  Observations& observations;
  bool has_overtime = false;  // checks may continue after their time limits; see Overtime

  // Adds a remark to the summary of a sweep, which counts the runs that have made it.
  void remark(std::string sentence) const {
    observations[{Observation::Kind::remark, std::move(sentence)}] = 1;
  }
  // Counts a tolerated process exit for the summary of a sweep. `summary` comes from
  // ObservedOutput::summary_of(). `abort_message` is empty unless the process has crashed.
  void count_excuse(Judgement excuse, std::string summary, std::string abort_message = {}) const {
    const bool is_unprovoked_abort = excuse == Judgement::restarts && !abort_message.empty();
    ++observations[{.kind = Observation::Kind::excused_end,
                    .text = std::string(reason_of(excuse)),
                    .last_words = std::move(summary),
                    .is_unprovoked_abort = is_unprovoked_abort,
                    .abort_message = std::move(abort_message)}];
  }
  // Returns the pause between two tries of something that must succeed within `recover_within_ms`
  // of `began_at`. Pauses grow with the wait, so that a long wait stays cheap, and shrink again
  // towards the limit.
  Duration pause_of_wait(Time began_at) const {
    const std::int64_t waited_us = (world.now() - began_at).us();
    const std::int64_t left_us = 1000 * scenario.recover_within_ms - waited_us;
    return microseconds(std::max(1000 * system.failover_ms / 2, std::min(waited_us, left_us) / 3));
  }
  // Counts one more checked item, such as an answer, in `evidence`.
  void count(reports::PromiseEvidence& evidence) const {
    ++evidence.judged;
    evidence.after_fault += world.now() >= checker.evidence().faults_from ? 1 : 0;
  }
  void violate(const About& check, const ObservedOutput::Failure& failure, Duration waited = {},
               std::string remedy = {}) const {
    checker.verdict().violate({.check = check.name,
                               .clause = check.clause,
                               .sentence = failure.sentence,
                               .at = world.now(),
                               .also = failure.also,
                               .waited = waited,
                               .finding = failure.finding,
                               .remedy = std::move(remedy),
                               .nodes = failure.nodes,
                               .detail = failure.detail});
  }
};

}  // namespace quorate::sim::program
