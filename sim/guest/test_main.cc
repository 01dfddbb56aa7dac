// The program of a test: sweep, merge, replay, shrink and scenarios, with the words and exit codes
// of quorate.
#include <quorate/test.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <exception>
#include <iostream>
#include <memory>
#include <numeric>
#include <optional>
#include <sstream>

#include "sim/commands/cli.h"
#include "sim/commands/out_file.h"
#include "sim/commands/print_result.h"
#include "sim/guest/draw_replicas.h"
#include "sim/guest/explore_replicas.h"
#include "sim/guest/replay_replicas.h"
#include "sim/guest/shrink_replicas.h"
#include "sim/guest/swarms.h"
#include "sim/guest/sweep_replicas.h"
#include "sim/json/scenario_error.h"
#include "sim/json/wording.h"
#include "sim/scenario/scenario_json.h"
#include "sim/sweep/commands.h"

namespace quorate {

namespace {

using cli::BadInput;
using cli::Command;

// What all commands need.
struct Program {
  const Testing& testing;
  std::string name;  // as it was called
};

struct RunArguments {
  std::string scenario;
  std::string seed;
  std::string picture;
  bool trace = false;
  bool json = false;
};

// Runs name only the probes that they reach, so without a list none could ever be missed.
void check_probes_are_listed(const Program& program, const cli::ReportArguments& arguments) {
  if (arguments.needs_all_probes && program.testing.probes.empty())
    throw BadInput("--need-probes: Testing::probes is empty; list them there, or use --need-probe");
}

std::uint64_t seed_of(const sim::Scenario& scenario, const RunArguments& arguments) {
  return arguments.seed.empty() ? scenario.seed : cli::parse_seed("--seed", arguments.seed);
}

bool write_picture(cli::OutFile& file, const Program& program, const sim::Scenario& scenario,
                   std::uint64_t seed) {
  const std::optional<std::string> svg = sim::draw_replicas(program.testing, scenario, seed);
  if (!svg) {
    std::cerr << program.name << ": --picture: a node dies at its start or in explain()\n";
    return false;
  }
  file.text() << *svg;
  return file.close();
}

int run_replay(const Program& program, const RunArguments& arguments) {
  const sim::Scenario scenario = sim::read_replicas_scenario_of(arguments.scenario);
  const std::uint64_t seed = seed_of(scenario, arguments);
  cli::check_is_svg(arguments.picture);
  std::optional<cli::OutFile> picture;
  if (!arguments.picture.empty())
    picture.emplace("--picture", arguments.picture, std::vector{arguments.scenario});
  const cli::Report report =
      cli::report_as(arguments.json, picture && picture->is_standard_output());
  const reports::ReplayResult result = sim::replay_replicas(
      program.testing, scenario, seed, {.program = program.name, .trace = arguments.trace});
  bool is_written = !picture || write_picture(*picture, program, scenario, seed);
  is_written = cli::print_result(result, report) && is_written;
  return cli::exit_code(result.violations.empty() ? cli::kFine : cli::kViolated, is_written);
}

// The scenario goes to standard output, for a file; what it shows to standard error, for a person.
int run_shrink(const Program& program, const RunArguments& arguments) {
  const sim::Scenario scenario = sim::read_replicas_scenario_of(arguments.scenario);
  const std::uint64_t seed = seed_of(scenario, arguments);
  cli::catch_interrupts();
  const std::optional<sim::Shrunk> shrunk = sim::shrink_replicas(
      program.testing, scenario, seed, &cli::interrupted(),
      [](const std::string& is, std::uint64_t runs) {
        cli::show_progress(is + " left, after " + std::to_string(runs) + " runs");
      });
  cli::end_progress();
  if (!shrunk)
    throw BadInput(arguments.scenario + ": no check is broken with seed " + std::to_string(seed) +
                   ", so there is nothing to shrink");
  if (!cli::print(sim::write_replicas_scenario(shrunk->scenario))) return cli::kNotWritten;
  std::cerr << shrunk->violated.check << ": " << shrunk->violated.sentence << "\n  it had  "
            << shrunk->was << "\n  it has  " << shrunk->is << ", after " << shrunk->runs
            << " runs\n";
  return cli::interrupted() ? cli::kInterrupted : cli::kFine;
}

// As run_shrink().
int run_explore(const Program& program, const RunArguments& arguments, int faults) {
  const sim::Scenario scenario = sim::read_replicas_scenario_of(arguments.scenario);
  cli::catch_interrupts();
  sim::ExploreOptions options;
  options.faults = faults;
  options.interrupted = &cli::interrupted();
  options.progress = [](std::uint64_t runs, int, std::size_t tried, std::size_t moments) {
    cli::show_progress(reports::counted(runs, "run") + ", at moment " + std::to_string(tried + 1) +
                       " of " + std::to_string(moments));
  };
  const sim::Explored explored =
      sim::explore_replicas(program.testing, scenario, seed_of(scenario, arguments), options);
  cli::end_progress();
  const std::string runs =
      reports::counted(std::reduce(explored.runs.begin(), explored.runs.end()), "run") +
      " with up to " + reports::counted(static_cast<std::uint64_t>(faults), "fault") +
      ", at any of " + reports::counted(explored.openings, "moment");
  if (!explored.broken) {
    std::cerr << "no check is violated in " << runs
              << (cli::interrupted() ? " (interrupted)\n" : "\n");
    return cli::verdict_of(false, cli::interrupted());
  }
  const bool is_written = cli::print(sim::write_replicas_scenario(explored.broken->scenario));
  std::cerr << explored.broken->violated.check << ": " << explored.broken->violated.sentence
            << "\n  found in " << runs << '\n';
  return cli::exit_code(cli::kViolated, is_written);
}

int run_scenarios(const std::string& name) {
  std::string text;
  for (const sim::BuiltInSwarm& swarm : sim::swarms()) {
    if (swarm.name == name) return cli::exit_code(cli::kFine, cli::print(std::string(swarm.text)));
    const std::string padded = std::string(swarm.name) + std::string(18 - swarm.name.size(), ' ');
    text += padded + sim::read_replicas_scenario_of(std::string(swarm.name)).about + '\n';
  }
  if (!name.empty()) sim::read_replicas_scenario_of(name);  // says what there is
  return cli::exit_code(cli::kFine, cli::print(text));
}

Command add_sweep(CLI::App& app, const Program& program) {
  CLI::App* command = app.add_subcommand(
      "sweep", "Play scenarios with many seeds, and give a verdict (without a command: this)");
  const auto arguments = std::make_shared<cli::SweepArguments>();
  command->add_option("SCENARIO", arguments->scenarios,
                      "files, or names of built-in ones (default: all of those)");
  command->add_option("--jobs", arguments->jobs, "processes at a time (default: one per core)")
      ->check(CLI::Range(1, 1024));
  cli::add_sweep_options(*command, *arguments);
  return [arguments, &program] {
    cli::catch_interrupts();
    check_probes_are_listed(program, arguments->report);
    sim::SweptReplicas replicas(program.testing, program.name);
    return cli::run_sweep(*arguments, replicas, sim::read_replicas_scenarios(arguments->scenarios));
  };
}

Command add_merge(CLI::App& app, const Program& program) {
  const auto arguments = std::make_shared<cli::MergeArguments>();
  cli::add_merge_options(*app.add_subcommand("merge", cli::kMergeHelp), *arguments);
  return [arguments, &program] {
    check_probes_are_listed(program, arguments->report);
    return cli::run_merge(*arguments);
  };
}

std::shared_ptr<RunArguments> add_run_options(CLI::App* command, const char* seed) {
  const auto arguments = std::make_shared<RunArguments>();
  command->add_option("SCENARIO", arguments->scenario, "a file, or the name of a built-in one")
      ->required();
  command->add_option("--seed", arguments->seed, seed);
  return arguments;
}

Command add_replay(CLI::App& app, const Program& program) {
  CLI::App* command =
      app.add_subcommand("replay", "Play one scenario with one seed, and show its story");
  const auto arguments =
      add_run_options(command, "the run to play (default: the scenario's own seed)");
  command->add_flag("--trace", arguments->trace, "print each event on a line");
  command->add_option("--picture", arguments->picture, "draw the run as this SVG file");
  command->add_flag("--json", arguments->json, "print one JSON object and nothing else");
  return [arguments, &program] { return run_replay(program, *arguments); };
}

Command add_shrink(CLI::App& app, const Program& program) {
  CLI::App* command = app.add_subcommand(
      "shrink", "Reduce a run that fails to the smallest scenario that fails in the same way");
  const auto arguments =
      add_run_options(command, "the run that fails (default: the scenario's own seed)");
  return [arguments, &program] { return run_shrink(program, *arguments); };
}

Command add_explore(CLI::App& app, const Program& program) {
  CLI::App* command = app.add_subcommand(
      "explore", "Try each fault at each moment of one run; print the first failure as a scenario");
  const auto arguments =
      add_run_options(command, "the seed of the run (default: the scenario's own)");
  const auto faults = std::make_shared<int>(1);
  command->add_option("--faults", *faults, "the most faults in one run (default: 1)")
      ->check(CLI::Range(0, 9));
  return [arguments, faults, &program] { return run_explore(program, *arguments, *faults); };
}

Command add_scenarios(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("scenarios", "List the built-in scenarios, or print one of them as JSON");
  const auto name = std::make_shared<std::string>();
  command->add_option("NAME", *name, "the one to print");
  return [name] { return run_scenarios(*name); };
}

int run_program(int argc, char** argv, const Program& program) {
  CLI::App app{
      "Plays your replicas in thousands of runs, each with other delays, crashes and "
      "partitions, and checks what clients get."};
  app.name(program.name);
  app.require_subcommand(1);
  const std::pair<const char*, Command> commands[] = {
      {"sweep", add_sweep(app, program)},     {"merge", add_merge(app, program)},
      {"replay", add_replay(app, program)},   {"shrink", add_shrink(app, program)},
      {"explore", add_explore(app, program)}, {"scenarios", add_scenarios(app)}};
  std::vector<std::string> typed(argv + 1, argv + argc);
  const bool asks_for_help = !typed.empty() && (typed[0] == "--help" || typed[0] == "-h");
  if (typed.empty() || (typed[0].starts_with('-') && !asks_for_help))
    typed.insert(typed.begin(), "sweep");
  std::vector<std::string_view> names;
  for (const auto& command : commands) names.emplace_back(command.first);
  if (!asks_for_help && std::find(names.begin(), names.end(), typed[0]) == names.end())
    throw BadInput("there is no command " + sim::reading::in_quotes(typed[0]) +
                   sim::reading::did_you_mean(typed[0], names) +
                   " (commands: " + sim::reading::joined(names) + ")");
  std::reverse(typed.begin(), typed.end());  // as CLI11 wants them
  try {
    app.parse(typed);
  } catch (const CLI::ParseError& error) {
    std::ostringstream out;
    const int code = app.exit(error, out, std::cerr);
    return code != 0 ? cli::kBadInput : cli::exit_code(cli::kFine, cli::print(out.str()));
  }
  cli::refuse_empty_words(*app.get_subcommands().front());
  for (const auto& [name, command] : commands)
    if (app.got_subcommand(name)) return command();
  return cli::kBadInput;
}

}  // namespace

int test_main(int argc, char** argv, const Testing& testing) {
  std::signal(SIGPIPE, SIG_IGN);
  const Program program{testing, argc > 0 ? argv[0] : "test"};
  const auto complain = [&program](const std::string& why) {
    std::cerr << program.name << ": " << why << '\n';
    return cli::kBadInput;
  };
  try {
    return run_program(argc, argv, program);
  } catch (const sim::ScenarioError& error) {
    return complain(error.what());
  } catch (const BadInput& error) {
    return complain(error.what());
  } catch (const std::exception& error) {
    complain(std::string("a bug in quorate itself: ") + error.what());
    return cli::kOurBug;
  }
}

}  // namespace quorate
