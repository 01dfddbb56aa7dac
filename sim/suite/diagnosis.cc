#include "sim/suite/diagnosis.h"

#include "sim/harness/explain/needed_holds.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/search/shrink.h"
#include "sim/suite/test_program.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kRunsWithoutHolds = 16;

// The least length at which the only hold of a run still makes it fail, lies between these.
struct Margin {
  std::int64_t passes_us = 0;
  std::int64_t fails_us = 0;
  int failed_runs = 0;  // of the search
};

class Diagnosis {
 public:
  Diagnosis(const NodeKind& kind, const Demands& demands, const Scenario& scenario,
            std::uint64_t seed, const Violated& seen)
      : kind_(kind),
        demands_(demands),
        scenario_(scenario),
        seen_(seen),
        whole_(pinned(kind, scenario, seed)) {}

  void add_to(reports::Violation& violation) {
    const char* const extreme = speed_of(whole_, whole_.seed).extreme;
    if (extreme != nullptr && needs_only_speed()) {
      violation.needed_speed = extreme;
      violation.is_tolerated = !demands_.any_speed;
    } else if (!whole_.faults.empty() && scenario_.faults.empty()) {
      draws_long_hold(whole_.faults.front()) ? add_margin(violation) : add_short_holds(violation);
    }
  }

 private:
  bool shows_failure(const RunResult& run) const {
    const Signature sought = signature_of(seen_, scenario_);
    return run.violated() &&
           std::ranges::any_of(failures_in(*run.violated()), [&](const Violated& one) {
             return is_same_group(compare(sought, signature_of(one, scenario_)));
           });
  }

  // Without holds it must be frequent at that seed's speed, and not show in twice as many runs at
  // the usual one. A failure that does not depend on speed passes this with a chance below
  // 3^-kHits.
  bool needs_only_speed() const {
    constexpr std::size_t kHits = 5, kMostRuns = 40;
    Scenario extreme = whole_;
    extreme.faults.clear();
    Scenario usual = extreme;
    set_usual_speed(usual);
    std::size_t hits = 0;
    const auto is_extreme = [](std::size_t nth) { return nth % 3 == 2; };
    const auto order = [&](std::size_t nth) {
      const std::uint64_t seed = whole_.seed + (1 + nth) * kPeriodOfCheckpoints;
      return RunOrder{is_extreme(nth) ? extreme : usual, seed, {.checks_repeats = false}};
    };
    run_all(kind_, 3 * kMostRuns, order, {}, [&](std::size_t nth, const RunResult& run) {
      return !shows_failure(run) || (is_extreme(nth) && ++hits < kHits);
    });
    return hits == kHits;
  }

  // Then a hold that one seed needs only shifts its timing.
  bool is_common_without_holds(std::size_t runs) const {
    Scenario calm = whole_;
    calm.faults.clear();
    set_usual_speed(calm);
    bool has_failed = false;
    const auto order = [&](std::size_t seed) {
      return RunOrder{calm, seed, {.checks_repeats = false}};
    };
    run_all(kind_, runs, order, {}, [&](std::size_t, const RunResult& run) {
      has_failed = shows_failure(run);
      return !has_failed;
    });
    return has_failed;
  }

  void add_holds_of(const Scenario& listing, reports::Violation& violation) const {
    add_needed_holds(kind_, listing, whole_.seed, std::bind_front(&Diagnosis::shows_failure, this),
                     violation);
  }

  void add_short_holds(reports::Violation& violation) const {
    constexpr std::uint64_t kRunsForHolds = 60;
    if (is_common_without_holds(kRunsWithoutHolds)) return;
    if (const auto shrunk = shrink(kind_, scenario_, whole_.seed,
                                   {.costly_runs = kRunsForHolds, .only_holds = true}))
      add_holds_of(shrunk->scenario, violation);
  }

  // ---- a long hold

  Hold& long_hold() { return whole_.faults.front().holds->front(); }

  // Narrows the margin by one run. Returns whether that fails.
  bool try_length(std::int64_t us, Margin& margin) {
    long_hold().for_us = us;
    const bool fails =
        shows_failure(run_one(kind_, whole_, whole_.seed, {.checks_repeats = false}));
    (fails ? margin.fails_us : margin.passes_us) = us;
    margin.failed_runs += fails ? 1 : 0;
    return fails;
  }

  // At the geometric mean, in whole milliseconds, until the margin is known within a tenth.
  void bisect(Margin& margin) {
    constexpr std::int64_t kStepUs = 1000;
    while (margin.fails_us - margin.passes_us > std::max(kStepUs, margin.fails_us / 10)) {
      std::int64_t us = margin.passes_us / kStepUs * kStepUs + kStepUs;
      while ((us + kStepUs) * (us + kStepUs) <= margin.passes_us * margin.fails_us) us += kStepUs;
      try_length(us, margin);
    }
  }

  // Each length gives the rest of the run another schedule, so a race that also needs luck passes
  // with most lengths. Then one short hold that passes proves little.
  void look_for_race(Margin& margin) {
    constexpr int kEnoughFailedRuns = 2, kShortLengths = 6;
    for (int nth = 1; nth <= kShortLengths && margin.failed_runs < kEnoughFailedRuns; ++nth)
      if (try_length(demands_.hold.us() * nth / (kShortLengths + 1), margin)) return;
  }

  Margin find_margin() {
    constexpr std::int64_t kLengthsOfRaceUs[] = {100, 1000};
    const std::int64_t limit_us = demands_.hold.us();
    Margin margin{.fails_us = long_hold().for_us};
    if (margin.fails_us > limit_us && !try_length(limit_us, margin)) {
      bisect(margin);
      look_for_race(margin);
      return margin;
    }
    for (const std::int64_t us : kLengthsOfRaceUs)
      if (try_length(us, margin)) return margin;
    bisect(margin);
    return margin;
  }

  void add_margin(reports::Violation& violation) {
    // Fifty tests of a suite may have a margin, so those with many calls get fewer runs. With
    // eight, a test that fails every other run is put down to speed once in 256 times.
    constexpr std::uint64_t kCallsWithoutHolds = 8000, kFewestRuns = 8;
    const RunResult run =
        run_one(kind_, whole_, whole_.seed, {.checks_repeats = false, .lists_holds = true});
    const std::uint64_t runs = kCallsWithoutHolds / (run.coverage.work + 1);
    if (run.holds.size() != 1 ||
        is_common_without_holds(std::clamp<std::uint64_t>(runs, kFewestRuns, kRunsWithoutHolds)))
      return;
    whole_.faults.front().holds = std::vector{run.holds.front().hold};
    whole_.faults.front().sites = FaultEntry().sites;
    const std::int64_t margin_us = find_margin().fails_us;
    long_hold().for_us = margin_us;
    add_holds_of(whole_, violation);
    if (violation.needed_holds.empty()) return;
    violation.margin_us = margin_us;
    violation.is_tolerated = margin_us > demands_.hold.us();
  }

  const NodeKind& kind_;
  const Demands& demands_;
  const Scenario& scenario_;
  const Violated& seen_;
  Scenario whole_;  // pinned
};

}  // namespace

void diagnose_test(const NodeKind& kind, const Demands& demands, const Scenario& scenario,
                   const Violated& seen, reports::ReplayResult& story) {
  Diagnosis(kind, demands, scenario, story.seed, seen).add_to(story.violations.front());
}

bool always_fails(const NodeKind& kind, const Scenario& scenario) {
  constexpr std::size_t kSeeds = 8;  // one in 256 tests that fail every other run fails with all
  std::size_t failures = 0;
  const auto order = [&](std::size_t seed) {
    return RunOrder{scenario, seed, {.checks_repeats = false}};
  };
  run_all(kind, kSeeds, order, {}, [&](std::size_t, const RunResult& run) {
    failures += run.has_failed() ? 1 : 0;
    return run.has_failed();
  });
  return failures == kSeeds;
}

}  // namespace quorate::sim::program
