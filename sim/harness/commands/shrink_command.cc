// shrink FILE [--seed N] [--for TIME]
#include <iostream>

#include "reports/text/violation_text.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/explain/needed_holds.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/shrink.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

// The scenario goes to standard output, for a file; what it shows to standard error, for a person.
int run_shrink(const sim::NodeKind& sound, const ShrinkRequest& request) {
  constexpr std::uint64_t kUsualEffort = 6'000'000, kUsualCostlyRuns = 500;
  sim::ShrinkOptions how{.interrupted = &interrupted(),
                         .effort = request.lasts.empty() ? kUsualEffort : UINT64_MAX,
                         .jobs = jobs_for(sound, request.jobs),
                         .costly_runs = kUsualCostlyRuns};
  if (!request.lasts.empty())
    how.deadline = request.start.lasting(parse_duration_us(request.lasts));
  const UnderTest tested(sound, request.run);
  const KeptReplay kept(tested.kind, tested.scenarios.front(), request.run);
  const std::uint64_t seed = kept.seed;
  catch_interrupts();
  WaitProgress progress(/*is_reticent=*/false);
  progress.count_down(how.deadline);
  how.progress = [&progress](const std::string& is, std::uint64_t runs) {
    progress.doing(is + ", after " + std::to_string(runs) + " runs");
  };
  const std::optional<sim::Shrunk> shrunk = sim::shrink(tested.kind, kept.scenario, seed, how);
  end_progress();
  if (!shrunk) {
    const sim::RunResult run =
        sim::run_one(tested.kind, kept.scenario, seed, {.checks_repeats = false});
    if (!run.cannot_run().empty()) throw sim::CannotRun(run.cannot_run());
    if (run.violated() && reports::is_expectation(run.violated()->check))
      throw BadInput(request.run.file +
                     ": only an expectation fails, and a smaller scenario would miss it for "
                     "another reason, so it is not shrunk; `replay --trace` shows what happened");
    throw BadInput(request.run.file + ": with seed " + std::to_string(seed) +
                   " no check is violated, so there is nothing to shrink" +
                   (kept.caveat().empty() ? "" : ": it has " + kept.caveat()));
  }
  if (!print(sim::write_scenario(sound.format(), shrunk->scenario))) return kNotWritten;
  std::cerr << shrunk->violated.check << ": " << reports::printable(shrunk->violated.sentence)
            << "\n  before  " << shrunk->was << "; "
            << reports::counted(shrunk->events_before, "event") << "\n  after   " << shrunk->is
            << "; " << reports::counted(shrunk->events, "event") << " (" << shrunk->runs
            << " runs tried)\n";
  if (shrunk->is_partial || how.deadline.has_passed() || interrupted())
    std::cerr << "The run is partly shrunk. To continue, shrink the result.\n";
  if (!interrupted())
    std::cerr << reports::holds_text(
        sim::needed_holds(tested.kind, shrunk->scenario, shrunk->scenario.seed));
  return interrupted() ? kInterrupted : kFine;
}

void declare(Command& command, ShrinkRequest& request, const sim::NodeKind& kind) {
  command.help =
      "Reduce a failing run to a small scenario that fails in the same way, and print that";
  add_run_arguments(command, kind, request.run);
  command.group("Search");
  command.add("--for DURATION", &request.lasts,
              "stop after this time, such as 30s (default: after a fixed amount of work, which "
              "gives the same result on every machine)");
  add_jobs_option(command, request.jobs);
}

}  // namespace quorate::cli
