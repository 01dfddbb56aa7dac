// Finds the sizes of values that a system can take, by runs without faults.
//
// A program that was never meant for long values may refuse them, close the connection or never
// answer. But a wrong answer or a crash is a violation, not a limit. So is a lasting error at a
// built-in client's read of a confirmed value.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "sim/harness/run/node_kind.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

struct ValueSizes {
  struct Failure {
    std::int64_t bytes = 0;    // the size of the values
    std::int64_t working = 0;  // a smaller size that works, although one byte more does not
    std::uint64_t seed = 0;
    bool is_violation = false;  // otherwise it is a crash that `restarts` excuses
  };

  // If long values are costly (value_costs.h).
  struct Limit {
    std::int64_t bytes = 0;       // the longest value of all swarms but `long_values`
    std::uint64_t late_work = 0;  // see LateScenario::work
    bool has_untried = false;     // values beyond `longest` may work, but their trial is slow
  };

  static constexpr std::int64_t kFirstTrialBytes = 1000;

  // Keeps the stricter of both results, for another combination of settings.
  void add(const ValueSizes& other);
  std::int64_t longest_cheap() const { return limit ? std::min(limit->bytes, longest) : longest; }

  std::int64_t longest = 16;  // the longest value that swarms may draw
  std::optional<Failure> failure = {};
  bool have_verdicts = true;  // false: a trial has met a limit, or was interrupted
  std::optional<Limit> limit = {};
};

enum class Trials : std::uint8_t { quick, all };

// Runs `calm` with ever longer values, up to System::longest_value().
ValueSizes try_value_sizes(const NodeKind& kind, const System& system, Scenario calm,
                           Trials trials);

// Makes `calm` the trial of that size. It includes a `cas` if the system has one, since such a
// request has two values.
void set_trial_values(const System& system, std::int64_t bytes, Scenario& calm);

}  // namespace quorate::sim::program
