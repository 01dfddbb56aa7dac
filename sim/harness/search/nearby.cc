#include "sim/harness/search/nearby.h"

#include <algorithm>
#include <vector>

#include "sim/harness/saved/saved_states.h"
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

struct Sort {
  Scenario scenario;
  bool is_shrunk = false;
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

// The seed N belongs to the sort N modulo their number.
std::vector<Sort> sorts_near(const NodeKind& kind, const SoughtFailure& failure) {
  std::vector<Sort> sorts;
  if (const std::optional<Scenario>& shrunk = failure.shrunk) {
    sorts.push_back({*shrunk, true});
    for (const auto loosened : {with_holds_anywhere_in_functions, with_drawn_holds})
      if (Scenario form = loosened(*shrunk); form != *shrunk)
        sorts.push_back({std::move(form), true});
  }
  if (failure.unshrunk) {
    sorts.push_back({*failure.unshrunk});
  } else if (const std::optional<Scenario>& original = failure.original) {
    sorts.push_back({pinned(kind, *original, original->seed)});
    // Without an unshrunk run there is only the seed, which may draw other faults by now.
    if (!failure.record.check.empty()) sorts.push_back({*original});
  }
  for (Sort& sort : sorts) drop_expectations(sort.scenario);
  return sorts;
}

// Returns the unshrunk run, and the original seed if that now draws other faults.
std::vector<Sort> unshrunk_runs(const NodeKind& kind, const SoughtFailure& failure) {
  std::vector<Sort> runs;
  const auto& original = failure.original;
  if (failure.unshrunk) runs.push_back({*failure.unshrunk});
  if (original &&
      (runs.empty() || hash_without_seed(kind, pinned(kind, *original, original->seed)) !=
                           hash_without_seed(kind, *failure.unshrunk)))
    runs.push_back({*original});
  for (Sort& run : runs) drop_expectations(run.scenario);
  return runs;
}

// After a delay that a test need not tolerate, its timeouts may fail, even at the recorded line.
// So such a run counts only if its first failure has the recorded message.
bool has_recorded_words(const RecordedFailure& record, const Violated& violated,
                        const Scenario& scenario) {
  if (record.match) return true;
  const Likeness likeness = record.likeness_of(violated, scenario);
  return likeness <= Likeness::guessed && likeness != Likeness::reworded;
}

bool is_hit(const NodeKind& kind, const SoughtFailure& failure, const Sort& sort,
            const Violated& violated) {
  if (failure.record.check.empty())
    return !violated.is_passed_over && failure.check_mark == mark_of_check(violated.check);
  if (violated.check != failure.record.check) return false;
  if (violated.is_at_extreme_speed)
    return has_recorded_words(failure.record, violated, sort.scenario) &&
           failure.record.find_in(violated, sort.scenario);
  // A shrunk scenario is so specific that another violation of its check is likely the same bug.
  return failure.record.find_in(violated, sort.scenario) ||
         (sort.is_shrunk && !violated.is_passed_over &&
          usual_likeness(kind, violated) == Likeness::related &&
          failure.known.first_new(violated, sort.scenario));
}

}  // namespace

std::optional<std::string> SoughtFailure::skip_reason_in(const RunResult& run) const {
  const std::vector<reports::RunTogether>& tests = run.coverage.tests;
  if (run.coverage.skip_reason || test_from_end == 0 || test_from_end > tests.size())
    return run.coverage.skip_reason;
  const reports::RunTogether& test = tests[tests.size() - test_from_end];
  if (test.state != reports::RunTogether::State::skipped) return {};
  return test.skip_reason;
}

std::optional<Scenario> nearby_scenario(const NodeKind& kind, const SoughtFailure& failure,
                                        std::uint64_t seed) {
  const std::vector<Sort> sorts = sorts_near(kind, failure);
  if (sorts.empty()) return {};
  return with_seed(sorts[seed % sorts.size()].scenario, seed);
}

NearbySearch search_nearby(const NodeKind& kind, const SoughtFailure& failure, const Jobs& jobs,
                           const Doing& doing, const NearbyOptions& options) {
  if (reports::is_expectation(failure.record.check)) return {};
  const std::vector<Sort> sorts = sorts_near(kind, failure);
  const std::vector<Sort> own =
      options.is_only_of_shrunk ? std::vector<Sort>() : unshrunk_runs(kind, failure);
  std::vector<std::pair<const Sort*, std::uint64_t>> all;  // each with its seed
  for (const Sort& run : own) all.emplace_back(&run, run.scenario.seed);
  const std::uint64_t first_seed = kFirstNearbySeed +
                                   options.variant % kNearbyVariants * kSeedsPerVariant +
                                   std::min(options.earlier_runs, kMostSimilarRuns);
  for (std::uint64_t nth = 0;
       !sorts.empty() && nth + own.size() < kMostSimilarRuns / options.divisor; ++nth)
    if (const Sort& sort = sorts[(first_seed + nth) % sorts.size()];
        sort.is_shrunk || !options.is_only_of_shrunk)
      all.emplace_back(&sort, first_seed + nth);

  const Shard shard = options.shard;
  const auto part_of = [&](std::uint64_t whole) {
    return (whole + shard.count - shard.number) / shard.count;
  };
  const auto index_of = [&](std::size_t nth) { return nth * shard.count + shard.number - 1; };
  const auto order = [&](std::size_t nth) {
    const auto [sort, seed] = all[index_of(nth)];
    return RunOrder{sort->scenario, seed};
  };
  WorkBudget work(
      part_of((kind.shares_process() ? kLinkedNearbyWork : kCostlyNearbyWork) / options.divisor),
      part_of(kEnoughSimilarRuns / options.divisor));
  NearbySearch search{.found = {}, .is_cut_short = options.deadline.has_passed()};
  const std::uint64_t runs = part_of(search.is_cut_short ? own.size() : all.size());
  std::uint64_t made = 0;
  run_all(kind, runs, order, jobs, [&](std::size_t nth, const RunResult& result) {
    doing("searching near a failure whose run has changed: run " + std::to_string(++made));
    const auto [sort, seed] = all[index_of(nth)];
    if (result.violated() && is_hit(kind, failure, *sort, *result.violated())) {
      search.found = {with_seed(sort->scenario, seed), result, sort->is_shrunk};
      search.runs = index_of(nth) + 1;
      return false;
    }
    work.add(result);
    if (!failure.skip_reason_in(result)) {
      ++search.runs;
      search.fresh_runs += index_of(nth) >= own.size() ? 1 : 0;
    }
    if (made < part_of(own.size())) return true;
    const bool is_always_skipped = search.runs == 0 && made >= kEnoughSimilarRuns;
    if (work.is_spent() || made == runs || is_always_skipped) return false;
    search.is_cut_short = options.deadline.has_passed();
    return !search.is_cut_short;
  });
  search.is_cut_short = search.is_cut_short || (!search.found && search.runs < made);
  return search;
}

}  // namespace quorate::sim
