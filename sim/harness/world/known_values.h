// The newest values of registers that clients know of, and the one that the fault `strand` has hit.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

class KnownValues {
 public:
  struct Known {
    std::string key, value;
    // A `strand` has already tested its copies. Its own restarts must not set off the next one.
    bool is_tested = false;
  };
  struct Stranded {
    std::string key;      // empty: none, or no client knows of the value yet
    NodeSet holders = 0;  // the nodes that have it on disk
    Time from, until;     // of their isolation
  };

  // Returns whether that is news.
  bool add(std::string_view key, std::string_view value) {
    const auto same = std::ranges::find(newest_, key, &Known::key);
    if (same != newest_.end() && same->value == value) return false;
    forget(key);
    if (newest_.size() == kMostValues) newest_.erase(newest_.begin());
    newest_.emplace_back(std::string(key), std::string(value));
    return true;
  }
  // A node may rightly drop a value once the next write of its key has begun.
  void forget(std::string_view key) {
    std::erase_if(newest_, [key](const Known& one) { return one.key == key; });
  }
  const std::vector<Known>& newest() const { return newest_; }

  void strand(std::string_view value, NodeSet holders, Time from, Time until) {
    const auto known = std::ranges::find(newest_, value, &Known::value);
    stranded_ = {known == newest_.end() ? "" : known->key, holders, from, until};
    for (Known& one : newest_) one.is_tested = true;
  }
  const Stranded& stranded() const { return stranded_; }

 private:
  // A node that falls back loses the newest values, and each one costs a search of all disks.
  static constexpr std::size_t kMostValues = 3;

  std::vector<Known> newest_;  // the oldest first, at most one for each key
  Stranded stranded_;
};

}  // namespace quorate::sim
