#include "sim/cli/test_runs.h"

#include <filesystem>
#include <iostream>
#include <stdexcept>

#include "reports/text/differences_text.h"
#include "reports/text/violation_text.h"
#include "sim/cli/packing.h"
#include "sim/cli/test_subject.h"
#include "sim/harness/commands/debugger.h"
#include "sim/harness/commands/folder_in_progress.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/run/brancher.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/suite/build_tool.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

using sim::program::TestKind;

namespace {

// From one more run, of all selected tests together.
bool write_coverage(const sim::program::TestProgram& program) {
  if (!program.cover_profile()) return true;
  const sim::program::Outputs run =
      program.run_calmly_with("-test.coverprofile=" + sim::program::exchange_path("coverage"));
  for (const std::string& line : run.lines)
    if (line.starts_with("coverage: ")) std::cerr << reports::printable(line) << '\n';
  const std::string coverage(run.file("coverage")), &profile = *program.cover_profile();
  if (coverage.empty()) complain("the run of all tests together has written no coverage");
  return !coverage.empty() &&
         (profile.empty() || write_output(output::kCoverage, profile, coverage));
}

void print_to(int descriptor, std::string_view bytes) {
  (descriptor == STDOUT_FILENO ? std::cout : std::cerr) << bytes << std::flush;
}

// Unlike a warm worker, it has the kind's present options. A part begins with its descriptor.
sim::RunResult run_in_new_process(const TestKind& kind, const sim::Scenario& test,
                                  std::uint64_t seed) {
  sim::WorkerSettings settings = sim::worker_settings(kind, {});
  settings.on_part = [](std::string_view part) { print_to(part.front(), part.substr(1)); };
  sim::RunResult result;
  const auto run = [&](std::uint64_t) {
    return packed(sim::Brancher(kind).run({test, seed, {.wants_failure_details = true}}));
  };
  const auto take = [&result](sim::JobResult&& job) {
    result = sim::result_or_no_verdict(job);
    return false;
  };
  sim::run_in_workers(1, run, take, settings);
  if (result.aborted() && result.aborted()->blame == sim::RunResult::Aborted::Blame::own_bug)
    throw std::runtime_error(result.cannot_run());
  return result;
}

bool write_files_of_tests(TestKind& kind, const std::string& folder) {
  bool is_written = true;
  for (const sim::Scenario& test : sim::default_scenarios(kind)) {
    std::string name = test.file.substr(0, 200);
    std::ranges::replace(name, '/', '_');
    const std::uint64_t seed = kind.telling_seed(test.file);
    kind.options.files_to = folder + '/' + name + '-' + std::to_string(seed);
    if (interrupted()) return false;
    const FolderInProgress copy(kind.options.files_to);
    const std::string why = run_in_new_process(kind, test, seed).cannot_run();
    if (sim::DeferredInterrupts::arrived() != 0) return false;
    if (!why.empty()) complain(reports::printable(test.file + ": " + why));
    is_written = is_written && why.empty();
  }
  return is_written;
}

// Such as `cargo nextest`, which asks its runner for the list of tests.
void pass_on_listing(const std::vector<std::string>& words) {
  const sim::program::Framework* const framework =
      sim::program::framework_of({words.front(), words}, sim::program::contents_of(words.front()));
  if (framework != nullptr && framework->only_lists(words)) sim::program::run_natively(words);
}

}  // namespace

int sweep_tests(const TestCommand& subject, const SweepRequest& request,
                const PackArguments& pack) {
  prepare_pack(pack);
  pass_on_listing(subject.words);
  std::set<std::string> stored;
  if (!request.report.failures.empty())
    for (const sim::FailureFolder kept(request.report.failures);
         const auto& [path, file] : kept.files())
      stored.insert(file.scenario);
  const std::unique_ptr<TestKind> kind = load_tests(subject, stored);
  if (kind->scenarios().empty()) {
    complain("this program has no tests");
    return kFine;
  }
  if (const sim::program::TestProgram& first = kind->programs().front();
      kind->programs().size() == 1 && !kind->options.is_whole && first.framework() == nullptr &&
      !first.invocation().declared)
    complain("this command counts as one test; --help names those that are swept test by test");
  const SweepOutcome sweep = run_sweep(*kind, request);
  pack_first_failure(pack, *kind, sweep);
  if (interrupted()) return sweep.exit_code;
  const std::string& files = subject.programs.files;
  bool is_written = files.empty() || write_files_of_tests(*kind, std::filesystem::absolute(files));
  for (const sim::program::TestProgram& program : kind->programs())
    if (!program.tests().empty()) is_written = write_coverage(program) && is_written;
  return exit_code(sweep.exit_code, is_written);
}

int run_one_test(TestCommand subject, const RunArguments& arguments) {
  std::string& files = subject.programs.files;
  if (!files.empty()) files = std::filesystem::absolute(files);  // before --in changes the folder
  const std::unique_ptr<TestKind> loaded = load_chosen_test(subject);
  TestKind& kind = *loaded;
  const sim::Scenario named = sim::find_scenario(kind, arguments.file);
  const KeptReplay replay(kind, named, arguments);
  const sim::Scenario& scenario = replay.scenario;
  const std::uint64_t seed = replay.seed;
  if (kind.options.is_debugged) {
    const sim::RunResult trial = run_in_new_process(kind, scenario, seed);
    if (trial.is_bad_input()) throw BadInput(trial.cannot_run());
    const std::uint64_t event = trial.violated() ? 0 : 1;
    kind.options.on_output = print_to;
    return debug(kind, scenario, seed, event, /*goes_on=*/false);
  }
  kind.options.on_output = [](int descriptor, std::string_view bytes) {
    sim::send_part(static_cast<char>(descriptor) + std::string(bytes));
  };
  kind.options.files_to = files;
  std::optional<FolderInProgress> copy;
  if (!files.empty()) copy.emplace(files);
  const sim::RunResult run = run_in_new_process(kind, scenario, seed);
  copy.reset();
  if (run.is_bad_input()) throw BadInput(run.cannot_run());
  if (const auto& reason = run.coverage.skip_reason) {
    complain(reports::printable("the test is skipped" + (reason->empty() ? "" : ": " + *reason)));
    return kUndecided;
  }
  if (!replay.caveat().empty()) complain(replay.caveat());
  if (!run.violated() && !run.is_given_up()) return kFine;
  complain(reports::printable(
      run.violated()
          ? "the test fails: " + run.violated()->sentence
          : "no verdict: " + (run.cannot_run().empty() ? reports::kAtLimit : run.cannot_run())));
  if (run.violated()) {
    for (const sim::FurtherFailure& also : run.violated()->also)
      complain(reports::printable("it also fails: " + also.sentence));
    std::cerr << reports::listed("The stack", sim::stack_lines(run.violated()->finding.frames));
  }
  std::cerr << reports::waits_text(sim::clues_of(run.failure_details.waits));
  std::cerr << reports::differences_text(run.failure_details.differences, /*needs_faults=*/false);
  return run.violated() ? kViolated : kUndecided;
}

}  // namespace quorate::cli
