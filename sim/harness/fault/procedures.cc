#include "sim/harness/fault/procedures.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "sim/harness/fault/peer_groups.h"
#include "sim/harness/fault/random_actions.h"
#include "sim/harness/spec/action_names.h"

namespace quorate::sim {

namespace {

// The duration of a failover, before Offers::slowed().
constexpr std::int64_t kUsualFailoverMs = 200;
// In failovers. By then the others have a new leader, if the absent node was the old one.
constexpr std::int64_t kUntilMissed = 2;
// In failovers. The timeout of an action is unknown, but mostly shorter than one of these.
constexpr std::array kLongAbsences{3, 6, 12};
// A node that catches up gets its messages late by this part of a failover, so that it takes long
// enough for an action to begin.
constexpr std::int64_t kDelaysPerFailover = 20;

// Each procedure begins at `now_`, and advances it to its own end.
class ProcedureDrawer {
 public:
  ProcedureDrawer(const PeerGroup& peers, const RandomFault& spec, const Choice& choice,
                  std::vector<PlannedFault>& to)
      : peers_(peers), offers_(*peers.offers), choice_(choice), to_(to) {
    for (const std::string_view word : offered_names(spec, offers_))
      std::ranges::copy(actions_meant_by(word, offers_), std::back_inserter(names_));
    for (const std::string_view name : names_) {
      if (!can_begin_with(name)) continue;
      openers_.push_back(name);
      if (is_upkeep(name)) upkeep_.push_back(name);
      if (name != "snapshot") with_subject_.push_back(name);
    }
    std::ranges::copy_if(spec.procedures, std::back_inserter(procedures_),
                         [this](Procedure one) { return is_possible(one); });
  }

  bool has_procedures() const { return !procedures_.empty(); }

  // Requires has_procedures().
  void draw(Time from, std::int64_t count) {
    now_ = from;
    for (; count > 0; --count) {
      switch (any_of(procedures_)) {
        // It comes last, since a later restart or action could repair what it leaves behind.
        case Procedure::absent_subject: return absent_subject();
        case Procedure::interruption: interruption(); break;
        case Procedure::catch_up: catch_up(); break;
        case Procedure::long_learner: long_learner(); break;
        case Procedure::replacement: replacement(); break;
      }
    }
  }

 private:
  bool has(std::string_view name) const { return std::ranges::contains(names_, name); }
  bool has_followers() const { return count_of(peers_.founders) > 1; }
  static bool is_for_newcomer(std::string_view name) { return name == "add" || name == "promote"; }

  bool can_begin_with(std::string_view name) const {
    if (is_for_newcomer(name)) return peers_.spares != 0 && has("add");
    return is_upkeep(name) || has_followers();
  }

  bool is_possible(Procedure procedure) const {
    switch (procedure) {
      case Procedure::absent_subject: return has_followers() && !with_subject_.empty();
      case Procedure::interruption: return !openers_.empty();
      case Procedure::catch_up: return has_followers() && (!upkeep_.empty() || has("transfer"));
      case Procedure::long_learner: return has("promote") && can_begin_with("promote");
      case Procedure::replacement: return has_followers() && has("remove");
    }
    return false;
  }

  // ---- the procedures

  void absent_subject() {
    const std::string_view name = any_of(with_subject_);
    const std::int64_t absence = any_of(kLongAbsences);
    prepare_for(name);
    if (!is_for_newcomer(name) && one_in(2)) {
      add(outage(likely_follower(), kUntilMissed + absence));
      pass(kUntilMissed);
      return add(action(name, SubjectIs::away));
    }
    const Duration wait = one_in(3) ? short_wait() : Duration();
    add(after(Moment::subject, outage(kWhoActed, absence), wait));
    add(action(name, SubjectIs::other));
  }

  void interruption() {
    const std::string_view name = any_of(openers_);
    const NodeId receiver = is_upkeep(name) ? any_node(peers_.founders) : peers_.leader;
    prepare_for(name);
    add(fault_within(name));
    add(action_at(receiver, name));
    pass(kUntilMissed + 2);
    add(action_at(receiver, name));
    if (one_in(4)) add(action_at(receiver, name));  // an impatient operator
    pass(1);
    restart(receiver);
  }

  void catch_up() {
    const NodeId laggard = likely_follower();
    add(outage(laggard, kUntilMissed + 2));
    pass(kUntilMissed + 1);
    if (!one_in(3)) do_all_upkeep();  // then the log may no longer reach back far enough
    const Duration lag = microseconds(failovers(1).us() / kDelaysPerFailover);
    for (std::int64_t left = upkeep_.empty() ? 0 : in({3, 6}); left > 0; --left)
      add(upkeep_during_catch_up(laggard, lag));
    // If the laggard is to lead next, it must be named while it is still known to be behind.
    if (has("transfer") && (upkeep_.empty() || one_in(3))) {
      PlannedFault transfer = action("transfer", SubjectIs::away);
      transfer.at = now_ + microseconds(failovers(1).us() - 1);
      add(transfer);
    }
    pass(1);
    PlannedFault delay = fault(FaultKind::delay, peers_.leader, 2);
    delay.peer = laggard;
    delay.by = lag;
    add(delay);
    pass(3);
    if (!one_in(3)) restart(laggard);  // not always: it would free a laggard that is stuck
  }

  void long_learner() {
    constexpr std::int64_t kRound = kUntilMissed + 2;  // in failovers
    const std::int64_t rounds = in({2, 4});
    // Only the `add` decides which node is the learner, so its steps count from that event.
    for (std::int64_t round = 0; round < rounds; ++round) {
      const std::int64_t begin = 1 + round * kRound;
      if (!upkeep_.empty() && one_in(2))
        add(after(Moment::subject, action_at(kWhoActed, any_of(upkeep_)), failovers(begin)));
      if (one_in(2))
        add(after(Moment::subject, outage(kWhoActed, kUntilMissed), failovers(begin + 1)));
    }
    add(action("add"));
    pass(1);
    add(action("add", SubjectIs::learner));  // in case the first has failed
    for (std::int64_t round = 0; round < rounds; ++round) {
      pass(1);
      change_leader();
      pass(kUntilMissed);
      if (one_in(2)) do_all_upkeep();
      pass(1);
    }
    if (one_in(2)) return promote();
    // Replicas are promised that `remove` names a voter (quorate/hooks.h).
    if (has("remove") && offers_.has_files && one_in(3)) add(action("remove", SubjectIs::learner));
    pass(1);
  }

  void replacement() {
    const bool is_dead = count_of(peers_.founders) > 2 && !one_in(3);
    if (is_dead) {
      add(outage(any_node(peers_.founders), kUntilMissed + 4));
      pass(kUntilMissed);
    }
    const bool returns = offers_.rejoins && has("add") && (peers_.spares == 0 || one_in(2));
    const bool takes_spare = !returns && can_begin_with("add");
    const bool adds_first = takes_spare && one_in(3);
    if (adds_first) take_in(SubjectIs::any);
    PlannedFault removal = action("remove", is_dead ? SubjectIs::away : SubjectIs::self);
    // Otherwise the node runs on, or comes back unaware of its removal.
    if (returns || one_in(2)) removal.lasts = failovers(kUntilMissed);
    add(removal);
    pass(kUntilMissed + 1);
    if (one_in(2)) do_all_upkeep();
    if (returns) take_in(SubjectIs::away);
    if (takes_spare && !adds_first) take_in(SubjectIs::any);
    add(outage(peers_.leader, kUntilMissed));  // the new members must elect one of their own
    pass(kUntilMissed + 1);
  }

  // ---- their parts

  // Makes the node read its disk.
  void restart(NodeId node) {
    // What one node has spoiled may stay hidden while another one leads.
    const bool is_for_all = offers_.has_fault(FaultKind::power_cut) && one_in(2);
    add(is_for_all ? fault(FaultKind::power_cut, node, 1) : fault(FaultKind::crash, node, 0));
    pass(kUntilMissed + 1);
  }

  void prepare_for(std::string_view name) {
    if (name != "promote") return;
    add(action("add"));
    pass(2);
  }

  void take_in(SubjectIs newcomer) {
    add(action("add", newcomer));
    pass(1);
    if (has("promote")) promote();
  }

  // A learner that has not caught up may be refused. After a success, the second try finds none.
  void promote() {
    for (int tries = 0; tries < 2; ++tries) {
      add(action("promote"));
      pass(1);
    }
  }

  void change_leader() {
    const bool hands_over = has("transfer") && one_in(3);
    add(hands_over ? action("transfer") : outage(peers_.leader, kUntilMissed));
  }

  void do_all_upkeep() {
    for (const std::string_view name : upkeep_) add(action(name));
  }

  // A node's first writes may only belong to its start, so most actions wait for some round trips.
  PlannedFault upkeep_during_catch_up(NodeId laggard, Duration lag) {
    constexpr std::int64_t kMostRoundTrips = 10;
    const NodeId receiver = one_in(3) ? laggard : peers_.leader;
    PlannedFault step = action_at(receiver, any_of(upkeep_));
    const Duration wait = microseconds(in({0, kMostRoundTrips * lag.us()}));
    step = one_in(3) ? after_steps(Moment::recovery, step) : after(Moment::recovery, step, wait);
    if (step.after) step.after->node = laggard;
    return step;
  }

  // Returns a fault for the node that gets the next action.
  PlannedFault fault_within(std::string_view name) {
    using enum FaultKind;
    const FaultKind kind = is_upkeep(name) ? any_offered({crash, crash, disk_full, fail_sync})
                                           : any_offered({crash, black_hole});
    const PlannedFault planned = fault(kind, kWhoActed, kUntilMissed);
    // Then the action begins, and fails at its first write or message.
    if (kind != crash && one_in(2)) return after(Moment::action, planned, Duration());
    return after_steps(Moment::action, planned);
  }

  // ---- steps

  void add(const PlannedFault& step) {
    if (offers_.has_fault(step.kind)) to_.push_back(step);
  }

  PlannedFault action(std::string_view name, SubjectIs subject = SubjectIs::any) const {
    PlannedFault step = action_at(peers_.leader, name);
    step.subject_is = subject;
    return step;
  }

  PlannedFault action_at(NodeId receiver, std::string_view name) const {
    PlannedFault step;
    step.kind = FaultKind::action;
    step.at = now_;
    step.node = receiver;
    step.action = name;
    return step;
  }

  // `length` is in failovers.
  PlannedFault fault(FaultKind kind, NodeId node, std::int64_t length) {
    PlannedFault step;
    step.kind = kind;
    step.at = now_;
    step.node = node;
    if (row_of(kind).takes("restart_after_ms"))
      step.restart_after = failovers(length);
    else
      step.lasts = failovers(length);
    step.kills = kind == FaultKind::crash && (!offers_.has_power_losses || one_in(2));
    return step;
  }

  PlannedFault outage(NodeId node, std::int64_t length) {
    using enum FaultKind;
    return fault(any_offered({crash, crash, black_hole, black_hole, pause}), node, length);
  }

  // Lets the step wait for the next such event. Add it before the step that causes the event.
  PlannedFault after(Moment event, PlannedFault step, Duration wait) const {
    step.after = {.node = group_of(peers_.nodes), .did = event, .lsn = {}};
    step.wait = wait;
    return step;
  }

  // Lets the step wait for the event, and then for a moment or for a few writes of the same node.
  PlannedFault after_steps(Moment event, PlannedFault step) {
    if (one_in(3)) return after(event, step, short_wait());
    const Moment did = offers_.has_files && one_in(3) ? Moment::syncing : Moment::append;
    const std::int64_t most = did == Moment::syncing || one_in(2) ? 2 : 8;
    step.after = {.node = group_of(peers_.nodes),
                  .did = did,
                  .lsn = {},
                  .since = event,
                  .nth = in({1, most})};
    return step;
  }

  // ---- time and chance

  Duration failovers(std::int64_t count) const {
    return milliseconds(count * std::max<std::int64_t>(offers_.slowed(kUsualFailoverMs), 1));
  }
  void pass(std::int64_t count) { now_ = now_ + failovers(count); }
  // Up to 32 ms, each order of magnitude equally often. The speed of a node's work does not depend
  // on its timeouts.
  Duration short_wait() { return microseconds(in({100, 32'000 >> in({0, 6})})); }

  std::int64_t in(Range range) { return choice_.in(range, Purpose::procedure, 1, draws_++); }
  std::uint64_t below(std::uint64_t bound) {
    return choice_.below(bound, Purpose::procedure, 1, draws_++);
  }
  bool one_in(std::uint64_t cases) { return below(cases) == 0; }
  template <class List>
  typename List::value_type any_of(const List& list) {
    return list[below(list.size())];
  }
  NodeId any_node(NodeSet nodes) { return nth_of(nodes, below(count_of(nodes))); }
  // The first node may be a fixed leader.
  NodeId likely_follower() { return any_node(peers_.founders & ~bit(first_of(peers_.founders))); }

  // If the nodes offer none of these, returns one that add() will leave out.
  FaultKind any_offered(std::vector<FaultKind> kinds) {
    const FaultKind first = kinds.front();
    std::erase_if(kinds, [this](FaultKind kind) { return !offers_.has_fault(kind); });
    return kinds.empty() ? first : any_of(kinds);
  }

  const PeerGroup peers_;
  const Offers& offers_;
  const Choice& choice_;
  std::vector<PlannedFault>& to_;
  std::vector<std::string_view> names_;         // all actions that may be drawn
  std::vector<std::string_view> openers_;       // those that the cluster is ready for at its start
  std::vector<std::string_view> upkeep_;        // the openers that are upkeep
  std::vector<std::string_view> with_subject_;  // the openers that have a subject
  std::vector<Procedure> procedures_;
  Time now_;
  // Never draw in two arguments of one call: compilers evaluate them in different orders.
  std::uint64_t draws_ = 0;
};

}  // namespace

void draw_procedures(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
                     Plan& plan) {
  if (!choice.percent(spec.chance_percent, Purpose::procedure, 0, 0)) return;
  std::vector<ProcedureDrawer> drawers;
  for (const PeerGroup& peers : peer_groups(scenario, plan.world)) {
    const ProcedureDrawer drawer(peers, spec, choice, plan.faults);
    if (peers.offers->has_fault(FaultKind::action) && drawer.has_procedures())
      drawers.push_back(drawer);
  }
  if (drawers.empty()) return;
  // In the first half of the window the cluster gets some data, and shows which node leads.
  const Range first_ms{plan.fault_window_ms / 2, plan.fault_window_ms};
  drawers[choice.below(drawers.size(), Purpose::procedure, 0, 1)].draw(
      Time() + milliseconds(choice.in(first_ms, Purpose::procedure, 0, 2)),
      choice.in(spec.count, Purpose::procedure, 0, 3));
}

}  // namespace quorate::sim
