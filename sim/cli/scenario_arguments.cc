#include "sim/cli/scenario_arguments.h"

#include <algorithm>

#include "sim/cli/scenario_library.h"
#include "sim/commands/cli.h"
#include "sim/search/example_run.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::cli {

void check_it_can_show(const std::string& option, const std::string& name,
                       const std::vector<sim::Scenario>& scenarios) {
  const sim::Mistake* mistake = sim::find_mistake(name);
  if (mistake == nullptr || sim::profile_of(*mistake) == Profile::ack_quorum) return;
  const bool shows = std::any_of(
      scenarios.begin(), scenarios.end(),
      [](const sim::Scenario& scenario) { return scenario.profile == Profile::replicated_log; });
  if (shows) return;
  const std::string command = command_that_shows(name);
  throw BadInput(option + ": " + name + " is a mistake of the profile replicated_log, and " +
                 (scenarios.size() == 1 ? scenarios.front().file + " is not of it"
                                        : "no scenario here is of it") +
                 (command.empty() ? "" : "; this shows it: " + command));
}

std::string command_that_shows(const std::string& name) {
  const sim::Mistake* mistake = sim::find_mistake(name);
  if (mistake == nullptr) return {};
  return sim::command_that_shows(*mistake, read_library()).value_or("");
}

std::vector<sim::Scenario> read_scenarios(const std::vector<std::string>& files) {
  std::vector<sim::Scenario> scenarios;
  for (const std::string& file : files) scenarios.push_back(read_scenario(file));
  return scenarios;
}

OneRun one_run(const std::string& file, const std::string& seed, const std::string& mistake) {
  const Rules& rules = rules_of(mistake);
  const sim::Scenario scenario = read_scenarios({file}).front();
  check_it_can_show("--mistake", mistake, {scenario});
  return {rules, scenario, seed.empty() ? scenario.seed : parse_seed("--seed", seed)};
}

}  // namespace quorate::cli
