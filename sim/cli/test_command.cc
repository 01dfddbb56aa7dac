// quorate test -- COMMAND, and quorate run --test NAME -- COMMAND
#include <filesystem>
#include <iostream>

#include "core/base/config/config.h"
#include "reports/text/violation_text.h"
#include "sim/cli/commands.h"
#include "sim/cli/pack_options.h"
#include "sim/harness/commands/debugger.h"
#include "sim/harness/commands/failure_folder.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/explain/crash_stack.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/failure_file.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/program/reproduce/pack.h"
#include "sim/suite/build_tool.h"
#include "sim/suite/test_kind.h"
#endif

namespace quorate::cli {

#if QUORATE_RUNS_PROGRAMS

namespace {

using sim::program::TestKind;

struct TestArguments {
  TestKind kind;
  std::string time_limit, hold, files;
  std::vector<std::string> without;
  bool fails_fast = false;
  std::string notes;                    // see build_tool.h
  std::string test, variables, folder;  // of `run`
};

template <class Value>
Value& value_of(Command& command, const char* option) {
  return *std::get<Value*>(command.option(option).target);
}

Duration parse_hold(const std::string& text) {
  const Duration hold = milliseconds(parse_duration_us(text, "--hold") / 1000);
  if (hold < sim::program::kLongestShortHold || hold > milliseconds(10'000))
    throw BadInput("--hold: " + reports::printable(text) + " is not between 4ms and 10s");
  return hold;
}

void set_test_options(TestArguments& given) {
  if (!given.time_limit.empty())
    given.kind.options.time_limit =
        microseconds(parse_duration_us(given.time_limit, "--time-limit"));
  if (!given.hold.empty()) given.kind.options.demands.hold = parse_hold(given.hold);
  for (const std::string& word : given.without) {
    if (word == "together")
      given.kind.options.runs_together = false;
    else
      given.kind.options.without |=
          bit_of(word == "stall" ? sim::FaultKind::stall : sim::FaultKind::preemption);
  }
}

// `stored`: as for TestKind::load().
TestKind& load_tests(Command& command, const std::set<std::string>& stored) {
  auto& given = command.arguments<TestArguments>();
  const auto& words = command.arguments<CommandWords>();
  if (words.empty()) throw BadInput(command.name + ": a command must follow --");
  std::error_code none;
  if (std::filesystem::exists(given.files, none) && !std::filesystem::is_empty(given.files, none))
    throw BadInput("--files: " + given.files + " is there already, and is not empty");
  if (!given.files.empty()) given.files = std::filesystem::absolute(given.files);
  if (!given.folder.empty() && ::chdir(given.folder.c_str()) != 0)
    throw BadInput("--in: there is no folder " + reports::printable(given.folder));
  set_test_options(given);
  for (const std::string& notice : given.kind.load(words, stored))
    complain(reports::printable(notice));
  return given.kind;
}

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
         (profile.empty() || write_file("-test.coverprofile", profile, coverage));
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
    return packed(sim::Runner(kind).run(test, seed, {.wants_failure_details = true}));
  };
  const auto take = [&result](sim::JobResult&& job) {
    result = sim::result_or_no_verdict(job);
    return false;
  };
  sim::run_in_workers(1, run, take, settings);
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
    const std::string why = run_in_new_process(kind, test, seed).cannot_run();
    if (!why.empty()) complain(reports::printable(test.file + ": " + why));
    is_written = is_written && why.empty();
  }
  return is_written;
}

// Such as `cargo nextest`, which asks its runner for the list of tests.
void pass_on_listing(const CommandWords& words) {
  if (words.empty()) return;
  const sim::program::Framework* const framework =
      sim::program::framework_of({words.front(), words}, sim::program::contents_of(words.front()));
  if (framework != nullptr && framework->only_lists(words)) sim::program::run_natively(words);
}

int sweep_tests(Command& command, Command& sweep) {
  const auto& given = command.arguments<TestArguments>();
  const auto& words = command.arguments<CommandWords>();
  if (!given.notes.empty() && !words.empty()) {
    sim::program::note_program(given.notes, words);
    return kFine;
  }
  pass_on_listing(words);
  std::set<std::string> stored;
  if (const auto& folder = value_of<std::string>(command, "--failures"); !folder.empty())
    for (const sim::FailureFolder kept(folder); const auto& [path, file] : kept.files())
      stored.insert(file.scenario);
  TestKind& kind = load_tests(command, stored);
  if (kind.scenarios().empty()) {
    complain("this program has no tests");
    return kFine;
  }
  value_of<bool>(sweep, "--keep-going") = !given.fails_fast;
  pack_first_failure(sweep, command.arguments<PackArguments>(), kind);
  const int verdict = sweep.action();
  if (interrupted()) return verdict;
  bool is_written = given.files.empty() || write_files_of_tests(kind, given.files);
  for (const sim::program::TestProgram& program : kind.programs())
    if (!program.tests().empty()) is_written = write_coverage(program) && is_written;
  return exit_code(verdict, is_written);
}

// ---- packs

// The program of a packed test.
struct PackedProgram {
  sim::program::Invocation invocation;
  std::string prefix;
  TestArguments& given;
};

void map_packed_program(const sim::JsonMapping& json, PackedProgram& program) {
  sim::program::Invocation& invocation = program.invocation;
  sim::program::TestOptions& options = program.given.kind.options;
  std::vector<std::string> variables = sim::program::environment_of(invocation.variables);
  json["command"].texts(invocation.words);
  json.require(!invocation.words.empty(), "the command is empty");
  json["folder"].text(invocation.folder);
  json["variables"].texts(variables);
  json["prefix"].text(program.prefix);
  json["whole"].flag(options.is_whole);
  json["without"].texts(program.given.without);
  json["time_limit"].text(program.given.time_limit);
  json["hold"].text(program.given.hold);
  json["memory_mib"].count(options.memory_mib);
  json["open_files"].count(options.open_files.soft);
  json["most_open_files"].count(options.open_files.hard);
  if (!json.reads()) return;
  for (const std::string& both : variables)
    invocation.variables[both.substr(0, both.find('='))] = both.substr(both.find('=') + 1);
}

// Of several programs only the test's own is loaded again, so that the pack has no other.
int pack_test(TestArguments& given, const PackArguments& pack, const RunArguments& run) {
  const sim::program::TestProgram& own =
      *given.kind.test_of(sim::find_scenario(given.kind, run.file)).program;
  PackedProgram program{own.invocation(), own.prefix(), given};
  const std::vector<std::string> kept = program.invocation.hide_variables(pack.also);
  return make_pack(pack, program.invocation.folder, run, [&] {
    given.kind.load_program(program.invocation, program.prefix);
    const std::string names = sim::reading::joined(sim::reading::Words(kept.begin(), kept.end()));
    return PackSubject{given.kind, sim::mapped_json(program, map_packed_program),
                       "Of your variables the test gets " +
                           (kept.empty() ? "none" : "only " + reports::printable(names)) +
                           "; --pack-also takes others."};
  });
}

void load_packed_test(TestArguments& given, const std::string& pack, Command& command) {
  const sim::reading::JsonValue facts = sim::program::open_pack(pack);
  PackedProgram program{{}, {}, given};
  map_packed_program(sim::JsonMapping(facts, sim::reading::Place(pack)), program);
  set_test_options(given);
  sim::program::TestOptions& options = given.kind.options;
  options.arguments_of_pack = " --system " + reports::shell_word(pack);
  options.is_debugged = command.name == "replay" && command.is_set("--gdb");
  given.kind.load_program(program.invocation, program.prefix);
}

// ---- one run

int run_one_test(Command& command) {
  auto& given = command.arguments<TestArguments>();
  given.kind.options.memory_mib = value_of<std::uint64_t>(command, "--memory-mib");
  const std::optional<sim::FailureFile> kept = sim::read_if_failure_file(given.test);
  TestKind& kind = load_tests(command, {kept ? kept->scenario : given.test});
  if (!kind.covers(given.test) && !kept)
    throw BadInput("--test: the command has no test " + sim::reading::in_quotes(given.test));
  const RunArguments arguments{given.test, value_of<std::string>(command, "--seed"), {}};
  if (const auto& pack = command.arguments<PackArguments>(); !pack.file.empty())
    return pack_test(given, pack, arguments);
  const sim::Scenario named = sim::find_scenario(kind, given.test);
  const KeptReplay replay(kind, named, arguments.seed_of(named));
  const sim::Scenario& scenario = replay.scenario;
  const std::uint64_t seed = replay.seed;
  if (given.variables.empty())
    given.variables = named.cluster.own.get<sim::program::TestKeys>().variables;
  if (!given.variables.empty() && given.variables != kind.invocation().fingerprint())
    complain(
        "warning: the environment variables differ from those of the sweep, so the run may differ, "
        "too");
  if (kind.options.is_debugged) {
    const std::uint64_t event = run_in_new_process(kind, scenario, seed).violated() ? 0 : 1;
    kind.options.on_output = print_to;
    return debug(kind, scenario, seed, event, /*goes_on=*/false);
  }
  kind.options.on_output = [](int descriptor, std::string_view bytes) {
    sim::send_part(static_cast<char>(descriptor) + std::string(bytes));
  };
  kind.options.files_to = given.files;
  const sim::RunResult run = run_in_new_process(kind, scenario, seed);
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
  if (run.violated())
    for (const sim::FurtherFailure& also : run.violated()->also)
      complain(reports::printable("it also fails: " + also.sentence));
  std::cerr << reports::listed("The stack", sim::stack_lines(run.failure_details.crash_stack))
            << reports::waits_text(sim::clues_of(run.failure_details.waits));
  return run.violated() ? kViolated : kUndecided;
}

void add_test_options(Command& command) {
  auto& to = command.arguments<TestArguments>();
  command.add("--whole", &to.kind.options.is_whole, "treat the whole command as one test");
  command
      .add("--without WHAT", &to.without,
           "leave out the holds of threads after calls (stall) or before instructions "
           "(preemption), or the runs of all tests together (together)")
      .one_of({"stall", "preemption", "together"})
      .comma_separated();
  command.add("--time-limit DURATION", &to.time_limit,
              "fail a test that takes more virtual time than this (default: give the run up after "
              "1h, as undecided)");
  command.add("--hold DURATION", &to.hold,
              "fail a test that fails if one thread is held for up to this long; a failure that "
              "needs a longer hold is only listed (default: 4ms)");
  command.add("--files FOLDER", &to.files, "copy the files that a test has written to this folder");
}

void add_test_to_run(Command& run) {
  auto& to = run.arguments<TestArguments>();
  run.add(
      "--test", &to.test,
      "repeat a run of `quorate test`; give the name of the test, or the file of a kept failure");
  const std::size_t first = run.options.size();
  add_test_options(run);
  run.add("--variables HASH", &to.variables,
          "warn if your environment variables differ from those of the reported run");
  run.add("--in FOLDER", &to.folder, "start in this folder");
  run.add("--gdb", &to.kind.options.is_debugged,
          "run under gdb, and stop before the failure, or else at the start")
      .excludes("--files");
  add_pack_options(run);
  run.option("--pack").excludes("--gdb").excludes("--files");
  for (std::size_t nth = first; nth < run.options.size(); ++nth) run.options[nth].needs("--test");
  run.footer += "\nWith --test, files, variables and exit codes are as in `quorate test`.";
  run.action = [&run, &to, plain = run.action] {
    return to.test.empty() ? plain() : run_one_test(run);
  };
}

}  // namespace

void add_test(Program& program) {
  add_test_to_run(program.command("run"));
  Command& command =
      program.add("test", "Run your own tests with many seeds and report what fails");
  TestKind& kind = command.arguments<TestArguments>().kind;
  add_sweep(command.arguments<Program>(), kind);
  Command& sweep = command.arguments<Program>().command("sweep");
  sweep.option("--seeds").help =
      "the seeds to run each test with: a count, or a range such as 0..99 (default: 1000, for at "
      "most two minutes)";
  sweep.option("--details").help = "also show each failed run in full, and each test's runs";
  sweep.option("--for").help = "run for this long in all, such as 30s, 10m or 2h";
  command.add("COMMAND", &command.arguments<CommandWords>(),
              "the test program and its arguments, after --");
  for (const char* const name :
       {"--seeds", "--for", "--first-seed", "--jobs", "--commit", "--failures", "--shard",
        "--results", "--details", "--json", "--junit", "--sarif"})
    command.options.push_back(sweep.option(name));
  command
      .add("--fail-fast", &command.arguments<TestArguments>().fails_fast,
           "stop at the first failure")
      .excludes("--failures")
      .excludes("--shard")
      .excludes("--results");
  command.add("--note-in FOLDER", &command.arguments<TestArguments>().notes, "").hidden();
  command.add("--any-speed", &kind.options.demands.any_speed,
              "also count failures that need a very fast or very slow machine");
  add_test_options(command);
  command.options.emplace_back(program.command("run").option("--memory-mib")).target =
      &kind.options.memory_mib;
  command.footer =
      "The tests of Go, Rust, GoogleTest, doctest, Catch2, pytest, unittest, node:test\n"
      "and JUnit run one by one and all together; so do those of `go test` and `cargo\n"
      "test`. Any other command is one test. Each gets your environment and a copy of\n"
      "the project.\n"
      "Exit codes: 0 passed; 1 a test has failed; 2 bad input; 4 undecided.";
  command.prepare = sweep.prepare;
  add_pack_options(command);
  command.action = [&command, &sweep] { return sweep_tests(command, sweep); };
}

int run_packed_test(Program program, int argc, char** argv) {
  TestArguments given;
  std::string pack;
  for (const auto add : {add_replay, add_why, add_shrink}) add(program, given.kind);
  for (Command& command : program.commands) {
    command.add("--system PACK", &pack, "the pack of the test");
    command.action = [&, action = command.action] {
      load_packed_test(given, pack, command);
      return action();
    };
  }
  return run_program(program, argc, argv);
}

#else

int run_packed_test(Program /*program*/, int /*argc*/, char** /*argv*/) {
  complain("programs can be tested only on Linux for x86-64");
  return kUndecided;
}

void add_test(Program& program) {
  program.add("test", "Run your own tests (only on Linux for x86-64)").action =
      program.command("run").action;
}

#endif

}  // namespace quorate::cli
