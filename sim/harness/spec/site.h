// A site is a system call of a program, identified by the file that it uses and by its call stack.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/spec/fault_kinds.h"
#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

// The error that the fault `fail_call` injects.
enum class CallError : std::uint8_t { eio, enospc };

// One node's calls at one site during one discovery run (Tour), with no restart or change of
// `standing` in between. Only the first few calls count.
struct SiteVisit {
  enum class Standing : std::uint32_t { starting, following, leading };
  static constexpr std::uint32_t kMostCalls = 16;

  std::int64_t first_us = 0, last_us = 0;  // the times of the calls
  std::uint32_t tour = 0;                  // an index into Offers::tours
  NodeId node = {};
  std::uint32_t restarts = 0;  // the node's restarts before the visit
  Standing standing = Standing::starting;
  std::uint32_t calls = 0;
  std::uint32_t chances = 0;  // the calls that could have failed: few opens create a file
  friend bool operator==(const SiteVisit&, const SiteVisit&) = default;
};

// What the discovery runs (sim/harness/run/tours.h) found out about one site.
struct Site {
  std::string name;                // "fsync index < make_table < answer"
  NodeSet nodes = 0;               // the nodes that have made the call
  std::uint32_t most_calls = 0;    // the most calls by one node between two of its starts
  std::uint32_t most_chances = 0;  // the same, counting only calls that could have failed
  bool has_effect = false;         // the call changes or syncs a file, or sends to another machine
  bool is_sync = false, is_write = false;  // the call syncs, or writes, a file
  bool overwrites = false;  // it has replaced synced bytes on several pages, which can tear
  bool can_get_eio = false, can_get_enospc = false;
  bool is_of_serving = false;          // false: the call is made only during start-up
  bool has_company = false;            // its node had several processes
  std::vector<SiteVisit> visits = {};  // by tour, and then by time

  bool suits(FaultKind kind) const {
    if (kind == FaultKind::fail_call) return can_get_eio || can_get_enospc;
    if (kind == FaultKind::stall) return is_of_serving;
    if (kind == FaultKind::action) return has_effect && is_of_serving;
    return has_effect && (!row_of(kind).needs_several_processes || has_company);
  }
  friend bool operator==(const Site&, const Site&) = default;
};

// For sim/support/workers/packing.h.
void members(auto& each, Site& of) {
  each.all_of(of, of.name, of.nodes, of.most_calls, of.most_chances, of.has_effect, of.is_sync,
              of.is_write, of.overwrites, of.can_get_eio, of.can_get_enospc, of.is_of_serving,
              of.has_company, of.visits);
}

}  // namespace quorate::sim
