#include "sim/program/suite/test_kind.h"

#include <sys/wait.h>

#include "core/base/bad_input.h"
#include "reports/words.h"
#include "sim/program/cpu/processor.h"
#include "sim/program/output/output_tail.h"
#include "sim/program/suite/diagnosis.h"
#include "sim/program/suite/test_cluster.h"
#include "sim/run/cannot_run.h"
#include "sim/run/run_again.h"
#include "sim/run/runs.h"
#include "sim/scenario/scenario_format.h"
#include "sim/search/failure_place.h"
#include "sim/workers/packing.h"

namespace quorate::sim::program {

void members(Packing& each, TestKind::Outcome& of) { each(of.status, of.lines, of.file); }

TestKind::TestKind()
    : NodeKind("quorate", {.code = KindTraits::Code::loaded,
                           .scenario_noun = "test",
                           .enough_seeds = 1000,
                           .most_undecided_runs = 2}) {}

// ---- the tests

void TestKind::load(const Arguments& words) {
  const Arguments& given = command_.emplace(words, options.is_whole).command.words;
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  for (const std::string& test : list_tests(given)) tests_.insert(test);
  if (tests_.empty() &&
      (!command_->framework->may_be_empty || !list_tests({given.front()}).empty()))
    throw BadInput("the command selects no test (--whole runs it as one)");
  scenario_text_ = test_scenario_text({.demands = options.demands});
  // Only now, so that runs see the folder as a replay will: with the sweep's reports in it.
  installed_files_ = InstalledFile::share();
}

std::vector<std::string> TestKind::list_tests(const Arguments& words) const {
  if (command_->framework == nullptr) return {std::filesystem::path(words.front()).filename()};
  return command_->framework->list(words, [&](const Arguments& more) {
    constexpr int kNoneCollected = 5;
    const bool is_pytest = command_->framework->marks.empty();
    Arguments all = words;
    // Go reads no options after the first other word.
    all.insert(is_pytest ? all.end() : all.begin() + 1, more.begin(), more.end());
    const Outcome listed = run_calmly(all);
    if (listed.status == 0 || (is_pytest && WEXITSTATUS(listed.status) == kNoneCollected))
      return Lines(listed.lines.begin(), listed.lines.end());
    OutputTail tail;
    for (const std::string& line : listed.lines) tail.hear("", command_->without_values(line));
    throw BadInput("the command fails to list its tests (--whole runs it as one test)" +
                   tail.text());
  });
}

const FileSystem& TestKind::disk() const {
  return disk_ ? *disk_ : disk_.emplace(command_->disk());
}

TestKind::Outcome TestKind::run_calmly(const Arguments& words, const std::string& file) const {
  const auto run = [&](std::uint64_t) {
    for (Exchanged exchanged;;) {
      try {
        TestMachine alone(*command_, 0, options.memory_mib, exchanged);
        alone.start({command_->command.path, words, command_->command.environment}, disk());
        alone.draw_settings(kSpeeds[0]);
        while (!alone.status() && alone.next_at() < Time() + kUsualLimit) alone.advance();
        if (!alone.status()) throw CannotRun("it does not end");
        const Lines lines = alone.lines(/*hides_values=*/false);
        const FileSystem& files = alone.machine().disk;
        const FileRef written = file.empty() ? FileRef() : find_path(files, {}, file, true).file;
        std::string bytes(written ? size_of(files, written) : 0, '\0');
        if (written) read_file(files, written, 0, bytes);
        return packed(Outcome{*alone.status(), {lines.begin(), lines.end()}, bytes});
      } catch (const RunAgain&) {  // `exchanged` has what the next attempt needs
      } catch (const CannotRun& why) {
        return packed(Outcome{-1, {why.what()}, {}});
      }
    }
  };
  Outcome outcome{-1, {}, {}};
  const auto take = [&outcome](JobResult&& job) {
    outcome = job.death ? Outcome{-1, {sim::words(*job.death)}, {}} : unpacked<Outcome>(job.answer);
    return false;
  };
  run_in_workers(1, run, take, worker_settings(*this, {}));
  return outcome;
}

// ---- their scenarios

const ScenarioFormat& TestKind::format() const {
  static const ScenarioFormat kFormat(kProcesses | kUsersCode, true, test_keys());
  return kFormat;
}

std::vector<NamedScenario> TestKind::scenarios() const {
  std::vector<NamedScenario> all;
  for (const std::string& test : tests_) all.push_back({test, scenario_text_});
  return all;
}

void TestKind::fit(Scenario& scenario) const {
  if (test_keys_of(scenario).test.empty()) test_keys_of(scenario).test = scenario.file;
}

void TestKind::pin(Scenario& scenario) const {
  pin_timing(scenario);
  test_keys_of(scenario).variables = command_->fingerprint();
}

std::vector<ScenarioChange> TestKind::simplifications() const { return {set_usual_speed}; }

std::unique_ptr<Cluster> TestKind::make_cluster() const { return make_test_cluster(*this); }

// ---- their failures

std::string TestKind::repro(const std::string& file, std::uint64_t seed) const {
  std::string line = program() + " run --test " + reports::shell_word(file) + " --seed " +
                     std::to_string(seed) + " --variables " + command_->fingerprint();
  if (command_->has_moved) line += " --in " + reports::shell_word(command_->folder);
  return line + run_arguments(command_->shown);
}

// Shards may have the project in different folders.
reports::SystemId TestKind::system_id() const {
  Arguments words = command_->shown;
  for (std::string& word : words)
    if (word.starts_with('/') || word.starts_with('.')) word = plain_path(word);
  return {
      {},
      {},
      std::string(options.demands.any_speed ? "test --any-speed" : "test") + run_arguments(words)};
}

std::string TestKind::run_arguments(const Arguments& words) const {
  std::string line;
  if (options.is_whole) line += " --whole";
  if (options.time_limit)
    line += " --time-limit " + std::to_string(options.time_limit->us() / 1000) + "ms";
  if (options.demands.hold != Demands().hold)
    line += " --hold " + std::to_string(options.demands.hold.us() / 1000) + "ms";
  if (options.memory_mib != TestOptions().memory_mib)
    line += " --memory-mib " + std::to_string(options.memory_mib);
  line += " --";
  for (const std::string& word : words) line += ' ' + reports::shell_word(word);
  return line;
}

void TestKind::diagnose(const Scenario& scenario, const Violated& seen,
                        reports::ReplayResult& story) const {
  failed_seeds_.emplace(scenario.file, story.seed);
  diagnose_test(*this, options.demands, scenario, seen, story);
}

}  // namespace quorate::sim::program
