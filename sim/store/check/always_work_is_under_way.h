// Checks the cluster whenever only timers are pending. Two nodes are at rest if no byte is in
// flight between them and no sync runs: then neither may be waiting for the other. This needs no
// time bound, and so holds with any timeouts and under any fault.
//
// L4: If nothing is in flight between a leader and a connected follower, and the follower has no
// sync running, then the follower has acknowledged the leader's whole log. If such followers are a
// quorum, no request waits. A node may wait for a timer after a full disk, a full socket or a lost
// election.
#pragma once

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysWorkIsUnderWay : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_work_is_under_way", "L4", kAnyLeader,
      "no record, vote or request waits between nodes that have nothing on its way"};

  void on(const event::TurnOver& /*turn*/) { has_news_ = true; }
  void on(const event::Lull& /*lull*/) {
    if (!std::exchange(has_news_, false)) return;
    for (NodeSet left = active_; left != 0; left &= left - 1) look_at(first_of(left));
  }

  void on(const event::Decided<FactKind::started>& /*fact*/) {
    if (evidence().is(kFixedLeader)) active_ = bit(kLeader);
  }
  void on(const event::Started& started) {
    if (started.node == kLeader) fetched_from_ = 0;
  }
  void on(const event::Decided<FactKind::stood>& fact) {
    active_ |= bit(fact.node);
    strayed_ |= bit(fact.node);
    refused_by_[fact.node] = health().doubts_tail(fact.node) ? ~NodeSet() : 0;
    const Node* node = running_on(fact.node);
    is_held_up_[fact.node] = fact.b == 1 && node != nullptr && !node->log().generation_is_durable();
    // A candidate ignores a request for its snapshot, so an adoption from it may have to time out.
    for (NodeId& source : source_)
      if (source == fact.node) source = NodeId();
  }
  void on(const event::Decided<FactKind::adoption_begun>& fact) { source_[fact.node] = fact.peer; }
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    entered_at_[fact.node] = now();
    strayed_ &= ~bit(fact.node);
  }
  void on(const event::Decided<FactKind::vote_refused>& fact) {
    refused_by_[fact.peer] |= bit(fact.node);
  }
  void on(const event::Decided<FactKind::vote_given>& fact) {
    if (health().doubts_tail(fact.node)) refused_by_[fact.peer] |= bit(fact.node);
    if (fact.b == 0) is_held_up_[fact.node] = true;
  }
  void on(const event::Decided<FactKind::disk_refused>& fact) {
    for (NodeSet& refusers : refused_by_) refusers |= bit(fact.node);
    strayed_ |= bit(fact.node);  // cleared when its leader learns of the full disk
    // A leader withholds the frames that carry refused records, and ships again in its next turn.
    withheld_until_[fact.node] = evidence().after(fact.node, now(), cluster_config().heartbeat);
  }
  void on(const event::Decided<FactKind::no_space_heard>& fact) {
    strayed_ &= ~bit(fact.peer);
    retry_at_[fact.peer] = evidence().after(fact.node, now(), cluster_config().no_space_pause);
  }
  void on(const event::Decided<FactKind::snapshot_given>& fact) { wanted_at_[fact.peer] = now(); }
  void on(const event::Said& said) {
    if (said.is(TappedKind::ack)) strayed_ &= ~bit(said.node);
    if (said.is(TappedKind::fetch) && evidence().is(kFixedLeader)) fetched_from_ |= bit(said.peer);
  }
  void on(const event::Reached& /*request*/) { may_have_requests_ = true; }

 private:
  void look_at(NodeId id) {
    const Node* node = running_on(id);
    if (node == nullptr || !(node->leads() || node->stands())) {
      active_ &= ~bit(id);
      return;
    }
    if (world().paused_until(id) > now()) return;
    if (node->stands()) {
      look_at_candidate(id);
    } else if (node->is_serving() || is_in_office(id)) {
      look_at_followers(id);
      look_at_leader(id, *node);
    } else {
      look_at_fetch(id);
    }
  }

  bool is_in_office(NodeId leader) const {
    const DiskLog& own = log(leader);
    // The doubt of a fixed leader may last until a quorum has accepted its generation.
    if (evidence().is(kFixedLeader))
      return health().is_idle(leader) && (!health().doubts_tail(leader) ||
                                          entered_at_[leader] > health().running_since(leader));
    return own.record(own.last()).generation == own.generation();
  }
  // Whether `peer` is idle, with nothing in flight to or from `node`. `node` itself may be syncing.
  bool is_at_rest(NodeId peer, NodeId node) const {
    if (evidence().is(kElectedLeader) && health().doubts_tail(peer)) return false;
    return peer != node && health().is_idle(peer) && health().is_drained(peer, node) &&
           log(peer).generation() <= log(node).generation();
  }
  [[gnu::noinline]] NodeSet at_rest_with(NodeId node, NodeSet except = 0) const {
    NodeSet peers = 0;
    for (const NodeId peer : evidence().nodes)
      peers |= !contains(except, peer) && is_at_rest(peer, node) ? bit(peer) : 0;
    return peers;
  }

  [[gnu::noinline]] void look_at_candidate(NodeId node) const {
    if (health().is_idle(node) && !is_held_up_[node] &&
        1 + std::popcount(at_rest_with(node, refused_by_[node])) >= evidence().quorum)
      near_miss("{} still stands for election, but a majority has not refused it and is idle",
                node);
  }

  // Checks a leader that has to fetch its log from other nodes before it serves.
  [[gnu::noinline]] void look_at_fetch(NodeId leader) const {
    if (!health().is_idle(leader) || world().disk(leader).full_until > entered_at_[leader]) return;
    const NodeSet resting = at_rest_with(leader);
    const NodeId source = source_[leader];
    if (((source.is_none() ? fetched_from_ : bit(source)) & ~resting) != 0) return;
    // The checker does not see a fetch request that waits for room in the socket, and never will if
    // the peer loses power meanwhile.
    for (const NodeId peer : evidence().nodes)
      if (world().link(leader.value(), peer.value()).shortened_until >= now() ||
          (!contains(resting, peer) &&
           health().running_since(peer) > health().running_since(leader)))
        return;
    const auto nodes = static_cast<int>(world().node_count());
    const int witnesses = nodes - evidence().quorum + 1;
    if (health().doubts_tail(leader) && 1 + std::popcount(resting) < nodes) return;
    // A voter that has restarted may have lost the log that it voted with.
    if (evidence().is(kFixedLeader)
            ? std::popcount(resting & ~evidence().bit_flipped) >= witnesses &&
                  !evidence().lacks_witnesses(0)
            : !source.is_none() && health().running_since(source) < entered_at_[leader])
      near_miss("{} waits for records from its followers, but none are on their way", leader);
  }

  void look_at_followers(NodeId leader) const {
    if (now() <= withheld_until_[leader]) return;
    const Lsn last = log(leader).last();
    for (const NodeId peer : evidence().nodes) {
      if (peer == leader || health().has_vouched(peer, leader, last)) continue;
      if (!contains(strayed_, peer) && now() >= retry_at_[peer] && is_at_rest(peer, leader) &&
          !may_miss_chunks(peer, leader))
        near_miss("{} has not acknowledged {} to {}, but nothing is on its way between them", peer,
                  last, leader);
    }
  }

  // A leader drops chunks while the socket is backed up; the follower asks again at a heartbeat.
  bool may_miss_chunks(NodeId peer, NodeId leader) const {
    return running_on(peer)->transfer() == Transfer::incoming &&
           health().backed_up_at(peer, leader) >= wanted_at_[peer];
  }

  void look_at_leader(NodeId leader, const Node& node) {
    const Lsn last = log(leader).last();
    if (node.is_serving() && node.high_water_mark() >= last) {
      if (may_have_requests_) look_at_requests(leader);
      return;
    }
    const bool holds = !world().disk(leader).syncing;
    if (node.has_long_work() || (!holds && evidence().is(kFixedLeader))) return;
    int copies = holds ? 1 : 0;
    for (const NodeId peer : evidence().nodes)
      copies += health().vouches(peer, leader, last) && is_at_rest(peer, leader) ? 1 : 0;
    if (copies >= evidence().quorum)
      near_miss("{} has the acks of a quorum for {}, but {}", leader, last,
                node.high_water_mark() < last ? "has not committed it" : "does not serve");
  }

  // Called when the whole log is committed, so only a read that is not confirmed yet may wait.
  [[gnu::noinline]] void look_at_requests(NodeId leader) {
    may_have_requests_ = false;
    for (const ClientLine& line : evidence().lines) {
      if (line.answered >= line.reached || line.node.is_none() || line.closed_at <= now()) continue;
      may_have_requests_ = true;
      const Exchange& first = line.exchange(line.answered + 1);
      if (!line.is_blocked && first.request != nullptr && is_stuck(first, line.node, leader))
        near_miss("client {} waits for an answer from {}, but nothing is on its way for it",
                  first.request->client + 1, line.node);
    }
  }

  bool is_stuck(const Exchange& exchange, NodeId asked, NodeId leader) const {
    // A node drops forwarded requests and confirmations for a peer whose socket is backed up.
    const auto has_all = [&](NodeId peer) {
      return is_at_rest(peer, leader) && health().backed_up_at(peer, leader) < exchange.reached_at;
    };
    if (asked != leader && !(has_all(asked) && running_on(asked)->leader() == leader)) return false;
    return exchange.request->is_write() || evidence().is(kFixedLeader) ||
           1 + std::ranges::count_if(evidence().nodes, has_all) >= evidence().quorum;
  }

  NodeSet active_ = 0;  // the nodes that may be leaders or candidates
  // The nodes that have lost an election, or had no disk space to record a newer generation. They
  // find their leader again by its heartbeats.
  NodeSet strayed_ = 0;
  // The peers that a fixed leader has asked for records; its fetches may leave in any order.
  NodeSet fetched_from_ = 0;
  bool has_news_ = false;  // some node has had a turn since the last event::Lull
  bool may_have_requests_ = false;
  // Whether a sync of its generation or vote may have made a candidate's pre-votes void.
  PerPeer<bool> is_held_up_{};
  PerPeer<NodeSet> refused_by_{};  // by candidate, in its current campaign
  PerPeer<NodeId> source_{};       // by leader: the node whose log it adopts
  PerPeer<Time> entered_at_{};     // when the node entered its generation
  PerPeer<Time> wanted_at_{};      // when the node was last given a part of a snapshot
  PerPeer<Time> withheld_until_{};
  PerPeer<Time> retry_at_{};  // when the leader retries a follower whose disk was full
};

}  // namespace quorate::sim
