#include "sim/harness/commands/commands.h"

#include <algorithm>
#include <filesystem>

#include "sim/harness/saved/failure_file.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink_steps.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/workers/usable_processors.h"

namespace quorate::cli {

namespace {

std::vector<sim::Scenario> find_all(const sim::NodeKind& kind,
                                    const std::vector<std::string>& words) {
  if (words.empty()) return sim::unfitted_default_scenarios(kind);
  std::vector<sim::Scenario> scenarios;
  for (const std::string& word : words)
    if (const auto kept = sim::read_if_failure_file(word))
      kind.add_known_assertions(kept->known_assertions);
  for (const std::string& word : words) scenarios.push_back(sim::unfitted_scenario(kind, word));
  return scenarios;
}

std::unique_ptr<sim::NodeKind> with_mistake_if_any(const sim::NodeKind& sound,
                                                   const std::string& mistake) {
  return mistake.empty() ? nullptr : sim::mistaken_kind(sound, "--mistake", mistake);
}

// A rebuilt program may have other sites, from which the same steps lead to another scenario.
sim::Scenario find_or_fall_back(const sim::NodeKind& kind, const std::string& word) try {
  return find_all(kind, {word}).front();
} catch (const sim::ScenarioError&) {
  const std::optional<sim::ShrunkName> name = sim::ShrunkName::parse(word);
  if (std::error_code none; !name || kind.is_trusted() || std::filesystem::exists(word, none))
    throw;
  sim::Scenario original = sim::with_seed(find_all(kind, {name->original}).front(), name->seed);
  complain(reports::printable(
      word + " can't be rebuilt, as the nodes, the scenario or quorate have changed. This is " +
      name->original + " with seed " + std::to_string(name->seed) + ", from which it was shrunk."));
  return original;
}

template <class Request>
void add_command(Program& program, const std::string& name, const sim::NodeKind& kind,
                 int (*function)(const sim::NodeKind&, const Request&), ShortHelp short_help = {}) {
  Command& command = program.add(name);
  command.short_help = std::move(short_help);
  declare(command, command.calls<Request>(std::bind_front(function, std::cref(kind))), kind);
}

int sweep_afresh(const sim::NodeKind& kind, const SweepRequest& request) {
  remove_old_outputs(request);
  return run_sweep(kind, request).exit_code;
}

int merge_afresh(const sim::NodeKind& kind, const MergeRequest& request) {
  remove_old_reports(request.report, request.results);
  return run_merge(kind, request);
}

}  // namespace

int run_test_program(const sim::NodeKind& kind, int argc, char** argv) {
  Program program{
      .name = kind.program(),
      .help =
          "Tests your nodes in many simulated runs, each with different delays, crashes\n"
          "and partitions, and checks what clients get.",
      .default_command = "sweep"};
  add_command(
      program, "replay", kind, run_replay,
      {{"small --seed 5 --trace"},
       {"--seed", "--mistake", "--trace", "--details", "--json", "--page", "--picture", "--gdb"}});
  add_command(program, "sweep", kind, sweep_afresh,
              {{"--for 5m --failures failures"},
               {"--seeds", "--for", "--jobs", "--keep-going", "--mistake", "--details", "--json",
                "--junit", "--failures"}});
  add_command(program, "shrink", kind, run_shrink, {{"small --seed 5 >smaller.json"}});
  add_command(program, "why", kind, run_why, {{"smaller.json --page why.html"}});
  add_command(program, "explore", kind, run_explore, {{"small --only crash"}});
  add_command(program, "merge", kind, merge_afresh,
              {{"results --junit quorate.xml"}, {"--failures", "--details", "--json", "--junit"}});
  add_command(program, "scenarios", kind, run_scenarios);
  add_command(program, "checks", kind, run_checks);
  if (!kind.known_mistakes().empty()) add_mistakes(program, kind);
  return run_program(program, argc, argv);
}

UnderTest::UnderTest(const sim::NodeKind& sound, const std::vector<std::string>& words,
                     const std::string& mistake)
    : mistaken(with_mistake_if_any(sound, mistake)),
      kind(mistaken ? *mistaken : sound),
      scenarios(find_all(sound, words)) {
  sim::check_mistake_can_show(kind, "--mistake", scenarios);
}

UnderTest::UnderTest(const sim::NodeKind& sound, const RunArguments& run)
    : mistaken(with_mistake_if_any(sound, run.mistake)), kind(mistaken ? *mistaken : sound) {
  if (!run.seed.empty()) parse_seed("--seed", run.seed);
  scenarios = {find_or_fall_back(sound, run.file)};
  sim::check_mistake_can_show(kind, "--mistake", scenarios);
  sound.fit(scenarios.front());
}

std::uint64_t RunArguments::seed_of(const sim::Scenario& scenario) const {
  // After a fallback, --seed belongs to the shrunk scenario that is gone.
  if (scenario.file != file && sim::ShrunkName::parse(file)) return scenario.seed;
  return seed.empty() ? scenario.seed : parse_seed("--seed", seed);
}

void add_run_arguments(Command& command, const sim::NodeKind& kind, RunArguments& to) {
  command.group("Run");
  command.add("FILE", &to.file, scenario_help(kind)).required();
  command.on_extra_argument = kUseSweep;
  command.add("--seed N", &to.seed, "the seed of the run (default: the scenario's own)");
  add_mistake_option(command, kind, to.mistake);
}

std::string scenario_help(const sim::NodeKind& kind) {
  return "a scenario: a file, or a name that `" + kind.program() + " scenarios` lists";
}

void add_mistake_option(Command& command, const sim::NodeKind& kind, std::string& to) {
  if (!kind.known_mistakes().empty())
    command.add("--mistake NAME", &to,
                "enable a planted bug (`" + kind.program() + " mistakes` lists them)");
}

void add_jobs_option(Command& command, int& to) {
  command
      .add("--jobs", &to,
           "number of worker processes (default: one per usable core, as far as the memory allows)")
      .within(1, 1024);
}

int jobs_for(const sim::NodeKind& kind, int given) {
  // Three JVMs take about this much. A container with 2 GiB has room for two, beside quorate.
  constexpr std::int64_t kBytesPerCostlyJob = 950 << 20;
  if (given > 0) return given;
  if (kind.shares_process()) return default_jobs();
  return static_cast<int>(
      std::clamp<std::int64_t>(sim::usable_memory() / kBytesPerCostlyJob, 1, default_jobs()));
}

void check_has_history(const sim::NodeKind& kind) {
  if (!kind.traits().has_known_history)
    throw BadInput(
        "--history: these clients have a workload of their own, which `quorate check` "
        "can't read; --trace shows their requests and answers");
}

void warn_of_secrets(const sim::NodeKind& kind, const std::string& option) {
  if (const std::set<std::string> names = kind.traits().secrets.names(); !names.empty())
    complain("warning: the output of " + option + " may have the values of these secrets: " +
             reports::printable(sim::join({names.begin(), names.end()}, ", ")));
}

}  // namespace quorate::cli
