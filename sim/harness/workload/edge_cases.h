// Turns some of the drawn requests into edge cases: writes that are not idempotent, repeated
// values, unusual lengths, and values that look like a piece of the log. sim/docs/reference/keys.md
// describes each setting.
#pragma once

#include <cstdint>

#include "sim/harness/workload/request.h"
#include "sim/harness/world/choice.h"

namespace quorate::sim {

// Splits one random number into several small ones.
class Digits {
 public:
  explicit Digits(std::uint64_t bits) : rest_(bits) {}

  std::uint64_t below(std::uint64_t bound) {
    const std::uint64_t digit = rest_ % bound;
    rest_ /= bound;
    return digit;
  }
  bool percent(std::int64_t chance) { return static_cast<std::int64_t>(below(100)) < chance; }

 private:
  std::uint64_t rest_;
};

// How a kind of node stores keys and values. A kind with kFullClients has one.
struct ValueFormat {
  std::size_t longest_key;
  std::size_t longest_value;
  std::size_t (*value_bytes)(const Request&);  // the size that counts against `longest_value`
  std::string (*sample_record)(Digits&);       // bytes that look like a valid record of its log

  bool is_too_long(const Request& request) const {
    return request.key.size() > longest_key || value_bytes(request) > longest_value;
  }
};

class EdgeCases {
 public:
  EdgeCases() = default;
  // `workload` and `format` must outlive this object and its copies.
  EdgeCases(const WorkloadSpec& workload, const ValueFormat* format);

  // May turn `request` into an edge case. It is its client's `nth` request, for key number `key`.
  void apply(const Choice& choice, std::uint64_t key, std::uint64_t nth, Request& request) const {
    if (workload_ != nullptr) change(choice, key, nth, request);
  }

 private:
  [[gnu::cold, gnu::noinline]] void change(const Choice& choice, std::uint64_t key,
                                           std::uint64_t nth, Request& request) const;

  const WorkloadSpec* workload_ = nullptr;  // null if no edge case is enabled
  const ValueFormat* format_ = nullptr;
};

}  // namespace quorate::sim
