// Plays scenario after scenario with replicas under test, for searches that make up their own.
#pragma once

#include <quorate/test.h>

#include <atomic>
#include <optional>

#include "sim/check/verdict.h"
#include "sim/process/workers.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// The scenario without the keys that only quorate's own nodes have.
Scenario for_replicas(Scenario scenario);

// One process plays all runs, and is replaced when one of them ends it.
class ScenarioPlayer {
 public:
  // `testing` must outlive it.
  ScenarioPlayer(const Testing& testing, const std::atomic<bool>* interrupted);
  // With the scenario's own seed. Nothing: it passes, or was interrupted.
  std::optional<Violated> play(const Scenario& scenario);

 private:
  Player player_;
};

}  // namespace quorate::sim
