#include "sim/linux/scheduler/breakpoints.h"

#include <sys/mman.h>

#include "sim/linux/kernel/unwinder.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

bool is_in_helper(const Space& space) { return space.real_files().folder() != "/proc/self"; }

}  // namespace

bool is_hidden_from_gdb(const Machine& machine) {
  bool has_any = false;
  for (const auto& [pid, process] : machine.processes) {
    if (!process.space || process.status) continue;
    if (!is_in_helper(*process.space)) return false;
    has_any = true;
  }
  return has_any;
}

[[gnu::noinline, gnu::used]] void quorate_thread_is_next(Address resumes_at) {
  asm volatile("" : : "r"(resumes_at));
}

std::string breakpoints_in(const Machine& machine) {
  const auto hex = [](Address address) { return "0x" + reports::hex16(address); };
  const auto quietly = [](const std::string& line) {
    return "pipe " + line + " | cat >/dev/null\n";
  };
  std::string symbols, forgetting, stops, in_abort, in_runtime = "0";
  for (const auto& [pid, process] : machine.processes) {
    if (!process.space || process.space->window().number == 0 || is_in_helper(*process.space))
      continue;
    for (const auto& [at, region] : process.space->regions()) {
      // A file gets no symbols if gdb would split its name.
      if (region.path.empty() || region.shared != 0 ||
          region.path.find_first_of("\"\\|\n") != std::string::npos)
        continue;
      if (region.offset == 0 && at < process.space->window().mappings()) {
        symbols += quietly("add-symbol-file \"" + region.path + "\" -o " +
                           hex(load_bias_at(*process.space, at)));
        forgetting += quietly("remove-symbol-file \"" + region.path + '"');
      }
      if ((region.protection & PROT_EXEC) != 0 && is_in_runtime({region.path}))
        in_runtime += " || ($pc >= " + hex(at) + " && $pc < " + hex(region.end) + ')';
    }
    for (const auto& [id, thread] : machine.threads) {
      if (thread.pid != pid || thread.state == Thread::State::ended) continue;
      const std::string stop = " || $rdi == " + hex(thread.registers.rip);
      stops += stop;
      if (std::ranges::contains(stack_of(process, thread).frames, "abort", &CodeAddress::function))
        in_abort = stop;
    }
  }
  if (stops.empty()) return {};
  // The simulator takes the faults with SI_KERNEL: emulated instructions, and switch points.
  // The signal of abort() is only simulated, so gdb would not see it.
  const std::string crashes = quietly("catch signal SIGSEGV") +
                              "condition $bpnum $_siginfo.si_code != 128\n" +
                              quietly("break abort if $aborts = 1");
  // No thread returns from abort() to the program's own code.
  const bool aborts = !in_abort.empty();
  stops = (aborts ? "set $aborts = 1\n" : "set $aborts = 0\n") +
          quietly("break *quorate_thread_is_next") + "condition $bpnum 0" +
          (aborts ? in_abort : stops) + '\n' + quietly("continue") + "delete\nbreak_in $rdi\n";
  return quietly("handle SIGSEGV SIGILL nostop noprint pass") + symbols + stops +
         "define arrive\ndelete\n" + crashes + "while !$aborts && (" + in_runtime + ")\n" +
         quietly("finish") + "end\nframe\nend\n" + "define leave\n" + forgetting + "end\n";
}

}  // namespace quorate::sim::program
