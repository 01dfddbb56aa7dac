// Checks the history of a key that is incremented or appended to.
//
// The search for registers (search.h) needs to know what each operation writes. What an update
// writes depends on the old value, so such a key is checked with a model (model.h), and its values
// are compared as bytes.
#pragma once

#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/harness/linear/history.h"
#include "sim/harness/linear/model.h"

namespace quorate::sim::linear {

struct Strings {
  // Returns the bytes of any value but kNull. They must stay valid during the check.
  std::function<std::string_view(Value)> bytes_of;
  // An optional hint: the order of the writes that is tried first.
  std::vector<OpId> likely_order = {};
};

// `events` are those of one key, at least one. The verdict names operations of `history`, and has
// no `why`.
[[gnu::cold]] ModelVerdict judge_string(const History& history, std::span<const Event> events,
                                        const Strings& strings, const ModelLimits& limits);

}  // namespace quorate::sim::linear
