// Repeats the Operator's unfinished actions at the end of a run, and warns of one that still fails.
//
// An action is given to each healthy node of its role in turn, the leader first, in several rounds.
// This follows all other checks, since an action could repair or disturb what they look for.
// If one succeeds, it counts as a late fault, so that all those checks are made once more.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "sim/program/cluster/operator.h"

namespace quorate::sim::program {

class FinalActions {
 public:
  // `the_operator` must outlive this object.
  FinalActions(const ProgramRun& run, Operator& the_operator)
      : run_(run), operator_(the_operator) {}

  // Call it after each step once the other checks are done. Returns whether the run must continue.
  // After a late fault the tries start over.
  bool must_continue(Time faults_over_at);
  bool has_acted() const { return has_acted_; }
  // See Cluster::disturbed_until().
  Time disturbed_until() const { return disturbed_until_; }

 private:
  // The tries of one action.
  struct Repetition {
    Operator::Unfinished action;
    Time faults_over_at;
    int rounds = 0;
    std::deque<NodeId> receivers = {};  // the nodes that are left in this round
    bool awaits_answer = false;
    Time due = {};  // the time limit of the present try, or the end of the pause after a round
    std::string first_answer = {};  // this round's first answer, so the leader's if there is one
  };

  // Returns false when no action is left to repeat.
  bool repeat_next(Time faults_over_at);
  bool should_succeed(const Operator::Unfinished& action) const;
  // Returns false when the last try has failed.
  bool advance(Repetition& tries);
  void begin_round(Repetition& tries) const;
  void wait(Repetition& tries, Duration time) const;

  const ProgramRun run_;
  Operator& operator_;
  std::optional<Repetition> repetition_;
  bool has_acted_ = false, has_warned_ = false;
  int checked_successes_ = 0;  // the Operator's successes that the last checks have followed
  Time disturbed_until_;
};

}  // namespace quorate::sim::program
