// Compares the votes and generations that a node sends with its disk and its earlier messages.
//
// S12: In one generation a node votes for at most one candidate, and at most one node leads, even
// across restarts. The leader is the candidate whose votes are on the disks of a majority. A vote
// or a new generation is durable before the node sends any ack, vote or record that depends on it.
#pragma once

#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysOneVote : public Guarantee {
 public:
  static constexpr About kAbout{
      "always_one_vote", "S12", kElectedLeader,
      "a node votes once in a generation; vote and generation are durable before it acts on them"};

  void on(const event::Said& said) {
    if (said.leads() || said.acknowledges()) return speaks_in(said, said.frame.generation);
    if (!said.stands() && !said.votes()) return;
    const Ballot vote{said.frame.proposed, said.stands() ? said.node : said.peer};
    speaks_in(said, vote.generation);
    const Ballot before = std::exchange(last_vote_[said.node], vote);
    if (before.generation == vote.generation && before.candidate != vote.candidate)
      violate("{} votes for {} in {}, but has already voted for {}", said.node, vote.candidate,
              vote.generation, before.candidate);
    if (!log(said.node).has_vote(vote.generation, vote.candidate))
      violate("{} sent its vote for {} in {} before it was on its disk", said.node, vote.candidate,
              vote.generation);
  }
  // A node that has lost its mark may vote again in a generation in which its vote elected nobody.
  // AlwaysOneLeaderByVotes still counts the lost votes.
  void on(const event::Damaged& damage) {
    if (!evidence().servers->folder(damage.node).mark().loss.promises) return;
    last_vote_[damage.node] = {};
    spoke_in_[damage.node] = {};
  }

 private:
  struct Ballot {
    Generation generation;
    NodeId candidate;
  };

  void speaks_in(const event::Said& said, Generation generation) {
    const Generation before = std::exchange(spoke_in_[said.node][said.peer], generation);
    if (generation < before)
      violate("{} sent a message of {} after one of {}", said.node, generation, before);
    const Generation written = log(said.node).generation();
    if (written < generation || (written == generation && !log(said.node).generation_is_durable()))
      violate("{} sent a message of {} before that generation was on its disk", said.node,
              generation);
  }

  PerPeer<Ballot> last_vote_{};
  // The last generation sent, by node and peer: messages to different peers may leave in any order.
  PerPeer<PerPeer<Generation>> spoke_in_{};
};

}  // namespace quorate::sim
