// A sweep within a test of GoogleTest, Catch2 or doctest: a text that says what broke, or none.
#include <quorate/test.h>

#include <cstdlib>
#include <exception>
#include <string>

#include "reports/text/violation_text.h"
#include "sim/guest/guest_kind.h"
#include "sim/guest/simulated_system_linking.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/sweep.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate {

namespace {

constexpr const char* kReplay = "QUORATE_REPLAY";  // "small:5" is that one run

std::string story_of(reports::ReplayResult run) {
  if (run.is_given_up()) return "It was given up at the simulator's limit.\n";
  if (run.violations.empty()) return {};
  run.shrink.clear();  // those two are commands of a program that there is not
  run.repro.clear();
  return run.scenario + ", seed " + std::to_string(run.seed) + ": " + reports::violation_text(run) +
         "\nTo see all of it: " + kReplay + "=" +
         reports::shell_word(run.scenario + ":" + std::to_string(run.seed)) +
         " and this test again\n";
}

std::string replay_one(const sim::NodeKind& kind, const std::string& which) {
  const std::size_t colon = which.rfind(':');
  if (colon == std::string::npos)
    return std::string(kReplay) + " must be a scenario and a seed, like small:5";
  const sim::Scenario scenario = sim::find_scenario(kind, which.substr(0, colon));
  const std::uint64_t seed = cli::parse_seed(kReplay, which.substr(colon + 1));
  std::string trace;
  const auto add = [&trace](const std::string& line) { trace += line + '\n'; };
  const std::string story = story_of(sim::replay(kind, scenario, seed, {.on_line = add}));
  // Never empty: a variable that was left in a shell or a CI job must not make the tests pass.
  return kReplay + ('=' + reports::printable(which)) + ": one run was made in place of the sweep" +
         (story.empty() ? ", and it passed. Unset the variable to sweep.\n" : ".\n" + story) +
         trace;
}

std::string sweep_all(const sim::NodeKind& kind, const Sweep& wanted) {
  if (wanted.seeds == 0) return "a sweep of 0 seeds tests nothing";
  if (wanted.first > sim::kLastSeed - (wanted.seeds - 1))
    return "the seeds go beyond the last one, " + std::to_string(sim::kLastSeed);
  std::vector<std::string> names;
  if (!wanted.scenario.empty()) names.push_back(wanted.scenario);
  sim::SweepOptions options;
  options.plan = {wanted.first, wanted.first + (wanted.seeds - 1)};
  options.jobs = {wanted.jobs > 0 ? static_cast<int>(wanted.jobs) : cli::default_jobs(),
                  &cli::interrupted()};
  const reports::SweepResult result = sim::sweep(
      kind,
      sim::start_sweep(kind, cli::UnderTest(kind, names, "").scenarios, names.empty(), options)
          .scenarios,
      options);
  for (const reports::SweptScenario& scenario : result.scenarios)
    if (scenario.first) return story_of(*scenario.first);
  const std::string unanswered = never_answered(result);
  return unanswered.empty() ? given_up_text(result) : unanswered;
}

}  // namespace

std::string sweep(const Testing& testing, const Sweep& options) {
  if (const char* const problem = sim::linking_problem()) return problem;
  try {
    const sim::GuestKind kind(testing, "PROGRAM");
    const char* const one = std::getenv(kReplay);
    return one == nullptr || *one == '\0' ? sweep_all(kind, options) : replay_one(kind, one);
  } catch (const std::exception& error) {
    return error.what();
  }
}

}  // namespace quorate
