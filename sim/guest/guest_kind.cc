#include "sim/guest/guest_kind.h"

#include <set>
#include <utility>

#include "sim/guest/guest_cluster.h"
#include "sim/guest/guest_format.h"
#include "sim/guest/guest_swarms.h"

namespace quorate::sim {

GuestKind::GuestKind(const Testing& testing, std::string program,
                     std::optional<reports::SourceLine> source)
    : NodeKind(std::move(program)), testing_(testing), source_(std::move(source)) {
  if (testing.workload) model_.emplace(*testing.workload);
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

}  // namespace quorate::sim
