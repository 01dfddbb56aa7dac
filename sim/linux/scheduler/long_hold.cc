#include "sim/linux/scheduler/long_hold.h"

#include <sys/syscall.h>

#include "sim/linux/scheduler/runtimes.h"

namespace quorate::sim::program {

namespace {

// By LongHoldAim::Kind. A test that depends on time has a timer, and a runtime that starts has
// none, so the first two kinds are few and seldom wasted.
constexpr LongHoldAim::Weights kSharesOfKinds{30, 30, 25, 15};

constexpr std::int64_t kWeightOfNewPlace = 1024;
// A place weighs as much again once it has not been passed for this long.
constexpr Duration kPlaceIsNewAfter = milliseconds(100);
// A shorter sleep is mostly one of a loop that polls, and weighs less.
constexpr Duration kWeightySleep = milliseconds(10);
// An interpreter makes thousands of the calls in is_of_loading() before the test begins.
constexpr std::int64_t kWeightOfLoading = kWeightOfNewPlace / 64;

constexpr Address kSmallStackBytes = 8192;  // of a goroutine

bool is_of_loading(long call) {
  constexpr long kCalls[] = {
      SYS_openat,     SYS_read,         SYS_pread64,       SYS_close,    SYS_lseek,   SYS_fstat,
      SYS_newfstatat, SYS_statx,        SYS_getdents64,    SYS_readlink, SYS_access,  SYS_ioctl,
      SYS_fcntl,      SYS_mmap,         SYS_mprotect,      SYS_munmap,   SYS_madvise, SYS_brk,
      SYS_getcwd,     SYS_rt_sigaction, SYS_rt_sigprocmask};
  return std::ranges::contains(kCalls, call);
}

// On a socket. A timer for the answer mostly follows, and no call shows that of an event loop
// before it is too late for a hold.
bool has_sent(Machine& machine, const Thread& thread, const FinishedCall& call) {
  constexpr long kCalls[] = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg};
  const auto& descriptors = machine.processes.at(thread.pid).descriptors;
  const auto descriptor = static_cast<std::uint32_t>(thread.registers.rdi);
  if (call.result <= 0 || !std::ranges::contains(kCalls, call.number) ||
      descriptor >= descriptors.size())
    return false;
  const auto file = machine.files.find(descriptors[descriptor].file);
  return file != machine.files.end() && file->second.as<SocketEnd>() != nullptr;
}

}  // namespace

LongHoldAim aim_long_hold(const Choice& choice, const LongHoldAim::Weights& whole,
                          Duration length) {
  const auto below = [&choice](std::int64_t bound, std::uint64_t nth) {
    return choice.in(Range{0, bound - 1}, Purpose::program_test, 2, nth);
  };
  const auto share = [&whole](int kind) { return whole[kind] > 0 ? kSharesOfKinds[kind] : 0; };
  std::int64_t shares = 0;
  for (int kind = 0; kind < LongHoldAim::kKinds; ++kind) shares += share(kind);
  if (shares == 0) return {};
  int kind = 0;
  for (std::int64_t drawn = below(shares, 0); (drawn -= share(kind)) >= 0;) ++kind;
  std::int64_t weight = below(whole[kind], 1);
  // A runtime's start has points of these kinds, too, and they come first.
  if (kind >= LongHoldAim::kWakeUp) weight = std::max(weight, below(whole[kind], 2));
  return {.kind = static_cast<LongHoldAim::Kind>(kind), .weight = weight, .length = length};
}

bool LongHoldPoint::is_of_runtime(const Thread& thread, bool has_waited) {
  if (has_runtime_name(thread)) return true;
  auto known = aim_.has_runtime_stack.find(thread.id);
  if (known != aim_.has_runtime_stack.end()) return known->second;
  return has_waited && (aim_.has_runtime_stack[thread.id] =
                            has_runtime_stack(machine_.processes.at(thread.pid), thread));
}

bool LongHoldPoint::is_beside_timer() {
  return std::ranges::any_of(machine_.all_threads(), [this](const Thread* other) {
    return other->state == Thread::State::waits && other->wait.deadline <= now_ + longest_ &&
           !is_of_runtime(*other, /*has_waited=*/true);
  });
}

// An event loop has found work, and its timeout shows that one of its timers is about to run out.
bool LongHoldPoint::has_own_timer(const FinishedCall& call) const {
  const bool is_epoll = call.number == SYS_epoll_wait || call.number == SYS_epoll_pwait;
  if ((!is_epoll && call.number != SYS_poll) || call.result <= 0) return false;
  const auto timeout_ms =
      static_cast<int>(is_epoll ? thread_.registers.r10 : thread_.registers.rdx);
  return timeout_ms > 0 && milliseconds(timeout_ms) <= longest_;
}

bool LongHoldPoint::pass(LongHoldAim::Kind kind, std::uint64_t place, std::int64_t weight) {
  auto& [count, last] = aim_.visits[mix(place) + kind];
  const Duration since = std::min(now_ - std::exchange(last, now_), kPlaceIsNewAfter);
  aim_.met[kind] += std::max(weight / ++count, weight * since.us() / kPlaceIsNewAfter.us());
  return kind == aim_.kind && aim_.met[kind] > aim_.weight;
}

// Nothing tells yet what the thread will do, so each is a place of its own.
bool LongHoldPoint::at_start() {
  return machine_.threads.size() > 1 && pass(LongHoldAim::kWakeUp, thread_.id, kWeightOfNewPlace);
}

bool LongHoldPoint::after(const FinishedCall& call) {
  const bool has_waited = call.waited > Duration();
  if (is_of_runtime(thread_, has_waited)) return false;
  const std::uint64_t place =
      mix(thread_.registers.rip + call.number) + thread_.registers.rsp % kStackAlignment;
  const std::int64_t weight_of_sleep =
      kWeightOfNewPlace * std::min(call.waited, kWeightySleep).us() / kWeightySleep.us();
  // Linux often gives the processor to the woken thread.
  const bool has_woken = call.number == SYS_futex && call.result > 0;
  const bool is_loading = thread_.id == thread_.pid && !has_waited && is_of_loading(call.number);
  return (call.ends_sleep() && pass(LongHoldAim::kEndOfSleep, place, weight_of_sleep)) ||
         ((is_beside_timer() || has_own_timer(call) || has_sent(machine_, thread_, call)) &&
          pass(LongHoldAim::kBesideTimer, place, kWeightOfNewPlace)) ||
         (((has_waited && !call.has_timed_out) || has_woken) &&
          pass(LongHoldAim::kWakeUp, place, kWeightOfNewPlace)) ||
         pass(LongHoldAim::kAnywhere, place, is_loading ? kWeightOfLoading : kWeightOfNewPlace);
}

bool LongHoldPoint::at_instruction() {
  if (is_of_runtime(thread_, /*has_waited=*/false)) return false;
  const Address place = thread_.registers.rip;
  // With its stack as the place, each thread or goroutine weighs most at its first instructions.
  const Address stack = thread_.registers.rsp / kSmallStackBytes;
  return (is_beside_timer() && pass(LongHoldAim::kBesideTimer, place, kWeightOfNewPlace)) ||
         pass(LongHoldAim::kWakeUp, stack, kWeightOfNewPlace) ||
         pass(LongHoldAim::kAnywhere, place, kWeightOfNewPlace);
}

}  // namespace quorate::sim::program
