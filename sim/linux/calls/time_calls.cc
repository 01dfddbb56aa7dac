// Clocks, sleeps and timers. Time has a resolution of one microsecond.
#include <fcntl.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <ctime>

#include "sim/linux/calls/table.h"
#include "sim/linux/calls/timers.h"
#include "sim/linux/kernel/signals.h"

namespace quorate::sim::program {

namespace {

// ---- clocks

long sys_clock_gettime(Call& call, int clock, Address to) {
  return call.put(to, timespec_of(call.clock_ns(clock)));
}

long sys_clock_getres(Call& call, int clock, Address to) {
  call.clock_ns(clock);
  return call.offer(to, timespec_of(1));
}

long sys_gettimeofday(Call& call, Address to, Address zone) {
  const timespec shown = timespec_of(call.clock_ns(CLOCK_REALTIME));
  call.offer(zone, std::uint64_t{0});
  return call.offer(to, timeval{shown.tv_sec, shown.tv_nsec / 1000});
}

long sys_time(Call& call, Address to) {
  const long seconds = timespec_of(call.clock_ns(CLOCK_REALTIME)).tv_sec;
  call.offer(to, seconds);
  call.is_idle = true;
  return seconds;
}

// ---- sleeps

long sys_clock_nanosleep(Call& call, int clock, int flags, Address time, Address left) {
  require(time != 0, EFAULT);
  call.clock_ns(clock);
  const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
  const long result =
      call.wait(Until::signal, is_absolute ? call.when(clock, time) : call.after(time));
  if (result == -EINTR && !is_absolute)
    call.offer(left, timespec_of(1000 * call.left_until(call.thread.wait.deadline).us()));
  return result;
}
long sys_nanosleep(Call& call, Address time, Address left) {
  return sys_clock_nanosleep(call, CLOCK_MONOTONIC, 0, time, left);
}

// ---- timers of every sort

itimerspec state_of(const Call& call, Timer timer) {
  timer.take_expirations(call.now());
  return {timespec_of(1000 * timer.interval.us()),
          timespec_of(1000 * call.left_until(timer.expires_at).us())};
}

void set_timer(Call& call, Timer& timer, const itimerspec& wanted, bool is_absolute) {
  const Duration value = call.duration_of(wanted.it_value);
  const std::int64_t from_us = is_absolute ? call.clock_ns(timer.clock) / 1000 : 0;
  timer.interval = call.duration_of(wanted.it_interval);
  timer.follows_wall_clock = is_absolute && is_wall_clock(timer.clock);
  timer.expires_at =
      value == Duration()
          ? Time::never()
          : call.after(microseconds(std::max<std::int64_t>(value.us() - from_us, 0)));
}

long sys_timerfd_create(Call& call, int clock, int flags) {
  require((flags & ~(TFD_CLOEXEC | TFD_NONBLOCK)) == 0 &&
              (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME),
          EINVAL);
  return call.install(Timer{.clock = clock}, O_RDWR | flags);
}

long sys_timerfd_gettime(Call& call, int descriptor, Address to) {
  return call.put(to, state_of(call, call.file_as<Timer>(descriptor, EINVAL)));
}

long sys_timerfd_settime(Call& call, int descriptor, int flags, Address from, Address old) {
  const auto wanted = call.get<itimerspec>(from);
  Timer& timer = call.file_as<Timer>(descriptor, EINVAL);
  if ((flags & TFD_TIMER_CANCEL_ON_SET) != 0)
    call.kernel.observer().misses("TFD_TIMER_CANCEL_ON_SET");
  call.offer(old, state_of(call, timer));
  set_timer(call, timer, wanted, (flags & TFD_TIMER_ABSTIME) != 0);
  call.kernel.agenda.add(timer.expires_at, Due::Kind::news, call.machine.party);
  return 0;
}

// Returns its former state.
itimerspec set_signal_timer(Call& call, SignalTimer& timer, const itimerspec& wanted,
                            bool is_absolute) {
  const itimerspec before = state_of(call, timer);
  set_timer(call, timer, wanted, is_absolute);
  call.machine.next_timer_at = std::min(call.machine.next_timer_at, timer.expires_at);
  return before;
}

SignalTimer& real_timer(Call& call) {
  SignalTimer& timer = call.process.timers[Process::kRealTimer];
  timer.signal = {SIGALRM, SI_KERNEL};
  return timer;
}

long sys_alarm(Call& call, unsigned seconds) {
  const timespec left =
      set_signal_timer(call, real_timer(call), {{}, {seconds, 0}}, false).it_value;
  const bool rounds_up = left.tv_nsec >= 500'000'000 || (left.tv_sec == 0 && left.tv_nsec > 0);
  return left.tv_sec + (rounds_up ? 1 : 0);
}

itimerval in_microseconds(const itimerspec& state) {
  return {{state.it_interval.tv_sec, state.it_interval.tv_nsec / 1000},
          {state.it_value.tv_sec, state.it_value.tv_nsec / 1000}};
}

// ---- timers of processor time. As Linux does, they sample whether the process is computing.

constexpr Duration kSampleTime = milliseconds(1);

void plan_sample(const Kernel& kernel, Machine& machine, SignalTimer& timer) {
  if (timer.left == Duration()) return;
  timer.expires_at = kernel.now() + std::min(timer.left, kSampleTime);
  machine.next_timer_at = std::min(machine.next_timer_at, timer.expires_at);
}

// Returns whether the timer has expired. That of an idle process rests, or it would keep the
// machine busy for ever.
bool take_sample(const Kernel& kernel, Machine& machine, Process& process, SignalTimer& timer) {
  if (kernel.now() < timer.expires_at) return false;
  timer.expires_at = Time::never();
  const auto computes = [&](const Thread* thread) {
    return thread->pid == process.pid && thread->state != Thread::State::waits &&
           thread->state != Thread::State::ended;
  };
  if (std::ranges::none_of(machine.all_threads(), computes)) {
    process.has_resting_timers = true;
    return false;
  }
  timer.left = microseconds(std::max<std::int64_t>(timer.left.us() - kSampleTime.us(), 0));
  const bool has_expired = timer.left == Duration();
  if (has_expired) timer.left = timer.interval;
  plan_sample(kernel, machine, timer);
  return has_expired;
}

// ---- setitimer() and timer_create()

long sys_getitimer(Call& call, int which, Address to) {
  require(which >= ITIMER_REAL && which <= ITIMER_PROF, EINVAL);
  if (which == ITIMER_REAL) return call.put(to, in_microseconds(state_of(call, real_timer(call))));
  const SignalTimer& timer = call.process.timers[Process::kRealTimer - which];
  return call.put(to, in_microseconds({timespec_of(1000 * timer.interval.us()),
                                       timespec_of(1000 * timer.left.us())}));
}

long sys_setitimer(Call& call, int which, Address from, Address old) {
  const auto [interval, value] = from == 0 ? itimerval{} : call.get<itimerval>(from);
  require(which >= ITIMER_REAL && which <= ITIMER_PROF &&
              static_cast<std::uint64_t>(interval.tv_usec | value.tv_usec) < 1U << 20,
          EINVAL);
  if (old != 0) sys_getitimer(call, which, old);
  const itimerspec wanted{{interval.tv_sec, 1000 * interval.tv_usec},
                          {value.tv_sec, 1000 * value.tv_usec}};
  if (which == ITIMER_REAL) {
    set_signal_timer(call, real_timer(call), wanted, false);
    return 0;
  }
  const SignalTimer timer{{.interval = call.duration_of(wanted.it_interval)},
                          {which == ITIMER_PROF ? SIGPROF : SIGVTALRM, SI_KERNEL},
                          0,
                          call.duration_of(wanted.it_value)};
  plan_sample(call.kernel, call.machine, call.process.timers[Process::kRealTimer - which] = timer);
  return 0;
}

long sys_timer_create(Call& call, int clock, Address event, Address to) {
  struct Event {  // the beginning of struct sigevent
    std::uint64_t value;
    int signal, how, thread;
  };
  call.clock_ns(clock);
  int id = 0;
  while (call.process.timers.contains(id)) ++id;
  const Event wanted = event == 0 ? Event{static_cast<std::uint64_t>(id), SIGALRM, SIGEV_SIGNAL, 0}
                                  : call.get<Event>(event);
  require(wanted.how == SIGEV_NONE || (wanted.signal >= 1 && wanted.signal <= kSignals), EINVAL);
  call.put(to, id);
  call.process.timers[id] = {
      {.clock = clock},
      {wanted.how == SIGEV_NONE ? 0 : wanted.signal, SI_TIMER, id, wanted.value},
      wanted.how == SIGEV_THREAD_ID ? wanted.thread : 0};
  return 0;
}

SignalTimer& timer_of(Call& call, int id) {
  require(id >= 0 && call.process.timers.contains(id), EINVAL);
  return call.process.timers[id];
}

long sys_timer_settime(Call& call, int id, int flags, Address from, Address old) {
  return call.offer(old, set_signal_timer(call, timer_of(call, id), call.get<itimerspec>(from),
                                          (flags & TIMER_ABSTIME) != 0));
}
long sys_timer_gettime(Call& call, int id, Address to) {
  return call.put(to, state_of(call, timer_of(call, id)));
}
long sys_timer_getoverrun(Call& call, int id) {
  timer_of(call, id);
  return 0;
}
long sys_timer_delete(Call& call, int id) {
  timer_of(call, id);
  call.process.timers.erase(id);
  return 0;
}

}  // namespace

Time fire_due_timers(Kernel& kernel, Machine& machine, Process& process) {
  Time next = Time::never();
  std::vector<SignalTimer> fired;  // a signal may end the process, and its timers with it
  for (auto& [id, timer] : process.timers) {
    const bool has_expired = id < Process::kRealTimer ? take_sample(kernel, machine, process, timer)
                                                      : timer.take_expirations(kernel.now()) > 0;
    if (has_expired && timer.signal.number != 0) fired.push_back(timer);
    next = std::min(next, timer.expires_at);
  }
  for (const SignalTimer& timer : fired) {
    const auto thread = machine.threads.find(timer.thread);
    Thread* const to = thread == machine.threads.end() ? nullptr : &thread->second;
    const std::vector<Signal>& pending = to != nullptr ? to->pending : process.pending;
    if (!std::ranges::contains(pending, timer.signal.number, &Signal::number))
      send_signal(kernel, machine, process, timer.signal, to);
  }
  return next;
}

void wake_resting_timers(const Kernel& kernel, Machine& machine, Process& process) {
  process.has_resting_timers = false;
  for (auto& [id, timer] : process.timers)
    if (timer.expires_at == Time::never()) plan_sample(kernel, machine, timer);
}

CallRows time_calls() {
  return {row<sys_clock_gettime>(SYS_clock_gettime),
          row<sys_clock_getres>(SYS_clock_getres),
          row<sys_gettimeofday>(SYS_gettimeofday),
          row<sys_time>(SYS_time),
          row<sys_nanosleep>(SYS_nanosleep),
          row<sys_clock_nanosleep>(SYS_clock_nanosleep),
          row<sys_timerfd_create>(SYS_timerfd_create),
          row<sys_timerfd_gettime>(SYS_timerfd_gettime),
          with_gaps(row<sys_timerfd_settime>(SYS_timerfd_settime),
                    "TFD_TIMER_CANCEL_ON_SET has no effect"),
          row<sys_alarm>(SYS_alarm),
          row<sys_getitimer>(SYS_getitimer),
          partial(row<sys_setitimer>(SYS_setitimer),
                  "CPU time is the time in which a thread of the process does not wait"),
          row<sys_timer_create>(SYS_timer_create),
          row<sys_timer_settime>(SYS_timer_settime),
          row<sys_timer_gettime>(SYS_timer_gettime),
          partial(row<sys_timer_getoverrun>(SYS_timer_getoverrun), "always 0"),
          row<sys_timer_delete>(SYS_timer_delete),
          row<returns<-EPERM>>(SYS_clock_settime),
          row<returns<-EPERM>>(SYS_settimeofday)};
}

}  // namespace quorate::sim::program
