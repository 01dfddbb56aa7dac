#include "sim/program/suite/test_machine.h"

#include <sys/wait.h>

#include <cstring>
#include <sstream>

#include "reports/words.h"
#include "sim/explain/crash_stack.h"
#include "sim/json/wording.h"
#include "sim/program/kernel/signals.h"
#include "sim/program/kernel/unwinder.h"
#include "sim/program/output/failed_tests.h"
#include "sim/program/output/last_words.h"
#include "sim/program/simulated/waits.h"
#include "sim/program/suite/failed_assertion.h"
#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestOutputLine = 240;

// The lines around that one.
std::vector<std::string> excerpt_of(const Lines& lines, std::size_t line) {
  constexpr std::size_t kLines = 16, kAfter = 5;
  const std::size_t end = std::min(line + 1 + kAfter, lines.size());
  std::vector<std::string> excerpt;
  for (std::size_t nth = end - std::min(end, kLines); nth < end; ++nth) {
    std::string text = lines[nth];
    std::ranges::replace(text, '\t', ' ');
    excerpt.push_back(reading::shown(text, kLongestOutputLine));
  }
  return excerpt;
}

void add_goroutines(const Lines& lines, Autopsy& to) {
  std::map<std::string, std::pair<Cause, std::uint64_t>> groups;  // by state and stack
  for (Cause& one : goroutines_in(lines)) {
    std::erase_if(one.frames, [](const CodeAddress& code) {
      return is_in_runtime(code) || code.function.starts_with("created by ");
    });
    std::string key = one.headline;
    for (const CodeAddress& frame : one.frames) key += frame.place;
    if (!one.frames.empty()) ++groups.try_emplace(key, one, 0).first->second.second;
  }
  for (const auto& [key, group] : groups)
    to.waits.push_back(
        {{reports::counted(group.second, "goroutine") + " [" + group.first.headline + ']'},
         group.first.frames});
}

// Go's monitor wakes up once a minute, even in a deadlock.
bool is_go_monitor(const Process& process, const Thread& thread) {
  return std::ranges::count(stack_of(process, thread).frames, "runtime.sysmon",
                            &CodeAddress::function) > 0;
}

}  // namespace

TestMachine::TestMachine(const TestCommand& test, std::uint64_t seed, std::uint64_t memory_mib,
                         Exchanged& exchanged)
    : LoneMachine(
          {.words = {},
           .folder = test.folder,
           .seed = seed,
           .memory_mib = memory_mib,
           .read = [] { return ""; },
           .is_input_at_hand = true,
           .write = [this](int descriptor,
                           std::string_view bytes) { return on_output(descriptor, bytes), true; }},
          exchanged),
      test_(test) {}

void TestMachine::draw_settings(const Speed& speed) {
  const auto drawn = [&](const Range& range, std::uint64_t nth) {
    return kernel().choice.in(range, Purpose::program_test, 1, nth);
  };
  kernel().settings.most_held_percent = 15;  // tests have tight timeouts
  machine().has_priorities = drawn({0, 2}, 0) == 0;
  machine().call_time = microseconds(drawn(speed.call_us, 1));
  name_time_ = microseconds(drawn(speed.name_us, 6));
  sync_time_ = microseconds(drawn(speed.sync_us, 2));
  loopback_delay_ = microseconds(drawn(speed.loopback_us, 3));
  wall_step_ = milliseconds(drawn({0, 86'400'000}, 4)) + microseconds(drawn({0, 999}, 5));
}

void TestMachine::hear(std::string_view bytes) {
  constexpr std::size_t kKeptBytes = 4 << 20;
  machine().bytes_printed += bytes.size();
  machine().lines_printed += std::ranges::count(bytes, '\n');
  if (output_.size() > 2 * kKeptBytes) output_.erase(0, kKeptBytes);
  output_ += bytes;
}

Lines TestMachine::lines(bool hides_values) const {
  Lines all;
  std::istringstream text(hides_values ? test_.without_values(output_) : output_);
  for (std::string line; std::getline(text, line);) all.push_back(line.substr(0, kLongestLine));
  return all;
}

Violated TestMachine::failure(Autopsy& autopsy) const {
  const Lines all = lines();
  LastWords last;
  for (const std::string& line : all) last.hear(exit_.name, line);
  Violated failed;
  std::size_t line = all.size();
  autopsy.crash_stack = exit_.crash.frames;
  if (const std::optional<FailedAssertion> assertion = failed_assertion_in(all, test_.folder)) {
    failed.sentence = assertion->place + ": " + assertion->message;
    failed.anomaly = assertion->place;
    line = assertion->line;
  } else if (const auto tests = failed_tests_in(all);
             !tests.empty() && test_.framework == nullptr && !tests.begin()->second.empty()) {
    failed.sentence = tests.begin()->first + ": " + tests.begin()->second;
  } else if (const std::optional<Cause> cause = last.cause()) {
    failed.sentence = cause->headline;
    if (!cause->frames.empty()) autopsy.crash_stack = cause->frames;
    if (goroutines_in(all).size() > 1) add_goroutines(all, autopsy);
    line = std::ranges::find(all, cause->headline) - all.begin();
  } else if (!WIFEXITED(exit_.status)) {
    failed.sentence = failed.anomaly =
        crash_group(::strsignal(WTERMSIG(exit_.status)), exit_.crash.frames, 1);
  } else {
    failed.anomaly = "exit code " + std::to_string(WEXITSTATUS(exit_.status));
    failed.sentence = failed.anomaly + (all.empty() ? "" : ": " + last.text());
    if (!all.empty()) failed.anomaly += ": " + without_numbers(last.text());
  }
  if (failed.anomaly.empty()) failed.anomaly = crash_group(failed.sentence, autopsy.crash_stack, 1);
  failed.sentence = reading::shown(failed.sentence, kLongestOutputLine) + gaps().caveat();
  autopsy.output = excerpt_of(all, line);
  return failed;
}

bool TestMachine::is_deadlocked() {
  constexpr Duration kLongestDelivery = milliseconds(100);
  if (next_at() < kernel().now() + kLongestDelivery) return false;  // a message may be on its way
  return machine().next_timer_at == Time::never() &&
         std::ranges::all_of(machine().all_threads(), [this](const Thread* thread) {
           const Process& process = machine().processes.at(thread->pid);
           return process.is_stopped || is_go_monitor(process, *thread) ||
                  (thread->state == Thread::State::waits && thread->wait.deadline == Time::never());
         });
}

void TestMachine::add_stacks(Autopsy& to) {
  const Lines before = lines();
  to.output = excerpt_of(before, before.size());
  add_waits(kernel(), machine(), to);
  std::set<int> of_go;
  for (const auto& [id, thread] : machine().threads)
    if (is_go_monitor(machine().processes.at(thread.pid), thread)) of_go.insert(thread.pid);
  output_.clear();
  machine().stall = machine().preemption = {};
  for (const int pid : of_go) {
    const auto is_alive = [&] {
      return machine().processes.contains(pid) && !machine().processes.at(pid).status;
    };
    if (is_alive()) send_signal(kernel(), machine(), machine().processes.at(pid), {SIGQUIT});
    for (const Time end = kernel().now() + milliseconds(60'000); is_alive() && next_at() < end;)
      advance();
  }
  add_goroutines(lines(), to);
}

}  // namespace quorate::sim::program
