// The one rule by which the end of any process is judged (sim/docs/verdicts.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/harness/check/check.h"
#include "sim/program/output/ending.h"

namespace quorate::sim::program {

inline constexpr About kEventuallyUp{
    "eventually_up", "", kAnyLeader,
    "after the faults every machine that is not lost stays up, and its `ready` succeeds again"};

// The excuses that are in force when a process ends, each with the event that ends it. All but the
// last are of the node on whose machine it has run.
struct Circumstances {
  // Its disk is damaged, under `survives_damage`. Until it gets an empty disk.
  bool is_damaged = false;
  // It has got SIGTERM. Until its next start.
  bool is_stopping = false;
  // Its removal was asked for, and has not certainly failed. Until it is added again.
  bool may_be_removed = false;
  // It joins, as a spare or with an empty disk. Until it is a voter that has answered a client or
  // has stayed up, or is overdue.
  bool is_newcomer = false;
  // Until its next start.
  bool had_disk_error = false;
  // The fault kill_process has struck it. Until its next start.
  bool has_lost_process = false;
  // The key. Until it is overdue.
  bool restarts = false;
  // It has not stayed up within `recover_within_ms` after the faults. This is no excuse.
  bool is_overdue = false;
  // Whether the role's `ok_exits` has this exit. Nothing: only an exit with 0 is normal.
  std::optional<bool> is_ok_exit = {};
  // A program was refused what the simulator lacks. For io_uring, until the system has shown that
  // it does without; for an option of sockets, until the next millisecond.
  bool may_need_more = false;
  // A late fault has struck, or a node has failed, while `finally` ran. Until that is started
  // again.
  bool is_disturbed = false;
};

enum class Judgement : std::uint8_t {
  ordinary,
  violation,
  keeps_ending,  // a violation of kEventuallyUp
  no_verdict,    // the simulator may be to blame
  // The others are excuses.
  damage,
  sigterm,
  removal,
  newcomer,
  disk_error,
  lost_process,
  restarts,
  late_fault,
};

// Whether an end is one of those that, under `restarts`, must stop after the faults.
bool is_error(Ending ending, const Circumstances& now);

// No other code may excuse the end of a process.
Judgement judge_end(const ProcessEnd& end, const Circumstances& now);

// For the summary: "after an error of its disk". Empty if it is no excuse.
std::string_view reason_of(Judgement excuse);

}  // namespace quorate::sim::program
