// quorate sweep FILE... [--mistake NAME] [--history FOLDER], and the options of sim/sweep
#include <memory>

#include "sim/cli/commands.h"
#include "sim/cli/history_folder.h"
#include "sim/cli/own_nodes.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/sweep/commands.h"

namespace quorate::cli {

namespace {

struct OwnSweepArguments : SweepArguments {
  std::string mistake;
  std::string history;
};

int run(const OwnSweepArguments& options) {
  catch_interrupts();
  const std::vector<sim::Scenario> scenarios = read_scenarios(options.scenarios);
  OwnNodes nodes(rules_of(options.mistake), options.mistake, !options.history.empty());
  check_it_can_show("--mistake", options.mistake, scenarios);
  const HistoryFolder histories(options.history);
  bool is_written = true;
  const int code = run_sweep(options, nodes, scenarios, [&](reports::SweepResult& result) {
    if (!options.mistake.empty() && result.violations == 0 && !result.interrupted)
      result.unshown.shown_by = command_that_shows(options.mistake);
    is_written = histories.write(result);
  });
  return exit_code(code, is_written);
}

}  // namespace

Command add_sweep(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("sweep", "Run scenarios with many seeds and report what fails");
  const auto options = std::make_shared<OwnSweepArguments>();
  command->add_option("FILE", options->scenarios, kScenarioHelp)->required();
  command->add_option("--jobs", options->jobs, "number of threads (default: one per core)")
      ->check(CLI::Range(1, 1024));
  command->add_option("--mistake", options->mistake, kMistakeHelp);
  add_sweep_options(*command, *options);
  command->add_option("--history", options->history,
                      "write the clients' requests and answers to this folder, one file for each "
                      "failure in the report: SCENARIO-SEED.jsonl, for `quorate check`");
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
