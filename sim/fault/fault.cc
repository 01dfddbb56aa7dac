#include "sim/fault/fault.h"

#include <algorithm>

#include "core/log/record_codec.h"
#include "core/wire/frame.h"
#include "sim/spec/topology.h"

namespace quorate::sim {

namespace {

constexpr std::uint32_t kNodeRestart = Faults::kAlarms - 64;  // + the node

constexpr std::uint32_t bit(NodeId node) { return std::uint32_t{1} << (node.value() - 1); }

// One machine's part in a power cut.
void lose_power(World& world, NodeId node, Duration lasts, std::uint32_t index,
                Observer& observer) {
  if (!world.is_up(node)) return;
  const auto draw = [&](Range range, Purpose purpose) {
    return world.choice().in(range, purpose, node.value(), index);
  };
  const auto unsynced = static_cast<std::int64_t>(world.disk(node).unsynced().value());
  const std::int64_t keep =
      std::clamp(draw({-unsynced, 2 * unsynced}, Purpose::survives), {}, unsynced);
  world.lose_power(node, ByteCount(static_cast<std::uint64_t>(keep)), 0,
                   world.choice().draw(Purpose::torn_bit, node.value(), index), observer);
  const Duration down(draw({lasts.us() / 2, lasts.us()}, Purpose::fault_restart));
  world.set_alarm(world.now() + down, kNodeRestart + node.value());
}

// At least one node stays on the other side. Not keyed by the fault's place in the plan, so that
// `shrink` can drop other faults.
std::uint32_t draw_companions(const World& world, const PlannedFault& fault) {
  std::uint32_t companions = 0;
  std::uint64_t others = world.node_count() - 1;
  std::uint64_t wanted = std::min(static_cast<std::uint64_t>(fault.group), others) - 1;
  const auto whom = static_cast<std::uint64_t>(fault.lasts.us());
  for (std::uint32_t n = 1; n <= world.node_count(); ++n) {
    if (NodeId(n) == fault.node) continue;
    if (world.choice().below(others--, Purpose::fault_split, whom, n) >= wanted) continue;
    companions |= bit(NodeId(n));
    --wanted;
  }
  return companions;
}

}  // namespace

void Faults::begin(World& world, const std::vector<PlannedFault>& faults, Duration restart_pause) {
  faults_ = faults;
  damages_.clear();
  flips_.clear();
  armed_.assign(faults_.size(), false);
  has_struck_.assign(faults_.size(), false);
  await_leader_.clear();
  churns_.clear();
  restart_pause_ = restart_pause;
  over_at_ = Time();
  struck_ = 0;
  down_for_good_ = 0;
  awaits_event_.resize(faults_.size());
  for (std::uint32_t i = 0; i < faults_.size(); ++i) {
    const PlannedFault& fault = faults_[i];
    awaits_event_[i] = fault.after.has_value();
    if (fault.after && fault.at == Time())
      await_event(world, i);
    else
      world.set_alarm(fault.at, alarm_of(i, kStrike));
    if (!fault.after) lasts_until(fault.at + fault.lasts);
  }
}

void Faults::await_event(World& world, std::uint32_t index) {
  const PlannedFault& fault = faults_[index];
  World::ArmedMoment moment = *fault.after;
  moment.what = index;
  moment.dooms = fault.kind == FaultKind::crash && fault.wait == Duration() &&
                 (fault.node == moment.node || fault.node == kWhoActed);
  world.arm(moment);
}

const PlannedFault* Faults::fired(World& world, std::uint32_t what, Observer& observer) {
  if (has_struck_[what]) {  // and has damaged one more message
    lasts_until(world.now());
    return nullptr;
  }
  PlannedFault& fault = faults_[what];
  if (awaits_event_[what]) {
    awaits_event_[what] = false;
    if (fault.node == kWhoActed) fault.node = world.actor_of(what);
    if (fault.wait > Duration()) {
      world.set_alarm(world.now() + fault.wait, alarm_of(what, kStrike));
      lasts_until(world.now() + fault.wait);
      return nullptr;
    }
  }
  return strike(world, what, observer) ? &fault : nullptr;
}

const PlannedFault* Faults::alarm(World& world, std::uint32_t what, Observer& observer) {
  if (what >= kNodeRestart) {
    restart(world, NodeId(what - kNodeRestart), observer);
    return nullptr;
  }
  const std::uint32_t index = what / 4;
  switch (static_cast<Phase>(what % 4)) {
    case kStrike:
      if (!awaits_event_[index]) return fired(world, index, observer);
      await_event(world, index);
      return nullptr;
    case kRestart: restart(world, faults_[index].node, observer); return nullptr;
    case kEnd:
      each_pair(world, faults_[index], [&](NodeId node, NodeId peer) { world.cut(node, peer); });
      return nullptr;
    case kRepeat: {
      PlannedFault& fault = faults_[index];
      if (fault.kind == FaultKind::churn) {
        Churn& churn = *std::ranges::find(churns_, what, &Churn::alarm);
        if (!churn.wake(world)) return nullptr;
        fault.minority = churn.minority();
        return &fault;
      }
      if (world.now() >= fault.at + fault.lasts) return nullptr;
      world.wake(fault.node, observer);
      world.set_alarm(world.now() + fault.by, what);
      return nullptr;
    }
  }
  return nullptr;
}

template <class Act>
void Faults::each_peer(const World& world, const PlannedFault& fault, Act act) {
  for (std::uint32_t n = 1; n <= world.node_count(); ++n)
    if (NodeId(n) != fault.node && (fault.peer.is_none() || NodeId(n) == fault.peer))
      act(NodeId(n));
}

template <class Act>
void Faults::each_pair(const World& world, const PlannedFault& fault, Act act) {
  const std::uint32_t side = fault.companions | bit(fault.node);
  each_peer(world, fault, [&](NodeId peer) {
    for (std::uint32_t n = 1; n <= world.node_count(); ++n)
      if ((side & bit(NodeId(n))) != 0 && (side & bit(peer)) == 0) act(NodeId(n), peer);
  });
}

template <class Act>
void Faults::each_link(World& world, const PlannedFault& fault, Direction direction, Act act) {
  each_pair(world, fault, [&](NodeId node, NodeId peer) {
    if (direction != Direction::from_peer) act(world.link(node.value(), peer.value()));
    if (direction != Direction::to_peer) act(world.link(peer.value(), node.value()));
  });
}

bool Faults::waits_for_moment(World& world, std::uint32_t index) {
  const PlannedFault& fault = faults_[index];
  if (armed_[index]) return false;
  World::ArmedMoment moment;
  moment.what = index;
  if (fault.kind == FaultKind::crash && fault.at_next_append) {
    moment.node = fault.node;
    moment.did = Moment::append;
    moment.dooms = true;
  } else if (fault.kind == FaultKind::inject_ack && fault.ack == InjectedAck::stale) {
    // When the leader has shipped anew what that ack once spoke of, and nobody can hold it yet.
    const ByteSpan ack = world.link(fault.node.value(), fault.peer.value()).older_ack.bytes();
    if (ack.empty()) return false;
    moment.node = fault.peer;
    moment.did = Moment::ship;
    moment.lsn = tap_frame(ack).lsn;
  } else if (fault.kind == FaultKind::hold && !fault.lsn.is_none()) {
    each_peer(world, fault, [&](NodeId peer) {
      world.arm(ArmedHold{fault.node, peer, fault.lsn, fault.by.us(), index});
    });
    return armed_[index] = true;
  } else {
    return false;
  }
  world.arm(moment);
  armed_[index] = true;
  return true;
}

bool Faults::strike(World& world, std::uint32_t index, Observer& observer) {
  PlannedFault& fault = faults_[index];
  if (waits_for_next_leader(world, index)) return false;
  find_leader(world, fault);
  if (waits_for_moment(world, index)) return false;
  if (fault.group > 1) fault.companions = draw_companions(world, fault);
  fault.at = world.now();
  has_struck_[index] = true;
  ++struck_;
  const Time until = world.now() + fault.lasts;
  lasts_until(until);
  switch (fault.kind) {
    case FaultKind::delay:
    case FaultKind::hold:
    case FaultKind::partition:
    case FaultKind::cut: strike_link(world, fault); break;
    case FaultKind::corrupt:
      world.arm(
          ArmedCorruption{fault.node, fault.peer, fault.part, fault.lsn, fault.count, index});
      break;
    case FaultKind::inject_ack:
      if (fault.ack == InjectedAck::foreign) observer.forged(fault.node);
      inject_ack(world, fault);
      break;
    case FaultKind::crash: crash(world, index, observer); break;
    case FaultKind::pause:
      if (world.is_up(fault.node)) world.pause(fault.node, until);
      break;
    case FaultKind::slow_disk:
      world.disk(fault.node).slow_until = until;
      world.disk(fault.node).slow_us = fault.by.us();
      lasts_until(until + fault.by);  // of the last sync that begins until then
      break;
    case FaultKind::disk_full: world.disk(fault.node).fill(until, fault.room); break;
    case FaultKind::fail_sync: world.disk(fault.node).fails_next_sync = true; break;
    case FaultKind::fail_read: world.disk(fault.node).fails_next_read = true; break;
    case FaultKind::fail_write: world.disk(fault.node).fails_next_write = true; break;
    case FaultKind::damage_disk: damages_.push_back(index); break;
    case FaultKind::wake_up:
      world.set_alarm(world.now() + fault.by, alarm_of(index, kRepeat));
      break;
    case FaultKind::power_cut:
      lose_power(world, fault.node, fault.lasts, index, observer);
      each_peer(world, fault,
                [&](NodeId peer) { lose_power(world, peer, fault.lasts, index, observer); });
      break;
    case FaultKind::black_hole:
      strike_link(world, fault);
      world.set_alarm(until, alarm_of(index, kEnd));
      break;
    case FaultKind::churn:
      churns_.emplace_back(world, fault.node, until, fault.by, alarm_of(index, kRepeat));
      break;
  }
  return true;
}

void Faults::strike_link(World& world, const PlannedFault& fault) {
  const Time until = world.now() + fault.lasts;
  switch (fault.kind) {
    case FaultKind::delay:
      each_link(world, fault, Direction::to_peer, [&](Link& link) {
        link.slow_until = until;
        link.slow_us = fault.by.us();
      });
      break;
    case FaultKind::hold:
      if (fault.lsn.is_none())  // else the world has done it
        each_link(world, fault, Direction::to_peer,
                  [&](Link& link) { link.hold_us = fault.by.us(); });
      lasts_until(world.now() + fault.by);
      break;
    case FaultKind::black_hole:
    case FaultKind::partition:
      each_link(world, fault, fault.direction,
                [&](Link& link) { link.blocked_until = std::max(link.blocked_until, until); });
      break;
    default: each_peer(world, fault, [&](NodeId peer) { world.cut(fault.node, peer); }); break;
  }
}

// ---- faults that are meant for the leader

// Who is meant by "whoever leads" is decided when the fault's time has come: the one that leads in
// the newest generation, or if nobody does, the last node that is up.
void Faults::find_leader(const World& world, PlannedFault& fault) {
  if (fault.peer.is_none() && fault.kind == FaultKind::inject_ack)
    fault.peer = topology_of(world.config().profile).leader;  // nobody else gets acks
  if (fault.node != kWhoLeads && fault.peer != kWhoLeads) return;
  NodeId found = world.who_leads();
  for (std::uint32_t n = world.node_count(); found.is_none() && n > 0; --n)
    if (world.is_up(NodeId(n))) found = NodeId(n);
  if (found.is_none()) found = NodeId(1);
  if (fault.node == kWhoLeads) fault.node = found;
  if (fault.peer == kWhoLeads) fault.peer = found;
  // A link has two ends.
  if (fault.peer == fault.node) fault.peer = NodeId(fault.node.value() % world.node_count() + 1);
}

bool Faults::waits_for_next_leader(const World& world, std::uint32_t index) {
  if (!faults_[index].of_next_leader) return false;
  const NodeId leader = world.who_leads();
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
    if (generation <= waits.led_before) return false;
    fault.node = node;
    fault.of_next_leader = false;
    fault.lasts = Duration();
    world.set_alarm(world.now() + fault.by, alarm_of(waits.index, kStrike));
    return true;
  });
}

// ---- nodes that go down and come back

void Faults::crash(World& world, std::uint32_t index, Observer& observer) {
  const PlannedFault& fault = faults_[index];
  if (!world.is_up(fault.node)) return;
  if (fault.kills) {
    world.kill(fault.node, observer);
  } else {
    const std::uint64_t unsynced = world.disk(fault.node).unsynced().value();
    std::uint64_t keep = unsynced * static_cast<std::uint64_t>(fault.survives_percent) / 100;
    std::size_t torn = 0;
    if (fault.torn && keep > 0)
      torn = 1 + world.choice().below(std::min<std::uint64_t>(keep, 24), Purpose::torn,
                                      fault.node.value(), index);
    // Where a prefix survives it ends anywhere, also in the middle of a record.
    if (fault.torn && keep > 1)
      keep -= world.choice().below(keep / 2, Purpose::survives, fault.node.value(), index);
    const std::uint64_t noise = world.choice().draw(Purpose::torn_bit, fault.node.value(), index);
    world.lose_power(fault.node, ByteCount(keep), torn, noise, observer);
  }
  if (fault.restart_after) {
    world.set_alarm(world.now() + *fault.restart_after, alarm_of(index, kRestart));
    lasts_until(world.now() + *fault.restart_after);
  } else {
    down_for_good_ |= bit(fault.node);
  }
}

void Faults::halted(World& world, NodeId node, Observer& observer) {
  world.end_halted(node, observer);
  Duration pause = restart_pause_;
  if (const PlannedFault* failed = failed_sync(world, node)) {
    if (!failed->restart_after) {
      down_for_good_ |= bit(node);
      return;
    }
    pause = *failed->restart_after;
  }
  world.set_alarm(world.now() + pause, kNodeRestart + node.value());
  lasts_until(world.now() + pause);
}

// The last one that struck, if it is what has halted the node.
const PlannedFault* Faults::failed_sync(World& world, NodeId node) const {
  const PlannedFault* last = nullptr;
  for (std::size_t i = 0; i < faults_.size(); ++i) {
    const PlannedFault& fault = faults_[i];
    if (fault.kind != FaultKind::fail_sync || fault.node != node || !has_struck_[i]) continue;
    if (last == nullptr || fault.at >= last->at) last = &fault;
  }
  return world.disk(node).lost ? last : nullptr;
}

void Faults::restart(World& world, NodeId node, Observer& observer) {
  if (world.is_up(node) || (down_for_good_ & bit(node)) != 0) return;
  // A failed sync has left bytes in memory that no disk has: only a restart of the machine clears
  // them (README.md, fail_sync).
  if (world.disk(node).lost) world.lose_power(node, ByteCount(), 0, 0, observer);
  for (std::size_t i = 0; i < damages_.size(); ++i)
    if (faults_[damages_[i]].node == node)
      damage_record(world, faults_[damages_[i]], damages_[i], observer);
  std::erase_if(damages_, [&](std::uint32_t index) { return faults_[index].node == node; });
  world.start(node, observer);
}

// ---- bytes

void Faults::damage_record(World& world, const PlannedFault& fault, std::uint32_t index,
                           Observer& observer) {
  // The durable records of the file by their places. The last one is left alone: damage there can't
  // be told from a torn tail by anybody (README.md, damage_disk).
  Bytes file = world.disk(fault.node).file;
  // The last ones lie after any earlier damage, at which the walk would end.
  for (const Flip& flip : flips_)
    if (fault.among_last > 0 && flip.node == fault.node && flip.byte < file.size())
      file[flip.byte] ^= flip.bits;
  const std::size_t durable = world.disk(fault.node).durable.value();
  std::vector<std::pair<std::size_t, std::size_t>> places;
  std::size_t at = 0;
  for (;;) {
    const RecordScan scan = scan_record(ByteSpan(file).subspan(at));
    if (scan.status != RecordStatus::whole || at + scan.size > durable) break;
    if (fault.lsn.is_none() || (is_data(scan.record.op) && scan.record.lsn == fault.lsn))
      places.emplace_back(at, scan.size);
    at += scan.size;
  }
  if (!places.empty() && places.back().first + places.back().second == at) places.pop_back();
  if (places.empty()) return;
  if (fault.among_last > 0 && fault.among_last < std::ssize(places))
    places.erase(places.begin(), places.end() - fault.among_last);
  const Choice& choice = world.choice();
  const auto [begin, size] =
      places[choice.below(places.size(), Purpose::damage_at, fault.node.value(), index)];
  const std::size_t byte =
      begin + choice.below(size, Purpose::damage_at, fault.node.value(), index + 1000);
  if (scan_record(ByteSpan(world.disk(fault.node).file).subspan(begin)).status !=
      RecordStatus::whole)
    return;  // one bit per record (X3)
  const auto bits = static_cast<std::uint8_t>(
      1u << choice.below(8, Purpose::corrupt_bit, fault.node.value(), index + 1000));
  flips_.push_back({fault.node, byte, bits});
  world.damage(fault.node, byte, bits, observer);
}

void Faults::inject_ack(World& world, const PlannedFault& fault) {
  const Link& link = world.link(fault.node.value(), fault.peer.value());
  Bytes frame;
  const Driver* leader = world.driver(fault.peer);
  switch (fault.ack) {
    case InjectedAck::duplicate:
      frame.assign(link.last_ack().begin(), link.last_ack().end());
      break;
    case InjectedAck::stale:
      frame.assign(link.older_ack.bytes().begin(), link.older_ack.bytes().end());
      break;
    case InjectedAck::foreign:
    case InjectedAck::beyond: {
      if (leader == nullptr || leader->node() == nullptr) return;
      const ReplicatedLog& log = leader->node()->log();
      const bool foreign = fault.ack == InjectedAck::foreign;
      const NodeId from = foreign ? NodeId(world.node_count() + 1) : fault.node;
      const Lsn lsn = foreign ? log.last() : Lsn(log.last().value() + 1000);
      encode_frame({from, log.generation(), Ack{lsn, AckStatus::success}}, {}, frame);
      break;
    }
  }
  if (!frame.empty()) world.inject(fault.node, fault.peer, frame);
}

}  // namespace quorate::sim
