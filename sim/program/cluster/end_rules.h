// The one rule by which the end of any process is judged (sim/docs/programs.md, "How a process may
// end").
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/program/output/ending.h"

namespace quorate::sim::program {

// Of the node on whose machine the process has run.
struct Circumstances {
  bool is_damaged = false;      // under `survives_damage`
  bool is_stopping = false;     // it has got SIGTERM
  bool may_be_removed = false;  // its removal was asked for, whatever the answer
  bool is_newcomer = false;     // it joins, and is not yet a voter that has answered a client
  bool had_disk_error = false;  // in its present life
  bool restarts = false;        // the key
};

// All but the first two are excuses.
enum class Judgement : std::uint8_t {
  ordinary,
  violation,
  damage,
  sigterm,
  removal,
  newcomer,
  disk_error,
  restarts,
};

Judgement judge_end(const ProcessEnd& end, const Circumstances& node);

// For the summary: "after an error of its disk". Empty if it is no excuse.
std::string_view reason_of(Judgement excuse);

}  // namespace quorate::sim::program
