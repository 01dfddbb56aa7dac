#include "sim/harness/search/schedule.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <set>
#include <utility>

#include "sim/harness/fault/variations.h"

namespace quorate::sim {

namespace {

constexpr std::uint64_t kTestsPart = 10;  // regression tests get one part in ten
// A swarm with variations counts as many swarms: it gets a further share for this many of them.
constexpr double kVariationsPerShare = 5;

// Tests that run all together get one share for this many of them.
constexpr double kTestsPerShare = 4;

// The runs of each scenario from which its cost is estimated.
constexpr std::uint64_t kFirstStage = 16;
// In the first round of costly runs, a swarm gets one further run for this many shares.
constexpr double kSharesPerFirstRun = 5;
// Cheap swarms run ahead, or the slowest would take most of the time until a finding. This limits
// their runs for each run of the most expensive swarm.
constexpr double kLongestLead = 32;

// At the end of a round the jobs wait for its slowest run, and the workers of the next one must set
// up their nodes again, which can take seconds. So rounds are long, and grow with the sweep.
constexpr std::int64_t kRoundUs = 2'000'000;
constexpr std::int64_t kLongestRoundUs = 30'000'000;
constexpr std::uint64_t kRoundRunsPerJob = 16'384;

}  // namespace

std::string plan_text(const SweepPlan& plan) {
  const std::string seeds = "seeds " + std::to_string(plan.first_seed) + "..";
  if (plan.lasts_us) return seeds + " for a time";
  return seeds + std::to_string(plan.last_seed) + (plan.favours_swarms ? " of swarms" : "");
}

bool is_swarm(const Scenario& scenario) { return random_fault_kinds(scenario) != 0; }

Schedule::Seeds::Seeds(std::size_t scenario, std::optional<std::uint64_t> own, std::uint64_t first,
                       std::uint64_t last, Shard shard)
    : step_(shard.count) {
  // Seeds are dealt out in turn, for each scenario beginning with another shard.
  const auto distance_to_ours = [&](std::uint64_t seed) {
    return (shard.number - 1 + step_ - (seed % step_ + scenario) % step_) % step_;
  };
  if (distance_to_ours(first) <= last - first) {
    first_ = first + distance_to_ours(first);
    size_ = (last - first_) / step_ + 1;
  }
  if (!own || distance_to_ours(*own) != 0) return;
  own_ = own;
  is_own_in_range_ = *own >= first && *own <= last;
  if (!is_own_in_range_ && size_ < UINT64_MAX) ++size_;
}

std::uint64_t Schedule::Seeds::operator[](std::uint64_t nth) const {
  if (!own_) return first_ + nth * step_;
  if (nth == 0) return *own_;
  const std::uint64_t seed = first_ + (nth - 1) * step_;
  return is_own_in_range_ && seed >= *own_ ? seed + step_ : seed;
}

Schedule::Schedule(const std::vector<Scenario>& scenarios, const SweepPlan& plan, int jobs)
    : lasts_us_(plan.lasts_us),
      has_costly_runs_(plan.has_costly_runs),
      runs_each_scenario_(plan.runs_each_scenario),
      is_of_tests_(plan.is_of_tests),
      jobs_(static_cast<std::uint64_t>(jobs)),
      reached_(plan.first_seed) {
  const bool has_swarms = std::any_of(scenarios.begin(), scenarios.end(), is_swarm);
  for (const Scenario& scenario : scenarios) {
    std::optional<std::uint64_t> own;
    if (plan.favours_swarms && !is_swarm(scenario)) own = scenario.seed;
    const bool is_test = own && has_swarms;
    const bool is_together = plan.together_of.contains(lanes_.size());
    if (is_together) own = 0;
    const std::uint64_t span = (plan.last_seed - plan.first_seed) / (is_test ? kTestsPart : 1);
    const Seeds seeds(lanes_.size(), own, plan.first_seed, plan.first_seed + span, plan.shard);
    double shares = scenario.shares > 0
                        ? static_cast<double>(scenario.shares)
                        : 1 + static_cast<double>(scenario.variations.size()) / kVariationsPerShare;
    if (is_together)
      shares =
          std::max(static_cast<double>(plan.together_of.at(lanes_.size())) / kTestsPerShare, 1.0);
    lanes_.push_back(
        {.seeds = seeds,
         .is_test = is_test,
         .together_of = is_together ? plan.together_of.at(lanes_.size()) : 0,
         .shares = shares,
         .left = seeds.size(),
         .late_work = plan.late.contains(lanes_.size()) ? plan.late.at(lanes_.size()) : 0});
    has_suites_ = has_suites_ || lanes_.back().together_of > 0;
    first_runs_ += lanes_.back().together_of == 0 && seeds.size() > 0 ? 1 : 0;
  }
}

void Schedule::add_runs(std::size_t scenario, std::uint64_t most,
                        std::vector<PlannedRun>& round) const {
  const Lane& lane = lanes_[scenario];
  for (std::uint64_t n = 0; n < std::min(most, lane.left); ++n)
    round.push_back({scenario, lane.seeds[lane.runs + n]});
}

// Without a time limit a round has all the stages that can be foreseen.
std::vector<PlannedRun> Schedule::next_round(std::int64_t elapsed_us) {
  if (std::vector<PlannedRun> tests = rest_of_sample();
      !tests.empty() && !is_out_of_time(elapsed_us))
    return tests;
  if (lasts_us_) drop_suites_longer_than(*lasts_us_ - elapsed_us);
  if (are_suites_first_ && !is_out_of_time(elapsed_us)) {
    if (std::vector<PlannedRun> suites = suites_to_run_first(); !suites.empty()) return suites;
    if (std::vector<PlannedRun> tests = urgent_tests(elapsed_us); !tests.empty()) return tests;
  }
  if (has_costly_runs_)
    return is_out_of_time(elapsed_us) ? std::vector<PlannedRun>() : next_costly_round();
  std::vector<PlannedRun> round = next_stage(elapsed_us);
  if (lasts_us_) return round;
  Schedule ahead = *this;
  for (std::size_t played = 0; played < round.size() && round.size() < kRoundRunsPerJob * jobs_;) {
    while (played < round.size()) ahead.played(round[played++], 1);
    const std::vector<PlannedRun> stage = ahead.next_stage(elapsed_us);
    if (ahead.are_leads_final_ != are_leads_final_) break;  // they depend on the runs' events
    round.insert(round.end(), stage.begin(), stage.end());
  }
  return round;
}

std::vector<PlannedRun> Schedule::likely_after(std::vector<PlannedRun> round,
                                               std::size_t count) const {
  std::vector<PlannedRun> likely;
  for (Schedule ahead = *this; !round.empty() && likely.size() < count;) {
    for (const PlannedRun& run : round) {
      const Lane& lane = lanes_[run.scenario];
      ahead.played(run, 1, lane.counted_runs == 0 ? 0 : lane.work / lane.counted_runs);
    }
    round = ahead.next_costly_round();
    likely.insert(likely.end(), round.begin(), round.end());
  }
  likely.resize(std::min(likely.size(), count));
  return likely;
}

bool Schedule::changes_order(std::int64_t elapsed_us) {
  if (!lasts_us_ || !has_suites_ || are_suites_first_ || may_first_runs_fit(elapsed_us) ||
      !rest_of_sample().empty())
    return false;
  if (sample_.empty() && expected_first_run_us() < static_cast<double>(*lasts_us_ - elapsed_us))
    choose_sample();
  are_suites_first_ = rest_of_sample().empty();
  return true;
}

bool Schedule::may_first_runs_fit(std::int64_t elapsed_us) const {
  constexpr std::uint64_t kFewestTimedRuns = 4;
  if (made_first_runs_ >= first_runs_ || made_first_runs_ < jobs_ + kFewestTimedRuns) return true;
  const auto pending = static_cast<double>(first_runs_ - made_first_runs_);
  return expected_first_run_us() * pending / static_cast<double>(jobs_) <=
         static_cast<double>(*lasts_us_ - elapsed_us);
}

// A job's first run also starts its worker, and so says little about the others. A test of the
// sample may have been the first of its program, so the sample can only lower the estimate.
double Schedule::expected_first_run_us() const {
  const double mean_us = warm_first_runs_us_ / static_cast<double>(made_first_runs_ - jobs_);
  std::vector<double> sampled_us;
  for (const std::size_t test : sample_)
    if (lanes_[test].runs > 0) sampled_us.push_back(lanes_[test].mean_us());
  if (sampled_us.empty()) return mean_us;
  std::ranges::sort(sampled_us);
  return std::min(mean_us, sampled_us[sampled_us.size() / 2]);
}

// Takes the middle of each third of the tests that have not run yet.
void Schedule::choose_sample() {
  constexpr std::size_t kSampledTests = 3;  // the fewest whose median ignores an outlier
  const std::vector<PlannedRun> pending = first_runs();
  const std::size_t size = std::min(kSampledTests, pending.size());
  for (std::size_t nth = 0; nth < size; ++nth)
    sample_.push_back(pending[(2 * nth + 1) * pending.size() / (2 * size)].scenario);
}

std::vector<PlannedRun> Schedule::rest_of_sample() const {
  std::vector<PlannedRun> round;
  for (const std::size_t test : sample_)
    if (lanes_[test].runs == 0) add_runs(test, 1, round);
  return round;
}

// At most one for each job, so that all begin at once and one limit holds for them.
std::vector<PlannedRun> Schedule::suites_to_run_first() const {
  std::vector<PlannedRun> round;
  for (std::size_t i = 0; i < lanes_.size() && round.size() < jobs_; ++i) {
    const Lane& suite = lanes_[i];
    if (suite.together_of == 0 || suite.together_of > i || suite.counted_runs > 0) continue;
    const auto tests = std::span(lanes_).subspan(i - suite.together_of, suite.together_of);
    if (std::ranges::count(tests, 0U, &Lane::runs) > 1) add_runs(i, 1, round);
  }
  return round;
}

// Nothing tells beforehand whether a suite will end. So single tests keep a job or, if there is
// none to spare, a quarter of the time.
std::optional<std::int64_t> Schedule::limit_of_suites(const std::vector<PlannedRun>& round,
                                                      std::int64_t elapsed_us) const {
  const std::vector<PlannedRun> suites = suites_to_run_first();
  if (!are_suites_first_ || suites.empty() || suites.front().scenario != round.front().scenario)
    return {};
  const std::int64_t left_us = *lasts_us_ - elapsed_us;
  return round.size() < jobs_ ? left_us : left_us - left_us / 4;
}

std::vector<PlannedRun> Schedule::first_runs() const {
  std::vector<PlannedRun> runs = runs_up_to(1, &Lane::has_run_together, false);
  std::erase_if(runs, [this](const PlannedRun& run) { return lanes_[run.scenario].late_work > 0; });
  return runs;
}

// Returns runs of the single tests whose `flag` has that value, until each has had `runs`. The
// tests take turns.
std::vector<PlannedRun> Schedule::runs_up_to(std::uint64_t runs, bool Lane::*flag,
                                             bool value) const {
  std::vector<PlannedRun> round;
  for (std::uint64_t nth = 0; nth < runs; ++nth)
    for (std::size_t i = 0; i < lanes_.size(); ++i)
      if (const Lane& lane = lanes_[i]; lane.together_of == 0 && nth >= lane.runs &&
                                        nth - lane.runs < lane.left && lane.*flag == value)
        round.push_back({i, lane.seeds[nth]});
  return in_order(std::move(round));
}

// A lane's own seed stays before its others, whatever its value.
std::vector<PlannedRun> Schedule::in_order(std::vector<PlannedRun> round) const {
  if (is_of_tests_)
    std::ranges::stable_sort(round, {}, [this](const PlannedRun& run) {
      return lanes_[run.scenario].seeds.is_own(run.seed) ? 0 : run.seed + 1;
    });
  return round;
}

// A concurrent test needs several seeds to show a flake. But any other test may fail alone, or be
// concurrent without a system call, as goroutines are. So those get their first runs at once if
// there is time, and otherwise every second run.
std::vector<PlannedRun> Schedule::urgent_tests(std::int64_t elapsed_us) const {
  for (const std::vector<PlannedRun>& urgent :
       {runs_up_to(1, &Lane::is_favoured), first_runs(),
        runs_up_to(kFirstStage, &Lane::is_favoured), runs_up_to(1, &Lane::is_concurrent)})
    if (!urgent.empty()) return urgent;
  std::vector<PlannedRun> others = runs_up_to(1, &Lane::is_concurrent, false);
  if (!others.empty() && may_first_runs_fit(elapsed_us)) return others;
  const std::vector<PlannedRun> further = runs_up_to(kFirstStage, &Lane::is_concurrent);
  std::vector<PlannedRun> round;
  for (std::size_t nth = 0; nth < std::max(further.size(), others.size()); ++nth) {
    if (nth < further.size()) round.push_back(further[nth]);
    if (nth < others.size()) round.push_back(others[nth]);
  }
  return round;
}

void Schedule::learn(std::size_t suite, std::span<const reports::RunTogether> tests) {
  if (tests.size() > suite) return;
  for (std::size_t i = suite - tests.size(); const reports::RunTogether& test : tests) {
    Lane& lane = lanes_[i++];
    lane.has_run_together |= test.state != reports::RunTogether::State::unknown;
    lane.is_concurrent |= test.is_concurrent;
  }
}

// Before its first run, a suite is expected to take as long as those of its single tests that have
// run. But it starts only once, and the quickest of them gives the time of a start. A suite that
// runs first has a limit of its own, so in doubt it is kept: the starts of workers are left out.
void Schedule::drop_suites_longer_than(std::int64_t us) {
  for (std::size_t i = 0; i < lanes_.size(); ++i) {
    const Lane& suite = lanes_[i];
    if (suite.together_of == 0 || suite.together_of > i) continue;
    std::vector<double> tests_us;
    for (const Lane& test : std::span(lanes_).subspan(i - suite.together_of, suite.together_of))
      if (test.runs > 0 && !(are_suites_first_ && test.has_started_job))
        tests_us.push_back(test.mean_us());
    const double start_us = tests_us.empty() ? 0 : std::ranges::min(tests_us);
    double expected_us = start_us;
    for (const double test_us : tests_us) expected_us += test_us - start_us;
    if ((suite.runs > 0 ? suite.mean_us() : expected_us) > static_cast<double>(us)) drop(i);
  }
}

// Each round adds half as many runs as have been made.
std::vector<PlannedRun> Schedule::next_costly_round() const {
  std::vector<PlannedRun> round;
  std::uint64_t runs = 0;
  double swarms = 0, tests = 0;
  for (std::size_t i = 0; i < lanes_.size(); ++i) {
    const Lane& lane = lanes_[i];
    if (lane.counted_runs == 0 && lane.together_of == 0 && lane.late_work == 0)
      add_runs(i, 1 + static_cast<std::uint64_t>(lane.shares / kSharesPerFirstRun), round);
    runs += lane.counted_runs;
    (lane.is_test ? tests : swarms) += lane.shares;
  }
  round = in_order(std::move(round));
  std::stable_partition(round.begin(), round.end(),
                        [this](const PlannedRun& run) { return lanes_[run.scenario].is_favoured; });
  if (!round.empty()) return round;
  for (std::size_t i = 0; i < lanes_.size(); ++i)
    if (lanes_[i].counted_runs == 0 && lanes_[i].late_work == 0) add_runs(i, 1, round);
  if (!round.empty()) return round;
  // The lanes by their work per share, in the middle of their next run.
  std::set<std::pair<double, std::size_t>> queue;
  std::vector<std::uint64_t> planned(lanes_.size());
  const auto enqueue = [&](std::size_t i) {
    const Lane& lane = lanes_[i];
    if (planned[i] == lane.left) return;
    const std::uint64_t mean = lane.late_work > 0 ? lane.late_work : lane.work / lane.counted_runs;
    const std::uint64_t work = lane.work + mean * (2 * planned[i] + 1) / 2;
    const double all = lane.is_test ? tests * (kTestsPart - 1) : swarms;
    const std::uint64_t made = lane.runs + planned[i];
    if (lane.is_favoured && made < kFirstStage)
      queue.emplace(-static_cast<double>(kFirstStage - made), i);
    else
      queue.emplace(static_cast<double>(work) * all / lane.shares, i);
  };
  for (std::size_t i = 0; i < lanes_.size(); ++i) enqueue(i);
  while (!queue.empty() && round.size() < std::clamp(runs / 2, kFirstStage, kRoundRunsPerJob)) {
    const std::size_t i = queue.extract(queue.begin()).value().second;
    if (lanes_[i].late_work > 0 && !round.empty()) break;
    round.push_back({i, lanes_[i].seeds[lanes_[i].runs + planned[i]++]});
    enqueue(i);
  }
  return in_order(std::move(round));
}

std::vector<PlannedRun> Schedule::next_stage(std::int64_t elapsed_us) {
  std::vector<PlannedRun> round;
  if (is_in_first_round()) {
    for (std::size_t i = 0; i < lanes_.size(); ++i)
      if (lanes_[i].runs == 0) add_runs(i, 1, round);
    return round;
  }
  if (is_out_of_time(elapsed_us)) return round;
  const std::vector<double> owed = runs_owed(elapsed_us);
  set_leads();
  const std::uint64_t end = stage_end();
  for (std::size_t i = 0; i < lanes_.size(); ++i) {
    const Lane& lane = lanes_[i];
    // Under a time limit a lane at most doubles: its first runs are a poor estimate of its speed.
    const std::uint64_t most = lasts_us_ ? std::max(lane.runs, jobs_) : end * lane.lead - lane.runs;
    add_runs(i, std::min(static_cast<std::uint64_t>(std::ceil(owed[i])), most), round);
  }
  return round;
}

// The runs that each lane should get. Under a time limit, these bring it up to its share of the
// time by the end of the round. With shares of runs, the slowest swarm would take nearly all time.
std::vector<double> Schedule::runs_owed(std::int64_t elapsed_us) const {
  double swarms = 0, tests = 0, total_us = 0;
  for (const Lane& lane : lanes_) {
    if (lane.left == 0) continue;
    (lane.is_test ? tests : swarms) += lane.shares;
    total_us += lane.spent_us;
  }
  const auto most = static_cast<double>(kRoundRunsPerJob * jobs_);
  std::vector<double> owed(lanes_.size(), lasts_us_ ? 0 : most / std::max(swarms + tests, 1.0));
  if (!lasts_us_ || swarms == 0) return owed;

  const std::int64_t round_us = std::min(std::clamp(elapsed_us / 2, kRoundUs, kLongestRoundUs),
                                         (*lasts_us_ - elapsed_us) / 2 + 1000);
  total_us += static_cast<double>(round_us) * static_cast<double>(jobs_);
  const double tests_us = tests == 0 ? 0 : total_us / kTestsPart;
  for (std::size_t i = 0; i < lanes_.size(); ++i) {
    const Lane& lane = lanes_[i];
    if (lane.left == 0) continue;
    const double share_us = lane.is_test ? tests_us / tests : (total_us - tests_us) / swarms;
    owed[i] = std::clamp((lane.shares * share_us - lane.spent_us) / lane.mean_us(), 0.0, most);
  }
  return owed;
}

void Schedule::played(const PlannedRun& run, std::int64_t took_us, std::uint64_t work) {
  Lane& lane = lanes_[run.scenario];
  if (lane.runs < kFirstStage) lane.first_events += work;
  // A run that has died has counted nothing. A late scenario's first run also pays for its
  // trials.
  lane.work += std::max(work > 0 ? work : most_work_, std::exchange(lane.late_work, 0));
  most_work_ = std::max(most_work_, work);
  if (lane.runs == 0 && lane.together_of == 0) {
    lane.has_started_job = ++made_first_runs_ <= jobs_;
    if (!lane.has_started_job) warm_first_runs_us_ += static_cast<double>(took_us);
  }
  ++lane.counted_runs;
  ++lane.runs;
  --lane.left;
  lane.spent_us += static_cast<double>(std::max<std::int64_t>(took_us, 1));
  if (!lane.seeds.is_own(run.seed)) reached_ = std::max(reached_, run.seed);
}

void Schedule::skip(std::size_t scenario, std::uint64_t runs, double took_us,
                    std::uint64_t events) {
  Lane& lane = lanes_[scenario];
  lane.first_events = runs <= kFirstStage ? events : events / runs * kFirstStage;
  lane.runs = std::min(runs, lane.left);
  lane.left -= lane.runs;
  if (lane.runs > 0 && lane.together_of == 0) --first_runs_;
  lane.spent_us = std::max(took_us, static_cast<double>(lane.runs));
}

void Schedule::wind_down(std::size_t scenario) {
  const std::uint64_t end = has_costly_runs_ ? 0 : lasts_us_ ? kFirstStage : stage_end();
  for (Lane& lane : lanes_)
    lane.left = std::min(lane.left, end * lane.lead - std::min(lane.runs, end * lane.lead));
  lanes_[scenario].left = 1;
  are_leads_final_ = true;
}

// Decides how far each swarm runs ahead, once the first stage is over.
void Schedule::set_leads() {
  const auto is_measured = [](const Lane& lane) {
    return lane.left == 0 || lane.runs >= kFirstStage;
  };
  if (lasts_us_ || are_leads_final_ || !std::ranges::all_of(lanes_, is_measured)) return;
  are_leads_final_ = true;
  const auto cost = [](const Lane& lane) {
    return static_cast<double>(std::max(lane.first_events, kFirstStage)) / lane.shares;
  };
  double most = 0;
  for (const Lane& lane : lanes_)
    if (!lane.is_test) most = std::max(most, cost(lane));
  for (Lane& lane : lanes_)
    if (!lane.is_test)
      lane.lead =
          static_cast<std::uint64_t>(std::lround(std::min(most / cost(lane), kLongestLead)));
}

std::uint64_t Schedule::stage_end() const {
  std::uint64_t end = UINT64_MAX;
  for (const Lane& lane : lanes_)
    if (lane.left > 0) end = std::min(end, std::bit_ceil(lane.runs / lane.lead + 1));
  return std::max(end, kFirstStage);
}

bool Schedule::is_in_first_round() const {
  return std::any_of(lanes_.begin(), lanes_.end(),
                     [](const Lane& lane) { return lane.runs == 0 && lane.left > 0; });
}

bool Schedule::is_out_of_time(std::int64_t elapsed_us) const {
  if (!lasts_us_ || elapsed_us < *lasts_us_) return false;
  if (runs_each_scenario_) return !is_in_first_round();
  return std::ranges::any_of(lanes_, [](const Lane& lane) { return lane.runs > 0; });
}

std::uint64_t Schedule::runs_left() const {
  std::uint64_t left = 0;
  for (const Lane& lane : lanes_) {
    if (lasts_us_ || lane.left > UINT64_MAX - left) return 0;
    left += lane.left;
  }
  return left;
}

}  // namespace quorate::sim
