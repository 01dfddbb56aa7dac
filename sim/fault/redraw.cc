#include "sim/fault/redraw.h"

#include <algorithm>
#include <span>

#include "sim/fault/lineage.h"
#include "sim/fault/random_faults.h"

namespace quorate::sim {

namespace {

// The faults of one kind, at the end of the plan, on their way from the root to the seed.
class Redrawn {
 public:
  Redrawn(const Scenario& scenario, const RandomFault& kind, const Choice& root, Plan& plan)
      : scenario_(scenario), kind_(kind), plan_(plan), first_(plan.faults.size()) {
    draw_anew(root, plan.fault_window_ms);
  }

  void vary(const Choice& dice) {
    if (roll(dice, {0, 2}, 0) == 0) return draw_anew(dice, plan_.fault_window_ms);
    // Each order of magnitude alike, from a message's delay to a heartbeat.
    const std::int64_t most_us = std::int64_t{50'000} >> roll(dice, {0, 8}, 1);
    const std::int64_t earlier_us = roll(dice, {0, most_us}, 2);
    shift(Time(), -std::min(earlier_us, next_from(Time()).us()));
  }

  void branch(const Choice& dice, std::uint64_t point) {
    const std::int64_t window_us = plan_.fault_window_ms * 1000;
    const Time at(window_us * static_cast<std::int64_t>(point) /
                  static_cast<std::int64_t>(lineage::kBranch.count));
    const std::int64_t soon_us = (window_us - at.us()) >> roll(dice, {0, 5}, 0);
    if (next_from(Time()) >= at) {
      draw_anew(dice, soon_us / 1000);
      return shift(Time(), at.us());
    }
    const Time next = at + microseconds(roll(dice, {0, soon_us}, 1));
    if (next < next_from(at)) shift(at, next.us() - next_from(at).us());
  }

 private:
  std::span<PlannedFault> faults() const { return std::span(plan_.faults).subspan(first_); }

  std::int64_t roll(const Choice& dice, Range range, std::uint64_t nth) const {
    return dice.in(range, Purpose::redraw, static_cast<std::uint64_t>(kind_.fault), nth);
  }

  void draw_anew(const Choice& dice, std::int64_t window_ms) {
    plan_.faults.resize(first_);
    draw_random_faults(scenario_, kind_, dice, plan_.world.nodes, window_ms, plan_.faults);
  }

  Time next_from(Time from) const {
    Time next = Time::never();
    for (const PlannedFault& fault : faults())
      if (fault.at >= from) next = std::min(next, fault.at);
    return next;
  }

  // All by the same amount: some belong together, like damage and the restart that shows it.
  void shift(Time from, std::int64_t by_us) {
    for (PlannedFault& fault : faults()) {
      if (fault.at < from) continue;
      fault.at = fault.at + microseconds(by_us);
      // A scenario file can say this time only in milliseconds.
      if (fault.after) fault.at = Time() + milliseconds((fault.at.us() + 999) / 1000);
    }
  }

  const Scenario& scenario_;
  const RandomFault& kind_;
  Plan& plan_;
  std::size_t first_;
};

// At each of up to three change points the highest node becomes the lowest.
void prioritize(const Choice& dice, const RandomFault& delay, Plan& plan) {
  std::uint64_t rolls = 0;
  const auto roll = [&](Range range) { return dice.in(range, Purpose::priority, 0, rolls++); };
  std::vector<NodeId> ranking;
  for (std::uint32_t n = 0; n < plan.world.nodes; ++n)
    ranking.insert(ranking.begin() + roll({0, n}), NodeId(n + 1));
  std::vector<std::int64_t> points_ms{0, plan.fault_window_ms};
  for (std::int64_t left = roll({1, 3}); left > 0; --left)
    points_ms.push_back(roll({0, plan.fault_window_ms}));
  std::sort(points_ms.begin(), points_ms.end());
  points_ms.erase(std::unique(points_ms.begin(), points_ms.end()), points_ms.end());

  const std::int64_t lowest_us = roll(delay.by_us);
  for (std::size_t i = 1; i < points_ms.size(); ++i) {
    for (std::int64_t rank = 1; rank < std::ssize(ranking); ++rank) {
      PlannedFault& fault = plan.faults.emplace_back();
      fault.kind = FaultKind::delay;
      fault.node = ranking.begin()[rank];
      fault.at = Time() + milliseconds(points_ms[i - 1]);
      fault.lasts = milliseconds(points_ms[i] - points_ms[i - 1]);
      fault.by = microseconds(1 + (lowest_us - 1) * rank / (std::ssize(ranking) - 1));
    }
    std::rotate(ranking.begin(), ranking.begin() + 1, ranking.end());
  }
}

}  // namespace

void redraw_faults(const Scenario& scenario, std::uint64_t seed, Plan& plan) {
  const std::ptrdiff_t given = std::ssize(plan.faults);
  for (const RandomFault& kind : scenario.random_faults.faults) {
    std::uint64_t ancestor = lineage::root_of(seed);
    Redrawn faults(scenario, kind, Choice(ancestor), plan);
    for (int nth = 0; nth < lineage::kMostSteps; ++nth) {
      const std::uint64_t step = lineage::step_of(seed, nth);
      if (step == 0) continue;
      ancestor = lineage::child_of(ancestor, step);
      const Choice dice(ancestor);
      if (lineage::kVary.has(step))
        faults.vary(dice);
      else if (lineage::kBranch.has(step))
        faults.branch(dice, step - lineage::kBranch.first);
      else if (lineage::kPrioritize.has(step) && kind.fault == FaultKind::delay &&
               kind.chance_percent > 0)
        prioritize(dice, kind, plan);
    }
  }
  // What a fault draws when it strikes depends on its index, which later faults must not change.
  std::stable_sort(plan.faults.begin() + given, plan.faults.end(),
                   [](const PlannedFault& a, const PlannedFault& b) { return a.at < b.at; });
}

}  // namespace quorate::sim
