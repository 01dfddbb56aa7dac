#include "sim/store/nodes/skipped_waits.h"

#include <algorithm>

#include "core/protocol/restore.h"
#include "core/wire/message.h"

namespace quorate::sim {

void SkippedWaits::started(const Start& start) {
  const NodeConfig& config = start.config;
  const bool would_doubt =
      (config.elects() || config.is_leader()) && start.mark.loss != TailLoss::none;
  watched_ &= ~bit(config.id);
  if (would_doubt && config.doubt_timeout == Duration()) watched_ |= bit(config.id);
}

void SkippedWaits::decided(const World& world, const NodeConfig& config, const Facts& facts) {
  Life& life = lives_[config.id];
  for (const Fact& fact : facts) {
    if (fact.kind == FactKind::started) life = {fact.lsn, Generation(fact.a)};
    // A fixed leader that is in doubt all the same does copy its followers' records.
    if (fact.kind == FactKind::doubt_begun || fact.kind == FactKind::restore_begun)
      life.asks = true;
    if (fact.kind == FactKind::peer_connected) {
      life.heard |= bit(fact.peer);
      if (!config.elects() && !life.asks && fact.lsn > life.last &&
          Generation(fact.a) >= life.generation)
        wait_ = "for its followers, and kept their unconfirmed records";
    }
    const bool acks =
        fact.kind == FactKind::ack_sent && static_cast<AckStatus>(fact.a) == AckStatus::success;
    if (!acks && fact.kind != FactKind::serving) continue;
    const int followers = config.followers();
    const int awaited = config.elects() ? followers
                                        : Restore::awaited_in_doubt(
                                              followers, acks_needed(config.quorum, followers));
    if (followers - absent_peers(world, config.id) < awaited) wait_ = "for an absent member";
    watched_ &= ~bit(config.id);
    return;
  }
}

// A peer that is merely about to connect would not have kept the node waiting.
int SkippedWaits::absent_peers(const World& world, NodeId node) const {
  int absent = 0;
  for (const NodeId peer : EachOf{world.nodes() & ~lives_[node].heard & ~bit(node)}) {
    const Time away_until =
        std::max({world.paused_until(peer), world.link(node.value(), peer.value()).blocked_until,
                  world.link(peer.value(), node.value()).blocked_until});
    absent += !world.is_up(peer) || away_until > world.now() ? 1 : 0;
  }
  return absent;
}

std::string SkippedWaits::remark() const {
  if (wait_ == nullptr) return {};
  return std::string("a real node would have waited ") + wait_ +
         ": its cluster.doubt_timeout_ms is " +
         std::to_string(NodeConfig().doubt_timeout.us() / 1000);
}

}  // namespace quorate::sim
