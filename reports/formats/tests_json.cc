// The keys that a scenario has only in the result of `quorate test`.
#include "reports/formats/json_parts.h"
#include "reports/model/test_outcome.h"

namespace quorate::reports {

namespace {

void map_together(const sim::JsonMapping& json, RunTogether& together) {
  using enum RunTogether::State;
  bool has_passed = together.state == passed;
  json["passed"].flag(has_passed);
  together.state = has_passed ? passed : skipped;
  if (json.has("skip_reason", !has_passed)) json["skip_reason"].text(together.skip_reason);
}

}  // namespace

void map_test(const sim::JsonMapping& json, SweptScenario& scenario, const SweepResult& sweep) {
  if (json.has("together_of", scenario.together_of > 0))
    json["together_of"].count(scenario.together_of);
  if (json.has("skipped", scenario.skipped > 0)) {
    json["skipped"].count(scenario.skipped, 0, scenario.runs);
    json["skip_reason"].text(scenario.skip_reason);
  }
  if (json.has("repeated_imports", scenario.repeated_imports > 0))
    json["repeated_imports"].count(scenario.repeated_imports, 0, scenario.runs - scenario.skipped);
  if (json.has("only_together",
               scenario.runs == 0 && scenario.together.state != RunTogether::State::unknown))
    map_together(json["only_together"], scenario.together);
  if (!json.reads() && is_of_tests(sweep))
    json.derived("outcome", to_text(outcome_of(scenario, sweep)));
}

}  // namespace quorate::reports
