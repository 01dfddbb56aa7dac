// `quorate demo`: the lesson on acks and quorums (sim/docs/lesson.md), run on a fixed leader
// and its followers.
//
// The outcome of each write follows from the quorum rule and from the followers that run. Any
// other outcome is a failure.
#pragma once

#include <atomic>
#include <string>

#include "core/protocol/config.h"
#include "reports/model/result.h"
#include "sim/store/real/story.h"

namespace quorate::cli {

struct DemoPlan {
  std::uint32_t followers = 2;
  std::uint32_t writes = 5;
  QuorumRule quorum = QuorumRule::followers_majority;
  std::uint32_t kill = 0;  // how many of the last followers are killed before the first write
  NodeId delayed;          // the follower whose acks are late by `delay`, or none
  Duration delay;
  bool corrupt = false;  // one record is damaged on its way to follower-1
  bool rejoin = false;   // the last follower is away for all writes but the first
  const std::atomic<bool>* interrupted = nullptr;

  int acks_needed() const { return quorate::acks_needed(quorum, static_cast<int>(followers)); }
};

// Returns the name of the scenario that simulates `plan`, such as "five_records".
std::string simulated_by(const DemoPlan& plan);

// Returns and throws like Demo::play(), and leaves nothing behind.
reports::DemoResult play_lesson(const DemoPlan& plan, const LineSink& sink);

}  // namespace quorate::cli
