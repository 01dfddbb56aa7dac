// The key `choose`: settings whose values the seeds draw, and the combinations that they use.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/harness/spec/scenario.h"
#include "sim/linux/interface/system_command.h"
#include "sim/support/json/json_value.h"
#include "sim/support/json/place.h"

namespace quorate::sim::program {

using Choices = std::map<std::string, std::vector<std::string>, std::less<>>;

// Each combination costs a warm-up in each worker.
inline constexpr std::size_t kMostCombinations = 6;

// `given` may be null. Both throw ScenarioError.
Choices read_choices(const reading::JsonValue* given, const reading::Place& at);
std::string text_of_choice(const reading::JsonValue& value, const reading::Place& at);

// Returns the number of possible combinations, capped at a billion.
std::uint64_t count_combinations(const Choices& choices);

// Returns up to kMostCombinations combinations. If there are more, the result covers each value and
// many pairs of values. The first combination has the first values. Without choices, returns one
// empty combination.
std::vector<TextsByName> combinations_of(const Choices& choices);

// Returns a value for each name in `choices`: the one in `chosen`, or else the name's first value.
TextsByName with_first_values(const Choices& choices, const TextsByName& chosen);

// Returns the values that `seed` draws, overridden by those that the scenario names. `seed`
// includes the scenario's salt.
TextsByName chosen_in(const Choices& choices, const Scenario& scenario, std::uint64_t seed);

// "threshold = 2, sync = always"
std::string words_of_choice(const TextsByName& chosen);

// Returns the key of Offers::serving_nodes for a cluster of `nodes`, not counting its spares.
inline std::string name_of_cluster(std::int64_t nodes, const TextsByName& chosen) {
  return std::to_string(nodes) + ' ' + words_of_choice(chosen);
}

}  // namespace quorate::sim::program
