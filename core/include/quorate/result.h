// A value, or the reason why the disk or a socket has refused: an append, a sync, a dial.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

namespace quorate {

enum class ErrorKind {
  disk_full,    // nothing of the append was kept
  io_error,     // the device failed
  refused,      // nobody listens there, or not now
  closed,       // the other side is gone
  would_block,  // nothing to read, or no room to write, for now
};

constexpr const char* to_text(ErrorKind kind) {
  switch (kind) {
    case ErrorKind::disk_full: return "disk_full";
    case ErrorKind::io_error: return "io_error";
    case ErrorKind::refused: return "refused";
    case ErrorKind::closed: return "closed";
    case ErrorKind::would_block: return "would_block";
  }
  return "?";
}

// Throws a std::logic_error.
[[noreturn, gnu::cold]] void result_misused(bool holds_value);

template <class T>
class Result {
 public:
  Result(T value) : value_(std::move(value)) {}                               // NOLINT: a result
  Result(ErrorKind error) : error_(1 + static_cast<std::uint64_t>(error)) {}  // NOLINT: likewise

  bool ok() const { return error_ == 0; }
  explicit operator bool() const { return ok(); }

  const T& value() const& {
    if (!ok()) result_misused(false);
    return value_;
  }
  // Handed over: for what is too large to be copied.
  T value() && {
    if (!ok()) result_misused(false);
    return std::move(value_);
  }
  ErrorKind error() const {
    if (ok()) result_misused(true);
    return static_cast<ErrorKind>(error_ - 1);
  }

 private:
  [[no_unique_address]] T value_{};  // as good as none unless ok()
  // 0: none; else the kind's number and 1. A whole word, so that there is no gap behind it: gcc
  // returns what has none in registers, and puts the rest together in memory first.
  std::uint64_t error_ = 0;
};

struct Done {};
using Status = Result<Done>;

}  // namespace quorate
