// Draws faults that are injected at a program's call sites (see Site).
//
// Faults that are spread over time nearly all hit the frequent calls, and never the sync of a rare
// task in the background. So each site that suits a fault is equally likely (see Site::suits()).
// The exception is a site that overwrites synced bytes on several pages. A third of the crashes are
// power losses at such sites, since only such a write can leave a mix of old and new pages.
//
// A fault then draws one visit to its site from the tours, the runs that discovered the sites
// (sim/harness/run/tours.h). How the run gets to the site depends on when the tours reached it:
// - All the time. The run's own requests lead there. The fault hits the leader if the visit was a
//   leader's, and otherwise any node that makes the call. Sometimes the run repeats an episode
//   instead, and the fault hits the node that catches up or joins.
// - In most restarts. The run gets a crash, and the fault hits the node that restarts. Sometimes it
//   hits a node's first start instead.
// - Rarely. The run repeats the tour's faults and requests up to the visit, with its own timing.
//   The fault hits any node that makes the call.
//
// A run repeats a tour only with the key `follows_tours`; without it, sites that only an Episode
// reaches are not drawn. An `action` at a site is always upkeep, such as a snapshot.
//
// With the key `relapses`, the node crashes a few steps after the fault: after a message, or as a
// sync begins or ends. If an upkeep action has led to the site, half of these runs first repeat the
// action.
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

// Adds faults at sites to one plan, with the other faults and requests needed to reach those sites.
class SiteFaults {
 public:
  // Requires that the plan's settings are already drawn.
  SiteFaults(const Scenario& scenario, Plan& plan) : scenario_(scenario), plan_(plan) {}

  // Appends the `nth` fault of `spec` and its follow-up faults. `at` is the time that was drawn for
  // the fault. Returns false if no site suits it.
  bool draw(const RandomFault& spec, Time at, std::uint64_t nth);
  // Call it after the last draw(). If a site needs a tour, gives the plan that tour's faults and
  // requests, and returns true.
  bool follow_tour();

 private:
  class Drawer;

  const Scenario& scenario_;
  Plan& plan_;
  const Tour* tour_ = nullptr;  // a plan follows at most one
  Time until_;                  // the run repeats `tour_` up to this time, to reach all drawn sites
};

}  // namespace quorate::sim
