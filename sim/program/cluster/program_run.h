// What the parts of a cluster work on during one run. All of it outlives them.
#pragma once

#include "sim/program/cluster/node_status.h"
#include "sim/program/output/observed_output.h"
#include "sim/run/cluster.h"

namespace quorate::sim::program {

struct ProgramRun {
  const System& system;
  const Scenario& scenario;
  const Plan& plan;
  World& world;
  Checker& checker;
  Machines& machines;
  NodeStatus& status;
  ObservedOutput& output;
  Observations& observations;

  // For the summary of a sweep, which counts the runs that have made it.
  void remark(std::string sentence) const {
    observations[{Observation::Kind::remark, std::move(sentence)}] = 1;
  }
  // One more thing has been judged now.
  void count(reports::PromiseEvidence& evidence) const {
    ++evidence.judged;
    evidence.after_fault += world.now() >= checker.evidence().faults_from ? 1 : 0;
  }
  void violate(const About& check, const ObservedOutput::Failure& failure) const {
    checker.verdict().violate({.check = check.name,
                               .clause = check.clause,
                               .sentence = failure.sentence,
                               .at = world.now(),
                               .anomaly = failure.group});
  }
};

}  // namespace quorate::sim::program
