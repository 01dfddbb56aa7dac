// Checks nodes whose logs have not changed for a while. A log that is never compacted, or a node
// that never becomes idle, is harmless in a run of seconds, but not after a week.
//
// S29: Once its log stops changing, a node finishes its background work and drops the records that
// a snapshot has replaced. It closes the connections of silent peers, and of clients that have
// gone.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysGivesBack : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_gives_back", "S29", kAnyLeader,
      "an idle node compacts its log, closes dead sockets and ends its background work"};

  void on(const event::Started& started) { seen_[started.node] = {}; }

  // A snapshot that is written again and again keeps the log from ever coming to rest.
  void on(const event::Appended& appended) {
    const auto& [node, added, writing] = appended;
    if (added.op == Op::snapshot) attempts_[node] = 0;
    if (added.op == Op::chunk && added.record->sequence == 0 && ++attempts_[node] > kMostAttempts)
      near_miss("{} has begun {} snapshots in a row and finished none", node, attempts_[node]);
  }
  void on(const event::WentDown& down) { attempts_[down.node] = 0; }
  void on(const event::Decided<FactKind::disk_refused>& fact) { attempts_[fact.node] = 0; }
  void on(const event::Decided<FactKind::snapshot_offered>& fact) { attempts_[fact.peer] = 0; }

  void on(const event::TurnOver& turn) {
    if (now() >= seen_[turn.node].next_look) [[unlikely]]
      look_at(turn.node);
  }

 private:
  static constexpr Duration kInterval = milliseconds(50);
  static constexpr Duration kPauseAfterFullDisk = milliseconds(1000);
  static constexpr std::uint64_t kGrowthDuringTransfer = 4;
  static constexpr std::int64_t kWaitsInARow = 5;
  static constexpr int kMostAttempts = 8;  // several snapshot offers may be in flight

  struct Seen {
    Time next_look;
    Time rests_since = Time::never();
    ByteCount size;
    Lsn applied;
    bool is_busy = false;  // work may begin without a write, when a transfer ends
  };

  [[gnu::noinline]] void look_at(NodeId node) {
    Seen& seen = seen_[node];
    seen.next_look = now() + kInterval;
    const Node* running = running_on(node);
    if (running == nullptr || driver_on(node)->halted()) return;
    look_at_sockets(node);
    const ReplicatedLog& own = running->log();
    const ByteCount size = own.wal().end();
    const bool is_busy = running->has_long_work() || own.writer() != nullptr || own.has_garbage();
    if (is_busy != seen.is_busy || size != seen.size || own.applied() != seen.applied ||
        !own.is_durable(size) || running->hello().restoring) {
      seen = {seen.next_look, Time::never(), size, own.applied(), is_busy};
      return;
    }
    seen.rests_since = std::min(seen.rests_since, now());
    Time since = std::max(seen.rests_since, world().paused_until(node));
    if (const Time full = world().disk(node).full_until; full > Time())
      since = std::max(since, evidence().after(node, std::min(full, now()), kPauseAfterFullDisk));
    // A step takes a millisecond and handles a record or step_bytes, in up to three passes.
    const std::uint64_t steps = std::max(own.last(), ledger().base()).value() -
                                ledger().base().value() +
                                size.value() / cluster_config().step_bytes.value();
    const Duration work = milliseconds(3 * static_cast<std::int64_t>(steps));
    if (now() <= evidence().after(node, since, work) + kInterval) return;
    // A turn in which only a part of a frame has arrived gives the protocol no step.
    if (running->last_step_at() == world().clock(node).shows(now()))
      must_be_done(node, *running);
    else
      seen.next_look = now();
  }

  void look_at_sockets(NodeId node) const {
    for (const Pipe& pipe : world().pipes()) {
      const int end = pipe.ends[0] == node.value() ? 0 : 1;
      if (!pipe.in_use || pipe.ends[end] != node.value() || !pipe.open[end]) continue;
      const Stream& in = pipe.to[end];
      const Stream& out = pipe.to[1 - end];
      const auto has_passed = [&](Duration limit, Time since) {
        return now() > since + limit &&
               now() > evidence().after(node,
                                        std::clamp(health().running_since(node), since, now()),
                                        limit + kInterval);
      };
      // On an accepted connection, the silence timeout starts only with the exchange of hellos.
      if (!is_client(pipe.ends[0]) && (end == 0 || out.written > 0) &&
          has_passed(cluster_config().peer_silence, in.heard_at))
        near_miss("{} keeps its connection to {}, which has been silent for {} ms", node,
                  NodeId(pipe.ends[1 - end]), (now() - in.heard_at).us() / 1000);
      // The node may first answer the requests that it has read, then those it had no room for.
      // Each answer restarts the wait of a pipeline (S6).
      if (in.ends && in.ended && !out.writer_waits &&
          has_passed(kWaitsInARow * cluster_config().write_timeout,
                     std::max(in.heard_at, is_client(pipe.ends[0]) ? out.heard_at : Time())))
        near_miss("{} keeps a socket whose other end was closed {} ms ago", node,
                  (now() - in.heard_at).us() / 1000);
    }
  }

  void must_be_done(NodeId node, const Node& running) const {
    const ReplicatedLog& own = running.log();
    if (seen_[node].is_busy)
      near_miss("the log of {} is at rest, but its background work has not ended", node);
    const std::uint64_t due = cluster_config().snapshot_bytes.value();
    if (due == 0 || !evidence().is(kElectedLeader)) return;
    const Wal& wal = own.wal();
    if (log(node).dropped() < log(node).needed_from())
      near_miss("{} keeps the first {} bytes of its log, although a snapshot has replaced them",
                node, log(node).needed_from().value());
    const ByteCount most(kGrowthDuringTransfer * std::max(due, wal.snapshot().size));
    // If damage has taken the snapshot, the head that it replaced is gone all the same.
    const ByteCount since = std::max(wal.snapshot_end(), wal.begin());
    if (own.applied() > wal.snapshot().lsn && wal.end_of(own.applied()) > since + most &&
        running.transfer() != Transfer::incoming)
      near_miss("{} has applied more than {} bytes of its log without taking a snapshot", node,
                most.value());
  }

  PerPeer<Seen> seen_{};
  PerPeer<int> attempts_{};
};

}  // namespace quorate::sim
