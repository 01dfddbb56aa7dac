#include "sim/harness/run/tours.h"

#include <algorithm>

namespace quorate::sim {

namespace {

// Every sweep pays for the tours, and so does each shard. So a costly system gets only the fewest.
constexpr std::uint64_t kEnoughWork = 100'000;            // as in Coverage
constexpr std::uint64_t kEnoughWorkWithoutNews = 40'000;  // if the last tour has met no new site

void add_site(Site& sum, const Site& part) {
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

RunOrder Tours::order(std::size_t nth, bool is_reported) const {
  RunOptions options{.checks_repeats = is_reported};
  options.finds_cause_of_loss = is_reported;
  options.lists_sites = true;
  return {plan_.scenario, plan_.seeds[nth], options};
}

void Tours::add(const RunResult& run) {
  ++runs_;
  work_ += run.is_given_up() ? kEnoughWork : run.coverage.work;
  have_verdicts_ = have_verdicts_ && !run.is_given_up();
  const std::size_t sites_before = by_name_.size();
  for (const Site& site : run.coverage.sites) add_site(by_name_[site.name], site);
  const std::uint64_t enough =
      by_name_.size() > sites_before ? kEnoughWork : kEnoughWorkWithoutNews;
  is_complete_ = runs_ == plan_.seeds.size() || (runs_ >= plan_.least_runs && work_ >= enough);
}

std::vector<Site> Tours::sites() const {
  std::vector<Site> all;
  for (const auto& [name, site] : by_name_) all.push_back(site);
  return all;
}

}  // namespace quorate::sim
