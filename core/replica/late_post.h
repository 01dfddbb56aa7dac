// Messages that come late or twice, as over UDP, or over several connections: for simulations.
//
// It belongs to a node and outlives its processes: a late message may reach the next one.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/base/mix.h"

namespace quorate {

struct LatePost {
  struct Message {
    Time due;
    std::uint32_t from = 0;
    std::string text;
  };

  std::uint32_t late_percent = 0;   // these come only later ...
  std::uint32_t twice_percent = 0;  // ... and these at once and once more
  Duration latest = milliseconds(300);
  std::uint64_t seed = 0;
  std::uint64_t drawn = 0;
  std::vector<Message> under_way;
  Time first_due = Time::never();  // of those

  bool is_on() const { return late_percent + twice_percent > 0; }

  // A message has arrived. Returns whether it is to be delivered at once.
  bool takes(Time now, std::uint32_t from, std::string_view text) {
    const std::uint64_t lot = draw(100);
    if (lot >= late_percent + twice_percent) return true;
    // Mostly soon, now and then much later.
    const std::uint64_t most = static_cast<std::uint64_t>(latest.us()) >> draw(10);
    const auto delay = static_cast<std::int64_t>(draw(most + 1));
    under_way.push_back({now + microseconds(delay), from, std::string(text)});
    first_due = std::min(first_due, under_way.back().due);
    return lot >= late_percent;
  }

  // Takes out one that is due. False: there is none.
  bool take_due(Time now, Message& due) {
    if (now < first_due) return false;
    const auto found = std::find_if(under_way.begin(), under_way.end(),
                                    [now](const Message& message) { return message.due <= now; });
    due = std::move(*found);
    under_way.erase(found);
    first_due = Time::never();
    for (const Message& message : under_way) first_due = std::min(first_due, message.due);
    return true;
  }

 private:
  std::uint64_t draw(std::uint64_t bound) {
    return mix(seed + ++drawn * 0x9E3779B97F4A7C15u) % bound;
  }
};

}  // namespace quorate
