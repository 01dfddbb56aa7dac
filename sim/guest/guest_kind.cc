#include "sim/guest/guest_kind.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/bad_input.h"
#include "sim/guest/guest_cluster.h"
#include "sim/guest/guest_format.h"
#include "sim/guest/guest_swarms.h"
#include "sim/json/wording.h"

namespace quorate::sim {

GuestKind::GuestKind(Testing testing, std::string program,
                     std::optional<reports::SourceLine> source)
    : NodeKind(std::move(program)), testing_(std::move(testing)), source_(std::move(source)) {
  if (testing_.workload) model_.emplace(*testing_.workload);
}

std::unique_ptr<Cluster> GuestKind::make_cluster() const {
  return std::make_unique<GuestCluster>(testing_, model_ ? &*model_ : nullptr);
}

const ScenarioFormat& GuestKind::format() const { return guest_format(); }
std::vector<NamedScenario> GuestKind::scenarios() const { return guest_swarms(); }

std::vector<std::string> GuestKind::probes_of(const std::vector<Scenario>& /*scenarios*/) const {
  const std::set<std::string> sorted(testing_.probes.begin(), testing_.probes.end());
  return {sorted.begin(), sorted.end()};
}

std::vector<KnownMistake> GuestKind::known_mistakes() const {
  std::vector<KnownMistake> known;
  for (const Testing::Mistake& mistake : testing_.mistakes)
    known.push_back({mistake.name, mistake.about, mistake.source});
  return known;
}

std::unique_ptr<NodeKind> GuestKind::with_mistake(const std::string& name) const {
  const std::string named = "Testing::mistakes: " + reading::in_quotes(name);
  if (std::ranges::count(testing_.mistakes, name, &Testing::Mistake::name) > 1)
    throw BadInput(named + " is the name of more than one");
  const auto mistake = std::ranges::find(testing_.mistakes, name, &Testing::Mistake::name);
  if (!mistake->switch_on) throw BadInput(named + " has no `switch_on`");
  Testing changed = testing_;
  mistake->switch_on(changed);
  auto mistaken = std::make_unique<GuestKind>(std::move(changed), program(), source_);
  mistaken->mistake_ = name;
  mistaken->sound_ = this;
  return mistaken;
}

}  // namespace quorate::sim
