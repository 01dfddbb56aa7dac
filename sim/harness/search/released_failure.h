// Matches failures against the failure files written by releases 0.1.0 to 0.6.0. Those files have
// no Signature, only a `place` (the name of the failure's group), so this code compares strings. It
// is frozen: no newer file depends on it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/search/failure_file.h"
#include "sim/harness/search/failure_signature.h"

namespace quorate::sim {

// The failure recorded in such a file.
struct ReleasedFailure {
  // The rules by which `place` was named, newest first. Each enumerator's comment also applies to
  // those after it.
  enum class Naming : std::uint8_t {
    last,           // the rules of releases 0.5.0 and 0.6.0
    shorter_names,  // names omit the role, the program and the cause of a lost value
    sentences,      // programs' failures were grouped by their sentences
    coarse,         // one place stood for all anomalies of its check
  };

  std::string check;
  std::string place;
  std::string message = {};  // the violation's sentence in the file's run; may be empty
  Naming naming = Naming::last;
  std::vector<std::string> functions = {};
  std::string former_place = {};  // the place up to FailureFile::grouping 3

  // Compares this record with `failure`, which comes from the file's run or a similar one. A
  // renamed group is `reworded`. A failure whose place is in `places_of_twins` is never `moved`.
  Likeness likeness_of(const Violated& failure, const Scenario& scenario,
                       const std::vector<std::string>& places_of_twins = {}) const;
  // Returns whether `failure`, which may come from any run, matches `place` or `former_place`.
  bool covers(const Violated& failure, const Scenario& scenario) const;
  // Returns whether `failure` matches `former_place`.
  bool has_formerly_covered(const Violated& failure, const Scenario& scenario) const;
  // Returns whether `other` differs from this record only in a line number or a caller.
  bool is_twin_of(const ReleasedFailure& other) const;
  // Returns whether `failure` is the one quoted in the `about` of `shrunk`. The old releases
  // allowed a shrunk run to fail the same check at a different place.
  bool is_as_shrunk(const Violated& failure, const Scenario& shrunk) const;
};

// Returns the place that release 0.6.0 would give this failure, with secrets hidden.
std::string released_place(const Violated& failure, const Scenario& scenario);

ReleasedFailure::Naming naming_of(const NodeKind& kind, const FailureFile& file);
// Returns the role in which the failure occurred. Older files store it only as a prefix of `place`.
std::string role_in(const FailureFile& file);
// Returns the violation's sentence from the `about` of a shrunk scenario. Empty if it has none.
std::string sentence_of(const Scenario& shrunk);
// Returns whether `text` names a source line, such as "log.cc:17".
bool names_line(const std::string& text);

}  // namespace quorate::sim
