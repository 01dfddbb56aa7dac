#include "sim/program/output/ending.h"

#include <sys/wait.h>

namespace quorate::sim::program {

namespace {

// The first one that has struck it, or 0. Shells and the JVM pass one on as 128 + the signal.
int signal_of(const Exit& exit) {
  if (exit.crash.signal != 0) return exit.crash.signal;
  if (!WIFEXITED(exit.status)) return exit.status;
  const int passed_on = WEXITSTATUS(exit.status) - 128;
  return !exit.is_child && passed_on > 0 && passed_on <= SIGTERM ? passed_on : 0;
}

}  // namespace

bool is_wild(int signal) {
  return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGPIPE;
}

Owner owner_of(const Exit& exit) {
  switch (exit.command.kind) {
    case CommandKind::node: return exit.is_child ? Owner::child : Owner::node;
    case CommandKind::client: return Owner::client;
    case CommandKind::action: return Owner::action;
    case CommandKind::test: return exit.is_child ? Owner::check : Owner::test;
    case CommandKind::step:
    case CommandKind::agree: break;
  }
  return Owner::check;
}

Ending ending_of(const Exit& exit, const std::optional<Cause>& cause) {
  const int signal = signal_of(exit), code = WEXITSTATUS(exit.status);
  if (is_wild(signal)) return signal == SIGPIPE ? Ending::broken_pipe : Ending::memory_fault;
  if (signal == SIGABRT || signal == SIGILL || signal == SIGTRAP)
    return cause && cause->is_accident ? Ending::memory_fault : Ending::failed_assertion;
  if (signal != 0) return Ending::killed;
  if (code == 0) return Ending::success;
  if (cause && cause->exit_code.value_or(code) == code) {
    if (cause->is_accident) return Ending::memory_fault;
    if (cause->is_assertion) return Ending::failed_assertion;
  }
  return code == 1 ? Ending::code_one : Ending::other_code;
}

}  // namespace quorate::sim::program
