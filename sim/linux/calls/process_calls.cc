// The lives of threads and processes, and futexes.
#include <asm/prctl.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/membarrier.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <climits>

#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/limits.h"
#include "sim/linux/kernel/loader.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/unwinder.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kWaitsPerStrayWake = 256;

// ---- beginnings

Process& copy_process(Call& call, int pid, std::uint64_t flags) {
  Process copy = call.process;
  if ((flags & CLONE_VM) == 0) {
    copy.space = call.space().fork();
    copy.memory = ++call.machine.numbers_given;
  }
  charge_start(call.kernel, copy);
  copy.pid = pid;
  copy.parent = call.process.pid;
  copy.is_main = copy.is_heir = copy.is_dismissed = copy.is_subreaper = false;
  copy.exit_signal = static_cast<int>(flags & CSIGNAL);
  copy.parent_death_signal = 0;
  copy.holds_parent = (flags & CLONE_VFORK) != 0;
  copy.change.reset();
  copy.pending.clear();
  copy.timers.clear();
  copy.aio.clear();
  copy.own_words.clear();
  copy.failed_child.reset();
  for (const Descriptor& descriptor : copy.descriptors)
    if (descriptor.file != 0) ++call.machine.files.at(descriptor.file).descriptors;
  return call.machine.processes[pid] = std::move(copy);
}

long wait_for_vfork(Call& call) {
  const auto pid = static_cast<int>(call.thread.wait.progress);
  const auto child = call.machine.processes.find(pid);
  const bool is_held = child != call.machine.processes.end() && child->second.holds_parent;
  return is_held ? call.wait(Until::news_despite_signal) : pid;
}

// The kernel's `struct clone_args`, as far as its first version goes.
struct CloneArguments {
  std::uint64_t flags = 0;
  Address handle = 0, child_id = 0, parent_id = 0;
  std::uint64_t exit_signal = 0;
  Address stack = 0;
  std::uint64_t stack_size = 0;
  Address tls = 0;
};

// Only the parent gets the pidfd. If it can't, there is no child.
Process& copy_process_with_handle(Call& call, int pid, std::uint64_t flags, Address handle_to) {
  require(call.space().allows(handle_to, sizeof(int), PROT_WRITE), EFAULT);
  const int handle = call.install(ProcessHandle{pid}, O_RDWR | O_CLOEXEC);
  Process& child = copy_process(call, pid, flags);
  call.kernel.close(call.machine, child, handle);
  call.put(handle_to, handle);
  return child;
}

long start_clone(Call& call, const CloneArguments& given) {
  const auto [options, handle, child_id, parent_id, exit_signal, stack, stack_size, tls] = given;
  const std::uint64_t flags = options | exit_signal;
  constexpr std::uint64_t kOfThreads = CLONE_THREAD | CLONE_FS | CLONE_FILES | CLONE_SIGHAND;
  constexpr std::uint64_t kKnown = CSIGNAL | kOfThreads | CLONE_VM | CLONE_VFORK | CLONE_SYSVSEM |
                                   CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                                   CLONE_CHILD_CLEARTID | CLONE_DETACHED | CLONE_PIDFD;
  const bool is_thread = (flags & kOfThreads) != 0, has_handle = (flags & CLONE_PIDFD) != 0;
  require(!has_handle || (flags & (CLONE_THREAD | CLONE_DETACHED)) == 0, EINVAL);
  if ((flags & ~kKnown) != 0 || exit_signal > kSignals ||
      (is_thread && (~flags & (kOfThreads | CLONE_VM)) != 0))
    call.lacks("clone() for anything but a thread, fork() or vfork()", EINVAL);
  check_room_for_thread(call.machine);
  require((flags & CLONE_SETTLS) == 0 || tls < std::uint64_t{1} << 47, EPERM);
  const int id = ++call.machine.last_pid;
  const Process& process = is_thread    ? call.process
                           : has_handle ? copy_process_with_handle(call, id, flags, handle)
                                        : copy_process(call, id, flags);
  Thread& thread = call.machine.threads[id];
  thread.id = id;
  thread.pid = process.pid;
  thread.name = call.thread.name;
  thread.nice = call.thread.nice;
  thread.processors = call.thread.processors;
  thread.blocked = call.thread.blocked;
  thread.registers = call.thread.registers;
  thread.registers.rax = 0;
  if (stack != 0) thread.registers.rsp = stack + stack_size;
  if (!is_thread) {
    thread.signal_stack = call.thread.signal_stack;
    thread.signal_stack_size = call.thread.signal_stack_size;
    thread.interruptions = call.thread.interruptions;
  }
  const std::span id_bytes(reinterpret_cast<const char*>(&id), sizeof id);
  if ((flags & CLONE_SETTLS) != 0) thread.registers.fs = tls;
  if ((flags & CLONE_PARENT_SETTID) != 0) call.space().write(parent_id, id_bytes);
  if ((flags & CLONE_CHILD_SETTID) != 0) process.space->write(child_id, id_bytes);
  if ((flags & CLONE_CHILD_CLEARTID) != 0) thread.cleared_at_exit = child_id;
  call.thread.wait.progress = id;
  return (flags & CLONE_VFORK) != 0 ? wait_for_vfork(call) : id;
}

long sys_clone(Call& call, std::uint64_t flags, Address stack, Address parent_id, Address child_id,
               Address tls) {
  constexpr std::uint64_t kSharePointer = CLONE_PIDFD | CLONE_PARENT_SETTID;
  if (call.thread.wait.has_begun) return wait_for_vfork(call);
  require((flags & kSharePointer) != kSharePointer, EINVAL);
  return start_clone(call, {.flags = flags & ~std::uint64_t{CSIGNAL},
                            .handle = parent_id,
                            .child_id = child_id,
                            .parent_id = parent_id,
                            .exit_signal = flags & CSIGNAL,
                            .stack = stack,
                            .tls = tls});
}

// For a thread, glibc goes on to clone(). So a hold after "clone" means the same with each libc.
long sys_clone3(Call& call, Address at, std::size_t size) {
  if (call.thread.wait.has_begun) return wait_for_vfork(call);
  CloneArguments given;
  if (size < sizeof given ||
      !call.space().read(at, {reinterpret_cast<char*>(&given), sizeof given}) ||
      (given.flags & CLONE_PIDFD) == 0)
    return -ENOSYS;
  require(size <= kPage, E2BIG);
  require((given.flags & CSIGNAL) == 0 && given.exit_signal <= kSignals &&
              (given.stack == 0) == (given.stack_size == 0),
          EINVAL);
  const std::vector<char> later_fields = call.get<char>(at + sizeof given, size - sizeof given);
  if (std::ranges::any_of(later_fields, [](char byte) { return byte != 0; }))
    call.lacks("a chosen pid or cgroup", EINVAL);
  return start_clone(call, given);
}

long sys_fork(Call& call) { return sys_clone(call, SIGCHLD, 0, 0, 0, 0); }
long sys_vfork(Call& call) { return sys_clone(call, CLONE_VM | CLONE_VFORK | SIGCHLD, 0, 0, 0, 0); }

std::vector<std::string> get_words(const Call& call, Address list) {
  constexpr std::size_t kLongestWord = 128 << 10;
  std::vector<std::string> words;
  for (std::size_t bytes = 0; list != 0 && call.get<Address>(list) != 0; list += sizeof(Address)) {
    words.push_back(call.text(call.get<Address>(list), kLongestWord, E2BIG));
    bytes += sizeof(Address) + words.back().size();
    require(bytes <= kMostArgumentBytes, E2BIG);
  }
  return words;
}

long sys_execve(Call& call, Path path, Address words, Address environment) {
  Process &process = call.process, before;
  before.space = process.space;
  before.memory = process.memory;
  const Stack crash = process.is_main && !call.thread.interruptions.empty()
                          ? stack_of(process, call.thread)
                          : Stack();
  const std::string crashed = process.name;
  load(call.kernel, call.machine, process, call.thread,
       {call.text(path), get_words(call, words), get_words(call, environment)});
  // A crash still counts if its handler restarts the program.
  if (crash.signal != 0)
    call.kernel.observer().child_failed(call.machine.party,
                                        {process.command, crash.signal, crashed, crash, true});
  charge_start(call.kernel, process);
  if (call.is_traced())
    call.note("runs " + process.program,
              is_client(call.machine.party) ? Topic::routine : Topic::other);
  for (auto& [id, thread] : call.machine.threads) {
    if (thread.pid != process.pid) continue;
    call.kernel.abandon(call.machine, before, thread);
    if (id != call.thread.id) thread.state = Thread::State::ended;
  }
  for (int descriptor = 0; descriptor < std::ssize(process.descriptors); ++descriptor)
    if (process.descriptors[descriptor].closes_at_exec)
      call.kernel.close(call.machine, process, descriptor);
  for (SignalAction& action : process.actions)
    action = {action.handler == kIgnored ? kIgnored : kByDefault};
  std::erase_if(process.timers, [](const auto& one) { return one.first > Process::kRealTimer; });
  process.aio.clear();
  process.holds_parent = false;
  call.thread.cleared_at_exit = call.thread.signal_stack = call.thread.signal_stack_size = 0;
  call.thread.interruptions.clear();
  call.thread.name.reset();
  process.barriers = 0;
  call.kernel.agenda.stir(call.machine.party);
  return kSetsRegisters;
}

long sys_set_tid_address(Call& call, Address at) {
  call.thread.cleared_at_exit = at;
  return call.thread.id;
}

long sys_set_robust_list(Call& call, Address head, std::size_t size) {
  require(size == sizeof(robust_list_head), EINVAL);
  call.thread.robust_mutexes = head;
  return 0;
}

long sys_arch_prctl(Call& call, int what, Address value) {
  if (what == ARCH_GET_FS) return call.put(value, call.thread.registers.fs);
  if (what == ARCH_SET_GS) call.lacks("arch_prctl(ARCH_SET_GS)", EINVAL);
  require(what == ARCH_SET_FS, EINVAL);
  require(value < std::uint64_t{1} << 47, EPERM);
  call.thread.registers.fs = value;
  return 0;
}

// ---- ends

long sys_exit(Call& call, int code) {
  call.kernel.end_thread(call.machine, call.thread, W_EXITCODE(code & 0xff, 0));
  return kSetsRegisters;
}

long sys_exit_group(Call& call, int code) {
  note_handled_crash(call.process, call.thread);
  // The stack tells apart the exits of a program that says nothing about them.
  if (Process& own = call.process;
      code != 0 && own.is_main && own.crash.signal == 0 && own.command.traits.records_exit_stack) {
    own.crash = stack_of(own, call.thread);
    own.crash.signal = 0;
  }
  call.kernel.end_process(call.machine, call.process, W_EXITCODE(code & 0xff, 0));
  return kSetsRegisters;
}

// `pid` as for waitpid(), `options` as for waitid(). Nothing: there are such children, and none has
// anything to tell.
std::optional<std::pair<int, int>> take_status(Call& call, int pid, int options) {
  bool has_child = false;
  for (auto& [id, child] : call.machine.processes) {
    if (child.parent != call.process.pid || (pid > 0 && id != pid) ||
        (pid <= 0 && pid != -1 && child.group != (pid == 0 ? call.process.group : -pid)))
      continue;
    has_child = true;
    const std::optional<int> status = child.status ? child.status : child.change;
    const int asked_by = child.status ? WEXITED : child.is_stopped ? WSTOPPED : WCONTINUED;
    if (!status || (options & asked_by) == 0) continue;
    const std::pair told(int{id}, *status);
    if ((options & WNOWAIT) != 0) return told;
    child.change.reset();
    if (child.status) call.machine.processes.erase(told.first);
    return told;
  }
  require(has_child, ECHILD);
  call.polls = true;
  return {};
}

long sys_wait4(Call& call, int pid, Address status, int options, Address usage) {
  require((options & ~(WNOHANG | WUNTRACED | WCONTINUED | __WALL | __WCLONE | __WNOTHREAD)) == 0,
          EINVAL);
  const auto told = take_status(call, pid, options | WEXITED);
  if (!told) return (options & WNOHANG) != 0 ? 0 : call.wait(Until::news);
  call.offer(status, told->second);
  call.offer(usage, rusage{});
  return told->first;
}

long sys_waitid(Call& call, int type, int id, Address to, int options, Address usage) {
  constexpr int kByHandle = 3;  // P_PIDFD, which glibc has only since 2.36
  const bool is_handle = type == kByHandle && id >= 0;
  require((type == P_ALL || type == P_PGID || (type == P_PID && id > 0) || is_handle) &&
              (options & (WEXITED | WSTOPPED | WCONTINUED)) != 0,
          EINVAL);
  const int pid = is_handle       ? call.file_as<ProcessHandle>(id, EBADF).pid
                  : type == P_ALL ? -1
                  : type == P_PID ? id
                                  : -id;
  const auto told = take_status(call, pid, options);
  if (!told && (options & WNOHANG) != 0) return call.offer(to, siginfo_t{});
  if (!told)
    return is_handle && (call.file(id).flags & O_NONBLOCK) != 0 ? -EAGAIN : call.wait(Until::news);
  call.offer(to, info_of(signal_of_child(told->first, told->second, SIGCHLD), call.process));
  return call.offer(usage, rusage{});
}

long sys_pidfd_open(Call& call, int pid, int flags) {
  require(pid > 0 && (flags & ~O_NONBLOCK) == 0, EINVAL);
  const auto thread = call.machine.threads.find(pid);
  const bool is_thread =
      thread != call.machine.threads.end() && thread->second.state != Thread::State::ended;
  require(pid == Process::kInit || call.machine.processes.contains(pid),
          is_thread ? EINVAL : ESRCH);
  return call.install(ProcessHandle{pid}, O_RDWR | O_CLOEXEC | flags);
}

// ---- groups and sessions

Process& process_of(Call& call, int pid) {
  const auto found = call.machine.processes.find(pid == 0 ? call.process.pid : pid);
  require(found != call.machine.processes.end(), ESRCH);
  return found->second;
}

long sys_getpgid(Call& call, int pid) { return process_of(call, pid).group; }
long sys_getpgrp(Call& call) { return call.process.group; }
long sys_getsid(Call& call, int pid) { return process_of(call, pid).session; }

long sys_setpgid(Call& call, int pid, int group) {
  require(group >= 0, EINVAL);
  Process& process = process_of(call, pid);
  require(&process == &call.process || process.parent == call.process.pid, ESRCH);
  require(process.session != process.pid, EPERM);
  process.group = group == 0 ? process.pid : group;
  return 0;
}

long sys_setsid(Call& call) {
  require(call.process.group != call.process.pid, EPERM);
  return call.process.session = call.process.group = call.process.pid;
}

// ---- futexes

long wait_on_futex(Call& call, Address at, int expected, std::uint32_t bits, Time deadline) {
  Wait& wait = call.thread.wait;
  if (wait.has_begun && wait.futex == FutexKey()) return 0;
  if (!wait.has_begun) {
    if (call.get<int>(at) != expected) return -EAGAIN;
    wait.futex = call.kernel.futex_key(call.process, at);
    wait.futex_bits = bits;
    wait.progress = ++call.machine.numbers_given;  // its place in the queue
    // On Linux that is a late wake-up for an earlier user of the address, which futex(2) warns of.
    if (call.kernel.choice.below(kWaitsPerStrayWake, Purpose::program_wakes,
                                 whom_of(call.machine.party), wait.progress) == 0)
      return 0;
  }
  return call.wait(deadline == Time::never() ? Until::wake : Until::signal, deadline, -ETIMEDOUT);
}

long requeue(Call& call, FutexKey from, int most_woken, int most_moved, FutexKey to) {
  require(most_woken >= 0 && most_moved >= 0, EINVAL);
  long count = call.kernel.wake(call.machine, from, UINT32_MAX, most_woken);
  for (auto& [id, thread] : call.machine.threads)
    if (thread.wait.futex == from && most_moved-- > 0) {
      thread.wait.futex = to;
      ++count;
    }
  return count;
}

// Threads have no priorities here, so there are none to inherit.
long lock_futex(Call& call, Address at, Time deadline, bool waits) {
  const auto word = call.get<std::uint32_t>(at);
  const auto owner = static_cast<int>(word & FUTEX_TID_MASK);
  Wait& wait = call.thread.wait;
  require(owner != call.thread.id, EDEADLK);
  if (owner == 0)
    return call.put<std::uint32_t>(at,
                                   word | call.thread.id | (wait.has_begun ? FUTEX_WAITERS : 0));
  if (!waits) return -EAGAIN;
  call.put(at, word | FUTEX_WAITERS);
  wait.futex = call.kernel.futex_key(call.process, at);
  wait.futex_bits = UINT32_MAX;
  return call.wait(Until::deadline, deadline, -ETIMEDOUT);
}

long unlock_futex(Call& call, Address at) {
  require((call.get<int>(at) & FUTEX_TID_MASK) == call.thread.id, EPERM);
  call.kernel.wake(call.machine, call.kernel.futex_key(call.process, at), UINT32_MAX, INT_MAX);
  return call.put(at, 0);
}

long sys_futex(Call& call, Address at, int operation, int value, Address timeout, Address other,
               std::uint32_t bits) {
  require(at % sizeof(int) == 0, EINVAL);
  const int clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  const auto key = [&](Address of) { return call.kernel.futex_key(call.process, of); };
  switch (operation & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: return wait_on_futex(call, at, value, UINT32_MAX, call.after(timeout));
    case FUTEX_WAIT_BITSET:
      require(bits != 0, EINVAL);
      return wait_on_futex(call, at, value, bits, call.when(clock, timeout));
    case FUTEX_WAKE: bits = UINT32_MAX; [[fallthrough]];
    case FUTEX_WAKE_BITSET:
      require(bits != 0, EINVAL);
      return call.kernel.wake(call.machine, key(at), bits, std::max(value, 1));
    case FUTEX_CMP_REQUEUE:
      if (call.get<std::uint32_t>(at) != bits) return -EAGAIN;
      [[fallthrough]];
    case FUTEX_REQUEUE: return requeue(call, key(at), value, static_cast<int>(timeout), key(other));
    case FUTEX_LOCK_PI: return lock_futex(call, at, call.when(CLOCK_REALTIME, timeout), true);
    case FUTEX_TRYLOCK_PI: return lock_futex(call, at, {}, false);
    case FUTEX_UNLOCK_PI: return unlock_futex(call, at);
    default: call.lacks("futex(" + std::to_string(operation & FUTEX_CMD_MASK) + ')', ENOSYS);
  }
}

// One thread runs at a time, so its stores are in order already.
long sys_membarrier(Call& call, int command, unsigned flags) {
  constexpr int kOffered = 0x7f;  // up to those that also synchronize the cores
  constexpr int kPrivate =
      MEMBARRIER_CMD_PRIVATE_EXPEDITED | MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE;
  require(flags == 0 && (command & ~kOffered) == 0 && (command & (command - 1)) == 0, EINVAL);
  // The next bit is the command that registers for it.
  require((command & kPrivate) == 0 || (call.process.barriers & command << 1) != 0, EPERM);
  call.process.barriers |= command;
  return command == MEMBARRIER_CMD_QUERY ? kOffered : 0;
}

long sys_sched_yield(Call& call) {
  call.polls = call.yields = true;
  return 0;
}

}  // namespace

CallRows process_calls() {
  return {
      with_gaps(row<sys_clone>(SYS_clone), "only threads, fork() and vfork(); no namespaces"),
      row<sys_fork>(SYS_fork),
      row<sys_vfork>(SYS_vfork),
      row<sys_execve>(SYS_execve),
      row<sys_set_tid_address>(SYS_set_tid_address),
      with_gaps(row<sys_arch_prctl>(SYS_arch_prctl), "no ARCH_SET_GS"),
      row<sys_exit>(SYS_exit),
      row<sys_exit_group>(SYS_exit_group),
      row<sys_wait4>(SYS_wait4),
      row<sys_waitid>(SYS_waitid),
      row<sys_getpgid>(SYS_getpgid),
      row<sys_getpgrp>(SYS_getpgrp),
      row<sys_getsid>(SYS_getsid),
      row<sys_setpgid>(SYS_setpgid),
      row<sys_setsid>(SYS_setsid),
      with_gaps(row<sys_futex>(SYS_futex),
                "no FUTEX_WAKE_OP or FUTEX_LOCK_PI2, and no requeuing with priority inheritance"),
      row<sys_membarrier>(SYS_membarrier),
      row<sys_sched_yield>(SYS_sched_yield),
      row<sys_set_robust_list>(SYS_set_robust_list),
      row<sys_pidfd_open>(SYS_pidfd_open),
      partial(row<sys_clone3>(SYS_clone3), "fails with ENOSYS, unless it is to make a pidfd"),
      row<returns<-ENOSYS>>(SYS_rseq)};
}

}  // namespace quorate::sim::program
