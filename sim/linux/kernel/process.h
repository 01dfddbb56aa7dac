// Processes and threads as plain data. They refer to each other by id.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/world/program_cost.h"
#include "sim/linux/cpu/loop_wait.h"
#include "sim/linux/cpu/space.h"
#include "sim/linux/interface/command_id.h"
#include "sim/linux/interface/stack.h"
#include "sim/linux/kernel/credentials.h"
#include "sim/linux/kernel/idleness.h"
#include "sim/linux/kernel/open_file.h"

namespace quorate::sim::program {

using SignalSet = std::uint64_t;
inline constexpr int kSignals = 64;
constexpr SignalSet only(int signal) { return SignalSet{1} << (signal - 1); }

// The parts of siginfo_t that the simulator fills in.
struct Signal {
  int number = 0;
  int code = 0;
  int sender = 0;           // the sender's pid, or the id of a timer
  std::uint64_t value = 0;  // an address, a child's status, or what the sender has queued
};

// The kernel's `struct sigaction`.
struct SignalAction {
  Address handler = 0;
  std::uint64_t flags = 0;
  Address restorer = 0;
  SignalSet mask = 0;
};

struct FutexKey {
  std::uint64_t memory = 0;  // an address space or a shared object; 0: none
  std::uint64_t offset = 0;
  friend bool operator==(const FutexKey&, const FutexKey&) = default;
};

// A file that stays open for a waiting call, whatever becomes of its descriptor.
struct HeldFile {
  int descriptor = -1;
  FileNumber file = 0;  // 0: none
};
using HeldFiles = std::array<HeldFile, 2>;

// The state that a blocked system call keeps between its attempts.
struct Wait {
  bool has_begun = false;
  bool follows_wall_clock = false;  // `deadline` moves when the wall clock is set
  // SIGSTOP and SIGCONT make the call fail with EINTR, as in epoll_wait().
  bool fails_at_stop = false;
  bool has_failed = false;  // such a stop has happened, so the next try returns EINTR
  // Any change on the machine wakes the thread, not only its deadline, a signal or a futex.
  bool wants_news = false;
  bool is_sleep = false;  // a plain sleep: only its deadline or a signal ends it
  Time deadline = Time::never();
  Time began_at = {};
  std::uint64_t progress = 0;  // depends on the call: bytes transferred, a child's pid, ...
  FileSystem::Mark mark = {};
  FutexKey futex = {};
  std::uint32_t futex_bits = 0;
  HeldFiles held = {};
};

struct Thread {
  enum class State : std::uint8_t {
    runs,   // ready to continue from its registers
    calls,  // ready to try its system call
    waits,  // blocked in a system call, which is tried again later
    naps,   // skips time in a busy wait (idleness.h), until `wait.deadline` or any change
    ended,
  };
  // A signal handler that has been entered and has not returned.
  struct Interruption {
    Address frame = 0;
    VectorRegisters vectors;
    bool is_abandoned = false;  // the thread has made a call above its frame, as after longjmp()
  };

  // The fields that the scheduler scans come first.
  State state = State::runs;
  bool has_slept = false;     // its last call was a nanosleep()
  std::uint8_t priority = 0;  // 0: it has none
  bool has_begun = false;     // it has been chosen to run
  int id = 0;
  int pid = 0;
  Time held_until;             // the fault `stall` or `preemption` pauses it until then
  bool has_long_hold = false;  // for this and `rest_of_hold`, see scheduler/interpreter_lock.h
  Duration rest_of_hold;
  Wait wait;
  Registers registers;
  Idleness idleness;
  Duration skipped;         // the time spent in naps that the trace does not show yet
  bool has_looped = false;  // it has been in a CountingLoop since its last call
  bool has_spun = false;    // its last slice has ended in a loop, at a PAUSE or at sched_yield()
  std::shared_ptr<const IdlePass> idle_pass;  // that slice, if it has changed nothing
  std::optional<LoopWait> loop;               // it has waited in one since its last call
  std::optional<std::string> name;            // nullopt: the name of its process
  int nice = 0;  // this and `processors` are only kept for the program to read
  std::uint8_t processors = 0b11;
  std::uint64_t waits_after = 0;  // the last trace event before it blocked; traced runs only
  Address cleared_at_exit = 0;
  Address robust_mutexes = 0;  // the head of the list of robust mutexes that it holds

  SignalSet blocked = 0;
  std::optional<SignalSet> blocked_after_call;  // the mask to restore after a call such as ppoll()
  std::vector<Signal> pending;
  Address signal_stack = 0;
  std::uint64_t signal_stack_size = 0;  // 0: it has none
  std::vector<Interruption> interruptions;
};

struct Descriptor {
  FileNumber file = 0;
  bool closes_at_exec = false;
};

struct SignalTimer : Timer {
  Signal signal;   // if its number is 0, the timer sends no signal
  int thread = 0;  // the thread that gets the signal; 0: any
  // For a timer of processor time: the time until it expires, or 0 if it is not set. Its
  // `expires_at` is only the time of its next sample.
  Duration left = {};
};

struct AioContext {
  struct Request {
    Time ends_at;
    std::array<std::uint64_t, 4> event{};    // struct io_event
    FileSystem::Mark mark;                   // what the request syncs; nothing if `mark.file` is 0
    std::optional<FileSystem::Mark> direct;  // set for a write with O_DIRECT that does not sync
    FileNumber counter = 0;                  // the eventfd to notify on completion
    bool has_ended = false;
  };

  std::vector<Request> requests;
};

// A loop in which a thread has waited without a call (scheduler/spins.h).
struct FamiliarLoop {
  Address at = 0;
  std::string file;
  std::uint64_t offset = 0;
  int credit = 0;  // what its breakpoint may cost before a thread spins there again
  std::vector<Address> changing_words = {};  // they show that a pass has done work
};

struct Limit {
  std::uint64_t soft = 0, hard = 0;
};

struct Process {
  static constexpr int kInit = 1;
  // The id of ITIMER_REAL in `timers`. ITIMER_VIRTUAL and ITIMER_PROF have the next lower ids.
  static constexpr int kRealTimer = -1;

  int pid = 0;
  int parent = kInit;
  int group = 0;
  int session = 0;
  CommandId command;                  // the command from which the process descends
  bool is_main = false;               // the command ends when this process does
  bool is_heir = false;               // it is a daemon that has taken over as the main process
  bool is_dismissed = false;          // the main process of its command has told it to end
  bool has_listened = false;          // it has called listen(), or an ancestor had before the fork
  bool has_imports_in_image = false;  // it is a Python that has started after its imports
  std::optional<int> status;          // as wait() gives it, once it has ended
  Stack crash, crash_of_child;
  std::string own_words;                            // becomes Exit::own_words
  std::optional<Exit> failed_child;                 // set if its last child to end has failed
  Exit::Hidden hidden;                              // in a main process: becomes Exit::hidden
  std::vector<std::pair<int, Time>> ended_threads;  // thread id and exit time; traced runs only
  int exit_signal = 0;
  int parent_death_signal = 0;
  bool is_subreaper = false;  // it adopts the orphans among its descendants
  bool is_stopped = false;
  // The status of its last stop or continuation, until wait() reports it.
  std::optional<int> change;
  int barriers = 0;           // the commands of membarrier() that it has used
  bool holds_parent = false;  // it is the child of a vfork(), and its parent is still suspended

  std::shared_ptr<Space> space;
  std::uint64_t memory = 0;                   // identifies `space` on this machine
  std::optional<std::uint32_t> preempted_by;  // the fault that set its switch points (space.h)
  // Disabled switch points, by the time at which they are enabled again.
  std::multimap<Time, Address> resting_points;
  std::vector<Address> counting_loops;
  std::vector<FamiliarLoop> familiar_loops;
  std::size_t shared_loops_seen = 0;  // how many of Kernel::shared_loops it has looked at
  bool tries_addresses = false;       // an mmap() with MAP_FIXED_NOREPLACE has failed with EEXIST
  Address relocations = 0;          // the start of the RELRO segment of a non-PIE executable, or 0
  std::string program;              // the path of the executable
  std::uint64_t program_bytes = 0;  // of its executable that are loaded
  std::string name;
  ProgramCost* cost = nullptr;            // in program_costs()
  std::string command_line, environment;  // each word ends with a zero byte
  std::string auxiliary_vector;           // as the loader has put it on the stack

  Credentials credentials;
  FileRef root{FileSystem::kRoot};
  FileRef directory;
  bool has_listed_its_folder = false;  // it is Python, and has listed the folder of its script
  std::uint32_t umask = 022;
  std::vector<Descriptor> descriptors;
  std::map<int, Limit> limits;  // by resource; only the limits that were changed

  std::array<SignalAction, kSignals + 1> actions{};
  std::vector<Signal> pending;
  std::map<int, SignalTimer> timers;
  bool has_resting_timers = false;  // its timers of processor time are paused until its next call
  std::map<Address, AioContext> aio;
};

// Returns a name such as "postgres [107]".
inline std::string name_of(const Process& process, const Thread& thread) {
  return process.name + " [" + std::to_string(thread.id) + ']';
}

}  // namespace quorate::sim::program
