// Signals: sending them, and running their handlers. They are simulated; no real one is involved.
//
// A handler runs when its thread returns from a call or has faulted, never in between.
#pragma once

#include <csignal>
#include <optional>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

inline constexpr Address kByDefault = 0, kIgnored = 1;  // SIG_DFL and SIG_IGN
inline constexpr SignalSet kUnblockable = only(SIGKILL) | only(SIGSTOP);

// `thread`: null for any thread of the process. The process may end during the call.
void send_signal(Kernel& kernel, Machine& machine, Process& process, const Signal& signal,
                 Thread* thread = nullptr);
// Delivers the signal of a faulting instruction. If it is blocked or has no handler, the process
// crashes.
void send_fault(Kernel& kernel, Machine& machine, Thread& thread, const Signal& signal);

bool is_ignored(const Process& process, int signal);
SignalSet pending_signals(const Machine& machine, const Thread& thread);
// Removes and returns the lowest pending signal in `among`, if there is one.
std::optional<Signal> take_signal(Machine& machine, Thread& thread, SignalSet among);
// The signal that tells a parent about its child. `status`: as wait() gives it.
Signal signal_of_child(int pid, int status, int number);
// Makes the thread's call fail with EINTR, if it is one that a stop of the process interrupts.
void interrupt_by_stop(Thread& thread);
siginfo_t info_of(const Signal& signal, const Process& receiver);

// Delivers all signals that are pending and not blocked. `restarts`: the number of the call that
// they have interrupted, if SA_RESTART applies to it.
void deliver_signals(Kernel& kernel, Machine& machine, Thread& thread,
                     std::optional<long> restarts = {});
// Implements rt_sigreturn(). Returns false if the signal frame can't be read.
bool return_from_handler(Machine& machine, Thread& thread);
// The state of the code that a signal handler has interrupted. interrupted_by() finds it by the
// stack pointer with which the handler returns.
struct Interrupted {
  GeneralRegisters registers;
  int crash = 0;  // the signal, if it is that of a fault or of abort()
};
std::optional<Interrupted> interrupted_by(const Space& space, const Thread& thread,
                                          Address stack_pointer);
// Returns the context of the thread's outermost crash whose signal handler is still running. Use it
// when the stack can't be unwound beyond `stack_pointer`.
std::optional<Interrupted> crash_above(const Process& process, const Thread& thread,
                                       Address stack_pointer);
// Marks the handlers that the thread has left without returning, as by longjmp(). Call it at a
// system call.
void note_abandoned_handlers(const Space& space, Thread& thread);
// If the thread is handling a crash, records that in `process.crash`. Call it when the thread is
// about to end its process.
void note_handled_crash(Process& process, const Thread& thread);

}  // namespace quorate::sim::program
