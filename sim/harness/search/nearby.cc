#include "sim/harness/search/nearby.h"

#include <algorithm>
#include <vector>

#include "sim/harness/search/same_failure.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/schedule.h"
#include "sim/harness/search/shrink_steps.h"
#include "sim/harness/search/work_budget.h"

namespace quorate::sim {

namespace {

// The WorkBudget of a search: some ten seconds, but enough long runs to meet most failures again.
// A unit of work takes programs several times as long as linked nodes.
constexpr std::uint64_t kLinkedNearbyWork = 10'000'000, kCostlyNearbyWork = 1'500'000;
constexpr std::uint64_t kLeastNearbyRuns = 120;

struct Sort {
  Scenario scenario;
  bool is_in_file;
  bool is_shrunk;
  std::uint64_t first_seed;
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

std::vector<Sort> sorts_near(const NodeKind& kind, const SoughtFailure& failure) {
  std::vector<Sort> sorts;
  if (const std::optional<Scenario>& original = failure.original)
    sorts.push_back({*original, true, false, original->seed});
  if (failure.unshrunk)
    sorts.push_back({*failure.unshrunk, false, false, failure.unshrunk->seed});
  else if (const std::optional<Scenario>& original = failure.original)
    sorts.push_back({pinned(kind, *original, original->seed), false, false, original->seed + 1});
  if (const std::optional<Scenario>& shrunk = failure.shrunk) {
    sorts.push_back({*shrunk, true, true, shrunk->seed + 1});
    for (const auto loosened : {with_holds_anywhere_in_functions, with_drawn_holds})
      if (Scenario form = loosened(*shrunk); form != *shrunk)
        sorts.push_back({std::move(form), false, true, shrunk->seed + 1});
  }
  for (Sort& sort : sorts) drop_expectations(sort.scenario);
  return sorts;
}

// Returns the runs of the whole search in their order, each as an index into `sorts` and a seed.
std::vector<PlannedRun> runs_near(const std::vector<Sort>& sorts) {
  // The original scenario draws other faults, and seldom hits. Sweeps try it anyway.
  constexpr std::uint64_t kTurnsPerOriginal = 4;
  std::vector<PlannedRun> runs;
  for (std::uint64_t turn = 0; !sorts.empty() && runs.size() < kNearbyRuns; ++turn)
    for (std::size_t i = 0; i < sorts.size() && runs.size() < kNearbyRuns; ++i) {
      const Sort& sort = sorts[i];
      const std::uint64_t every = sort.is_in_file && !sort.is_shrunk ? kTurnsPerOriginal : 1;
      if (turn % every == 0) runs.push_back({i, sort.first_seed + turn / every});
    }
  return runs;
}

bool is_hit(const NodeKind& kind, const SoughtFailure& failure, const Sort& sort,
            const Violated& violated) {
  if (failure.record.check.empty())
    return !violated.is_passed_over &&
           (!failure.check_mark || failure.check_mark == mark_of_check(violated.check));
  if (violated.check != failure.record.check) return false;
  // A shrunk scenario is so specific that another violation of its check is likely the same bug.
  return failure.record.find_in(violated, sort.scenario) ||
         (sort.is_shrunk && !violated.is_passed_over &&
          usual_likeness(kind, violated) == Likeness::related &&
          failure.known.first_new(violated, sort.scenario));
}

}  // namespace

bool SoughtFailure::is_as_shrunk(const NodeKind& kind, const Violated& violated) const {
  return shrunk && !record.match && !record.signature &&
         usual_likeness(kind, violated) == Likeness::related &&
         record.released.is_as_shrunk(violated, *shrunk);
}

NearbySearch search_nearby(const NodeKind& kind, const SoughtFailure& failure, const Jobs& jobs,
                           const Doing& doing, const Deadline& deadline, Shard shard) {
  if (reports::is_expectation(failure.record.check)) return {};
  if (deadline.has_passed()) return {.found = {}, .is_cut_short = true};
  const std::vector<Sort> sorts = sorts_near(kind, failure);
  const std::vector<PlannedRun> all = runs_near(sorts);
  const auto part_of = [&](std::uint64_t whole) {
    return (whole + shard.count - shard.number) / shard.count;
  };
  const auto index_of = [&](std::size_t nth) { return nth * shard.count + shard.number - 1; };
  const auto order = [&](std::size_t nth) {
    const PlannedRun& run = all[index_of(nth)];
    return RunOrder{sorts[run.scenario].scenario, run.seed};
  };
  WorkBudget work(part_of(kind.shares_process() ? kLinkedNearbyWork : kCostlyNearbyWork),
                  part_of(kLeastNearbyRuns));
  NearbySearch search;
  run_all(kind, part_of(all.size()), order, jobs, [&](std::size_t nth, const RunResult& result) {
    doing("searching near a failure whose run has changed: run " + std::to_string(++search.runs));
    const auto [index, seed] = all[index_of(nth)];
    const Sort& sort = sorts[index];
    if (result.violated() && is_hit(kind, failure, sort, *result.violated())) {
      search.found = {with_seed(sort.scenario, seed), result, sort.is_in_file, sort.is_shrunk};
      search.runs = index_of(nth) + 1;
      return false;
    }
    work.add(result);
    if (work.is_spent() || search.runs == part_of(all.size())) return false;
    search.is_cut_short = deadline.has_passed();
    return !search.is_cut_short;
  });
  return search;
}

}  // namespace quorate::sim
