// Turns some of the drawn requests into edge cases: writes that are not idempotent, repeated
// values, unusual lengths, and values that look like a piece of the log. scenarios/keys.md
// describes each setting.
#pragma once

#include <cstdint>

#include "sim/client/request.h"
#include "sim/world/choice.h"

namespace quorate::sim {

class EdgeCases {
 public:
  EdgeCases() = default;
  // The workload must outlive this and its copies.
  explicit EdgeCases(const WorkloadSpec& workload);

  // Changes the nth request of its client, which is for the key with that number, or leaves it.
  void apply(const Choice& choice, std::uint64_t key, std::uint64_t nth, Request& request) const {
    if (workload_ != nullptr) change(choice, key, nth, request);
  }

 private:
  [[gnu::cold, gnu::noinline]] void change(const Choice& choice, std::uint64_t key,
                                           std::uint64_t nth, Request& request) const;

  const WorkloadSpec* workload_ = nullptr;  // null: it asks for none
};

}  // namespace quorate::sim
