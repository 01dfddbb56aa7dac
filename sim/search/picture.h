// Who made whom do what in this run? The run as a diagram.
//
// It shows what each node decided and the messages that made it do so. What goes to and fro
// whatever happens (hello, heartbeats) is left out where nothing came of it. A long run is drawn
// from its end, as far back as `most_moments` reaches.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/protocol/rules.h"
#include "reports/diagram.h"
#include "sim/check/verdict.h"
#include "sim/search/message_words.h"
#include "sim/spec/scenario.h"
#include "sim/world/traffic.h"

namespace quorate::sim {

// Plays the run for it. `mistake`: what `rules` has wrong, for the title alone. `plays_on`: not
// only to the first broken check.
reports::Diagram picture_of(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                            const std::string& mistake, bool plays_on = false);

class Runner;

struct NodeNote {
  NodeId node;
  std::string text;
};

// How to read a run; by default, one of quorate's own nodes.
struct Depiction {
  MessageSize size_of = size_of_frame;
  std::function<MessageWords(Party from, Party to, ByteSpan message)> words = message_words;
  std::vector<NodeNote> notes = {};  // what nodes add during a step is drawn after it
  // For a run whose end is known: nothing from `until` on is played, and that violation is drawn.
  Time until = Time::never();
  std::optional<Violated> violated = {};
  std::size_t most_moments = 10'000;  // several hundred screens
};

reports::Diagram picture_of(Runner& runner, const Scenario& scenario, std::uint64_t seed,
                            const Rules& rules, Depiction& how);

}  // namespace quorate::sim
