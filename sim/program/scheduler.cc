#include "sim/program/scheduler.h"

#include <algorithm>
#include <cstring>

#include "reports/words.h"
#include "sim/program/calls/table.h"
#include "sim/program/calls/timers.h"
#include "sim/program/kernel/signals.h"
#include "sim/program/kernel/trapped_instructions.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

using ThreadState = Thread::State;

constexpr Duration kLongestTurn = microseconds(200);
constexpr Wait kNoWait;
constexpr std::uint64_t kCallsPerSwitch = 8;  // on average

// As addr2line takes it, if code is at the same offset in the file as in memory.
std::string place_of(const Process& process, const Thread& thread) {
  const Address rip = thread.registers.rip;
  const auto region = process.space->region_at(rip);
  const bool is_in_file = region != process.space->regions().end() && !region->second.path.empty();
  std::string digits =
      reports::hex16(is_in_file ? rip - region->first + region->second.offset : rip);
  digits.erase(0, std::min<std::size_t>(digits.find_first_not_of('0'), 15));
  return (is_in_file ? region->second.path + "+0x" : "0x") + digits;
}

class Turn {
 public:
  Turn(Kernel& kernel, Machine& machine)
      : kernel_(kernel),
        machine_(machine),
        around_(kernel.surroundings()),
        now_(kernel.agenda.now),
        ends_at_(now_ + kLongestTurn) {}

  // Returns when the machine wants its next turn.
  Time take() {
    now_ = std::max(now_, machine_.busy_until);
    bool may_go_on = now_ < ends_at_;
    Time next = now_;
    while (may_go_on) {
      if (machine_.next_timer_at <= now_) fire_timers();
      Thread* const thread = choose_thread(next);
      if (thread == nullptr) break;
      may_go_on = run_for_a_while(*thread);
      next = now_;
    }
    if (may_go_on) machine_.idle_calls = 0;
    Kernel::bury(machine_);
    machine_.busy_until = now_;
    return next;
  }

 private:
  void fire_timers() {
    machine_.next_timer_at = Time::never();
    for (auto& [pid, process] : machine_.processes)
      machine_.next_timer_at =
          std::min({machine_.next_timer_at, finish_due_aio(kernel_, machine_, process),
                    fire_due_timers(kernel_, machine_, process)});
  }

  std::uint64_t draw(std::uint64_t bound) {
    return kernel_.choice.below(bound, Purpose::program_threads, machine_.party,
                                machine_.switches_drawn++);
  }

  // Null: all wait, the first of them until `next`.
  Thread* choose_thread(Time& next) {
    const bool has_news = std::exchange(kernel_.agenda.has_news(machine_.party), false);
    next = machine_.next_timer_at;
    Thread* chosen = nullptr;
    std::uint64_t ready = 0;
    for (auto& [id, thread] : machine_.threads) {
      if (thread.state == ThreadState::waits) {
        if ((has_news && thread.wait.wants_news) || thread.wait.deadline <= now_)
          thread.state = ThreadState::calls;
        next = std::min(next, thread.wait.deadline);
      }
      if (thread.state == ThreadState::waits || thread.state == ThreadState::ended ||
          machine_.processes.at(thread.pid).is_stopped)
        continue;
      if (++ready == 1 || draw(ready) == 0) chosen = &thread;
    }
    return chosen;
  }

  // False: the turn must end.
  bool run_for_a_while(Thread& thread) {
    Process& process = machine_.processes.at(thread.pid);
    for (;;) {
      if (thread.state == ThreadState::runs) run(process, thread);
      const bool stays = thread.state == ThreadState::calls && try_call(process, thread);
      if (now_ >= ends_at_ || around_.interrupts(now_)) return false;
      if (!stays || machine_.next_timer_at <= now_ ||
          (machine_.threads.size() > 1 && draw(kCallsPerSwitch) == 0))
        return true;
    }
  }

  void run(Process& process, Thread& thread) {
    const Stop stop = process.space->run(thread.registers);
    if (stop.kind == Stop::Kind::call) {
      thread.state = ThreadState::calls;
      return;
    }
    if (stop.kind == Stop::Kind::spins) throw_spins(machine_, process, thread);
    spend_time(true);
    if (emulate_instruction(kernel_, machine_, thread, stop)) return;
    if (around_.is_traced)
      around_.note(machine_.party,
                   process.name + " faults at " + place_of(process, thread) + ": " +
                       ::strsignal(stop.signal),
                   Topic::other);
    send_fault(kernel_, machine_, thread, {stop.signal, stop.code, 0, stop.address});
  }

  // Returns whether the thread wants to go on at once.
  bool try_call(Process& process, Thread& thread) {
    Call call(kernel_, machine_, process, thread);
    const auto number = static_cast<long>(thread.registers.rax);
    const std::string words = around_.traces_calls ? words_of_call(call) : std::string();
    const long result = perform(call);
    if (result == kWaits) {
      if (thread.state != ThreadState::ended) thread.state = ThreadState::waits;
      return false;
    }
    if (around_.traces_calls) trace(thread, words, result);
    kernel_.digest.add(now_.us() ^ number << 48 ^ (result < 0 ? result << 36 : 0));
    spend_time(result <= 0 || call.is_idle);
    if (thread.state == ThreadState::ended) return false;
    thread.state = ThreadState::runs;
    thread.wait = kNoWait;
    if (result != kSetsRegisters) thread.registers.rax = result == kRestarts ? -EINTR : result;
    if (!thread.pending.empty() || !process.pending.empty() || thread.blocked_after_call)
      deliver_signals(kernel_, machine_, thread,
                      result == kRestarts ? std::optional(number) : std::nullopt);
    return thread.state == ThreadState::runs && !call.yields && !process.is_stopped;
  }

  // A busy wait would take a million calls for each second, so its calls take ever longer.
  void spend_time(bool is_idle) {
    constexpr std::uint64_t kUsual = 200, kLongestUs = 1000;
    machine_.idle_calls = is_idle ? machine_.idle_calls + 1 : 0;
    const std::uint64_t beyond = machine_.idle_calls - std::min(machine_.idle_calls, kUsual);
    now_ = now_ + microseconds(static_cast<std::int64_t>(std::min(1 + beyond / 8, kLongestUs)));
    if (++kernel_.calls > kMostCalls)
      throw CannotRun("the programs make more than " + reports::grouped(kMostCalls) +
                      " system calls in one run, which is the simulator's limit");
  }

  void trace(const Thread& thread, const std::string& words, long result) const {
    const int error = result == kRestarts ? EINTR : static_cast<int>(-result);
    const char* const name = result < 0 ? ::strerrorname_np(error) : nullptr;
    around_.note(machine_.party,
                 '[' + std::to_string(thread.id) + "] " + words +
                     (result == kSetsRegisters ? ""
                      : name != nullptr        ? std::string(" = ") + name
                      : result >= 1L << 32     ? " = 0x" + reports::hex16(result).substr(4)
                                               : " = " + std::to_string(result)),
                 Topic::other);
  }

  Kernel& kernel_;
  Machine& machine_;
  Surroundings& around_;
  Time& now_;
  const Time ends_at_;
};

}  // namespace

void throw_spins(const Machine& machine, const Process& process, const Thread& thread) {
  throw CannotRun(
      process.name + " on " + host_name_of(machine.party) + " computes for " +
      std::to_string(kSpinSeconds) + " seconds without a system call, at " +
      place_of(process, thread) +
      "; threads are switched only at calls and at PAUSE, so a loop that waits for another thread "
      "never ends here");
}

Party step(Kernel& kernel) {
  Agenda& agenda = kernel.agenda;
  const Due due = agenda.take();
  const auto party = static_cast<Party>(due.whose);
  if (due.kind == Due::Kind::news) agenda.stir(party);
  if (due.kind > Due::Kind::news) kernel.network.happen(due);
  if (due.kind != Due::Kind::turn) return 0;
  Time next = kernel.surroundings().paused_until(party);
  const auto machine = kernel.machines.find(party);
  if (next <= due.at)
    next = machine == kernel.machines.end() ? Time::never() : Turn(kernel, machine->second).take();
  agenda.now = due.at;
  agenda.end_turn(party);
  agenda.give_turn(party, next);
  return party;
}

}  // namespace quorate::sim::program
