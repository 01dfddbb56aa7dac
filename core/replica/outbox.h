// A replica's output that waits for its disk: messages, answers and reports of applied commands.
#pragma once

#include <quorate/replica.h>

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/buffer.h"

namespace quorate {

// A queue. The payloads of all entries share one buffer, so an entry costs no allocation.
class Outbox {
 public:
  struct Entry {
    enum class Kind : std::uint8_t { message, answer, applied };
    Kind kind = Kind::message;
    std::uint64_t number = 0;  // a message's recipient, or an applied command's index
    RequestId asked = {};
    std::uint64_t after = 0;  // the entry may leave once the log is durable up to this offset
    bool is_lost = false;     // the entry was waiting for appends that failed
    std::size_t size = 0;     // the length of the entry's text
  };

  void push(Entry entry, std::string_view text) {
    entry.size = text.size();
    entries_.push_back(entry);
    texts_.append(as_bytes(text));
  }
  // The oldest first.
  std::span<Entry> entries() { return std::span(entries_).subspan(first_); }
  std::span<const Entry> entries() const { return std::span(entries_).subspan(first_); }

  // Removes the leading entries with `after` <= `durable`. For each, calls leave(entry, text),
  // which must not call push().
  void release(std::uint64_t durable, const auto& leave) {
    while (first_ < entries_.size() && entries_[first_].after <= durable) {
      const Entry& entry = entries_[first_++];
      leave(entry, as_text(texts_.bytes().first(entry.size)));
      texts_.consume(entry.size);
    }
    if (first_ == 0 || 2 * first_ < entries_.size()) return;
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }

 private:
  std::vector<Entry> entries_;  // those before `first_` have left
  std::size_t first_ = 0;
  Buffer texts_;
};

}  // namespace quorate
