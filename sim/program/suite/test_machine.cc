#include "sim/program/suite/test_machine.h"

#include <csignal>
#include <sstream>

#include "reports/words.h"
#include "sim/endings/formats.h"
#include "sim/endings/groups.h"
#include "sim/json/wording.h"
#include "sim/program/kernel/signals.h"
#include "sim/program/kernel/unwinder.h"
#include "sim/program/simulated/waits.h"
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

void add_goroutines(const Lines& lines, FailureDetails& to) {
  std::map<std::string, std::pair<endings::Cause, std::uint64_t>> groups;  // by state and stack
  for (endings::Cause& one : endings::goroutines_in(endings::Output(lines))) {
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

FurtherFailure failure_of_test(const endings::LastWords& said, endings::Termination end,
                               const std::vector<CodeAddress>& frames) {
  FurtherFailure failure{endings::group_of_end(said, end, frames), said.quote};
  if (said.cause && said.is_certain) {
    if (!said.cause->source.empty())
      failure = {said.cause->place(), said.cause->place() + ": " + said.cause->message};
  } else if (end.signal != 0) {
    failure.sentence = failure.anomaly + (said.message.empty() ? "" : ": " + said.message);
  } else {
    failure.sentence = "exit code " + std::to_string(end.exit_code) +
                       (said.quote.empty() ? "" : ": " + said.quote);
  }
  failure.sentence = reading::shown(failure.sentence, kLongestOutputLine);
  return failure;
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

ProcessEnd TestMachine::process_end() const { return {Owner::test, ending_of(exit_, {})}; }

std::vector<FurtherFailure> TestMachine::named(const endings::Causes& checks) const {
  std::vector<FurtherFailure> failures;
  for (const endings::Cause& check : checks) {
    // A test that runs alone has its name already.
    const bool is_named = test_.framework != nullptr && check.test.find('/') == std::string::npos;
    const std::string part = is_named ? "" : check.test;
    FurtherFailure failure{
        (part.empty() ? "" : part + ": ") +
            (check.source.empty() ? endings::without_numbers(check.message) : check.place()),
        reading::shown(check.place() + check.headline.substr(check.source.size()),
                       kLongestOutputLine) +
            (part.empty() ? "" : " (in " + reading::shown(part, kLongestOutputLine) + ')')};
    if (std::ranges::count(failures, failure.anomaly, &FurtherFailure::anomaly) == 0)
      failures.push_back(std::move(failure));
  }
  return failures;
}

std::vector<FurtherFailure> TestMachine::failed_checks() const {
  const Lines all = lines();
  return named(endings::failed_checks_in(endings::Output(all, test_.folder)));
}

std::vector<FurtherFailure> TestMachine::failures(FailureDetails& failure_details) const {
  const Lines all = lines();
  const endings::Output output(all, test_.folder);
  const endings::Termination end = termination_of(exit_);
  const endings::LastWords said = endings::last_words(output, end, endings::Speaker::test);
  std::vector<FurtherFailure> failures = named(said.failed_checks);
  std::size_t line = all.size();
  if (end.signal != 0) failure_details.crash_stack = exit_.crash.frames;
  if (said.are_checks_all) {
    line = said.failed_checks.front().line;
  } else {
    failures.insert(failures.begin(), failure_of_test(said, end, exit_.crash.frames));
    if (said.cause && said.is_certain) {
      line = said.cause->line;
      if (!said.cause->frames.empty()) failure_details.crash_stack = said.cause->frames;
      if (endings::goroutines_in(output).size() > 1) add_goroutines(all, failure_details);
    }
  }
  failure_details.output = excerpt_of(all, line);
  return failures;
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

void TestMachine::add_stacks(FailureDetails& to) {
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
