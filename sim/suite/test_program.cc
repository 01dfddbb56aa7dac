#include "sim/suite/test_program.h"

#include <sys/wait.h>

#include "core/base/bad_input.h"
#include "sim/harness/run/run_again.h"
#include "sim/harness/search/shared_imports.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/host/host_files.h"
#include "sim/program/output/output_tail.h"
#include "sim/program/system/date.h"
#include "sim/suite/project_disk.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/workers/packing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim::program {

void members(Packing& each, Outputs& of) {
  std::vector<std::string> lines(of.lines.begin(), of.lines.end());
  each(of.status, lines, of.files);
  of.lines.assign(lines.begin(), lines.end());
}

namespace {

// Each image has its own seed of Python's hash(), time of day and results of imports. Each costs
// every worker one start of the program. A block of seeds takes turns at its images, so that even a
// short sweep sees eight. With four seeds for each, a suite of five tests spends about half of its
// time on starts.
constexpr std::uint64_t kImagesPerBlock = kCheckpointsPerBlock, kSeedsPerBlock = 32;
// Of a command with one test. Such a start costs as much as ten to thirty runs from an image.
constexpr std::uint64_t kSeedsPerNewStart = 32;
constexpr std::size_t kLongestTestName = 1000;
constexpr int kNoStatus = -1;  // of a run that could not be made; its only line says why
constexpr const char* kNoName = "(no name)";
constexpr const char* kTogether = "(all together)";

std::size_t start_of_parameters(const std::string& name) {
  return std::min(name.find_first_of("[ "), name.size());
}

// The first seed of its block that has this image.
std::uint64_t seed_of_image(std::uint64_t seed) {
  return seed % kPeriodOfCheckpoints / kSeedsPerBlock * kSeedsPerBlock + seed % kImagesPerBlock;
}

}  // namespace

std::uint64_t Test::together_of() const {
  return scope == Scope::together ? program->tests().size() - 1 : 0;
}

TestProgram::TestProgram(Invocation invocation, std::string prefix, const TestOptions& options)
    : invocation_(std::move(invocation)),
      prefix_(std::move(prefix)),
      options_(options),
      passwords_(invocation_.passwords()) {
  const std::string profile = take_option(invocation_.words, "-test.coverprofile");
  const std::string cover_folder = take_option(invocation_.words, "-test.gocoverdir");
  TextsByName variables = invocation_.variables;
  variables["PWD"] = invocation_.folder;
  command_ = find_command(invocation_.words, variables, {}, invocation_.folder,
                          reading::Place("the command line").key("test"));
  launch_ = {command_.path, command_.words};

  // A test may look at its own name.
  if (const std::string& typed =
          invocation_.words[invocation_.words.size() - command_.words.size()];
      typed.contains('/'))
    launch_.words.front() = typed;
  for (const std::string& both : command_.environment)
    launch_.variables[both.substr(0, both.find('='))] = both.substr(both.find('=') + 1);

  if (const std::optional<DeclaredTest>& declared = invocation_.declared) {
    if (declared->timeout_ms > 0) time_limit_ = milliseconds(declared->timeout_ms);
    return;
  }
  const std::string contents = host::contents_of(command_.path);
  framework_ = framework_of(launch_, contents);
  // With Go's own timer no deadlock would be seen as one. But a test may ask when that runs out.
  if (!contains_any(contents, {"testing.(*T).Deadline"}) &&
      std::erase(launch_.words, "-test.timeout=10m0s") > 0)
    time_limit_ = milliseconds(600'000);
  // Before Go 1.20, -cover alone adds no argument.
  if (!(profile + cover_folder).empty() || contains_any(contents, {"main.coverRegisterFile"}))
    cover_profile_ = profile;
}

std::string TestProgram::file_name() const {
  return std::filesystem::path(launch_.words.front()).filename();
}

std::string TestProgram::name_of(const std::string& reported) const {
  for (const Test& test : tests_)
    if (test.is_listed() && test.is_reported_as(reported)) return test.name;
  return name_for(reported);
}

// A framework may put a test's parameters into its name, after a bracket or a blank. A name that is
// stored stays, since it may be from a machine on which that value was no password.
std::string TestProgram::name_for(const std::string& listed) const {
  const auto named = [this](const std::string& text) {
    return reports::printable(prefix_ + reading::shown(text, kLongestTestName));
  };
  if (options_.stored_tests.contains(named(listed))) return named(listed);
  const std::size_t parameters = start_of_parameters(listed);
  return named(listed.substr(0, parameters) + passwords_.hidden_in(listed.substr(parameters)));
}

const FileSystem& TestProgram::disk() const {
  return disk_ ? *disk_ : disk_.emplace(project_disk(invocation_, command_));
}

// ---- its tests

void TestProgram::take_as_one_test() {
  framework_ = nullptr;
  tests_ = {{prefix_.empty() ? file_name() : prefix_ + "main", Test::Scope::whole, this}};
  if (invocation_.declared) tests_.front().name = invocation_.declared->name;
}

// A test that can be taken by its name alone must run the same way whether or not it has siblings.
void TestProgram::take_listed(const std::vector<ListedTest>& all, bool runs_one_together) {
  tests_.clear();
  std::map<std::string, int> uses;
  for (const ListedTest& listed : all) {
    std::string name = name_for(listed.name.empty() ? kNoName : listed.name);
    if (const int use = ++uses[name]; use > 1) name += " #" + std::to_string(use);
    tests_.push_back({name, Test::Scope::selected, this, listed});
  }
  std::ranges::sort(tests_, {}, &Test::name);
  if (tests_.size() == 1 && !can_take_named()) tests_.front().scope = Test::Scope::only;
  if ((tests_.size() > 1 || runs_one_together) && options_.runs_together)
    tests_.push_back({prefix_ + kTogether, Test::Scope::together, this});
}

bool TestProgram::can_take_named() const {
  return framework_->traits.lists_by_running && !framework_->needs_selector(launch_.words);
}

bool TestProgram::take_named(const std::string& name) {
  // These are the traces that name_for() may leave.
  const bool may_be_changed =
      name.size() >= kLongestTestName || contains_any(name, {"\\", "?"}) ||
      contains_any(name.substr(start_of_parameters(name)), {"$", "{secret:"});
  if (name.empty() || name == kNoName || name == kTogether || may_be_changed ||
      host::is_file(name) || !can_take_named())
    return false;
  tests_ = {{name, Test::Scope::selected, this, {name}, /*is_assumed=*/true}};
  return true;
}

void TestProgram::list_tests(bool may_select_none) {
  if (framework_ == nullptr) return take_as_one_test();
  take_listed(list(launch_));
  if (tests_.empty() && has_tests_without_list(may_select_none)) add_unlisted_tests();
}

std::exception_ptr TestProgram::list_tests_if_possible(bool may_select_none) {
  std::exception_ptr error;
  try {
    list_tests(may_select_none);
  } catch (const BadInput&) {
    error = std::current_exception();
  } catch (const CannotRun&) {
    error = std::current_exception();
  }
  if (error) add_unlisted_tests();
  return error;
}

void TestProgram::add_unlisted_tests() {
  tests_ = {{prefix_.empty() ? file_name() : prefix_ + "(all)", Test::Scope::whole, this}};
}

std::vector<ListedTest> TestProgram::list(const Launch& launch) const {
  return framework_->list(launch, [this](const Launch& listing, bool may_fail) {
    Outputs outputs = run_calmly(listing);
    if (outputs.status == 0 || (may_fail && outputs.status != kNoStatus)) return outputs;
    OutputTail tail;
    for (const std::string& line : outputs.lines) tail.hear("", invocation_.without_values(line));
    const std::string text =
        "the command fails to list its tests (--whole runs it as one test)" + tail.text();
    if (outputs.status == kNoStatus) throw CannotRun(text);
    throw BadInput(text);
  });
}

// An empty list is believed only if the whole command comes to its end without a test, too.
bool TestProgram::has_tests_without_list(bool may_select_none) const {
  Launch whole = launch_;
  framework_->ask_for_results(whole);
  const Outputs outputs = run_calmly(whole);
  const TestResults results = framework_->results(outputs);
  const FrameworkTraits& traits = framework_->traits;
  const bool has_failed =
      outputs.status != 0 && outputs.status != W_EXITCODE(traits.nothing_ran_exit_code, 0);
  if (has_failed || !results.is_complete || !results.tests.empty()) return true;
  if (may_select_none) return false;
  if (!traits.may_be_empty ||
      !list({launch_.path, {launch_.words.front()}, launch_.variables}).empty())
    throw BadInput("the command selects no test (--whole runs it as one)");
  return !invocation_.is_of_build_tool;
}

// ---- their runs

std::unique_ptr<TestMachine> TestProgram::new_machine(const DatedSeed& run,
                                                      Exchanged& exchanged) const {
  auto machine = std::make_unique<TestMachine>(invocation_, run.seed, options_, exchanged);
  if (const std::optional<std::int64_t> midnight = midnight_of(run.date)) {
    machine->kernel().settings.epoch_seconds = *midnight;
    machine->kernel().settings.backdates_files = true;
  }
  return machine;
}

// Until the command ends or, for an image, waits for the choice of a test. Throws CannotRun.
std::unique_ptr<TestMachine> TestProgram::run_plainly(const Launch& launch, const DatedSeed& run,
                                                      bool is_for_image,
                                                      Exchanged& exchanged) const {
  for (;;) {
    try {
      auto machine = new_machine(run, exchanged);
      machine->start(launch, disk());
      machine->draw_settings(kSpeeds[0]);
      while (!machine->status() && !(is_for_image && machine->has_stopped())) {
        if (machine->next_at() > Time() + kUsualTimeLimit) throw CannotRun("it does not end");
        machine->advance();
      }
      return machine;
    } catch (const RunAgain&) {  // `exchanged` has what the next attempt needs
    }
  }
}

Outputs TestProgram::run_calmly(const Launch& launch) const {
  const auto run = [&](std::uint64_t) {
    try {
      Exchanged exchanged;
      return packed(
          run_plainly(launch, {0, options_.date}, /*is_for_image=*/false, exchanged)->outputs());
    } catch (const CannotRun& why) {
      return packed(Outputs{kNoStatus, {why.what()}});
    }
  };
  Outputs outputs{kNoStatus};
  const auto take = [&outputs](JobResult&& job) {
    outputs = job.death ? Outputs{kNoStatus, {words(*job.death)}} : unpacked<Outputs>(job.answer);
    return false;
  };
  run_in_workers(1, run, take, options_.workers);
  return outputs;
}

Outputs TestProgram::run_calmly_with(const std::string& first) const {
  Launch launch = launch_;
  launch.words.insert(launch.words.begin() + 1, first);
  return run_calmly(launch);
}

// Null if the program does not get that far; then each run shows why.
const TestImage* TestProgram::image_for(const DatedSeed& run) const {
  const std::uint64_t seed = seed_of_image(run.seed);
  // The first block's images stay, since plain runs and diagnoses return to them.
  if (seed >= kSeedsPerBlock)
    std::erase_if(images_, [seed](const auto& one) {
      const std::uint64_t other = one.first.seed;
      return other >= kSeedsPerBlock && other != seed &&
             other % kImagesPerBlock == seed % kImagesPerBlock;
    });
  const auto [entry, is_new] = images_.try_emplace({seed, run.date});
  if (is_new) try {
      Launch launch = launch_;
      framework_->ask_for_results(launch);
      framework_->wait_for_choice(launch, /*switches_often=*/entry->first.seed % 2 == 1);
      Exchanged exchanged;
      entry->second = run_plainly(launch, entry->first, /*is_for_image=*/true, exchanged)->image();
    } catch (const CannotRun&) {
      entry->second.reset();
    }
  return entry->second ? &*entry->second : nullptr;
}

// Whole commands start anew, and so meet all that a seed can draw for imports.
bool TestProgram::starts_from_image(const Test& test, std::uint64_t seed) const {
  return test.is_listed() && framework_->traits.can_wait &&
         (test.scope != Test::Scope::only || seed % kSeedsPerNewStart != 0);
}

bool TestProgram::repeats_imports(const Test& test, std::uint64_t seed) const {
  return starts_from_image(test, seed) && seed % kSeedsPerBlock >= kImagesPerBlock;
}

std::unique_ptr<TestMachine> TestProgram::make_machine(const Test& test, const DatedSeed& run,
                                                       Exchanged& exchanged) const {
  const TestImage* const image = starts_from_image(test, run.seed) ? image_for(run) : nullptr;
  Launch launch = launch_;
  if (framework_ != nullptr) framework_->ask_for_results(launch);
  if (test.scope == Test::Scope::selected) framework_->select(launch, test.listed);

  auto machine = new_machine(run, exchanged);
  if (framework_ != nullptr) machine->hidden_bytes = framework_->traits.hidden_bytes;
  if (image != nullptr)
    machine->resume(*image, launch);
  else
    machine->start(launch, disk());
  return machine;
}

std::unique_ptr<TestMachine> TestProgram::start(const Test& test, const DatedSeed& run,
                                                const Speed& speed, Exchanged& exchanged) const {
  std::unique_ptr<TestMachine> machine = make_machine(test, run, exchanged);
  machine->draw_settings(speed);
  if (!options_.on_output) return machine;
  machine->on_output = options_.on_output;
  // What its image has printed; a further attempt does not repeat it.
  if (exchanged.counting_loops.empty() && exchanged.output == Exchanged().output)
    machine->on_output(STDOUT_FILENO, machine->printed_so_far());
  return machine;
}

std::unique_ptr<TestMachine> TestProgram::start_quietly(const Test& test, const std::string& date,
                                                        Exchanged& exchanged) const {
  std::unique_ptr<TestMachine> machine = make_machine(test, {.seed = 1, .date = date}, exchanged);
  machine->draw_settings(kSpeeds[0]);
  return machine;
}

}  // namespace quorate::sim::program
