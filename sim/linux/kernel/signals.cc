#include "sim/linux/kernel/signals.h"

#include <sys/resource.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>

#include "sim/linux/kernel/unwinder.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr SignalSet kHarmless = only(SIGCHLD) | only(SIGURG) | only(SIGWINCH) | only(SIGCONT);
constexpr SignalSet kStopping = only(SIGSTOP) | only(SIGTSTP) | only(SIGTTIN) | only(SIGTTOU);
constexpr SignalSet kOfFaults = only(SIGSEGV) | only(SIGBUS) | only(SIGILL) | only(SIGFPE);
constexpr SignalSet kOfCrashes = kOfFaults | only(SIGABRT) | only(SIGTRAP);
constexpr int kFirstQueued = 32;  // lower ones are pending at most once
constexpr std::size_t kMostQueued = 4096;

// What a handler finds on its stack: the kernel's `struct rt_sigframe`.
struct Frame {
  Address restorer = 0;
  std::uint64_t context_flags = 0;  // ucontext_t begins here
  Address link = 0;
  Address stack = 0;
  std::uint64_t stack_flags = 0, stack_size = 0;
  GeneralRegisters registers;
  std::array<std::uint64_t, 5> segments_and_trap{};
  Address floating_point = 0;
  std::array<std::uint64_t, 8> reserved{};
  SignalSet blocked = 0;
  siginfo_t info{};
  std::array<char, 512> floating_point_copy{};  // for readers; what counts is Thread's own copy
};

std::span<char> bytes_of(Frame& frame) { return {reinterpret_cast<char*>(&frame), sizeof frame}; }

bool is_on_signal_stack(const Thread& thread, Address at) {
  return at - thread.signal_stack < thread.signal_stack_size;
}

// False: there is no room on the stack.
bool enter_handler(Process& process, Thread& thread, const Signal& signal) {
  constexpr std::uint64_t kRedZone = 128;
  SignalAction& action = process.actions[signal.number];
  Registers& registers = thread.registers;
  const bool switches = (action.flags & SA_ONSTACK) != 0 && thread.signal_stack_size > 0 &&
                        !is_on_signal_stack(thread, registers.rsp);
  const Address top =
      switches ? thread.signal_stack + thread.signal_stack_size : registers.rsp - kRedZone;
  const Address at = (top - sizeof(Frame)) / 16 * 16 - 8;
  Frame frame{.restorer = action.restorer,
              .stack = thread.signal_stack,
              .stack_flags = thread.signal_stack_size == 0 ? unsigned{SS_DISABLE} : 0U,
              .stack_size = thread.signal_stack_size,
              .registers = registers,
              .floating_point = at + offsetof(Frame, floating_point_copy),
              .blocked = std::exchange(thread.blocked_after_call, {}).value_or(thread.blocked),
              .info = info_of(signal, process)};
  if (!process.space->write(at, bytes_of(frame))) return false;
  // A handler that has left by longjmp() never returns.
  std::erase_if(thread.interruptions, [at](const auto& earlier) { return earlier.frame == at; });
  thread.interruptions.push_back({at, std::exchange(registers.vectors, {})});
  registers.rdi = signal.number;
  registers.rsi = at + offsetof(Frame, info);
  registers.rdx = at + offsetof(Frame, context_flags);
  registers.rax = 0;
  registers.rsp = at;
  registers.rip = action.handler;
  registers.flags = GeneralRegisters().flags;
  thread.blocked |= action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : only(signal.number));
  if ((action.flags & SA_RESETHAND) != 0) action.handler = kByDefault;
  return true;
}

void crash(Kernel& kernel, Machine& machine, const Thread& thread, int signal) {
  Process& process = machine.processes.at(thread.pid);
  if ((only(signal) & (kOfCrashes | only(SIGPIPE))) != 0 && process.crash.signal == 0) {
    process.crash = stack_of(process, thread);
    // A handler that has restored the default action does not mean to go on.
    for (const auto& [id, other] : machine.threads)
      if (other.pid == process.pid && !other.interruptions.empty() && process.crash.signal == 0 &&
          process.actions[signal].handler == kByDefault)
        if (Stack stack = stack_of(process, other); stack.signal == signal)
          process.crash = std::move(stack);
    if (process.crash.signal == 0) process.crash.signal = signal;
  }
  kernel.end_process(machine, process, signal);
}

// Whether Linux would have let the first thread's stack grow to that address.
bool is_room_for_stack(const Process& process, const Thread& thread, Address at) {
  constexpr std::uint64_t kBelowPointer = 64 << 10;  // that a function touches before it moves rsp
  const Address lowest = process.space->window().stack(), top = lowest + Window::kStackSize;
  return thread.id == process.pid && at < lowest && lowest - at < kGiB &&
         at + kBelowPointer >= thread.registers.rsp &&
         top - at <= limit_of(process, RLIMIT_STACK).soft;
}

// `signal`: one that stops it, or SIGCONT.
void stop_or_continue(Kernel& kernel, Machine& machine, Process& process, int signal) {
  constexpr int kContinued = 0xffff;
  const bool stops = signal != SIGCONT;
  if (std::exchange(process.is_stopped, stops) == stops) return;
  process.change = stops ? W_STOPCODE(signal) : kContinued;
  for (auto& [id, thread] : machine.threads)
    if (thread.pid == process.pid) interrupt_by_stop(thread);
  kernel.agenda.stir(machine.party);
  const auto parent = machine.processes.find(process.parent);
  if (parent != machine.processes.end() &&
      (parent->second.actions[SIGCHLD].flags & SA_NOCLDSTOP) == 0)
    send_signal(kernel, machine, parent->second,
                signal_of_child(process.pid, *process.change, SIGCHLD));
}

bool is_dismissal(const Machine& machine, const Process& process, const Signal& signal) {
  if (signal.code != SI_USER || (signal.number != SIGTERM && signal.number != SIGKILL))
    return false;
  const auto sender = machine.processes.find(signal.sender);
  return sender != machine.processes.end() && sender->second.is_main && !process.is_main &&
         sender->second.command == process.command;
}

bool are_on_one_stack(const Space& space, const Thread& thread, Address one, Address other) {
  return space.region_at(one) == space.region_at(other) &&
         is_on_signal_stack(thread, one) == is_on_signal_stack(thread, other);
}

}  // namespace

bool is_ignored(const Process& process, int signal) {
  const Address handler = process.actions[signal].handler;
  return handler == kIgnored || (handler == kByDefault && (only(signal) & kHarmless) != 0);
}

void send_signal(Kernel& kernel, Machine& machine, Process& process, const Signal& signal,
                 Thread* thread) {
  if (process.status) return;
  if (is_dismissal(machine, process, signal)) process.is_dismissed = true;
  if (signal.number == SIGKILL) return kernel.end_process(machine, process, SIGKILL);
  if (signal.number == SIGCONT) stop_or_continue(kernel, machine, process, SIGCONT);
  Thread* taker = nullptr;
  for (auto& [id, one] : machine.threads)
    if (taker == nullptr && one.pid == process.pid && one.state != Thread::State::ended &&
        (thread == nullptr || &one == thread) && (one.blocked & only(signal.number)) == 0)
      taker = &one;
  kernel.agenda.stir(machine.party);
  if (taker != nullptr && is_ignored(process, signal.number)) return;
  if (taker != nullptr && (only(signal.number) & kStopping) != 0 &&
      process.actions[signal.number].handler == kByDefault)
    return stop_or_continue(kernel, machine, process, signal.number);
  std::vector<Signal>& pending = thread != nullptr ? thread->pending : process.pending;
  const auto count =
      static_cast<std::size_t>(std::ranges::count(pending, signal.number, &Signal::number));
  if (count < (signal.number < kFirstQueued ? 1 : kMostQueued))
    pending.push_back(signal);
  else if (signal.number >= kFirstQueued)
    kernel.observer().exceeds("more than " + reports::grouped(kMostQueued) + " queued signals");
  ++machine.numbers_given;
  if (taker != nullptr && taker->state == Thread::State::waits) taker->state = Thread::State::calls;
}

void send_fault(Kernel& kernel, Machine& machine, Thread& thread, const Signal& signal) {
  Process& process = machine.processes.at(thread.pid);
  if (signal.number == SIGSEGV && is_room_for_stack(process, thread, signal.value))
    kernel.observer().crashes_at("a stack of more than " +
                                 std::to_string(Window::kStackSize >> 20) + " MiB");
  if ((thread.blocked & only(signal.number)) != 0 ||
      process.actions[signal.number].handler <= kIgnored)
    return crash(kernel, machine, thread, signal.number);
  thread.pending.push_back(signal);
  deliver_signals(kernel, machine, thread);
}

SignalSet pending_signals(const Machine& machine, const Thread& thread) {
  SignalSet all = 0;
  for (const Signal& signal : thread.pending) all |= only(signal.number);
  for (const Signal& signal : machine.processes.at(thread.pid).pending) all |= only(signal.number);
  return all;
}

std::optional<Signal> take_signal(Machine& machine, Thread& thread, SignalSet among) {
  const SignalSet there = pending_signals(machine, thread) & among;
  if (there == 0) return {};
  for (auto* pending : {&thread.pending, &machine.processes.at(thread.pid).pending}) {
    const auto found = std::ranges::find(*pending, std::countr_zero(there) + 1, &Signal::number);
    if (found == pending->end()) continue;
    const Signal signal = *found;
    pending->erase(found);
    return signal;
  }
  return {};
}

Signal signal_of_child(int pid, int status, int number) {
  const auto [code, value] = WIFEXITED(status)      ? std::pair(CLD_EXITED, WEXITSTATUS(status))
                             : WIFCONTINUED(status) ? std::pair(CLD_CONTINUED, SIGCONT)
                             : WIFSTOPPED(status)   ? std::pair(CLD_STOPPED, WSTOPSIG(status))
                                                    : std::pair(CLD_KILLED, status);
  return {number, code, pid, static_cast<std::uint64_t>(value)};
}

void interrupt_by_stop(Thread& thread) {
  if (!thread.wait.fails_at_stop || thread.wait.progress > 0) return;
  thread.wait.has_failed = true;
  thread.state = Thread::State::calls;
}

siginfo_t info_of(const Signal& signal, const Process& receiver) {
  siginfo_t info;
  std::memset(&info, 0, sizeof info);
  info.si_signo = signal.number;
  info.si_code = signal.code;
  if (signal.code > 0 && (only(signal.number) & kOfFaults) != 0) {
    info.si_addr = pointer_to(signal.value);
    return info;
  }
  info.si_pid = signal.sender;
  info.si_uid =
      signal.code == SI_TIMER || signal.code == SI_KERNEL ? 0 : receiver.credentials.user.real;
  info.si_ptr = pointer_to(signal.value);  // si_status is at the same place
  return info;
}

void deliver_signals(Kernel& kernel, Machine& machine, Thread& thread,
                     std::optional<long> restarts) {
  const auto restart = [&] {
    thread.registers.rax = *std::exchange(restarts, {});
    thread.registers.rip -= 2;
  };
  Process& process = machine.processes.at(thread.pid);
  while (const std::optional<Signal> signal = take_signal(machine, thread, ~thread.blocked)) {
    const SignalAction& action = process.actions[signal->number];
    if (is_ignored(process, signal->number)) continue;
    if (action.handler == kByDefault) {
      if ((only(signal->number) & kStopping) == 0)
        return crash(kernel, machine, thread, signal->number);
      stop_or_continue(kernel, machine, process, signal->number);
      continue;
    }
    if (restarts && (action.flags & SA_RESTART) != 0) restart();
    restarts.reset();
    if (!enter_handler(process, thread, *signal)) return crash(kernel, machine, thread, SIGSEGV);
  }
  if (restarts) restart();  // no handler has seen the interruption
  thread.blocked = std::exchange(thread.blocked_after_call, {}).value_or(thread.blocked);
}

std::optional<Interrupted> interrupted_by(const Space& space, const Thread& thread,
                                          Address stack_pointer) {
  const Address at = stack_pointer - 8;
  Frame frame;
  const auto known = std::ranges::find(thread.interruptions, at, &Thread::Interruption::frame);
  if (known == thread.interruptions.end() || known->is_abandoned ||
      !space.read(at, bytes_of(frame)))
    return {};
  const int signal = frame.info.si_signo;
  const bool is_crash = signal > 0 && signal <= kSignals && (only(signal) & kOfCrashes) != 0;
  return Interrupted{frame.registers, is_crash ? signal : 0};
}

void note_abandoned_handlers(const Space& space, Thread& thread) {
  const Address top = thread.registers.rsp;
  for (Thread::Interruption& one : thread.interruptions)
    // A handler that returns has popped the way back, which begins its frame.
    if (one.frame + sizeof(Address) < top && are_on_one_stack(space, thread, one.frame, top))
      one.is_abandoned = true;
}

// A handler that has left by longjmp() is still in the list. Its frame is abandoned, below the
// stack pointer, on another stack, or overwritten.
std::optional<Interrupted> crash_above(const Process& process, const Thread& thread,
                                       Address stack_pointer) {
  const Space& space = *process.space;
  for (const Thread::Interruption& one : thread.interruptions) {
    const Address at = one.frame;
    if (at < stack_pointer || !are_on_one_stack(space, thread, at, stack_pointer)) continue;
    const std::optional<Interrupted> code = interrupted_by(space, thread, at + 8);
    Frame frame;
    if (code && code->crash != 0 && space.read(at, bytes_of(frame)) &&
        frame.restorer == process.actions[code->crash].restorer &&
        frame.floating_point == at + offsetof(Frame, floating_point_copy))
      return code;
  }
  return {};
}

void note_handled_crash(Process& process, const Thread& thread) {
  if (thread.interruptions.empty()) return;
  if (Stack stack = stack_of(process, thread); stack.signal != 0) process.crash = std::move(stack);
}

bool return_from_handler(Machine& machine, Thread& thread) {
  // The arithmetic flags and the direction: others would trap in the simulator.
  constexpr std::uint64_t kOwnFlags = 0xcd5;
  const Address at = thread.registers.rsp - 8;
  Frame frame;
  if (!machine.processes.at(thread.pid).space->read(at, bytes_of(frame))) return false;
  frame.registers.flags = (frame.registers.flags & kOwnFlags) | GeneralRegisters().flags;
  static_cast<GeneralRegisters&>(thread.registers) = frame.registers;
  thread.blocked = frame.blocked & ~kUnblockable;
  auto& all = thread.interruptions;
  if (const auto own = std::ranges::find(all, at, &Thread::Interruption::frame); own != all.end()) {
    thread.registers.vectors = own->vectors;
    all.erase(own, all.end());
  }
  return true;
}

}  // namespace quorate::sim::program
