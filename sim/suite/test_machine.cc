#include "sim/suite/test_machine.h"

#include <sys/syscall.h>

#include <csignal>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/calls/call.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/kernel/signals.h"
#include "sim/linux/kernel/unwinder.h"
#include "sim/linux/scheduler/long_hold.h"
#include "sim/program/simulated/differences.h"
#include "sim/program/simulated/runtime_dumps.h"
#include "sim/program/simulated/waits.h"
#include "sim/suite/tests_together.h"
#include "sim/support/endings/excerpt.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/origins.h"
#include "sim/support/endings/thread_dump.h"
#include "sim/support/text/labels.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kLongestOutputLine = 240;

bool is_of_go_testing(const CodeAddress& code) {
  return code.function.starts_with("testing.") || code.place.starts_with("_testmain.go:");
}

// Those that run a test come last, where a short report begins.
void add_goroutines(const endings::Lines& lines, FailureDetails& to) {
  using Key = std::pair<bool, std::string>;  // whether it runs a test; its state and stack
  std::map<Key, std::pair<ThreadWait, std::uint64_t>> groups;
  for (endings::Cause& one : endings::goroutines_in(endings::Output(lines))) {
    const bool runs_test =
        std::ranges::contains(one.frames, "testing.tRunner", &CodeAddress::function);
    const bool is_waiting = !starts_with_any(one.headline, {"running", "runnable", "sleep"});
    const endings::WaitKind kind = is_waiting ? wait_kind_of(one) : endings::WaitKind::remark;
    std::erase_if(one.frames, [](const CodeAddress& code) {
      return is_in_runtime(code) || is_of_go_testing(code) ||
             code.function.starts_with("created by ");
    });
    std::string key = one.headline;
    for (const CodeAddress& frame : one.frames) key += frame.place;
    const ThreadWait wait{one.headline, 0, one.frames, kind};
    if (!one.frames.empty()) ++groups.try_emplace({runs_test, key}, wait, 0).first->second.second;
  }
  for (const auto& [key, group] : groups)
    to.waits.emplace_back(group.first).words =
        reports::counted(group.second, "goroutine") + " [" + group.first.words + ']';
}

// A framework may name a file from the folder of its test.
void set_finding(SeenFailure& failure, endings::Finding finding, const Invocation& invocation) {
  finding.secret_message = finding.message;
  finding.message = invocation.without_values(finding.message);
  if (finding.source) {
    const std::string file = finding.source->file;
    const auto path = std::filesystem::path(invocation.folder) / file;
    if (std::error_code none; std::filesystem::exists(path, none))
      finding.source->file = path;
    else if (contains_any(file, {":", "@"}) && invocation.without_values(file) != file)
      finding.source.reset();  // it is an address, such as app:password@db.local:5432
  }
  failure.finding = std::move(finding);
}

SeenFailure failure_of_test(endings::LastWords said, const Exit& exit,
                            const Invocation& invocation) {
  const endings::Termination end = termination_of(exit);
  SeenFailure failure;
  set_finding(failure, finding_of_end(said, end, exit.crash.frames, exit.crash.memo), invocation);
  const bool has_line = said.is_certain && has_users_line(*said.cause, failure.finding.frames);
  // An edit can move another assertion to this line, so the condition counts where it is known.
  const auto signature = [&] {
    if (!has_line) return signature_of_end(said, end, failure.finding);
    endings::Signature line = endings::signature_of_line(said.cause->source);
    if (said.cause->quotes_code) line.message = said.cause->message;
    return line;
  };
  said.message = invocation.without_values(said.message);
  if (said.cause)
    for (std::string* const text : {&said.cause->headline, &said.cause->message})
      *text = invocation.without_values(*text);
  // The goroutine that a runtime prints first in a hang is only one of those that wait.
  failure.finding.signature =
      said.is_certain && said.cause->is_hang
          ? endings::Signature{.message = endings::without_numbers(said.cause->headline)}
          : signature();
  failure.sentence = failure.finding.message;
  if (said.is_certain) failure.test = said.cause->test;
  if (has_line) {
    failure.sentence = said.cause->place() + ": " + said.cause->message;
  } else if (said.is_certain && !said.cause->source.empty() && failure.finding.source) {
    failure.sentence = line_text(*failure.finding.source) + ": " + said.cause->message;
  } else if (!said.is_certain && end.signal != 0) {
    failure.sentence = failure.finding.termination +
                       endings::in_functions(failure.finding.signature.functions) +
                       (said.message.empty() ? "" : ": " + said.message);
  }
  failure.sentence = reading::shown(failure.sentence, kLongestOutputLine);
  return failure;
}

// Go's monitor wakes up once a minute, even in a deadlock.
bool is_go_monitor(const Process& process, const Thread& thread) {
  return std::ranges::contains(stack_of(process, thread).frames, "runtime.sysmon",
                               &CodeAddress::function);
}

bool has_address_sanitizer(const std::string& path) {
  static std::map<std::string, bool> by_path;
  const auto [entry, is_new] = by_path.try_emplace(path);
  if (!is_new) return entry->second;
  const InstalledFile& file = *InstalledFile::at(path);
  const Elf64_Shdr table = file.section(".dynstr");
  const auto names = file.items<char>(table.sh_offset, table.sh_size);
  return entry->second = contains_any({names.data(), names.size()}, {"__asan_init"});
}

std::vector<SeenFailure> seen_in(const endings::Causes& checks, const Invocation& invocation) {
  std::vector<SeenFailure> failures;
  for (const endings::Cause& check : checks) {
    SeenFailure& one = failures.emplace_back();
    one.test = check.test;
    one.is_check = true;
    set_finding(one, finding_of(check), invocation);
    one.sentence = reading::shown(one.finding.message, kLongestOutputLine);
    one.finding.signature = endings::signature_of_line(check.source);
    if (has_users_line(check)) continue;
    one.finding.signature.message =
        endings::without_numbers(invocation.without_values(check.message));
  }
  return failures;
}

// Whether the call has started a thread or a process, has opened a socket, or has ended a sleep.
bool shows_concurrency(const Call& call, long number) {
  constexpr long kCalls[] = {SYS_clone, SYS_fork, SYS_vfork, SYS_socket, SYS_socketpair};
  const Wait& wait = call.thread.wait;
  return std::ranges::contains(kCalls, number) ||
         (wait.has_begun && FinishedCall{.waited = call.now() - wait.began_at,
                                         .has_timed_out = call.now() >= wait.deadline}
                                .ends_sleep());
}

// Leaves out the frames of the test framework and of libraries, unless the thread has no others.
CodeStack users_python_frames(const CodeStack& frames) {
  CodeStack own = frames;
  std::erase_if(own, [](const CodeAddress& code) {
    return endings::origin_of_frame(code) != endings::Origin::user ||
           !contains_any(code.place, {".py:"}) || code.place.starts_with(kExchangeFolder);
  });
  return own.empty() ? frames : own;
}

// A thread that waits in the user's own native code keeps that stack. The others become remarks, as
// the group of a test's deadlock is not named after Python's functions.
void add_python_stacks(const RuntimeDump& dump, std::vector<SeenWait>& seen, FailureDetails& to) {
  for (const endings::DumpedThread& thread :
       endings::python_threads_in(endings::Output(dump.lines)))
    for (SeenWait& one : seen) {
      if (one.pid != dump.pid || one.pthread != thread.id ||
          std::ranges::contains(one.wait.stack, endings::Origin::user, endings::origin_of_frame))
        continue;
      to.all_stacks.push_back(std::exchange(one.wait.stack, users_python_frames(thread.frames)));
      one.kind = endings::WaitKind::remark;
    }
  // The main thread runs the test, and a short report begins with the last.
  std::stable_partition(seen.begin(), seen.end(),
                        [&dump](const SeenWait& one) { return one.thread != dump.pid; });
}

void put_files(FileSystem& disk, const Launch& launch) {
  make_folder(disk, kExchangeFolder);
  for (const auto& [name, text] : launch.files) put_file(disk, exchange_path(name), text);
}

}  // namespace

TestMachine::TestMachine(const Invocation& invocation, std::uint64_t seed,
                         const TestOptions& options, Exchanged& exchanged)
    : LoneMachine({.words = {},
                   .folder = invocation.folder,
                   .seed = seed,
                   .memory_mib = options.memory_mib,
                   .read = [] { return ""; },
                   .is_input_at_hand = true,
                   .write =
                       [this](int descriptor, std::string_view bytes) {
                         on_output(descriptor, without_hidden_bytes(std::string(bytes)));
                         return true;
                       },
                   .open_files = options.open_files},
                  exchanged),
      invocation_(invocation) {
  kernel().mechanics.patches_calls = !options.is_debugged;
  kernel().code_of_ended.emplace();
}

void TestMachine::start(const Launch& launch, FileSystem disk) {
  SystemCommand command{launch.path, launch.words};
  for (const auto& [name, value] : launch.variables)
    command.environment.push_back(std::string(name).append("=").append(value));
  put_files(disk, launch);
  LoneMachine::start(command, std::move(disk));
}

void TestMachine::resume(const TestImage& image, const Launch& launch) {
  LoneMachine::resume(image.machine);
  kernel().code_of_ended.emplace();
  output_ = image.output;
  images_wall_step_ = image.wall_step;
  put_files(machine().disk, launch);
  for (auto& [pid, process] : machine().processes)
    if (process.is_stopped) send_signal(kernel(), machine(), process, {SIGCONT});
}

bool TestMachine::has_stopped() const {
  return std::ranges::any_of(machine().processes, [](auto& one) { return one.second.is_stopped; });
}

std::optional<TestImage> TestMachine::image() {
  if (status() || !Snapshot::is_possible(kernel())) return {};
  return TestImage{LoneMachine::image(), output_, times_.wall_step};
}

// The clock must not jump between an import and its test.
void TestMachine::draw_settings(const Speed& speed) {
  times_ = draw_machine_settings(kernel(), machine(), speed);
  times_.wall_step = images_wall_step_.value_or(times_.wall_step);
}

void TestMachine::hear(int descriptor, std::string_view bytes) {
  constexpr std::size_t kKeptBytes = 4 << 20;
  machine().bytes_printed += bytes.size();
  machine().lines_printed += std::ranges::count(bytes, '\n');
  if (output_.size() > 2 * kKeptBytes) output_.erase(0, kKeptBytes);
  output_ += bytes;
  if (descriptor == STDOUT_FILENO && invocation_.declared && invocation_.declared->speaks_tap) {
    if (tap_.size() > 2 * kKeptBytes) tap_.erase(0, kKeptBytes);
    tap_ += bytes;
  }
}

void TestMachine::direct_child_ended(const Exit& exit) {
  if (invocation_.declared) children_.emplace_back(exit).is_child = false;
}

void TestMachine::watch_concurrency(const Framework& framework) {
  watched_ = &framework;
  watches_calls = framework.traits.progress != FrameworkTraits::Progress::none;
}

void TestMachine::called(const Call& call, long number, long /*result*/) {
  const FrameworkTraits& traits = watched_->traits;
  if (!shows_concurrency(call, number) ||
      (traits.progress == FrameworkTraits::Progress::ends && call.thread.id == call.thread.pid))
    return;
  std::size_t mark = machine().bytes_printed;
  if (traits.progress_file != nullptr) {
    const FileRef file = find_path(call.disk, {}, exchange_path(traits.progress_file), true).file;
    mark = file ? size_of(call.disk, file) : 0;
  }
  if (marks_.empty() || marks_.back() < mark) marks_.push_back(mark);
}

std::set<std::string> TestMachine::concurrent_tests_in(const Outputs& outputs) const {
  if (!watches_calls) return {};
  if (const char* const file = watched_->traits.progress_file)
    return concurrent_tests(*watched_, outputs.file(file), marks_);
  const std::size_t dropped = machine().bytes_printed - output_.size();
  std::vector<std::size_t> marks;
  for (const std::size_t mark : marks_)
    if (mark >= dropped) marks.push_back(mark - dropped);
  return concurrent_tests(*watched_, output_, marks);
}

std::string TestMachine::without_hidden_bytes(std::string text) const {
  std::erase_if(text, [this](char c) { return hidden_bytes.contains(c); });
  return text;
}

endings::Lines TestMachine::lines_of(const std::string& output) const {
  endings::Lines all = split_lines(reports::without_colours(without_hidden_bytes(output)));
  // The part of a value that a cut leaves could not be recognised later.
  for (std::string& line : all)
    if (line.size() > kLongestLine) line = invocation_.without_values(line).substr(0, kLongestLine);
  return all;
}

std::vector<std::string> TestMachine::excerpt_at(const endings::Lines& all,
                                                 std::size_t line) const {
  std::vector<std::string> excerpt = endings::excerpt_of(endings::Output(all), line);
  for (std::string& text : excerpt) {
    text = invocation_.without_values(text);
    std::ranges::replace(text, '\t', ' ');
    text = reading::shown(text, kLongestOutputLine);
  }
  return excerpt;
}

Outputs TestMachine::outputs() const {
  Outputs left{status().value_or(0),
               split_lines(reports::without_colours(output_)),
               {},
               reports::without_colours(tap_)};
  const FileSystem& disk = machine().disk;
  const FileRef folder = find_path(disk, {}, kExchangeFolder, true).file;
  if (!folder) return left;
  for (const auto& [name, file] : list_directory(disk, folder)) {
    if (!S_ISREG(mode_of(disk, file))) continue;
    std::string& bytes = left.files[name] = std::string(size_of(disk, file), '\0');
    read_file(disk, file, 0, bytes);
  }
  return left;
}

FileSystem TestMachine::users_files() const {
  FileSystem disk = machine().disk;
  const Found folder = find_path(disk, {}, kExchangeFolder, true);
  if (folder.file) disk.unlink(folder.directory.inode, folder.name, {});
  return disk;
}

ProcessEnd TestMachine::process_end() const { return {Owner::test, ending_of(exit_, {})}; }

std::vector<SeenFailure> TestMachine::failed_checks() const {
  const endings::Lines all = lines();
  return seen_in(endings::failed_checks_in(endings::Output(all, invocation_.folder)), invocation_);
}

std::vector<SeenFailure> TestMachine::failures(int usual_exit_code,
                                               FailureDetails& failure_details) const {
  const auto test = invocation_.declared ? failure_in_tool_report(outputs()) : std::nullopt;
  if (!test) return failures_of(lines(), exit_, usual_exit_code, failure_details);
  return failures_under_tool(*test, failure_details);
}

// The tool starts one process for each test, and any helpers of its own before those.
std::vector<SeenFailure> TestMachine::failures_under_tool(const ToolFailure& test,
                                                          FailureDetails& failure_details) const {
  const endings::Lines all = lines_of(test.output);
  if (!test.later_tests || *test.later_tests >= children_.size()) {
    failure_details.output = excerpt_at(all, all.size());
    return {SeenFailure::named({.kind = "not started"}, "its tool can't start it")};
  }
  const Exit& exit = children_[children_.size() - 1 - *test.later_tests];
  std::vector<SeenFailure> failures = failures_of(all, exit, 0, failure_details);
  if (exit.status == 0)
    failures.front().sentence += "; its tool expects another exit code or output";
  if (exit.status == SIGKILL) failures.front().sentence += "; its tool does that at a timeout";
  return failures;
}

std::vector<SeenFailure> TestMachine::failures_of(const endings::Lines& all, const Exit& exit,
                                                  int usual_exit_code,
                                                  FailureDetails& failure_details) const {
  const endings::Output output(all, invocation_.folder);
  const endings::Termination end = termination_of(exit);
  const endings::LastWords said = endings::last_words(output, end, endings::Speaker::test);
  std::vector<SeenFailure> failures = seen_in(said.failed_checks, invocation_);
  std::size_t line = all.size();
  const bool has_usual_code = usual_exit_code == 0 || end.exit_code == usual_exit_code;
  if ((said.are_checks_all && has_usual_code) || (exit.status == 0 && !failures.empty())) {
    line = said.failed_checks.front().line;
  } else {
    failures.insert(failures.begin(), failure_of_test(said, exit, invocation_));
    if (said.cause && said.is_certain) {
      line = said.cause->line;
      if (said.cause->is_hang || endings::goroutines_in(output).size() > 1)
        add_goroutines(all, failure_details);
      failure_details.is_deadlock = said.cause->is_hang;
      if (!said.cause->is_hang)  // these only happen to wait while another has panicked
        for (ThreadWait& wait : failure_details.waits) wait.kind = endings::WaitKind::remark;
    }
  }
  failure_details.output = excerpt_at(all, line);
  return failures;
}

bool TestMachine::waits_forever() {
  constexpr Duration kLongestDelivery = milliseconds(100);
  if (next_at() < kernel().now() + kLongestDelivery) return false;  // a message may be on its way
  return machine().next_timer_at == Time::never() &&
         std::ranges::all_of(machine().all_threads(), [this](const Thread* thread) {
           const Process& process = machine().processes.at(thread->pid);
           return process.is_stopped || is_go_monitor(process, *thread) ||
                  (thread->state == Thread::State::waits && thread->wait.deadline == Time::never());
         });
}

// A JVM always has timers, so only its own dump tells whether it is deadlocked.
bool TestMachine::examine_hang(FailureDetails& to) {
  const bool is_deadlocked = waits_forever();
  const endings::Lines all = lines();
  to.output = excerpt_at(all, all.size());
  std::vector<SeenWait> seen = waits_on(kernel(), machine(), to);
  std::set<int> of_java;
  bool is_only_java = true;  // apart from the scripts that wait for it
  for (const auto& [id, thread] : machine().threads) {
    const Process& process = machine().processes.at(thread.pid);
    if (is_jvm(process))
      of_java.insert(thread.pid);
    else if (thread.state != Thread::State::waits || thread.wait.deadline != Time::never())
      is_only_java = false;
  }
  std::map<Runtime, endings::Lines> printed;
  for (const RuntimeDump& one : ask_runtimes(kernel()))
    if (one.runtime == Runtime::python)
      add_python_stacks(one, seen, to);
    else
      std::ranges::copy(one.lines, std::back_inserter(printed[one.runtime]));
  add_waits(std::move(seen), to);
  const endings::ThreadDump dump = endings::thread_dump_in(endings::Output(printed[Runtime::java]));
  if (!dump.threads.empty() && is_only_java) to.waits.clear();
  for (const endings::DumpedThread& thread : dump.threads)
    to.waits.push_back({thread.words, 0, thread.frames, thread.kind});
  add_goroutines(printed[Runtime::go], to);
  to.is_deadlock = is_deadlocked || dump.has_cycle ||
                   (dump.waits_forever && is_only_java && of_java.size() == 1);
  return to.is_deadlock;
}

reports::Differences TestMachine::differences() const {
  return differences_of(gaps(), {.has_printed = [this](std::string_view text) {
                          return contains_any(output_, {text});
                        }});
}

bool TestMachine::has_skipped_leak_check() {
  const auto options = invocation_.variables.find("ASAN_OPTIONS");
  if (options != invocation_.variables.end() && contains_any(options->second, {"detect_leaks=0"}))
    return false;
  return std::ranges::any_of(*kernel().code_of_ended, has_address_sanitizer);
}

}  // namespace quorate::sim::program
