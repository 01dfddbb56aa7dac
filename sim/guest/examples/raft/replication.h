// A leader sends its log to the other members, and commits what a majority of the voters holds.
//
// It sends entries while its own disk is still writing them, and does not wait for one ack before
// it sends the next entries.
#pragma once

#include <algorithm>
#include <array>

#include "member.h"

namespace raft {

class Replication {
 public:
  explicit Replication(Member& member) : me_(member), log_(member.log) {}

  void begin_term() {
    for (Peer& peer : peers_) {
      Index match = bug("keeps_old_match") ? peer.match : 0;
      if (bug("match_begins_at_first_entry")) match = 1;
      peer = {.match = match, .sent = log_.last_index()};
    }
    propose({log_.term(), NewLeader{}});
    if (bug("new_leader_reverts_config") && log_.config_index() > me_.commit)
      propose({log_.term(), log_.config_at(me_.commit)});
  }

  void propose(const Entry& entry) {
    log_.append(entry);
    send_to_all();
    advance_commit();
  }

  void send_to_all() {
    for (Node to = 1; to <= kMostNodes; ++to)
      if (is_peer(to)) send_to(to);
  }

  void on(Node from, const Ack& ack) {
    Peer& peer = peers_[from];
    if (bug("waits_for_lost_snapshot") && !ack.matches && peer.match < peer.snapshot_sent) return;
    if (bug("ignores_refusal_at_zero") && ack.index == 0) return;
    if (ack.matches) {
      peer.match = std::max(peer.match, ack.index);
      peer.sent = std::max(peer.sent, peer.match);
      advance_commit();
    } else if (ack.stamp.number > peer.rewound_at) {  // earlier messages fail for the same reason
      peer.sent = std::max(peer.match, ack.index);
      peer.rewound_at = stamps_;
      if (ack.index < peer.match) return;  // contradicts an earlier ack: don't resend at once
      return send_to(from);
    }
    if (peer.sent < log_.last_index() && is_peer(from)) send_to(from);
  }

  void advance_commit() {
    for (Node node = 1; node <= kMostNodes; ++node)
      if (const Index index = match(node); index > me_.commit && may_commit(index))
        me_.commit = index;
    for (Node node = 1; node <= kMostNodes; ++node)
      if (peers_[node].told_commit < std::min(peers_[node].awaited, me_.commit) && is_peer(node))
        send_to(node);
  }

  // A client of that node waits for `index`, so the node should not wait for the next heartbeat.
  void tell_when_committed(Node node, Index index) {
    peers_[node].awaited = std::max(peers_[node].awaited, index);
    advance_commit();
  }

  // The index up to which that node holds this log on its disk.
  Index match(Node node) const {
    if (node != me_.self) return std::min(peers_[node].match, log_.last_index());
    return bug("counts_own_unsynced") ? log_.last_index() : log_.durable_index();
  }
  // A leader knows all committed entries only once this is true.
  bool has_committed_in_term() const { return log_.position(me_.commit).term == log_.term(); }
  // Every later message has a greater number.
  std::uint64_t last_stamp() const { return stamps_; }
  Duration lease_clock() const {
    return bug("lease_by_wall_clock") ? me_.host.wall_clock() : me_.host.now();
  }

 private:
  static constexpr Index kBatch = 16;  // entries in one message

  struct Peer {
    Index match = 0;
    Index sent = 0;
    Index snapshot_sent = 0;       // only for a bug
    std::uint64_t rewound_at = 0;  // the last stamp before `sent` went back
    Index awaited = 0;
    Index told_commit = 0;
  };

  bool is_peer(Node node) const { return node != me_.self && log_.config().members().has(node); }

  // An entry of an earlier term may be overwritten although a majority holds it.
  bool may_commit(Index index) const {
    if (log_.position(index).term != log_.term() && !bug("commits_old_term")) return false;
    if (bug("commit_stops_at_old_term") && log_.position(me_.commit + 1).term != log_.term())
      return false;
    const Config& config = log_.config();
    const NodeSet holding = NodeSet::where([&](Node node) { return match(node) >= index; });
    int holders = config.voters_in(holding);
    if (bug("learners_commit")) holders += (holding & config.learners).size();
    if (bug("removed_leader_counts_itself") && !config.voters.has(me_.self)) ++holders;
    if (bug("commits_with_half")) return 2 * holders >= config.voters.size();
    if (bug("learners_raise_quorum")) return 2 * holders > config.members().size();
    return holders >= config.majority();
  }

  void send_to(Node to) {
    Peer& peer = peers_[to];
    peer.sent = std::min(peer.sent, log_.last_index());
    const Stamp stamp{++stamps_, lease_clock()};
    const Index compacted = log_.snapshot().last.index;
    if (peer.sent + (bug("snapshot_one_too_late") ? 1 : 0) < compacted) {
      peer.sent = peer.snapshot_sent = compacted;
      if (bug("sent_snapshot_matches")) peer.match = compacted;
      return transmit(to, Install{stamp, log_.snapshot()});
    }
    Append append{stamp, log_.position(peer.sent), {}, me_.commit};
    const bool is_behind = peer.sent + 1 < log_.last_index();
    const Index batch = is_behind && me_.host.sometimes("send one entry at a time") ? 1 : kBatch;
    const Index end = std::min(log_.last_index(), peer.sent + batch);
    while (peer.sent < end) append.entries.push_back(log_.at(++peer.sent));
    peer.told_commit = me_.commit;
    transmit(to, std::move(append));
  }

  // Waits for the sync only while the term is not durable. A sole voter leads before that, and
  // might lead the same term again after a crash.
  void transmit(Node to, Message::Body body) {
    if (log_.is_vote_durable()) return me_.send_before_sync(to, std::move(body));
    me_.send(to, std::move(body));
  }

  Member& me_;
  Log& log_;
  std::array<Peer, kMostNodes + 1> peers_;
  std::uint64_t stamps_ = 0;
};

}  // namespace raft
