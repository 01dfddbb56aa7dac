// What the names of actions mean to the harness. quorate/hooks.h describes them for users.
#pragma once

#include <string_view>
#include <vector>

#include "sim/harness/spec/roles.h"

namespace quorate::sim {

// In the `names` of random actions, this word means every action that is_upkeep().
inline constexpr std::string_view kAnyUpkeep = "upkeep";

// Upkeep, such as a snapshot or a compaction, suits any node. The other actions change the members
// or the leader, and are meant for the leader.
constexpr bool is_upkeep(std::string_view action) {
  return action != "add" && action != "promote" && action != "remove" && action != "transfer";
}

// Returns the offered actions that match `word`, an entry of `names`. They point into `offers`.
inline std::vector<std::string_view> actions_meant_by(std::string_view word, const Offers& offers) {
  std::vector<std::string_view> actions;
  for (const std::string& action : offers.actions)
    if (word == kAnyUpkeep ? is_upkeep(action) : word == action) actions.emplace_back(action);
  return actions;
}

}  // namespace quorate::sim
