// Where does the record with that LSN lie? The index of a log: one entry for each data record, in
// the order of their LSNs, from base() on without a hole.
//
// How far it reaches is kept beside the entries: that is asked for several times with each record.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/base/push.h"

namespace quorate {

class LogIndex {
 public:
  struct Entry {
    ByteCount offset;  // in the file
    Generation generation;
    std::uint32_t size = 0;
  };

  // Returns an index that keeps only the LSN at which each generation begins. That is all that
  // recovery looks up. at(), up_to() and drop_up_to() must not be called on it.
  static LogIndex outline() {
    LogIndex index;
    index.is_outline_ = true;
    return index;
  }

  Lsn base() const { return base_; }
  Lsn last() const { return last_; }
  // Requires base() < lsn <= last().
  const Entry& at(Lsn lsn) const {
    QUORATE_CHECK(base_ < lsn && lsn <= last_, "only records that are in the log are looked up");
    return entries_[lsn.value() - base_.value() - 1];
  }
  // Requires base() < lsn <= last().
  Generation generation_at(Lsn lsn) const {
    return is_outline_ ? outlined_generation(lsn) : at(lsn).generation;
  }
  // Those up to that LSN, or all that there are. Requires base() <= lsn.
  std::span<const Entry> up_to(Lsn lsn) const {
    QUORATE_CHECK(base_ <= lsn, "only records that are in the log are looked up");
    return std::span<const Entry>(entries_).first((lsn < last_ ? lsn : last_).value() -
                                                  base_.value());
  }

  // The entry of last().next().
  void add(const Entry& entry) {
    last_ = last_.next();
    if (is_outline_) return add_to_outline(entry.generation);
    push(entries_, entry);
  }
  // Takes back all after `keep`. Requires base() <= keep <= last().
  void cut(Lsn keep) {
    QUORATE_CHECK(base_ <= keep && keep <= last_, "a log is cut within its records");
    while (!runs_.empty() && runs_.back().first > keep) runs_.pop_back();
    if (!is_outline_) entries_.resize(keep.value() - base_.value());
    last_ = keep;
  }
  // Nothing is left; the next one follows `base`.
  void begin_behind(Lsn base) {
    entries_.clear();
    runs_.clear();
    base_ = last_ = base;
  }
  // Takes those up to `base` off the front. Requires base() <= base <= last().
  void drop_up_to(Lsn base) {
    const auto count = static_cast<std::ptrdiff_t>(base.value() - base_.value());
    entries_.erase(entries_.begin(), entries_.begin() + count);
    base_ = base;
  }

 private:
  struct Run {
    Lsn first;
    Generation generation;
  };

  [[gnu::noinline]] Generation outlined_generation(Lsn lsn) const {
    return (std::ranges::upper_bound(runs_, lsn, {}, &Run::first) - 1)->generation;
  }
  [[gnu::noinline]] void add_to_outline(Generation generation) {
    if (runs_.empty() || runs_.back().generation != generation)
      runs_.push_back({last_, generation});
  }

  std::vector<Entry> entries_;  // of base_ + i + 1
  Lsn base_;
  Lsn last_;  // base_ + how many there are
  bool is_outline_ = false;
  std::vector<Run> runs_;  // only in an outline, which has no entries
};

}  // namespace quorate
