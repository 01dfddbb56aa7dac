// Draws faults that aim at the sites of programs, each site equally often. Only
// overwrites of synced pages get more power losses.
//
// Faults that are spread over time nearly all strike the frequent calls, and so never the sync of a
// rare task in the background.
#pragma once

#include <vector>

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Returns the scenario's sites at which these faults can be injected, on some node.
std::vector<const Site*> sites_for(const RandomFault& spec, const Scenario& scenario);

// Whether some seed aims a fault at a site.
bool aims_at_sites(const Scenario& scenario);

// Returns whether the fault is for whichever node reaches its site first.
inline bool is_for_any_caller(const PlannedFault& fault) {
  return !fault.site.empty() && (fault.node == kWhoActed || means_group(fault.node));
}

// Adds the faults at sites to one plan, together with what leads to their sites.
class SiteFaults {
 public:
  // The plan has its settings already.
  SiteFaults(const Scenario& scenario, Plan& plan) : scenario_(scenario), plan_(plan) {}

  // Appends the nth fault of that kind, and those that follow it. `at` is the time that it has
  // drawn. False: no site suits it.
  bool draw(const RandomFault& spec, Time at, std::uint64_t nth);
  // Call it after the last draw(). If a site needs a tour, gives the plan that tour's faults and
  // requests, and returns true.
  bool follow_tour();

 private:
  class Drawer;

  const Scenario& scenario_;
  Plan& plan_;
  const Tour* tour_ = nullptr;  // a plan follows at most one
  Time until_;                  // when the tour had reached all the drawn sites
};

}  // namespace quorate::sim
