// Transactions that can't be put into any order, as reports show them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::reports {

// One transaction, and why it comes before the next one. The first follows the last.
struct CycleStep {
  std::uint32_t operation = 0;  // its number in the history, from 0
  std::string name;             // "T1"
  std::string origin;           // "client 2, at 12.345 ms", or "process 2, line 17"
  std::string words;            // "read k1 = 1,4; append k2 7"
  std::string edge;             // "ww", "wr", "rw" or "real time"
  std::string reason;           // "T1 read k1 without 9, which T2 appended"
};

using Cycle = std::vector<CycleStep>;

// Returns indented lines that draw the cycle: each transaction, and an arrow with its reason.
// Returns an empty string for an empty cycle.
std::string cycle_text(const Cycle& cycle);

}  // namespace quorate::reports
