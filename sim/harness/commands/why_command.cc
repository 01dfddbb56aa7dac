// why FILE [--seed N] [--runs N] [--for TIME] [--page OUT] [--json]
#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/kept_replay.h"
#include "sim/harness/commands/page_file.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/run_page.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

void print_needed_faults(const reports::Why& so_far) {
  std::string needed;
  for (const reports::FaultNeed& fault : so_far.faults)
    if (fault.is_needed || fault.group > 0)
      needed += "\n  " + reports::virtual_time(fault.at_us) + "  " +
                reports::printable(fault.words) +
                (fault.is_needed ? "" : " (or another such fault)");
  end_progress();
  complain("by the first runs, the failure needs" +
           (needed.empty() ? " no particular fault" : ':' + needed) +
           "\nNow measuring the chances; Ctrl-C prints the results so far.");
}

}  // namespace

int run_why(const sim::NodeKind& sound, const WhyRequest& request) {
  const RunArguments& run = request.run;
  const std::int64_t lasts_us = parse_duration_us(request.lasts);
  const UnderTest tested(sound, run);
  const KeptReplay kept(tested.kind, tested.scenarios.front(), run);
  const sim::Scenario& scenario = kept.scenario;
  const std::uint64_t seed = kept.seed;
  std::optional<OutFile> page = page_file(request.page, {run.file});
  const Report form = report_as(request.json, takes_standard_output(request.page));
  reports::ReplayResult result = sim::replay(tested.kind, scenario, seed);
  if (result.is_given_up() && !result.reason.empty()) throw sim::CannotRun(result.reason);
  if (result.violations.empty())
    throw BadInput(run.file + ": with seed " + std::to_string(seed) +
                   " no check is violated, so there is nothing to explain" +
                   (kept.caveat().empty() ? "" : ": it has " + kept.caveat()));
  kept.add_to(result);
  catch_interrupts();
  sim::WhyOptions how{
      .runs = request.runs, .jobs = {jobs_for(sound, request.jobs)}, .lasts_us = lasts_us};
  if (form == Report::text && !sound.is_trusted()) how.on_faults = print_needed_faults;
  add_why_to(result, tested.kind, scenario, /*is_reticent=*/request.json, how);
  result.explain.clear();
  const bool has_page = page && write_page(*page, sim::page_of(tested.kind, scenario, result));
  if (has_page) result.page = request.page;
  const bool is_written = print_result(result, form, request.details) && (has_page || !page);
  return exit_code(verdict_of(false, interrupted()), is_written);
}

void declare(Command& command, WhyRequest& request, const sim::NodeKind& kind) {
  command.help = "Find out which faults a failure needs, and when it became likely";
  add_run_arguments(command, kind, request.run);
  command.group("Search");
  command
      .add("--runs", &request.runs,
           "number of runs from which each chance is estimated (default: 48)")
      .within(8, 10'000);
  command.add("--for DURATION", &request.lasts,
              "stop when each job has used this much CPU time, such as 30s (default: 1m)");
  add_jobs_option(command, request.jobs);
  command.group("Output");
  command.add("--page FILE", &request.page, "also write the run and the result to this HTML file");
  command.add("--details", &request.details, kDetailsHelp);
  command.add("--json", &request.json, "print one JSON object");
  command.footer = "Exit codes: 0 explained; 2 bad input, or the run does not fail.";
}

}  // namespace quorate::cli
