#include "sim/harness/search/shrink.h"

#include <algorithm>
#include <utility>

#include "sim/harness/check/always_repeats.h"
#include "sim/harness/fault/shared_prefix.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/fewer_holds.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/processor_budget.h"
#include "sim/harness/search/same_failure.h"
#include "sim/harness/search/shorter.h"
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
// Listed holds are reduced last, so the scenario leaves them this share of the processor time.
constexpr int kPercentForHolds = 50;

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

class Shrinker {
 public:
  Shrinker(const NodeKind& kind, const ShrinkOptions& options) : kind_(kind), options_(options) {}

  // Returns false if the run does not fail.
  bool begin(const Scenario& scenario) {
    checks_repeats_ = true;
    const RunResult result = run(kind_, scenario);
    if (!result.violated()) return false;
    checks_repeats_ = result.violated()->check == AlwaysRepeats::kAbout.name;
    is_the_mistakes_ =
        kind_.without_mistake() != nullptr && !run(*kind_.without_mistake(), scenario).violated();
    is_the_faults_ = !kind_.is_trusted() && passes_without_faults(scenario);
    const std::uint64_t events = events_of(scenario, result);
    best_ = {scenario, *result.violated(), size_of(scenario), {}, 0, events, events, result.digest};
    is_readable_ = can_be_read(scenario);
    patience_ms_ = scenario.recover_within_ms;
    return true;
  }

  Shrunk go() {
    if (!options_.only_holds) shrink_scenario();
    if (holds_threads(best_.scenario)) shrink_holds();
    best_.is = size_of(best_.scenario);
    best_.runs = runs_;
    return std::move(best_);
  }

 private:
  // Listed holds fit no other seed or load, so this comes last.
  void shrink_holds() {
    const std::uint64_t most_runs = runs_ + options_.costly_runs;
    const auto may_run = [&] {
      return !jobs_.is_interrupted() && !budget_.is_spent() &&
             (budget_.is_limited() || runs_ < most_runs);
    };
    if (!may_run()) return;
    RunResult whole = run_one(kind_, best_.scenario, best_.scenario.seed,
                              {.checks_repeats = false, .lists_holds = true});
    reduce_holds(best_.scenario, std::move(whole.holds), [&](const Scenario& candidate) {
      return may_run() && can_be_read(candidate) && take_first({candidate}, 0, UINT64_MAX);
    });
    if (std::ranges::none_of(best_.scenario.faults, lists_code) || jobs_.is_interrupted()) return;
    whole = run_one(kind_, best_.scenario, best_.scenario.seed,
                    {.checks_repeats = false, .lists_holds = true});
    name_functions(best_.scenario, whole.holds);
  }

  void shrink_scenario() {
    lower_patience();
    while (!is_over() && step(kSimplifications.front(), std::max(best_.events_before, kReadable)))
      lower_patience();
    simplify(std::max(best_.events_before, kReadable));
    lower_patience();
    for (; breadth_ <= kMostBreadth && best_.events > kShort && has_effort();
         breadth_ *= kBreadthFactor) {
      const std::uint64_t before = best_.events;
      for (const Simplification& shortening : kShortenings)
        while (has_effort() && step(shortening, best_.events - worthwhile_events() - 1)) {
        }
      if (best_.events < before || breadth_ > 1) simplify(best_.events + worthwhile_events());
      if ((best_.events < kReadable || is_costly_) && best_.events > before / 2) break;
    }
  }

  std::uint64_t worthwhile_events() const { return best_.events / kWorthwhilePart; }

  bool is_over() const {
    const int percent = holds_threads(best_.scenario) ? 100 - kPercentForHolds : 100;
    return jobs_.is_interrupted() || budget_.is_spent(percent) || (is_costly_ && work_.is_spent());
  }
  bool has_effort() const { return spent_ < options_.effort && !is_over(); }

  void simplify(std::uint64_t most_events) {
    for (bool has_changed = true; has_changed;) {
      has_changed = false;
      for (const Simplification& simplification : kSimplifications)
        while (!is_over() && step(simplification, most_events)) has_changed = true;
    }
  }

  // Lowers recover_within_ms to the least of a few round values that is still enough: each of the
  // next seeds must pass with it, or else also fail with the original value.
  void lower_patience() {
    constexpr std::uint64_t kSeeds = 12;
    if (!options_.may_lower_patience || !best_.violated.check.starts_with("eventually_")) return;
    for (const std::int64_t ms : {1'000, 2'000, 5'000}) {
      if (ms >= best_.scenario.recover_within_ms || is_over()) return;
      Scenario candidate = best_.scenario;
      candidate.recover_within_ms = ms;
      Scenario as_read = candidate;
      kind_.fit(as_read);
      if (as_read.recover_within_ms != ms) return;  // the nodes have a limit of their own
      bool is_enough = true;
      for (Scenario near = candidate; is_enough && near.seed < candidate.seed + kSeeds; ++near.seed)
        is_enough = !run(kind_, near).violated() || fails_with_all_patience(near);
      if (is_enough && take_first({candidate}, 0, best_.events)) return;
    }
  }

  // Takes the first of the copies that fails in the same way.
  bool step(const Simplification& simplification, std::uint64_t most_events) {
    constexpr std::size_t kBatch = 16;  // scenarios for one worker process
    std::vector<Scenario> batch;
    bool is_found = false;
    const auto try_batch = [&] {
      const std::uint64_t least_breadth = is_costly_ ? 0 : 1;
      const std::uint64_t seeds =
          simplification.other_seeds * (has_effort() ? breadth_ : least_breadth);
      is_found = take_first(std::exchange(batch, {}), seeds, most_events);
      return is_found || is_over();
    };
    const Scenario from = best_.scenario;
    simplification.offer(kind_, from, [&](Scenario& candidate) {
      batch.push_back(std::move(candidate));
      return batch.size() == kBatch && try_batch();
    });
    if (!batch.empty()) try_batch();
    return is_found;
  }

  // Tries each candidate with its own seed, and then with the seeds 1 to `other_seeds`. Costly runs
  // go seed by seed, so that consecutive runs can branch from the same prefix.
  bool take_first(const std::vector<Scenario>& candidates, std::uint64_t other_seeds,
                  std::uint64_t most_events) {
    const std::uint64_t seeds = other_seeds + 1;
    const auto order = [&](std::size_t nth) {
      const Scenario& candidate = candidates[is_costly_ ? nth % candidates.size() : nth / seeds];
      const std::uint64_t other = is_costly_ ? nth / candidates.size() : nth % seeds;
      return RunOrder{candidate,
                      other == 0 ? candidate.seed : other,
                      {.checks_repeats = checks_repeats_,
                       .branch = is_costly_ ? branch_for(candidate) : std::nullopt,
                       .most_happenings = most_events,
                       .measures_cpu = budget_.is_limited()}};
    };
    bool is_found = false;
    run_all(kind_, candidates.size() * seeds, order, jobs_,
            [&](std::size_t nth, RunResult& result) {
              count(result);
              spent_ += result.happenings + kWorkOfStart;
              if (fails_alike(result)) {
                Scenario candidate = order(nth).scenario;
                candidate.seed = order(nth).seed;
                is_found = take(std::move(candidate), result, most_events);
              }
              if (is_costly_ && nth + 1 >= candidates.size() && !has_effort()) return false;
              return !is_found && !is_over() &&
                     (breadth_ == 1 || other_seeds <= kUsualOtherSeeds || has_effort());
            });
    return is_found;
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
    if (candidate.recover_within_ms < patience_ms_ && !fails_with_all_patience(candidate))
      return false;
    best_.scenario = std::move(candidate);
    best_.violated = *result.violated();
    best_.events = events;
    best_.digest = result.digest;
    return true;
  }

  bool fails_alike(const RunResult& result) const {
    return result.violated() &&
           is_same_failure(kind_, best_.scenario, *result.violated(), best_.violated);
  }

  bool fails_with_all_patience(Scenario scenario) {
    scenario.recover_within_ms = patience_ms_;
    return run(kind_, scenario).has_failed();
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
    budget_.add(result);
    work_.add(result);
    if (options_.progress && best_.events > 0 && (is_costly_ || runs_ % kRunsPerLine == 1))
      options_.progress(reports::counted(best_.events, "event") + ", " + size_of(best_.scenario),
                        runs_);
  }

  bool passes_without_faults(Scenario scenario) {
    scenario.faults.clear();
    if (scenario == passing_) return true;
    const RunResult result = run(kind_, scenario);
    if (result.violated() || (result.is_given_up() && !result.cannot_run().empty())) return false;
    passing_ = std::move(scenario);
    return true;
  }

  RunResult run(const NodeKind& kind, const Scenario& scenario) {
    RunResult result = run_one(kind, scenario, scenario.seed, {.checks_repeats = checks_repeats_});
    count(result);
    return result;
  }

  const NodeKind& kind_;
  const ShrinkOptions& options_;
  const Jobs jobs_{options_.jobs, options_.interrupted};
  const bool is_costly_ = !kind_.shares_process();
  ProcessorBudget budget_{options_.lasts_us, options_.jobs};
  WorkBudget work_{options_.effort, options_.costly_runs};
  bool checks_repeats_ = true;
  std::optional<Scenario> passing_;  // the last scenario that has passed without faults
  Shrunk best_;
  // The run passes without the mistake, and so must each candidate. Otherwise the result could show
  // a different failure, such as fewer writes than the scenario expects.
  bool is_the_mistakes_ = false;
  // A user's nodes pass without the faults, and so must each candidate. Otherwise the search could
  // end with a cluster in which they never work.
  bool is_the_faults_ = false;
  bool is_readable_ = false;      // as a file; no step may leave the limits of a key
  std::int64_t patience_ms_ = 0;  // the scenario's own recover_within_ms
  std::uint64_t breadth_ = 1;     // multiplies the other seeds that a step tries
  std::uint64_t spent_ = 0;       // of the effort
  std::uint64_t runs_ = 0;
};

}  // namespace

std::optional<Shrunk> shrink(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ShrinkOptions& options) {
  Scenario whole = pinned(kind, scenario, seed);
  // The expectations describe the whole run, so they are kept only if no other check fails.
  Scenario bare = whole;
  drop_expectations(bare);
  Shrinker shrinker(kind, options);
  if (!shrinker.begin(bare)) {
    whole.expect.digest.reset();
    if (!shrinker.begin(whole)) return {};
  }
  Shrunk shrunk = shrinker.go();
  shrunk.scenario.about = about_found("Shrunk", kind, scenario, seed, shrunk.violated);
  return shrunk;
}

}  // namespace quorate::sim
