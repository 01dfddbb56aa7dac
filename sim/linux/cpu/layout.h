// Where programs live in the address space.
//
// Each process has a window of addresses, so that many fit into the simulator's own process. Below
// kLowEnd, where executables with fixed addresses are, processes take turns (low_memory.h). All
// addresses are chosen here and none by the real kernel, so they are the same in every run.
#pragma once

#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

inline constexpr std::uint64_t kGiB = std::uint64_t{1} << 30;

inline constexpr Address kLowBegin = 0x1'0000;
inline constexpr Address kLowEnd = 0x7fe0'0000;
// The vDSO and the stubs of call_sites.h. All programs share them, and a 32-bit offset reaches them
// from low memory.
inline constexpr Address kVdso = kLowEnd;
inline constexpr Address kLowStubs = kVdso + 4 * kPage;
inline constexpr Address kLowStubsEnd = kLowStubs + 64 * kPage;

struct Window {
  static constexpr Address kFirst = 0x2000'0000'0000;
  static constexpr std::uint64_t kSize = 256 * kGiB;
  static constexpr unsigned kCount = 192;
  static constexpr Address kEndOfAll = kFirst + kCount * kSize;
  // Each shared library is mapped in the middle of an address range of this size, its *slot*. The
  // rest of the slot is for the stubs of call_sites.h.
  static constexpr std::uint64_t kSlot = 4 * kGiB;
  static constexpr std::uint64_t kStackSize = 8 << 20;

  unsigned number = 0;

  Address begin() const { return kFirst + number * kSize; }  // the slots begin here
  Address mappings() const { return begin() + 128 * kGiB; }
  // The lower bits of this address differ between windows, because tcmalloc seeds its choice of
  // addresses with it.
  Address first_mapping() const { return mappings() + number * (kGiB / 512); }
  Address heap() const { return begin() + 192 * kGiB; }
  Address stack() const { return end() - kGiB; }           // the stack's lowest address
  Address random() const { return stack() + kStackSize; }  // the page of AT_RANDOM
  Address end() const { return begin() + kSize - 2 * kGiB; }
  // Returns where the memory at the address `low` is kept while another process uses low memory.
  Address home_of(Address low) const { return end() + low; }
  bool holds(Address at, std::uint64_t size) const {
    return at >= begin() && at <= end() && size <= end() - at;
  }
};

constexpr bool is_within(Address at, std::uint64_t size, Address from, Address to) {
  return at >= from && at <= to && size <= to - at;
}

constexpr bool is_low(Address at, std::uint64_t size) {
  return is_within(at, size, kLowBegin, kLowEnd);
}

constexpr bool touches_windows(Address at, std::uint64_t size) {
  return at < Window::kEndOfAll && at + size > Window::kFirst;
}

// Returns whether a program may map this range. All other addresses are reserved for the simulator.
constexpr bool is_for_programs(Address at, std::uint64_t size) {
  return is_low(at, size) || is_within(at, size, kLowStubsEnd, 0x5500'0000'0000) ||
         is_within(at, size, 0x5800'0000'0000, 0x7000'0000'0000);
}

}  // namespace quorate::sim::program
