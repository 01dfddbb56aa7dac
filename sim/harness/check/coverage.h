// What a run has looked at, and what it has not: so that a sweep is never green for nothing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/observation.h"
#include "reports/model/promise_evidence.h"
#include "sim/harness/spec/site.h"
#include "sim/harness/world/program_cost.h"

namespace quorate::sim {

using reports::Observation;
using reports::Observations;

// What has become of the drill of a run (sim/docs/drills.md).
enum class DrillFate : std::uint8_t {
  pending,  // or the run has none
  struck,
  struck_scratch,  // a loss of data, on machines that had written only scratch files
  no_data,         // its machines have written nothing that they could lose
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
  // The runner voids it if the run does not come to its end.
  reports::EvidenceByPromise evidence;
  std::string settings;  // that the seed has drawn, in words. Only the runner reads it.
  // A sentence each. A sweep reports those that all its runs have in common.
  std::vector<std::string> not_looked_at;
  std::vector<std::string> excused_errors;  // the kinds of end, other than a success
  // "ID PATH" for each program and library. Filled only for programs, and on request.
  std::vector<std::string> build_ids;
  ProgramCosts costs;
  // What the run has cost besides its events, in their unit. It is the same on every machine.
  std::uint64_t work = 0;
  std::optional<std::string> skip_reason;  // set if the run has skipped its test; may be empty
  DrillFate drill = DrillFate::pending;
  std::vector<Site> sites;  // filled only for programs, and on request
};

}  // namespace quorate::sim
