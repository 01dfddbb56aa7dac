// What if one decision were wrong? The protocol's known mistakes, each as one overridden rule.
//
// A mistake is a subclass of Rules (core/protocol/rules.h) that gets one decision wrong, as some
// real system once did. They exist to judge the harness: a check that no mistake trips proves
// nothing, and a mistake that no check catches is a gap. Production never builds one.
#pragma once

#include <span>
#include <string_view>

#include "core/protocol/rules.h"

namespace quorate::sim {

// Rules that get one decision wrong.
struct WrongRules {
  std::string_view rule;  // the function of Rules that they override
  const Rules* rules = nullptr;
};

struct Mistake : WrongRules {
  Mistake(std::string_view its_name, std::string_view sentence, std::string_view made_by,
          WrongRules wrong, Profile shows_in = Profile::ack_quorum)
      : WrongRules(wrong), name(its_name), about(sentence), source(made_by), profile(shows_in) {}

  std::string_view name;    // as in --mistake
  std::string_view about;   // what it does, in a sentence
  std::string_view source;  // who made it
  Profile profile;          // in which it shows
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
