// An upper bound on the requests that wait in the cluster, from what clients sent and were told.
//
// A *try*, one attempt of a request, counts from when it is sent until its final answer. One that
// its client has abandoned, or that a follower has given up on, is a stray: it may still reach the
// leader and wait there. Strays count until all connections have been empty and every wait since
// then has timed out.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/log/record_format.h"
#include "sim/harness/workload/request.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

class Backlog {
 public:
  Backlog() = default;
  // A wait may last 1.5 × `write_timeout`, to allow for a slow clock.
  explicit Backlog(Duration write_timeout) : longest_wait_(write_timeout.us() * 3 / 2) {}

  void sent(const Request& request) {
    ++sent_;
    if (request.op == OperationKind::append && request.tries == 1)
      appended_bytes_ += request.value.size();
    largest_bytes_ =
        std::max(largest_bytes_, request.key.size() + request.value.size() + request.from.size());
  }
  void answered(const World& world) {
    ++settled_;
    if (world.now() > look_at_) look_for_strays(world);
  }
  void strayed(const World& world, std::uint64_t tries) {
    if (tries == 0) return;
    strays_ += tries;
    was_drained_ = false;
    look_at_ = world.now() + longest_wait_;
  }

  // Returns the number of tries that have certainly ended.
  std::uint64_t settled() const { return settled_; }
  // Returns how many tries may have been waiting since settled() returned `settled_then`.
  std::uint64_t since(std::uint64_t settled_then) const { return sent_ - settled_then; }
  // Returns an upper bound on the bytes of key and values in any one request or answer.
  std::size_t largest_bytes() const {
    return std::min(largest_bytes_ + appended_bytes_, record_format::kMaxRecord);
  }

 private:
  [[gnu::noinline]] void look_for_strays(const World& world) {
    for (std::uint32_t n = 1; n <= world.node_count(); ++n)
      if (world.now() <= world.paused_until(NodeId(n)) + longest_wait_) return;
    if (was_drained_) {
      settled_ += std::exchange(strays_, 0);
      look_at_ = Time::never();
      return;
    }
    for (const Pipe& pipe : world.pipes())
      for (const int end : {0, 1})
        if (pipe.in_use && pipe.open[end] && !is_client(pipe.ends[end]) &&
            !pipe.to[end].bytes.empty())
          return;
    was_drained_ = true;
    look_at_ = world.now() + longest_wait_;
  }

  Duration longest_wait_;
  std::uint64_t sent_ = 0;
  std::uint64_t settled_ = 0;
  std::uint64_t strays_ = 0;
  std::size_t largest_bytes_ = 0;
  std::size_t appended_bytes_ = 0;
  bool was_drained_ = false;
  Time look_at_ = Time::never();
};

}  // namespace quorate::sim
