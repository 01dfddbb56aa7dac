#include "sim/sweep/commands.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "reports/progress.h"
#include "sim/json/wording.h"
#include "sim/sweep/commit.h"
#include "sim/sweep/outputs.h"
#include "sim/sweep/result_file.h"
#include "sim/sweep/sweep.h"

namespace quorate::cli {

namespace {

// Its result will be merged or kept, and nobody waits for the first violation.
bool is_unattended(const SweepArguments& arguments) {
  return !arguments.shard.empty() || !arguments.results.empty() ||
         !arguments.report.failures.empty();
}

// Git is asked only where the commit matters: a plain sweep prints the same in any folder.
std::string commit_of(const SweepArguments& arguments) {
  if (!arguments.commit.empty()) return arguments.commit;
  return is_unattended(arguments) || !arguments.lasts.empty() ? sim::current_commit() : "";
}

SeedRange seeds_of(const SweepArguments& arguments, const std::string& commit) {
  const std::string& seeds = arguments.seeds;
  const bool is_timed = !arguments.lasts.empty();
  const bool is_open = seeds.ends_with("..");
  if (is_open && !is_timed)
    throw BadInput("--seeds: " + sim::reading::in_quotes(seeds) +
                   " has no end; add the last seed, or a time with --for");
  if (is_timed && !is_open && !seeds.empty())
    throw BadInput("--for and --seeds both say when to stop; leave the range open, like 500..");
  if (!arguments.first_seed.empty() && seeds.find("..") != std::string::npos)
    throw BadInput("--first-seed and --seeds both say where to begin; leave one of them out");

  std::uint64_t offset = is_timed ? sim::first_seed_of(commit) : 0;
  if (is_open) offset = parse_seed("--seeds", seeds.substr(0, seeds.size() - 2));
  if (!arguments.first_seed.empty()) offset = parse_seed("--first-seed", arguments.first_seed);
  const SeedRange range = is_timed ? SeedRange{} : parse_seeds(seeds.empty() ? "1000" : seeds);
  if (offset > sim::kLastSeed - range.last)
    throw BadInput("the seeds from " + std::to_string(offset) + " on go beyond the last one, " +
                   std::to_string(sim::kLastSeed));
  return {offset + range.first, is_timed ? sim::kLastSeed : offset + range.last};
}

sim::SweepPlan plan_of(const SweepArguments& arguments, const std::string& commit,
                       const std::vector<sim::Scenario>& scenarios) {
  const SeedRange seeds = seeds_of(arguments, commit);
  sim::SweepPlan plan{seeds.first, seeds.last};
  if (!arguments.lasts.empty()) plan.lasts_us = parse_duration_us(arguments.lasts);
  const bool has_swarms = std::any_of(scenarios.begin(), scenarios.end(), sim::is_swarm);
  plan.favours_swarms = plan.lasts_us || (arguments.seeds.empty() && has_swarms);
  if (!arguments.shard.empty()) plan.shard = sim::parse_shard(arguments.shard, std::getenv);
  plan.strategy = parse_strategy(arguments.strategy, has_swarms,
                                 plan.lasts_us ? sim::kBestStrategy : sim::kUniform);
  return plan;
}

void check_needed_probes(const ReportArguments& arguments, const std::vector<std::string>& probes,
                         bool is_shard) {
  if (is_shard && (arguments.needs_all_probes || !arguments.needed_probes.empty()))
    throw BadInput("--need-probes: a shard sees only a part of the runs; give it to `merge`");
  const sim::reading::Words known(probes.begin(), probes.end());
  for (const std::string& name : arguments.needed_probes)
    if (!known.empty() && std::find(known.begin(), known.end(), name) == known.end())
      throw BadInput("--need-probe: these scenarios have no probe " +
                     sim::reading::in_quotes(name) +
                     sim::reading::did_you_mean_one_of(name, known));
}

// An earlier result of this shard is removed: if the shard dies, that must not pass for its own.
std::string clear_result_file(const SweepArguments& arguments, sim::Shard shard) {
  if (arguments.results.empty()) return {};
  std::error_code error;
  if (std::filesystem::equivalent(arguments.results, arguments.report.failures, error))
    throw BadInput("--results and --failures name the same folder; each needs its own");
  const auto file = std::filesystem::path(arguments.results) / sim::result_file_name(shard);
  std::filesystem::remove(file, error);
  if (error) throw BadInput("--results: can't replace " + file.string() + ": " + error.message());
  return file.string();
}

auto progress_on_terminal() {
  return [began_us = wall_us(), shown_us = std::int64_t{0}](std::uint64_t runs, std::uint64_t total,
                                                            std::uint64_t violations) mutable {
    const std::int64_t now_us = wall_us();
    if (now_us - shown_us < 100'000) return;
    shown_us = now_us;
    show_progress(reports::progress_line(runs, total, static_cast<double>(now_us - began_us) / 1e6,
                                         violations, terminal_columns() - 1));
  };
}

}  // namespace

int run_sweep(const SweepArguments& arguments, sim::Subject& subject,
              const std::vector<sim::Scenario>& scenarios,
              const std::function<void(reports::SweepResult&)>& amend) {
  const std::string commit = commit_of(arguments);
  const sim::SweepOptions options{.plan = plan_of(arguments, commit, scenarios),
                                  .jobs = arguments.jobs,
                                  .keep_going = arguments.keep_going || is_unattended(arguments),
                                  .wall_us = wall_us,
                                  .progress = progress_on_terminal(),
                                  .interrupted = &interrupted()};
  const bool is_shard = !arguments.shard.empty();
  check_needed_probes(arguments.report, subject.probes_of(scenarios), is_shard);
  if (!arguments.results.empty()) make_folder("--results", arguments.results);
  SweepOutputs outputs(arguments.report, arguments.scenarios, is_shard);
  const std::string result_file = clear_result_file(arguments, options.plan.shard);

  std::vector<reports::KeptFailure> kept;
  if (outputs.failures()) kept = outputs.failures()->play(subject, options);
  reports::SweepResult result = sim::sweep(subject, scenarios, options);
  result.commit = commit;
  result.kept = std::move(kept);
  if (outputs.failures()) {
    show_progress("shrinking the failures");
    sim::shrink_failures(subject, scenarios, result);
  }
  end_progress();
  if (amend) amend(result);
  return outputs.write(result, result_file);
}

int run_merge(const MergeArguments& arguments) {
  const std::vector<sim::ShardResult> parts = sim::read_results(arguments.results);
  reports::SweepResult result = sim::merge(parts);
  std::vector<std::string> inputs;
  for (const sim::ShardResult& part : parts) inputs.push_back(part.file);
  return SweepOutputs(arguments.report, inputs, /*is_shard=*/false).write(result);
}

}  // namespace quorate::cli
