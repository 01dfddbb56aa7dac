// What a run has checked and what it has not, so that a sweep can't pass without having tested
// anything.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/observation.h"
#include "reports/model/promise_evidence.h"
#include "reports/model/run_together.h"
#include "sim/harness/spec/serving_nodes.h"
#include "sim/harness/spec/site.h"
#include "sim/harness/world/program_cost.h"

namespace quorate::sim {

using reports::Observation;
using reports::Observations;

// What has become of the drill of a run (sim/docs/reference/verdicts.md).
enum class DrillFate : std::uint8_t {
  pending,  // not injected yet, or the run has no drill
  injected,
  injected_on_scratch,  // a loss of data, on machines that had written only scratch files
  no_data,              // the drill's machines wrote nothing that they could lose
};

struct Coverage {
  struct Requests {
    std::uint64_t asked = 0;
    std::uint64_t answered = 0;
  };

  std::vector<std::uint64_t> probe_counts;       // in the order of KindTraits::counted_probes
  std::map<std::string, std::uint64_t> reached;  // the probes that nodes name themselves
  std::map<std::string, Requests> requests;      // by their first word
  Observations observations;
  // The runner zeroes the counts if the run does not reach its end.
  reports::EvidenceByPromise evidence;
  std::string settings;  // the settings that the seed has drawn, in words; only for the runner
  // One sentence for each thing that was not checked. A sweep reports those common to all its runs.
  std::vector<std::string> not_looked_at;
  std::vector<std::string> excused_errors;  // summaries of the error exits that were tolerated
  // "ID PATH" for each program and library. Filled only for programs, and on request.
  std::vector<std::string> build_ids;
  ProgramCosts costs;
  // The run's cost besides its events, expressed in events. It is the same on every machine.
  std::uint64_t work = 0;
  std::optional<std::string> skip_reason;  // set if the run has skipped its test; may be empty
  bool repeats_imports = false;            // see SweptScenario::repeated_imports
  DrillFate drill = DrillFate::pending;
  std::vector<Site> sites;  // filled only for programs, and on request
  NodeSet applying_nodes =
      0;  // the programs that applied a new entry after the first confirmed write
  // Digests of the signs of refusal in programs' answers to writes whose values were then read.
  std::vector<std::uint64_t> harmless_signs;
  std::optional<ServingNodes> serving_nodes;  // the result of a NodeSurvey
  // For a run of a whole test suite: each of its NodeKind::together_of() tests, or none of them.
  std::vector<reports::RunTogether> tests;
};

}  // namespace quorate::sim
