// The units of quorate/env.h: bytes, ids and time, as types that can't be mixed up.
#pragma once

#include <compare>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

namespace quorate {

using Byte = std::uint8_t;
using ByteSpan = std::span<const Byte>;
using Bytes = std::vector<Byte>;

// A number that converts only explicitly. Zero always means "none".
template <class Tag, class Rep>
class Id {
 public:
  using Number = Rep;

  constexpr Id() = default;
  constexpr explicit Id(Rep number) : number_(number) {}

  constexpr Rep value() const { return number_; }
  constexpr bool is_none() const { return number_ == 0; }

  // Return the adjacent ids. prev() requires a value above zero.
  constexpr Id next() const { return Id(static_cast<Rep>(number_ + 1)); }
  constexpr Id prev() const { return Id(static_cast<Rep>(number_ - 1)); }

  friend constexpr auto operator<=>(Id, Id) = default;

 private:
  Rep number_ = 0;
};

// A member of the cluster: 1, 2, ...
using NodeId = Id<struct NodeIdTag, std::uint32_t>;
// An offset in a file, or a number of bytes.
using ByteCount = Id<struct ByteCountTag, std::uint64_t>;

constexpr ByteCount operator+(ByteCount a, ByteCount b) { return ByteCount(a.value() + b.value()); }
// Requires b <= a.
constexpr ByteCount operator-(ByteCount a, ByteCount b) { return ByteCount(a.value() - b.value()); }

// Whole microseconds, signed, so that a difference can be negative.
class Duration {
 public:
  constexpr Duration() = default;
  constexpr explicit Duration(std::int64_t microseconds) : us_(microseconds) {}
  constexpr std::int64_t us() const { return us_; }
  friend constexpr auto operator<=>(Duration, Duration) = default;

 private:
  std::int64_t us_ = 0;
};

constexpr Duration microseconds(std::int64_t n) { return Duration(n); }
constexpr Duration milliseconds(std::int64_t n) { return Duration(n * 1000); }

// A point on a node's own monotonic clock. Its zero is arbitrary and differs from node to node:
// only differences on one node mean anything, so never send a Time to another node.
class Time {
 public:
  constexpr Time() = default;
  constexpr explicit Time(std::int64_t microseconds) : us_(microseconds) {}
  constexpr std::int64_t us() const { return us_; }
  // Returns a Time later than every other, which means "no deadline".
  static constexpr Time never() { return Time(std::numeric_limits<std::int64_t>::max()); }
  friend constexpr auto operator<=>(Time, Time) = default;

 private:
  std::int64_t us_ = 0;
};

// never() stays never, and the sum saturates instead of wrapping.
constexpr Time operator+(Time t, Duration d) {
  std::int64_t sum = 0;
  if (t == Time::never() || __builtin_add_overflow(t.us(), d.us(), &sum)) [[unlikely]]
    return Time::never();
  return Time(sum);
}
constexpr Duration operator-(Time a, Time b) { return Duration(a.us() - b.us()); }
constexpr Duration operator+(Duration a, Duration b) { return Duration(a.us() + b.us()); }

}  // namespace quorate
