// What a kept file records of its failure, and which failure of a run is that one.
//
// That the file's seed shows a failure proves nothing: only the record decides.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/search/failure_match.h"
#include "sim/harness/search/released_failure.h"

namespace quorate::sim {

struct RecordedFailure {
  std::string check;
  std::optional<Signature> signature = {};  // nothing for a file of release 0.6.0 or earlier
  // The record of such a file. Beside a signature, it is what the file covered before it got one.
  ReleasedFailure released = {};
  std::optional<FailureMatch> match = {};         // if there is one, it alone decides
  std::vector<std::string> places_of_twins = {};  // it does not move to these; see is_twin_of()
  bool is_current = false;  // a run of this build has shown it, so it can't have moved

  // Returns the failure among failures_in(violated) that is the recorded one, if any.
  std::optional<Violated> find_in(const Violated& violated, const Scenario& scenario) const;
  // Returns whether a sweep counts `failure`, whose signature is `seen`, as the recorded one.
  bool covers(const Violated& failure, const Signature& seen, const Scenario& scenario) const;
  // Returns whether an edit could turn this failure into `other`.
  bool is_twin_of(const RecordedFailure& other) const;
};

RecordedFailure record_of(const reports::KeptFailure& kept);

}  // namespace quorate::sim
