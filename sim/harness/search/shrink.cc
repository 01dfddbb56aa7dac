#include "sim/harness/search/shrink.h"

#include <algorithm>
#include <utility>

#include <map>
#include <set>
#include "sim/harness/check/always_repeats.h"
#include "sim/harness/explain/conditions.h"
#include "sim/harness/fault/shared_prefix.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/fewer_holds.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/same_failure.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shorter.h"
#include "sim/harness/search/thin_faults.h"
#include "sim/harness/search/wider_faults.h"
#include "sim/harness/search/work_budget.h"
#include "sim/harness/spec/topology.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

// The length of a run, in events. A simpler scenario may make a run longer as long as it stays
// readable, and a short run is not worth a search for a shorter one.
constexpr std::uint64_t kReadable = 300, kShort = 100;
// A shortening must save more than this part of the events, which bounds the number of steps. A
// simplification may then give as much back.
constexpr std::uint64_t kWorthwhilePart = 16;
// Each round of shortenings tries this many times as many seeds as the one before, up to a limit.
constexpr std::uint64_t kBreadthFactor = 4, kMostBreadth = 256;

// A reduction is tried with this many other seeds in each round.
constexpr std::uint64_t kFewOtherSeeds = 3;
constexpr std::uint64_t kOtherSeedsByRound[] = {0, kFewOtherSeeds, kUsualOtherSeeds};
// From this number on, faults are first removed in bulk.
constexpr std::size_t kManyFaults = 9;
// Under a deadline, a larger run gets this many budgets to become smaller.
constexpr std::uint64_t kBudgetsOfLargeRun = 5;
// While a stall is shrunk, the nodes get only this part of their time to recover.
constexpr std::int64_t kPartOfWait = 8;

std::int64_t load_of(const Scenario& scenario) {
  const WorkloadSpec& work = scenario.workload;
  return work.operations.empty() ? work.writes.max : std::ssize(work.operations);
}

std::string size_of(const Scenario& scenario) {
  const Topology& topology = topology_of(scenario);
  const auto counted = [](std::int64_t count, std::string_view what) {
    return reports::counted(static_cast<std::uint64_t>(count), what);
  };
  const WorkloadSpec& work = scenario.workload;
  std::string text = counted((scenario.cluster.*topology.size).max, topology.noun);
  if (work.operations.empty())
    text += ", " + counted(work.clients.max, "client") + ", " + counted(work.writes.max, "write");
  else
    text += ", " + counted(std::ssize(work.operations), "request");
  text += ", " + counted(std::ssize(scenario.faults), "fault");
  std::int64_t holds = 0;
  for (const FaultEntry& fault : scenario.faults) holds += fault.holds ? fault.holds->size() : 0;
  return holds == 0 ? text : text + ", " + counted(holds, "hold");
}

bool holds_threads(const Scenario& scenario) {
  return std::ranges::any_of(
      scenario.faults, [](const FaultEntry& fault) { return row_of(fault.fault).takes("holds"); });
}

// While a check waits, it may try any number of writes in vain. Those are not counted.
std::uint64_t writes_made(const NodeKind& kind, const Shrunk& shrunk) {
  const auto load = static_cast<std::uint64_t>(load_of(shrunk.scenario));
  std::set<std::uint32_t> begun;
  std::uint64_t succeeded = 0;
  const auto count = [&](const RunEvent& event) {
    if (!event.is_write || event.at > shrunk.violated.at) return;
    begun.insert(event.request);
    if (event.type == RunEvent::Type::answer && event.outcome == Outcome::ok) ++succeeded;
  };
  const RunResult run = run_one(kind, shrunk.scenario, shrunk.scenario.seed,
                                {.records_events = true, .on_event = count});
  if (!run.violated()) return load;  // it was called off
  return shrunk.violated.is_overdue()
             ? std::min<std::uint64_t>(begun.size(), std::max(load, succeeded))
             : begun.size();
}

class Shrinker {
 public:
  // `failed` is the run of `scenario`, which must be pinned.
  Shrinker(const NodeKind& kind, const ShrinkOptions& options, const Scenario& scenario,
           const RunResult& failed)
      : kind_(kind),
        options_(options),
        sought_(*failed.violated()),
        first_faults_(scenario.faults),
        is_readable_(can_be_read(scenario)) {
    count(failed);
    is_the_mistakes_ =
        kind_.without_mistake() != nullptr && !run(*kind_.without_mistake(), scenario).violated();
    is_the_faults_ = !kind_.is_trusted() && !is_over() && passes_without_faults(scenario);
    const std::uint64_t events = events_of(scenario, failed);
    best_ = {scenario, sought_, size_of(scenario), {}, 0, events, events, failed};
    best_.name = {scenario.file, scenario.seed};
    remember_best();
    note_progress();
  }

  Shrunk go() {
    const bool lists_holds = options_.depth != ShrinkDepth::story;
    if (lists_holds && holds_threads(best_.scenario)) deadline_ = deadline_.share(2);
    if (!options_.only_holds) {
      if (!reduce_with_short_wait()) reduce();
      is_thorough_ ? polish() : drop_needless_conditions();
    }
    best_.name.checksum = static_cast<std::uint8_t>(hash_without_seed(kind_, best_.scenario));
    best_.name.check_mark = mark_of_check(sought_.check);
    if (lists_holds && holds_threads(best_.scenario)) shrink_holds();
    best_.is = size_of(best_.scenario);
    best_.runs = runs_;
    return std::move(best_);
  }

 private:
  using RunKey = std::pair<std::uint64_t, std::uint64_t>;  // hash_without_seed(), and the seed

  // One run of a candidate.
  struct Try {
    std::size_t candidate = 0;
    RunKey key;
  };

  // Listed holds fit no other seed or load, so this comes last.
  void shrink_holds() {
    deadline_ = options_.deadline;
    const std::uint64_t most_runs = runs_ + options_.costly_runs;
    const auto may_run = [&] {
      return !jobs_.is_interrupted() && !deadline_.has_passed() &&
             (options_.effort == UINT64_MAX || runs_ < most_runs);
    };
    if (!may_run()) return;
    RunResult whole = run_one(kind_, best_.scenario, best_.scenario.seed,
                              {.checks_repeats = false, .lists_holds = true});
    reduce_holds(best_.scenario, std::move(whole.holds), [&](const Scenario& candidate) {
      return may_run() && can_be_read(candidate) &&
             take_first({candidate}, 0, UINT64_MAX).has_value();
    });
    if (std::ranges::none_of(best_.scenario.faults, lists_code) || jobs_.is_interrupted()) return;
    whole = run_one(kind_, best_.scenario, best_.scenario.seed,
                    {.checks_repeats = false, .lists_holds = true});
    name_functions(best_.scenario, whole.holds);
  }

  void polish() {
    simplify(kSimplifications, most_events());
    if (is_costly_) return shorten();
    most_other_seeds_ = UINT64_MAX;
    simplify(kSimplifications, most_events());
    for (; breadth_ <= kMostBreadth && best_.events > kShort && has_effort();
         breadth_ *= kBreadthFactor) {
      const std::uint64_t before = best_.events;
      shorten();
      if (best_.events < before || breadth_ > 1)
        simplify(kSimplifications, best_.events + worthwhile_events());
      if (best_.events < kReadable && best_.events > before / 2) break;
    }
  }

  // Most of a stalled run is the wait for its recovery. But with a short wait, a smaller run may
  // fail only because its nodes are slow. So each stage gets half of the time that is left, and
  // counts only if its result also fails with the full wait. Returns true if no more is to be done.
  bool reduce_with_short_wait() {
    const std::int64_t full_ms = best_.scenario.recover_within_ms;
    const Deadline whole = deadline_;
    while (sought_.at >= Time() + milliseconds(full_ms) && !is_over()) {
      const Shrunk before = best_;
      if (!take_wait(full_ms / kPartOfWait, before.events * 2 / 3)) break;
      const WorkBudget unspent = work_;
      deadline_ = whole.share(2);
      reduce();
      const bool is_cut_short = std::exchange(deadline_, whole).has_passed();
      const bool is_fruitless = is_cut_short && best_.name.text() == before.name.text();
      if (is_fruitless || !take_wait(full_ms, UINT64_MAX)) {
        best_ = before;
        work_ = unspent;
        break;
      }
      if (!is_cut_short) return true;
    }
    return false;
  }

  bool take_wait(std::int64_t ms, std::uint64_t most_events) {
    Scenario candidate = best_.scenario;
    candidate.recover_within_ms = ms;
    if (!can_be_read(candidate)) return false;
    const RunResult result = run(kind_, candidate);
    return shows_failure(result) && take(std::move(candidate), result, most_events);
  }

  // Most changes that work at all work with the run's own seed. Other seeds get their turn only
  // while the scenario is large, or while they still make it smaller.
  void reduce() {
    constexpr std::int64_t kLightLoad = 20;  // with less, faults would seldom meet a request
    most_other_seeds_ = kWithoutData.other_seeds;
    if (!is_over()) step(kWithoutData, most_events());
    while (is_costly_ && size().second > kLightLoad && !is_over() &&
           step(kLighterLoad, most_events())) {
    }
    if (first_faults_.size() >= kManyFaults && best_.scenario.faults == first_faults_) thin_out();
    for (const std::uint64_t seeds : kOtherSeedsByRound) {
      const auto before = size();
      most_other_seeds_ = seeds;
      simplify(kReductions, most_events());
      if (!is_within(1, 1)) shorten();
      while (!is_within(kFewFaults, kFewWrites) && widen_faults(std::max(seeds, kFewOtherSeeds))) {
      }
      if (is_within(1, 1) || (seeds > 0 && size() == before && is_within(kFewFaults, kFewWrites)))
        break;
      most_other_seeds_ = kLastFaultsAlone.other_seeds;
      if (size().first > kFewFaults + 1 && !is_over()) step(kLastFaultsAlone, most_events());
    }
    while (is_within(kFewFaults, kFewWrites) && widen_faults(kFewOtherSeeds)) {
    }
    if (is_within(1, 1)) most_other_seeds_ = 0;
    best_.is_partial = is_over() && !is_within(kFewFaults, kFewWrites);
  }

  // Takes one step of wider_faults.h, and then the reductions that it has made possible. Returns
  // false if there is none. Such a step changes a run so much that it needs other seeds.
  bool widen_faults(std::uint64_t other_seeds) {
    const std::uint64_t usual_seeds = std::exchange(most_other_seeds_, other_seeds);
    bool is_taken = !is_over() && step(kMergedFaults, most_events());
    if (!is_taken && !is_over() && !is_within(kFewFaults, kFewWrites)) {
      // These runs are short, so they get their seeds even if long ones have used up the effort.
      const std::uint64_t spent = std::exchange(spent_, 0);
      is_taken = step(kOneWideFault, most_events());
      if (!is_taken) spent_ += spent;
    }
    most_other_seeds_ = usual_seeds;
    if (is_taken) simplify(kReductions, most_events());
    return is_taken;
  }

  // The numbers of faults and of writes.
  std::pair<std::int64_t, std::int64_t> size() const {
    return {std::ssize(best_.scenario.faults), load_of(best_.scenario)};
  }
  bool is_within(std::int64_t faults, std::int64_t writes) const {
    return size().first <= faults && size().second <= writes;
  }

  void note_progress() {
    if (options_.deadline.left_us() && !is_thorough_)
      renew_budget(is_within(kFewFaults, kFewWrites) ? 1 : kBudgetsOfLargeRun);
  }
  void renew_budget(std::uint64_t times) {
    work_ = {times * work_of_shrink(kind_, options_), times * options_.costly_runs};
    spent_ = 0;
  }

  // REQUIRES: no step has changed the faults, since a name lists the remaining ones first.
  void thin_out() {
    const Scenario from = best_.scenario;
    const std::vector<FaultFate> fates = best_.run.fault_fates;
    best_.name.faults = thin_faults(from, fates, [&](const std::vector<FaultIndexes>& tries) {
      std::vector<Scenario> batch;
      for (const FaultIndexes& faults : tries) batch.push_back(with_only_faults(from, faults));
      return is_over() ? std::nullopt : take_first(batch, 0, most_events());
    });
  }

  void drop_needless_conditions() {
    const auto conditions = [](const Scenario& scenario) {
      Plan plan;
      draw_plan(scenario, scenario.seed, plan);
      return conditions_of(plan);
    };
    const auto is_wanted = [&](const Scenario& copy) {
      return conditions(copy) != conditions(best_.scenario);
    };
    if (!best_.is_partial) renew_budget(1);
    most_other_seeds_ = UINT64_MAX;
    const std::uint64_t most = most_events();
    if (!is_over()) step(kWithoutData, most);
    for (const Simplification& plainer : kPlainerConditions)
      for (std::size_t first = 0; !is_over() && step(plainer, most, first, is_wanted);)
        first = best_.name.steps.back().copy;
    best_.has_tested_conditions = !is_over();
  }

  void shorten() {
    if (best_.events <= kShort) return;
    for (const Simplification& shortening : kShortenings)
      while (has_effort() && step(shortening, best_.events - worthwhile_events() - 1)) {
      }
  }

  std::uint64_t worthwhile_events() const { return best_.events / kWorthwhilePart; }

  std::uint64_t most_events() const { return std::max(best_.events_before, kReadable); }

  bool is_over() const {
    return jobs_.is_interrupted() || deadline_.has_passed() ||
           (work_.is_spent() && (is_costly_ || !is_thorough_)) ||
           (has_met_hang_ && options_.depth == ShrinkDepth::story);
  }
  bool has_effort() const { return spent_ < options_.effort && !is_over(); }

  void simplify(const std::vector<Simplification>& all, std::uint64_t most_events) {
    for (bool has_changed = true; has_changed;) {
      has_changed = false;
      for (const Simplification& simplification : all)
        for (std::size_t first = 0; !is_over() && step(simplification, most_events, first);) {
          has_changed = true;
          first = best_.name.steps.back().copy;  // those before it wait for the next pass
        }
    }
  }

  // Takes the first of the copies, from the number `first` on, that fails in the same way.
  bool step(const Simplification& simplification, std::uint64_t most_events, std::size_t first = 0,
            const std::function<bool(const Scenario&)>& is_wanted = {}) {
    constexpr std::size_t kBatch = 16;  // scenarios for one worker process
    std::vector<Scenario> batch;
    std::vector<std::size_t> numbers;  // of its copies
    std::size_t offered = 0;
    std::optional<std::size_t> taken;
    const auto try_batch = [&] {
      const std::uint64_t least_breadth = is_costly_ ? 0 : 1;
      const std::uint64_t seeds =
          simplification.other_seeds * (has_effort() ? breadth_ : least_breadth);
      taken = take_first(batch, std::min(seeds, most_other_seeds_), most_events);
      if (taken) best_.name.steps.push_back({&simplification, numbers[*taken]});
      batch.clear();
      numbers.clear();
      return taken || is_over();
    };
    const Scenario from = best_.scenario;
    simplification.offer(kind_, from, [&](Scenario& candidate) {
      if (offered++ < first || (is_wanted && !is_wanted(candidate))) return false;
      numbers.push_back(offered - 1);
      batch.push_back(std::move(candidate));
      return batch.size() == kBatch && try_batch();
    });
    if (!batch.empty()) try_batch();
    return taken.has_value();
  }

  // Returns each candidate with its own seed, and then with the seeds 1 to `other_seeds`, unless
  // that run is known to be of no use. Costly runs go seed by seed, so that consecutive runs can
  // branch from the same prefix.
  std::vector<Try> new_tries(const std::vector<Scenario>& candidates, std::uint64_t other_seeds,
                             std::uint64_t most_events) const {
    std::vector<std::uint64_t> hashes;
    for (const Scenario& candidate : candidates)
      hashes.push_back(hash_without_seed(kind_, candidate));
    const std::uint64_t seeds = other_seeds + 1;
    std::vector<Try> tries;
    std::set<RunKey> listed;
    for (std::size_t nth = 0; nth < candidates.size() * seeds; ++nth) {
      const std::size_t candidate = is_costly_ ? nth % candidates.size() : nth / seeds;
      const std::uint64_t other = is_costly_ ? nth / candidates.size() : nth % seeds;
      const RunKey key{hashes[candidate], other == 0 ? candidates[candidate].seed : other};
      const auto known = useless_within_.find(key);
      if ((known == useless_within_.end() || known->second < most_events) &&
          listed.insert(key).second)
        tries.push_back({candidate, key});
    }
    return tries;
  }

  // Returns the index of the candidate that has become the best so far, if any.
  std::optional<std::size_t> take_first(const std::vector<Scenario>& candidates,
                                        std::uint64_t other_seeds, std::uint64_t most_events) {
    const std::vector<Try> tries = new_tries(candidates, other_seeds, most_events);
    const auto order = [&](std::size_t nth) {
      const Scenario& candidate = candidates[tries[nth].candidate];
      return RunOrder{candidate,
                      tries[nth].key.second,
                      {.checks_repeats = checks_repeats_,
                       .branch = is_costly_ ? branch_for(candidate) : std::nullopt,
                       .most_happenings = most_events}};
    };
    std::optional<std::size_t> taken;
    run_all(kind_, tries.size(), order, jobs_, [&](std::size_t nth, RunResult& result) {
      const auto& [index, key] = tries[nth];
      count(result);
      spent_ += result.happenings + kWorkOfStart;
      const bool is_too_long = result.happenings > most_events || result.happenings == 0;
      useless_within_[key] = is_too_long ? most_events : UINT64_MAX;
      if (shows_failure(result) &&
          take(with_seed(candidates[index], key.second), result, most_events))
        taken = index;
      if (is_costly_ && nth + 1 >= candidates.size() && !has_effort()) return false;
      return !taken && !is_over() &&
             (breadth_ == 1 || other_seeds <= kUsualOtherSeeds || has_effort());
    });
    return taken;
  }

  std::optional<Branch> branch_for(const Scenario& candidate) const {
    const Time after = shared_prefix_end(best_.scenario, candidate);
    if (after < Time() || after == Time::never()) return {};
    return Branch{after, {}, {}};
  }

  // Makes the candidate the best so far, if it qualifies. Requires that it fails in the same way.
  bool take(Scenario candidate, const RunResult& result, std::uint64_t most_events) {
    const std::uint64_t events = events_of(candidate, result);
    if (events > most_events || (is_readable_ && !can_be_read(candidate))) return false;
    if (is_the_mistakes_ && run(*kind_.without_mistake(), candidate).violated()) return false;
    if (is_the_faults_ && !passes_without_faults(candidate)) return false;
    const auto before = size();
    best_.scenario = std::move(candidate);
    if (size() < before) note_progress();
    best_.violated = *result.violated();
    best_.events = events;
    best_.run = result;
    remember_best();
    return true;
  }

  void remember_best() {
    const RunKey key = key_of(best_.scenario);
    useless_within_[key] = std::max<std::uint64_t>(best_.events, 1) - 1;
    has_failed_[key] = true;
  }

  bool shows_failure(const RunResult& result) const {
    Likeness likeness = usual_likeness(kind_, sought_);
    // Two bugs may crash in the same function, such as one that checks every error.
    if (!is_thorough_)
      likeness = sought_.finding.message.empty() ? Likeness::reworded : Likeness::same;
    return result.violated() &&
           is_same_failure(*result.violated(), sought_, best_.scenario, likeness);
  }

  RunKey key_of(const Scenario& scenario) const {
    return {hash_without_seed(kind_, scenario), scenario.seed};
  }

  bool can_be_read(const Scenario& scenario) const {
    try {
      read_scenario(kind_.format(), write_scenario(kind_.format(), scenario), scenario.file);
      return true;
    } catch (const ScenarioError&) {
      return false;
    }
  }

  // A run whose process has died has not counted its events, so it is repeated with a listener.
  std::uint64_t events_of(const Scenario& scenario, const RunResult& result) const {
    std::uint64_t steps = result.happenings;
    const auto see = [&steps](const RunEvent& event) { steps = std::max(steps, event.step); };
    if (steps == 0)
      run_one(kind_, scenario, scenario.seed, {.records_events = true, .on_event = see});
    return steps;
  }

  void count(const RunResult& result) {
    constexpr std::uint64_t kRunsPerLine = 32;
    ++runs_;
    has_met_hang_ = has_met_hang_ || may_have_hung(result);
    work_.add(result);
    if (options_.progress && best_.events > 0 && (is_costly_ || runs_ % kRunsPerLine == 1))
      options_.progress(reports::counted(best_.events, "event") + ", " + size_of(best_.scenario),
                        runs_);
  }

  bool passes_without_faults(Scenario scenario) {
    scenario.faults.clear();
    const RunKey key = key_of(scenario);
    if (has_failed_.contains(key)) return !has_failed_[key];
    const RunResult result = run(kind_, scenario);
    if (result.aborted()) return false;
    has_failed_[key] = result.has_failed();
    if (!result.has_failed()) useless_within_[key] = UINT64_MAX;
    return !result.has_failed();
  }

  RunResult run(const NodeKind& kind, const Scenario& scenario) {
    RunResult result = run_one(kind, scenario, scenario.seed, {.checks_repeats = checks_repeats_});
    count(result);
    return result;
  }

  const NodeKind& kind_;
  const ShrinkOptions& options_;
  const Violated sought_;
  const std::vector<FaultEntry> first_faults_;
  const bool is_readable_;  // as a file; no step may leave the limits of a key
  const bool is_costly_ = !kind_.shares_process();
  const bool is_thorough_ = options_.depth == ShrinkDepth::thorough;
  const Jobs jobs_{is_costly_ ? options_.jobs : 0, options_.interrupted};
  const bool checks_repeats_ = sought_.check == AlwaysRepeats::kAbout.name;
  Deadline deadline_ = options_.deadline;
  WorkBudget work_{work_of_shrink(kind_, options_), options_.costly_runs};
  bool has_met_hang_ = false;
  // For each run that was tried: the limit of events up to which it is known not to be taken.
  std::map<RunKey, std::uint64_t> useless_within_;
  std::map<RunKey, bool> has_failed_;
  Shrunk best_;
  // The run passes without the mistake, and so must each candidate. Otherwise the result could show
  // a different failure.
  bool is_the_mistakes_ = false;
  // A user's nodes pass without the faults, and so must each candidate. Otherwise the search could
  // end with a cluster in which they never work.
  bool is_the_faults_ = false;
  std::uint64_t breadth_ = 1;     // multiplies the other seeds that a step tries
  std::uint64_t spent_ = 0;       // of the effort
  std::uint64_t runs_ = 0;
  std::uint64_t most_other_seeds_ = UINT64_MAX;
};

}  // namespace

std::optional<Shrunk> shrink(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ShrinkOptions& options) {
  Scenario bare = pinned(kind, scenario, seed);
  drop_expectations(bare);
  const RunResult failed = run_one(kind, bare, seed);
  if (!failed.has_failed()) return {};
  Shrunk shrunk = Shrinker(kind, options, bare, failed).go();
  shrunk.scenario.about = about_found("Shrunk", kind, scenario, seed, shrunk.violated);
  return shrunk;
}

std::uint64_t work_of_shrink(const NodeKind& kind, const ShrinkOptions& options) {
  constexpr std::uint64_t kEventsOfLinkedNodes = 3'000'000;  // a few seconds
  return kind.shares_process() ? kEventsOfLinkedNodes : options.effort;
}

bool may_have_hung(const RunResult& run) {
  const bool has_failed_amid_data =
      !texts_of(run.coverage.observations, reports::Observation::Kind::first_data).empty();
  return run.happenings == 0 && run.died_of_signal() == 0 && !has_failed_amid_data;
}

std::string load_and_faults(const NodeKind& kind, const Shrunk& shrunk) {
  const Scenario& scenario = shrunk.scenario;
  std::uint64_t faults = scenario.faults.size();
  // A run whose process has died has no figures.
  if (shrunk.run.happenings > 0) faults = std::min(faults, shrunk.run.faults);
  std::string struck = faults == 0 ? "no fault" : reports::counted(faults, "fault");
  if (!scenario.offers.has_clients) return struck;
  const std::size_t listed = scenario.workload.operations.size();
  return (listed > 0 ? reports::counted(listed, "request")
                     : reports::counted(writes_made(kind, shrunk), "write")) +
         " and " + struck;
}

}  // namespace quorate::sim
