#include "sim/linux/scheduler/runaways.h"

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/linux/scheduler/runtimes.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

namespace {

// A loop may also sleep a little in each pass, or start a new process for each.
constexpr std::int64_t kBusyLimitsPerMachine = 10;
constexpr std::int64_t kBusyUsBeforeNotice = 2'000'000;

// "store on node-1 (in load < main)"
std::string name_of_runaway(const Machine& machine, const Thread& thread) {
  constexpr std::size_t kMostCallers = 3, kLongestCallers = 100;
  const Process& process = machine.processes.at(thread.pid);
  std::string callers;
  if (thread.state != Thread::State::ended)
    for (const std::string& function : own_callers(process, thread, kMostCallers))
      callers += (callers.empty() ? "" : " < ") + function;
  return process.name + " on " + machine.name +
         (callers.empty() ? "" : " (in " + reading::shown(callers, kLongestCallers) + ')');
}

CannotRun runaway(const Machine& machine, const Thread& thread, const std::string& sentence) {
  CannotRun limit(sentence);
  const Process& process = machine.processes.at(thread.pid);
  if (thread.state != Thread::State::ended)
    limit.waits.push_back({machine.name + ": " + thread.name.value_or(process.name) + " [" +
                               std::to_string(thread.id) + "] is running",
                           0, stack_of(process, thread).frames});
  return limit;
}

const char* present_phase() { return call_site->is_in_set_up ? "the warm-up" : "one run"; }

}  // namespace

std::string place_of(const FileSystem& disk, const Process& process, const Thread& thread) {
  const Address rip = thread.registers.rip;
  const auto region = process.space->region_at(rip);
  const bool is_in_file = region != process.space->regions().end() && !region->second.path.empty();
  if (!is_in_file) return reports::hex_offset(rip);
  return path_of_real(disk, region->second.path) + '+' +
         reports::hex_offset(rip - region->first + region->second.offset);
}

void throw_spins(const Machine& machine, const Process& process, const Thread& thread) {
  throw runaway(machine, thread,
                name_of_runaway(machine, thread) + " loops or computes for more than " +
                    std::to_string(kSpinSeconds) + " seconds without a system call, at " +
                    place_of(machine.disk, process, thread) + ", which is the simulator's limit");
}

void throw_too_many_calls(const Kernel& kernel, const Machine& machine, const Thread& last) {
  throw runaway(machine, last,
                "the programs make more than " + reports::grouped(kernel.calls - 1) +
                    " system calls in " + present_phase() +
                    ", which is their limit (max_calls); the last is of " +
                    name_of_runaway(machine, last));
}

void charge_processor_time(const Kernel& kernel, Machine& machine, Thread& thread,
                           std::int64_t us) {
  const std::int64_t limit_ms = kernel.settings.most_busy_ms;
  const std::int64_t busy_us = thread.idleness.has_computed(us, kernel.calls);
  machine.computed_us += us;
  if (busy_us / 1000 > limit_ms)
    throw runaway(machine, thread,
                  name_of_runaway(machine, thread) + " loops or computes for more than " +
                      reports::grouped(limit_ms) + " ms without waiting, which is " +
                      kernel.settings.busy_limit);
  if (machine.computed_us / 1000 > kBusyLimitsPerMachine * limit_ms)
    throw runaway(machine, thread,
                  name_of_runaway(machine, thread) +
                      " still runs after its machine has computed for " +
                      reports::grouped(kBusyLimitsPerMachine * limit_ms) + " ms in " +
                      present_phase() + ", which is " + std::to_string(kBusyLimitsPerMachine) +
                      " times " + kernel.settings.busy_limit);
  if (busy_us >= kBusyUsBeforeNotice && busy_us - us < kBusyUsBeforeNotice)
    call_site->set_obstacle(reading::shown(name_of_runaway(machine, thread) + " has been busy",
                                           CallSite::kMostMessage - 10));
}

}  // namespace quorate::sim::program
