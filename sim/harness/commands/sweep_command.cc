// sweep [FILE...], and merge RESULTS...
#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <optional>

#include "reports/model/summary.h"
#include "reports/model/sweep_warnings.h"
#include "reports/model/test_outcome.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/history_folder.h"
#include "sim/harness/commands/page_file.h"
#include "sim/harness/commands/sweep_outputs.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/commit.h"
#include "sim/harness/search/drills.h"
#include "sim/harness/search/result_file.h"
#include "sim/harness/search/saved_runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink_failures.h"
#include "sim/harness/search/sweep.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::cli {

namespace {

// With --for, for one run. The heaviest systems need minutes.
constexpr std::int64_t kLeastPatienceUs = 300'000'000;

// Its result will be merged or kept, and nobody waits for the first violation.
bool is_unattended(const SweepRequest& request) {
  return !request.shard.empty() || !request.results.empty() || !request.report.failures.empty();
}

// Git is asked only where the commit matters: a plain sweep prints the same in any folder.
std::string commit_of(const SweepRequest& request) {
  if (!request.commit.empty()) return request.commit;
  return is_unattended(request) || !request.lasts.empty() ? sim::current_commit() : "";
}

SeedRange seeds_of(const sim::NodeKind& kind, const SweepRequest& request,
                   const std::string& commit) {
  const std::string& seeds = request.seeds;
  const bool is_timed = !request.lasts.empty();
  const bool is_open = seeds.ends_with("..");
  if (is_open && !is_timed)
    throw BadInput("--seeds: " + sim::reading::in_quotes(seeds) +
                   " has no end; add the last seed, or a time with --for");
  if (is_timed && !is_open && !seeds.empty())
    throw BadInput("--for and --seeds both say when to stop; leave the range open, like 500..");
  if (!request.first_seed.empty() && seeds.contains(".."))
    throw BadInput("--first-seed and --seeds both say where to begin; leave one of them out");

  std::uint64_t offset = is_timed ? sim::first_seed_of(commit) : 0;
  if (is_open) offset = parse_seed("--seeds", seeds.substr(0, seeds.size() - 2));
  if (!request.first_seed.empty()) offset = parse_seed("--first-seed", request.first_seed);
  const std::string usual =
      std::to_string(request.scenarios.empty() ? kind.traits().default_seeds : 1000);
  const SeedRange range = is_timed ? SeedRange{} : parse_seeds(seeds.empty() ? usual : seeds);
  if (offset > sim::kLastSeed - range.last)
    throw BadInput("the seeds from " + std::to_string(offset) + " on go beyond the last one, " +
                   std::to_string(sim::kLastSeed));
  return {offset + range.first, is_timed ? sim::kLastSeed : offset + range.last};
}

sim::Shard shard_of(const SweepRequest& request) {
  return request.shard.empty() ? sim::Shard() : sim::parse_shard(request.shard, std::getenv);
}

sim::SweepPlan plan_of(const sim::NodeKind& kind, const SweepRequest& request,
                       const std::string& commit) {
  const SeedRange seeds = seeds_of(kind, request, commit);
  sim::SweepPlan plan{seeds.first, seeds.last};
  if (!request.lasts.empty()) plan.lasts_us = parse_duration_us(request.lasts);
  plan.shard = shard_of(request);
  // The default swarms of programs may take minutes for one run each, and so may a suite's tests.
  plan.runs_each_scenario = kind.shares_process() || !request.scenarios.empty();
  return plan;
}

void check_shard_needs_nothing(const ReportArguments& request) {
  if (request.needs_all_probes || !request.needed_probes.empty())
    throw BadInput("--need-probes: a shard sees only a part of the runs; give it to `merge`");
  if (request.needs_drills)
    throw BadInput("--need-drills: only one shard makes the drills; give it to `merge`");
  if (!request.denied_warnings.empty())
    throw BadInput("--deny: a shard sees only a part of the runs; give it to `merge`");
}

void check_needed_probes(const ReportArguments& request, const std::vector<std::string>& probes) {
  // Runs name only the probes that they reach, so without a list none could ever be missed.
  if (request.needs_all_probes && probes.empty())
    throw BadInput(
        "--need-probes: these nodes list no probes (Testing::probes); use --need-probe NAME");
  const sim::reading::Words known(probes.begin(), probes.end());
  for (const std::string& name : request.needed_probes)
    if (!known.empty() && std::find(known.begin(), known.end(), name) == known.end())
      throw BadInput("--need-probe: these scenarios have no probe " +
                     sim::reading::in_quotes(name) +
                     sim::reading::did_you_mean_one_of(name, known));
}

std::string result_file_of(const SweepRequest& request, sim::Shard shard) {
  if (request.results.empty()) return {};
  std::error_code none;
  if (std::filesystem::equivalent(request.results, request.report.failures, none))
    throw BadInput("--results and --failures name the same folder; each needs its own");
  return (std::filesystem::path(request.results) / sim::result_file_name(shard)).string();
}

std::string checked_result_file_of(const SweepRequest& request, sim::Shard shard) {
  std::string file = result_file_of(request, shard);
  if (!file.empty()) check_output(output::kResult, file, request.scenarios);
  return file;
}

std::optional<reports::SweepResult> interrupted_result(const sim::NodeKind& kind,
                                                       const std::string& file) {
  std::error_code none;
  if (!std::filesystem::is_regular_file(file, none) || std::filesystem::is_empty(file, none))
    return {};
  try {
    reports::SweepResult result = std::move(sim::read_results(kind, {file}).front().result);
    if (result.interrupted) return result;
  } catch (const sim::ScenarioError& error) {
    complain(std::string("beginning anew: ") + error.what());
  }
  return {};
}

// Any other result of this shard is removed: if the shard dies, that must not pass for its own.
// Returns the time that the continued result has taken.
std::int64_t continue_or_clear(const sim::NodeKind& kind, sim::Sweeper& sweeper,
                               const std::string& file) {
  constexpr double kLongestSeconds = 1e12;  // a damaged file may say more
  if (file.empty()) return 0;
  if (const std::optional<reports::SweepResult> earlier = interrupted_result(kind, file)) {
    const std::string why_not = sweeper.continue_from(*earlier);
    if (why_not.empty()) {
      complain("continuing " + file + " after " + reports::counted(earlier->runs, "run"));
      return std::llround(std::min(earlier->seconds, kLongestSeconds) * 1e6);
    }
    complain("beginning anew, since " + file + " can't be continued: " + why_not);
  }
  std::error_code error;
  std::filesystem::remove(file, error);
  if (error) throw BadInput("--results: can't replace " + file + ": " + error.message());
  return 0;
}

// Half a second after an interrupt, no run is waited for any more: not even a story's.
bool calls_off_runs(std::optional<std::int64_t>& seen_us) {
  constexpr std::int64_t kGraceUs = 500'000;
  if (!interrupted()) return false;
  if (!seen_us) seen_us = sim::wall_us();
  return sim::wall_us() - *seen_us >= kGraceUs;
}

// Before any run, so that no worker has to warm up twice.
void add_known_assertions(const sim::NodeKind& kind, const std::string& path) {
  if (path.empty()) return;
  const sim::FailureFiles files = sim::FailureFolder(path).files();
  kind.add_known_assertions(sim::KnownFailures(kept_entries(files)).assertions());
}

// A sweep of costly runs that is not told when to stop takes two minutes.
void set_default_time(const sim::NodeKind& kind, SweepRequest& request, bool is_reticent) {
  if (kind.shares_process() || !(request.seeds + request.lasts).empty()) return;
  request.lasts = "2m";
  if (request.first_seed.empty()) request.first_seed = "0";
  if (!is_reticent)
    complain("without --seeds or --for, this is --for 2m --first-seed " + request.first_seed +
             "; with --seeds N it makes the same runs each time");
}

// A failure that is marked as known needs no confirmation.
void confirm_failures(const sim::NodeKind& kind, const Confirmer& confirmer,
                      const sim::Deadline& deadline, reports::SweepResult& result) {
  const auto confirm = [&](reports::ReplayResult& story, const std::string& shrunk) {
    if (interrupted()) return;
    sim::Scenario scenario = shrunk.empty()
                                 ? sim::find_scenario(kind, story.scenario)
                                 : sim::read_scenario(kind.format(), shrunk, story.scenario);
    if (!shrunk.empty()) kind.fit(scenario);
    story.real = confirmer(scenario, shrunk.empty() ? story.seed : scenario.seed, deadline);
    if (interrupted()) story.real.reset();
  };
  for (reports::KeptFailure& kept : result.kept)
    if (kept.fails_sweep()) confirm(*kept.story, kept.shrunk);
  for (reports::Failure& failure : result.failures) {
    if (!failure.first || is_accepted(failure)) continue;
    if (const reports::KeptFailure* const kept = kept_of(failure, result);
        kept && kept->fails_sweep())
      failure.first->real = kept->story->real;
    else
      confirm(*failure.first, failure.shrunk);
  }
}

// A sweep of a cluster that has not formed is a waste of time, so this does not wait for its end.
void announce_idle_nodes(const ReportArguments& request, const sim::Prepared& prepared) {
  const std::string name(to_text(reports::WarningName::idle_node));
  const auto allows = [&name](const std::string& one) {
    return one == name || one == reports::kAllWarnings;
  };
  if (request.json || std::ranges::any_of(request.allowed_warnings, allows) ||
      std::ranges::any_of(prepared.allowed_warnings, allows))
    return;
  for (const auto& [one, count] : prepared.warnings) {
    if (one.warning != reports::WarningName::idle_node) continue;
    end_progress();
    complain("warning[" + name + "]: " + one.text);
  }
}

void check_has_needed_drills(const ReportArguments& request, const sim::Prepared& prepared) {
  if (request.needs_drills && prepared.drills.empty())
    throw BadInput("--need-drills: drills need a system file");
}

// The text shows only one run of each group.
bool has_report_of_each_scenario(const SweepRequest& request) {
  const ReportArguments& report = request.report;
  return report.json || report.is_for_caller || !report.junit.empty() || !request.results.empty();
}

sim::SweepOptions options_of(const sim::NodeKind& kind, const SweepRequest& request,
                             bool has_stated_end) {
  const std::string commit = commit_of(request);
  sim::SweepOptions options{.plan = plan_of(kind, request, commit),
                            .jobs = {jobs_for(kind, request.jobs), &interrupted()},
                            .keep_going = request.keep_going || is_unattended(request),
                            .history = !request.history.empty(),
                            .tells_each_scenario = has_report_of_each_scenario(request),
                            .progress = {},
                            .commit = commit,
                            .build = request.results.empty() ? 0 : sim::current_build()};
  if (const auto enough = kind.traits().enough_seeds; enough && !has_stated_end)
    options.plan.last_seed =
        options.plan.first_seed +
        std::min(options.plan.last_seed - options.plan.first_seed, *enough - 1);
  options.deadline = request.start.lasting(options.plan.lasts_us);
  options.jobs.longest_run_us =
      std::max(options.plan.lasts_us.value_or(INT64_MAX), kLeastPatienceUs);
  return options;
}

bool favours_swarms(const SweepRequest& request, const std::vector<sim::Scenario>& scenarios) {
  return !request.lasts.empty() ||
         (request.seeds.empty() && std::ranges::any_of(scenarios, sim::is_swarm));
}

void set_kept(reports::SweepResult& result, std::vector<reports::KeptFailure> kept) {
  result.kept = std::move(kept);
  for (const reports::KeptFailure& one : result.kept) result.observations.insert_range(one.caveats);
  sim::link_failures(result);
}

// Returns whether the sweep passes with the warnings that its options allow, or that `merge` can.
bool may_pass(const SweepRequest& request, reports::SweepResult result) {
  result.allowed_warnings.append_range(request.report.allowed_warnings);
  if (!request.results.empty()) result.allowed_warnings.emplace_back(reports::kAllWarnings);
  return verdict_of(result) == reports::SweepVerdict::passed;
}

// Sweeps the seeds. Unless they show a failure, it also makes the drills. Their cost is not known
// beforehand, so under --for they come at half time, and the seeds then get all that is left.
reports::SweepResult sweep_and_drill(const SweepRequest& request, sim::Sweeper& sweeper,
                                     const sim::FailureShrinker& shrinker,
                                     const std::vector<sim::PlannedDrill>& planned,
                                     const std::vector<reports::KeptFailure>& kept,
                                     const std::int64_t& reserve_us) {
  const sim::SweepOptions& options = shrinker.options;
  const auto run_seeds = [&](std::int64_t least_reserve_us) {
    reports::SweepResult result =
        sweeper.run([&] { return std::max(reserve_us, least_reserve_us); });
    set_kept(result, kept);
    return result;
  };
  if (planned.empty() || options.plan.shard.number != 1) return run_seeds(0);
  std::vector<reports::Drill> drills;
  reports::SweepResult result;
  for (const std::int64_t us : {options.deadline.left_us().value_or(0) / 2, std::int64_t{0}}) {
    result = run_seeds(us);
    if (!drills.empty() || !may_pass(request, result)) continue;
    shrinker.doing("making the drills");
    drills =
        sim::make_drills(shrinker.kind, planned, options.known, options.jobs, options.deadline);
  }
  result.interrupted = options.jobs.is_interrupted();
  if (may_pass(request, result)) result.drills = std::move(drills);
  for (std::size_t i = 0; i < result.drills.size(); ++i)
    if (result.drills[i].outcome == reports::Drill::Outcome::unnoticed)
      result.observations.merge(reports::Observations(planned[i].warnings_if_unnoticed));
  return result;
}

// Gives the seeds the time until `end` that the shrinks have not needed.
void sweep_spare_time(sim::Sweeper& sweeper, const sim::FailureShrinker& shrinker,
                      const std::vector<sim::Scenario>& scenarios, const sim::Deadline& end,
                      const std::int64_t& reserve_us, reports::SweepResult& result) {
  const sim::SweepOptions& options = shrinker.options;
  const std::int64_t spare_us = end.left_us().value_or(0);
  if (spare_us <= 0 || !options.keep_going || options.jobs.is_interrupted() ||
      verdict_of(result) != reports::SweepVerdict::violated)
    return;
  const std::int64_t most_reserve_us = *options.deadline.left_us() - spare_us / 2;
  reports::SweepResult later = sweeper.run([&] { return std::min(reserve_us, most_reserve_us); });
  sim::keep_shrunk_runs(result.failures, later);
  set_kept(later, std::move(result.kept));
  result = std::move(later);
  if (!sweeper.is_spoiled()) shrinker.shrink_all(scenarios, sweeper, end, result);
}

// Estimates the time that the failures in `result` need after they are shrunk, for their stories,
// pages and pack. `start_us` is the time until the first run, which packing takes twice more.
std::int64_t time_for_outputs_us(const SweepRequest& request, const reports::SweepResult& result,
                                 std::int64_t start_us) {
  constexpr double kRunsOfStory = 2, kRunsOfPage = 6, kRunsOfPack = 4;
  const std::vector<reports::FailureSummary> failures = summarize_failures(result);
  double runs =
      request.report.pages.empty() ? 0 : kRunsOfPage * static_cast<double>(failures.size());
  const bool is_violated = verdict_of(result) == reports::SweepVerdict::violated;
  const bool packs = request.has_pack && is_violated;
  runs += (is_violated ? kRunsOfStory : 0) + (packs ? kRunsOfPack : 0);
  double seconds = 0;
  for (const reports::SweptScenario& scenario : result.scenarios) seconds += scenario.seconds;
  const double run_us =
      seconds * 1e6 / static_cast<double>(std::max<std::uint64_t>(result.runs, 1));
  return std::llround(runs * run_us) + (packs ? 2 * start_us : 0);
}

// Returns the time that the seeds leave for the shrinks and the outputs.
std::int64_t time_for_failures_us(const SweepRequest& request, const sim::FailureShrinker& shrinker,
                                  const reports::SweepResult& result, std::int64_t start_us) {
  return std::min(shrinker.expected_us(result) + time_for_outputs_us(request, result, start_us),
                  shrinker.options.most_reserve_us());
}

void check_history_option(const sim::NodeKind& kind) {
  check_has_history(kind);
  warn_of_secrets(kind, "--history");
}

// `quorate test` takes its variables and its folder from its caller, and has no options for them.
reports::ShellCommand command_of_tests(const sim::NodeKind& kind) {
  reports::ShellCommand command = sim::command_of(kind, {"test"});
  std::vector<std::string>& words = command.words;
  if (const auto option = std::ranges::find(words, "--variables"); option != words.end())
    words.erase(option, option + 2);
  if (const auto option = std::ranges::find(words, "--in"); option != words.end()) {
    const std::string folder = std::move(option[1]);
    words.erase(option, option + 2);
    words.insert(words.begin(), {"env", "-C", folder});
  }
  return command;
}

// Adds the commands that the verdict suggests: a longer sweep, one that finishes the search near a
// saved failure, and one that shows a missed mistake.
void add_next_commands(const UnderTest& tested, const SweepRequest& request,
                       reports::SweepResult& result) {
  std::vector<std::string> words{"sweep"};
  words.insert(words.end(), request.scenarios.begin(), request.scenarios.end());
  reports::ShellCommand command =
      is_of_tests(result) ? command_of_tests(tested.kind) : sim::command_of(tested.kind, words);
  if (!request.report.failures.empty())
    command = command.with({"--failures", request.report.failures});
  // Only the runs of programs are so costly that a default sweep has few.
  if (!tested.kind.shares_process() && !is_of_tests(result)) result.command = command.line();
  if (!request.mistake.empty()) command = command.with({"--mistake", request.mistake});
  for (reports::KeptFailure& kept : result.kept)  // without --for, no search is cut short
    if (kept.is_cut_short || kept.missing_parts > 0)
      kept.search_command = command.with({"--seeds", "1"}).line();
  if (tested.mistaken && result.violations == 0 && !result.interrupted)
    result.unshown.shown_by = sim::command_that_shows_mistake(tested.kind);
}

// What is known decides how far the shards' runs have gone, so it can't be changed afterwards.
void check_same_known_failures(const reports::SweepResult& merged, const std::string& folder,
                               const sim::FailureFiles& files) {
  if (folder.empty() || !merged.known_files) return;
  const std::string why =
      sim::known_difference(sim::KnownFailures(kept_entries(files)).files(), *merged.known_files);
  if (!why.empty())
    throw BadInput("--failures: " + folder + " differs from what the shards had: " + why +
                   "; run them again with this folder, or a copy of it");
}

void add_report_options(Command& command, ReportArguments& to) {
  std::vector<std::string> names(std::begin(reports::kWarningNames),
                                 std::end(reports::kWarningNames));
  names.emplace_back(reports::kAllWarnings);
  command.group("Verdict");
  command.add("--allow NAME", &to.allowed_warnings, "accept the warning of this name")
      .one_of(names)
      .comma_separated();
  command
      .add("--deny NAME", &to.denied_warnings,
           "exit with code 5 if there is this warning, or with `all` any")
      .one_of(names)
      .comma_separated();
  command.group("Output");
  command.add("--details", &to.details, kDetailsHelp);
  command.add("--json", &to.json, "print one JSON object");
  command.add("--junit FILE", &to.junit, "also write JUnit XML to this file");
  command.add("--sarif FILE", &to.sarif, "also write SARIF to this file");
  command.add(
      "--pages FOLDER", &to.pages,
      "also write the result to index.html in this folder; a sweep adds a page for each failure");
}

void add_need_options(Command& command, ReportArguments& to) {
  command.group("Verdict");
  command.add("--need-probes", &to.needs_all_probes,
              "exit with code 5 if any probe was never reached");
  command.add("--need-probe NAME", &to.needed_probes,
              "exit with code 5 if this probe was never reached");
  command.add("--need-drills", &to.needs_drills,
              "exit with code 5 unless the checks notice every drill, in which quorate breaks your "
              "system on purpose");
}

SweepOutcome sweep_with(const sim::NodeKind& sound, const SweepRequest& request,
                        sim::SweepOptions options, const Confirmer& confirmer, bool is_reticent) {
  sim::Deadline& deadline = options.deadline;
  WaitProgress progress(is_reticent);
  progress.count_down(deadline);
  if (options.keep_going) progress.keep_going();
  const sim::Doing doing = [&progress](const std::string& what) { progress.doing(what); };
  std::optional<std::int64_t> seen_us;
  const sim::Supervisor supervisor([&] { return calls_off_runs(seen_us); }, doing);
  const UnderTest tested(sound, request.scenarios, request.mistake);
  options.plan.favours_swarms = favours_swarms(request, tested.scenarios);
  check_needed_probes(request.report, sound.probes_of(tested.scenarios));
  const HistoryFolder histories(request.history);
  if (!request.results.empty()) make_folder("--results", request.results);
  SweepOutputs outputs(request.report, sound, request.scenarios,
                       /*is_shard=*/!request.shard.empty());
  std::string result_file = checked_result_file_of(request, options.plan.shard);
  options.progress = std::bind_front(&SweepProgress::ran, &progress);
  std::int64_t start_us = 0;
  options.on_prepared = [&](const sim::Prepared& prepared) {
    start_us = deadline.elapsed_us();
    announce_idle_nodes(request.report, prepared);
  };
  std::vector<reports::KeptFailure> kept = kept_entries(outputs.failure_files());
  options.known = sim::KnownFailures(kept, tested.kind.traits().secrets);
  sim::SweepStart start =
      sim::start_sweep(tested.kind, tested.scenarios, request.scenarios.empty(), options);
  check_has_needed_drills(request.report, start.prepared);
  // Without the sites an earlier result can't be continued, so it stays as it is.
  if (start.is_all && interrupted_result(tested.kind, result_file)) result_file.clear();
  const sim::FailureShrinker shrinker{tested.kind, options, doing, !request.report.failures.empty(),
                                      !request.no_shrink && !request.report.details};
  std::int64_t reserve_us = 0;  // for the failures so far
  std::vector<reports::Failure> shrunk;
  options.checkpoint = [&](reports::SweepResult so_far) {
    sim::keep_shrunk_runs(shrunk, so_far);
    set_kept(so_far, kept);
    reserve_us = time_for_failures_us(request, shrinker, so_far, start_us);
    progress.found(outputs.save(std::move(so_far), result_file));
  };
  sim::Sweeper sweeper(tested.kind, start, options);
  const std::int64_t earlier_us = continue_or_clear(tested.kind, sweeper, result_file);
  deadline = deadline.leaving(earlier_us);
  outputs.save(sweeper.so_far(), /*result_file=*/{});  // or a killed sweep would leave old reports
  kept = sim::run_kept(tested.kind, outputs.failure_files(), options, doing, [&](auto& so_far) {
    kept = so_far;
    options.checkpoint(sweeper.so_far());
  });
  options.known = sim::KnownFailures(kept, tested.kind.traits().secrets);
  tested.kind.add_known_assertions(options.known.assertions());
  reports::SweepResult result =
      sweep_and_drill(request, sweeper, shrinker, start.prepared.drills, kept, reserve_us);
  const sim::Deadline searches = deadline.leaving(time_for_outputs_us(request, result, start_us));
  bool has_pages = true;
  if (!sweeper.is_spoiled()) {
    shrinker.shrink_all(start.scenarios, sweeper, searches.share(confirmer ? 2 : 1), result);
    shrunk = result.failures;
    if (confirmer)
      confirm_failures(tested.kind, confirmer, searches, result);
    else
      sweep_spare_time(sweeper, shrinker, start.scenarios, searches, reserve_us, result);
    if (!request.report.pages.empty()) outputs.save_failures(result);  // the pages name the files
    has_pages = write_pages(request.report.pages, tested.kind, result, is_reticent, searches);
  }
  add_next_commands(tested, request, result);
  end_progress();
  const bool is_written = histories.write(result) && has_pages;
  result.seconds = static_cast<double>(earlier_us + deadline.elapsed_us()) / 1e6;
  const int verdict = outputs.write(result, result_file);
  return {exit_code(verdict, is_written), std::move(result), outputs.failure_files()};
}

}  // namespace

// An interrupted result stays, to be continued. A merge never takes that for a pass.
void remove_old_outputs(const SweepRequest& request) {
  remove_old_reports(request.report, request.scenarios);
  if (request.results.empty()) return;
  const std::string file = result_file_of(request, shard_of(request));
  if (sim::is_finished_result(file)) remove_old_output(output::kResult, file, request.scenarios);
}

SweepOutcome run_sweep(const sim::NodeKind& sound, SweepRequest request,
                       const Confirmer& confirmer) {
  request.scenarios = sim::with_folders_expanded(sound, request.scenarios);
  const bool has_stated_end = !request.seeds.empty() || !request.lasts.empty();
  if (!request.report.is_for_caller) catch_interrupts();
  const bool is_reticent =
      request.report.is_for_caller || (request.report.json && request.lasts.empty());
  set_default_time(sound, request, is_reticent);
  add_known_assertions(sound, request.report.failures);
  if (!request.history.empty()) check_history_option(sound);
  sim::SweepOptions options = options_of(sound, request, has_stated_end);
  if (!request.shard.empty()) check_shard_needs_nothing(request.report);
  return sweep_with(sound, request, std::move(options), confirmer, is_reticent);
}

int run_merge(const sim::NodeKind& kind, const MergeRequest& request) {
  const std::vector<sim::ShardResult> parts = sim::read_results(kind, request.results);
  reports::SweepResult result = sim::merge(parts);
  const std::string given = kind.system_id().fingerprint, swept = result.system.fingerprint;
  if (!given.empty() && !swept.empty() && given != swept)
    throw BadInput(parts.front().file + " is the result of another system than " +
                   kind.arguments().line());
  if (request.report.needs_all_probes && !kind.is_trusted())
    check_needed_probes(request.report, kind.probes_of({}));
  std::vector<std::string> inputs;
  for (const sim::ShardResult& part : parts) inputs.push_back(part.file);
  SweepOutputs outputs(request.report, kind, inputs, /*is_shard=*/false);
  check_same_known_failures(result, request.report.failures, outputs.failure_files());
  return outputs.write(result);
}

void add_seed_options(Command& command, SweepRequest& request, const std::string& noun) {
  command.group("Runs");
  command.add("--seeds", &request.seeds,
              "the seeds to run each " + noun +
                  " with: a count such as 100, a range such as 500..799, "
                  "or with --for an open range such as 500..");
  command.add("--for DURATION", &request.lasts,
              "end after this time, such as 30s, 10m or 2h, shrinking and outputs included");
  command.add("--first-seed N", &request.first_seed,
              "begin with this seed (default: 0; with --for, derived from the commit)");
  add_jobs_option(command, request.jobs);
}

void add_result_options(Command& command, SweepRequest& request) {
  add_report_options(command, request.report);
  command.group("Saved failures and shards");
  command.add("--failures FOLDER", &request.report.failures,
              "save new failures in this folder, and first replay those that are there");
  command.add("--shard PART", &request.shard,
              "run one part of the sweep, such as 3/16; auto/16 and auto take the numbers from "
              "Slurm, GNU parallel, Kubernetes, GitLab, CircleCI or Buildkite");
  command.add("--results FOLDER", &request.results,
              "write the result to this folder, for `merge`; if it has the result of an "
              "interrupted sweep, continue that");
  command.add("--commit", &request.commit, "the commit under test (default: git's HEAD)");
}

void declare(Command& command, SweepRequest& request, const sim::NodeKind& kind) {
  command.help = "Run scenarios with many seeds and report what fails";
  command.add(
      "FILE", &request.scenarios,
      scenario_help(kind) + "; or a folder of such files (optional for programs and replicas)");
  add_seed_options(command, request, "scenario");
  command.add(
      "--keep-going", &request.keep_going,
      "do not stop after the first violation (implied by --failures, --shard and --results)");
  command.add("--no-shrink", &request.no_shrink,
              "tell the story of a failing run without shrinking it first (implied by --details); "
              "--failures still shrinks what it saves");
  add_mistake_option(command, kind, request.mistake);
  add_result_options(command, request);
  command.group("Output");
  command.add("--history FOLDER", &request.history,
              "for each reported failure, write the clients' requests and answers to "
              "SCENARIO-SEED.jsonl in this folder, for `quorate check`");
  add_need_options(command, request.report);
  command.footer =
      "Without --seeds or --for, programs are swept for two minutes, and other nodes\nwith " +
      std::to_string(kind.traits().default_seeds) +
      " seeds. reference/sweeps.md in the manual says how they are shared.\n"
      "Exit codes: 0 passed; 1 a check was violated; 2 bad input; 4 undecided;\n"
      "5 a denied warning, or a missed probe or drill that you have asked for.";
}

void declare(Command& command, MergeRequest& request, const sim::NodeKind& /*kind*/) {
  command.help = "Join the results of a sweep's shards into one verdict";
  command
      .add("RESULTS", &request.results,
           "the folders that `sweep --results` has written, or files from them")
      .required();
  command.group("Output");
  command.add("--failures FOLDER", &request.report.failures,
              "save new failures in this folder, and mark those that no longer fail");
  add_report_options(command, request.report);
  add_need_options(command, request.report);
  command.footer =
      "Exit code 4: no violation, but a shard did not finish, a run was given up,\nor a promise "
      "has no evidence.";
}

}  // namespace quorate::cli
