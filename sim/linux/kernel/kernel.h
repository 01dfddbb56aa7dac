// All simulated machines as one value: their processes, files, sockets and future events.
//
// A copy shares the processes' address spaces with the original; snapshot.h makes one that doesn't.
// The system calls (sim/linux/calls) and the scheduler act on this state.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/harness/world/choice.h"
#include "sim/harness/world/digest.h"
#include "sim/harness/world/seen_threads.h"
#include "sim/harness/world/sim_clock.h"
#include "sim/linux/interface/process_ids.h"
#include "sim/linux/kernel/holding.h"
#include "sim/linux/kernel/process.h"
#include "sim/linux/kernel/thread_list.h"

namespace quorate::sim::program {

struct FileLock {
  FileRef file;
  bool is_flock = false;    // locks of flock() never conflict with record locks
  std::uint64_t owner = 0;  // a pid, or a FileNumber + kOfOpenFile
  std::uint64_t begin = 0, end = 0;
  bool is_exclusive = false;

  static constexpr std::uint64_t kOfOpenFile = std::uint64_t{1} << 32;
};

// A segment of System V shared memory.
struct SharedSegment {
  int key = 0;
  int creator = 0;
  bool is_removed = false;
};

// A write to the page cache that spans several pages.
struct LastWrite {
  int pid = 0;
  InodeId file = 0;
  std::uint64_t offset = 0, size = 0;
  Contents before;
  std::uint64_t calls = 0, slices = 0;  // Kernel::calls and Kernel::slices at the time of the write
  FileNumber advanced = 0;              // the open file whose position it has moved, if any
};

// The receiver of a file's SIGIO, and the file's state when it was last looked at.
struct IoNotice {
  int owner = 0;  // a pid, or the negative id of a process group
  std::uint64_t news = 0;
  unsigned events = 0;
};

// How far the processes of a node have got towards serving connections.
enum class Serving : std::uint8_t { nothing, listens, accepts };

struct Machine {
  Party party = 0;
  std::string name;       // in reports
  std::string host_name;  // as uname() gives it
  FileSystem disk;
  std::map<int, Process> processes;
  std::map<int, Thread> threads;
  ThreadList thread_list;
  std::map<FileNumber, OpenFile> files;
  // Something other than descriptors and waiting calls may keep a file open, such as a message.
  bool has_loose_references = false;
  std::map<std::uint64_t, Pipe> pipes;
  std::vector<FileLock> locks;
  std::map<int, FileLock> wanted_locks;  // by thread: the last lock that it has waited for
  bool has_watches = false;              // a program has used inotify or F_NOTIFY
  std::map<FileNumber, IoNotice> io_notices;
  std::map<InodeId, SharedSegment> segments;
  std::uint64_t numbers_given = 0;
  unsigned first_window = 0, end_of_windows = 0;  // the address windows that its processes may use
  int last_pid = 0;
  int pid_offset = 0;        // its process ids begin at kFirstPid + pid_offset
  int skipped_pids = 0;      // by its node's last start, since earlier processes have had them
  bool keeps_pids = false;   // it outlives Kernel::kill_all(), unlike a client's or a container
  int starts = 0;            // how often its node has been started
  bool has_written = false;  // a program has changed the disk since the set-up
  bool has_data = false;     // a program has written more than temporary, pid or .pyc files
  Serving serving = Serving::nothing;  // since the last start of its node
  Serving earlier_serving = Serving::nothing;
  std::optional<LastWrite> last_write;
  std::set<FileNumber> untold_of_disk;  // open files through which syncfs() reports a failed sync
  std::uint64_t lines_printed = 0, bytes_printed = 0;
  std::map<int, std::string> unfinished_assertions;  // by pid

  // The machine's clock shows the kernel's time until `drifts_from`.
  Time drifts_from;
  SimClock drift;
  Time booted_at;                      // on the machine's own clock
  Time busy_until;                     // when its threads last stopped running
  Time next_timer_at = Time::never();  // no signal timer or AIO request is due before this
  bool has_used_network = false;       // it has made a socket that can reach other machines
  bool has_new_socket = false;         // it has made a network socket since this was last cleared
  bool has_dozers = false;      // a thread only sleeps repeatedly: see dozes() in scheduler.cc
  bool has_priorities = false;  // the scheduler has given its threads priorities
  Duration call_time = microseconds(1);
  Holding stall, preemption;
  std::optional<Computing> computing;  // nullopt: computing takes no time
  Time held_until;                     // when the last pause of a thread ends (holding.h)
  std::int64_t computed_us = 0;        // real processor time in the code of its programs
  std::uint64_t draws = 0;
  std::uint64_t switches_drawn = 0;

  const std::vector<Thread*>& all_threads() { return thread_list.of(threads); }
  Time clock_at(Time now) const {
    return drifts_from + (drift.shows(Time() + (now - drifts_from)) - Time());
  }
  // Returns the kernel's time at which the machine's clock shows `shown`.
  Time when(Time shown) const {
    constexpr Duration kTooFar = microseconds(1'000'000'000'000);  // 11 days: SimClock overflows
    if (shown - drifts_from > kTooFar) return Time::never();
    return shown <= drifts_from
               ? shown
               : drifts_from + (drift.when(Time() + (shown - drifts_from)) - Time());
  }
};

// The settings that all machines of a kernel share.
struct MachineSettings {
  std::int64_t epoch_seconds = 1'767'225'600;  // the wall clock at the kernel's time 0
  std::uint64_t memory_bytes = 2 * kGiB;
  std::int64_t most_calls = kMostEvents;  // the limit for all machines together
  // The share of time for which one fault may pause threads at random (holding.h).
  std::int64_t most_held_percent = 100;
  // If set, a pause of a thread that exceeds this counts as a long hold (Thread::has_long_hold).
  std::optional<Duration> longest_short_hold = {};
  // If a command exits with 0 and leaves a descendant, that daemon becomes its main process.
  bool follows_daemons = true;
  // The real processor time for which a thread may compute without waiting (scheduler/runaways.h),
  // and what messages call that limit.
  std::int64_t most_busy_ms = 120'000;
  const char* busy_limit = "the simulator's limit";
  // Any process may raise its hard limit of open files this far. That stands in for the operator
  // or the container engine that would have raised it for a server.
  std::uint64_t most_open_files = 1 << 20;
  // If true, the project's files that are newer than `epoch_seconds` appear to have been modified
  // one second before it. Files ending in .py keep their times.
  bool backdates_files = false;
};

// A CountingLoop (scheduler/scheduler.h) that other processes of the same program need not find
// again. Otherwise each new primary of MongoDB would cost two seconds, and a second attempt at the
// run.
struct SharedLoop {
  std::string program, file;
  std::uint64_t offset = 0;
};

class Kernel {
 public:
  // Required before anything else, and again for a copy.
  void attach(const KernelHooks& hooks);
  Time now() const { return agenda.now; }
  LinkModel& links() const { return *hooks_.links; }
  DiskModel& disks() const { return *hooks_.disks; }
  TimeModel& timing() const { return *hooks_.timing; }
  KernelObserver& observer() const { return *hooks_.observer; }
  KernelTrace& trace() const { return *hooks_.trace; }
  Machine& add_machine(Party party, FileSystem disk);
  std::uint64_t draw(Machine& machine) const {
    return choice.draw(Purpose::program_dice, whom_of(machine.party), machine.draws++);
  }
  void fill_randomly(Machine& machine, std::span<char> bytes) const;

  // ---- files

  // Returns a new open file, which is closed with its last descriptor.
  OpenFile& open(Machine& machine, OpenFile::What what, int flags);
  // Gives the file the lowest free descriptor from `least` on. Throws CallFails.
  int install(Machine& machine, Process& process, OpenFile& file, bool closes_at_exec,
              int least = 0);
  void close(Machine& machine, Process& process, int descriptor);
  // Drops the reference to the file that a message or a blocked call held.
  void release(Machine& machine, FileNumber file);
  // Frees the inode's disk space if it has no name and is not open.
  void release_if_unused(Machine& machine, InodeId id);
  // Wakes the threads that may be waiting for a file lock of `machine`.
  void locks_changed(const Machine& machine);
  // Returns the poll() events for which the file is ready.
  unsigned poll(Machine& machine, const Thread& asking, OpenFile& file);
  // Returns a value that changes whenever epoll has an edge to report for the file.
  std::uint64_t news_of(Machine& machine, const Thread& asking, OpenFile& file);
  // The events that an epoll has to report for that interest, whose file must be open.
  unsigned due_events(Machine& machine, const Thread& asking, FileNumber file,
                      const Epoll::Interest& interest);
  // Appends to a node's standard output, and passes each complete line to the observer.
  void print(Machine& machine, const Process& process, Log& log, std::string_view bytes) const;
  // Appends to kAssertionsFile. Lines are assembled separately for each process.
  void write_assertions(Machine& machine, const Process& process, std::string_view bytes) const;

  // ---- threads and processes. Those that have ended stay in their maps until bury() is called.

  // Wakes up to `most` waiters of the futex, the longest waiting first. Returns their number.
  int wake(Machine& machine, FutexKey key, std::uint32_t bits, int most);
  FutexKey futex_key(const Process& process, Address at) const;
  void release_held_files(Machine& machine, Thread& thread);
  // Cancels the thread's system call, and releases its robust mutexes in the memory of `process`.
  void abandon(Machine& machine, const Process& process, Thread& thread);
  void end_thread(Machine& machine, Thread& thread, int status);
  // `status`: as wait() gives it.
  void end_process(Machine& machine, Process& process, int status);
  static void bury(Machine& machine);
  // Ends all processes of the machine at once; none of them is reported to the observer.
  void kill_all(Machine& machine);
  // Kills the processes of one command, and reports no exit.
  void kill_command(Machine& machine, CommandId command);
  void lose_power(Machine& machine, const PowerLoss& loss);
  // Moves the deadlines that refer to the machine's wall clock, which has just jumped by `step`.
  void follow_wall_clock(Machine& machine, Duration step);

  Agenda agenda;
  Network network;
  std::map<Party, Machine> machines;
  Choice choice;
  Digest digest;
  Mechanics mechanics;
  MachineSettings settings;
  std::uint64_t calls = 0;
  std::uint64_t installed_bytes_read = 0;  // from the host's files, such as scripts and classes
  std::uint64_t work_of_starts = 0;        // in system calls that would take as long
  std::uint64_t slices = 0;                // counts the time slices of all threads
  // The address of each CountingLoop, by the number of the slice that enters it.
  std::map<std::uint64_t, Address> counting_loops;
  std::uint64_t counted_passes = 0;  // the iterations of counting loops so far
  std::vector<SharedLoop> shared_loops;
  std::vector<MadeHold> holds;
  std::vector<HeldThread> named_holds;  // the holds that the report describes; traced runs only
  std::uint64_t missed_holds = 0;  // the holds that faults list, and that have not happened yet
  // If set, collects the paths of the executables and libraries of each process that ends.
  std::optional<std::set<std::string>> code_of_ended;

 private:
  void close_file(Machine& machine, OpenFile& file);
  void unlock(Machine& machine, std::uint64_t owner);
  void tell_parent(Machine& machine, Process& process);
  void end_command(Machine& machine, const Process& process) const;

  KernelHooks hooks_;
};

Limit limit_of(const Process& process, int resource);

}  // namespace quorate::sim::program
