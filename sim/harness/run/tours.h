// Tours: a few initial runs that discover the programs' call sites (see Site).
//
// They are the same in every command, so a run that aims at sites still depends only on its
// scenario and seed. They may be made in parallel, as their results are taken in order.
//
// A tour records which node has reached each site, when, and whether that node was starting,
// following or leading. A cluster gets one tour for each episode that it can have
// (sim/harness/fault/episodes.h).
//
// The default sweep counts and reports the tours like any other run; of several shards, only the
// first counts them. A sweep of scenarios that the user has named takes only the sites from the
// tours. Other commands first look for the sites in a cache.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/harness/fault/tour.h"
#include "sim/harness/run/runs.h"

namespace quorate::sim {

struct TourPlan {
  Scenario scenario;
  std::vector<std::uint64_t> seeds = {};
  std::size_t least_runs = 1;      // the later seeds are run only if tours are cheap
  std::uint64_t combinations = 1;  // the number of combinations of the system's settings
};

// Picks seeds of the scenario: one for each combination of settings, one for each episode that its
// variations have for these nodes, and then a few more.
TourPlan plan_tours(const Scenario& scenario, std::uint64_t combinations);
// Returns the plan of each seed, for Offers::tours.
std::vector<Tour> tours_of(const TourPlan& plan);

class Tours {
 public:
  // The plan must outlive this object.
  explicit Tours(const TourPlan& plan) : plan_(plan) {}

  // Returns the `nth` tour's run. With `is_reported`, it is checked like any other run of a sweep.
  RunOrder order(std::size_t nth, bool is_reported) const;
  // Takes the result of the next tour. Requires !is_complete().
  void add(const RunResult& run);
  bool is_complete() const { return is_complete_; }
  // Returns false if a tour hit a limit, which it might not have hit on a faster machine.
  bool have_verdicts() const { return have_verdicts_; }
  // Returns the sites so far, sorted by name.
  std::vector<Site> sites() const;

 private:
  const TourPlan& plan_;
  std::map<std::string, Site> by_name_;
  std::size_t runs_ = 0;
  std::uint64_t work_ = 0;
  bool is_complete_ = false, have_verdicts_ = true;
};

}  // namespace quorate::sim
