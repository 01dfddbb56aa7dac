// The kinds of fault, one row each.
//
// The scenario reader, the schema, sim/docs/reference/keys.md, the trace, `explore`, `shrink` and
// `replay --real` read the row. What a fault does is in sim/harness/fault/fault.cc, and what a
// cluster must guarantee under it in sim/docs/reference/faults.md. A trait that several kinds share
// is a field of the row, so that no other file lists those kinds.
//
// To add a fault: write its clause in the fault model (sim/docs/reference/faults.md), and a
// scenario that uses it. Then:
// 1. Name it in this file, and add its row to fault_kinds.cc beside it. The row has its keys, its
//    family in reports, its line of the trace, the features (sim/harness/spec/features.h) that it
//    needs, and how real runs treat it. It also has the fault's traits, such as its `target`, and
//    `left_out_with`: listing any of those kinds in `without` disables this fault, too. If other
//    code must treat several kinds in the same way, give the row a field for that.
// 2. Add its case to sim/harness/fault/fault.cc, which injects it, and to
//    sim/harness/fault/no_effect.cc, which says why it may have done nothing. If its effect is
//    known only later, call World::note() where it takes effect. If a random fault of this kind
//    must draw more than its time, nodes and durations, add a case to
//    sim/harness/fault/random_faults.cc, too.
// 3. Let it reach the nodes as described below. A fault that combines others, such as `late_news`,
//    needs nothing new.
// 4. If the store's real processes can suffer it, add a case to sim/store/real/fault_injector.cc.
//
// How a fault reaches the nodes:
// - One that acts at one moment, as a kill does, is an Effect (sim/harness/world/effect.h). Write
//   its struct. Then simulated_effects.cc and real_effects.cc in sim/program do not compile until
//   each applies or refuses it. If it changes what is expected of a node, ProgramCluster::apply()
//   passes it through NodeLives.
// - A condition, such as a partition, is a field of the World. Write its readers: the world's own
//   network or disk, RunLinks, RunDisks or RunProcessors, and sim/program/real. The compiler can't
//   check these, so add it to fault_effects_test.cc and real_test.cc in sim/program/tests.
// - One that depends on what the nodes store or send, as corruption does, is a case of
//   FormatFaults::strike() in each kind of node that has the feature. Programs turn it into an
//   Effect.
//
// If real programs can't suffer it, set `applies_to_real_programs = false` in its row. A real run
// then skips it, and says so.
//
// Details that the fault model omits:
// - A random fault always ends, except that a node may stay down if a quorum is left without it.
// - A fault with `after` is injected when the node has handled that event. Only a crash of the
//   acting node after an append, a sync, a message or an answer happens at once.
// - A `hold` of programs lapses when the final checks begin.
// - `strand` looks at each confirmation and each read, and again when a node restarts, or shortens
//   or replaces a file. Clients read the stranded key before they overwrite it.
// - A `crash` with `torn` loses up to half of the surviving unsynced bytes, and changes up to 24
//   bytes at the file's new end. That does not apply to programs.
// - `fail_call` spares the opening of files by default, since many programs treat any such error as
//   a missing file.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "reports/model/fault_counts.h"
#include "sim/harness/spec/features.h"

namespace quorate::sim {

// Add new kinds at the end, and adjust kFaultKinds: a seed's draws depend on the number.
enum class FaultKind {
  delay,
  hold,
  cut,
  partition,
  corrupt,
  inject_ack,
  crash,
  pause,
  slow_disk,
  disk_full,
  fail_sync,
  damage_disk,
  wake_up,
  power_cut,
  black_hole,
  churn,
  fail_read,
  fail_write,
  action,
  clock_step,
  slow_node,
  strand,
  seesaw,
  drop,
  freeze,
  stall,
  wipe_disk,
  stop,
  upgrade,
  client_pause,
  client_partition,
  client_crash,
  preemption,
  fail_call,
  kill_process,
  late_news,
  congestion,
  foreign_folder,
};

using FaultKindSet = std::uint64_t;
constexpr FaultKindSet bit_of(FaultKind kind) {
  return FaultKindSet{1} << static_cast<unsigned>(kind);
}

// What a fault acts on. A fault that acts on both a machine and its links has `links`.
enum class FaultTarget : std::uint8_t { machine, links, disk };

struct FaultRow {
  using Keys = std::array<std::string_view, 8>;  // rows of sim/harness/scenario/fault_keys.cc

  FaultKind kind;
  reports::FaultFamily family;  // under which a sweep's report counts the fault
  std::string_view word;
  std::string_view about;
  Keys required = {};      // besides `node` and the time
  Keys optional = {};      // a fault that takes `peer` names pairs of nodes, any other one node
  std::string_view trace;  // sim/harness/fault/fault_words.cc fills in the braces
  // Exactly one is set: how sim/store/real/fault_injector.cc injects the fault into real processes,
  // or why it can't.
  std::string_view real_by = {};
  std::string_view not_real = {};
  Features features = 0;  // the features that the nodes must have
  // The fault takes effect only at a restart, so a randomly drawn one also restarts its node.
  bool shows_at_start = false;
  // The fault names no node, and waits for a state that correct nodes may never reach.
  bool needs_cause = false;
  bool applies_to_real_programs = true;  // sim/program/real can inject the fault

  // ---- what the fault does, for planning, checking and reporting a run

  FaultTarget target = FaultTarget::machine;
  bool needs_intact_peer = false;  // the node can recover only from another node's data
  bool destroys_data = false;      // even synced data
  bool endangers_data = false;     // the node may lose stored data, so a later read tests the fault
  bool takes_node_down = false;    // as soon as the fault is injected
  bool cuts_node_off = false;      // the node stays up, but is out of reach until the fault ends
  bool is_gradual = false;         // the fault acts on several nodes, one after the other
  bool has_moving_sides = false;   // the fault keeps changing which nodes are cut off
  bool lingers = false;            // the effect lasts for `by_us` after the end of `for_ms`
  bool may_aim_at_leader = false;  // the random fault has the key `leader_percent`

  // ---- for ordinary programs

  // The fault may terminate its node, so a system `without` crashes also excludes it.
  bool may_end_node = false;
  bool needs_several_processes = false;  // the fault's node must run several processes
  bool needs_suitable_site = false;      // a random fault is dropped if no Site suits it
  // The fault stops or fails its node's calls, so a real run counts them to find the same point.
  bool ends_calls = false;
  bool is_real_signal = false;  // a real run injects it by sending a signal
  bool only_slows = false;      // a real run treats a failure under such faults alone as a race
  // A system must tolerate the fault any number of times, so a real run may inject it repeatedly.
  bool is_repeatable = false;
  bool needs_power_loss = false;  // a system `without` power losses also excludes this fault
  // A system whose `without` lists any of these kinds also excludes this fault.
  FaultKindSet left_out_with = 0;

  constexpr bool needs(std::string_view key) const {
    return std::find(required.begin(), required.end(), key) != required.end();
  }
  constexpr bool takes(std::string_view key) const {
    return needs(key) || std::find(optional.begin(), optional.end(), key) != optional.end();
  }
  constexpr bool names_node() const { return !needs_cause && !needs("client"); }
};

inline constexpr int kFaultKinds = static_cast<int>(FaultKind::foreign_folder) + 1;
static_assert(kFaultKinds <= 64, "a FaultKindSet has a bit for each kind");

// By FaultKind. The rows are in fault_kinds.cc, so that an edit of one compiles only that file.
extern const std::array<FaultRow, kFaultKinds> kFaultRows;

inline const FaultRow& row_of(FaultKind kind) {
  return kFaultRows.at(static_cast<std::size_t>(kind));
}

// Returns whether the fault can't be injected into a cluster of one node.
inline bool needs_others(FaultKind kind) {
  const FaultRow& row = row_of(kind);
  return (row.target == FaultTarget::links && row.names_node()) || row.needs_intact_peer;
}

// Returns whether the fault has no effect on a node that stores nothing.
inline bool is_of_disk(FaultKind kind) { return row_of(kind).target == FaultTarget::disk; }

// Returns whether the fault's `node` and `peer` may each be a whole role.
inline bool takes_roles(FaultKind kind) {
  return row_of(kind).takes("peer") && kind != FaultKind::corrupt;
}

}  // namespace quorate::sim
