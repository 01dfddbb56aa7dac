#include "sim/harness/run/tours.h"

#include <algorithm>

namespace quorate::sim {

namespace {

// Every sweep pays for the tours, and so does each shard. So a costly system gets only the fewest.
constexpr std::uint64_t kEnoughWork = 100'000;            // as in Coverage
constexpr std::uint64_t kEnoughWorkWithoutNews = 40'000;  // if the last tour has met no new site

constexpr std::uint64_t kUsualTours = 4;  // without an episode

void add_site(Site& sum, const Site& part, std::uint32_t tour) {
  for (const SiteVisit& visit : part.visits) sum.visits.emplace_back(visit).tour = tour;
  sum.name = part.name;
  sum.nodes |= part.nodes;
  sum.most_calls = std::max(sum.most_calls, part.most_calls);
  sum.most_chances = std::max(sum.most_chances, part.most_chances);
  for (const auto flag :
       {&Site::has_effect, &Site::is_sync, &Site::is_write, &Site::overwrites, &Site::can_get_eio,
        &Site::can_get_enospc, &Site::is_of_serving, &Site::has_company})
    sum.*flag = sum.*flag || part.*flag;
}

}  // namespace

TourPlan plan_tours(const Scenario& scenario, std::uint64_t combinations) {
  TourPlan plan{.scenario = scenario, .combinations = combinations};
  std::uint64_t seed = 0;
  const auto add = [&](Episode episode, std::uint64_t nth) {
    Tour tour = tour_of(scenario, seed, combinations);
    while (tour.episode != episode || tour.combination != nth % combinations)
      tour = tour_of(scenario, ++seed, combinations);
    if (episode == Episode::none || !tour.steps.empty()) plan.seeds.push_back(seed++);
  };
  for (std::uint64_t nth = 0; nth < combinations; ++nth) add(Episode::none, nth);
  for (const Variation& variation : scenario.variations) {
    Scenario alone;
    variation.apply(alone);
    if (alone.random_faults.episode != Episode::none) add(alone.random_faults.episode, 0);
  }
  plan.least_runs = plan.seeds.size();
  for (std::uint64_t nth = combinations; nth < kUsualTours; ++nth) add(Episode::none, nth);
  return plan;
}

std::vector<Tour> tours_of(const TourPlan& plan) {
  std::vector<Tour> tours;
  for (const std::uint64_t seed : plan.seeds)
    tours.push_back(tour_of(plan.scenario, seed, plan.combinations));
  return tours;
}

RunOrder Tours::order(std::size_t nth, bool is_reported) const {
  RunOptions options{.checks_repeats = is_reported};
  options.finds_cause_of_loss = is_reported;
  options.lists_sites = true;
  return {plan_.scenario, plan_.seeds[nth], options};
}

void Tours::add(const RunResult& run) {
  const auto nth = static_cast<std::uint32_t>(runs_++);
  have_verdicts_ = have_verdicts_ && !run.is_given_up();
  const std::size_t sites_before = by_name_.size();
  for (const Site& site : run.coverage.sites) add_site(by_name_[site.name], site, nth);
  // The episodes come on top of the budget, since random faults reach sites that they do not.
  const bool is_episode = nth >= plan_.combinations && nth < plan_.least_runs;
  work_ += run.is_given_up() ? kEnoughWork : is_episode ? 0 : run.coverage.work;
  const std::uint64_t enough =
      is_episode || by_name_.size() > sites_before ? kEnoughWork : kEnoughWorkWithoutNews;
  is_complete_ = runs_ == plan_.seeds.size() || (runs_ >= plan_.least_runs && work_ >= enough);
}

std::vector<Site> Tours::sites() const {
  std::vector<Site> all;
  for (const auto& [name, site] : by_name_) all.push_back(site);
  return all;
}

}  // namespace quorate::sim
