#include "sim/program/machines/leader_guess.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace quorate::sim::program {

namespace {

// Longer than the gaps within one round of messages, and shorter than any usual heartbeat.
constexpr Duration kOneRound = milliseconds(5);
// Longer than the sync that an answer may wait for, and shorter than most heartbeats.
constexpr Duration kSilence = milliseconds(20);

}  // namespace

void LeaderGuess::sent(NodeId from, NodeId to, Time now) {
  Node& own = nodes_[from];
  Peer& theirs = nodes_[to].peers[from];
  const Time silent_since = std::max({own.peers[to].sent_at, theirs.sent_at, own.asked_at});
  const bool is_answer = std::exchange(theirs.owes_answer, false);
  own.peers[to].sent_at = now;
  if (!is_answer && now < own.asked_at + kOneRound) own.peers[to].owes_answer = true;
  NodeSet round = 0, due = 0;
  for (std::uint32_t n = 1; n <= own.peers.size(); ++n) {
    const Peer& peer = own.peers[NodeId(n)];
    if (now >= peer.sent_at + kOneRound) continue;
    round |= bit(NodeId(n));
    if (now >= peer.beat_at + kOneRound) due |= bit(NodeId(n));
  }
  if (due == 0 || (round == bit(to) && (is_answer || now < silent_since + kSilence))) return;
  for (const NodeId peer : EachOf{due & reach_(from)}) beats_.push_back({now, from, peer});
  for (const NodeId peer : EachOf{due}) own.peers[peer] = {own.peers[peer].sent_at, now, true};
  choose(now, /*is_serving=*/false);
}

void LeaderGuess::confirmed_write(NodeId node, Time now) {
  choose(now, /*is_serving=*/true);
  if (beats_.empty() && !is_in_office()) {
    leader_ = node;
    is_by_beats_ = false;
  }
  const bool have_beats_shown_it = is_by_beats_ && leader_ == node;
  against_beats_ = may_forward_ || have_beats_shown_it ? std::nullopt : std::optional(node);
}

void LeaderGuess::lost_processes(NodeId node) {
  std::erase_if(beats_, [node](const Beat& beat) { return beat.from == node; });
  if (against_beats_ == node) against_beats_ = NodeId();
  if (leader_ != node) return;
  leader_ = {};
  is_by_beats_ = false;
}

bool LeaderGuess::is_in_office() const {
  return is_by_beats_ && 2 * count_of(reach_(leader_) | bit(leader_)) > size_;
}

void LeaderGuess::choose(Time now, bool is_serving) {
  std::erase_if(beats_, [&](const Beat& beat) { return beat.at + window_ < now; });
  struct Tally {
    std::optional<NodeSet> reach;
    NodeSet peers = 0;
    std::uint32_t beats = 0;
  };
  PerNode<Tally> tallies{};
  for (const Beat& beat : beats_) {
    Tally& tally = tallies[beat.from];
    if (!tally.reach) tally.reach = reach_(beat.from);
    if (!contains(*tally.reach, beat.to)) continue;
    tally.peers |= bit(beat.to);
    ++tally.beats;
  }
  const auto most = std::ranges::max_element(tallies, {}, &Tally::beats);
  const NodeId first(static_cast<std::uint32_t>(most - tallies.begin()) + 1);
  const Tally best = std::exchange(*most, {});
  if (best.beats == 0 || 2 * (count_of(best.peers) + 1) <= size_) return;
  const std::uint32_t second = std::ranges::max(tallies, {}, &Tally::beats).beats;
  const std::uint32_t one_round = count_of(best.peers);
  // A busy leader needs no heartbeats, so a follower's stray beats must not depose it.
  const std::uint32_t rounds = is_in_office() ? 2 : is_serving ? 0 : 1;
  if (best.beats > second + std::max(second / 2, rounds * one_round)) {
    leader_ = first;
    is_by_beats_ = true;
  } else if (second > one_round && (first != leader_ || second == best.beats)) {
    leader_ = {};
    is_by_beats_ = false;
  }
}

}  // namespace quorate::sim::program
