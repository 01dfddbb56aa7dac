// The names of the drills, and which one a scenario asks for (sim/docs/reference/verdicts.md).
#pragma once

#include <array>
#include <optional>

#include "reports/model/drill.h"
#include "sim/program/system/scenario_extras.h"

namespace quorate::sim::program {

using DrillKind = reports::Drill::Kind;

inline constexpr std::array kDrillKinds{DrillKind::cut_off, DrillKind::data_loss};

inline std::optional<DrillKind> drill_of(const Scenario& scenario) {
  for (const DrillKind kind : kDrillKinds)
    if (extras_of(scenario).drill == reports::to_text(kind)) return kind;
  return {};
}

}  // namespace quorate::sim::program
