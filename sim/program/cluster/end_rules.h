// Decides whether the end of a process is a violation (sim/docs/reference/verdicts.md). An "excuse"
// is a reason to tolerate the end, such as a SIGTERM that quorate has sent.
//
// To add an excuse, a reason why a process may end without a violation: add it to `Circumstances`,
// with the event that ends it, and to judge_end(); no other code may excuse the end of a process.
// NodeStatus::circumstances() says when a node has it. Give it a row in
// sim/program/cluster/end_rules_test.cc, and a column in the table of sabotage
// (sim/program/tests/sabotage_test.cc).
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
// last are about the node on whose machine the process has run.
struct Circumstances {
  // The node's disk is damaged, under `survives_damage`. Lasts until it gets an empty disk.
  bool is_damaged = false;
  // The node was sent SIGTERM. Lasts until its next start.
  bool is_stopping = false;
  // The node's removal was asked for, and may have succeeded. Lasts until it is added again.
  bool may_be_removed = false;
  // The node joins, as a spare or with an empty disk. Lasts until it is overdue, or is a voter that
  // has answered a client or has stayed up. In a run that skips the warm-up, each node of a
  // cluster joins until it has answered a client, or half of the time to recover is over.
  bool is_newcomer = false;
  // The node's disk has returned an error. Lasts until its next start.
  bool had_disk_error = false;
  // The fault kill_process has killed one of the node's processes. Lasts until its next start.
  bool has_lost_process = false;
  // The node's role has the key `restarts`. Lasts until the node is overdue.
  bool restarts = false;
  // The node has not stayed up within `recover_within_ms` after the faults. This is not an excuse.
  bool is_overdue = false;
  // Whether the role's `ok_exits` lists this exit code. If nullopt, only an exit with 0 is normal.
  std::optional<bool> is_ok_exit = {};
  // A program was refused something that the simulator lacks. Lasts until it goes on without that.
  bool may_need_more = false;
  // A late fault was injected, or a node has failed, while `finally` ran. Lasts until `finally` is
  // started again.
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

// Returns whether the ending is an error. Under `restarts`, errors must stop after the faults.
bool is_error(Ending ending, const Circumstances& now);

// Classifies the end of a process. No other code may excuse one.
Judgement judge_end(const ProcessEnd& end, const Circumstances& now);

// Returns a phrase for the summary, such as "after an error of its disk", or an empty string if the
// judgement is not an excuse.
std::string_view reason_of(Judgement excuse);

}  // namespace quorate::sim::program
