#include "sim/program/simulated/runtime_dumps.h"

#include <sys/mman.h>

#include <algorithm>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/functions.h"
#include "sim/linux/kernel/go_table.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/program/simulated/epilogue.h"

namespace quorate::sim::program {

namespace {

// A dump counts as complete after this much silence. The JVM's has no last line to wait for.
constexpr Duration kSilenceAfterDump = milliseconds(500);
constexpr int kMostRoundsOfDump = 20;  // a JVM survives, and may keep logging

bool is_code_of_file(const Region& region) {
  return (region.protection & PROT_EXEC) != 0 && region.shared == 0 && !region.path.empty();
}

// A library in Go leaves the signals to the program that has loaded it.
bool is_go(const Process& process) {
  return process.actions[SIGSTKFLT].handler > kIgnored &&
         std::ranges::any_of(process.space->regions(), [](const auto& entry) {
           return is_code_of_file(entry.second) &&
                  is_go_program(*InstalledFile::at(entry.second.path));
         });
}

// Returns the address of Py_FatalError(), or 0. It prints all stacks without the interpreter's
// lock, and every version exports it. `faulthandler` would have to be enabled during the run.
Address python_dumper_of(const Process& process) {
  for (const auto& [at, region] : process.space->regions()) {
    if (!is_code_of_file(region) ||
        !starts_with_any(without_folder(region.path), {"python", "libpython"}))
      continue;
    for (const FunctionRange& function :
         functions_named(*InstalledFile::at(region.path), "Py_FatalError"))
      if (function.size > 0) return function.at + load_bias_at(*process.space, at);
  }
  return 0;
}

// Makes the thread abandon what it does, and call a function that never returns, with the string
// "".
void divert(const Process& process, Thread& thread, Address function) {
  constexpr Address kRedZone = 128, kAlignment = 16;
  Registers& registers = thread.registers;
  registers.rsp = (registers.rsp - kRedZone) / kAlignment * kAlignment - sizeof(Address);
  process.space->write(registers.rsp, as_string(Address{0}));
  registers.rdi = registers.rsp;
  registers.rip = function;
  thread.state = Thread::State::runs;
  thread.wait = {};
  thread.blocked = ~kUnblockable;
}

// Returns the runtime that has been asked, if the process has one.
std::optional<Runtime> ask_for_dump(Kernel& kernel, Machine& machine, Process& process) {
  std::vector<Thread*> threads;
  for (auto& [id, thread] : machine.threads) {
    if (thread.pid != process.pid || thread.state == Thread::State::ended) continue;
    thread.held_until = {};
    threads.push_back(&thread);
  }
  if (process.status || threads.empty()) return {};
  if (is_jvm(process)) {
    send_signal(kernel, machine, process, {SIGQUIT});
    return Runtime::java;
  }
  if (const Address dumper = python_dumper_of(process); dumper != 0) {
    for (Thread* const other : std::span(threads).subspan(1)) other->held_until = Time::never();
    divert(process, *threads.front(), dumper);
    kernel.agenda.stir(machine.party);
    return Runtime::python;
  }
  if (!is_go(process)) return {};
  // Go treats this signal like SIGQUIT, except that a program can't catch it.
  send_signal(kernel, machine, process, {SIGSTKFLT, SI_QUEUE});
  return Runtime::go;
}

void await_silence(Epilogue& epilogue, const std::vector<const Pipe*>& outputs) {
  std::size_t before = 0;
  for (int round = 0; round < kMostRoundsOfDump && !outputs.empty(); ++round) {
    epilogue.run(kSilenceAfterDump, [] { return false; });
    std::size_t bytes = 0;
    for (const Pipe* const output : outputs) bytes += output->bytes.size();
    if (std::exchange(before, bytes) == bytes) return;
  }
}

}  // namespace

// All are asked at once, so that none reacts to the end of another.
std::vector<RuntimeDump> ask_runtimes(Kernel& kernel) {
  KernelObserver nobody;
  Epilogue epilogue(kernel, nobody);
  std::vector<RuntimeDump> dumps;
  std::vector<const Pipe*> outputs;
  try {
    for (auto& [party, machine] : kernel.machines) {
      if (is_client(party)) continue;
      for (auto& [pid, process] : machine.processes) {
        const std::optional<Runtime> runtime = ask_for_dump(kernel, machine, process);
        process.is_stopped = !runtime;
        if (!runtime) continue;
        outputs.push_back(&epilogue.capture_output(machine, process));
        dumps.push_back({party, pid, process.name, *runtime});
      }
    }
    await_silence(epilogue, outputs);
  } catch (const CannotRun&) {  // a limit must not cost the run its verdict
  } catch (const CallFails&) {  // nor must a damaged executable, or a lack of descriptors
  }
  for (std::size_t nth = 0; nth < dumps.size(); ++nth)
    dumps[nth].lines = split_lines(as_text(outputs[nth]->bytes.bytes()));
  return dumps;
}

bool is_jvm(const Process& process) {
  return process.space && std::ranges::any_of(process.space->regions(), [](const auto& region) {
           return region.second.path.ends_with("/libjvm.so");
         });
}

}  // namespace quorate::sim::program
