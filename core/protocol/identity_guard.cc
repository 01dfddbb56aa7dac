#include "core/protocol/identity_guard.h"

#include <algorithm>

#include "core/protocol/cluster_number.h"
#include "core/protocol/founding.h"

namespace quorate {

namespace {

std::uint64_t cluster_number_with(const NodeState& node, ClusterIdentity identity) {
  return without_origin(node.config.cluster) | origin_of(identity.value()) << kOriginAt;
}

}  // namespace

bool is_foreign(const NodeState& node, std::uint64_t cluster) {
  if (node.planted(Bug::trusts_foreign_log)) cluster = without_origin(cluster);
  if (!is_one_cluster(cluster, node.binding_cluster())) return true;
  if (!node.config.elects() || (cluster & kFoundedEmpty) == 0) return false;
  // The peer's cluster had no data before its founding record, so an older folder is not from it.
  const Founding own = find_founding(node.log);
  return !own.is_committed && own.has_client_data;
}

void IdentityGuard::start(NodeState& node, Time now, Effects& out) {
  is_open_ = true;
  // The origin in the file `member` protects a damaged log, but does not outlive an emptied one.
  if (!node.log.has_begun()) node.config.cluster = without_origin(node.config.cluster);
  try_to_settle(node, now, out);
}

void IdentityGuard::try_to_settle(NodeState& node, Time now, Effects& out) {
  const Founding own = find_founding(node.log);
  if (own.identity.is_none()) return;
  const bool is_announced = std::ranges::contains(announced_, own.identity);
  if (!own.is_committed && own.lsn > node.high_water_mark && !is_announced) return;
  is_open_ = false;
  settled_ = own.identity;
  node.config.cluster = cluster_number_with(node, settled_);
  out.note(FactKind::identity_settled, NodeId(), Lsn(), settled_.value());
  for (std::uint32_t n = 1; n <= node.config.members; ++n) {
    if (!node.links.is_connected(NodeId(n))) continue;
    announce(node, now, NodeId(n), out);
    hang_up_if_foreign(node, NodeId(n), out);
  }
}

void IdentityGuard::append_refused(const NodeState& node) {
  const ClusterIdentity logged = find_founding(node.log).identity;
  if (logged.is_none() || logged == settled_) return;
  is_open_ = true;
  settled_ = ClusterIdentity();
}

void IdentityGuard::connected(NodeState& node, Time now, NodeId peer, Effects& out) {
  announced_[peer.value() - 1] = ClusterIdentity();
  if (!is_open_) announce(node, now, peer, out);
}

bool IdentityGuard::admits(const NodeState& node, const PeerSaid& event, Effects& out) {
  const auto* const heartbeat = std::get_if<Heartbeat>(&event.message.body);
  if (heartbeat != nullptr && !heartbeat->identity().is_none() &&
      !node.planted(Bug::trusts_foreign_log))
    announced_[event.peer.value() - 1] = heartbeat->identity();
  return !hang_up_if_foreign(node, event.peer, out);
}

Lsn IdentityGuard::failed_founding(const NodeState& node, NodeId peer) const {
  if (announced_by(peer).is_none()) return {};
  const Founding own = find_founding(node.log);
  return own.identity.is_none() || own.identity == announced_by(peer) ? Lsn() : own.lsn;
}

bool IdentityGuard::hang_up_if_foreign(const NodeState& node, NodeId peer, Effects& out) const {
  const ClusterIdentity theirs = announced_by(peer);
  if (theirs.is_none() || theirs == settled_) return false;
  const std::uint64_t cluster = cluster_number_with(node, theirs);
  if (is_open_ && !is_foreign(node, cluster)) return false;
  out.note(FactKind::foreign_cluster, peer, Lsn(), cluster, node.config.cluster);
  out.hang_up(peer);
  return true;
}

void IdentityGuard::announce(NodeState& node, Time now, NodeId peer, Effects& out) const {
  node.send(peer, Heartbeat::announcing(settled_), now, out);
}

}  // namespace quorate
