// The failure described by a failure file, and how to recognise it in a run.
//
// A failure with the file's seed may be a different one, so only the description is compared.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/saved/failure_match.h"
#include "sim/harness/saved/migration.h"

namespace quorate::sim {

// Whether a sweep counts a failure as the recorded one, from the worst answer to the best.
enum class Cover : std::uint8_t {
  none,
  guessed,  // only if a placeholder without a value may match any words
  sure,
};

struct RecordedFailure {
  std::string check;
  std::optional<Signature> signature = {};
  std::optional<FailureMatch> match = {};  // if set, replaces the comparison of signatures
  // Set while the file is not migrated, and only to recognise the file's own failure.
  std::optional<OldName> old_name = {};
  // The groups of similar recorded failures (is_twin_of()), which never count as this one.
  std::vector<std::string> places_of_twins = {};
  bool is_current = false;  // the failure was seen in this build, so its code has not moved
  Secrets values = {};      // the present values of its placeholders

  // Compares the record's name with `failure`, whatever its `match`.
  Likeness likeness_of(const Violated& failure, const Scenario& scenario) const;
  // Returns the failure among failures_in(violated) that is the recorded one, if any.
  std::optional<Violated> find_in(const Violated& violated, const Scenario& scenario) const;
  Cover cover_of(const Violated& failure, const Scenario& scenario) const;
  // Returns whether an edit of the tested code could turn this failure into `other`.
  bool is_twin_of(const RecordedFailure& other) const;
};

// `values`: see KindTraits::secrets.
RecordedFailure record_of(const reports::KeptFailure& kept, const Secrets& values);

}  // namespace quorate::sim
