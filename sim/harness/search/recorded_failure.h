// The failure described by a failure file, and how to recognise it in a run.
//
// A failure with the file's seed may be a different one, so only the description is compared.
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
  // The description in such an old file. If `signature` is set, this is what the file matched
  // before it was given a signature.
  ReleasedFailure released = {};
  std::optional<FailureMatch> match = {};  // if set, replaces the usual comparison
  // The groups of similar recorded failures (is_twin_of()), which never count as this one.
  std::vector<std::string> places_of_twins = {};
  bool is_current = false;   // the failure was seen in this build, so its code has not moved
  bool is_released = false;  // `signature` follows the rules of released_signature.h

  // Returns the signature of `failure` under the rules by which this record was named.
  Signature name_for(const Violated& failure, const Scenario& scenario) const;
  // Returns the failure among failures_in(violated) that is the recorded one, if any.
  std::optional<Violated> find_in(const Violated& violated, const Scenario& scenario) const;
  // Returns whether a sweep counts `failure`, whose signature is `seen`, as the recorded one.
  bool covers(const Violated& failure, const Signature& seen, const Scenario& scenario) const;
  // Returns whether an edit of the tested code could turn this failure into `other`.
  bool is_twin_of(const RecordedFailure& other) const;
};

RecordedFailure record_of(const reports::KeptFailure& kept);

}  // namespace quorate::sim
