// The real memory behind a program's addresses: in this process, or in a helper process.
//
// A helper is a fork of this process that only carries out its requests; the two never run at the
// same time. Helpers are for programs that can't share an address space: the child of a fork(), and
// a program that needs another's addresses or a huge range. A system call costs about ten times as
// much in a helper.
#pragma once

#include <sys/types.h>

#include <array>
#include <memory>
#include <span>
#include <string>

#include "sim/linux/cpu/layout.h"
#include "sim/linux/cpu/process_files.h"

namespace quorate::sim::program {

// Throws CannotRun if `result` is an error: "this machine refuses to WHAT a program's memory".
void need(long result, const char* what);

// Each function throws CannotRun if the helper has died.
class RealMemory {
 public:
  RealMemory() = default;  // the memory of this process
  RealMemory(RealMemory&& other) noexcept { *this = std::move(other); }
  RealMemory& operator=(RealMemory&& other) noexcept;
  ~RealMemory();

  bool is_here() const { return helper_ == 0; }
  static std::size_t helpers();
  // Returns the sampled processor time of programs' threads, in this process and all helpers.
  static std::int64_t us_in_programs();
  // Forks a helper with a copy of this memory. Among this process's windows it gets only `window`.
  RealMemory fork(Window window, bool with_low_memory) const;
  ProcessFiles files() const { return ProcessFiles(helper_); }

  Stop run(Registers& registers, ClockReadings& clock, int ticks) const;  // see run_thread()
  // Makes a real system call on this memory: munmap, mprotect or madvise.
  long call(long number, Address at, std::uint64_t size, long c = 0, long d = 0, long e = 0) const;
  // Moves pages with mremap(), replacing any at `to`.
  void move(Address from, std::uint64_t size, Address to) const;
  // Like mmap(). `path` is empty for anonymous memory; /proc/self in it refers to the simulator.
  long map(Address at, std::uint64_t size, int protection, int flags, const std::string& path,
           std::uint64_t offset) const;
  // These require that the memory is mapped, and may be read or written.
  bool read(Address from, std::span<char> to) const;
  bool write(Address to, std::span<const char> from) const;

 private:
  struct Order;

  static void carry_out(Order& order);
  [[noreturn]] static void serve(Order* order);
  static long fork_helper(Order* order, long flags);
  long ask(Order& order) const;
  void copy_there(Address to, Address from, std::size_t size) const;
  Stop run_there(Registers& registers, ClockReadings& clock, int ticks) const;

  static inline Order* orders_ = nullptr;  // an array with the Order of each helper
  pid_t helper_ = 0;
  mutable int core_ = -1;   // the processor core to which the helper is bound
  Order* order_ = nullptr;  // shared with the helper
};

}  // namespace quorate::sim::program
