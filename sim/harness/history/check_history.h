// Checks a stored history, from the file's content to the result that is shown.
//
// Keys are searched round-robin, with four times as many steps in each round, so that a hard key
// can't hide a violation on an easy one. Steps are counted, not timed, so the result is the same on
// every machine.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "reports/model/result.h"
#include "sim/harness/history/history_file.h"

namespace quorate::cli {

// Reported when a key's search runs out of steps for this round.
struct CheckProgress {
  std::string_view key;  // as JSON text
  std::uint64_t steps = 0;
  std::uint64_t round = 0;      // from 1
  std::uint64_t keys_done = 0;  // the number of keys that need no further round
};

struct CheckOptions {
  bool all_keys = false;  // false: stop after the first round that finds a violation
  // A key's budget of steps in the first round. A few more are added for each of its events.
  std::uint64_t first_steps = 250'000;
  std::function<void(const CheckProgress&)> on_progress = {};
  std::vector<std::string> promises = {};  // none: the workload's default
};

// `memory_mib` limits each register's search. Throws BadInput if the file's workload does not
// support one of the promises.
reports::CheckResult check_history(const HistoryFile& file, std::uint64_t memory_mib,
                                   const CheckOptions& options = {});

}  // namespace quorate::cli
