// What one run of replicas under test has come to: as plain data that can cross to another process.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/guest/coverage.h"
#include "sim/process/workers.h"

namespace quorate::sim {

// Ends the sentence of a violation that is there after other runs in the same process only.
inline constexpr const char* kNotAlone =
    "; this run alone does not show it: an earlier one has left something behind, in globals or in "
    "damaged memory";

struct GuestResult {
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  std::int64_t ended_at_us = 0;
  std::uint32_t nodes = 0;
  std::uint64_t commands = 0;  // carried out, the most of any node
  AnswerCounts answers;
  Coverage coverage;
  std::optional<Violated> violated;
  std::vector<std::string> trace;  // when asked for

  std::string encoded() const;
  static GuestResult decoded(std::string_view text);
};

// The result of a run that was played in a process of its own. If the process has died, or has
// complained of something and gone on, that is the violation.
GuestResult result_of(const Played& played);

}  // namespace quorate::sim
