// One sentence that explains why some operations contradict each other.
//
// Each sentence states only facts that were verified against the whole history, and that contradict
// each other by themselves. If no specific sentence fits, a general one is used.
#pragma once

#include <span>
#include <string>

#include "sim/harness/history/history_file.h"
#include "sim/harness/linear/judge.h"

namespace quorate::cli {

struct Explanation {
  std::string sentence;
  std::string hint;  // set if a different initial value might explain the contradiction
};

// `of_key` has all operations on the contradiction's key, in order. Takes time linear in its size.
Explanation why(const HistoryFile& file, std::span<const sim::linear::OpId> of_key,
                const sim::linear::Contradiction& contradiction);

}  // namespace quorate::cli
