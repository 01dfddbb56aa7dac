#include "sim/sweep/story.h"

#include "sim/check/clauses.h"

namespace quorate::sim {

reports::ReplayResult story_of(const Subject& subject, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen) {
  reports::ReplayResult story = subject.replay(scenario, seed);
  if (!story.violations.empty()) return story;
  reports::Violation& violation = story.violations.emplace_back();
  violation.check = seen.check;
  violation.clause = seen.clause;
  violation.clause_says = clause_says(seen.clause);
  violation.sentence = seen.sentence + (seen.sentence.ends_with(kNotAlone) ? "" : kNotAlone);
  violation.at_us = seen.at.us();
  story.repro.clear();
  return story;
}

}  // namespace quorate::sim
