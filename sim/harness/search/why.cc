#include "sim/harness/search/why.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/harness/fault/plan.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/search/processor_budget.h"
#include "sim/harness/search/same_failure.h"

namespace quorate::sim {

namespace {

constexpr Time kBeforeTheStart{-1};

// The curve of the chance begins with even steps, so that bisection has rises to start from. The
// other two limits bound the work, as each point costs WhyOptions::runs runs.
constexpr std::size_t kEvenSteps = 4;
constexpr std::size_t kMostFaultsOnCurve = 8;
constexpr std::size_t kMostPoints = 60;
// A branch that is far longer than the failing run is given up, and counts as not failing.
constexpr std::uint64_t kLongestBranchFactor = 4;
constexpr std::uint64_t kLongestBranchExtraSteps = 20'000;
// Each fault that is still to come strikes in half of the runs, so a needed one doubles the chance.
constexpr int kLaterFaultPercent = 50;
// The suspects take turns with ever more runs, so that all have a result when the time is up.
constexpr std::uint64_t kFirstTurnRuns = 4;
constexpr std::uint64_t kTurnGrowth = 3;

using FaultSet = std::vector<std::size_t>;  // places in the plan, in ascending order

// One fault, or several together, that the failure may need.
struct Suspect {
  FaultSet faults;
  bool is_decisive = false;  // the failing run itself passes without them
  reports::FailureCounts failed = {};

  // They are cleared if the runs near that one fail more than half as often without them.
  bool is_suspected() const { return is_decisive && 2 * failed.without <= failed.with; }
  // Leaving out any fault shifts a race, so that one run is no evidence. Nor are two more.
  bool is_needed() const {
    constexpr std::uint64_t kLeastDifference = 3;
    return is_suspected() && failed.with > 0 &&
           failed.with - failed.without >= std::min<std::uint64_t>(kLeastDifference, failed.runs);
  }
};

std::string kind_word(const PlannedFault& fault) {
  if (fault.kind == FaultKind::crash) return fault.kills ? "kill" : "power_loss";
  return std::string(row_of(fault.kind).word);
}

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
    for (const PlannedFault& fault : plan.faults) kinds_.push_back(kind_word(fault));
    struck_at_.assign(plan.faults.size(), Time::never());
    RunOptions options{.records_events = true, .explains_messages = true};
    options.on_event = [this](const RunEvent& event) { add(event); };
    const std::optional<Violated> violated = run_one(kind_, scenario_, seed_, options).violated();
    if (!violated) return false;
    violated_ = *violated;
    std::erase_if(instants_, [this](const Instant& instant) { return instant.at > violated_.at; });
    return true;
  }

  reports::Why search() {
    judge_faults();
    find_groups();
    compare_rates(/*decisive=*/true, turns().front());
    find_groups();
    compare_rates(/*decisive=*/true, turns().front());  // of any new groups
    if (options_.only_faults) return result();
    if (options_.on_faults && !is_cut_short_) options_.on_faults(result());
    for (const std::uint64_t runs : turns()) {
      find_groups();  // after each turn, as a fault that it has cleared may belong to a group
      compare_rates(/*decisive=*/true, runs);
    }
    find_groups();
    compare_rates(/*decisive=*/true, options_.runs);
    measure_curve();
    for (const std::uint64_t runs : turns()) compare_rates(/*decisive=*/false, runs);
    return result();
  }

 private:
  struct Instant {
    Time at;
    int rank = 0;
    std::uint64_t event = 0;
    std::string words = {};
  };

  struct StruckFault : Suspect {
    reports::FaultNeed shown;
  };

  void add(const RunEvent& event) {
    steps_ = event.step;
    if (event.type == RunEvent::Type::fault && struck_at_[event.fault] == Time::never()) {
      struck_at_[event.fault] = event.at;
      faults_.push_back(
          {{{event.fault}}, {event.at.us(), event.number, event.text, kinds_[event.fault]}});
    }
    const int rank = rank_of(event);
    if (rank == 0) return;
    if (instants_.back().at != event.at) instants_.push_back({event.at});
    if (rank > instants_.back().rank)
      instants_.back() = {event.at, rank, event.number, event_words(event, scenario_)};
  }

  // Makes the runs that `branch` gives for 0, 1, ... Returns nothing if the time is up.
  std::optional<std::uint64_t> count_failures(std::uint64_t runs,
                                              const std::function<Branch(std::uint64_t)>& branch) {
    const auto order = [&](std::size_t nth) {
      return RunOrder{scenario_,
                      seed_,
                      {.checks_repeats = false,
                       .branch = branch(nth),
                       .most_happenings = kLongestBranchFactor * steps_ + kLongestBranchExtraSteps,
                       .measures_cpu = budget_.is_limited(),
                       .finds_cause_of_loss = false}};
    };
    std::uint64_t made = 0, failed = 0;
    run_all(
        kind_, is_cut_short_ || options_.deadline.has_passed() ? 0 : runs, order, options_.jobs,
        [&](std::size_t, const RunResult& result) {
          ++made;
          budget_.add(result);
          if (!result.cannot_run().empty()) ++without_verdict_;
          if (options_.progress) options_.progress(made_ + made);
          if (result.violated() && is_same_failure(kind_, scenario_, *result.violated(), violated_))
            ++failed;
          return !budget_.is_spent() && !options_.deadline.has_passed();
        });
    made_ += made;
    is_cut_short_ = made < runs;
    return is_cut_short_ ? std::nullopt : std::optional(failed);
  }

  // The nth run has the same random choices from every point, which makes the curve smoother.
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
            Choice(*made.later_seed).percent(kLaterFaultPercent, Purpose::fault_on, fault, 0))
          made.spared.push_back(fault);
      return made;
    };
    if (const auto failed = count_failures(options_.runs, branch)) failed_[instant] = *failed;
  }

  void measure_curve() {
    const std::size_t last = instants_.size() - 1;
    for (std::size_t n = 0; n <= kEvenSteps; ++n) measure(last * n / kEvenSteps);
    if (is_cut_short_) failed_.clear();  // too few points for a curve
    std::size_t on_curve = 0;
    for (const StruckFault& fault : faults_) {
      if (!is_accounted_for(fault.faults.front()) || ++on_curve > kMostFaultsOnCurve) continue;
      const auto instant =
          std::ranges::lower_bound(instants_, Time(fault.shown.at_us), {}, &Instant::at);
      if (instant == instants_.end()) continue;
      measure(static_cast<std::size_t>(instant - instants_.begin()) - 1);
      measure(static_cast<std::size_t>(instant - instants_.begin()));
    }
    while (failed_.size() < kMostPoints && !is_cut_short_)
      if (const std::optional<std::size_t> middle = middle_of_steepest())
        measure(*middle);
      else
        break;
  }

  Time first_strike(const FaultSet& faults) const {
    Time first = Time::never();
    for (const std::size_t fault : faults) first = std::min(first, struck_at_[fault]);
    return first;
  }

  Time just_before(const FaultSet& faults) const { return Time(first_strike(faults).us() - 1); }

  // Repeats the failing run without these faults. Returns nothing if the time is up.
  std::optional<bool> fails_without(const FaultSet& faults) {
    const auto failed = count_failures(1, [&](std::uint64_t) {
      return Branch{just_before(faults), {}, faults};
    });
    if (!failed) return {};
    if (faults.size() == kinds_.size()) fails_without_faults_ = *failed > 0;
    return *failed > 0;
  }

  // One run for each: a fault is not needed if the run also fails without it. The last ones come
  // first, as they matter most often, and those that time leaves unjudged are dropped.
  void judge_faults() {
    for (auto one = faults_.rbegin(); one != faults_.rend(); ++one) {
      const std::optional<bool> fails = fails_without(one->faults);
      if (!fails) {
        faults_.erase(faults_.begin(), one.base());
        return;
      }
      one->is_decisive = !*fails;
    }
  }

  // Whether the fault is needed, alone or in a group.
  bool is_accounted_for(std::size_t fault) const {
    const auto needs = [fault](const Suspect& suspect) {
      return suspect.is_suspected() && std::ranges::binary_search(suspect.faults, fault);
    };
    return std::ranges::any_of(faults_, needs) ||
           std::ranges::any_of(groups_, [&](const Suspect* group) { return needs(*group); });
  }

  // The faults of these kinds that are not known to be needed. Those that had not struck yet count
  // too: a run that goes on past the failure may fail at the next one.
  FaultSet open_faults_of(const std::set<std::string>& kinds) const {
    FaultSet faults;
    for (std::size_t fault = 0; fault < kinds_.size(); ++fault)
      if (kinds.contains(kinds_[fault]) && !is_accounted_for(fault)) faults.push_back(fault);
    return faults;
  }

  // Null unless these kinds have several open faults, and the failure needs one of them.
  Suspect* needed_group(const std::set<std::string>& kinds) {
    const FaultSet faults = open_faults_of(kinds);
    if (faults.size() < 2 || first_strike(faults) == Time::never()) return nullptr;
    if (!tried_.contains(faults)) {
      const std::optional<bool> fails = fails_without(faults);
      if (!fails) return nullptr;
      tried_[faults] = {faults, /*is_decisive=*/!*fails};
    }
    Suspect& group = tried_[faults];
    return group.is_suspected() ? &group : nullptr;
  }

  // Faults that can replace each other are not needed one by one. So this leaves out all of one
  // kind, and then all that remain, of which it puts back each kind that makes no difference.
  void find_groups() {
    groups_.clear();
    std::set<std::string> kinds(kinds_.begin(), kinds_.end());
    for (const std::string& kind : kinds)
      if (Suspect* const group = needed_group({kind})) groups_.push_back(group);
    if (needed_group(kinds) == nullptr) return;
    for (const std::string& kind : std::set(kinds)) {
      kinds.erase(kind);
      if (needed_group(kinds) == nullptr) kinds.insert(kind);
    }
    groups_.push_back(needed_group(kinds));
  }

  // How many runs each suspect has had after each turn.
  std::vector<std::uint64_t> turns() const {
    std::vector<std::uint64_t> all;
    for (std::uint64_t runs = kFirstTurnRuns; runs < options_.runs; runs *= kTurnGrowth)
      all.push_back(runs);
    all.push_back(options_.runs);
    return all;
  }

  // Brings the decisive suspects, or the others, up to that many runs with and without them.
  void compare_rates(bool decisive, std::uint64_t runs) {
    std::vector<Suspect*> suspects;
    for (Suspect& fault : faults_) suspects.push_back(&fault);
    suspects.insert(suspects.end(), groups_.begin(), groups_.end());
    for (Suspect* const one : suspects) {
      const std::uint64_t made = one->failed.runs;
      if (one->is_decisive != decisive || made >= runs) continue;
      const auto failures = [&](const FaultSet& spared) {
        return count_failures(runs - made, [&](std::uint64_t nth) {
          return Branch{just_before(one->faults), dice_of(made + nth), spared};
        });
      };
      const auto with = failures({}), without = failures(one->faults);
      if (!with || !without) return;
      one->failed = {runs, one->failed.with + *with, one->failed.without + *without};
    }
  }

  reports::Why result() const {
    reports::Why why{options_.runs, chances(),       {}, {}, fails_without_faults_,
                     is_cut_short_, without_verdict_};
    for (const StruckFault& fault : faults_) {
      why.faults.push_back(fault.shown);
      why.faults.back().failed = fault.failed;
      why.faults.back().is_needed = fault.is_needed();
      why.faults.back().is_unclear = fault.is_suspected() && !fault.is_needed();
    }
    for (const Suspect* const suspect : groups_) {
      for (std::size_t nth = 0; nth < faults_.size(); ++nth)
        if (std::ranges::includes(suspect->faults, faults_[nth].faults))
          why.faults[nth].is_unclear = suspect->is_suspected() && !suspect->is_needed();
      if (!suspect->is_needed()) continue;
      reports::FaultGroup& group = why.groups.emplace_back();
      for (const std::size_t fault : suspect->faults) {
        if (!std::ranges::contains(group.kinds, kinds_[fault]))
          group.kinds.push_back(kinds_[fault]);
        ++(struck_at_[fault] == Time::never() ? group.later : group.struck);
      }
      group.failed = suspect->failed;
      for (std::size_t nth = 0; nth < faults_.size(); ++nth)
        if (std::ranges::includes(suspect->faults, faults_[nth].faults))
          why.faults[nth].group = why.groups.size();
    }
    return why;
  }

  // Whether the count has risen by at least two standard errors of the difference.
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

  // Of the failing run:
  Violated violated_;
  std::uint64_t steps_ = 0;
  std::vector<Instant> instants_{{kBeforeTheStart}};
  std::vector<std::string> kinds_;   // by fault of the plan
  std::vector<Time> struck_at_;      // likewise
  std::vector<StruckFault> faults_;  // in the order in which they struck

  std::map<FaultSet, Suspect> tried_;  // each set of several faults that has been left out
  std::vector<Suspect*> groups_;       // those of them that find_groups() has chosen
  bool fails_without_faults_ = false;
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
