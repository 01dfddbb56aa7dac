// The strategies by name.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim {

class Strategy;

struct StrategyRow {
  std::string_view name;
  std::unique_ptr<Strategy> (*make)();
  bool learns;  // so its runs need a scout
};

inline constexpr const char* kUniform = "uniform";
inline constexpr const char* kBestStrategy = "portfolio";  // by the table in README.md

std::vector<std::string> strategy_names();
// Requires one of those names.
const StrategyRow& strategy_named(std::string_view name);

}  // namespace quorate::sim
