// The swarms of scenarios/ that `quorate bench` and `quorate mistakes --find` run.
//
// Why the swarms of elected leaders differ from those of a fixed one:
// - A leader that is cut off must be able to lead on for a while beside the next one: so timeouts
//   differ and clocks are far apart, partitions outlast both, and clients ask often.
// - Who stands first would mostly also step down first: so in most seeds one node stands early.
// - What was said before a partition may come after it; and a log may take several frames.
// - With about half of the seeds the log grows to where a snapshot is taken, and with a few there
//   are more clients than sessions: who comes back finds his dropped.
// - A damaged log matters while a leader is elected, and few seeds have one just then.
#pragma once

#include <string_view>

#include "core/protocol/rules.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Each expects nothing, and its `file` is the name by which any command finds it: "general_swarm".
Scenario general_swarm();
// Requires that scenarios/ has a file of that name.
Scenario built_in_without_expect(std::string_view name);
// Of the profile replicated_log: elected_swarm.json, or elected_swarm_adopt.json.
Scenario elected_swarm(ElectionRule rule);
// The union swarm in which the mistakes of that profile show.
Scenario swarm_for(Profile profile);

}  // namespace quorate::sim
