// The loop that minimizes a set of contradictory operations.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "sim/harness/linear/history.h"

namespace quorate::sim::linear {

// Offers halves of `ops` to `can_drop(std::span<const OpId>)`, then quarters, and so on down to
// single operations, the oldest first, and erases the groups that it accepts.
template <class CanDrop>
void drop_in_groups(std::vector<OpId>& ops, CanDrop can_drop) {
  for (std::size_t size = (ops.size() + 1) / 2; size > 0; size /= 2) {
    for (auto first = ops.begin(); first != ops.end();) {
      const auto last = first + std::min(static_cast<std::ptrdiff_t>(size), ops.end() - first);
      first = can_drop(std::span<const OpId>(first, last)) ? ops.erase(first, last) : last;
    }
  }
}

}  // namespace quorate::sim::linear
