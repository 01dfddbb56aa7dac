#include "sim/linux/scheduler/scheduler.h"

#include <sys/mman.h>
#include <algorithm>
#include <cstring>

#include "core/base/check.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/calls/timers.h"
#include "sim/linux/kernel/limits.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/trapped_instructions.h"
#include "sim/linux/kernel/watches.h"
#include "sim/linux/scheduler/breakpoints.h"
#include "sim/linux/scheduler/computing.h"
#include "sim/linux/scheduler/holds.h"
#include "sim/linux/scheduler/interpreter_lock.h"
#include "sim/linux/scheduler/meanwhile.h"
#include "sim/linux/scheduler/runaways.h"
#include "sim/linux/scheduler/spins.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using ThreadState = Thread::State;

// After this, other machines and the faults get their turn.
constexpr Duration kLongestTurn = microseconds(200);
constexpr Duration kLongestDoze = milliseconds(1);  // see catch_up_on_dozing()
constexpr Wait kNoWait;
// Another thread may be chosen after this many calls, on average. With priorities that is sooner,
// so that a thread which wakes a more urgent one is mostly overtaken at once.
constexpr std::uint64_t kCallsPerSwitch = 8;
constexpr std::uint64_t kCallsPerSwitchByPriority = 2;
constexpr std::uint64_t kMostReadings = 64;         // of the clock, between two chances of a switch
constexpr std::uint64_t kSwitchesPerPriority = 32;  // on average, until a thread draws a new one
// Each counting loop that is found makes the run begin again, so their number is limited.
constexpr std::size_t kMostCountingLoops = 8;
constexpr std::uint64_t kMostCountedPasses = 50'000;  // then the loop is taken to be endless

bool is_nanosleep(const Thread& thread) {
  return thread.registers.rax == SYS_nanosleep || thread.registers.rax == SYS_clock_nanosleep;
}

// Whether the thread sleeps again and again, and makes no other call.
bool dozes(const Thread& thread) {
  return thread.has_slept && thread.state == ThreadState::waits && is_nanosleep(thread);
}

void add_counting_loop(Kernel& kernel, Process& process, Address at) {
  process.counting_loops.push_back(at);
  const auto code = process.space->region_at(at);
  if (code != process.space->regions().end() && code->second.is_pristine)
    kernel.shared_loops.push_back(
        {process.program, code->second.path, at - code->first + code->second.offset});
}

void adopt_loop(Process& process, const SharedLoop& loop) {
  if (process.program != loop.program) return;
  for (const auto& [begin, code] : process.space->regions()) {
    const Address at = begin + loop.offset - code.offset;
    if (code.path == loop.file && (code.protection & PROT_EXEC) != 0 &&
        is_within(at, 1, begin, code.end) && !std::ranges::contains(process.counting_loops, at))
      process.counting_loops.push_back(at);
  }
}

class Turn {
 public:
  Turn(Kernel& kernel, Machine& machine)
      : kernel_(kernel),
        machine_(machine),
        now_(kernel.agenda.now),
        ends_at_(now_ + kLongestTurn),
        latest_(machine.busy_until) {}

  // Returns when the machine wants its next turn.
  Time take() {
    catch_up_on_dozing();
    bool may_continue = now_ < ends_at_;
    Time next = now_;
    while (may_continue) {
      if (machine_.next_timer_at <= now_) fire_timers();
      const Choosing chosen = choose_thread();
      next = chosen.next;
      if (chosen.thread != nullptr) {
        may_continue = run_for_a_while(*chosen.thread);
        next = now_;
      } else if (next == chosen.next_sleeper && next < ends_at_ &&
                 !kernel_.timing().interrupts(next)) {
        now_ = next;  // a short sleep is not worth another turn
      } else {
        break;
      }
    }
    Kernel::bury(machine_);
    check_output_and_files(machine_);
    assert_time_advances();
    machine_.busy_until = now_;
    return next;
  }

 private:
  struct Choosing {
    Thread* thread = nullptr;  // null: all wait,
    Time next;                 // the first of them until then
    Time next_sleeper = Time::never();
  };

  // A thread that dozes gets no turn for each sleep: nobody can tell that it has woken up, so it
  // may do that later, with its clock set back. Only its first other call is late, by up to
  // kLongestDoze. Go's sysmon would otherwise take half of all turns.
  void catch_up_on_dozing() {
    const Time until = std::max(now_, machine_.busy_until);
    now_ = std::max(Time(until.us() - kLongestDoze.us()), machine_.busy_until);
    while (machine_.has_dozers) {
      Thread* first = nullptr;
      for (Thread* const thread : machine_.all_threads())
        if (dozes(*thread) && thread->held_until <= now_ &&
            !machine_.processes.at(thread->pid).is_stopped &&
            thread->wait.deadline < (first == nullptr ? until : first->wait.deadline))
          first = thread;
      if (first == nullptr || now_ >= until) break;
      now_ = std::max(now_, first->wait.deadline);
      Process& process = machine_.processes.at(first->pid);
      if (try_call(process, *first)) run(process, *first, kMostReadings);
      if (first->state == ThreadState::calls && is_nanosleep(*first)) try_call(process, *first);
    }
    now_ = std::max(now_, until);
  }

  void fire_timers() {
    machine_.next_timer_at = Time::never();
    for (auto& [pid, process] : machine_.processes)
      machine_.next_timer_at =
          std::min({machine_.next_timer_at, finish_due_aio(kernel_, machine_, process),
                    fire_due_timers(kernel_, machine_, process)});
  }

  std::uint64_t draw(std::uint64_t bound) {
    return kernel_.choice.below(bound, Purpose::program_threads, whom_of(machine_.party),
                                machine_.switches_drawn++);
  }

  Choosing choose_thread() {
    if (!machine_.io_notices.empty()) send_io_signals(kernel_, machine_);
    const bool has_news = std::exchange(kernel_.agenda.has_news(machine_.party), false);
    Choosing chosen{.next = machine_.next_timer_at};
    machine_.has_dozers = false;
    std::uint64_t ready = 0;
    for (Thread* const listed : machine_.all_threads()) {
      Thread& thread = *listed;
      if (thread.state == ThreadState::waits || thread.state == ThreadState::naps) {
        if (thread.state == ThreadState::naps) wake_unless_idle(thread);
        const Wait& wait = thread.wait;
        if (!(has_news && wait.wants_news) && wait.deadline > now_) {
          const bool can_wait = wait.is_sleep && dozes(thread) && kernel_.timing().may_skip_time();
          machine_.has_dozers = machine_.has_dozers || can_wait;
          chosen.next =
              std::min(chosen.next, can_wait ? wait.deadline + kLongestDoze : wait.deadline);
          if (wait.is_sleep) chosen.next_sleeper = std::min(chosen.next_sleeper, wait.deadline);
          continue;
        }
        if (thread.state == ThreadState::naps)
          end_nap(thread);
        else
          thread.state = ThreadState::calls;
      }
      if (thread.state == ThreadState::ended || machine_.processes.at(thread.pid).is_stopped)
        continue;
      if (thread.held_until > now_) {
        chosen.next = std::min(chosen.next, thread.held_until);
        continue;
      }
      if (machine_.has_priorities && thread.priority == 0)
        thread.priority = static_cast<std::uint8_t>(1 + draw(UINT8_MAX));
      if (ready > 0 && thread.priority < chosen.thread->priority) continue;
      if (ready > 0 && thread.priority > chosen.thread->priority) ready = 0;
      if (++ready == 1 || draw(ready) == 0) chosen.thread = &thread;
    }
    return chosen;
  }

  bool must_end() const { return now_ >= ends_at_ || kernel_.timing().interrupts(now_); }

  bool is_held_at_start(Process& process, Thread& thread) {
    Holder holder(kernel_, machine_, machine_.stall, process, thread);
    std::optional<Hold> hold = holder.is_active() ? holder.at_start() : std::nullopt;
    if (hold) holder.hold(*hold);
    return hold.has_value();
  }

  // Returns false if the turn must end. A thread that a more urgent one has overtaken stays behind
  // until either draws a new priority.
  bool run_for_a_while(Thread& thread) {
    Process& process = machine_.processes.at(thread.pid);
    if (!std::exchange(thread.has_begun, true) && is_held_at_start(process, thread)) return true;
    const std::uint64_t calls_per_switch =
        machine_.has_priorities ? kCallsPerSwitchByPriority : kCallsPerSwitch;
    if (machine_.has_priorities && draw(kSwitchesPerPriority) == 0) thread.priority = 0;
    for (;;) {
      constexpr std::uint64_t kOutcomes = kCallsPerSwitch * kMostReadings;
      const std::uint64_t drawn = machine_.threads.size() > 1 ? draw(kOutcomes) : kOutcomes - 1;
      if (thread.state == ThreadState::runs) {
        const Time before = now_;
        run(process, thread, 1 + drawn / kCallsPerSwitch);
        // A pause may strike between a reading of the clock and the call that relies on it.
        if (now_ != before && must_end()) return false;
      }
      const bool stays = thread.state == ThreadState::calls && try_call(process, thread);
      if (must_end()) return false;
      if (!stays || machine_.next_timer_at <= now_ || drawn % calls_per_switch == 0) return true;
    }
  }

  void assert_time_advances() {
    QUORATE_CHECK(now_ >= latest_, "a machine's time never goes back");
    latest_ = now_;
  }

  void assert_may_act(const Process& process, const Thread& thread) {
    assert_time_advances();
    QUORATE_CHECK(thread.state != ThreadState::ended && !process.status,
                  "a dead thread never runs");
    QUORATE_CHECK(!process.is_stopped && thread.held_until <= now_,
                  "a stopped or held thread never runs");
  }

  void run(Process& process, Thread& thread, std::uint64_t readings) {
    assert_may_act(process, thread);
    QUORATE_CHECK(thread.state == ThreadState::runs && !thread.wait.has_begun,
                  "a blocked thread never runs");
    if (const auto met = kernel_.counting_loops.find(++kernel_.slices);
        met != kernel_.counting_loops.end())
      add_counting_loop(kernel_, process, met->second);
    // Once a process has a second thread, it has mostly loaded its libraries.
    while (process.shared_loops_seen < kernel_.shared_loops.size() && thread.id != thread.pid)
      adopt_loop(process, kernel_.shared_loops[process.shared_loops_seen++]);
    const bool was_in_loop = thread.loop.has_value();
    SpinWatch spins(kernel_, machine_, process, thread);
    ClockReadings clock = clock_readings(kernel_, machine_, static_cast<std::int64_t>(readings));
    const std::int64_t first_ns = clock.next_ns;
    Holder holder(kernel_, machine_, machine_.preemption, process, thread);
    std::optional<ComputingSlice> computing;
    if (machine_.computing)
      computing.emplace(machine_, process, thread, now_);
    else
      holder.set_switch_points();
    quorate_thread_is_next(thread.registers.rip);
    std::optional<Hold> hold;
    const auto ends_at_point = [&] {
      return computing ? computing->at_switch_point()
                       : (hold = holder.at_switch_point()).has_value();
    };
    const std::int64_t computed_us = process.cost->own_code_us;
    Stop stop;
    do stop = spins.run(clock);
    while (stop.kind == Stop::Kind::switch_point && !ends_at_point());
    spins.finish(stop);
    if (process.cost->own_code_us != computed_us) [[unlikely]]
      charge_processor_time(kernel_, machine_, thread, process.cost->own_code_us - computed_us);
    if (const std::int64_t read = (clock.next_ns - first_ns) / ClockReadings::kStepNs; read > 0) {
      process.cost->clock_readings += read;
      thread.idleness.has_read_clock(read, now_);
      now_ = machine_.when(machine_.clock_at(now_) + microseconds(read));
    }
    if (computing) now_ = now_ + computing->spent();
    if (stop.kind == Stop::Kind::call) {
      thread.state = ThreadState::calls;
      thread.loop.reset();
      thread.has_looped = false;
      ++process.cost->calls;
      if (!kernel_.named_holds.empty()) note_meanwhile(kernel_, machine_, thread);
    } else if (stop.kind == Stop::Kind::switch_point) {
      if (hold) holder.hold(std::move(*hold));
    } else if (stop.kind == Stop::Kind::fault) {
      take_fault(process, thread, stop);
    } else {
      take_loop(process, thread, stop, was_in_loop);
    }
  }

  void take_fault(Process& process, Thread& thread, const Stop& fault) {
    if (!emulate_instruction(kernel_, machine_, thread, fault)) {
      // The JVM, for one, faults on purpose.
      const bool is_handled = process.actions[fault.signal].handler > kIgnored;
      if (kernel_.trace().is_traced)
        kernel_.trace().note(machine_.party,
                             process.name + (is_handled ? " handles a fault at " : " faults at ") +
                                 place_of(machine_.disk, process, thread) + ": " +
                                 ::strsignal(fault.signal),
                             is_handled ? Topic::routine : Topic::other);
      send_fault(kernel_, machine_, thread, {fault.signal, fault.code, 0, fault.address});
    } else if (thread.has_spun && (!thread.pending.empty() || !process.pending.empty())) {
      deliver_signals(kernel_, machine_, thread);
    }
    nap(thread, spend_microsecond(thread, thread.has_spun ? Activity::pause : Activity::poll));
  }

  void take_loop(Process& process, Thread& thread, const Stop& stop, bool was_in_loop) {
    const auto is_alive = [](const auto& one) { return one.second.state != ThreadState::ended; };
    const bool is_counting = std::ranges::contains(process.counting_loops, thread.registers.rip);
    if ((!was_in_loop && !is_counting && process.pending.empty() &&
         machine_.next_timer_at == Time::never() &&
         std::ranges::count_if(machine_.threads, is_alive) == 1) ||
        (is_counting && std::exchange(thread.has_looped, true) &&
         ++kernel_.counted_passes > kMostCountedPasses))
      throw_spins(machine_, process, thread);
    if (stop.kind == Stop::Kind::spins) {
      if (stop.address == 0 || kernel_.counting_loops.size() >= kMostCountingLoops)
        throw_spins(machine_, process, thread);
      throw CountingLoop{kernel_.slices, stop.address};
    }
    const Duration length = spend_microsecond(thread, Activity::loop);
    deliver_signals(kernel_, machine_, thread);
    nap(thread, length, !is_counting);
  }

  // Returns whether the thread wants to go on at once.
  bool try_call(Process& process, Thread& thread) {
    assert_may_act(process, thread);
    Call call(kernel_, machine_, process, thread);
    const auto number = static_cast<long>(thread.registers.rax);
    const std::string words = kernel_.trace().traces_calls ? words_of_call(call) : std::string();
    if (!thread.interruptions.empty()) note_abandoned_handlers(*process.space, thread);
    const long result = perform(call);
    if (result == kWaits) {
      if (thread.state != ThreadState::ended) thread.state = ThreadState::waits;
      if (kernel_.trace().is_traced && thread.wait.began_at == now_)
        thread.waits_after = kernel_.trace().last_event(machine_.party);
      return false;
    }
    if (thread.wait.is_sleep && result == 0 && is_nanosleep(thread))
      QUORATE_CHECK(now_ >= thread.wait.deadline, "only a signal ends a sleep early");
    if (kernel_.trace().traces_calls) trace(thread, words, result);
    kernel_.digest.add(now_.us() ^ number << 48 ^ (result < 0 ? result << 36 : 0));
    Activity activity = result <= 0 || call.is_idle ? Activity::idle : Activity::progress;
    const bool has_waited = thread.wait.has_begun && now_ > thread.wait.began_at;
    const FinishedCall finished{number, result,
                                has_waited ? now_ - thread.wait.began_at : Duration(),
                                has_waited && now_ >= thread.wait.deadline};
    if (!kernel_.named_holds.empty() && finished.ends_sleep())
      note_end_of_sleep(kernel_, machine_, thread, finished.waited);
    if (has_waited)
      thread.idleness.has_waited(thread.wait.began_at, now_);
    else if (call.polls || result == -EAGAIN || thread.wait.has_begun)
      activity = Activity::poll;
    // Otherwise a thread that wakes up every 20 us, as in Go, would take all of a slow machine.
    if (!is_nanosleep(thread) && number != SYS_clock_gettime)
      now_ = now_ + microseconds(machine_.call_time.us() - 1);
    const Duration length = spend_microsecond(thread, activity);
    if (thread.state == ThreadState::ended) return false;
    thread.state = ThreadState::runs;
    thread.wait = kNoWait;
    if (number != SYS_clock_gettime) thread.has_slept = is_nanosleep(thread);
    if (result != kSetsRegisters) thread.registers.rax = result == kRestarts ? -EINTR : result;
    if (!thread.pending.empty() || !process.pending.empty() || thread.blocked_after_call)
      deliver_signals(kernel_, machine_, thread,
                      result == kRestarts ? std::optional(number) : std::nullopt);
    nap(thread, length);
    if (call.yields) thread.priority = 0;
    if (has_waited) pass_on_interpreter_lock(machine_, process, thread, finished, now_);
    if (Holder holder(kernel_, machine_, machine_.stall, process, thread); holder.is_active())
      if (auto hold = holder.after_call(finished)) holder.hold(std::move(*hold));
    return thread.state == ThreadState::runs && !call.yields && !process.is_stopped &&
           thread.held_until <= now_;
  }

  // Returns how long the thread may nap.
  Duration spend_microsecond(Thread& thread, Activity activity) {
    if (std::cmp_greater(++kernel_.calls, kernel_.settings.most_calls))
      throw_too_many_calls(kernel_, machine_, thread);
    if (activity == Activity::progress && thread.skipped > Duration()) tell_skipped(thread);
    now_ = now_ + microseconds(1);
    const Duration length = thread.idleness.nap_after(activity, now_);
    if (now_ >= machine_.held_until || activity < Activity::poll) return length;
    return std::max(length, thread.idleness.nap_during(first_end_of_hold() - now_, activity));
  }

  Time first_end_of_hold() const {
    Time first = machine_.held_until;
    for (const auto& [id, thread] : machine_.threads)
      if (thread.held_until > now_) first = std::min(first, thread.held_until);
    return first;
  }

  // `loses_nothing`: each pass of its loop is known to be like the one before.
  void nap(Thread& thread, Duration length, bool loses_nothing = false) {
    if (thread.state != ThreadState::runs) return;
    if (thread.idle_pass)
      thread.wait = {.deadline = std::max(now_, thread.idleness.next_check()), .began_at = now_};
    else if (length > Duration() && (loses_nothing || kernel_.timing().may_skip_time()))
      thread.wait = {.wants_news = true, .deadline = now_ + length, .began_at = now_};
    else
      return;
    thread.state = ThreadState::naps;
  }

  void wake_unless_idle(Thread& thread) const {
    if ((thread.idle_pass || thread.loop) && !is_still_idle(machine_, thread, now_))
      thread.wait.deadline = std::min(thread.wait.deadline, now_);
  }

  void end_nap(Thread& thread) {
    constexpr Duration kMostUntold = milliseconds(100);
    if (kernel_.trace().is_traced)
      thread.skipped =
          thread.skipped + (std::min(now_, thread.wait.deadline) - thread.wait.began_at);
    if (thread.skipped >= kMostUntold) tell_skipped(thread);
    thread.state = ThreadState::runs;
    thread.wait = kNoWait;
  }

  void tell_skipped(Thread& thread) {
    kernel_.trace().note(machine_.party,
                         name_of(machine_.processes.at(thread.pid), thread) +
                             " waits busily: the simulator has skipped " +
                             reports::virtual_time(std::exchange(thread.skipped, {}).us()),
                         Topic::routine);
  }

  void trace(const Thread& thread, const std::string& words, long result) const {
    const int error = result == kRestarts ? EINTR : static_cast<int>(-result);
    const char* const name = result < 0 ? ::strerrorname_np(error) : nullptr;
    kernel_.trace().note(machine_.party,
                         '[' + std::to_string(thread.id) + "] " + words +
                             (result == kSetsRegisters ? ""
                              : name != nullptr        ? std::string(" = ") + name
                              : result >= 1L << 32     ? " = 0x" + reports::hex16(result).substr(4)
                                                       : " = " + std::to_string(result)),
                         Topic::other);
  }

  Kernel& kernel_;
  Machine& machine_;
  Time& now_;
  const Time ends_at_;
  Time latest_;  // when a thread of this machine last acted
};

}  // namespace

Party step(Kernel& kernel) {
  Agenda& agenda = kernel.agenda;
  const Due due = agenda.take();
  const auto party = static_cast<Party>(due.whose);
  if (due.kind == Due::Kind::news) agenda.stir(party);
  if (due.kind > Due::Kind::news) kernel.network.happen(due);
  if (due.kind != Due::Kind::turn) return 0;
  Time next = kernel.timing().paused_until(party);
  const auto machine = kernel.machines.find(party);
  if (next <= due.at)
    next = machine == kernel.machines.end() ? Time::never() : Turn(kernel, machine->second).take();
  agenda.now = due.at;
  agenda.end_turn(party);
  agenda.give_turn(party, next);
  return party;
}

}  // namespace quorate::sim::program
