#include "sim/program/cluster/failover_clock.h"
#include <algorithm>

namespace quorate::sim::program {

namespace {

// Rounds the time to one of a few values within the range of failover_ms, so that the counts add up
// over runs and shards.
reports::Observation failover_of(std::int64_t took_us, std::int64_t stated_ms) {
  std::int64_t round_ms = 60'000;
  for (std::int64_t unit = 1000; unit > 0; unit /= 10)
    for (const std::int64_t step : {70, 50, 30, 20, 15, 10})
      if (took_us <= step * unit * 1200) round_ms = std::min(round_ms, step * unit);
  return {.kind = reports::Observation::Kind::failover,
          .took_ms = static_cast<std::uint32_t>(round_ms),
          .stated_ms = static_cast<std::uint32_t>(stated_ms)};
}

}  // namespace

bool FailoverClock::reaches_majority(NodeId node) const {
  std::uint32_t reached = 0;
  for (const NodeId peer : EachOf{run_.status.reached_by(node)})
    if (run_.world.link(peer.value(), node.value()).blocked_until <= run_.world.now()) ++reached;
  return 2 * reached > count_of(role_.nodes);
}

bool FailoverClock::has_any_majority() const {
  for (const NodeId node : EachOf{role_.nodes})
    if (reaches_majority(node)) return true;
  return false;
}

void FailoverClock::look() {
  const World& world = run_.world;
  if (first_away_since_ != Time::never() &&
      world.now() >= first_away_since_ + milliseconds(run_.system.failover_ms))
    has_missed_first_ = true;
  const bool is_first_away = !reaches_majority(first_of(role_.nodes)) && has_any_majority();
  first_away_since_ = is_first_away ? std::min(first_away_since_, world.now()) : Time::never();
  const NodeId leader = run_.status.leader(role_);
  // A guess does not end a failover.
  if (!leader.is_none() && leader != leader_ && (is_announced_ || lost_at_ == Time::never())) {
    if (lost_at_ != Time::never()) count(world.now());
    leader_ = leader;
    has_majority_ = false;
    lost_at_ = Time::never();
  }
  if (leader_.is_none() || role_.nodes != role_.founders) return;
  const bool had_majority = std::exchange(has_majority_, reaches_majority(leader_));
  if (had_majority && !has_majority_) {
    lost_at_ = world.now();
    failed_at_.clear();
  }
  if (lost_at_ == Time::never()) return;
  // A leader that has crashed does not lead again just because it is back.
  const bool is_leaderless = !has_majority_ || (leader.is_none() && is_announced_);
  if (!is_leaderless || !has_any_majority()) lost_at_ = Time::never();
}

void FailoverClock::tried_write(NodeId node, Time tried_at, bool is_confirmed) {
  if (tried_at < lost_at_ || !role_.is_asked) return;
  if (!is_confirmed) {
    if (run_.system.aims_clients() && node != leader_ && reaches_majority(node))
      failed_at_[node] = tried_at;
    return;
  }
  if (!failed_at_.empty() && !is_announced_)
    count(Time((std::max(failed_at_[node], lost_at_).us() + run_.world.now().us()) / 2));
  lost_at_ = Time::never();
}

void FailoverClock::count(Time end) const {
  ++run_.observations[failover_of((end - lost_at_).us(), run_.system.failover_ms)];
}

}  // namespace quorate::sim::program
