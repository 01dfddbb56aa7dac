// quorate shrink FILE [--seed N] [--mistake NAME]
#include <iostream>
#include <memory>

#include "sim/cli/commands.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/commands/cli.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/shrink.h"

namespace quorate::cli {

namespace {

struct ShrinkArguments {
  std::string file;
  std::string seed;
  std::string mistake;
};

// The scenario goes to standard output, for a file; what it shows to standard error, for a person.
int run(const ShrinkArguments& options) {
  const auto& [rules, scenario, seed] = one_run(options.file, options.seed, options.mistake);
  catch_interrupts();
  sim::ShrinkOptions how;
  how.mistake = options.mistake;
  how.interrupted = &interrupted();
  how.progress = [](const std::string& is, std::uint64_t runs) {
    show_progress(is + " left, after " + std::to_string(runs) + " runs");
  };
  const std::optional<sim::Shrunk> shrunk = sim::shrink(scenario, seed, rules, how);
  end_progress();
  if (!shrunk)
    throw BadInput(options.file + ": with seed " + std::to_string(seed) +
                   " no check is violated, so there is nothing to shrink");
  if (!print(sim::write_scenario(shrunk->scenario))) return kNotWritten;
  std::cerr << shrunk->violated.check << ": " << shrunk->violated.sentence << "\n  before  "
            << shrunk->was << "\n  after   " << shrunk->is << " (" << shrunk->runs
            << " runs tried)\n";
  return interrupted() ? kInterrupted : kFine;
}

}  // namespace

Command add_shrink(CLI::App& app) {
  CLI::App* command = app.add_subcommand(
      "shrink", "Reduce a failing run to the smallest scenario that fails the same check");
  const auto options = std::make_shared<ShrinkArguments>();
  command->add_option("FILE", options->file, kScenarioHelp)->required();
  command->add_option("--seed", options->seed,
                      "the seed of the failing run (default: the scenario's own)");
  command->add_option("--mistake", options->mistake, kMistakeHelp);
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
