// The check `agree`: after the faults all working nodes of a role print the same.
//
// The command runs in rounds, so that only outputs of the same moment are compared. If they
// still differ at the limit, the rounds go into overtime.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/harness/check/overtime.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

inline constexpr About kAgreesAtEnd{
    "always_agrees_at_end", "", kAnyLeader,
    "after the faults the command `agree` prints the same on all nodes within `recover_within_ms`"};

class Agreement {
 public:
  explicit Agreement(const ProgramRun& run) : run_(run) {}

  // Also after a late fault, which makes the present round void.
  void begin();
  // After each step. Returns whether it has come to a verdict.
  bool compare(bool is_overdue);
  // That machine has had a turn.
  void look(Party machine);
  // After look(). False: it is not the exit of `agree`.
  bool take(Party machine, const Exit& exit);
  // Whether restarts of nodes keep ending its commands.
  bool needs_quiet() const { return rounds_cut_short_ > 1; }
  // Whether it has failed the run by not ending.
  bool has_hung() const { return has_hung_; }
  // Whether two nodes of any role have printed the same.
  bool has_evidence() const { return of_any_role_.judged > 0; }
  void add_evidence(reports::EvidenceByPromise& to) const;

 private:
  // Of one node in one round.
  struct Statement {
    std::unique_ptr<Channel> command;
    std::string output = {};
    std::optional<std::string> error = {};  // nothing: it runs; empty: it has exited with 0
  };
  using Statements = std::vector<std::pair<Party, const Statement*>>;

  void begin_round();
  Statements statements_of(const Role& role) const;
  ObservedOutput::Failure disagreements() const;
  NodeSet odd_nodes(const Role& role) const;
  std::string disagreement(const Role& role) const;
  bool is_cut_short(const Role& role) const;
  void count_agreement();
  void report_late_agreement() const;

  const ProgramRun run_;
  Time began_at_, round_at_;
  int round_ = 0;  // the number of its commands, by which late exits are known
  int rounds_cut_short_ = 0;
  std::map<Party, Statement> statements_;
  std::optional<Overtime> overtime_;
  ObservedOutput::Failure overdue_;  // the disagreement at the limit
  bool has_hung_ = false;
  reports::PromiseEvidence of_any_role_{"comparison"};
  reports::EvidenceByPromise by_role_;
};

}  // namespace quorate::sim::program
