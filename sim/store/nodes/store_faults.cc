#include "sim/store/nodes/store_faults.h"

#include "core/log/record_codec.h"
#include "core/wire/frame.h"

namespace quorate::sim {

namespace {

// What the node did, if a fault can wait for that.
std::optional<After> after_of(const std::string& node, const Fact& fact) {
  const auto did = [&](Moment moment) {
    return After{node, moment, static_cast<std::int64_t>(fact.lsn.value())};
  };
  switch (fact.kind) {
    case FactKind::appended: return did(Moment::append);
    case FactKind::synced: return did(Moment::sync);
    case FactKind::shipped:
    case FactKind::reshipped:
      if (fact.a < fact.lsn.value()) return {};  // without records
      return did(Moment::ship);
    case FactKind::ack_sent:
      if (fact.a != static_cast<std::uint64_t>(AckStatus::success)) return {};
      return did(Moment::ack);
    case FactKind::write_answered: return did(Moment::reply);
    default: return {};
  }
}

}  // namespace

void StoreFaults::add_moments(const World& world, NodeId node, std::vector<After>& to) const {
  for (const Fact& fact : servers_.decided(world, node))
    if (const auto after = after_of(node_name(node, servers_.config().profile), fact))
      to.push_back(*after);
}

// A stale ack appears when the leader has shipped again what it once spoke of, and nobody can hold
// that yet.
std::optional<ArmedMoment> StoreFaults::moment_for(const PlannedFault& fault) const {
  if (fault.ack != InjectedAck::stale) return {};
  const Bytes ack = servers_.acks(fault.node, fault.peer).older.bytes();
  if (ack.empty()) return {};
  return ArmedMoment{fault.peer, Moment::ship, tap_frame(ack).lsn};
}

void StoreFaults::strike(World& world, const PlannedFault& fault, std::uint32_t index,
                         Observer& observer) {
  if (fault.kind == FaultKind::damage_disk) return damage_record(world, fault, index, observer);
  if (fault.ack == InjectedAck::foreign) servers_.observer().forged(fault.node);
  inject_ack(world, fault);
}

void StoreFaults::damage_record(World& world, const PlannedFault& fault, std::uint32_t index,
                                Observer& observer) {
  // The durable records of the file by their places. The last one is left alone: damage there can't
  // be told from a torn tail by anybody (the fault model, damage_disk).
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
    // A fixed leader has no way to give back the snapshot with which a log begins (`first_lsn`).
    if (scan.record.op == Op::snapshot && !servers_.config().elects()) places.clear();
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

void StoreFaults::inject_ack(World& world, const PlannedFault& fault) {
  const StoreServers::Acks& acks = servers_.acks(fault.node, fault.peer);
  Bytes frame;
  const Driver* leader = driver_of(world, fault.peer);
  switch (fault.ack) {
    case InjectedAck::duplicate:
      if (acks.dials == world.link(fault.node.value(), fault.peer.value()).dials)
        frame = acks.newest.bytes();
      break;
    case InjectedAck::stale: frame = acks.older.bytes(); break;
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
