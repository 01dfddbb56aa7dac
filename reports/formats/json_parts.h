// The parts of JSON that several writers share.
#pragma once

#include <string_view>

#include "reports/model/failure_rate.h"
#include "reports/model/result.h"
#include "reports/model/sweep_result.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

inline sim::reading::JsonValue or_null(const std::string& text) {
  return text.empty() ? sim::reading::JsonValue() : text;
}

inline void put_json(std::ostream& out, const sim::reading::JsonValue& json) {
  put(out, json_in(sim::reading::JsonLayout::expanded, json) + '\n');
}

sim::reading::JsonValue answers_json(const Answers& answers);
sim::reading::JsonValue why_json(const Why& why);
void map_rates(const sim::JsonMapping& parent, Rates& rates);  // under the key "rates"
// Maps `given` under the key `name`. The signature's `check` is stored in the parent object.
void map_signature(const sim::JsonMapping& parent, const std::string& check,
                   std::optional<sim::endings::Signature>& given,
                   std::string_view name = "signature");
void map_confirmation(const sim::JsonMapping& parent, std::optional<Confirmation>& given);
void map_cycle(const sim::JsonMapping& json, Cycle& cycle);
void map_clues(const sim::JsonMapping& json, std::vector<Clue>& clues);

// Maps the keys of a scenario that are about a test.
void map_test(const sim::JsonMapping& json, SweptScenario& scenario, const SweepResult& sweep);

}  // namespace quorate::reports
