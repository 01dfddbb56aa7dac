// The number of faults that a sweep has injected, in families few enough for one row of a report.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::reports {

enum class FaultFamily : std::uint8_t {
  crash,
  partition,
  corruption,
  delay,
  pause,
  io_error,
  clock,
  action,
};

struct FaultFamilyWords {
  std::string_view key;  // in JSON
  std::string_view one, many;
};

// In the order of FaultFamily.
inline constexpr FaultFamilyWords kFaultFamilies[] = {
    {"crashes", "crash", "crashes"},
    {"partitions", "partition", "partitions"},
    {"corruptions", "corruption", "corruptions"},
    {"delays", "delay", "delays"},
    {"pauses", "pause", "pauses"},
    {"io_errors", "I/O error", "I/O errors"},
    {"clock_faults", "clock fault", "clock faults"},
    {"actions", "action", "actions"}};

struct FaultCounts {
  void add(FaultFamily family) { ++by_family[static_cast<std::size_t>(family)]; }
  void add(const FaultCounts& more);
  // Returns "12 crashes, 1 delay", or "no faults".
  std::string text() const;
  friend bool operator==(const FaultCounts&, const FaultCounts&) = default;

  std::array<std::uint64_t, std::size(kFaultFamilies)> by_family = {};
};

}  // namespace quorate::reports
