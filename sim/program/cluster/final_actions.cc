#include "sim/program/cluster/final_actions.h"

#include <algorithm>
#include <utility>

#include "reports/model/warning.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// The pauses between the rounds are 2, 4 and 8 failovers. That leaves time for an election, for a
// learner to catch up, and for the timeout of an earlier change.
constexpr int kRoundsOfFinalAction = 4;

}  // namespace

bool FinalActions::must_continue(Time faults_over_at) {
  if (!has_acted_) checked_successes_ = operator_.successes();
  if (repeat_next(faults_over_at)) return true;
  if (checked_successes_ == operator_.successes()) return false;
  checked_successes_ = operator_.successes();
  disturbed_until_ = run_.world.now();
  run_.world.set_alarm(disturbed_until_, World::kBackendAlarm);
  return true;
}

bool FinalActions::repeat_next(Time faults_over_at) {
  if (has_warned_) return false;  // later actions may fail only because of that one
  const std::vector<Operator::Unfinished>& all = operator_.unfinished();
  const auto next =
      std::ranges::find_if(all, [this](const auto& one) { return should_succeed(one); });
  if (next == all.end()) return false;
  if (!repetition_ || repetition_->action != *next || repetition_->faults_over_at != faults_over_at)
    repetition_ = Repetition{*next, faults_over_at};
  if (advance(*repetition_)) return true;
  const auto& [name, subject] = repetition_->action;
  run_.observations[{
      .kind = Observation::Kind::caveat,
      .text = "the action " + reading::in_quotes(name) +
              " still fails when it is repeated after the faults: " + repetition_->first_answer,
      .warning = reports::WarningName::failing_action,
      .reason = operator_.full_name_of(name, subject)}] = 1;
  has_warned_ = true;
  return false;
}

// A cluster that lacks a member may well refuse changes.
bool FinalActions::should_succeed(const Operator::Unfinished& action) const {
  const NodeStatus& status = run_.status;
  const Role& role = status.role(action.subject);
  const NodeSet healthy = status.healthy_nodes() & role.nodes;
  if (healthy == 0 || !status.are_voters_intact(role)) return false;
  if (action.changes_members()) return status.is_intact(action.subject);
  return contains(healthy, action.subject) &&
         !(action.name == "transfer" && status.leader(role) == action.subject);
}

bool FinalActions::advance(Repetition& tries) {
  const bool is_answered = tries.awaits_answer && operator_.latest_answer();
  if (!is_answered && run_.world.now() < tries.due) return true;
  if (std::exchange(tries.awaits_answer, false)) {
    if (tries.first_answer.empty())
      tries.first_answer = operator_.latest_answer().value_or("it does not end");
    // To wait as long for each other node would take more than `recover_within_ms`.
    if (!is_answered) tries.receivers.clear();
    if (tries.receivers.empty()) {
      if (tries.rounds == kRoundsOfFinalAction) return false;
      wait(tries, milliseconds(run_.system.failover_ms << tries.rounds));
      return true;
    }
  }
  if (tries.receivers.empty()) begin_round(tries);
  const NodeId receiver = tries.receivers.front();
  tries.receivers.pop_front();
  const auto& [name, subject] = tries.action;
  run_.journal.note_intervention(receiver, "the operator repeats " + reading::in_quotes(name) +
                                               " for " + run_.system.name_of(subject.value()));
  operator_.act(receiver, {name, subject.value()});
  has_acted_ = tries.awaits_answer = true;
  wait(tries, milliseconds(run_.scenario.recover_within_ms / kRoundsOfFinalAction));
  return true;
}

void FinalActions::begin_round(Repetition& tries) const {
  ++tries.rounds;
  tries.first_answer.clear();
  const Role& role = run_.status.role(tries.action.subject);
  // The leader may be the very node that is to be removed, which does not count as healthy.
  const NodeId leader = run_.status.leader(role);
  if (!leader.is_none()) tries.receivers.push_back(leader);
  for (const NodeId node : EachOf{run_.status.healthy_nodes() & role.nodes})
    if (node != leader) tries.receivers.push_back(node);
}

void FinalActions::wait(Repetition& tries, Duration time) const {
  tries.due = run_.world.now() + time;
  run_.world.set_alarm(tries.due, World::kBackendAlarm);
}

}  // namespace quorate::sim::program
