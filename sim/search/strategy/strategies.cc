#include "sim/search/strategy/strategies.h"

#include <algorithm>

#include "core/base/check.h"
#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

namespace {

constexpr StrategyRow kStrategies[] = {
    {.name = kUniform, .make = make_uniform, .learns = false},
    {.name = "weighted", .make = make_weighted, .learns = true},
    {.name = "priorities", .make = make_priorities, .learns = false},
    {.name = "varied", .make = make_varied, .learns = true},
    {.name = "branching", .make = make_branching, .learns = true},
    {.name = "portfolio", .make = make_portfolio, .learns = true},
};

}  // namespace

std::vector<std::string> strategy_names() {
  std::vector<std::string> names;
  for (const StrategyRow& row : kStrategies) names.emplace_back(row.name);
  return names;
}

const StrategyRow& strategy_named(std::string_view name) {
  const StrategyRow* const row = std::ranges::find(kStrategies, name, &StrategyRow::name);
  QUORATE_CHECK(row != std::end(kStrategies), "the command line accepts only known strategies");
  return *row;
}

}  // namespace quorate::sim
