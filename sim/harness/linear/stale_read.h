// Finds a read of a value that was certainly not there, in one pass and without a search.
//
// A read of v is stale if some operation X saw or wrote a different value and ended before the read
// began, and every write of v that began early enough for the read had ended before X took effect.
// This holds however often values repeat. A cas that swapped counts as a read, too.
#pragma once

#include <span>
#include <vector>

#include "sim/harness/linear/history.h"

namespace quorate::sim::linear {

// Reuses its storage between calls. A call takes time linear in the events of its key.
class StaleReadFinder {
 public:
  // Finds the stale read that ends first, and returns the operations that prove it, sorted by their
  // ends: the read; X, unless v was never written; and each cas to v since X that did not swap. An
  // empty result means no stale read, but does not prove linearizability. `events` must all concern
  // one key.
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

  std::vector<Span> spans_;  // by operation
  // By operation: the latest Witness of a different value at the time when the operation began.
  std::vector<Witness> witnesses_;
  std::vector<Span> written_;  // by value: covers all its writes that have begun
};

}  // namespace quorate::sim::linear
