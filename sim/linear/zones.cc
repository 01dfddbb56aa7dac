// Does the history contradict itself in two values alone? Gibbons and Korach (Testing shared
// memories, 1997): a value that is written once is there for one stretch of time, so of two such
// values one goes before the other, with all who wrote or saw it.
#include <algorithm>

#include "sim/linear/problem.h"

namespace quorate::sim::linear {

void Problem::find_zones() {
  zones_.assign(values_, {});
  for (std::uint32_t at = 0; at < events_.size(); ++at) {
    if (events_[at].is_end) continue;
    const ProblemOp& op = ops_[events_[at].op];
    const bool sees_one = op.role == Role::equals || op.role == Role::cas;
    const bool writes = op.role != Role::equals && op.role != Role::differs;
    if (sees_one && !op.optional) zones_[op.from].add(at, op.end);
    if (!writes) continue;
    ++zones_[op.value].writers;
    // One that may be left out happened if somebody saw its value, at any time from then on.
    zones_[op.value].add(at, op.optional ? kNone : op.end);
  }
  zones_[initial_].writers = zones_[kOther].writers = 0;  // there at the start; and many values
  std::erase_if(zones_, [](const Zone& zone) { return zone.writers != 1 || zone.end == kNone; });
}

bool Problem::contradicts_itself() {
  find_zones();
  const auto is_long = [](const Zone& zone) { return zone.end < zone.begin; };
  const auto middle = std::partition(zones_.begin(), zones_.end(), is_long);
  std::sort(zones_.begin(), middle, [](const Zone& a, const Zone& b) { return a.end < b.end; });
  for (auto zone = zones_.begin(); zone != middle; ++zone)
    if (zone + 1 != middle && (zone + 1)->end < zone->begin) return true;
  return std::any_of(middle, zones_.end(), [&](const Zone& brief) {
    const auto behind = std::partition_point(
        zones_.begin(), middle, [&](const Zone& zone) { return zone.end < brief.begin; });
    return behind != zones_.begin() && brief.end < (behind - 1)->begin;
  });
}

}  // namespace quorate::sim::linear
