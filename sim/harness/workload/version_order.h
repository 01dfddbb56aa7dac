// The order of each key's appends, as the reads show it, and the anomalies that need no cycle.
//
// A list holds its own past, so every read of a key must be a prefix of the longest one, and that
// is the key's version order (Kingsbury and Alvaro: Elle, VLDB 2020). Transactions are numbered by
// their place in the history, whose strings must outlive the structs below.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/harness/workload/history.h"

namespace quorate::sim::workload::txn {

inline constexpr std::uint32_t kUnseen = UINT32_MAX;

struct Append {
  std::string_view value;
  std::uint32_t transaction = 0;
  std::uint32_t place = kUnseen;  // in the version order, from 0
};

struct Read {
  std::string_view list;
  std::uint32_t transaction = 0;
  std::uint32_t next_append = 0;  // the number of the key's appends before it in the history
  std::uint32_t length = 0;       // the number of values in `list`
};

struct Key {
  std::string_view name;
  std::vector<Append> appends = {};       // by transaction and step, whatever their fate
  std::vector<Read> reads = {};           // in the same order; only answered reads
  std::vector<std::uint32_t> order = {};  // the longest read, as indexes of `appends`

  const Append& at(std::size_t place) const { return appends[order[place]]; }
  // Returns appends[index] if it exists and belongs to `transaction`, and otherwise null.
  const Append* append_of(std::uint32_t transaction, std::uint32_t index) const {
    const bool is_own = index < appends.size() && appends[index].transaction == transaction;
    return is_own ? &appends[index] : nullptr;
  }
  // These return the reader's own nearest append to this key before or after `read`, or null.
  const Append* before(const Read& read) const {
    return append_of(read.transaction, read.next_append - 1);
  }
  const Append* after(const Read& read) const {
    return append_of(read.transaction, read.next_append);
  }
};

std::vector<Key> keys_of(const History& history);

// Fills in `order`, `place` and `length`. They are complete unless an anomaly is found, which every
// level forbids. The result is undecided if two appends to a key have the same value, or if a read
// shows a value that only a transaction after the end of an unfinished history could append.
Finding infer_orders(const History& history, bool is_whole, std::vector<Key>& keys);

// Finds a confirmed append that all answered final reads of its key lack. Requires that
// infer_orders() has completed `keys`.
Finding find_lost_write(const History& history, const std::vector<Key>& keys);

}  // namespace quorate::sim::workload::txn
