#include "core/protocol/leadership.h"

#include <algorithm>

namespace quorate {

Time Leadership::majority_heard(const NodeState& node, Time now) const {
  std::array<Time, kMaxMembers> all = heard_;
  all[place(node.config.id)] = now;
  const auto end = all.begin() + node.config.members;
  const auto rank = all.begin() + (node.rules->must_hear(node.config.followers() + 1) - 1);
  std::nth_element(all.begin(), rank, end, [](Time a, Time b) { return a > b; });
  return *rank;
}

bool Leadership::has_majority(NodeState& node, Time now) {
  const Time lapses_at = majority_heard(node, now) + node.config.election_timeout;
  const bool is_alone = node.config.majority() == 1;
  const bool has_it = is_alone || now < lapses_at;
  node.deadlines.set(DeadlineName::leadership, is_alone ? Time::never()
                                               : has_it ? lapses_at
                                                        : now + node.config.election_timeout);
  return has_it;
}

void Leadership::confirmed(const NodeState& node, NodeId follower, std::uint64_t round) {
  std::uint64_t& before = confirmed_[place(follower)];
  before = std::max(before, node.rules->confirmed_round(round, begun_));
}

void Leadership::turn_ended(NodeState& node, Time now, Effects& out) {
  if (!reads_.empty() && reads_.back().round > begun_) begin_round(node, now, out);
}

void Leadership::begin_round(NodeState& node, Time now, Effects& out) {
  ++begun_;
  for (std::uint32_t n = 1; n <= node.config.members; ++n)
    if (node.links.is_connected(NodeId(n))) ask(node, now, NodeId(n), out);
}

void Leadership::beat(NodeState& node, Time now, Effects& out) {
  Time next = Time::never();
  for (std::uint32_t n = 1; n <= node.config.members; ++n) {
    const NodeId peer(n);
    if (!node.links.is_connected(peer)) continue;
    if (now >= asked_[place(peer)] + node.config.heartbeat) ask(node, now, peer, out);
    next = std::min(next, asked_[place(peer)] + node.config.heartbeat);
  }
  node.deadlines.set(DeadlineName::heartbeat, next);
}

void Leadership::ask(NodeState& node, Time now, NodeId peer, Effects& out) {
  asked_[place(peer)] = now;
  node.send(peer, Confirm{begun_, node.high_water_mark}, now, out);
}

std::size_t Leadership::confirmed_reads(const NodeState& node) const {
  if (node.planted(Bug::reads_unconfirmed)) return reads_.size();
  if (node.high_water_mark < node.log.last() && node.planted(Bug::reads_wait_for_later_writes))
    return 0;
  const int needed = node.rules->confirmations_needed(node.config.followers() + 1);
  const auto first_open = std::ranges::partition_point(reads_, [&](const Read& read) {
    int confirming = 1;  // this node
    for (std::uint32_t n = 0; n < node.config.members; ++n)
      confirming += confirmed_[n] >= read.round ? 1 : 0;
    return read.round <= begun_ && confirming >= needed;
  });
  return static_cast<std::size_t>(first_open - reads_.begin());
}

void Leadership::read(const NodeState& node, const ClientRequest& event, Time now) {
  const Time began = node.began(now, event);
  order_.listed(began, reads_.size());
  reads_.push_back({event.client, event.sequence, std::string(event.key), began, begun_ + 1, now});
}

void Leadership::expire(const NodeState& node, Time now, Effects& out) {
  if (now < reads_deadline(node)) return;
  std::erase_if(reads_, [&](const Read& read) {
    if (now < read.began + node.config.write_timeout) return false;
    out.reply({read.client, read.sequence, ReplyKind::timeout, 0, 0, 0, true});
    return true;
  });
}

void Leadership::refuse_all(ReplyKind why, Effects& out) {
  for (const Read& read : reads_) out.refuse(read.client, read.sequence, {why});
  reads_.clear();
}

}  // namespace quorate
