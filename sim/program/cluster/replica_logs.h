// Hands the terms and entries that nodes state in their `log_lines` to the checker, and reports how
// much it could compare.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sim/harness/check/black_box_checker.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

class ReplicaLogs {
 public:
  // `checker` must outlive this object.
  ReplicaLogs(const ProgramRun& run, BlackBoxChecker& checker)
      : run_(run), checker_(checker), nearest_lines_(run.machines.warm_up().nearest_lines) {}

  NearestLines& nearest_lines() { return nearest_lines_; }
  // Returns whether the node claims to lead in a term below the highest one seen for its log.
  bool is_outdated(const LogFact& fact) const;
  // Passes the fact to the checker. Returns whether it is the first one with its term or index.
  bool compare(const LogFact& fact);
  // `electors` are the nodes of the roles that must have elected a leader.
  void add_coverage(NodeSet electors, Coverage& to) const;

 private:
  // What the log lines of one LogKind have stated so far.
  struct Seen {
    std::map<std::string, std::set<std::uint64_t>> numbers;  // the terms or indexes of each log
    NodeSet nodes = 0;
    reports::PromiseEvidence evidence;
  };

  const Seen& seen(LogKind kind) const { return kind == LogKind::leads ? terms_ : entries_; }
  void add_patterns(NodeSet electors, Observations& to) const;
  void add_what_was_not_compared(std::vector<std::string>& to) const;

  const ProgramRun run_;
  BlackBoxChecker& checker_;
  NearestLines nearest_lines_;
  Seen terms_{{}, 0, {.unit = "term", .why_none = "no line has matched", .is_needed = false}};
  Seen entries_{{},
                0,
                {.unit = "comparison",
                 .why_none = "no index was printed twice with an {entry}",
                 .is_needed = false}};
};

}  // namespace quorate::sim::program
