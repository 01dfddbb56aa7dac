// What a process can learn about itself and its machine: two processors, 4 GiB.
#include <sched.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>

#include <cstring>

#include "sim/linux/calls/table.h"

namespace quorate::sim::program {

namespace {

long idly(Call& call, long result) {
  call.is_idle = true;
  return result;
}

long sys_getpid(Call& call) { return idly(call, call.process.pid); }
long sys_getppid(Call& call) { return idly(call, call.process.parent); }
long sys_gettid(Call& call) { return idly(call, call.thread.id); }

long sys_uname(Call& call, Address to) {
  utsname names{"Linux", "", "6.1.0", "#1 SMP quorate", "x86_64", "(none)"};
  call.machine.host_name.copy(names.nodename, sizeof names.nodename - 1);
  return call.put(to, names);
}

long sys_sysinfo(Call& call, Address to) {
  struct sysinfo info;
  std::memset(&info, 0, sizeof info);
  info.uptime = timespec_of(call.clock_ns(CLOCK_BOOTTIME)).tv_sec;
  info.totalram = 4 * kGiB;
  info.freeram = 2 * kGiB;
  info.procs = 1;
  info.mem_unit = 1;
  return call.put(to, info);
}

long sys_getrusage(Call& call, int who, Address to) {
  require(who >= RUSAGE_CHILDREN && who <= RUSAGE_THREAD, EINVAL);
  return call.put(to, rusage{});
}

long sys_times(Call& call, Address to) {
  call.offer(to, tms{});
  return idly(call, call.clock_ns(CLOCK_MONOTONIC) / 10'000'000);
}

// The limits that a program may set, but that nothing enforces.
constexpr std::pair<int, const char*> kIdleLimits[] = {{RLIMIT_AS, "RLIMIT_AS"},
                                                       {RLIMIT_CPU, "RLIMIT_CPU"},
                                                       {RLIMIT_DATA, "RLIMIT_DATA"},
                                                       {RLIMIT_FSIZE, "RLIMIT_FSIZE"},
                                                       {RLIMIT_NPROC, "RLIMIT_NPROC"}};

long sys_prlimit(Call& call, int pid, int resource, Address from, Address old) {
  require(pid == 0 || pid == call.process.pid, ESRCH);
  require(resource >= 0 && resource < RLIM_NLIMITS, EINVAL);
  const Limit before = limit_of(call.process, resource);
  if (from != 0) {
    const auto wanted = call.get<Limit>(from);
    require(wanted.soft <= wanted.hard, EINVAL);
    const bool may_raise =
        resource == RLIMIT_NOFILE && wanted.hard <= call.kernel.settings.most_open_files;
    require(wanted.hard <= before.hard || may_raise, EPERM);
    call.process.limits[resource] = wanted;
    for (const auto& [idle, name] : kIdleLimits)
      if (resource == idle && wanted.soft < before.soft) call.kernel.observer().misses(name);
  }
  return call.offer(old, before);
}
long sys_getrlimit(Call& call, int resource, Address to) {
  return sys_prlimit(call, 0, resource, 0, to);
}
long sys_setrlimit(Call& call, int resource, Address from) {
  return sys_prlimit(call, 0, resource, from, 0);
}

long sys_getrandom(Call& call, Address to, std::size_t size, unsigned flags) {
  require((flags & ~(GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE)) == 0, EINVAL);
  std::string bytes(std::min<std::size_t>(size, 1 << 20), '\0');
  call.kernel.fill_randomly(call.machine, bytes);
  call.write(to, bytes);
  return std::ssize(bytes);
}

// Returns the size of the kernel's copy, which has room for more entries.
long get_auxiliary_vector(const Call& call, Address to) {
  constexpr std::size_t kCopyBytes = 416;
  const Registers& registers = call.thread.registers;
  require(argument_of(registers, 3) == 0 && argument_of(registers, 4) == 0, EINVAL);
  const std::size_t size = argument_of(registers, 2);
  std::string copy = call.process.auxiliary_vector;
  copy.resize(std::min(size, kCopyBytes));
  if (size > 0) call.write(to, copy);
  return kCopyBytes;
}

long sys_prctl(Call& call, int what, Address value) {
  constexpr int kGetAuxv = 0x4155'5856;  // PR_GET_AUXV, since Linux 6.4
  constexpr Address kLastCapability = 40;
  std::array<char, 16> name{};
  switch (what) {
    case PR_SET_NAME:  // the trace keeps the name of the program
      for (call.thread.name = "";
           call.thread.name->size() < name.size() - 1 && call.get<char>(value) != 0;)
        *call.thread.name += call.get<char>(value++);
      return 0;
    case PR_SET_DUMPABLE:
    case PR_SET_TIMERSLACK:
    case PR_SET_THP_DISABLE:
    case PR_SET_NO_NEW_PRIVS:
    case PR_SET_PTRACER:
    case PR_GET_SECUREBITS:
    case PR_GET_NO_NEW_PRIVS:
    case PR_CAP_AMBIENT: return 0;
    case PR_GET_DUMPABLE: return 1;
    case PR_SET_KEEPCAPS: call.process.credentials.keeps_privilege = value != 0; return 0;
    case PR_GET_KEEPCAPS: return call.process.credentials.keeps_privilege ? 1 : 0;
    case PR_CAPBSET_DROP:
    case PR_SET_SECUREBITS: return call.process.credentials.is_privileged ? 0 : -EPERM;
    case PR_GET_NAME:
      call.thread.name.value_or(call.process.name).copy(name.data(), name.size() - 1);
      return call.put(value, name);
    case PR_SET_PDEATHSIG:
      require(value <= kSignals, EINVAL);
      call.process.parent_death_signal = static_cast<int>(value);
      return 0;
    case PR_GET_PDEATHSIG: return call.put(value, call.process.parent_death_signal);
    case PR_SET_CHILD_SUBREAPER: call.process.is_subreaper = value != 0; return 0;
    case PR_GET_CHILD_SUBREAPER: return call.put(value, call.process.is_subreaper ? 1 : 0);
    case PR_CAPBSET_READ:
      return call.process.credentials.is_privileged && value <= kLastCapability ? 1 : -EINVAL;
    case kGetAuxv: return get_auxiliary_vector(call, value);
    case PR_SET_VMA: return -EINVAL;
    default: call.lacks("prctl(" + std::to_string(what) + ')', EINVAL);
  }
}

Thread& thread_of(const Call& call, int id) {
  if (id == 0) return call.thread;
  const auto found = call.machine.threads.find(id);
  require(found != call.machine.threads.end(), ESRCH);
  return found->second;
}

long sys_getpriority(Call& call, int which, int id) {
  require(which >= PRIO_PROCESS && which <= PRIO_USER, EINVAL);
  return 20 - thread_of(call, which == PRIO_PROCESS ? id : 0).nice;
}

long sys_setpriority(Call& call, int which, int id, int nice) {
  require(which >= PRIO_PROCESS && which <= PRIO_USER, EINVAL);
  thread_of(call, which == PRIO_PROCESS ? id : 0).nice = std::clamp(nice, -20, 19);
  return 0;
}

long sys_sched_setaffinity(Call& call, int thread, unsigned size, Address from) {
  const std::uint8_t processors = size == 0 ? 0 : call.get<std::uint8_t>(from) & 0b11;
  require(processors != 0, EINVAL);
  thread_of(call, thread).processors = processors;
  return 0;
}

long sys_sched_getaffinity(Call& call, int thread, unsigned size, Address to) {
  require(size > 0 && size % sizeof(std::uint64_t) == 0, EINVAL);
  call.put(to, std::uint64_t{thread_of(call, thread).processors});
  return idly(call, sizeof(std::uint64_t));
}

// ---- policies of scheduling. Each thread has SCHED_OTHER.

long sys_sched_getscheduler(Call& call, int thread) {
  require(thread >= 0, EINVAL);
  thread_of(call, thread);
  return SCHED_OTHER;
}

long sys_sched_getparam(Call& call, int thread, Address to) {
  sys_sched_getscheduler(call, thread);
  return call.put(to, 0);
}

long sys_sched_rr_get_interval(Call& call, int thread, Address to) {
  constexpr std::int64_t kSliceNs = 4'000'000;  // one tick of a usual kernel
  sys_sched_getscheduler(call, thread);
  return call.put(to, timespec_of(kSliceNs));
}

template <long kOfRealTime>
long priority_of_policy(Call& call, int policy) {
  if (policy == SCHED_FIFO || policy == SCHED_RR) return idly(call, kOfRealTime);
  require(policy == SCHED_OTHER || policy == SCHED_BATCH || policy == SCHED_IDLE ||
              policy == SCHED_DEADLINE,
          EINVAL);
  return 0;
}

long sys_getcpu(Call& call, Address processor, Address node) {
  call.offer(processor, call.thread.processors == 0b10 ? 1 : 0);
  return call.offer(node, 0);
}

}  // namespace

CallRows system_calls() {
  constexpr const char* kNoEffect = "succeeds, and has no effect";
  constexpr const char* kLimits =
      "limits of CPU time, memory, file size and processes are not enforced";
  constexpr const char* kOnlyKept = "the value can be read again, and has no effect";
  return {row<sys_getpid>(SYS_getpid),
          row<sys_getppid>(SYS_getppid),
          row<sys_gettid>(SYS_gettid),
          row<sys_uname>(SYS_uname),
          partial(row<sys_sysinfo>(SYS_sysinfo), "the free memory is constant"),
          partial(row<sys_getrusage>(SYS_getrusage), "all figures are 0"),
          partial(row<sys_times>(SYS_times), "no CPU time is used"),
          with_gaps(row<sys_prlimit>(SYS_prlimit64), kLimits),
          row<sys_getrlimit>(SYS_getrlimit),
          with_gaps(row<sys_setrlimit>(SYS_setrlimit), kLimits),
          row<sys_getrandom>(SYS_getrandom),
          with_gaps(row<sys_prctl>(SYS_prctl), "no seccomp, and none of the rarer options"),
          partial(row<returns<0>>(SYS_personality), kNoEffect),
          row<sys_getcpu>(SYS_getcpu),
          row<sys_sched_getaffinity>(SYS_sched_getaffinity),
          partial(row<sys_sched_setaffinity>(SYS_sched_setaffinity), kOnlyKept),
          row<sys_sched_getparam>(SYS_sched_getparam),
          partial(row<sys_sched_getscheduler>(SYS_sched_setparam), kNoEffect),
          row<sys_sched_getscheduler>(SYS_sched_getscheduler),
          partial(row<sys_sched_getscheduler>(SYS_sched_setscheduler), kNoEffect),
          row<priority_of_policy<1>>(SYS_sched_get_priority_min),
          row<priority_of_policy<99>>(SYS_sched_get_priority_max),
          row<sys_sched_rr_get_interval>(SYS_sched_rr_get_interval),
          row<sys_getpriority>(SYS_getpriority),
          partial(row<sys_setpriority>(SYS_setpriority), kOnlyKept),
          partial(row<returns<0>>(SYS_ioprio_set), kNoEffect),
          row<returns<-ENOSYS>>(SYS_perf_event_open)};
}

}  // namespace quorate::sim::program
