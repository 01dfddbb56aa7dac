#include "sim/program/preflight/learn_sites.h"

#include <map>

#include "sim/harness/run/cannot_run.h"
#include "sim/harness/run/runs.h"

namespace quorate::sim::program {

namespace {

// Every command that aims at sites pays for these runs, a replay too. So a costly system gets only
// one for each combination of its settings, and a cheap one a few more.
constexpr std::uint64_t kMostTours = 4;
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

LearnedSites learn_sites(const NodeKind& kind, const std::vector<Scenario>& tours) {
  LearnedSites learned;
  std::map<std::string, Site> by_name;
  RunOptions options{.checks_repeats = false};
  options.finds_cause_of_loss = false;
  options.lists_sites = true;
  try {
    for (std::uint64_t seed = 0, work = 0, enough = kEnoughWork;
         seed < tours.size() || (seed < kMostTours && work < enough); ++seed) {
      const RunResult run = run_one(kind, tours[seed % tours.size()], seed, options);
      work += run.is_given_up() ? kEnoughWork : run.coverage.work;
      learned.has_failed = learned.has_failed || run.violated();
      const std::size_t sites_before = by_name.size();
      for (const Site& site : run.coverage.sites) add_site(by_name[site.name], site);
      enough = by_name.size() > sites_before ? kEnoughWork : kEnoughWorkWithoutNews;
    }
  } catch (const CannotRun&) {
    return {};  // the next run says why
  }
  for (auto& [name, site] : by_name) learned.sites.push_back(std::move(site));
  return learned;
}

}  // namespace quorate::sim::program
