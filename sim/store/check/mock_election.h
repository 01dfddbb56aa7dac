// An election on a copy of a node, which does not affect the run. After a long silence of the
// leader, a peer with the same log asks the copy for its vote, or the copy may become a candidate.
// Or a peer claims to lead, and asks the copy to confirm that.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/store/check/store_evidence.h"

namespace quorate::sim {

class MockElection {
 public:
  // Requires that the node runs, and has a peer.
  MockElection(const StoreEvidence& evidence, NodeId id)
      : copy_(*running_node(*evidence.world, id)),
        log_(evidence.logs[id]),
        now_(evidence.world->clock(id).shows(evidence.now())) {}

  bool backs_candidate() { return is_granted(true); }
  bool votes() { return is_granted(false); }
  bool gives_full_vote() {
    return votes() && std::ranges::any_of(out_.sends, [](const Send& send) {
             const auto* vote = std::get_if<Vote>(&send.message.body);
             return vote != nullptr && vote->granted;
           });
  }
  // Each peer says hello from the generation on its disk, while the copy's disk is full.
  void meets_peers_on_full_disk(const StoreEvidence& evidence) {
    const ByteCount end = copy_.log().wal().end();
    for (const NodeId peer : evidence.nodes) {
      if (peer == copy_.config().id) continue;
      const DiskLog& log = evidence.logs[peer];
      const Hello hello{0, log.last(), log.record(log.last()).generation,
                        evidence.lacks_records(peer)};
      copy_.step(now_, PeerConnected{peer, log.generation(), hello}, out_);
      if (copy_.log().wal().end() > end) copy_.step(now_, AppendRefused{end}, out_);
    }
  }
  bool confirms_leader_of(Generation generation) {
    copy_.step(now_, PeerSaid{peer(), {peer(), generation, Confirm{}}, {}}, out_);
    return std::ranges::any_of(out_.sends, [](const Send& send) {
      return std::holds_alternative<Confirmed>(send.message.body);
    });
  }
  bool stands() {
    let_time_pass();
    copy_.step(now_, DeadlinePassed{}, out_);
    for (const RoomQuery& query : std::exchange(out_.room_queries, {}))
      copy_.step(now_, RoomChecked{query, true}, out_);
    return has_decided(FactKind::stood);
  }

 private:
  NodeId peer() const { return NodeId(copy_.config().id.value() % copy_.config().members + 1); }
  bool is_granted(bool is_pre) {
    let_time_pass();
    const NodeId peer = this->peer();
    const Generation next = log_.generation().next();
    const VoteRequest request{next, log_.last(), log_.record(log_.last()).generation, is_pre};
    copy_.step(now_, PeerSaid{peer, {peer, is_pre ? log_.generation() : next, request}, {}}, out_);
    if (!is_pre) copy_.step(now_, Synced{copy_.log().wal().end()}, out_);
    return has_decided(FactKind::vote_given);
  }
  void let_time_pass() {
    now_ =
        now_ + microseconds(2 * copy_.config().election_timeout.us()) + copy_.config().stands_after;
    out_.clear();
  }
  bool has_decided(FactKind kind) const {
    return std::ranges::find(out_.facts, kind, &Fact::kind) != out_.facts.end();
  }

  Node copy_;
  const DiskLog& log_;
  Time now_;  // on the copied node's clock
  Effects out_;
};

}  // namespace quorate::sim
