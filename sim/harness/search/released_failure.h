// How the kept files of releases 0.1.0 to 0.6.0 are recognised. They have no signature, but only
// the text of a place, so this matches strings. It is frozen: no newer file depends on it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/search/failure_file.h"
#include "sim/harness/search/failure_signature.h"

namespace quorate::sim {

// What such a file has recorded.
struct ReleasedFailure {
  // The rules by which `place` was named, newest first. Each enumerator's comment also applies to
  // those after it.
  enum class Naming : std::uint8_t {
    last,           // those of releases 0.5.0 and 0.6.0
    shorter_names,  // without role and program, or the way in which a value was lost
    sentences,      // programs' failures were grouped by their sentences
    coarse,         // one place stood for all anomalies of its check
  };

  std::string check;
  std::string place;
  std::string message = {};  // its sentence in the run that the file replays; empty: not recorded
  Naming naming = Naming::last;
  std::vector<std::string> functions = {};
  std::string former_place = {};  // the place that it had up to grouping 3

  // Compares a failure of the file's own run, or of a run near it. A renamed group is `reworded`.
  // The failure has not moved if its place is among `places_of_twins`.
  Likeness likeness_of(const Violated& failure, const Scenario& scenario,
                       const std::vector<std::string>& places_of_twins = {}) const;
  // Returns whether the file covers this failure of any run.
  bool covers(const Violated& failure, const Scenario& scenario) const;
  // Returns whether it does so only by `former_place`.
  bool has_formerly_covered(const Violated& failure, const Scenario& scenario) const;
  // Returns whether `other` differs from this record only in a line number or a caller.
  bool is_twin_of(const ReleasedFailure& other) const;
  // Those releases let a shrunk run fail the same check at another place. Returns whether `failure`
  // is the one that the scenario `shrunk` quotes.
  bool is_as_shrunk(const Violated& failure, const Scenario& shrunk) const;
};

// Returns the place that release 0.6.0 would give this failure, with secrets hidden.
std::string released_place(const Violated& failure, const Scenario& scenario);

ReleasedFailure::Naming naming_of(const NodeKind& kind, const FailureFile& file);
// Returns the file's role, which older files have only as the beginning of their place.
std::string role_in(const FailureFile& file);
// Returns the violation's sentence from the `about` of a shrunk scenario. Empty if it has none.
std::string sentence_of(const Scenario& shrunk);
// Returns whether `text` names a source line, such as "log.cc:17".
bool names_line(const std::string& text);

}  // namespace quorate::sim
