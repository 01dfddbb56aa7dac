// The state of a machine's fault `stall` or `preemption`, on which scheduler/holds.h acts.
//
// A *hold* is a brief pause of one thread. A fault either lists its holds, or draws them at random.
#pragma once

#include <quorate/units.h>

#include <map>
#include <optional>
#include <set>

#include "sim/harness/spec/holds.h"
#include "sim/linux/cpu/registers.h"
#include "sim/linux/interface/stack.h"
#include "sim/linux/kernel/long_hold_aim.h"

namespace quorate::sim::program {

// Go aligns stacks to this, so only the stack pointer modulo this value shows the stack's depth.
inline constexpr std::uint64_t kStackAlignment = 2048;

struct Holding {
  struct Listed {
    Hold hold;
    std::uint32_t nth = 0;  // the index among the fault's holds
    bool is_named = false;  // the report describes this hold
    std::int64_t times = 0;
    // The addresses of `hold.code`, by Process::memory.
    std::map<std::uint64_t, std::set<Address>> points = {};
  };

  Time began_at, until;
  std::uint32_t fault = 0;  // the fault's index in the plan
  Duration longest;
  std::int64_t made = 0;
  bool is_drawn = true;
  std::multimap<Time, Listed> listed;  // the listed holds still to be made, by their earliest time
  std::map<int, Stack> creators;       // for reports: the stack that created each thread, by id

  // The rest is for drawn holds.
  Sites sites = Sites::many;
  bool has_site = false;    // the fault holds threads only at one call site
  bool is_at_site = false;  // the machine's last call was at that site
  std::uint64_t salt = 0;   // seeds the choices that stay the same throughout the run
  std::uint64_t draws = 0;
  Duration covered;  // the budget used: time covered by holds, plus budget that has expired
  std::uint64_t aim = UINT64_MAX;  // the salted hash of the call or instruction that is targeted
  Time aim_seen_at;
  // If set, the fault makes only this hold, and ignores `sites`.
  std::optional<LongHoldAim> long_hold;
};

// The state of a machine on which computing takes time, on which scheduler/computing.h acts.
struct Computing {
  std::uint64_t salt = 0;  // seeds the sample of instructions
  Time paid_at;            // when its budget will be full again
};

}  // namespace quorate::sim::program
