#include "sim/harness/search/nearby.h"

#include <algorithm>
#include <vector>

#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/same_failure.h"
#include "sim/harness/search/work_budget.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

// Where this many failing runs are expected, there is none in less than 1 % of all searches.
constexpr std::uint64_t kEnoughHits = 5;
constexpr std::uint64_t kSortsOfRun = 3;  // which nearby.h lists
// The WorkBudget of is_rare(). It allows all nearby runs of a small server, and of any other system
// as many as its shrinking has had. Ending sooner can only call a failure rare, never fixed.
constexpr std::uint64_t kWorkForRarity = kNearbyRuns * 1'000, kLeastRunsForRarity = 200;

struct Sort {
  Scenario scenario;
  bool is_in_file;
  bool compares_place;  // shrinking may keep only the check
};

Scenario with_holds_anywhere_in_functions(Scenario scenario) {
  constexpr std::int64_t kPasses = 20;
  for (FaultEntry& fault : scenario.faults) {
    if (!fault.holds) continue;
    for (Hold& hold : *fault.holds)
      if (!hold.function.empty())
        hold = {.code = hold.function + std::string(kAnyInstruction),
                .for_us = hold.for_us,
                .count = kPasses};
  }
  return scenario;
}

Scenario with_drawn_holds(Scenario scenario) {
  for (FaultEntry& fault : scenario.faults) fault.holds.reset();
  return scenario;
}

// Each sort, in its forms.
std::vector<std::vector<Sort>> sorts_near(const NodeKind& kind, const SoughtFailure& failure) {
  std::vector<std::vector<Sort>> sorts;
  if (failure.shrunk) {
    sorts.push_back({{*failure.shrunk, true, false}});
    for (const auto loosened : {with_holds_anywhere_in_functions, with_drawn_holds})
      if (const Scenario form = loosened(*failure.shrunk); form != *failure.shrunk)
        sorts.back().push_back({form, false, false});
  }
  if (failure.original) {
    sorts.push_back({{pinned(kind, *failure.original, failure.original->seed), false, true}});
    sorts.push_back({{*failure.original, true, true}});
  }
  return sorts;
}

// Stops after `hits` failing runs, and returns the last of them. With fewer, it returns none.
NearbySearch search_for_hits(const NodeKind& kind, const SoughtFailure& failure, std::uint64_t runs,
                             std::uint64_t hits, std::optional<WorkBudget> work, const Jobs& jobs,
                             const Doing& doing) {
  const std::vector<std::vector<Sort>> sorts = sorts_near(kind, failure);
  NearbySearch search;
  if (sorts.empty()) return search;
  const auto sort_of = [&sorts](std::size_t nth) -> const Sort& {
    const std::vector<Sort>& forms = sorts[nth % sorts.size()];
    return forms[nth / sorts.size() % forms.size()];
  };
  const auto order = [&](std::size_t nth) {
    const Scenario& scenario = sort_of(nth).scenario;
    return RunOrder{scenario, scenario.seed + 1 + nth / sorts.size()};
  };
  const std::int64_t began_us = wall_us();
  run_all(kind, runs, order, jobs, [&](std::size_t nth, const RunResult& result) {
    doing("searching near a failure of " + failure.record.check + ": run " +
          std::to_string(++search.runs));
    const Sort& sort = sort_of(nth);
    const Violated* const violated = result.violated();
    const bool is_hit = violated && violated->check == failure.record.check &&
                        (failure.record.find_in(*violated, sort.scenario) ||
                         (!sort.compares_place && !violated->is_passed_over &&
                          usual_likeness(kind, *violated) == Likeness::related &&
                          failure.known.first_new(*violated, sort.scenario)));
    if (!is_hit || --hits > 0) {
      if (work) work->add(result);
      search.is_cut_short =
          search.runs < runs && failure.search_us && wall_us() - began_us >= *failure.search_us;
      return !search.is_cut_short && !(work && work->is_spent());
    }
    search.found = {sort.scenario, result, sort.is_in_file};
    search.found->scenario.seed = order(nth).seed;
    return false;
  });
  return search;
}

}  // namespace

bool SoughtFailure::is_as_shrunk(const NodeKind& kind, const Violated& violated) const {
  return shrunk && !record.match && !record.signature &&
         usual_likeness(kind, violated) == Likeness::related &&
         record.released.is_as_shrunk(violated, *shrunk);
}

NearbySearch search_nearby(const NodeKind& kind, const SoughtFailure& failure, std::uint64_t runs,
                           const Jobs& jobs, const Doing& doing) {
  return search_for_hits(kind, failure, runs, 1, {}, jobs, doing);
}

bool is_rare(const NodeKind& kind, const SoughtFailure& failure, const Jobs& jobs,
             const Doing& doing) {
  std::optional<WorkBudget> work;
  if (!kind.shares_process()) work.emplace(kWorkForRarity, kLeastRunsForRarity);
  return !search_for_hits(kind, failure, kNearbyRuns, kEnoughHits, work, jobs, doing).found;
}

bool is_rare(std::uint64_t failed, std::uint64_t runs, std::uint64_t nearby_runs) {
  return failed * (nearby_runs / kSortsOfRun / kEnoughHits) < runs;
}

}  // namespace quorate::sim
