#include "sim/store/nodes/store_faults.h"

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

// A node that does not know its cluster's identity can't tell a foreign folder from a member's. So
// no node may lack the identity, or lose it, while another one runs on such a folder.
NoEffect StoreFaults::obstacle_to(const World& world, const PlannedFault& fault) const {
  for (const NodeId other : EachOf{world.nodes() & ~bit(fault.node)}) {
    if (servers_.is_foreign(other) && world.is_up(other)) return NoEffect::no_identity;
    if (fault.kind == FaultKind::foreign_folder &&
        durable_identity(world.disk(other), servers_.config()).is_none())
      return NoEffect::no_identity;
  }
  if (row_of(fault.kind).destroys_data && damage_.may_revive_deposed_leader(world, fault))
    return NoEffect::over_budget;
  const bool is_alone = fault.kind == FaultKind::foreign_folder && world.node_count() == 1;
  return is_alone ? NoEffect::no_link : NoEffect::none;
}

// As in Member::turn(), the node takes no further turn, but syncs its log and then its mark. As in
// FileDisk::sync_tail(), it syncs neither if a sync has failed without its knowledge.
bool StoreFaults::stop_at_once(World& world, NodeId node, Observer& observer) {
  SimDisk& disk = world.disk(node);
  if (servers_.is_foreign(node) || disk.lost) return true;
  const bool has_unsynced = !disk.unsynced().is_none();
  if (has_unsynced) {
    disk.begin_sync();
    if (!disk.end_sync()) {
      world.note({FaultKind::fail_sync, node.value()});
      return true;
    }
  }
  // After a turn that was cut short, the node's log has more than its file.
  const Driver& driver = *driver_of(world, node);
  SyncMark mark = driver.current_mark();
  if (world.is_cut_short(node) || mark.offset != disk.size()) return true;
  // The stop may fall within a gathered turn, whose decisions no check has seen.
  if (mark.loss.records == TailLoss::none) mark.loss = driver.sync_mark().loss;
  servers_.folder(node).store_mark(mark);
  if (has_unsynced || running_node(world, node) == nullptr) observer.durable(node, disk.durable);
  return true;
}

void StoreFaults::strike(World& world, const PlannedFault& fault, std::uint32_t index,
                         Observer& observer) {
  if (fault.kind == FaultKind::damage_disk || fault.kind == FaultKind::wipe_disk) {
    if (damage_.inject(world, fault, index, observer)) world.note({fault.kind, fault.node.value()});
    return;
  }
  if (fault.kind == FaultKind::foreign_folder) {
    const NodeId other = first_of(world.nodes() & ~bit(fault.node));
    const ClusterIdentity ours = durable_identity(world.disk(other), servers_.config());
    servers_.start_next_on(fault.node, {foreign_log(ours, noise_of(world, fault)), fault.lasts});
    return world.note({fault.kind, fault.node.value()});
  }
  if (fault.ack == InjectedAck::foreign) servers_.observer().forged(fault.node);
  inject_ack(world, fault);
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
