// One attempt at a system call: the calling thread, access to its memory and descriptors, and
// waiting.
//
// A call returns its result, or throws CallFails. A call that must block returns the result of
// wait(), and is later retried from its beginning. It keeps any state in Thread::wait.
#pragma once

#include <unistd.h>

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Internal results of a call, which never reach the program.
inline constexpr long kWaits = -5000;
inline constexpr long kRestarts = -5001;       // EINTR, unless the handler has SA_RESTART
inline constexpr long kSetsRegisters = -5002;  // the thread does not continue after the call

// An argument that points to a path. The trace shows it as text.
enum class Path : Address {};

// What ends a wait, besides its deadline.
enum class Until : std::uint8_t {
  news,            // any change on the machine; a signal gives kRestarts
  news_or_signal,  // like `news`, but a signal always gives EINTR
  news_or_stop,    // like `news_or_signal`, and a stop of the process gives EINTR too
  wake,            // a wake-up of the futex; a signal gives kRestarts
  signal,          // only a signal, which gives EINTR
  deadline,        // nothing, not even a signal
  news_despite_signal,
};

class Call {
 public:
  Call(Kernel& all, Machine& on, Process& of, Thread& by)
      : kernel(all), machine(on), process(of), thread(by), disk(on.disk) {}

  Time now() const { return kernel.now(); }
  Space& space() const { return *process.space; }

  // ---- memory. These fail with EFAULT.

  void read(Address from, std::span<char> to) const {
    if (disk.has_mirrors()) require_within_files(from, to.size());
    require(space().read(from, to), EFAULT);
  }
  void write(Address to, std::span<const char> from) const {
    if (disk.has_mirrors()) require_within_files(to, from.size());
    require(space().write(to, from), EFAULT);
  }
  template <class Value>
  Value get(Address from) const {
    Value value;
    read(from, {reinterpret_cast<char*>(&value), sizeof value});
    return value;
  }
  template <class Value>
  std::vector<Value> get(Address from, std::size_t count) const {
    require(count < kGiB && space().allows(from, count * sizeof(Value), 0), EFAULT);
    std::vector<Value> values(count);
    read(from, {reinterpret_cast<char*>(values.data()), count * sizeof(Value)});
    return values;
  }
  // The padding of `value` must be zeroed, so that the program gets the same bytes in every run.
  template <class Value>
  long put(Address to, const Value& value) const {
    static_assert(std::is_trivially_copyable_v<Value>);
    write(to, {reinterpret_cast<const char*>(&value), sizeof value});
    return 0;
  }
  // Like put(), but does nothing if `to` is null.
  template <class Value>
  long offer(Address to, const Value& value) const {
    return to == 0 ? 0 : put(to, value);
  }
  // Fails if the range is mapped beyond the end of a file, where an access would crash the
  // simulator.
  void require_within_files(Address at, std::size_t size) const;
  // Reads a zero-terminated string. Fails with `if_longer` if it exceeds `longest` bytes.
  std::string text(Address from, std::size_t longest, int if_longer) const;
  std::string text(Path path) const;

  // ---- descriptors and paths

  OpenFile* find_file(int descriptor) const;
  // Returns the descriptor's file, or fails with EBADF. A blocked call keeps the last two files
  // that it got here open, and its retries get the same files.
  OpenFile& file(int descriptor) const;
  template <class Kind>
  Kind& file_as(int descriptor, int otherwise) const {
    Kind* const kind = file(descriptor).as<Kind>();
    require(kind != nullptr, otherwise);
    return *kind;
  }
  // Returns a new descriptor. `flags` may have O_CLOEXEC.
  int install(OpenFile::What what, int flags) const;
  // `directory` is a descriptor or AT_FDCWD. `flags`: AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH.
  Found find(int directory, Path path, int flags) const;
  FileRef find_existing(int directory, Path path, int flags) const;
  // Prepares a file for a change: a host's file in a copy-on-write folder is copied to the
  // simulated disk (FileSystem::copy_up()). Returns the copy, or else the same file.
  Found for_change(Found found) const {
    found.directory = for_change(found.directory);
    found.file = for_change(found.file);
    return found;
  }
  FileRef for_change(FileRef file) const;
  Viewpoint viewpoint() const {
    return {process.directory,  process.pid,  &machine,
            &kernel.observer(), process.root, &process.credentials};
  }
  // Fails with EACCES unless permits() grants `wanted`.
  void require_permission(FileRef file, int wanted) const {
    require(permits(disk, process.credentials, file, wanted), EACCES);
  }

  // ---- time

  // Returns the time of `clock` in nanoseconds. Fails with EINVAL for an unknown clock.
  std::int64_t clock_ns(int clock) const;
  // Returns the kernel's time at which `duration` will have passed on this machine's clock.
  Time after(Duration duration) const;
  Time after_ms(int timeout) const;  // negative: never
  // `timeout` points to a timespec, or is null for never.
  Time after(Address timeout) const;
  // Returns the kernel's time at which `clock` reaches the timespec at `shown`; never if that is
  // null.
  Time when(int clock, Address shown) const;
  Duration duration_of(const timespec& time) const;  // fails with EINVAL if `time` is invalid
  Duration left_until(Time deadline) const;

  // Returns `expired` once the deadline of the first try has passed, -EINTR or kRestarts for a
  // signal, and otherwise kWaits.
  long wait(Until until, Time deadline = Time::never(), long expired = 0) const;
  // Replaces the signal mask for the duration of the call, as ppoll() does. `set` may be null.
  void block_during_call(Address set, std::size_t size) const;

  // ---- for the reports

  // Reports to the observer that the simulator lacks `what`, and fails with `error`.
  [[noreturn]] void lacks(const std::string& what, int error) const;
  bool is_traced() const { return kernel.trace().is_traced; }
  void note(const std::string& what, Topic topic = Topic::change) const;
  void did(Moment what) const { kernel.observer().did(machine.party, what); }

  Kernel& kernel;
  Machine& machine;
  Process& process;
  Thread& thread;
  FileSystem& disk;
  bool is_idle = false;  // the call does not count as progress, even with a positive result
  bool polls = false;    // the call only checks for an event
  bool yields = false;

 private:
  mutable HeldFiles used_;
};

bool is_wall_clock(int clock);

timespec timespec_of(std::int64_t ns);

// Returns the next `count` readings of the machine's clock, for the thread that runs next.
ClockReadings clock_readings(const Kernel& kernel, const Machine& machine, std::int64_t count);

}  // namespace quorate::sim::program
