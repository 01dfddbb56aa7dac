// Compares what a node backs with the promises of its earlier processes (promises.h). A forgotten
// promise does harm only if the deposed leader is still there, and its successor is away. So while
// a node's disk lacks a promise, a copy of the node is also asked to confirm an older leader.
// Few disks are full just when the hellos arrive, so after its start the copy meets that, too.
//
// S32: A node never backs a leader whose successor it has backed, and gives at most one full vote
// in a generation, even after it has lost its disk. A fixed leader never writes in a generation in
// which an earlier process has written, or in an older one. So that it can't, it writes in no
// generation but the first before Q followers have acknowledged that generation.
#pragma once

#include <algorithm>
#include <bit>

#include "core/protocol/cluster_number.h"
#include "sim/store/check/mock_election.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysKeepsPromises : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_keeps_promises", "S32", kAnyLeader,
      "a node never returns to a generation that it has left, even after it has lost its disk"};

  // ---- with elections

  void on(const event::Said& said) const {
    if (contains(evidence().bit_flipped, said.node) && evidence().is(kElectedLeader)) [[unlikely]]
      compare(said);
  }

  // These steps may change whom a node backs.
  void on(const event::Decided<FactKind::started>& fact) { is_due_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::peer_connected>& fact) { is_due_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::disk_refused>& fact) { is_due_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::doubt_ended>& fact) { is_due_ |= bit(fact.node); }
  void on(const event::TurnOver& turn) {
    if (contains(is_due_, turn.node)) [[unlikely]]
      ask_copy(turn.node);
  }

  // ---- with a fixed leader

  void on(const event::WentDown& down) { has_restarted_ |= down.node == kLeader; }
  void on(const event::Appended& appended) {
    if (appended.writing == Ledger::Writing::again || !evidence().is(kFixedLeader)) return;
    const DiskRecord& record = *appended.added.record;
    if (appended.node == kLeader && (has_restarted_ || record.generation != wrote_in_))
      begins_writing(record);
  }

  // always_counts_what_was_sent checks that each counted ack is of the leader's generation.
  void on(const event::Decided<FactKind::ack_counted>& fact) { accepted_by_ |= bit(fact.peer); }
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    if (fact.node == kLeader) accepted_by_ = 0;
  }
  void on(const event::Decided<FactKind::appended>& fact) const {
    if (fact.node != kLeader || !evidence().is(kFixedLeader) || fact.a == 1) return;
    const int followers = std::popcount(accepted_by_);
    if (1 + followers < evidence().quorum)
      near_miss("the leader writes in {}, which only {} of the {} needed followers have accepted",
                Generation(fact.a), followers, evidence().quorum - 1);
  }

 private:
  const Promise& promise_of(NodeId node) const { return evidence().promises.binding(node); }

  [[gnu::noinline]] void compare(const event::Said& said) const {
    const Promise& promise = promise_of(said.node);
    const Generation generation = said.frame.generation;
    const bool is_vote = said.stands() || (said.votes() && said.frame.is_full_vote);
    const NodeId backed = said.stands() ? said.node : said.peer;
    if (!is_vote && !said.acknowledges() && !said.is(TappedKind::confirmed)) return;
    if (generation < promise.generation)
      near_miss("{} backs {} in {}, but had backed {} before its disk was damaged", said.node,
                backed, generation, promise.generation);
    if (is_vote && generation == promise.generation && !promise.vote.is_none() &&
        backed != promise.vote)
      near_miss("{} votes for {} in {}, but had voted for {} before its disk was damaged",
                said.node, backed, generation, promise.vote);
  }

  [[gnu::noinline]] void ask_copy(NodeId node) {
    is_due_ &= ~bit(node);
    if (!evidence().is(kElectedLeader)) return;
    const Generation promised = promise_of(node).generation;
    const Generation older = std::max(log(node).generation(), Generation(1));
    if (older >= promised || running_on(node) == nullptr || driver_on(node)->halted()) return;
    const auto ask = [&](MockElection& mock, const char* condition) {
      if (mock.confirms_leader_of(older))
        near_miss("{}{} would back a leader of {}, but had backed {} before its disk was damaged",
                  condition, node, older, promised);
    };
    MockElection as_it_is(evidence(), node);
    ask(as_it_is, "");
    if (!has_decided(node, FactKind::started)) return;
    MockElection on_full_disk(evidence(), node);
    on_full_disk.meets_peers_on_full_disk(evidence());
    ask(on_full_disk, "if its disk were full when its peers connect, ");
  }

  // A log of another origin has generations of its own. A leader without followers has nobody to
  // tell it what it has lost.
  [[gnu::noinline]] void begins_writing(const DiskRecord& record) {
    const Generation generation = record.generation;
    const std::uint64_t origin = origin_of(record.sequence);
    if (generation <= wrote_in_ && origin == origin_ && world().node_count() > 1)
      near_miss("the leader writes in {}, but had written in {} before its restart", generation,
                wrote_in_);
    wrote_in_ = generation;
    origin_ = origin;
    has_restarted_ = false;
  }

  NodeSet is_due_ = 0;
  // The generation and origin of the fixed leader's last write, and whether it has restarted since.
  Generation wrote_in_;
  std::uint64_t origin_ = 0;
  bool has_restarted_ = false;
  NodeSet accepted_by_ = 0;  // the followers with an ack in the fixed leader's present generation
};

}  // namespace quorate::sim
