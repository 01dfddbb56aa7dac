// quorate explore FILE [--faults N] [--only KIND,...] [--seed N] [--mistake NAME] [--jobs N]
#include <iostream>
#include <memory>

#include "reports/words.h"
#include "sim/cli/commands.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/commands/cli.h"
#include "sim/json/wording.h"
#include "sim/scenario/scenario_json.h"
#include "sim/scenario/scenario_names.h"
#include "sim/search/explore.h"

namespace quorate::cli {

namespace {

struct ExploreArguments {
  std::string file;
  std::string seed;
  std::string mistake;
  std::vector<std::string> only;
  int faults = 1;
  int jobs = default_jobs();
};

std::vector<sim::FaultKind> kinds_of(const std::vector<std::string>& only) {
  std::vector<sim::FaultKind> kinds;
  if (only.empty())
    for (const auto& kind : sim::names<sim::FaultKind>()) kinds.push_back(kind.value);
  const std::vector<std::string_view> words = sim::words_of<sim::FaultKind>();
  for (const std::string& word : only) {
    const auto kind = sim::from_text<sim::FaultKind>(word);
    if (!kind)
      throw BadInput("--only: there is no fault " + sim::reading::in_quotes(word) +
                     sim::reading::did_you_mean(word, words) +
                     " (faults: " + sim::reading::joined(words) + ")");
    kinds.push_back(*kind);
  }
  return kinds;
}

std::string counted_faults(std::size_t count) { return reports::counted(count, "fault"); }

// "1 fault: at 12 of 124 moments, 3,211 runs"
void show_tried(std::uint64_t runs, int faults, std::size_t tried, std::size_t openings) {
  show_progress(counted_faults(static_cast<std::size_t>(faults)) + ": at " +
                reports::grouped(tried) + " of " + reports::counted(openings, "moment") + ", " +
                reports::counted(runs, "run"));
}

std::string verdict(const sim::Explored& explored) {
  std::uint64_t runs = 0;
  for (const std::uint64_t count : explored.runs) runs += count;
  const std::string played = reports::counted(runs, "run");
  const std::size_t most = explored.runs.size() - 1;
  if (explored.broken)
    return explored.broken->violated.check + ": " + explored.broken->violated.sentence +
           "\n  needs  " + counted_faults(most) + ", found in " + played + "\n";
  const std::string at = " at any of " + reports::counted(explored.openings, "moment");
  if (!explored.is_whole)
    return "interrupted with " + counted_faults(most) + at + ": no check was violated in " +
           played + "\n";
  return "no check is violated by " + (most > 1 ? "up to " : std::string()) + counted_faults(most) +
         at + ": " + played + "\n";
}

// The scenario goes to standard output, for a file; what was found to standard error, for a person.
int run(const ExploreArguments& options) {
  sim::ExploreOptions how;
  how.kinds = kinds_of(options.only);
  const auto& [rules, scenario, seed] = one_run(options.file, options.seed, options.mistake);
  catch_interrupts();
  how.faults = options.faults;
  how.jobs = options.jobs;
  how.mistake = options.mistake;
  how.interrupted = &interrupted();
  how.progress = show_tried;
  const sim::Explored explored = sim::explore(scenario, seed, rules, how);
  end_progress();
  const bool is_written = !explored.broken || print(sim::write_scenario(explored.broken->scenario));
  std::cerr << verdict(explored);
  if (explored.broken) return exit_code(kViolated, is_written);
  return explored.is_whole ? kFine : kInterrupted;
}

}  // namespace

Command add_explore(CLI::App& app) {
  CLI::App* command = app.add_subcommand(
      "explore", "Try each fault at each moment of one run; print the first failure as a scenario");
  const auto options = std::make_shared<ExploreArguments>();
  command->add_option("FILE", options->file, kScenarioHelp)->required();
  command->add_option("--faults", options->faults, "the most faults in one run (default: 1)")
      ->check(CLI::Range(0, 9));
  command
      ->add_option("--only", options->only,
                   "only these kinds, separated by commas: " +
                       sim::reading::joined(sim::words_of<sim::FaultKind>()))
      ->delimiter(',')
      ->allow_extra_args(false);  // or it would take FILE for one more
  command->add_option("--seed", options->seed, "the seed of the run (default: the scenario's own)");
  command->add_option("--mistake", options->mistake, kMistakeHelp);
  command->add_option("--jobs", options->jobs, "number of threads (default: one per core)")
      ->check(CLI::Range(1, 1024));
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
