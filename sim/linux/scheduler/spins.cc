#include "sim/linux/scheduler/spins.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <ranges>

#include "sim/linux/kernel/limits.h"
#include "sim/linux/kernel/trapped_instructions.h"
#include "sim/linux/scheduler/runaways.h"

namespace quorate::sim::program {

namespace {

// A breakpoint is removed once it has cost about as much as finding its loop again would.
constexpr int kFullCredit = 8192, kCostOfFailedCheck = 512, kCostOfArrival = 4, kCostOfSlice = 1;
constexpr std::size_t kMostFamiliarLoops = 8, kMostChangingWords = 64;

// The process may have unmapped or rewritten the code.
bool is_in_place(const Space& space, const FamiliarLoop& loop) {
  const auto code = space.region_at(loop.at);
  return code != space.regions().end() && code->second.is_pristine &&
         (code->second.protection & PROT_EXEC) != 0 && code->second.path == loop.file &&
         code->second.offset + (loop.at - code->first) == loop.offset;
}

std::uint64_t digest_of_arrival(const Space& space, const GeneralRegisters& registers,
                                const FamiliarLoop& loop) {
  Digest digest;
  for (const auto one : kRegisterByNumber) digest.add(registers.*one);
  for (const Address word : loop.changing_words) digest.add(word_at(space, word).value_or(0));
  return digest.value();
}

// Returns whether a timer is set, a thread is paused, or one waits for some time outside of a loop.
bool awaits_time(const Machine& machine, Time now) {
  return machine.next_timer_at != Time::never() ||
         std::ranges::any_of(machine.threads | std::views::values, [now](const Thread& thread) {
           const bool waits =
               thread.state == ThreadState::waits || thread.state == ThreadState::naps;
           return thread.held_until > now ||
                  (waits && !thread.loop && thread.wait.deadline != Time::never());
         });
}

}  // namespace

void SpinWatch::begin() {
  for (FamiliarLoop& loop : process_.familiar_loops) loop.credit -= kCostOfSlice;
  std::erase_if(process_.familiar_loops, [this](const FamiliarLoop& loop) {
    return loop.credit <= 0 || !is_in_place(*process_.space, loop);
  });
  list_breakpoints();
  if (thread_.loop) thread_.loop->resume(*process_.space, thread_.registers);
  // Another machine may store to a shared file, and this one would get no turn.
  if (thread_.has_spun && !machine_.disk.has_shared_files() &&
      thread_.idleness.begins_check(kernel_.now()))
    pass_ = std::make_unique<IdlePass>(thread_.registers);
}

void SpinWatch::list_breakpoints() {
  breakpoints_ = process_.counting_loops;
  const auto add = [this](Address at) {
    if (at != 0 && !std::ranges::contains(breakpoints_, at)) breakpoints_.push_back(at);
  };
  for (const FamiliarLoop& loop : process_.familiar_loops) add(loop.at);
  add(threads_loop());
}

Address SpinWatch::threads_loop() const {
  return thread_.loop && !thread_.loop->is_in_doubt ? thread_.loop->at() : 0;
}

Stop SpinWatch::run(ClockReadings& clock) {
  for (;;) {
    const Stop stop = pass_ ? run_or_follow(clock)
                            : run_within_limit(kernel_, machine_, process_, thread_.registers,
                                               clock, breakpoints_);
    const Address at = thread_.registers.rip;
    if (stop.kind != Stop::Kind::loops || std::ranges::contains(process_.counting_loops, at))
      return stop;
    if (at == threads_loop()) {
      if (still_waits()) return stop;
      continue;
    }
    const auto familiar = std::ranges::find(process_.familiar_loops, at, &FamiliarLoop::at);
    if (familiar == process_.familiar_loops.end()) {
      remember(at);
      wait_in(at);
      return stop;
    }
    if (spins_in(*familiar)) return stop;
  }
}

Stop SpinWatch::run_or_follow(ClockReadings& clock) {
  Registers& registers = thread_.registers;
  const std::optional<Stop> followed =
      process_.space->follow(registers, clock, breakpoints_, *pass_);
  if (followed && followed->kind != Stop::Kind::fault) return *followed;
  const Address before = registers.rip;
  if (!followed) {
    if (checked_loop_ != 0 && checked_loop_ == threads_loop()) thread_.loop->fail_check(*pass_);
    forget(checked_loop_);
  }
  // The thread repeats a fault, which may be a PAUSE or a switch point.
  const Stop stop = run_within_limit(kernel_, machine_, process_, registers, clock, breakpoints_);
  const bool has_stayed = registers.rip == before &&
                          (stop.kind == Stop::Kind::fault || stop.kind == Stop::Kind::switch_point);
  if (!followed || !has_stayed) pass_.reset();
  return stop;
}

bool SpinWatch::still_waits() {
  const Registers& registers = thread_.registers;
  LoopWait& wait = *thread_.loop;
  const Address at = wait.at();
  const bool repeats = wait.arrive(*process_.space, registers);
  if (pass_ && checked_loop_ == at) {
    if (!wait.is_at_end_of_check()) return false;
    if (wait.end_check(*std::exchange(pass_, nullptr), *process_.space, registers)) return true;
    if (wait.is_in_doubt) forget(at);
  } else if (repeats) {
    if (pass_ || !wait.begins_check()) return true;
    pass_ = std::make_unique<IdlePass>(registers);
    checked_loop_ = at;
  } else if (wait.is_over()) {
    thread_.loop.reset();
    thread_.idleness.nap_after(Activity::progress, kernel_.now());
    forget(at);
  }
  return false;
}

// Only a pass after two arrivals that look the same is worth following.
bool SpinWatch::spins_in(FamiliarLoop& loop) {
  const Registers& registers = thread_.registers;
  const Space& space = *process_.space;
  if (pass_ && checked_loop_ == loop.at) {
    const std::unique_ptr<IdlePass> pass = std::move(pass_);
    const std::vector<Address> changed = pass->changed_words(space);
    if (changed.empty() && pass->has_same_registers(registers)) {
      loop.credit = kFullCredit;
      wait_in(loop.at).end_check(*pass, space, registers);
      return true;
    }
    for (const Address word : changed)
      if (loop.changing_words.size() < kMostChangingWords) loop.changing_words.push_back(word);
    loop.credit -= kCostOfFailedCheck;
  }
  const std::uint64_t arrival = digest_of_arrival(space, registers, loop);
  if ((loop.credit -= kCostOfArrival) <= 0) {
    forget(loop.at);
  } else if (std::exchange(arrivals_[loop.at], arrival) == arrival && !pass_) {
    pass_ = std::make_unique<IdlePass>(registers);
    checked_loop_ = loop.at;
  }
  return false;
}

LoopWait& SpinWatch::wait_in(Address at) {
  if (!thread_.loop || thread_.loop->at() != at) thread_.loop.emplace(at);
  thread_.loop->is_in_doubt = false;
  return *thread_.loop;
}

void SpinWatch::remember(Address at) {
  if (kernel_.trace().is_traced)
    kernel_.trace().note(machine_.party,
                         name_of(process_, thread_) + " is found to wait in a loop at " +
                             place_of(machine_.disk, process_, thread_),
                         Topic::routine);
  const auto code = process_.space->region_at(at);
  if (code != process_.space->regions().end() && code->second.is_pristine &&
      process_.familiar_loops.size() < kMostFamiliarLoops)
    process_.familiar_loops.push_back(
        {at, code->second.path, code->second.offset + (at - code->first), kFullCredit});
}

void SpinWatch::forget(Address at) {
  std::erase_if(process_.familiar_loops, [at](const FamiliarLoop& loop) { return loop.at == at; });
  list_breakpoints();
}

void SpinWatch::finish(const Stop& stop) {
  const Registers& registers = thread_.registers;
  thread_.has_spun = stop.kind == Stop::Kind::call
                         ? registers.rax == SYS_sched_yield
                         : stop.kind == Stop::Kind::loops ||
                               (stop.kind == Stop::Kind::fault &&
                                replaced_opcode(*process_.space, registers.rip) == kPause);
  if (pass_ && checked_loop_ == 0 && thread_.has_spun && pass_->has_same_memory(*process_.space))
    thread_.idle_pass = std::move(pass_);
  else if (thread_.idle_pass)
    thread_.idle_pass.reset();
}

bool is_still_idle(const Machine& machine, const Thread& thread, Time now) {
  const Process& process = machine.processes.at(thread.pid);
  if (!thread.idle_pass) {
    // Threads that hammer a lock until a sleeper stops them must nap, or that time never comes.
    const LoopWait& loop = *thread.loop;
    return !loop.may_have_work(*process.space, thread.registers) ||
           (loop.is_in_cycle(*process.space, thread.registers) &&
            (loop.has_cycled_for_long() || awaits_time(machine, now)));
  }
  return thread.pending.empty() && process.pending.empty() &&
         thread.idle_pass->has_same_registers(thread.registers) &&
         thread.idle_pass->has_same_memory(*process.space);
}

}  // namespace quorate::sim::program
