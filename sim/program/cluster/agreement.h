// The check `agree`: after the faults, that command prints the same on all working nodes of a role.
//
// The command runs in rounds, so that only outputs of the same moment are compared. If they still
// differ at the time limit, the run fails, but the rounds continue for a while (see Overtime) to
// tell late agreement from none.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/harness/check/overtime.h"
#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

// The Signature::kind of outputs that differ.
inline constexpr const char* kDisagreement = "the nodes disagree";

inline constexpr About kAgreesAtEnd{
    "always_agrees_at_end", "", kAnyLeader,
    "after the faults the command `agree` prints the same on all nodes within `recover_within_ms`"};

class Agreement {
 public:
  explicit Agreement(const ProgramRun& run) : run_(run) {}

  // Begins the check. Call it again after a late fault, which voids the present round.
  void begin();
  // Call it after each step. Returns whether the check has come to a verdict.
  bool compare(bool is_overdue);
  // Collects the output of `agree`. Call it whenever the machine has run.
  void look(Party machine);
  // Handles the exit and returns true if it is an exit of `agree`. Call it after look().
  bool take(Party machine, const Exit& exit);
  // Returns whether node restarts have cut short more than one round.
  bool needs_quiet() const { return rounds_cut_short_ > 1; }
  // Returns whether two nodes of any role have printed the same.
  bool has_evidence() const { return of_any_role_.judged > 0; }
  void add_evidence(reports::EvidenceByPromise& to) const;

 private:
  // The result of the command on one node in one round.
  struct Statement {
    std::unique_ptr<Channel> command;
    std::string output = {};
    std::optional<std::string> error = {};  // nothing while it runs; empty after an exit with 0
  };
  using Statements = std::vector<std::pair<Party, const Statement*>>;

  void begin_round();
  Statements statements_of(const Role& role) const;
  ObservedOutput::Failure disagreements() const;
  NodeSet odd_nodes(const Role& role) const;
  std::string disagreement(const Role& role) const;
  std::string output_of_failed(const Role& role) const;
  bool is_cut_short(const Role& role) const;
  void count_agreement();
  void report(const ObservedOutput::Failure& failure) const;
  void report_late_agreement() const;

  const ProgramRun run_;
  Time began_at_, round_at_;
  int round_ = 0;  // the number in this round's CommandIds, which tells late exits apart
  int rounds_cut_short_ = 0;
  std::map<Party, Statement> statements_;
  std::optional<Overtime> overtime_;
  ObservedOutput::Failure overdue_;  // the disagreement at the time limit
  reports::PromiseEvidence of_any_role_{"comparison"};
  reports::EvidenceByPromise by_role_;
};

}  // namespace quorate::sim::program
