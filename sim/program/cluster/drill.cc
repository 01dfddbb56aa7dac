#include "sim/program/cluster/drill.h"

namespace quorate::sim::program {

namespace {

// How long copies of `test` go on starting after a drill.
constexpr std::int64_t kFailoversAfterDrill = 2;

}  // namespace

// A cut comes early, so that work is left to do. A loss of data comes last in every other seed,
// as later writes may cover it up; but copies of `test` can only notice one that comes while they
// run.
Drill::Drill(const ProgramRun& run, NodeLives& lives)
    : run_(run),
      lives_(lives),
      kind_(drill_of(run.scenario)),
      failover_(milliseconds(run.system.failover_ms)) {
  if (!kind_) return;
  const System& system = run.system;
  const std::string& named = extras_of(run.scenario).drill_role;
  for (const Role& role : system.roles)
    if (named.empty() || named == role.name) nodes_ |= role.founders;
  const bool is_turn_of_last = (run.plan.world.seed - run.scenario.seed) % 2 == 0;
  is_last_ = kind_ == DrillKind::data_loss &&
             (system.has_test() ? system.finally && is_turn_of_last
                                : !system.has_client() || is_turn_of_last);
  copies_work_until_ =
      Time() + failover_ +
      microseconds(run.world.choice().in(Range{0, failover_.us()}, Purpose::program_test, 2, 0));
}

bool Drill::has_written() const {
  for (const NodeId node : EachOf{nodes_})
    if (run_.status.role(node).offers.has_fault(FaultKind::crash) && run_.facts.has_written(node))
      return true;
  return false;
}

DrillFate Drill::fate() const {
  if (fate_ != DrillFate::injected || kind_ != DrillKind::data_loss) return fate_;
  for (const NodeId node : EachOf{nodes_})
    if (run_.facts.has_data(node)) return fate_;
  return DrillFate::injected_on_scratch;
}

// The system must have worked before, or a test would only find it down from the start.
bool Drill::is_due(bool has_node_answered) const {
  const Evidence& evidence = run_.checker.evidence();
  if (run_.system.has_client()) {
    if (run_.status.has_final_read_begun()) return true;  // and no node has seen it yet
    const std::uint64_t successes = evidence.answers.ok + evidence.added_answers.ok;
    return !is_last_ && run_.status.has_confirmed_write() &&
           (kind_ == DrillKind::cut_off || 2 * successes >= run_.plan.writes);
  }
  if (is_last_) return false;
  return !run_.system.has_test() || (has_node_answered && run_.world.now() >= copies_work_until_);
}

void Drill::look(bool has_node_answered) {
  if (is_pending() && is_due(has_node_answered) && (kind_ == DrillKind::cut_off || has_written()))
    inject();
  if (is_pending() && !has_node_answered)
    copies_work_until_ = std::max(
        copies_work_until_, std::min(run_.world.now() + failover_,
                                     Time() + milliseconds(run_.scenario.recover_within_ms / 4)));
}

void Drill::inject_at_last() {
  if (!is_pending()) return;
  if (kind_ == DrillKind::data_loss && !has_written())
    fate_ = DrillFate::no_data;
  else
    inject();
}

bool Drill::needs_copies() const {
  if (!kind_ || !run_.system.has_test()) return false;
  const Time from = is_pending() ? copies_work_until_ : injected_at_;
  return run_.world.now() < from + microseconds(kFailoversAfterDrill * failover_.us());
}

void Drill::inject() {
  fate_ = DrillFate::injected;
  injected_at_ = run_.world.now();
  for (const NodeId node : EachOf{nodes_}) {
    if (kind_ == DrillKind::cut_off) {
      run_.journal.note_outcome(node.value(),
                                "DRILL: is cut off from all other machines, for good");
      run_.machines.apply(effects::Isolate{node});
    } else {
      run_.journal.note_outcome(node.value(), "DRILL: is killed, and loses its data");
      lives_.reset(node);
    }
  }
}

}  // namespace quorate::sim::program
