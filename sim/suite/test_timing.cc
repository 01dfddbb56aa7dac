#include "sim/suite/test_timing.h"

#include "sim/harness/run/run_again.h"
#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/scheduler/computing.h"
#include "sim/linux/scheduler/holds.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// Well above the sleeps of flaky tests, and well below a generous timeout of a second.
constexpr Duration kLongestLongHold = milliseconds(400);
constexpr Duration kShortestLongHold = kLongestShortHold + milliseconds(1);
// A long hold is the longest one, halved one of these times. A longer hold finds more, and the
// diagnosis shortens it. But some tests fail only if a thread is late by less than a timeout.
constexpr int kHalvingsOfLongHold[] = {0, 0, 0, 0, 0, 1, 1, 1, 2, 3, 4, 5};

struct DrawnHolds {
  FaultKind fault;
  int short_percent;  // holds also hide bugs, so two of five seeds without a long hold have none
  std::string_view sites;
  int long_percent;  // only a preemption can hold a goroutine that makes no call
};
constexpr DrawnHolds kDrawnHolds[] = {
    {FaultKind::stall, 20, R"(["many", "few", "one"])", 17},
    {FaultKind::preemption, 50, R"(["few", "few", "many", "one"])", 15}};
// The code that a JIT has compiled has no switch points, and those in its runtime are costly.
constexpr DrawnHolds kDrawnHoldsWithJit[] = {
    {FaultKind::stall, 60, R"(["many", "few", "one"])", 45},
    {FaultKind::preemption, 10, R"(["few"])", 3}};

// A member of `random_faults`, with a comma before it.
std::string random_fault_text(FaultKind fault, int percent, Duration by, std::string_view sites) {
  return ", \"" + std::string(row_of(fault).word) + R"(": {"chance_percent": )" +
         std::to_string(percent) + R"(, "for_ms": 3600000, "by_us": )" + std::to_string(by.us()) +
         R"(, "sites": )" + std::string(sites) + '}';
}

// The keys `random_faults` and `variations`, with a comma before each.
std::string drawn_holds_text(const TestScenarioShape& shape) {
  const Duration longest = std::max(kLongestLongHold, shape.demands.hold);
  const std::string begin = R"(, "random_faults": {"window_ms": 0)";
  std::string short_holds, variations;
  const auto& all = shape.has_jit ? kDrawnHoldsWithJit : kDrawnHolds;
  for (const DrawnHolds& one : all) {
    if ((shape.without & bit_of(one.fault)) != 0) continue;
    short_holds += random_fault_text(one.fault, one.short_percent, kLongestShortHold, one.sites);
    variations += std::string(variations.empty() ? "" : ", ") + R"({"name": "one long )" +
                  std::string(row_of(one.fault).word) + R"(", "alone": true, "chance_percent": )" +
                  std::to_string(one.long_percent) + begin;
    for (const DrawnHolds& other : all)
      variations += random_fault_text(other.fault, &other == &one ? 100 : 0, longest, R"(["one"])");
    variations += "}}";
  }
  if (short_holds.empty()) return {};
  return begin + short_holds + R"(}, "variations": [)" + variations + ']';
}

bool is_plain_run(const Scenario& scenario, std::uint64_t seed) {
  return seed == 0 && test_keys_of(scenario).speed.empty();
}

bool draws_long_hold(const PlannedFault& fault) {
  return row_of(fault.kind).takes("holds") && fault.holds == nullptr &&
         fault.by > kLongestShortHold;
}

const Speed& speed_named(const std::string& name) {
  const auto* const speed = std::ranges::find(kSpeeds, name, &Speed::name);
  if (speed == std::end(kSpeeds))
    throw FaultySystem("there is no speed " + reading::in_quotes(name));
  return *speed;
}

const Speed& speed_in(const Scenario& scenario, const Plan& plan) {
  const TestKeys& keys = test_keys_of(scenario);
  if (!keys.speed.empty()) return speed_named(keys.speed);
  if (is_plain_run(scenario, plan.world.seed) ||
      std::ranges::any_of(plan.faults, [](auto& fault) { return draws_long_hold(fault); }))
    return kSpeeds[0];
  std::int64_t drawn = Choice(plan.world.seed).in(Range{0, 99}, Purpose::program_test, 0, 0);
  for (const Speed& speed : kSpeeds) {
    drawn -= plan.faults.empty() ? speed.share_without_holds : speed.share_with_short_holds;
    if (drawn < 0 && (keys.is_preemptible || !speed.computing_takes_time)) return speed;
  }
  return kSpeeds[0];
}

}  // namespace

// ---- the scenario

std::string test_scenario_text(const TestScenarioShape& shape) {
  const bool is_preemptible =
      (shape.without & bit_of(FaultKind::preemption)) == 0 && !shape.has_jit;
  return R"({"about": "A test, with drawn speeds and holds.", "cluster": {"nodes": 1})" +
         std::string(is_preemptible ? "" : R"(, "preemptible": false)") + drawn_holds_text(shape) +
         '}';
}

ScenarioFormat::Keys test_keys() {
  using namespace reading;
  constexpr std::size_t kLongestKeptName = 4000;
  return {
      {inside<Scenario>(
           field("test", &TestKeys::test, text(1, kLongestKeptName), "the name of the test"),
           test_keys_of),
       inside<Scenario>(field("speed", &TestKeys::speed, text(1, 16),
                              "the speed of the machine; without this key the seed draws it"),
                        test_keys_of),
       inside<Scenario>(field("variables", &TestKeys::variables, text(1, 16),
                              "a fingerprint of the variables that the failed run had"),
                        test_keys_of),
       inside<Scenario>(
           field("date", &TestKeys::date, text(1, 16), "the simulated date of the failed run"),
           test_keys_of),
       inside<Scenario>(field("preemptible", &TestKeys::is_preemptible, of_kind(ShapeKind::flag),
                              "whether a seed may draw a speed at which computing takes time"),
                        test_keys_of)}};
}

void pin_timing(Scenario& scenario) {
  if (is_plain_run(scenario, scenario.seed))
    std::erase_if(scenario.faults, [](const FaultEntry& fault) { return !fault.holds; });
  test_keys_of(scenario).speed = speed_of(scenario, scenario.seed).name;
}

void set_usual_speed(Scenario& scenario) { test_keys_of(scenario).speed = kSpeeds[0].name; }

bool draws_long_hold(const FaultEntry& fault) {
  return row_of(fault.fault).takes("holds") && !fault.holds && fault.by_us > kLongestShortHold.us();
}

// ---- the machine

const Speed& speed_of(const Scenario& scenario, std::uint64_t seed) {
  Plan plan;
  draw_plan(scenario, seed, plan);
  return speed_in(scenario, plan);
}

MachineTimes draw_machine_settings(Kernel& kernel, Machine& machine, const Speed& speed) {
  const auto drawn = [&](const Range& range, std::uint64_t nth) {
    return kernel.choice.in(range, Purpose::program_test, 1, nth);
  };
  kernel.settings.most_held_percent = 15;  // tests have tight timeouts
  kernel.settings.longest_short_hold = kLongestShortHold;
  // With priorities a thread that computes would keep the others from their time slices.
  machine.has_priorities = drawn({0, 2}, 0) == 0 && !speed.computing_takes_time;
  machine.call_time = microseconds(drawn(speed.call_us, 1));
  if (speed.computing_takes_time) begin_computing(kernel, machine);
  return {.name = microseconds(drawn(speed.name_us, 6)),
          .sync = microseconds(drawn(speed.sync_us, 2)),
          .loopback = microseconds(drawn(speed.loopback_us, 3)),
          .wall_step = milliseconds(drawn({0, 86'400'000}, 4)) + microseconds(drawn({0, 999}, 5))};
}

// ---- the run

void RunTiming::begin(const Scenario& scenario, const Plan& plan, const std::string& date,
                      Time limit, const StartPlainRun& start_plain_run) {
  limit_ = limit;
  test_ = test_keys_of(scenario).test + ' ' + date;
  speed_ = &speed_in(scenario, plan);
  is_plain_ = is_plain_run(scenario, plan.world.seed);
  for (const PlannedFault& fault : plan.faults)
    if (!is_plain_ && draws_long_hold(fault) && !weights_.contains({test_, fault.kind}))
      weights_.emplace(std::pair(test_, fault.kind), weigh_points(fault, start_plain_run));
}

// The result serves all later runs of the test, so it must depend on nothing of this one.
LongHoldAim::Weights RunTiming::weigh_points(PlannedFault fault, const StartPlainRun& start) const {
  fault.lasts = limit_ - Time();
  fault.by = kLongestLongHold;
  for (Exchanged exchanged;;) {
    const std::unique_ptr<LoneMachine> plain = start(exchanged);
    Holding& holding = begin_holds(plain->kernel(), plain->machine(), fault);
    holding.long_hold.emplace();
    try {
      while (!plain->status() && plain->next_at() <= limit_ &&
             plain->kernel().calls <= kMostEvents / 2)
        plain->advance();
    } catch (const RunAgain&) {  // `exchanged` has what the next attempt needs
      continue;
    } catch (const CannotRunAny&) {
      throw;
    } catch (const CannotRun&) {  // the points up to there will do
    }
    return holding.long_hold->met;
  }
}

// In whole milliseconds. Of holds beyond the demanded length only the first that fails is
// shortened, so a demand for more than short holds gets every other hold.
Duration RunTiming::draw_length(const Choice& choice, Duration longest) const {
  const auto drawn = [&](const Range& range, std::uint64_t nth) {
    return choice.in(range, Purpose::program_test, 3, nth);
  };
  if (demands_.hold > kLongestShortHold && drawn({0, 1}, 0) == 0)
    return std::min(demands_.hold, longest);
  const std::int64_t most_ms =
      longest.us() / 1000 >>
      kHalvingsOfLongHold[drawn({0, std::ssize(kHalvingsOfLongHold) - 1}, 1)];
  return std::min(std::max(milliseconds(drawn({most_ms * 2 / 5, most_ms}, 2)), kShortestLongHold),
                  longest);
}

void RunTiming::strike(Kernel& kernel, Machine& machine, const PlannedFault& fault) const {
  if (is_plain_ && fault.holds == nullptr) return;
  Holding& holding = begin_holds(kernel, machine, fault);
  if (draws_long_hold(fault))
    holding.long_hold = aim_long_hold(kernel.choice, weights_.at({test_, fault.kind}),
                                      draw_length(kernel.choice, fault.by));
}

bool RunTiming::is_extreme(const Kernel& kernel) const {
  return (speed_->extreme != nullptr && !demands_.any_speed) ||
         std::ranges::any_of(kernel.holds, [this](const MadeHold& made) {
           return made.hold.for_us > demands_.hold.us();
         });
}

}  // namespace quorate::sim::program
