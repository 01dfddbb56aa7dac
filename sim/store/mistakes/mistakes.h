// The store's known mistakes. Each gets one thing wrong, as some real system once did.
//
// A mistake overrides a decision of Rules (core/protocol/rules.h), or plants a Bug (bug.h).
// Mistakes test the harness: a check that no mistake trips proves nothing, and a mistake that no
// check catches is a gap. A real node never has one.
//
// A scenario of the store is scenarios/NAME.json. If it shows a mistake, add it to the table in
// sim/store/tests/scenarios_test.cc, or in classics_test.cc for elected leaders. A mistake is a row
// in sim/store/mistakes, which overrides a decision of `Rules` or plants a Bug
// (core/protocol/bug.h). `quorate mistakes --find --only NAME` must catch it.
#pragma once

#include <span>
#include <string_view>

#include "core/protocol/rules.h"

namespace quorate::sim {

// Rules that get one decision wrong.
struct WrongRules {
  std::string_view rule;  // the name of the broken rule: for an override, its function
  const Rules* rules = nullptr;
};

struct Mistake : WrongRules {
  Mistake(std::string_view its_name, std::string_view sentence, std::string_view made_by,
          WrongRules wrong, Profile shows_in = Profile::ack_quorum, std::string_view only_in = {})
      : WrongRules(wrong), name(its_name), about(sentence), source(made_by), profile(shows_in),
        scenario(only_in) {}

  std::string_view name;    // as in --mistake
  std::string_view about;   // what it does, in a sentence
  std::string_view source;  // who made it
  Profile profile;          // in which it shows
  // The scenario that `--find` runs if the union swarms miss this mistake; otherwise empty.
  std::string_view scenario;
};

std::span<const Mistake> mistakes();
// Those of them that need an elected leader.
std::span<const Mistake> log_mistakes();
// And those that need snapshots, too.
std::span<const Mistake> snapshot_mistakes();
// Those that need certain clients or values.
std::span<const Mistake> workload_mistakes();
// Those that only cost time.
std::span<const Mistake> liveness_mistakes();

// Null if there is none of that name.
const Mistake* find_mistake(std::string_view name);

}  // namespace quorate::sim
