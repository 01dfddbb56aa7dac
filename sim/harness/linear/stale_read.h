// Finds a read of a value that was certainly not there, in one pass and without a search.
//
// A read of v is stale if an operation that ended before it began had another value in the
// register, and every write of v that began in time had ended before that. This holds however often
// values repeat. A cas that swapped counts as a read, too.
#pragma once

#include <span>
#include <vector>

#include "sim/harness/linear/history.h"

namespace quorate::sim::linear {

// Reuses its storage between calls. A call takes time linear in the events of its key.
class StaleReadFinder {
 public:
  // For the stale read that ends first, the operations whose answers prove it, in the order of
  // their ends: the read; one that had another value, unless v was never written; and each cas to v
  // since then that did not swap. Empty if there is none, which proves nothing. `events` are those
  // of one key.
  std::vector<OpId> find(const History& history, std::span<const Event> events);

 private:
  // Times are positions among the events, from 1. The initial value is written at 0.
  struct Witness {
    OpId op = kNone;
    Value value = kNone;
    std::uint32_t not_before = 0;  // the register held the value at some time from here on
  };
  struct Span {
    std::uint32_t begin = kNone;
    std::uint32_t end = 0;  // kNone: the operation may still take effect
  };

  void prepare(const History& history, std::span<const Event> events);
  std::vector<OpId> proof(const History& history, std::span<const Event> events, OpId read,
                          Witness against) const;

  std::vector<Span> spans_;         // by operation
  std::vector<Witness> witnesses_;  // by operation: the latest with another value when it began
  std::vector<Span> written_;       // by value: covers all its writes that have begun
};

}  // namespace quorate::sim::linear
