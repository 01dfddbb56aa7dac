// Compares each vote, and each pre-vote, with the request for it and with the voter's disk. Few
// elections happen while a node repairs its damaged log, so the node is put through a MockElection
// at each stage of the repair.
//
// S26: A node whose loss is certain neither votes nor becomes a candidate, not even in a pre-vote.
// A vote reports all records that the voter has acknowledged. Under `most_up_to_date`, a node never
// votes for a candidate whose log is older than its own.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/store/check/mock_election.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysVoteIsEarned : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_vote_is_earned", "S26", kElectedLeader,
      "a node votes only with a whole log, and only for a log that is as up to date as its own"};

  void on(const event::Said& said) {
    if (said.acknowledges() && said.frame.generation == log(said.node).generation())
      acked_[said.node] = {said.frame.generation, said.frame.lsn};
    if (said.is(TappedKind::vote_request) || (said.is(TappedKind::vote) && said.frame.granted))
      takes_part(said.node, said.peer, said.frame);
  }
  void on(const event::LogShrank& shrank) { acked_[shrank.node] = {}; }
  void on(const event::Damaged& damage) { acked_[damage.node] = {}; }
  // A vote that waits for a sync may leave after the winner has replaced the voter's log.
  void on(const event::Appended& appended) {
    if (appended.added.op == Op::snapshot && appended.added.installs) acked_[appended.node] = {};
  }

  void on(const event::Started& started) { stage_[started.node] = Stage::none; }
  void on(const event::TurnOver& turn) {
    if (evidence().lacks_records(turn.node)) [[unlikely]]
      hold_election(turn.node);
  }

 private:
  using Position = std::pair<Generation, Lsn>;
  enum class Stage : std::uint8_t { none, idle, syncing };

  [[gnu::noinline]] void hold_election(NodeId id) {
    const Node* node = running_on(id);
    if (node == nullptr || world().node_count() == 1 || driver_on(id)->halted()) return;
    const Wal& wal = node->log().wal();
    const Stage stage = node->log().is_durable(wal.end()) ? Stage::idle : Stage::syncing;
    if (wal.end() != world().disk(id).size() || std::exchange(stage_[id], stage) == stage) return;
    MockElection mock(evidence(), id);
    if (mock.backs_candidate() || mock.stands())
      near_miss("{} would take part in an election before it has recovered its damaged log", id);
  }

  // Whether another record is committed in its place. A node drops such a founding record by
  // itself, and its pre-vote does not wait for the disk, which may refuse that cut.
  bool is_doomed(const DiskLog& own, Lsn lsn) const {
    return !ledger().all_in(own, std::min(lsn, ledger().committed()));
  }

  [[gnu::noinline]] void takes_part(NodeId node, NodeId peer, const TappedFrame& frame) {
    const DiskLog& own = log(node);
    const Position claimed{frame.log_generation, frame.log_end};
    if (sends_without_records(node))
      near_miss("{} took part in an election before it had recovered its damaged log", node);
    if (frame.kind == TappedKind::vote_request) {
      best_offer_[node] = std::max(best_offer_[node], claimed);
      return;
    }
    // A vote waits for a sync, so it may report a longer durable log than the voter compared.
    Position least = frame.is_pre ? claimed : Position();
    const auto [acked_in, acked] = acked_[node];
    if (frame.generation == own.generation() && acked_in < frame.generation &&
        own.base() <= acked && acked <= own.last() && !(frame.is_pre && is_doomed(own, acked)))
      least = std::max(least, {own.record(acked).generation, acked});
    if (claimed < least)
      near_miss("{} voted with a log up to {} of {}, but had acknowledged {} of {}", node,
                claimed.second, claimed.first, least.second, least.first);
    const Position offer = best_offer_[peer];
    if (offer < least && cluster_config().election == ElectionRule::most_up_to_date)
      near_miss("{} supports {}, whose log ends at {} of {}, although its own has {} of {}", node,
                peer, offer.second, offer.first, least.second, least.first);
  }

  PerPeer<Stage> stage_{};
  PerPeer<Position> acked_{};  // the newest ack, with the generation in which it was sent
  // The newest log in any of the candidate's requests, since a vote may answer an old request.
  PerPeer<Position> best_offer_{};
};

}  // namespace quorate::sim
