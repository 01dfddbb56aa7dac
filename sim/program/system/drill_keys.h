// The names of the drills, and the keys by which a scenario asks for one (sim/docs/drills.md).
#pragma once

#include <array>
#include <optional>
#include <string>

#include "reports/drill.h"
#include "sim/spec/scenario.h"

namespace quorate::sim::program {

using DrillKind = reports::Drill::Kind;

inline constexpr std::array kDrillKinds{DrillKind::cut_off, DrillKind::data_loss};

struct DrillKeys {
  std::string drill;  // empty: none
  std::string role;   // empty: the whole system

  friend bool operator==(const DrillKeys&, const DrillKeys&) = default;
};

inline const DrillKeys& drill_keys_of(const Scenario& scenario) {
  return scenario.cluster.own.get<DrillKeys>();
}

inline std::optional<DrillKind> drill_of(const Scenario& scenario) {
  for (const DrillKind kind : kDrillKinds)
    if (drill_keys_of(scenario).drill == reports::to_text(kind)) return kind;
  return {};
}

}  // namespace quorate::sim::program
