#include "sim/store/check/health.h"

#include <algorithm>

namespace quorate::sim {

Duration Health::on_clock(NodeId node, Duration timer) const {
  return evidence_->after(node, now(), timer) - now();
}

Duration Health::on_any_clock(Duration timer) const {
  Duration longest;
  for (const NodeId node : evidence_->nodes) longest = std::max(longest, on_clock(node, timer));
  return longest;
}

bool Health::connections_last() const {
  const NodeConfig& config = evidence_->config();
  const Duration beat = std::clamp(Duration(config.elects() ? config.peer_silence.us() / 2 : 0),
                                   config.heartbeat, 2 * config.heartbeat);
  const Duration gap = on_any_clock(beat) + 2 * round();  // a dial and the hellos take two
  return std::ranges::all_of(
      evidence_->nodes, [&](NodeId node) { return gap < on_clock(node, config.peer_silence); });
}

Time Health::running_since(NodeId node) const {
  if (running_node(*evidence_->world, node) == nullptr || contains(evidence_->starting, node))
    return Time::never();
  return std::max(nodes_[node].started_at, world().paused_until(node));
}

Time Health::healthy_since(NodeId node) const {
  if (doubts_tail(node)) return Time::never();
  const SimDisk& disk = world().disk(node);
  return std::max({running_since(node), nodes_[node].healed_at, disk.full_until, disk.late_until});
}

// An election is reported only when the winner's turn is over.
Time Health::leading_since(NodeId node) const {
  const bool is_news =
      evidence_->is(kElectedLeader) && world().leads(node) > nodes_[node].elected_in;
  return is_news ? now() : nodes_[node].elected_at;
}

bool Health::is_idle(NodeId node) const {
  return !world().disk(node).syncing && running_since(node) < now() &&
         !running_node(*evidence_->world, node)->has_long_work();
}

Time Health::on_time_since(NodeId a, NodeId b) const {
  const bool is_garbled = peers_[a][b].has_bad_head || peers_[b][a].has_bad_head;
  if (is_garbled && connected_since(a, b) <= now()) return Time::never();
  return std::max({world().link(a.value(), b.value()).late_until, peers_[a][b].corrupted_at,
                   world().link(b.value(), a.value()).late_until, peers_[b][a].corrupted_at});
}

Time Health::clear_since(NodeId a, NodeId b) const {
  return std::max({on_time_since(a, b), world().link(a.value(), b.value()).blocked_until,
                   world().link(b.value(), a.value()).blocked_until});
}

Time Health::connected_since(NodeId a, NodeId b) const {
  return std::max(knows_since(a, b), knows_since(b, a));
}

Time Health::in_touch_since(NodeId a, NodeId b) const {
  return std::max({clear_since(a, b), connected_since(a, b), running_since(a), running_since(b)});
}

Time Health::connects_by(NodeId a, NodeId b) const {
  const Time since = std::max({clear_since(a, b), healthy_since(a), healthy_since(b)});
  if (since > now() || !connections_last()) return Time::never();
  return since + on_any_clock(evidence_->config().peer_silence + evidence_->config().redial_most) +
         3 * round();
}

bool Health::is_drained(NodeId a, NodeId b) const {
  if (connected_since(a, b) > now() || peers_[a][b].has_bad_head || peers_[b][a].has_bad_head)
    return false;
  const auto is_read = [](const Stream& stream) {
    return stream.written > 0 && stream.bytes.empty() && !stream.writer_waits;
  };
  const Party dialer = std::max(a, b).value(), dialed = std::min(a, b).value();
  for (const Pipe& pipe : world().pipes())
    if (pipe.ends[0] == dialer && pipe.ends[1] == dialed && pipe.in_use && pipe.open[0])
      return pipe.open[1] && !pipe.broken && is_read(pipe.to[0]) && is_read(pipe.to[1]);
  return false;
}

}  // namespace quorate::sim
