#include "sim/program/simulated/warm_ups.h"

#include <algorithm>
#include <utility>

#include "sim/harness/world/cannot_run.h"
#include "sim/program/system/choices.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Neighbouring seeds share a warm-up, so that the trials and a short sweep pay for only one.
constexpr std::uint64_t kSeedsPerWarmUp = 4;
// The limit on the work of all warm-ups for one size of the cluster. The tours get as much.
constexpr std::uint64_t kWorkOfWarmUps = 100'000;

}  // namespace

std::int64_t warm_up_for(const Scenario& scenario, std::uint64_t seed) {
  return scenario.cluster.warm_up.value_or(
      static_cast<std::int64_t>(seed / kSeedsPerWarmUp % kMostWarmUps));
}

WarmUps::WarmUps(System system, Launcher& launcher, Mechanics mechanics, bool has_distinct_pids)
    : system_(std::move(system)),
      launcher_(launcher),
      mechanics_(mechanics),
      has_distinct_pids_(has_distinct_pids) {}

WarmUps::Chosen WarmUps::choose(std::uint64_t number) {
  if (system_.starts_early) require_start();
  if (number > 0) number %= affordable_count();
  if (number == 0 || is_prepared(number)) return {testbed(number), {}};
  return {testbed(0), failures_.at(number)};
}

// A system may refuse the data. But if a node ends or answers wrongly, the run reports that.
WarmUps::Chosen WarmUps::choose_with_data(std::int64_t longest_value) {
  if (system_.skips_warm_up || !system_.why_no_data().empty()) return choose(0);
  WithData& large = with_data(longest_value);
  if (large.refusal.empty()) return {*large.testbed, {}};
  WithData& small = with_data(std::min(longest_value, FirstData::kShortestValue));
  if (!small.refusal.empty())
    return {choose(0).testbed, "the run could not begin with data: " + small.refusal};
  return {*small.testbed, "the run could begin only with short values: " + large.refusal};
}

WarmUps::WithData& WarmUps::with_data(std::int64_t longest_value) {
  if (with_data_.contains(longest_value)) return with_data_.at(longest_value);
  WithData& made = with_data_[longest_value];
  made.system = system_.with_data({FirstData::kMostKeys, longest_value});
  Testbed& bed = made.testbed.emplace(made.system, launcher_, mechanics_, has_distinct_pids_);
  try {
    bed.prepare();
    if (!bed.warm_up().has_failed()) bed.check_room_for_run();
  } catch (const CannotRunAny&) {
    with_data_.erase(longest_value);
    throw;
  } catch (const CannotRun& why) {
    made.refusal = between(why.what(), "", "\n");
  }
  return made;
}

bool WarmUps::is_prepared(std::uint64_t number) try {
  if (failures_.contains(number)) return false;
  testbed(number).prepare();
  return true;
} catch (const CannotRunAny&) {
  throw;
} catch (const CannotRun& why) {
  // An `init` may rely on the first leader, for example. That must not end the sweep.
  const std::string cause = why.what();
  failures_[number] = "the first warm-up was used, as one with different random bytes fails: " +
                      cause.substr(0, cause.find('\n'));
  return false;
}

// A node that exits in every warm-up, without crashing, has a wrong command rather than a bug.
void WarmUps::require_start() {
  Testbed& first = testbed(0);
  first.prepare();
  const std::string& failure = first.warm_up().failure;
  if (failure.empty()) return;
  for (std::uint64_t number = 1; number < affordable_count(); ++number)
    if (is_prepared(number) && testbed(number).warm_up().failure.empty()) return;
  if (!first.gaps().caveat().empty()) throw CannotRun(failure);
  if (first.warm_up().has_crashed) return;
  if (std::ranges::any_of(first.gaps().missing_calls, is_group_traffic)) throw CannotRun(failure);
  throw FaultySystem(failure);
}

Testbed& WarmUps::testbed(std::uint64_t number) {
  return testbeds_.try_emplace(number, system_, launcher_, mechanics_, has_distinct_pids_, number)
      .first->second;
}

std::uint64_t WarmUps::affordable_count() {
  if (!system_.starts_early) return 1;  // each run starts the nodes with its own random bytes
  const std::uint64_t work = testbed(0).prepare() * combinations_of(system_.choices).size();
  return std::clamp<std::uint64_t>(kWorkOfWarmUps / (work + 1), 1, kMostWarmUps);
}

}  // namespace quorate::sim::program
