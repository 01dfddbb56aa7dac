// Checks that each healthy member applies a new entry after the faults (`log_lines.applied`).
//
// An entry is new if no node had printed its index before the faults were over. A member that gets
// a snapshot prints no line for it, so a client keeps writing while the check waits. That comes
// after the final reads and the user's checks, since a write may repair what they should find.
//
// A member that is still working off a backlog at the limit is not stuck. The writes then end, and
// it has `recover_within_ms` for each further entry, but kMostLimits times as long for all.
//
// Not every member prints such lines: a witness does not, and in some systems the leader. So as
// many members of a role may stay silent as do in a run without faults.
#pragma once

#include "sim/harness/run/cluster.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

inline constexpr About kCatchesUp{"eventually_catches_up", "L1", kAnyLeader,
                                  "after the faults each healthy member applies a new entry"};

class CatchUp {
 public:
  // `calm_roles` has the nodes of the run without faults.
  CatchUp(const ProgramRun& run, const std::vector<Role>& calm_roles);

  void applied(const LogFact& fact, Time at);
  // See Cluster::extra_load() and Cluster::continues_at_end().
  ExtraLoad extra_load(Time faults_over_at);
  bool must_continue(Time faults_over_at);
  void add_coverage(Coverage& to) const;

 private:
  static constexpr std::int64_t kMostLimits = 10;

  struct Entry {
    std::uint64_t index = 0;
    Time first_printed_at{-1};  // by any node
    std::string line = {};
    Time reached_at{-1};  // when this node first printed the index
  };
  struct Log {
    std::map<std::uint64_t, Time> first_printed_at;  // by index
    std::map<NodeId, Entry> newest;                  // of each node
  };

  NodeSet applying_since(Time since) const;
  NodeSet advancing_since(Time since) const;
  NodeSet members_of(const Role& role) const;
  NodeSet stuck_nodes(NodeSet working) const;
  void report(NodeSet stuck, const char* verb, Duration waited) const;

  const ProgramRun run_;
  std::map<std::string, std::uint32_t> may_be_silent_;  // for each role that is checked
  std::map<std::string, Log> logs_;
  Time first_new_at_ = Time::never();  // the first line after a confirmed write
  Time may_write_at_ = Time::never();
  Time waits_since_ = Time::never(), writes_at_;
  Time checked_after_ = Time::never();  // the end of the faults for which the check is done
  std::uint64_t caught_up_ = 0;
};

}  // namespace quorate::sim::program
