#include "sim/search/why.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/fault/plan.h"
#include "sim/run/trace.h"
#include "sim/search/processor_budget.h"
#include "sim/search/same_failure.h"

namespace quorate::sim {

namespace {

constexpr Time kBeforeTheStart{-1};

// Which event of an instant says most about it. 0: no instant is worth a point for this one.
int rank_of(const RunEvent& event) {
  using enum RunEvent::Type;
  if (event.is_routine) return 0;
  switch (event.type) {
    case lead: return event.term != 0 ? 9 : 5;
    case fault: return 8;
    case answer:
    case up:
    case down: return 7;
    case delivery: return 6;
    case state: return event.text.empty() ? 1 : 4;
    case note: return 5;
    case request: return event.text.empty() ? 1 : 3;
    case send: return 2;
    default: return 1;
  }
}

class WhySearch {
 public:
  WhySearch(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
            const WhyOptions& options)
      : kind_(kind), scenario_(scenario), seed_(seed), options_(options) {}

  // False: the run does not fail.
  bool record() {
    Plan plan;
    draw_plan(scenario_, seed_, plan);
    struck_at_.assign(plan.faults.size(), Time::never());
    RunOptions options{.records_events = true, .explains_messages = true};
    options.on_event = [this](const RunEvent& event) { add(event); };
    const std::optional<Violated> violated = run_one(kind_, scenario_, seed_, options).violated;
    if (!violated) return false;
    violated_ = *violated;
    std::erase_if(instants_, [this](const Instant& instant) { return instant.at > violated_.at; });
    return true;
  }

  reports::Why search() {
    constexpr std::size_t kEvenPoints = 4, kMostFaultPoints = 8, kMostPoints = 60;
    const std::size_t last = instants_.size() - 1;
    judge_faults();
    compare_rates(/*needed=*/true);
    for (std::size_t n = 0; n <= kEvenPoints; ++n) measure(last * n / kEvenPoints);
    if (is_cut_short_) failed_.clear();  // too few points for a curve
    std::size_t fault_points = 0;
    for (const auto& [fault, first] : faults_) {
      if (!first.is_needed || ++fault_points > kMostFaultPoints) continue;
      const auto instant = std::ranges::lower_bound(instants_, Time(first.at_us), {}, &Instant::at);
      if (instant == instants_.end()) continue;
      measure(static_cast<std::size_t>(instant - instants_.begin()) - 1);
      measure(static_cast<std::size_t>(instant - instants_.begin()));
    }
    while (failed_.size() < kMostPoints && !is_cut_short_)
      if (const std::optional<std::size_t> middle = middle_of_steepest())
        measure(*middle);
      else
        break;
    compare_rates(/*needed=*/false);
    reports::Why why{options_.runs, chances(), {}, is_cut_short_, without_verdict_};
    for (const auto& [fault, need] : faults_) why.faults.push_back(need);
    return why;
  }

 private:
  struct Instant {
    Time at;
    int rank = 0;
    std::uint64_t event = 0;
    std::string words = {};
  };

  void add(const RunEvent& event) {
    steps_ = event.step;
    if (event.type == RunEvent::Type::fault && struck_at_[event.fault] == Time::never()) {
      struck_at_[event.fault] = event.at;
      faults_.emplace_back(event.fault,
                           reports::FaultNeed{event.at.us(), event.number, event.text});
    }
    const int rank = rank_of(event);
    if (rank == 0) return;
    if (instants_.back().at != event.at) instants_.push_back({event.at});
    if (rank > instants_.back().rank)
      instants_.back() = {event.at, rank, event.number, event_words(event, scenario_)};
  }

  // Of the runs that `branch` gives for 0, 1, ... Nothing: the time is up.
  std::optional<std::uint64_t> count_failures(std::uint64_t runs,
                                              const std::function<Branch(std::uint64_t)>& branch) {
    constexpr std::uint64_t kLeeway = 20'000;  // steps
    const auto order = [&](std::size_t nth) {
      return RunOrder{scenario_,
                      seed_,
                      {.checks_repeats = false,
                       .branch = branch(nth),
                       .most_happenings = 4 * steps_ + kLeeway,
                       .measures_cpu = budget_.is_limited()}};
    };
    std::uint64_t made = 0, failed = 0;
    run_all(kind_, is_cut_short_ ? 0 : runs, order, options_.jobs,
            [&](std::size_t, const RunResult& result) {
              ++made;
              budget_.add(result);
              if (!result.cannot_run.empty()) ++without_verdict_;
              if (options_.progress) options_.progress(made_ + made);
              if (result.violated && is_same_failure(kind_, scenario_, *result.violated, violated_))
                ++failed;
              return !budget_.is_spent();
            });
    made_ += made;
    is_cut_short_ = made < runs;
    return is_cut_short_ ? std::nullopt : std::optional(failed);
  }

  // The nth run has the same dice from every point, which makes the curve smoother.
  std::uint64_t dice_of(std::uint64_t nth) const {
    return Choice(seed_).draw(Purpose::redraw, 0, nth);
  }

  void measure(std::size_t instant) {
    if (failed_.contains(instant)) return;
    const Time after = instants_[instant].at;
    const auto branch = [&](std::uint64_t nth) {
      Branch made{after, dice_of(nth), {}};
      for (std::size_t fault = 0; fault < struck_at_.size(); ++fault)
        if (struck_at_[fault] > after &&
            Choice(*made.dice).percent(50, Purpose::fault_on, fault, 0))
          made.spared.push_back(fault);
      return made;
    };
    if (const auto failed = count_failures(options_.runs, branch)) failed_[instant] = *failed;
  }

  // One run for each: a fault is not needed if the run itself also fails without it. The last ones
  // come first, as they matter most often, and those that time leaves unjudged are dropped.
  void judge_faults() {
    for (auto one = faults_.rbegin(); one != faults_.rend(); ++one) {
      const auto failed = count_failures(1, [&](std::uint64_t) {
        return Branch{Time(one->second.at_us - 1), {}, {one->first}};
      });
      if (!failed) {
        faults_.erase(faults_.begin(), one.base());
        return;
      }
      one->second.is_needed = *failed == 0;
    }
  }

  // Nor is it needed if the runs near this one fail about as often without it. The faults take
  // turns, so that all have a result if time runs out.
  void compare_rates(bool needed) {
    constexpr std::uint64_t kFirstTurn = 4;
    std::vector<std::pair<std::size_t, reports::FaultNeed>*> open;
    for (auto& one : faults_)
      if (one.second.runs == 0 && one.second.is_needed == needed) open.push_back(&one);
    for (std::uint64_t made = 0, more = 0; made < options_.runs; made += more) {
      more = std::min(std::max(2 * made, kFirstTurn), options_.runs - made);
      for (auto* const one : open) {
        reports::FaultNeed& need = one->second;
        const auto failures = [&](const std::vector<std::size_t>& spared) {
          return count_failures(more, [&](std::uint64_t nth) {
            return Branch{Time(need.at_us - 1), dice_of(made + nth), spared};
          });
        };
        const auto with = failures({}), without = failures({one->first});
        if (!with || !without) return;
        need.runs += more;
        need.failed_with += *with;
        need.failed_without += *without;
        need.is_needed = needed && 2 * need.failed_without <= need.failed_with;
      }
    }
  }

  // By at least two standard errors of the difference.
  bool is_higher(std::uint64_t after, std::uint64_t before) const {
    const std::uint64_t runs = 2 * options_.runs, failed = before + after;
    return after > before &&
           (after - before) * (after - before) * runs >= 4 * failed * (runs - failed);
  }

  std::optional<std::size_t> middle_of_steepest() const {
    std::optional<std::size_t> middle;
    std::uint64_t steepest = 0;
    for (auto left = failed_.begin(), right = std::next(left); right != failed_.end();
         left = right++) {
      if (right->first - left->first < 2 || !is_higher(right->second, left->second)) continue;
      if (right->second - left->second <= steepest) continue;
      steepest = right->second - left->second;
      middle = (left->first + right->first) / 2;
    }
    return middle;
  }

  std::vector<reports::Chance> chances() const {
    std::vector<reports::Chance> all;
    std::uint64_t told = 0;  // at the last rise, or the lowest since then
    for (const auto& [index, failed] : failed_) {
      const Instant& instant = instants_[index];
      reports::Chance chance{instant.at.us(), failed, instant.event, instant.words};
      chance.is_sudden =
          index > 0 && failed_.contains(index - 1) && is_higher(failed, all.back().failed);
      chance.is_rise = !all.empty() && (chance.is_sudden || is_higher(failed, told));
      if (all.empty() || chance.is_rise) told = failed;
      all.push_back(std::move(chance));
    }
    return all;
  }

  const NodeKind& kind_;
  const Scenario& scenario_;
  std::uint64_t seed_;
  const WhyOptions& options_;
  ProcessorBudget budget_{options_.lasts_us, options_.jobs.count};

  // Of the run itself:
  Violated violated_;
  std::uint64_t steps_ = 0;
  std::vector<Instant> instants_{{kBeforeTheStart}};
  std::vector<Time> struck_at_;  // by fault of the plan
  std::vector<std::pair<std::size_t, reports::FaultNeed>>
      faults_;  // in the order in which they struck

  std::map<std::size_t, std::uint64_t> failed_;  // by instant
  std::uint64_t made_ = 0;                       // runs
  std::uint64_t without_verdict_ = 0;
  bool is_cut_short_ = false;
};

}  // namespace

std::optional<reports::Why> why(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                                const WhyOptions& options) {
  WhySearch search(kind, scenario, seed, options);
  if (!search.record()) return {};
  return search.search();
}

}  // namespace quorate::sim
