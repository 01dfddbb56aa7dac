// explore FILE [--faults N] [--only KIND,...] [--seed N] [--jobs N]
#include <iostream>

#include "sim/harness/commands/commands.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/search/explore.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

sim::reading::Words words_of(const std::vector<sim::FaultKind>& kinds) {
  sim::reading::Words words;
  for (const sim::FaultKind kind : kinds) words.push_back(to_text(kind));
  return words;
}

std::vector<sim::FaultKind> kinds_of(const std::vector<sim::FaultKind>& all,
                                     const std::vector<std::string>& only) {
  std::vector<sim::FaultKind> kinds;
  const sim::reading::Words words = words_of(all);
  for (const std::string& word : only) {
    if (std::find(words.begin(), words.end(), word) == words.end())
      throw BadInput("--only: there is no fault " + sim::reading::in_quotes(word) +
                     sim::reading::did_you_mean(word, words) +
                     " (faults: " + sim::reading::joined(words) + ")");
    kinds.push_back(*sim::from_text<sim::FaultKind>(word));
  }
  // A replica may rely on messages that come once and in order, unless it is asked not to.
  // The faults of processes would double the runs of programs, which are costly.
  for (const sim::FaultKind kind : all)
    if (only.empty() && (sim::row_of(kind).features & (sim::kLooseMessages | sim::kDatagrams |
                                                       sim::kProcesses | sim::kCleanStop)) == 0)
      kinds.push_back(kind);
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

}  // namespace

// The scenario goes to standard output, for a file; what was found to standard error, for a person.
int run_explore(const sim::NodeKind& sound, const ExploreRequest& request) {
  sim::ExploreOptions how;
  how.kinds = kinds_of(sim::fault_kinds_of(sound), request.only);
  const UnderTest tested(sound, request.run);
  tested.kind.prepare({});
  const sim::Scenario& scenario = tested.scenarios.front();
  const std::uint64_t seed = request.run.seed_of(scenario);
  catch_interrupts();
  how.faults = request.faults;
  how.jobs = {jobs_for(sound, request.jobs), &interrupted()};
  how.progress = show_tried;
  const sim::Explored explored = sim::explore(tested.kind, scenario, seed, how);
  end_progress();
  const bool is_written =
      !explored.broken || print(sim::write_scenario(sound.format(), explored.broken->scenario));
  std::cerr << verdict(explored);
  if (explored.broken) return exit_code(kViolated, is_written);
  return explored.is_whole ? kFine : kInterrupted;
}

void declare(Command& command, ExploreRequest& request, const sim::NodeKind& kind) {
  command.help = "Try each fault at each moment of one run; print the first failure as a scenario";
  add_run_arguments(command, kind, request.run);
  command.group("Search");
  command.add("--faults", &request.faults, "combine up to this many faults in one run (default: 1)")
      .within(0, 9);
  command
      .add("--only FAULT", &request.only,
           "try only these kinds of fault, separated by commas: " +
               sim::reading::joined(words_of(sim::fault_kinds_of(kind))))
      .comma_separated();
  add_jobs_option(command, request.jobs);
}

}  // namespace quorate::cli
