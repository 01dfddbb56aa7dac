#include "sim/program/simulated/epilogue.h"

#include <fcntl.h>
#include <unistd.h>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/scheduler/scheduler.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

Epilogue::Epilogue(Kernel& kernel, KernelObserver& observer)
    : kernel_(kernel),
      former_{&kernel.links(), &kernel.disks(), &kernel.timing(), &kernel.observer(),
              &kernel.trace()},
      began_at_(kernel.now()) {
  for (auto& [party, machine] : kernel.machines) {
    machine.stall = machine.preemption = {};
    machine.call_time = microseconds(1);
    machine.computed_us = 0;
    if (is_client(party)) freeze(machine);
    for (const auto& [peer, other] : kernel.machines)
      if (!is_client(party) && !is_client(peer) &&
          kernel.links().blocked_until(party, peer) > began_at_)
        blocked_.emplace(party, peer);
  }
  for (auto& [party, machine] : kernel.machines) machine.has_loose_references = true;
  kernel.attach({.links = this, .timing = this, .observer = &observer});
}

Epilogue::~Epilogue() { kernel_.attach(former_); }

void Epilogue::freeze(Machine& machine) {
  for (auto& [pid, process] : machine.processes) process.is_stopped = true;
}

const Pipe& Epilogue::capture_output(Machine& machine, Process& process) {
  const std::uint64_t number = ++machine.numbers_given;
  Pipe& pipe = machine.pipes[number];
  pipe.readers = pipe.writers = 1;
  pipe.size = kMostOutputBytes;
  OpenFile& file = kernel_.open(machine, PipeEnd{number}, O_WRONLY);
  for (const int descriptor : {STDOUT_FILENO, STDERR_FILENO}) {
    // The old file stays open, since its reader would notice a close.
    if (descriptor < std::ssize(process.descriptors)) process.descriptors.begin()[descriptor] = {};
    kernel_.install(machine, process, file, /*closes_at_exec=*/false, descriptor);
  }
  return pipe;
}

void Epilogue::run(Duration limit, const std::function<bool()>& is_done) try {
  for (const Time end = kernel_.now() + limit; kernel_.agenda.next_at() <= end && !is_done();) {
    step(kernel_);
    call_site->at_us = kernel_.now().us();
  }
} catch (const CountingLoop&) {
  throw CannotRun("a thread loops without a system call");
}

Time Epilogue::blocked_until(Party from, Party to) const {
  constexpr Duration kLongerThanAnyEpilogue = milliseconds(86'400'000);
  return blocked_.contains({from, to}) ? began_at_ + kLongerThanAnyEpilogue : Time();
}

}  // namespace quorate::sim::program
