// Delays and duplicates a simulated node's incoming messages, as UDP or several connections can.
//
// A LatePost belongs to a node and outlives its processes, so a message may arrive after a restart.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/mix.h"

namespace quorate {

class LatePost {
 public:
  struct Message {
    std::uint32_t from = 0;
    std::string text;
  };

  std::uint32_t late_percent = 0;   // the share of messages that are delayed
  std::uint32_t twice_percent = 0;  // the share delivered at once, and again later
  std::uint32_t stale_percent = 0;  // the share delivered again after release_stale()
  Duration latest = milliseconds(300);
  std::uint64_t seed = 0;

  bool is_on() const { return late_percent + twice_percent + stale_percent > 0; }
  Time first_due() const {
    return !due_.empty()      ? Time()
           : waiting_.empty() ? Time::never()
                              : waiting_.begin()->first.first;
  }

  // A message has arrived. Returns whether it is to be delivered at once.
  bool takes(Time now, std::uint32_t from, std::string_view text) {
    if (stale_percent > 0 && draw(100) < stale_percent) keep(from, text);
    const std::uint64_t lot = draw(100);
    if (lot >= late_percent + twice_percent) return true;
    post(now, latest, {from, std::string(text)});
    return lot >= late_percent;
  }

  // Schedules `message` for the time `at`. All times in this class are on the node's own clock.
  void post_at(Time at, Message&& message) {
    waiting_.try_emplace({at, ++posted_}, std::move(message));
  }

  // Schedules the saved duplicates. Called when the node starts, or begins to lead a term. An
  // answer from an earlier process or term is harmful only in the moments after that, which a
  // random delay rarely hits.
  void release_stale(Time now) {
    for (Message& message : stale_) post(now, milliseconds(50), std::move(message));
    stale_.clear();
  }

  // Moves the oldest message that is due into `due`. Returns false if none is due.
  bool take_due(Time now, Message& due) {
    while (!waiting_.empty() && waiting_.begin()->first.first <= now) {
      auto next = waiting_.extract(waiting_.begin());
      due_[next.key().second] = std::move(next.mapped());
    }
    if (due_.empty()) return false;
    due = std::move(due_.extract(due_.begin()).mapped());
    return true;
  }

 private:
  std::uint64_t draw(std::uint64_t bound) {
    return mix(seed + ++drawn_ * 0x9E3779B97F4A7C15u) % bound;
  }

  // Schedules `message` after a random delay of at most `longest`. Most delays are short.
  void post(Time now, Duration longest, Message&& message) {
    const std::uint64_t most = static_cast<std::uint64_t>(longest.us()) >> draw(10);
    const auto delay = static_cast<std::int64_t>(draw(most + 1));
    post_at(now + microseconds(delay), std::move(message));
  }

  // Saves a duplicate for release_stale(). When the list is full, it replaces a random entry, so
  // recent messages are likelier to be in the list.
  void keep(std::uint32_t from, std::string_view text) {
    constexpr std::size_t kMostKept = 16;
    Message& place = stale_.size() < kMostKept ? stale_.emplace_back() : stale_[draw(kMostKept)];
    place.from = from;
    place.text = text;
  }

  std::uint64_t drawn_ = 0;
  std::uint64_t posted_ = 0;
  // The key is the due time and a serial number. A storm of messages makes this map very large.
  std::map<std::pair<Time, std::uint64_t>, Message> waiting_;
  std::map<std::uint64_t, Message> due_;
  std::vector<Message> stale_;
};

}  // namespace quorate
