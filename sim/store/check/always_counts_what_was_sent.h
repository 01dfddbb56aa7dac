// Checks that each ack and vote that a node counts was really sent, and so was each forwarded
// request that it answers.
//
// S27: A node counts only acks and votes that its peers have sent in its current generation, and
// counts each once.
#pragma once

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysCountsWhatWasSent : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_counts_what_was_sent", "S27", kAnyLeader,
      "an ack, a vote or an answer counts once, and only for the question that it answers"};

  void on(const event::Said& said) {
    Sent& sent = sent_[said.node][said.peer];
    if (said.acknowledges()) sent.ack = std::max(sent.ack, {said.frame.generation, said.frame.lsn});
    if (said.is(TappedKind::hello)) sent_[said.peer][said.node].ticket = 0;
    if (said.is(TappedKind::forward)) sent.ticket = std::max(sent.ticket, said.frame.ticket);
    if (said.is(TappedKind::forwarded) && said.frame.ticket > sent_[said.peer][said.node].ticket)
      near_miss("{} answered request {} of {}, which did not come by that connection", said.node,
                said.frame.ticket, said.peer);
  }

  void on(const event::Decided<FactKind::generation_entered>& fact) {
    generation_[fact.node] = Generation(fact.a);
  }
  void on(const event::Decided<FactKind::ack_counted>& fact) {
    const Generation generation = generation_[fact.node];
    if (sent_[fact.peer][fact.node].ack < Ack{generation, fact.lsn} && !fact.lsn.is_none())
      near_miss("{} counted an ack of {} that {} has not sent in {}", fact.node, fact.lsn,
                fact.peer, generation);
    if (has_lost_[fact.node] != 0) [[unlikely]]
      recount(fact);
  }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    if (fact.lsn < sent_[fact.peer][fact.node].ack.second) has_lost_[fact.node] |= bit(fact.peer);
    sent_[fact.peer][fact.node].held = fact.lsn;
  }

  // The votes of an election still count during the pre-vote for the next one.
  void on(const event::Decided<FactKind::stood>& fact) {
    if (fact.b == 0) election_[fact.node] = {fact.a};
    pre_vote_[fact.node] = {fact.b == 0 ? 0 : fact.a};
  }
  void on(const event::Decided<FactKind::vote_counted>& fact) {
    const bool is_pre = fact.a == pre_vote_[fact.node].generation;
    Campaign& campaign = (is_pre ? pre_vote_ : election_)[fact.node];
    campaign.voters |= bit(fact.peer);
    if (std::cmp_greater(fact.b, std::popcount(campaign.voters)))
      near_miss("{} counts {} votes from {} nodes", fact.node, fact.b,
                std::popcount(campaign.voters));
    if (!is_pre && !log(fact.peer).has_vote(Generation(fact.a), fact.node))
      near_miss("{} counted a vote in {} that {} has not given", fact.node, Generation(fact.a),
                fact.peer);
  }

 private:
  using Ack = std::pair<Generation, Lsn>;
  struct Sent {
    Ack ack;                   // the highest ack sent
    Lsn held;                  // the end of the sender's log, according to its last hello
    std::uint64_t ticket = 0;  // the highest forwarded request id since the receiver's last hello
  };
  struct Campaign {
    std::uint64_t generation = 0;
    NodeSet voters = 0;
  };

  // A follower whose hello reports less than it had acknowledged has withdrawn those acks.
  [[gnu::noinline]] void recount(const event::Decided<FactKind::ack_counted>& fact) {
    has_lost_[fact.node] &= ~bit(fact.peer);
    const auto holders = std::ranges::count_if(evidence().nodes, [&](NodeId peer) {
      const Sent& sent = sent_[peer][fact.node];
      return sent.ack >= Ack{generation_[fact.node], fact.lsn} &&
             (!contains(has_lost_[fact.node], peer) || sent.held >= fact.lsn);
    });
    if (std::cmp_greater(fact.b, holders) && !fact.lsn.is_none())
      near_miss("{} counts {} acks of {}, but only {} have not been withdrawn", fact.node, fact.b,
                fact.lsn, holders);
  }

  PerPeer<PerPeer<Sent>> sent_{};  // by sender and receiver
  // By leader: the followers that have withdrawn acks, until their next ack.
  PerPeer<NodeSet> has_lost_{};
  PerPeer<Generation> generation_{};
  PerPeer<Campaign> pre_vote_{}, election_{};
};

}  // namespace quorate::sim
