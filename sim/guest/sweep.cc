// A sweep within a test of GoogleTest, Catch2 or doctest: a text that says what broke, or none.
#include <quorate/test.h>

#include <cstdlib>
#include <exception>
#include <string>

#include "reports/violation_text.h"
#include "reports/words.h"
#include "sim/commands/cli.h"
#include "sim/guest/replay_replicas.h"
#include "sim/guest/swarms.h"
#include "sim/guest/sweep_replicas.h"
#include "sim/sweep/sweep.h"

namespace quorate {

namespace {

constexpr const char* kReplay = "QUORATE_REPLAY";  // "small:5" plays that one run

std::string story_of(reports::ReplayResult run) {
  if (run.violations.empty()) return {};
  run.shrink.clear();  // those two are commands of a program that there is not
  run.repro.clear();
  std::string text = run.scenario + ", seed " + std::to_string(run.seed) + ": " +
                     reports::violation_text(run) + "\nTo see all of it: " + kReplay + "=" +
                     reports::shell_word(run.scenario + ":" + std::to_string(run.seed)) +
                     " and this test again\n";
  for (const std::string& line : run.trace) text += line + '\n';
  return text;
}

std::string replay_one(const Testing& testing, const std::string& which) {
  const std::size_t colon = which.rfind(':');
  if (colon == std::string::npos)
    return std::string(kReplay) + " must be a scenario and a seed, like small:5";
  const sim::Scenario scenario = sim::read_replicas_scenario_of(which.substr(0, colon));
  const std::uint64_t seed = cli::parse_seed(kReplay, which.substr(colon + 1));
  return story_of(sim::replay_replicas(testing, scenario, seed, {.trace = true}));
}

std::string sweep_all(const Testing& testing, const Sweep& wanted) {
  if (wanted.seeds == 0) return "a sweep of 0 seeds tests nothing";
  if (wanted.first > sim::kLastSeed - (wanted.seeds - 1))
    return "the seeds go beyond the last one, " + std::to_string(sim::kLastSeed);
  std::vector<std::string> names;
  if (!wanted.scenario.empty()) names.push_back(wanted.scenario);
  sim::SweepOptions options;
  options.plan = {wanted.first, wanted.first + (wanted.seeds - 1)};
  options.jobs = wanted.jobs > 0 ? static_cast<int>(wanted.jobs) : cli::default_jobs();
  options.wall_us = cli::wall_us;
  options.interrupted = &cli::interrupted();
  sim::SweptReplicas replicas(testing, "");
  const reports::SweepResult result =
      sim::sweep(replicas, sim::read_replicas_scenarios(names), options);
  for (const reports::SweptScenario& scenario : result.scenarios)
    if (scenario.first) return story_of(*scenario.first);
  return never_answered(result);
}

}  // namespace

std::string sweep(const Testing& testing, const Sweep& options) {
  try {
    const char* const one = std::getenv(kReplay);
    return one == nullptr ? sweep_all(testing, options) : replay_one(testing, one);
  } catch (const std::exception& error) {
    return error.what();
  }
}

}  // namespace quorate
