// The warnings of a sweep: those that single runs raised, and those derived from the totals.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "reports/model/warning.h"

namespace quorate::reports {

// In --allow and --deny, this selects each warning that neither of them names.
inline constexpr const char* kAllWarnings = "all";

struct Warning {
  WarningName name = WarningName::other;
  std::string text;
  std::string advice = {};   // an explanation, or what to change; may be empty
  std::string command = {};  // replays a run that shows it; may be empty
  // Without --allow, the sweep is undecided: something that the user has declared has no evidence,
  // or an answer is ambiguous. This is never set for a part of a sweep.
  bool leaves_undecided = false;
  bool is_allowed = false;
  bool is_denied = false;

  bool fails_sweep() const { return is_denied || (leaves_undecided && !is_allowed); }
};

// Returns all warnings, including the allowed ones, in the order of WarningName.
std::vector<Warning> warnings_of(const SweepResult& sweep);

}  // namespace quorate::reports
