// What a kept file records of its failure, and which failure of a run is that one.
//
// Mostly check and place decide. A failure gets another place if an edit shifts its line, if a
// compiler turns a call into a jump, or if a later release names its group differently; then the
// rest of the record must prove that it is the same. That the file's seed shows it proves nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/harness/search/failure_match.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

struct RecordedFailure {
  // The rules by which `place` was named, newest first. Each enumerator's comment also applies to
  // those after it.
  enum class Naming : std::uint8_t {
    present,
    shorter_names,  // without role and program, or the way in which a value was lost
    sentences,      // programs' failures were grouped by their sentences
    coarse,         // one place stood for all anomalies of its check
  };

  std::string check;
  std::string place;
  std::string message = {};  // its sentence in the run that the file replays; empty: not recorded
  Naming naming = Naming::present;
  std::vector<std::string> places_of_twins = {};  // see is_twin_of()
  std::vector<std::string> functions = {};        // see endings::Finding
  std::string former_place = {};                  // the place that it had up to grouping 3
  std::optional<FailureMatch> match = {};         // if there is one, it alone decides

  // Returns the failure among failures_in(violated) that matches this record, if any.
  std::optional<Violated> find_in(const Violated& violated, const Scenario& scenario) const;
  // Returns whether the failure, which is now at `new_place`, used to be at `former_place`. If the
  // record has functions, the innermost must be the same, too.
  bool has_formerly_covered(const Violated& failure, const std::string& new_place) const;
  // Returns whether `other` differs from this record only in a line number or a caller.
  bool is_twin_of(const RecordedFailure& other) const;
};

// Returns whether `text` names a source line, such as "log.cc:17".
bool names_line(const std::string& text);

}  // namespace quorate::sim
