#include "sim/cli/test_subject.h"

#include <sstream>

#include "sim/cli/file_type.h"
#include "sim/cli/packing.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/program/reproduce/pack.h"
#include "sim/program/system/date.h"
#include "sim/program/system/hidden_arguments.h"
#include "sim/suite/project_disk.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

using sim::program::TestKind;

namespace {

Duration parse_hold(const std::string& text) {
  const Duration hold = milliseconds(parse_duration_us(text, "--hold") / 1000);
  if (hold < sim::program::kLongestShortHold || hold > milliseconds(10'000))
    throw BadInput("--hold: " + reports::printable(text) + " is not between 4ms and 10s");
  return hold;
}

std::unique_ptr<TestKind> unloaded_kind(const TestArguments& test,
                                        const ProgramArguments& programs) {
  programs.check_files();
  auto kind = std::make_unique<TestKind>();
  sim::program::TestOptions& options = kind->options;
  options.is_whole = test.is_whole;
  options.demands.any_speed = test.any_speed;
  options.is_debugged = programs.is_debugged;
  if (test.memory_mib != 0) options.memory_mib = test.memory_mib;
  if (!test.time_limit.empty())
    options.time_limit = microseconds(parse_duration_us(test.time_limit, "--time-limit"));
  if (!test.date.empty() && !sim::program::midnight_of(test.date))
    throw BadInput(std::string("--date ") + sim::program::kDateRule);
  options.date = test.date;
  if (!test.hold.empty()) options.demands.hold = parse_hold(test.hold);
  for (const std::string& word : programs.without) {
    if (word == "together")
      options.runs_together = false;
    else if (word == "stall" || word == "preemption")
      options.without |=
          bit_of(word == "stall" ? sim::FaultKind::stall : sim::FaultKind::preemption);
    else
      throw BadInput("--without: tests have stall, preemption and together, but no " +
                     sim::reading::in_quotes(word));
  }
  return kind;
}

// All from which a pack loads its test again.
struct PackedProgram {
  sim::program::Invocation invocation = {};
  std::string prefix = {};
  TestArguments test = {};
  ProgramArguments programs = {};
  sim::program::OpenFilesLimit open_files = {};
};

void map_declared_test(const sim::JsonMapping& json, sim::program::DeclaredTest& test) {
  json["name"].text(test.name);
  json["project"].text(test.project);
  json["should_fail"].flag(test.should_fail);
  json["tap"].flag(test.speaks_tap);
  json["skip_exit_code"].count(test.skip_exit_code);
  json["skip_patterns"].texts(test.skip_patterns);
  json["timeout_ms"].count(test.timeout_ms);
}

// As a list of NAME=VALUE.
void map_assignments(const sim::JsonMapping& json, sim::program::TextsByName& values) {
  std::vector<std::string> list = sim::program::environment_of(values);
  json.texts(list);
  for (const std::string& both : list)
    values[both.substr(0, both.find('='))] = both.substr(both.find('=') + 1);
}

void map_packed_program(const sim::JsonMapping& json, PackedProgram& program) {
  sim::program::Invocation& invocation = program.invocation;
  json["command"].texts(invocation.words);
  json.require(!invocation.words.empty(), "the command is empty");
  json["folder"].text(invocation.folder);
  map_assignments(json["variables"], invocation.variables);
  if (json.has("secrets", !invocation.packed_secrets.empty()))
    map_assignments(json["secrets"], invocation.packed_secrets);
  json["prefix"].text(program.prefix);
  if (auto& declared = invocation.declared; json.has("declared", declared.has_value()))
    map_declared_test(json["declared"], declared ? *declared : declared.emplace());
  json["whole"].flag(program.test.is_whole);
  json["without"].texts(program.programs.without);
  json["time_limit"].text(program.test.time_limit);
  json["hold"].text(program.test.hold);
  if (json.has("date", true)) json["date"].text(program.test.date);
  json["memory_mib"].count(program.test.memory_mib);
  json["open_files"].count(program.open_files.soft);
  json["most_open_files"].count(program.open_files.hard);
}

std::unique_ptr<TestKind> load_packed_program(const PackedProgram& program) {
  std::unique_ptr<TestKind> kind = unloaded_kind(program.test, program.programs);
  kind->options.open_files = program.open_files;
  kind->load_program(program.invocation, program.prefix);
  return kind;
}

// Of several programs only the test's own is packed.
PackedProgram program_to_pack(const TestCommand& subject) {
  const std::unique_ptr<TestKind> kind = load_chosen_test(subject);
  const sim::program::TestProgram& own =
      *kind->test_of(sim::find_scenario(*kind, subject.chosen)).program;
  PackedProgram program{own.invocation(), own.prefix(), subject.test, subject.programs,
                        kind->options.open_files};
  program.invocation.packed_secrets = kind->secrets_in_arguments(own);
  program.test.is_whole = kind->options.is_whole;
  program.test.date = kind->options.date;
  program.test.memory_mib = kind->options.memory_mib;
  return program;
}

// The shell may have put a value of .env into the arguments without exporting it.
void check_variable(const std::string& name, const std::vector<std::string>& words) {
  const auto here = sim::program::Invocation::here(words);
  sim::Secrets secrets;
  here.add_secrets(secrets);
  if (!here.variables.contains(name) &&
      !sim::program::variables_in(words, secrets).names.contains(name))
    throw BadInput("this command needs the variable " + reports::printable(name) +
                   ", which is not set; export it");
}

}  // namespace

std::unique_ptr<TestKind> load_tests(const TestCommand& subject,
                                     const std::set<std::string>& stored) {
  std::unique_ptr<TestKind> kind = unloaded_kind(subject.test, subject.programs);
  if (subject.test.date.empty())
    kind->options.date = sim::program::date_after_files_in(
        sim::program::project_of(std::filesystem::current_path()), std::time(nullptr));
  if (!subject.chosen.empty()) kind->options.named_test = *stored.begin();
  for (const std::string& notice : kind->load(subject.words, stored))
    complain(reports::printable(notice));
  return kind;
}

std::unique_ptr<TestKind> load_chosen_test(const TestCommand& subject) {
  if (const std::string& folder = subject.test.folder;
      !folder.empty() && ::chdir(folder.c_str()) != 0)
    throw BadInput("--in: there is no folder " + reports::printable(folder));
  std::istringstream given(subject.test.variables);
  std::string variables;
  std::getline(given, variables, ',');
  for (std::string name; std::getline(given, name, ',');) check_variable(name, subject.words);
  const std::optional<sim::FailureFile> kept = sim::read_if_failure_file(subject.chosen);
  std::unique_ptr<TestKind> kind = load_tests(subject, {kept ? kept->scenario : subject.chosen});
  if (!kind->covers(subject.chosen) && type_of_file(subject.chosen) != FileType::failure_of_test)
    throw BadInput("the command has no test " + sim::reading::in_quotes(subject.chosen));
  if (variables.empty())
    variables = sim::find_scenario(*kind, subject.chosen)
                    .cluster.own.get<sim::program::TestKeys>()
                    .variables;
  if (!variables.empty() && variables != kind->invocation().fingerprint())
    complain(
        "warning: the environment variables differ from those of the sweep, so the run may differ, "
        "too");
  return kind;
}

std::unique_ptr<TestKind> load_packed_test(const Pack& subject) {
  const std::string& file = subject.system.file;
  if (subject.system.has_mechanism_options() || !subject.programs.without.empty() ||
      !subject.programs.files.empty())
    throw UsageError("the pack of a test takes none of the options for programs");
  const sim::reading::JsonValue facts = sim::program::open_pack(file);
  PackedProgram program{.programs = subject.programs};
  map_packed_program(sim::JsonMapping(facts, sim::reading::Place(file)), program);
  std::unique_ptr<TestKind> kind = load_packed_program(program);
  kind->options.pack = file;
  return kind;
}

int pack_test(const TestCommand& subject, const RunArguments& run, const PackArguments& pack) {
  PackedProgram program = program_to_pack(subject);
  const std::vector<std::string> kept = program.invocation.hide_variables(pack.also);
  return make_pack(pack, program.invocation.folder, run, [&] {
    const std::string names = sim::reading::joined(sim::reading::Words(kept.begin(), kept.end()));
    return PackSubject{load_packed_program(program), sim::mapped_json(program, map_packed_program),
                       "Of your variables the test gets " +
                           (kept.empty() ? "none" : "only " + reports::printable(names)) +
                           "; --pack-also takes others.",
                       /*is_test=*/true};
  });
}

}  // namespace quorate::cli
