// The faults of a plan, and their injection during a run.
//
// sim/docs/reference/faults.md specifies what each kind does; this is the machine that does it.
// Node names and chance are resolved before (plan.h).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/fault/churn.h"
#include "sim/harness/fault/membership.h"
#include "sim/harness/fault/named_sides.h"
#include "sim/harness/fault/no_effect.h"
#include "sim/harness/fault/overlaps.h"
#include "sim/harness/fault/seesaw.h"
#include "sim/harness/spec/scenario.h"
#include "sim/harness/spec/topology.h"
#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

struct PlannedFault {
  FaultKind kind = FaultKind::crash;
  Time at;
  std::optional<ArmedMoment> after;  // from `at` on it waits for that ...
  Duration wait;                     // ... and strikes this much later
  NodeId node;
  NodeId peer;  // none: all others; of an action, its subject
  Duration lasts;
  Duration by;
  std::optional<Duration> restart_after;
  std::int64_t survives_percent = 0;
  bool torn = false;
  bool kills = false;  // crash: the process dies, the machine keeps its page cache
  Direction direction = Direction::both;
  CorruptPart part = CorruptPart::record;
  InjectedAck ack = InjectedAck::duplicate;
  bool at_next_append = false;  // crash: not at once, but in the middle of the next append
  // crash: not at once, but `by` after the next election, if there is one while it `lasts`.
  bool of_next_leader = false;
  Lsn lsn;  // of the record meant; none: any
  std::int64_t count = 1;
  ByteCount room;               // disk_full: so much fits still
  std::int64_t among_last = 0;  // damage_disk
  std::int64_t group = 1;       // of a partition: the size of the node's side ...
  NodeSet companions = 0;       // ... and, once it has struck, the others that it strikes
  NamedSides named_sides;       // of a partition that has neither `node` nor `peer`
  std::optional<Sides> sides;   // churn and seesaw, once they have begun: `one` is cut off
  NodeSet restarted = 0;        // seesaw: the nodes that lose power as it tips
  std::string_view action;      // its name, which lives in the scenario
  std::string_view stranded;    // a value, which only `node` and `companions` have
  bool is_shutdown = false;     // a removal, once its subject is shut down
  bool is_back = false;         // clock_step
  Damage how = Damage::bit;     // damage_disk
  std::uint32_t client = 0;     // from 1, in place of `node`
  SubjectIs subject_is = SubjectIs::any;
  Sites sites = Sites::many;
  const std::vector<Hold>* holds = nullptr;  // in the scenario; null: they are drawn
  std::string_view site;                     // likewise; empty: none
  std::int64_t nth = 1;
  CallError error = CallError::eio;
  bool keeps_cache = false;
  bool is_spared = false;              // it keeps its place in the plan, and never strikes
  std::uint32_t index = 0;             // that place; Faults::begin() sets it
  std::optional<std::uint32_t> entry;  // its place in the scenario's `faults`, unless drawn

  // It is known from the start when it is over, at the earliest.
  bool is_timed() const { return !after && !row_of(kind).needs_cause; }
  bool awaits_recovery() const {
    return after && (after->did == Moment::recovery || after->since == Moment::recovery);
  }
};

inline ArmedMoment moment_of_site(const PlannedFault& fault) {
  return {fault.node, Moment::site, Lsn(fault.index + 1), fault.index};
}

// Returns the random number for the details of the fault's Effect. It does not depend on the
// fault's place in the plan, so that `shrink` can drop other faults.
std::uint64_t noise_of(const World& world, const PlannedFault& fault);

// One line about it, for the trace. `names_leader`: the nodes are known to have a leader.
std::string describe(const PlannedFault& fault, const Topology& topology, bool names_leader = true);

// The faults that depend on what a kind of node stores or sends: inject_ack, damage_disk,
// wipe_disk, foreign_folder, and those that aim at a record.
class FormatFaults {
 public:
  enum class Cost : std::uint8_t {
    none,
    vote,  // the node counts as lost in the budget of voters (membership.h)
    node,  // besides, it need not work again
  };

  virtual ~FormatFaults() = default;
  // The moment that the fault waits for once its time has come, if any.
  virtual std::optional<ArmedMoment> moment_for(const PlannedFault& /*fault*/) const { return {}; }
  // For `explore`: adds what that node has done in its last turn, if a crash can follow at once.
  virtual void add_moments(const World& /*world*/, NodeId /*node*/,
                           std::vector<After>& /*to*/) const {}
  // Of damage_disk, wipe_disk, fail_read or fail_write.
  virtual Cost cost_of(FaultKind /*damage*/) const { return Cost::none; }
  // Returns why a fault that shows at a start must be left out of the start that is due now.
  virtual NoEffect obstacle_to(const World& /*world*/, const PlannedFault& /*fault*/) const {
    return NoEffect::none;
  }
  // For `stop`: does what the node does on SIGTERM, if that takes no time. Returns whether it has.
  virtual bool stop_at_once(World& /*world*/, NodeId /*node*/, Observer& /*observer*/) {
    return false;
  }
  // `index` is its place in the plan. A fault that shows at a start strikes just before that.
  virtual void strike(World& world, const PlannedFault& fault, std::uint32_t index,
                      Observer& observer) = 0;
  // Whether a node that a fault has damaged tells its operator that it has recovered. That gives
  // the fault's cost back.
  virtual bool reports_recovery(const World& /*world*/, NodeId /*node*/) const { return false; }
};

class Faults {
 public:
  // An alarm's number says which fault and what about it.
  enum Phase : std::uint32_t { kStrike, kRestart, kRepeat, kEnd };
  static constexpr std::uint32_t alarm_of(std::size_t index, Phase phase) {
    return static_cast<std::uint32_t>(index) * 4 + phase;
  }

  // Alarms of the world whose number is below this belong to the faults.
  static constexpr std::uint32_t kAlarms = 1u << 24;

  // Is told of each fault before its effects. May be empty.
  std::function<void(const PlannedFault&)> announce;

  // Sets the alarms for all of them. `of_format` may be null if no fault needs it.
  void begin(World& world, const std::vector<PlannedFault>& faults, const Scenario& scenario,
             FormatFaults* of_format);

  // In the middle of a run, when all steps up to `after` are made and no later one: the faults that
  // begin after that time are those of `faults` now. Requires that the others are the same.
  void replace_later(World& world, const std::vector<PlannedFault>& faults, Time after);
  // In the middle of a run. False: the run would have been another if it had always been spared.
  bool spare(std::size_t index);

  // An alarm has gone off, or a moment has come. Returns a fault that has just struck, or null.
  const PlannedFault* alarm(World& world, std::uint32_t what, Observer& observer);
  const PlannedFault* fired(World& world, std::uint32_t what, Observer& observer);
  // Does one wait for the next leader? Then it must hear of each turn of a node that is up.
  bool awaits_leader() const { return !await_leader_.empty() || !churns_.empty(); }
  void turn_over(World& world, NodeId node);
  // The node has stopped itself.
  void halted(World& world, NodeId node, Observer& observer);

  // When the last fault known so far is over; what waits for a moment that has not come is not
  // counted.
  Time over_at() const { return over_at_; }
  // A fault, or what it has held up, is not over before that time.
  void lasts_until(Time at) {
    over_at_ = std::max(over_at_, at);
    struck_over_at_ = std::max(struck_over_at_, at);
  }
  std::uint64_t struck() const { return struck_; }
  // Has that one of the plan?
  bool has_struck(std::size_t index) const { return faults_[index].has_struck; }
  // Means nothing unless it has.
  Time struck_at(std::size_t index) const { return faults_[index].at; }
  // How it has differed from what was written, by the leaders and disks that the world can see.
  NoEffect deviation(std::uint32_t index) const { return faults_[index].deviation; }
  // Why it has had no effect so far. Requires that it has an `entry`.
  NoEffect why_no_effect(const World& world, std::uint32_t index) const {
    return world.effects().is_confirmed(index) ? NoEffect::none : faults_[index].no_effect;
  }
  // Nodes that a fault took down for good.
  NodeSet down_for_good() const { return down_for_good_; }
  // Nodes that need not work any more, as their disks are damaged.
  NodeSet excused() const { return excused_; }
  const Membership& membership() const { return membership_; }

 private:
  static constexpr std::uint32_t kOverlapEnds = kAlarms - 2;

  struct Tracked : PlannedFault {
    bool awaits_event = false;  // its `after` has not happened yet
    bool is_armed = false;      // it waits for its moment, or has done so
    bool has_struck = false;
    bool has_acted = false;                   // it has done something that a spared one would not
    NoEffect no_effect = NoEffect::no_event;  // unless the world's EffectWatch confirms it
    NoEffect deviation = NoEffect::none;
  };
  struct AwaitsLeader {
    std::uint32_t index = 0;  // of the fault
    Generation led_before;    // somebody else leads in a newer one
  };

  void await_event(World& world, std::uint32_t index);
  // Returns whether it has struck: it may only have begun to wait.
  bool strike(World& world, std::uint32_t index, Observer& observer);
  // Decides what the plan has left open. Returns why the fault can't be injected now, if it can't.
  NoEffect prepare(World& world, std::uint32_t index, Observer& observer);
  void take_effect(World& world, PlannedFault& fault, Observer& observer);
  // Some faults wait, once their time has come, for the moment in which they hurt most.
  bool waits_for_moment(World& world, std::uint32_t index);
  // Likewise for somebody else to lead, in a newer generation than at first.
  bool waits_for_next_leader(const World& world, std::uint32_t index);
  void find_leader(const World& world, PlannedFault& fault) const;
  // False: no node that may suffer this fault has written anything.
  bool find_writer(const World& world, PlannedFault& fault);
  // Chooses its subject and its receivers. False: there is no subject.
  bool prepare_action(World& world, std::uint32_t index, bool is_for_leader, Observer& observer);
  // Looks at the values for which the watch has fired. False: none of them can be stranded.
  bool prepare_strand(World& world, PlannedFault& fault);
  void strand(World& world, const PlannedFault& fault, Observer& observer);
  Seesaw& seesaw_of(std::uint32_t index);
  const PlannedFault* tip(World& world, PlannedFault& fault, Observer& observer);
  const PlannedFault* retire(World& world, PlannedFault& removal, Observer& observer);
  // Gives the node a time for its restart, if the cluster can't do without it.
  void keep_budget(const World& world, NodeId node, std::optional<Duration>& restart_after);
  void crash(World& world, std::uint32_t index, Observer& observer);
  void stop(World& world, const PlannedFault& fault, Observer& observer);
  // False: the budget forbids that damage.
  bool pay_for(const World& world, const PlannedFault& damage);
  const PlannedFault* failed_sync(World& world, NodeId node) const;
  bool keeps_cache(NodeId node) const;
  void damage_at_start(World& world, Tracked& damage, Observer& observer);
  void restart(World& world, NodeId node, Observer& observer);

  std::vector<Tracked> faults_;
  std::vector<AwaitsLeader> await_leader_;
  std::vector<Churn> churns_;
  std::vector<Seesaw> seesaws_;
  Overlaps overlaps_{kOverlapEnds};
  std::vector<std::uint32_t> damages_;  // faults that damage a record at their node's next start
  NodeId leader_;                       // what the topology means by that word
  FormatFaults* of_format_ = nullptr;
  std::string stranded_;                   // the value of the last such fault
  std::map<NodeId, std::uint32_t> stops_;  // of the nodes that are about to end
  Duration longest_election_;              // that a churn waits for
  NodeId writer_;                          // the last one that was found ...
  Time writer_at_;                         // ... and when
  Time over_at_;
  Time struck_over_at_;            // the same without what the plan has foretold
  bool tells_recoveries_ = false;  // which takes further alarms, and so changes the digest
  std::uint64_t struck_ = 0;
  NodeSet down_for_good_ = 0;
  NodeSet excused_ = 0;
  Membership membership_;
};

}  // namespace quorate::sim
