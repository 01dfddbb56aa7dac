// One run of replicas under test, with its story.
#pragma once

#include <quorate/test.h>

#include <cstdint>
#include <string>

#include "reports/result.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

struct ReplicaReplayOptions {
  std::string program = {};  // as it was called, for the commands that are printed
  bool trace = false;        // the whole story
};

// Plays it twice: a run that does not repeat is a violation, and says where the two part.
reports::ReplayResult replay_replicas(const Testing& testing, const Scenario& scenario,
                                      std::uint64_t seed, const ReplicaReplayOptions& options);

}  // namespace quorate::sim
