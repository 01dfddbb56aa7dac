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
#include "sim/search/run_summary.h"

namespace quorate::sim {

struct GuestResult {
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  std::int64_t ended_at_us = 0;
  std::uint32_t nodes = 0;
  std::uint64_t commands = 0;  // carried out, the most of any node
  AnswerCounts answers;
  Coverage coverage;
  StruckFaults struck;
  std::int64_t took_us = 0;  // on this machine; only a sweep measures it
  std::optional<Violated> violated;
  std::vector<std::string> trace;  // when asked for
  Trail trail;                     // likewise

  std::string encoded() const;
  static GuestResult decoded(std::string_view text);
};

// The result of a run that was played in a process of its own. If the process has died, or has
// complained of something and gone on, that is the violation.
GuestResult result_of(const Played& played);

}  // namespace quorate::sim
