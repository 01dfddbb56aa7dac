#include "sim/harness/fault/random_actions.h"

#include <algorithm>

#include "sim/harness/spec/action_names.h"

namespace quorate::sim {

std::vector<std::string_view> offered_names(const RandomFault& spec, const Offers& offers) {
  std::vector<std::string_view> names;
  for (const std::string& name : spec.names.empty() ? offers.actions : spec.names)
    if (!actions_meant_by(name, offers).empty()) names.emplace_back(name);
  return names;
}

void draw_action(PlannedFault action, const RandomFault& spec, const Offers& offers,
                 const Choice& choice, std::uint64_t nth, NodeId any_node,
                 std::vector<PlannedFault>& to) {
  const std::vector<std::string_view> names = offered_names(spec, offers);
  if (names.empty()) return;
  constexpr std::uint64_t kWhom = static_cast<std::uint64_t>(FaultKind::action) + 1;
  const auto detail = [&](std::uint64_t which, std::uint64_t bound) {
    return static_cast<std::uint32_t>(
        choice.below(bound, Purpose::fault_detail, kWhom, which * 1000 + nth));
  };
  // From 1 to 512 ms, each order of magnitude equally often.
  const Duration soon = milliseconds(1 + offers.slowed(detail(3, 512U >> detail(4, 8))));
  const auto meant = actions_meant_by(names[detail(0, names.size())], offers);
  action.action = meant[detail(5, meant.size())];
  action.peer = NodeId();
  if (detail(1, is_upkeep(action.action) ? 2 : 8) != 0) action.node = kWhoLeads;
  // A follower must forward a change of members or refuse it, which is code of its own. But a
  // series of changes needs the leader, so only some runs have an operator who asks any node.
  constexpr int kAsksAnyNodePercent = 25;
  constexpr std::uint64_t kDrawOfRun = 999'000;
  if (!is_upkeep(action.action) &&
      choice.percent(kAsksAnyNodePercent, Purpose::fault_detail, kWhom, kDrawOfRun))
    action.node = any_node;
  if (action.action == "remove" && detail(2, 2) == 0) action.lasts = soon;
  to.push_back(action);
  if (action.action != "add" || !std::ranges::contains(names, "promote")) return;
  action.action = "promote";
  if (action.after)
    action.wait = action.wait + soon;
  else
    action.at = action.at + soon;
  to.push_back(action);
}

}  // namespace quorate::sim
