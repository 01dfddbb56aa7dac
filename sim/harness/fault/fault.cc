#include "sim/harness/fault/fault.h"

#include <algorithm>

#include "sim/harness/fault/minority.h"
#include "sim/harness/fault/site_faults.h"
#include "sim/harness/fault/targets.h"

namespace quorate::sim {

namespace {

constexpr std::uint32_t kNodeRestart = Faults::kAlarms - 64;  // + the node
constexpr std::int64_t kSurvivesPowerCut = 33;                // percent
constexpr Duration kNeededAfterAll = milliseconds(1000);
constexpr Duration kBriefOutage = milliseconds(1);
constexpr Duration kRestartPause = milliseconds(50);  // of a node that has halted by itself
constexpr std::int64_t kLongestElectionMs = 600;

// One machine's part in a power cut.
void lose_power(World& world, NodeId node, Duration lasts, std::uint64_t index,
                Observer& observer) {
  if (!world.is_up(node)) return;
  const auto draw = [&](Range range, Purpose purpose) {
    return world.choice().in(range, purpose, node.value(), index);
  };
  const auto unsynced = static_cast<std::int64_t>(world.disk(node).unsynced().value());
  const std::int64_t keep =
      std::clamp(draw({-unsynced, 2 * unsynced}, Purpose::survives), {}, unsynced);
  const std::uint64_t noise = world.choice().draw(Purpose::torn_bit, node.value(), index);
  world.servers().apply(effects::PowerOff{node, kSurvivesPowerCut, false, noise});
  world.lose_power(node, ByteCount(static_cast<std::uint64_t>(keep)), 0, noise, observer);
  const Duration down(draw({lasts.us() / 2, lasts.us()}, Purpose::fault_restart));
  world.set_alarm(world.now() + down, kNodeRestart + node.value());
}

// At least one node stays on the other side. Not keyed by the fault's place in the plan, so that
// `shrink` can drop other faults.
NodeSet draw_companions(const World& world, const PlannedFault& fault) {
  NodeSet companions = 0;
  const NodeSet peers = world.peers_of(fault.node) & world.nodes() & ~bit(fault.node);
  std::uint64_t others = count_of(peers);
  std::uint64_t wanted = std::min(static_cast<std::uint64_t>(fault.group), others) - 1;
  const auto whom = static_cast<std::uint64_t>(fault.lasts.us());
  for (std::uint32_t n = 1; n <= world.node_count(); ++n) {
    if (!contains(peers, NodeId(n))) continue;
    if (world.choice().below(others--, Purpose::fault_split, whom, n) >= wanted) continue;
    companions |= bit(NodeId(n));
    --wanted;
  }
  return companions;
}

// The one that leads in the newest generation, or if nobody does, the last voter that is up.
NodeId leader_now(const World& world, NodeSet among) {
  if (const NodeId leader = world.who_leads(among); !leader.is_none()) return leader;
  NodeId found = first_of(among);
  for (const NodeId node : EachOf{Voters(world, among).current()})
    if (world.is_up(node)) found = node;
  return found;
}

void keep_ends_apart(const World& world, PlannedFault& fault) {
  if (fault.peer != fault.node || fault.kind == FaultKind::action) return;
  const NodeSet peers = world.peers_of(fault.node) & world.nodes();
  fault.peer = nth_of(peers, count_of(peers & first_nodes(fault.node.value())));
}

// If the near end has had no partner, any other node will do. False: there is none.
bool find_partner(const World& world, PlannedFault& fault) {
  const NodeSet side = candidates_for(fault.node);
  const NodeSet others = exposed_to(world.roles(), fault.kind) & world.nodes() & ~side;
  if (others == 0) return false;
  NodeSet partners = 0;
  for (const NodeId node : EachOf{side}) partners |= world.servers().partners(node) & others;
  const auto whom = static_cast<std::uint64_t>(fault.at.us());
  const NodeId partner =
      nth_of(partners != 0 ? partners : others, world.choice().draw(Purpose::fault_role, whom, 1));
  fault.peer = fault.peer == kPartner ? partner : group_of(world.peers_of(partner));
  return true;
}

// Raises a member of each of the fault's links to at least that value.
template <class Value>
void raise_on_links(World& world, const PlannedFault& fault, Direction direction,
                    Value Link::*member, Value value) {
  each_link(world, fault, direction, [&](Party from, Party to) {
    Value& present = world.link(from, to).*member;
    present = std::max(present, value);
  });
}

void block(World& world, const PlannedFault& fault, bool is_lossy) {
  const Time until = world.now() + fault.lasts;
  if (is_lossy) world.set_alarm(until, Faults::alarm_of(fault.index, Faults::kEnd));
  raise_on_links(world, fault, fault.direction, &Link::blocked_until, until);
}

// Whether messages pile up for its node until it is over.
bool holds_up_messages(FaultKind kind) {
  return kind == FaultKind::partition || kind == FaultKind::pause || kind == FaultKind::freeze ||
         kind == FaultKind::late_news;
}

Duration latest_news(const PlannedFault& fault) { return fault.lasts + fault.by; }

// After a plain pause the node gets its whole backlog at once, and a deposed leader steps down
// before any client can ask it. This way the messages of each peer keep their spacing.
void pause_with_late_news(World& world, const PlannedFault& fault, Overlaps& overlaps) {
  if (!world.is_up(fault.node)) return;
  world.pause(fault.node, world.now() + fault.lasts);
  const auto whom = static_cast<std::uint64_t>(fault.lasts.us());
  for (const NodeId peer : EachOf{world.peers_of(fault.node) & world.nodes() & ~bit(fault.node)}) {
    const std::int64_t more_us =
        world.choice().in(Range{0, fault.by.us()}, Purpose::late_news, whom, peer.value());
    overlaps.slow_link(world, peer.value(), fault.node.value(), fault.lasts + microseconds(more_us),
                       world.now() + fault.lasts + latest_news(fault));
  }
}

// Sets the present delays of a congestion, and the alarm for its next step. The steps are small, so
// that no timeout of the node notices a gap between two messages.
void congest(World& world, const PlannedFault& fault, Overlaps& overlaps) {
  constexpr std::int64_t kSteps = 32;
  const Duration step = microseconds(std::max<std::int64_t>(fault.lasts.us() / kSteps, 1));
  const std::int64_t nth = (world.now() - fault.at).us() / step.us();
  const Duration delay = microseconds(fault.by.us() * nth / kSteps);
  const Time until = fault.at + fault.lasts + fault.by;
  for (const NodeId peer : EachOf{world.peers_of(fault.node) & world.nodes() & ~bit(fault.node)}) {
    overlaps.slow_link(world, peer.value(), fault.node.value(), delay, until);
    if (nth == kSteps) overlaps.slow_link(world, fault.node.value(), peer.value(), delay, until);
  }
  if (nth < kSteps)
    world.set_alarm(world.now() + step, Faults::alarm_of(fault.index, Faults::kRepeat));
}

void tell_event(World& world, NodeSet nodes, Moment event) {
  if (!world.triggers().has_moments()) return;
  for (const NodeId node : EachOf{nodes & world.nodes()})
    if (world.is_up(node)) world.triggers().moment(node, event);
}

void end_isolation(World& world, const PlannedFault& fault) {
  if (!holds_up_messages(fault.kind))
    each_pair(world, fault, [&](NodeId node, NodeId peer) { world.cut(node, peer); });
  tell_event(world, named_by(fault) | fault.companions, Moment::recovery);
}

}  // namespace

std::uint64_t noise_of(const World& world, const PlannedFault& fault) {
  return world.choice().draw(Purpose::damage_at, fault.node.value(),
                             static_cast<std::uint64_t>(fault.at.us()));
}

void Faults::begin(World& world, const std::vector<PlannedFault>& faults, const Scenario& scenario,
                   FormatFaults* of_format) {
  faults_.clear();
  damages_.clear();
  leader_ = topology_of(scenario).leader;
  of_format_ = of_format;
  await_leader_.clear();
  churns_.clear();
  seesaws_.clear();
  overlaps_.clear();
  stops_.clear();
  longest_election_ = milliseconds(scenario.offers.slowed(kLongestElectionMs));
  over_at_ = struck_over_at_ = Time();
  struck_ = 0;
  tells_recoveries_ = std::ranges::any_of(faults, &PlannedFault::awaits_recovery);
  down_for_good_ = excused_ = 0;
  writer_at_ = Time::never();
  const auto rejoins = [](const Role& role) { return role.offers.rejoins; };
  membership_ = Membership(scenario.offers.rejoins ? nodes_where(scenario.roles, rejoins) : 0);
  for (std::uint32_t i = 0; i < faults.size(); ++i) {
    const PlannedFault& fault = faults[i];
    faults_.push_back({fault, fault.after.has_value()});
    faults_.back().index = i;
    if (fault.after && fault.at == Time() && !means_leader(fault.after->node))
      await_event(world, i);
    else
      world.set_alarm(fault.at, alarm_of(i, kStrike));
    if (fault.is_timed()) over_at_ = std::max(over_at_, fault.at + fault.lasts);
  }
}

void Faults::replace_later(World& world, const std::vector<PlannedFault>& faults, Time after) {
  for (const Tracked& fault : faults_)
    if (fault.at > after) world.clear_alarm(alarm_of(fault.index, kStrike));
  faults_.resize(faults.size());
  over_at_ = struck_over_at_;
  // begin() sets these alarms before all other events, in the order of the plan.
  for (auto i = static_cast<std::uint32_t>(faults.size()); i-- > 0;) {
    const PlannedFault& fault = faults[i];
    if (fault.is_timed()) over_at_ = std::max(over_at_, fault.at + fault.lasts);
    if (fault.at <= after) continue;
    faults_[i] = {fault, fault.after.has_value()};
    faults_[i].index = i;
    world.set_first_alarm(fault.at, alarm_of(i, kStrike));
  }
}

bool Faults::spare(std::size_t index) {
  faults_.at(index).is_spared = true;
  return !faults_[index].has_acted;
}

void Faults::await_event(World& world, std::uint32_t index) {
  Tracked& fault = faults_[index];
  ArmedMoment moment = *fault.after;
  moment.what = index;
  moment.dooms = fault.kind == FaultKind::crash && fault.wait == Duration() && fault.site.empty() &&
                 (fault.node == moment.node || fault.node == kWhoActed) && !fault.is_spared;
  if (means_leader(moment.node)) moment.node = leader_now(world, candidates_for(moment.node));
  const auto may_suffer = [&](const Role& role) {
    const Offers& offers = role.offers;
    if (!offers.has_fault(fault.kind)) return false;
    if (fault.kind == FaultKind::crash) return fault.kills || offers.has_power_losses;
    return fault.kind != FaultKind::action ||
           (offers.has_action(fault.action) && (role.nodes & candidates_for(fault.peer)) != 0);
  };
  if (fault.node == kWhoActed && moment.node.is_none())
    moment.node = group_of(nodes_where(world.roles(), may_suffer));
  fault.has_acted = moment.dooms;
  world.triggers().arm(moment);
}

const PlannedFault* Faults::fired(World& world, std::uint32_t what, Observer& observer) {
  Tracked& fault = faults_[what];
  if (fault.has_struck && fault.kind == FaultKind::seesaw) {
    seesaw_of(what).saw_cue(world);
    return nullptr;
  }
  if (fault.has_struck) {  // and has damaged one more message
    fault.no_effect = NoEffect::none;
    lasts_until(world.now());
    return nullptr;
  }
  if (fault.is_armed && is_for_any_caller(fault)) {
    fault.node = world.triggers().actor_of(what);
    if (row_of(fault.kind).takes("direction")) keep_ends_apart(world, fault);
  }
  if (fault.awaits_event) {
    fault.awaits_event = false;
    if (fault.node == kWhoActed) {
      fault.node = world.triggers().actor_of(what);
      keep_ends_apart(world, fault);
    }
    if (fault.wait > Duration()) {
      world.set_alarm(world.now() + fault.wait, alarm_of(what, kStrike));
      lasts_until(world.now() + fault.wait);
      return nullptr;
    }
  }
  return strike(world, what, observer) ? &fault : nullptr;
}

const PlannedFault* Faults::alarm(World& world, std::uint32_t what, Observer& observer) {
  if (what == kOverlapEnds) {
    overlaps_.update(world);
    return nullptr;
  }
  if (what >= kNodeRestart) {
    restart(world, NodeId(what - kNodeRestart), observer);
    return nullptr;
  }
  const std::uint32_t index = what / 4;
  switch (static_cast<Phase>(what % 4)) {
    case kStrike:
      if (!faults_[index].awaits_event) return fired(world, index, observer);
      await_event(world, index);
      return nullptr;
    case kRestart: restart(world, faults_[index].node, observer); return nullptr;
    case kEnd:
      if (faults_[index].kind == FaultKind::action) return retire(world, faults_[index], observer);
      end_isolation(world, faults_[index]);
      return nullptr;
    case kRepeat: {
      PlannedFault& fault = faults_[index];
      if (fault.kind == FaultKind::churn) {
        Churn& churn = *std::ranges::find(churns_, what, &Churn::alarm);
        const NodeSet cut_off = churn.sides().one;
        if (!churn.wake(world)) return nullptr;
        fault.sides = churn.sides();
        if (announce) announce(fault);
        tell_event(world, cut_off & ~churn.sides().one, Moment::recovery);
        return &fault;
      }
      if (fault.kind == FaultKind::seesaw) return tip(world, fault, observer);
      if (fault.kind == FaultKind::congestion) {
        congest(world, fault, overlaps_);
        return nullptr;
      }
      if (fault.kind == FaultKind::action) {
        for (NodeSet rest = bit(fault.node) | fault.companions; rest != 0; rest &= rest - 1)
          world.act(first_of(rest), {fault.action, fault.peer.value()}, observer);
        return nullptr;
      }
      if (world.now() >= fault.at + fault.lasts) return nullptr;
      world.wake(fault.node, observer);
      world.set_alarm(world.now() + fault.by, what);
      return nullptr;
    }
  }
  return nullptr;
}

bool Faults::waits_for_moment(World& world, std::uint32_t index) {
  Tracked& fault = faults_[index];
  if (fault.is_armed) return false;
  ArmedMoment moment;
  moment.what = index;
  if (!fault.site.empty() && fault.kind != FaultKind::stall && fault.kind != FaultKind::fail_call) {
    world.servers().apply(effects::WatchSite{fault});
    moment = moment_of_site(fault);
  } else if (fault.kind == FaultKind::crash && fault.at_next_append) {
    if (!world.roles().empty() && !world.servers().has_written(fault.node)) return false;
    moment.node = fault.node;
    moment.did = Moment::append;
    moment.dooms = true;
  } else if (fault.kind == FaultKind::inject_ack) {
    const std::optional<ArmedMoment> wanted = of_format_->moment_for(fault);
    if (!wanted) return false;
    moment = *wanted;
    moment.what = index;
  } else if (fault.kind == FaultKind::hold && !fault.lsn.is_none()) {
    each_peer(world, fault, [&](NodeId peer) {
      world.triggers().arm(ArmedHold{fault.node, peer, fault.lsn, fault.by.us(), index});
    });
    return fault.is_armed = true;
  } else if (fault.kind == FaultKind::strand) {
    world.triggers().arm(ArmedWatch{index});
    return fault.is_armed = true;
  } else {
    return false;
  }
  world.triggers().arm(moment);
  fault.is_armed = true;
  return true;
}

NoEffect Faults::prepare(World& world, std::uint32_t index, Observer& observer) {
  using enum NoEffect;
  Tracked& fault = faults_[index];
  if (waits_for_next_leader(world, index)) return no_election;
  const bool is_for_leader = means_leader(fault.node);
  if (fault.node == kWhoWrites && !find_writer(world, fault)) return nothing_stored;
  if (is_for_leader && world.who_leads().is_none()) fault.deviation = no_leader;
  find_leader(world, fault);
  if (means_partner(fault.peer) && !find_partner(world, fault)) return no_link;
  if (waits_for_moment(world, index)) return awaited_moment(fault);
  if (fault.kind == FaultKind::action && !prepare_action(world, index, is_for_leader, observer))
    return world.is_up(fault.node) ? no_subject : node_down;
  const bool is_io_error =
      fault.kind == FaultKind::fail_read || fault.kind == FaultKind::fail_write;
  if (is_io_error && !pay_for(world, fault)) return over_budget;
  if (fault.kind == FaultKind::strand && !prepare_strand(world, fault)) return no_early_answer;
  if (row_of(fault.kind).needs_several_processes &&
      !world.servers().has_several_processes(fault.node))
    return world.is_up(fault.node) ? one_process : node_down;
  return none;
}

bool Faults::strike(World& world, std::uint32_t index, Observer& observer) {
  Tracked& fault = faults_[index];
  fault.has_acted = true;
  if (fault.is_spared) return false;
  fault.no_effect = prepare(world, index, observer);
  if (fault.no_effect != NoEffect::none) return false;
  if (fault.group > 1) fault.companions = draw_companions(world, fault);
  fault.at = world.now();
  fault.has_struck = true;
  ++struck_;
  if (fault.kind == FaultKind::crash && world.is_up(fault.node))
    keep_budget(world, fault.node, fault.restart_after);
  if (announce) announce(fault);
  if (fault.entry) fault.no_effect = await_effect(world, fault);
  take_effect(world, fault, observer);
  if (fault.kind != FaultKind::action) tell_event(world, named_by(fault), Moment::fault);
  return true;
}

void Faults::take_effect(World& world, PlannedFault& fault, Observer& observer) {
  const std::uint32_t index = fault.index;
  const Time until = world.now() + fault.lasts;
  lasts_until(until);
  if (tells_recoveries_ && holds_up_messages(fault.kind))
    world.set_alarm(until, alarm_of(index, kEnd));
  switch (fault.kind) {
    case FaultKind::delay:
      each_link(world, fault, Direction::to_peer, [&](Party from, Party to) {
        overlaps_.slow_link(world, from, to, fault.by, until);
      });
      break;
    case FaultKind::drop:
      raise_on_links(world, fault, Direction::to_peer, &Link::lossy_until, until);
      break;
    case FaultKind::hold:
      if (fault.lsn.is_none())  // else the world has done it
        raise_on_links(world, fault, Direction::to_peer, &Link::hold_us, fault.by.us());
      lasts_until(world.now() + fault.by);
      break;
    case FaultKind::cut:
      each_pair(world, fault, [&](NodeId node, NodeId peer) { world.cut(node, peer); });
      break;
    case FaultKind::black_hole: block(world, fault, /*is_lossy=*/true); break;
    case FaultKind::partition: block(world, fault, /*is_lossy=*/false); break;
    case FaultKind::corrupt:
      world.triggers().arm(ArmedCorruption{
          fault.node, fault.peer.is_none() ? group_of(peers_in(world, fault)) : fault.peer,
          fault.part, fault.lsn, fault.count, index});
      break;
    case FaultKind::inject_ack: of_format_->strike(world, fault, index, observer); break;
    case FaultKind::crash: crash(world, index, observer); break;
    case FaultKind::pause:
      if (world.is_up(fault.node)) world.pause(fault.node, until);
      break;
    case FaultKind::freeze:
      if (!world.is_up(fault.node)) break;
      world.pause(fault.node, until);
      world.servers().apply(effects::Freeze{fault.node, fault.lasts});
      break;
    case FaultKind::late_news:
      pause_with_late_news(world, fault, overlaps_);
      lasts_until(until + latest_news(fault) + latest_news(fault));
      break;
    case FaultKind::congestion:
      congest(world, fault, overlaps_);
      lasts_until(until + fault.by + fault.by);
      break;
    case FaultKind::slow_disk:
      overlaps_.slow_disk(world, fault.node, fault.by, until);
      lasts_until(until + fault.by);  // of the last sync that begins until then
      break;
    case FaultKind::disk_full: overlaps_.fill_disk(world, fault.node, fault.room, until); break;
    case FaultKind::fail_sync: world.disk(fault.node).fails_next_sync = true; break;
    case FaultKind::fail_read: world.disk(fault.node).fails_next_read = true; break;
    case FaultKind::fail_write: world.disk(fault.node).fails_next_write = true; break;
    case FaultKind::wipe_disk:
    case FaultKind::foreign_folder:
    case FaultKind::damage_disk: damages_.push_back(index); break;
    case FaultKind::wake_up:
      world.set_alarm(world.now() + fault.by, alarm_of(index, kRepeat));
      break;
    case FaultKind::power_cut:
      for (const NodeId node : EachOf{candidates_for(fault.node)})
        lose_power(world, node, fault.lasts, index, observer);
      each_peer(world, fault,
                [&](NodeId peer) { lose_power(world, peer, fault.lasts, index, observer); });
      break;
    case FaultKind::churn:
      churns_.emplace_back(world, fault.node, until, fault.by, longest_election_,
                           alarm_of(index, kRepeat));
      break;
    case FaultKind::action:  // in a step of its own, so that a trace shows the cause first
      if (!fault.peer.is_none()) tell_event(world, bit(fault.peer), Moment::subject);
      world.set_alarm(world.now(), alarm_of(index, kRepeat));
      if (fault.lasts > Duration()) world.set_alarm(until, alarm_of(index, kEnd));
      break;
    case FaultKind::clock_step:
      world.step_clock(fault.node, fault.is_back ? microseconds(-fault.by.us()) : fault.by);
      break;
    case FaultKind::slow_node:
      overlaps_.slow_node(world, fault.node, fault.by, until);
      lasts_until(until + fault.by);
      break;
    case FaultKind::seesaw:
      seesaws_.emplace_back(world, fault.node, until, fault.by, alarm_of(index, kRepeat), index);
      break;
    case FaultKind::strand: strand(world, fault, observer); break;
    case FaultKind::stop:
    case FaultKind::upgrade: stop(world, fault, observer); break;
    case FaultKind::preemption:
    case FaultKind::stall:
      lasts_until(until + fault.by);
      world.servers().apply(effects::HoldThreads{fault});
      break;
    case FaultKind::fail_call: world.servers().apply(effects::FailCall{fault}); break;
    case FaultKind::kill_process:
      world.servers().apply(effects::KillProcess{.node = fault.node,
                                                 .is_at_site = !fault.site.empty(),
                                                 .tears_write = fault.torn,
                                                 .replace_within = fault.lasts,
                                                 .noise = noise_of(world, fault)});
      break;
    case FaultKind::client_pause:
    case FaultKind::client_partition:
    case FaultKind::client_crash:
      world.servers().apply(
          effects::DisturbClient{kFirstClient + fault.client - 1, fault.kind, fault.lasts});
      break;
  }
}

Seesaw& Faults::seesaw_of(std::uint32_t index) {
  return *std::ranges::find(seesaws_, alarm_of(index, kRepeat), &Seesaw::alarm);
}

const PlannedFault* Faults::tip(World& world, PlannedFault& fault, Observer& observer) {
  Seesaw& seesaw = seesaw_of(fault.index);
  const Seesaw::Tip tip = seesaw.wake(world);
  fault.sides = seesaw.sides();
  fault.restarted = tip.crashing;
  if (tip.has_moved && announce) announce(fault);
  for (NodeSet rest = tip.crashing; rest != 0; rest &= rest - 1) {
    lose_power(world, first_of(rest), kBriefOutage, tip.number, observer);
    lasts_until(world.now() + kBriefOutage);
  }
  return tip.has_moved ? &fault : nullptr;
}

// ---- values with too few copies

bool Faults::prepare_strand(World& world, PlannedFault& fault) {
  std::vector<std::string>& confirmed = world.triggers().confirmed();
  std::optional<NodeSet> holders;
  NodeSet role = 0;
  for (NodeSet rest = exposed_to(world.roles(), fault.kind); rest != 0 && !holders; rest &= ~role) {
    role = world.peers_of(first_of(rest));
    for (auto value = confirmed.begin(); value != confirmed.end() && !holders; ++value)
      if ((holders = minority_that_holds(world, role, *value))) fault.stranded = stranded_ = *value;
  }
  confirmed.clear();
  if (!holders) return false;
  world.triggers().disarm_watch();
  fault.node = *holders == 0 ? NodeId() : first_of(*holders);
  fault.peer = group_of(role);
  fault.companions = *holders & (*holders - 1);
  return true;
}

// The others may have the write in their memory, or on its way to them.
void Faults::strand(World& world, const PlannedFault& fault, Observer& observer) {
  const NodeSet holders = fault.node.is_none() ? 0 : bit(fault.node) | fault.companions;
  world.triggers().known().strand(fault.stranded, holders, world.now(), world.now() + fault.lasts);
  if (holders != 0) block(world, fault, /*is_lossy=*/true);
  for (const NodeId node : EachOf{peers_in(world, fault)}) {
    if (contains(holders, node) || !world.is_up(node)) continue;
    world.servers().apply(effects::PowerOff{node});
    world.lose_power(node, ByteCount(), 0, 0, observer);
    world.set_alarm(world.now() + kBriefOutage, kNodeRestart + node.value());
  }
}

// ---- actions

bool Faults::prepare_action(World& world, std::uint32_t index, bool is_for_leader,
                            Observer& observer) {
  PlannedFault& fault = faults_[index];
  if (!world.is_up(fault.node)) return false;
  if (fault.peer.is_none()) {
    // Not keyed by the fault's place in the plan, so that `shrink` can drop other faults.
    const auto whom = static_cast<std::uint64_t>((fault.at + fault.wait).us());
    const std::optional<NodeId> subject =
        membership_.draw_subject(world, fault.action, fault.node, fault.subject_is,
                                 world.choice().draw(Purpose::action_subject, whom, 0));
    if (!subject) return false;
    fault.peer = *subject;
  }
  if (membership_.takes_back(fault.action, fault.peer)) {
    down_for_good_ &= ~bit(fault.peer);
    restart(world, fault.peer, observer);
  }
  membership_.asked(world, fault.action, fault.peer);
  // An operator can't tell a deposed leader from the present one.
  if (!is_for_leader) return true;
  for (const NodeId other : EachOf{world.peers_of(fault.node) & world.nodes()}) {
    if (other == fault.node || world.leads(other).is_none()) continue;
    if (other != fault.peer || fault.action != "transfer") fault.companions |= bit(other);
  }
  return true;
}

const PlannedFault* Faults::retire(World& world, PlannedFault& removal, Observer& observer) {
  const NodeId node = removal.peer;
  if (contains(down_for_good_, node) || !membership_.retire(world, node)) return nullptr;
  removal.is_shutdown = true;
  if (announce) announce(removal);
  if (world.is_up(node)) world.kill(node, observer);
  down_for_good_ |= bit(node);
  return &removal;
}

void Faults::keep_budget(const World& world, NodeId node, std::optional<Duration>& restart_after) {
  if (!restart_after && !membership_.lose(world, node)) restart_after = kNeededAfterAll;
}

// ---- faults whose node is decided when their time has come

// Those of one instant strike the same node, so that a crash can make damage show.
bool Faults::find_writer(const World& world, PlannedFault& fault) {
  NodeSet writers = 0;
  for (const NodeId node : EachOf{exposed_to(world.roles(), fault.kind) & ~down_for_good_})
    if (world.servers().has_written(node)) writers |= bit(node);
  if (writers == 0) return false;
  const auto whom = static_cast<std::uint64_t>(fault.at.us());
  if (std::exchange(writer_at_, world.now()) != world.now() || !contains(writers, writer_))
    writer_ = nth_of(writers, world.choice().draw(Purpose::fault_role, whom, 0));
  fault.node = writer_;
  return true;
}

void Faults::find_leader(const World& world, PlannedFault& fault) const {
  if (fault.peer.is_none() && fault.kind == FaultKind::inject_ack)
    fault.peer = leader_;  // nobody else gets acks
  if (!means_leader(fault.node) && !means_leader(fault.peer)) return;
  for (NodeId* const end : {&fault.node, &fault.peer})
    if (means_leader(*end)) *end = leader_now(world, candidates_for(*end));
  keep_ends_apart(world, fault);
}

bool Faults::waits_for_next_leader(const World& world, std::uint32_t index) {
  if (!faults_[index].of_next_leader) return false;
  const NodeId leader = world.who_leads(candidates_for(faults_[index].node));
  const Generation newest = leader.is_none() ? Generation() : world.leads(leader);
  await_leader_.push_back({index, std::max(newest, Generation(1))});
  return true;
}

void Faults::turn_over(World& world, NodeId node) {
  const Generation generation = world.leads(node);
  if (generation.is_none()) return;
  for (Churn& churn : churns_) churn.leads(world, node, generation);
  std::erase_if(await_leader_, [&](const AwaitsLeader& waits) {
    PlannedFault& fault = faults_[waits.index];
    if (world.now() >= fault.at + fault.lasts) return true;  // too late
    if (generation <= waits.led_before || !contains(candidates_for(fault.node), node)) return false;
    fault.node = node;
    fault.of_next_leader = false;
    fault.lasts = Duration();
    world.set_alarm(world.now() + fault.by, alarm_of(waits.index, kStrike));
    return true;
  });
}

// ---- nodes that go down and come back

void Faults::crash(World& world, std::uint32_t index, Observer& observer) {
  Tracked& fault = faults_[index];
  if (!world.is_up(fault.node)) return;
  if (fault.kills) {
    if (fault.torn) world.servers().apply(effects::TearWrite{fault.node, noise_of(world, fault)});
    world.kill(fault.node, observer);
  } else {
    const std::uint64_t unsynced = world.disk(fault.node).unsynced().value();
    std::uint64_t keep = unsynced * static_cast<std::uint64_t>(fault.survives_percent) / 100;
    std::size_t torn = 0;
    if (fault.torn && !fault.restart_after) fault.deviation = NoEffect::tear_unread;
    if (fault.torn && keep == 0) fault.deviation = NoEffect::nothing_torn;
    if (fault.torn && keep > 0)
      torn = 1 + world.choice().below(std::min<std::uint64_t>(keep, 24), Purpose::torn,
                                      fault.node.value(), index);
    // Where a prefix survives it ends anywhere, also in the middle of a record.
    if (fault.torn && keep > 1)
      keep -= world.choice().below(keep / 2, Purpose::survives, fault.node.value(), index);
    const std::uint64_t noise = world.choice().draw(Purpose::torn_bit, fault.node.value(), index);
    world.servers().apply(effects::PowerOff{fault.node, fault.survives_percent, fault.torn, noise});
    world.lose_power(fault.node, ByteCount(keep), torn, noise, observer);
  }
  if (fault.restart_after) {
    world.set_alarm(world.now() + *fault.restart_after, alarm_of(index, kRestart));
    lasts_until(world.now() + *fault.restart_after);
  } else {
    down_for_good_ |= bit(fault.node);
  }
}

// The node halts when it has ended.
void Faults::stop(World& world, const PlannedFault& fault, Observer& observer) {
  if (world.is_up(fault.node)) stops_[fault.node] = fault.index;
  world.servers().apply(effects::Terminate{fault.node, fault.kind == FaultKind::upgrade});
  if (world.is_up(fault.node) && of_format_ != nullptr &&
      of_format_->stop_at_once(world, fault.node, observer))
    halted(world, fault.node, observer);
}

bool Faults::pay_for(const World& world, const PlannedFault& damage) {
  using enum FormatFaults::Cost;
  const FormatFaults::Cost cost = of_format_ == nullptr ? none : of_format_->cost_of(damage.kind);
  if (cost == none) return true;
  for (const NodeId damaged : EachOf{membership_.damaged()})
    if (of_format_->reports_recovery(world, damaged)) membership_.regain(damaged);
  if (!membership_.lose(world, damage.node, true)) return false;
  if (cost == node) excused_ |= bit(damage.node);
  return true;
}

void Faults::halted(World& world, NodeId node, Observer& observer) {
  std::optional<Duration> pause = kRestartPause;
  // A node that its disk has halted is not leaving: its removal may not be committed yet.
  const SimDisk& disk = world.disk(node);
  const bool is_disk_error =
      disk.lost || disk.failed_at == world.now() || world.now() < disk.full_until;
  if (const auto stop = stops_.extract(node)) {
    pause = faults_[stop.mapped()].restart_after;
    keep_budget(world, node, pause);
  } else if (!is_disk_error && membership_.leaves(world, node)) {
    pause.reset();
  } else if (const PlannedFault* failed = failed_sync(world, node)) {
    pause = failed->restart_after;
    keep_budget(world, node, pause);
  }
  world.end_halted(node, observer);
  if (!pause) {
    down_for_good_ |= bit(node);
    return;
  }
  world.set_alarm(world.now() + *pause, kNodeRestart + node.value());
  lasts_until(world.now() + *pause);
}

// The last one that struck, if it is what has halted the node.
const PlannedFault* Faults::failed_sync(World& world, NodeId node) const {
  const PlannedFault* last = nullptr;
  for (const Tracked& fault : faults_) {
    if (fault.kind != FaultKind::fail_sync || fault.node != node || !fault.has_struck) continue;
    if (last == nullptr || fault.at >= last->at) last = &fault;
  }
  return world.disk(node).lost ? last : nullptr;
}

bool Faults::keeps_cache(NodeId node) const {
  return std::ranges::any_of(faults_, [node](const Tracked& fault) {
    return fault.keeps_cache && fault.has_struck && contains(candidates_for(fault.node), node);
  });
}

void Faults::damage_at_start(World& world, Tracked& damage, Observer& observer) {
  damage.no_effect = of_format_->obstacle_to(world, damage);
  if (damage.no_effect != NoEffect::none) return;
  if (!pay_for(world, damage)) {
    damage.no_effect = NoEffect::over_budget;
    return;
  }
  if (damage.kind == FaultKind::damage_disk) damage.no_effect = NoEffect::nothing_stored;
  if (damage.lasts > Duration()) lasts_until(world.now() + damage.lasts);
  if (damage.entry)
    world.effects().await(damage.index, {damage.kind, damage.node.value()}, world.now());
  of_format_->strike(world, damage, damage.index, observer);
}

void Faults::restart(World& world, NodeId node, Observer& observer) {
  if (world.is_up(node) || contains(down_for_good_, node)) return;
  stops_.erase(node);
  // A failed sync has left bytes in memory that no disk has: only a restart of the machine clears
  // them (sim/docs/reference/faults.md, fail_sync).
  if (world.disk(node).lost && !keeps_cache(node)) {
    world.servers().apply(effects::PowerOff{node});
    world.lose_power(node, ByteCount(), 0, 0, observer);
  }
  for (const std::uint32_t index : damages_)
    if (faults_[index].node == node) damage_at_start(world, faults_[index], observer);
  std::erase_if(damages_, [&](std::uint32_t index) { return faults_[index].node == node; });
  world.start(node, observer);
  world.triggers().doubt_copies();
  tell_event(world, bit(node), Moment::recovery);
}

}  // namespace quorate::sim
