#include "sim/linux/scheduler/meanwhile.h"

#include "core/base/add_once.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/scheduler/late_goroutine.h"
#include "sim/linux/scheduler/runtimes.h"

namespace quorate::sim::program {

namespace {

// To walk a stack takes up to milliseconds, and a report has room for only a few lines.
constexpr std::size_t kMostSeenThreads = 24;
constexpr std::size_t kMostSeenStacks = 16;  // of each

bool lasts_now(const HeldThread& held, const Kernel& kernel, const Machine& machine) {
  return held.machine == machine.party && kernel.now() < held.until;
}

// Adds the thread's present stack. Null: the report leaves this thread out.
SeenThread* see_thread(HeldThread& held, const Process& process, const Thread& thread) {
  auto seen = std::ranges::find(held.others, thread.id, &SeenThread::id);
  if (seen == held.others.end()) {
    if (held.others.size() == kMostSeenThreads) return nullptr;
    seen = held.others.insert(seen, seen_thread(process, thread));
  }
  if (seen->is_of_runtime) return nullptr;
  seen->name = thread.name.value_or("");
  if (seen->stacks.size() < kMostSeenStacks) {
    seen->is_of_runtime = has_runtime_name(thread) || has_runtime_stack(process, thread);
    seen->stacks.push_back(stack_without_interpreter(process, thread));
  }
  return &*seen;
}

}  // namespace

SeenThread seen_thread(const Process& process, const Thread& thread) {
  return {.process = process.name,
          .name = thread.name.value_or(""),
          .id = thread.id,
          .is_main = thread.id == thread.pid};
}

void note_meanwhile(Kernel& kernel, const Machine& machine, const Thread& thread) {
  const Process& process = machine.processes.at(thread.pid);
  const auto number = static_cast<long>(thread.registers.rax);
  for (HeldThread& held : kernel.named_holds) {
    if (!lasts_now(held, kernel, machine)) continue;
    auto& calls = held.calls_of_others[name_of(process, thread)];
    const std::string call = name_of_call(number);
    add_once(calls, call);
    SeenThread* const seen = see_thread(held, process, thread);
    if (seen == nullptr) continue;
    seen->has_ended = number == SYS_exit || number == SYS_exit_group;
    if (const auto late = machine.threads.find(held.thread.id);
        late != machine.threads.end() && late->second.pid == thread.pid)
      look_at_goroutines(process, thread, kernel.now(), held.goroutine);
  }
}

void note_end_of_sleep(Kernel& kernel, const Machine& machine, const Thread& thread,
                       Duration length) {
  const Process& process = machine.processes.at(thread.pid);
  for (HeldThread& held : kernel.named_holds) {
    if (!lasts_now(held, kernel, machine)) continue;
    SeenThread* const seen = see_thread(held, process, thread);
    // One of the same length is mostly the next pass of a loop.
    if (seen == nullptr || length <= seen->slept) continue;
    seen->slept = length;
    seen->stack_of_sleep = stack_without_interpreter(process, thread);
  }
}

}  // namespace quorate::sim::program
