// What does a node do that wants to lead? It asks whether it would be elected, takes a new
// generation, votes for itself, and asks for the others' votes.
//
// Data of the role and its steps. The first question (pre-vote) costs nobody anything: so a node
// that is cut off doesn't come back with a generation that deposes a good leader. The candidate's
// own vote is durable before it asks for any other. A vote counts once per voter, in the generation
// it was given for; a majority of all members elects. The voters' disks may be slow, so their votes
// still count while the candidate asks for the pre-votes of its next attempt.
// Source: Raft 5.2; the first question is section 9.6 of Ongaro's thesis.
#pragma once

#include <cstdint>

#include "core/protocol/node_state.h"

namespace quorate {

// Whose log is the best of those that have voted.
struct BestLog {
  NodeId node;
  Lsn last;
  Generation generation;  // of that record

  // Returns whether that voter has come back with another log. Corruption may have undone a cut, so
  // its records could replace committed ones.
  bool is_lost(const PeerConnected& event) const {
    return event.peer == node &&
           (event.hello.last_lsn != last || event.hello.last_generation != generation);
  }
};

class Candidate {
 public:
  // Begins, or begins anew when the time is over without a winner.
  void stand(NodeState& node, Time now, Effects& out);
  void connected(NodeState& node, Time now, const PeerConnected& event, Effects& out);
  [[gnu::noinline]] void synced(NodeState& node, Time now, Effects& out);
  [[gnu::noinline]] void voted(NodeState& node, Time now, NodeId voter, const Vote& vote,
                               Effects& out);
  void deadline(NodeState& node, Time now, Effects& out);

  bool has_won() const { return has_won_; }
  const BestLog& best() const { return best_; }

 private:
  struct Tally {                 // Each set has a bit for a member, as in Links.
    std::uint32_t answered = 0;  // with anything but a refusal
    std::uint32_t granted = 0;
    std::uint32_t conditional = 0;
    int grants = 0;
  };
  // What has become of its own vote in the present generation.
  enum class OwnVote : std::uint8_t { none, syncing, durable };

  void take_generation(NodeState& node, Time now, Effects& out);
  static void ask(NodeState& node, Time now, NodeId peer, bool is_pre, Effects& out);
  static void ask_all(NodeState& node, Time now, bool is_pre, Effects& out);
  // Counts a vote or pre-vote; returns whether they are enough.
  bool count(NodeState& node, NodeId voter, Ballot ballot, bool is_pre, Effects& out);

  bool asks_pre_votes_ = false;
  Tally pre_votes_;  // for the next generation
  OwnVote own_vote_ = OwnVote::none;
  Tally votes_;
  bool has_won_ = false;
  BestLog best_;
};

}  // namespace quorate
