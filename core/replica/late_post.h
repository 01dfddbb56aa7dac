// Messages that come late or twice, as over UDP, or over several connections: for simulations.
//
// It belongs to a node and outlives its processes: a late message may reach the next one.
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

  std::uint32_t late_percent = 0;   // these come only later ...
  std::uint32_t twice_percent = 0;  // ... and these at once and once more
  std::uint32_t stale_percent = 0;  // these come once more after release_stale()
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

  // `at` is on the node's own clock, like all times here.
  void post_at(Time at, Message&& message) {
    waiting_.try_emplace({at, ++posted_}, std::move(message));
  }

  // The node begins a term or a life. An answer from an earlier one can do harm only in the first
  // moments of it, which a delay of random length rarely hits.
  void release_stale(Time now) {
    for (Message& message : stale_) post(now, milliseconds(50), std::move(message));
    stale_.clear();
  }

  // Takes out the oldest of those that are due. False: there is none.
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

  // Mostly soon, now and then much later.
  void post(Time now, Duration longest, Message&& message) {
    const std::uint64_t most = static_cast<std::uint64_t>(longest.us()) >> draw(10);
    const auto delay = static_cast<std::int64_t>(draw(most + 1));
    post_at(now + microseconds(delay), std::move(message));
  }

  // Newer messages push older ones out, and so are likelier to be among them.
  void keep(std::uint32_t from, std::string_view text) {
    constexpr std::size_t kMostKept = 16;
    Message& place = stale_.size() < kMostKept ? stale_.emplace_back() : stale_[draw(kMostKept)];
    place.from = from;
    place.text = text;
  }

  std::uint64_t drawn_ = 0;
  std::uint64_t posted_ = 0;
  // A storm puts very many here.
  std::map<std::pair<Time, std::uint64_t>, Message> waiting_;
  std::map<std::uint64_t, Message> due_;
  std::vector<Message> stale_;
};

}  // namespace quorate
