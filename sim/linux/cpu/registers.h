// The state of a program's stopped thread: its x86-64 registers, and why it stopped.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

namespace quorate::sim::program {

using Address = std::uint64_t;

inline constexpr std::uint64_t kPage = 4096;
constexpr std::uint64_t page_down(std::uint64_t bytes) { return bytes & ~(kPage - 1); }
constexpr std::uint64_t page_up(std::uint64_t bytes) { return page_down(bytes + kPage - 1); }

// Returns the bytes of `value`, as they are in memory.
template <class Value>
std::string as_string(const Value& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

// In the order of mcontext_t, which signal handlers see.
struct GeneralRegisters {
  std::uint64_t r8 = 0, r9 = 0, r10 = 0, r11 = 0, r12 = 0, r13 = 0, r14 = 0, r15 = 0;
  std::uint64_t rdi = 0, rsi = 0, rbp = 0, rbx = 0, rdx = 0, rax = 0, rcx = 0, rsp = 0;
  std::uint64_t rip = 0, flags = 0x202;

  friend bool operator==(const GeneralRegisters&, const GeneralRegisters&) = default;
};

// By the numbers that instructions give them.
inline constexpr std::array kRegisterByNumber = [] {
  using R = GeneralRegisters;
  return std::array{&R::rax, &R::rcx, &R::rdx, &R::rbx, &R::rsp, &R::rbp, &R::rsi, &R::rdi,
                    &R::r8,  &R::r9,  &R::r10, &R::r11, &R::r12, &R::r13, &R::r14, &R::r15};
}();

// The x87, SSE, AVX and AVX-512 registers, in the format of XSAVE. Initially as after execve().
struct alignas(64) VectorRegisters {
  std::array<std::uint8_t, 24> x87{0x7f, 0x03};
  std::uint32_t mxcsr = 0x1f80;
  std::array<std::uint8_t, 2660> rest{};
};

struct Registers : GeneralRegisters {
  std::uint64_t fs = 0;
  VectorRegisters vectors;
};

inline char* pointer_to(Address address) {
  return reinterpret_cast<char*>(address);  // NOLINT(performance-no-int-to-ptr)
}

// What a thread reads from the vDSO without a call. Each reading adds kStepNs to `next_ns`.
struct ClockReadings {
  static constexpr std::int64_t kStepNs = 1000;
  // Returns the nanoseconds to add to a reading, so that successive readings are not evenly spaced.
  // .NET, for one, repeats a measurement until it takes more than 1,000 ns.
  static constexpr std::int64_t fraction_ns(std::int64_t of_ns) { return of_ns >> 6 & 511; }

  std::int64_t next_ns = 0;        // the next reading of the monotonic clock
  std::int64_t end_ns = 0;         // once `next_ns` reaches this, a reading is a system call
  std::int64_t wall_ahead_ns = 0;  // the wall clock minus the monotonic clock
};

struct Stop {
  enum class Kind : std::uint8_t {
    call,          // the call's number is in rax, and rip is after the instruction
    fault,         // rip is at the instruction
    switch_point,  // rip is at the instruction, whose trap is now removed (space.h)
    interrupted,   // at a point that depends on real time; Space::run() never returns this
    loops,         // in a loop without a system call, at the same point in every run
    spins,         // no system call for kSpinSeconds; `address` is in the loop, or 0
  };

  Kind kind = Kind::call;
  bool was_trapped = false;  // the call arrived as a signal, because its site is not patched
  int signal = 0;            // for a fault: these three are as in siginfo_t
  int code = 0;
  Address address = 0;
  int ticks = 0;  // the ticks of processor time that passed while the thread ran
};

inline constexpr int kSpinSeconds = 2;

}  // namespace quorate::sim::program
