#include "sim/suite/test_kind.h"

#include <ranges>

#include "reports/model/sweep_result.h"
#include "reports/model/test_outcome.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/harness/run/brancher.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/choice.h"
#include "sim/linux/cpu/processor.h"
#include "sim/program/system/date.h"
#include "sim/program/system/hidden_arguments.h"
#include "sim/suite/build_tool.h"
#include "sim/suite/declared_tests.h"
#include "sim/suite/diagnosis.h"
#include "sim/suite/project_disk.h"
#include "sim/suite/test_cluster.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::sim::program {

void members(Packing& each, ListedTest& of) {
  each.all_of(of, of.name, of.selector, of.skip_reason, of.has_failed);
}

namespace {

bool lists_by_running(const TestProgram& program) {
  return program.framework() != nullptr && program.framework()->traits.lists_by_running;
}

// The tests that a run of all of them has reported.
struct ReportedTests {
  std::vector<ListedTest> tests;  // in the order of Coverage::tests
  bool is_complete = false;
};

void members(Packing& each, ReportedTests& of) { each.all_of(of, of.tests, of.is_complete); }

// Returns an entry for each of the program's single tests, given one for each of `reported`.
std::vector<reports::RunTogether> for_each_test(const TestProgram& program,
                                                const std::vector<ListedTest>& reported,
                                                const std::vector<reports::RunTogether>& entries) {
  std::map<std::string, reports::RunTogether> by_name;
  for (const auto& [test, entry] : std::views::zip(reported, entries)) by_name[test.name] = entry;
  std::vector<reports::RunTogether> all;
  for (const Test& test : program.tests())
    if (test.is_listed()) all.push_back(by_name[test.listed.name]);
  return all;
}

}  // namespace

TestKind::TestKind()
    : NodeKind("quorate", {.code = KindTraits::Code::loaded,
                           .scenario_noun = reports::kTestNoun,
                           .enough_seeds = 1000,
                           .most_undecided_runs = 2}) {}

// ---- the tests

std::vector<std::string> TestKind::load(const Arguments& words,
                                        const std::set<std::string>& stored) {
  invocation_ = Invocation::here(words);
  options.stored_tests = stored;
  options.workers = worker_settings(*this, {});
  const TestProgram& typed = programs_.emplace_back(*invocation_, "", options);
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  if (const std::optional<std::string> file = file_of_tests(*invocation_))
    mutable_traits().source = reports::SourceLine{*file, 1};

  std::vector<std::string> notices;
  const bool is_tool = is_build_tool(words) || declares_tests(words);
  const bool was_one_test =
      is_tool || (typed.framework() && typed.framework()->traits.was_one_test);
  if (was_one_test && !options.is_whole && stored.contains(typed.file_name())) {
    options.is_whole = true;
    notices.push_back(
        "the command runs as one test, as with --whole, since a stored failure names it so: " +
        typed.file_name());
  }
  if (options.is_whole)
    programs_.front().take_as_one_test();
  else if (is_tool)
    notices = load_built_programs();
  else if (!lists_by_running(typed))
    programs_.front().list_tests(/*may_select_none=*/false);
  else if (!programs_.front().take_named(options.named_test))
    list_by_running(programs_.front());
  take_tests();
  if (!shell_variables_.names.empty()) notices.push_back(notice_of(shell_variables_));
  return notices;
}

void TestKind::load_program(Invocation program, std::string prefix) {
  if (const std::string missing = missing_mechanism(); !missing.empty()) throw CannotRun(missing);
  invocation_ = std::move(program);
  options.workers = worker_settings(*this, {});
  programs_.clear();
  TestProgram& only = programs_.emplace_back(*invocation_, std::move(prefix), options);
  if (options.is_whole)
    only.take_as_one_test();
  else if (lists_by_running(only))
    list_by_running(only);
  else
    only.list_tests_if_possible(/*may_select_none=*/false);
  take_tests();
}

TextsByName TestKind::secrets_in_arguments(const TestProgram& program) const {
  const Secrets& secrets = traits().secrets;
  TextsByName found;
  for (const auto& [text, name] : parts_of_argument(join(program.invocation().words, " "), secrets))
    if (!name.empty()) found[(secrets.hidden_in(text).starts_with('$') ? "$" : "") + name] = text;
  return found;
}

// Makes the run of "(all together)" with seed 0, which learns its tests from its own results.
void TestKind::list_by_running(TestProgram& program) {
  const auto run_all_tests = [&](std::uint64_t) {  // in a worker, whose changes do not last
    options.runs_together = true;
    options.time_limit.reset();  // it is for each test, and their number is not known yet
    options.on_results = [&](const TestResults& results) -> const Test& {
      ReportedTests reported{.tests = {}, .is_complete = results.is_complete};
      for (const TestResult& one : results.tests)
        reported.tests.push_back({.name = one.name,
                                  .selector = one.selector,
                                  .has_failed = one.state == TestResult::State::failed});
      program.take_listed(reported.tests, /*runs_one_together=*/true);
      take_tests();
      for (auto&& [listed, test] : std::views::zip(reported.tests, program.tests()))
        listed = test.listed;
      send_part(packed(reported));
      return program.tests().back();
    };
    program.take_listed({}, /*runs_one_together=*/true);
    take_tests();
    return packed(Brancher(*this).run({find_scenario(*this, program.tests().back().name), 0}));
  };
  ReportedTests reported;
  RunResult run = without_verdict(kCalledOff);
  WorkerSettings settings = options.workers;
  settings.on_part = [&](std::string_view part) { reported = unpacked<ReportedTests>(part); };
  const auto take = [&run](JobResult&& job) {
    run = result_or_no_verdict(job);
    return false;
  };
  run_in_workers(1, run_all_tests, take, settings);

  if (reported.is_complete && !reported.tests.empty())
    program.take_listed(reported.tests, run.has_failed() && !reported.tests.front().has_failed);
  else
    program.list_tests(/*may_select_none=*/false);
  if (program.tests().empty() || program.tests().back().together_of() == 0) return;
  const auto tests = static_cast<std::int64_t>(program.tests().back().together_of());
  if (options.time_limit &&
      (run.is_given_up() || (run.ended_at - Time()).us() / tests >= options.time_limit->us()))
    return;  // under that limit it would have had another end
  run.coverage.tests = for_each_test(program, reported.tests, run.coverage.tests);
  prepared_.runs_with_seed_0[program.tests().back().name] = std::move(run);
}

void TestKind::take_tests() {
  tests_.clear();
  for (const TestProgram& program : programs_)
    program.invocation().add_secrets(mutable_traits().secrets);
  shell_variables_ =
      variables_in({typed_words().begin() + 1, typed_words().end()}, traits().secrets);
  for (const TestProgram& program : programs_)
    for (const Test& test : program.tests()) tests_[test.name] = &test;
  // A failure to list the tests was saved under this name, and is replayed after its fix.
  for (const TestProgram& program : programs_)
    if (!program.prefix().empty() && !program.tests().empty())
      tests_.try_emplace(program.prefix() + "(all)", &program.tests().back());
  const bool has_jit =
      !programs_.front().invocation().declared &&
      std::set<std::string>{"node", "nodejs", "java"}.contains(programs_.front().file_name());
  scenario_text_ = test_scenario_text({options.demands, options.without, has_jit});
  // Only now, so that runs see the folder as a replay will: with the sweep's reports in it.
  if (!options.on_results) installed_files_ = InstalledFile::share();
}

std::vector<std::string> TestKind::load_built_programs() {
  Built built = is_build_tool(invocation_->words) ? build_tests(*invocation_)
                                                  : list_declared_tests(*invocation_);
  programs_.clear();
  bool has_tests = false;
  std::exception_ptr first_error;
  for (BuiltProgram& one : built.programs) {
    TestProgram& program = programs_.emplace_back(std::move(one.invocation), one.prefix, options);
    const std::exception_ptr error = program.list_tests_if_possible(/*may_select_none=*/true);
    if (!first_error) first_error = error;
    has_tests = has_tests || (!error && !program.tests().empty());
  }
  // If no program lists a test, the command itself is probably wrong.
  if (!has_tests && first_error) std::rethrow_exception(first_error);
  if (!has_tests) throw CannotRun("the command has no test to run");
  if (built.not_swept.empty()) return {};
  return {"not swept: " + built.not_swept};
}

const Test& TestKind::test_of(const Scenario& scenario) const {
  const auto found = tests_.find(test_keys_of(scenario).test);
  if (found != tests_.end()) return *found->second;
  throw FaultySystem("the command has no test " + reading::in_quotes(test_keys_of(scenario).test));
}

// ---- their scenarios

const ScenarioFormat& TestKind::format() const {
  static const ScenarioFormat kFormat(kProcesses | kCleanStop | kUsersCode, true, test_keys());
  return kFormat;
}

std::vector<NamedScenario> TestKind::scenarios() const {
  std::vector<NamedScenario> all;
  for (const TestProgram& program : programs_)
    for (const Test& test : program.tests()) all.push_back({test.name, scenario_text_});
  for (const auto& [name, test] : tests_)
    if (name != test->name) all.push_back({name, scenario_text_, {}, /*is_default=*/false});
  return all;
}

std::optional<std::uint64_t> TestKind::together_of(const Scenario& scenario) const {
  const Test& test = test_of(scenario);
  if (test.scope != Test::Scope::together && test.scope != Test::Scope::only) return {};
  return test.together_of();
}

bool TestKind::has_failed_before(const Scenario& scenario) const {
  return test_of(scenario).listed.has_failed;
}

// A swept scenario has no date, or shards from different days would not merge. Each pinned one has
// `variables`.
std::string TestKind::date_of(const Scenario& scenario) const {
  const TestKeys& keys = test_keys_of(scenario);
  return keys.date.empty() && keys.variables.empty() ? options.date : keys.date;
}

void TestKind::fit(Scenario& scenario) const {
  TestKeys& keys = test_keys_of(scenario);
  if (!keys.date.empty() && !midnight_of(keys.date))
    throw ScenarioError(scenario.file + ": `date` " + kDateRule);
  if (keys.test.empty()) keys.test = scenario.file;
}

void TestKind::pin(Scenario& scenario) const {
  pin_timing(scenario);
  test_keys_of(scenario).date = date_of(scenario);
  test_keys_of(scenario).variables = invocation_->fingerprint();
}

std::vector<ScenarioChange> TestKind::simplifications() const { return {set_usual_speed}; }

std::unique_ptr<Cluster> TestKind::make_cluster() const {
  return make_test_cluster(*this, weights_);
}

// ---- their failures

// Without the files that `go test -cover` has named.
const Arguments& TestKind::typed_words() const {
  const Invocation& first = programs_.front().invocation();
  return is_build_tool(invocation_->words) || first.declared ? invocation_->words : first.words;
}

reports::ShellCommand TestKind::arguments() const {
  if (!options.pack.empty()) return {{"--system", options.pack}};
  std::string variables = invocation_->fingerprint();
  for (const std::string& name : shell_variables_.names) variables += ',' + name;
  reports::ShellCommand command{
      {"--variables", variables, "--date", options.date}, typed_words(), shell_variables_};
  if (invocation_->has_moved) command = command.with({"--in", invocation_->folder});
  return command.with(run_options());
}

// `run` shows all that the test prints, as its author is used to seeing it.
std::string TestKind::repro(const std::string& file, std::uint64_t seed) const {
  if (!options.pack.empty()) return NodeKind::repro(file, seed);
  return command_of(*this, {"run", "--test", file, "--seed", std::to_string(seed)}).line();
}

std::string TestKind::subject(std::span<const Scenario> /*scenarios*/) const {
  return reports::ShellCommand{typed_words(), {}, shell_variables_}.line();
}

// Shards may have the project in different folders, and from different days. They may have one
// value under different names, so an argument with a secret counts by a short hash.
reports::SystemId TestKind::system_id() const {
  reports::ShellCommand command{{"test"}, typed_words()};
  for (std::string& word : command.after_dashes)
    if (shell_variables_.printed.contains(word))
      word = "hidden-" + reports::hex16(mix(reports::fingerprint_of(word))).substr(0, 4);
    else if (starts_with_any(word, {"/", "."}))
      word = plain_path(word);
  if (options.demands.any_speed) command.words.emplace_back("--any-speed");
  return {{}, {}, command.with(run_options()).line()};
}

Arguments TestKind::run_options() const {
  Arguments words;
  const auto add = [&words](const std::string& option, const std::string& value) {
    words.insert(words.end(), {option, value});
  };
  if (options.is_whole) words.emplace_back("--whole");
  std::string without = options.runs_together ? "" : ",together";
  for (const FaultRow& row : kFaultRows)
    if ((options.without & bit_of(row.kind)) != 0) without += ',' + std::string(row.word);
  if (!without.empty()) add("--without", without.substr(1));
  if (options.time_limit)
    add("--time-limit", std::to_string(options.time_limit->us() / 1000) + "ms");
  if (options.demands.hold != Demands().hold)
    add("--hold", std::to_string(options.demands.hold.us() / 1000) + "ms");
  if (options.memory_mib != TestOptions().memory_mib)
    add("--memory-mib", std::to_string(options.memory_mib));
  return words;
}

void TestKind::diagnose(const Scenario& scenario, const Violated& seen,
                        reports::ReplayResult& story) const {
  failed_seeds_.emplace(scenario.file, story.seed);
  diagnose_test(*this, options.demands, scenario, seen, story);
  // Other commands have the scenario "(all together)" for this. A saved flake has its faults in
  // the scenario, and so fails with each seed, too.
  if (declares_tests(invocation_->words) && !options.is_whole && passes_as_typed_ != false &&
      scenario.faults.empty() && always_fails(*this, scenario) && passes_as_typed())
    story.violations.front().sentence +=
        "; but the command passes as it was typed, so this test may need another one: --whole "
        "sweeps them together";
}

bool TestKind::passes_as_typed() const {
  if (!passes_as_typed_)
    passes_as_typed_ = TestProgram(without_building(*invocation_), "", options).passes_calmly();
  return *passes_as_typed_;
}

}  // namespace quorate::sim::program
