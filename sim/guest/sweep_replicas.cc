#include "sim/guest/sweep_replicas.h"

#include <algorithm>

#include "reports/words.h"
#include "sim/check/clauses.h"
#include "sim/guest/guest_run.h"
#include "sim/guest/replay_replicas.h"
#include "sim/process/workers.h"
#include "sim/world/digest.h"

namespace quorate::sim {

namespace {

std::uint64_t digest_of(std::uint64_t seed, std::uint64_t run) {
  Digest digest;
  digest.add(seed);
  digest.add(run);
  return digest.value();
}

// Which run is the n-th one? The first scenario is quick and what it finds is quickly read, so it
// has its turn alone.
class Order {
 public:
  Order(std::size_t scenarios, const ReplicaSweepOptions& options)
      : others_(scenarios - 1), first_seed_(options.first_seed) {
    constexpr std::uint64_t kAlone = 1000;
    const std::uint64_t seeds = options.last_seed - options.first_seed + 1;
    alone_ = options.lasts_us ? kAlone : seeds;
    const std::uint64_t of_others = options.lasts_us ? UINT64_MAX / 2 / (others_ + 1) : seeds;
    runs_ = others_ == 0 && options.lasts_us ? of_others : alone_ + others_ * of_others;
  }

  std::uint64_t runs() const { return runs_; }
  std::size_t scenario(std::uint64_t nth) const {
    return nth < alone_ || others_ == 0 ? 0 : 1 + (nth - alone_) % others_;
  }
  std::uint64_t seed(std::uint64_t nth) const {
    return first_seed_ + (nth < alone_ || others_ == 0 ? nth : (nth - alone_) / others_);
  }

 private:
  std::uint64_t others_;
  std::uint64_t first_seed_;
  std::uint64_t alone_ = 0;
  std::uint64_t runs_ = 0;
};

// Takes the results in their order.
class Tally {
 public:
  Tally(const std::vector<Scenario>& scenarios, const ReplicaSweepOptions& options)
      : options_(options), began_us_(options.wall_us()), firsts_(scenarios.size()) {
    result_.first_seed = result_.last_seed = options.first_seed;
    result_.jobs = static_cast<int>(options.jobs);
    for (const Scenario& scenario : scenarios) {
      result_.scenarios.emplace_back();
      result_.scenarios.back().file = scenario.file;
      result_.scenarios.back().about = scenario.about;
    }
  }

  // Returns whether more runs are wanted.
  bool take(std::size_t scenario, std::uint64_t seed, const GuestResult& run) {
    reports::SweptScenario& swept = result_.scenarios[scenario];
    ++swept.runs;
    ++result_.runs;
    swept.digest += digest_of(seed, run.digest);
    result_.last_seed = std::max(result_.last_seed, seed);
    result_.not_judged += run.coverage.undecided;
    coverage_.add(run.coverage);
    if (run.violated) {
      ++swept.violations;
      ++result_.violations;
      if (!firsts_[scenario]) firsts_[scenario] = Broken{seed, *run.violated};
      result_.stopped_early = !options_.keep_going;
    }
    if (options_.progress) options_.progress(result_.runs, result_.violations);
    const bool is_late = options_.lasts_us && options_.wall_us() - began_us_ >= *options_.lasts_us;
    return !result_.stopped_early && !is_late;
  }

  reports::SweepResult result(const Testing& testing, const std::vector<Scenario>& scenarios) {
    result_.interrupted = options_.interrupted != nullptr && *options_.interrupted;
    result_.seconds =
        static_cast<decltype(result_.seconds)>(options_.wall_us() - began_us_) / 1'000'000;
    for (std::size_t i = 0; i < scenarios.size(); ++i) {
      result_.digest += result_.scenarios[i].digest;
      if (firsts_[i]) result_.scenarios[i].first = replayed(testing, scenarios[i], *firsts_[i]);
    }
    for (const auto& [situation, count] : coverage_.reached)
      result_.probes.push_back({situation, count});
    if (result_.violations == 0) {
      result_.not_looked_at = not_looked_at(coverage_);
      for (const auto& [verb, one] : coverage_.requests)
        result_.requests.push_back({verb, one.asked, one.answered});
    }
    return std::move(result_);
  }

 private:
  // The first run of a scenario that broke something.
  struct Broken {
    std::uint64_t seed = 0;
    Violated violated;
  };

  // With its story. One that passes when it is played alone keeps what the sweep has seen of it.
  reports::ReplayResult replayed(const Testing& testing, const Scenario& scenario,
                                 const Broken& broken) const {
    reports::ReplayResult result =
        replay_replicas(testing, scenario, broken.seed, {.program = options_.program});
    if (!result.violations.empty()) return result;
    const Violated& was = broken.violated;
    reports::Violation violation;
    violation.check = was.check;
    violation.clause = was.clause;
    violation.clause_says = clause_says(was.clause);
    violation.sentence = was.sentence;
    if (!violation.sentence.ends_with(kNotAlone)) violation.sentence += kNotAlone;
    violation.at_us = was.at.us();
    result.violations.push_back(std::move(violation));
    return result;
  }

  const ReplicaSweepOptions& options_;
  std::int64_t began_us_;
  reports::SweepResult result_;
  Coverage coverage_;
  std::vector<std::optional<Broken>> firsts_;
};

}  // namespace

reports::SweepResult sweep_replicas(const Testing& testing, const std::vector<Scenario>& scenarios,
                                    const ReplicaSweepOptions& options) {
  const Order order(scenarios.size(), options);
  Tally tally(scenarios, options);
  WorkerSettings settings;
  settings.jobs = options.jobs;
  settings.interrupted = options.interrupted;
  play_all(
      0, order.runs() - 1,
      [&](std::uint64_t nth) {
        return run_replicas(testing, scenarios[order.scenario(nth)], order.seed(nth)).encoded();
      },
      [&](Played&& played) {
        return tally.take(order.scenario(played.item), order.seed(played.item), result_of(played));
      },
      settings);
  return tally.result(testing, scenarios);
}

std::vector<std::string> not_looked_at(const Coverage& coverage) {
  std::vector<std::string> missing;
  if (coverage.runs == 0) return {"nothing: no run was played"};
  if (coverage.applied == 0)
    missing.push_back(
        "whether all nodes carry out the same commands: no replica calls Host::applied()");
  if (coverage.states == 0)
    missing.push_back("whether all nodes come to the same state: no replica has a state()");
  if (coverage.leader_changes == 0)
    missing.push_back("a change of leader: no replica has leads(), or the first leader stayed");
  if (coverage.faults == 0) missing.push_back("faults: none has struck");
  return missing;
}

}  // namespace quorate::sim
