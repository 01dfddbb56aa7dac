// quorate sweep FILE... [--seeds A..B | --for 30s] [--jobs N] [--mistake NAME] [--keep-going]
//               [--junit FILE] [--history FOLDER]
#include <memory>
#include <optional>

#include "reports/junit_report.h"
#include "reports/progress.h"
#include "sim/cli/history_folder.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/console/cli.h"
#include "sim/console/out_file.h"
#include "sim/console/print_result.h"
#include "sim/search/sweep.h"

namespace quorate::cli {

namespace {

struct SweepArguments {
  std::vector<std::string> files;
  std::string seeds = "0..999";
  std::string lasts;
  int jobs = default_jobs();
  std::string mistake;
  bool keep_going = false;
  bool json = false;
  std::string junit;
  std::string history;
};

sim::SweepOptions plan(const SweepArguments& options, std::size_t files) {
  sim::SweepOptions plan;
  const SeedRange seeds = parse_seeds(options.seeds);
  plan.first_seed = seeds.first;
  plan.last_seed = seeds.last;
  if (!options.lasts.empty()) plan.lasts_us = parse_duration_us(options.lasts);
  plan.jobs = options.jobs;
  plan.keep_going = options.keep_going;
  plan.with_history = !options.history.empty();
  plan.rules = &rules_of(options.mistake);
  plan.mistake = options.mistake;
  plan.wall_us = wall_us;
  plan.interrupted = &interrupted();
  const std::uint64_t each = seeds.last - seeds.first + 1;
  const bool is_known = !plan.lasts_us && files > 0 && each <= UINT64_MAX / files;
  const std::uint64_t total = is_known ? each * files : 0;
  const std::int64_t began = wall_us();
  auto shown_at = std::make_shared<std::int64_t>(0);
  plan.progress = [total, began, shown_at](std::uint64_t runs, std::uint64_t violations) {
    const std::int64_t now = wall_us();
    if (now - *shown_at < 100'000) return;
    *shown_at = now;
    show_progress(reports::progress_line(runs, total, static_cast<double>(now - began) / 1e6,
                                         violations, terminal_columns() - 1));
  };
  return plan;
}

int run(const SweepArguments& options) {
  catch_interrupts();
  const std::vector<sim::Scenario> scenarios = read_scenarios(options.files);
  const sim::SweepOptions swept = plan(options, scenarios.size());
  check_it_can_show("--mistake", options.mistake, scenarios);
  std::optional<OutFile> junit;
  if (!options.junit.empty()) junit.emplace("--junit", options.junit, options.files);
  const Report report = report_as(options.json, junit && junit->is_standard_output());
  const HistoryFolder histories(options.history);
  reports::SweepResult result = sim::sweep(scenarios, swept);
  end_progress();
  if (!options.mistake.empty() && result.violations == 0 && !result.interrupted)
    result.unshown.shown_by = command_that_shows(options.mistake);
  bool is_written = histories.write(result);
  is_written = print_result(result, report) && is_written;
  if (junit) {
    reports::write_junit(junit->text(), result);
    is_written = junit->close() && is_written;
  }
  return exit_code(verdict_of(result.violations > 0, result.interrupted), is_written);
}

}  // namespace

Command add_sweep(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("sweep", "Run scenarios with many seeds and report what fails");
  const auto options = std::make_shared<SweepArguments>();
  command->add_option("FILE", options->files, kScenarioHelp)->required();
  CLI::Option* seeds = command->add_option(
      "--seeds", options->seeds, "a range like 0..9999, or a number of seeds (default: 0..999)");
  command
      ->add_option("--for", options->lasts,
                   "run for this time instead, from seed 0 on: 30s, 10m, 2h")
      ->excludes(seeds);
  command->add_option("--jobs", options->jobs, "number of threads (default: one per core)")
      ->check(CLI::Range(1, 1024));
  command->add_option("--mistake", options->mistake, kMistakeHelp);
  command->add_flag("--keep-going", options->keep_going, "do not stop at the first violation");
  command->add_flag("--json", options->json, "print one JSON object");
  command->add_option("--junit", options->junit, "also write JUnit XML to this file");
  command->add_option("--history", options->history,
                      "write the clients' requests and answers to this folder, one file for each "
                      "failure in the report: SCENARIO-SEED.jsonl, for `quorate check`");
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
