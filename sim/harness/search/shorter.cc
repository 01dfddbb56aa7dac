#include "sim/harness/search/shorter.h"

#include <algorithm>
#include <set>

#include "sim/harness/fault/pinned.h"

namespace quorate::sim {

namespace {

// The sizes of the changes. The boldest comes first, as the first copy that still
// fails is taken.
constexpr std::int64_t kRemainingPercents[] = {25, 50, 75};
constexpr std::int64_t kRemainingFaultPercents[] = {30, 70};
constexpr std::int64_t kRemovedGapPercents[] = {90, 50};

// Returns true if no further copies are wanted.
bool offer_changed(const Scenario& from, const Attempt& attempt, const ScenarioChange& change) {
  Scenario copy = from;
  change(copy);
  return copy != from && attempt(copy);
}

// When the fault strikes, or begins to wait for its moment.
std::int64_t start_us(const FaultEntry& fault) {
  return fault.after ? fault.after->from_ms * 1000 : fault.time_us();
}

// `moved` maps microseconds, and keeps their order.
void move_starts(Scenario& scenario, const std::function<std::int64_t(std::int64_t)>& moved) {
  for (FaultEntry& fault : scenario.faults) {
    const std::int64_t us = moved(start_us(fault));
    if (fault.after)
      fault.after->from_ms = us / 1000;
    else
      strike_at(fault, Time(us));
  }
  for (Operation& operation : scenario.workload.operations)
    operation.at_ms = moved(operation.at_ms * 1000) / 1000;
}

// Never rounds a positive number down to 0.
std::int64_t part_of(std::int64_t whole, std::int64_t percent) {
  return std::max(whole * percent / 100, std::min<std::int64_t>(whole, 1));
}

Range part_of(Range range, std::int64_t percent) {
  return {part_of(range.min, percent), part_of(range.max, percent)};
}

void shorten_fault(FaultEntry& fault, std::int64_t percent) {
  fault.for_ms = part_of(fault.for_ms, percent);
  if (fault.restart_after_ms) fault.restart_after_ms = part_of(*fault.restart_after_ms, percent);
}

// Makes all faults earlier and shorter, with and without fewer writes in proportion.
void compress_time(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  for (const std::int64_t percent : kRemainingPercents)
    for (const bool with_writes : {true, false})
      if (offer_changed(from, attempt, [&](Scenario& copy) {
            move_starts(copy, [percent](std::int64_t us) { return us * percent / 100'000 * 1000; });
            for (FaultEntry& fault : copy.faults) shorten_fault(fault, percent);
            if (with_writes && copy.workload.operations.empty())
              copy.workload.writes = part_of(copy.workload.writes, percent);
          }))
        return;
}

// Shortens one of the longest gaps: all that begins after it comes earlier.
void close_gaps(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  constexpr std::int64_t kLeastGapUs = 4'000;
  constexpr std::size_t kMostGaps = 8;
  std::set<std::int64_t> starts{0};
  for (const FaultEntry& fault : from.faults) starts.insert(start_us(fault));
  for (const Operation& operation : from.workload.operations) starts.insert(operation.at_ms * 1000);
  std::vector<Range> gaps;
  for (auto end = std::next(starts.begin()); end != starts.end(); ++end)
    if (*end - *std::prev(end) >= kLeastGapUs) gaps.push_back({*std::prev(end), *end});
  std::ranges::stable_sort(gaps, {}, [](const Range& gap) { return gap.min - gap.max; });
  gaps.resize(std::min(gaps.size(), kMostGaps));
  for (const Range& gap : gaps)
    for (const std::int64_t percent : kRemovedGapPercents) {
      const std::int64_t by_us = (gap.max - gap.min) * percent / 100'000 * 1000;
      if (offer_changed(from, attempt, [&](Scenario& copy) {
            move_starts(copy, [&](std::int64_t us) { return us >= gap.max ? us - by_us : us; });
          }))
        return;
    }
}

void end_faults_sooner(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  for (std::size_t i = 0; i < from.faults.size(); ++i)
    for (const std::int64_t percent : kRemainingFaultPercents)
      if (offer_changed(from, attempt,
                        [&](Scenario& copy) { shorten_fault(copy.faults[i], percent); }))
        return;
}

// Fewer requests, over the same time or a shorter one.
void ask_less(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  if (!from.workload.operations.empty()) return;
  for (const std::int64_t percent : kRemainingPercents)
    for (const bool keeps_time : {false, true})
      if (offer_changed(from, attempt, [&](Scenario& copy) {
            WorkloadSpec& work = copy.workload;
            work.writes = part_of(work.writes, percent);
            if (!keeps_time) return;
            work.think_us = part_of(work.think_us, 100 * 100 / percent);
            work.period_us = part_of(work.period_us, 100 * 100 / percent);
          }))
        return;
  offer_changed(from, attempt, [](Scenario& copy) {
    copy.workload.reads_percent = part_of(copy.workload.reads_percent, 50);
  });
}

void only_other_seeds(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  Scenario copy = from;
  attempt(copy);
}

void begin_empty(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  if (from.cluster.warm_up == kWarmUpWithData)
    offer_changed(from, attempt, [](Scenario& copy) { copy.cluster.warm_up = 0; });
}

// Without the earlier faults, another node may lead. So each set is also aimed at the leader.
void last_faults_alone(const NodeKind&, const Scenario& from, const Attempt& attempt) {
  using Faults = std::vector<FaultEntry>;
  if (from.faults.size() < 2) return;
  Faults all = from.faults;
  std::ranges::stable_sort(all, {}, start_us);
  const FaultEntry &last = all.back(), &before = all.end()[-2];
  for (Faults faults : {Faults{last}, Faults{before}, Faults{before, last}})
    for (const bool aims_at_leader : {false, true}) {
      FaultEntry& first = faults.front();
      if (aims_at_leader && first.node.starts_with("node-") && first.peer.empty() && !first.after)
        first.node = "leader";
      if (offer_changed(from, attempt, [&](Scenario& copy) { copy.faults = faults; })) return;
    }
}

}  // namespace

const Simplification kWithoutData{begin_empty, 3};
const Simplification kLighterLoad{ask_less, 0};
const Simplification kLastFaultsAlone{last_faults_alone, kUsualOtherSeeds};

// A shortening that offers many copies tries fewer seeds with each.
const std::vector<Simplification> kShortenings{{compress_time, kUsualOtherSeeds},
                                               {ask_less, kUsualOtherSeeds},
                                               {close_gaps, kUsualOtherSeeds / 2},
                                               {end_faults_sooner, kUsualOtherSeeds / 2},
                                               {only_other_seeds, 5 * kUsualOtherSeeds}};

}  // namespace quorate::sim
