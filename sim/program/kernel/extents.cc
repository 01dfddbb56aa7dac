#include "sim/program/kernel/extents.h"

#include <algorithm>

namespace quorate::sim::program {

std::uint64_t Extents::bytes_within(std::uint64_t begin, std::uint64_t end) const {
  std::uint64_t sum = 0;
  for (auto one = begins_.upper_bound(begin); one != begins_.end() && one->second < end; ++one)
    sum += std::min(one->first, end) - std::max(one->second, begin);
  return sum;
}

void Extents::add(std::uint64_t begin, std::uint64_t end) {
  auto one = begins_.lower_bound(begin);
  for (; one != begins_.end() && one->first < end; one = begins_.erase(one))
    begin = std::min(begin, one->second);
  if (one != begins_.end() && one->second <= end)
    one->second = std::min(begin, one->second);
  else if (begin < end)
    begins_.emplace_hint(one, end, begin);
}

void Extents::remove(std::uint64_t begin, std::uint64_t end) {
  auto one = begins_.upper_bound(begin);
  if (one == begins_.end() || begin >= end) return;
  if (one->second < begin) begins_.emplace_hint(one, begin, one->second);
  while (one != begins_.end() && one->first <= end) one = begins_.erase(one);
  if (one != begins_.end()) one->second = std::max(one->second, end);
}

}  // namespace quorate::sim::program
