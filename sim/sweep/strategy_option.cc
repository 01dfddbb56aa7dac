#include "sim/sweep/strategy_option.h"

#include <algorithm>

#include "sim/commands/bad_input.h"
#include "sim/json/wording.h"
#include "sim/search/strategy/strategies.h"

namespace quorate::cli {

namespace {

std::string all_strategies() {
  const std::vector<std::string> names = sim::strategy_names();
  return sim::reading::joined(sim::reading::Words(names.begin(), names.end()));
}

}  // namespace

std::string strategy_help(const std::string& when) {
  return "how the seeds of swarms are chosen: " + all_strategies() +
         " (default: " + sim::kBestStrategy + when + ")";
}

std::string parse_strategy(const std::string& typed, bool has_swarm, const std::string& usual) {
  if (typed.empty()) return has_swarm ? usual : sim::kUniform;
  if (std::ranges::count(sim::strategy_names(), typed) == 0)
    throw BadInput("--strategy: there is no strategy " + sim::reading::in_quotes(typed) +
                   "; choose one of " + all_strategies());
  if (!has_swarm && typed != sim::kUniform)
    throw BadInput("--strategy: no scenario here has random_faults; name a swarm");
  return typed;
}

}  // namespace quorate::cli
