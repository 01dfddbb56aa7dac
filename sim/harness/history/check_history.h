// Checks a stored history, from the file's content to the result that is shown.
//
// Registers take turns, with four times as many steps in each round, so that a hard key can't keep
// an easy one from being refuted. Steps are counted, not timed: the result is the same everywhere.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "reports/model/result.h"
#include "sim/harness/history/history_file.h"

namespace quorate::cli {

// Reported when a key has used up its steps, and waits for its next turn.
struct CheckProgress {
  std::string_view key;  // as JSON text
  std::uint64_t steps = 0;
  std::uint64_t round = 0;      // from 1
  std::uint64_t keys_done = 0;  // the number of keys that need no further turn
};

struct CheckOptions {
  bool all_keys = false;  // false: stop after the first round that finds a violation
  // A key's budget of steps in the first round. A few more are added for each of its events.
  std::uint64_t first_steps = 250'000;
  std::function<void(const CheckProgress&)> on_progress = {};
  std::vector<std::string> promises = {};  // none: the workload's default
};

// `memory_mib` bounds the search of each register. Throws BadInput for a promise that does not fit.
reports::CheckResult check_history(const HistoryFile& file, std::uint64_t memory_mib,
                                   const CheckOptions& options = {});

}  // namespace quorate::cli
