// What a seed changes in the run of a test: the speed of its machine, and the holds of its threads.
//
// A hold stops one thread for a while. Seed 0 is the plain run, without holds. Any other seed has
// one long hold, many short holds, or none. Only a run without holds may have a slow machine or one
// on which computing takes time, so that delays of different kinds never add up.
//
// Short holds take at most 20 ms plus 15 % of any interval of time, so that tests with tight
// timeouts do not fail needlessly.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "sim/harness/fault/plan.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/suite/lone_machine.h"

namespace quorate::sim::program {

// A random fault whose `by_us` exceeds this causes one long hold instead of many short ones.
inline constexpr Duration kLongestShortHold = milliseconds(4);

// The delays that a test must tolerate. A failure that needs more does not fail the sweep.
struct Demands {
  bool any_speed = false;
  Duration hold = kLongestShortHold;  // at least kLongestShortHold
};

// ---- the scenario

struct TestScenarioShape {
  Demands demands = {};
  FaultKindSet without = 0;  // without `preemption`, computing takes no time either
  bool has_jit = false;
};

std::string test_scenario_text(const TestScenarioShape& shape);

// The keys that only the scenarios of tests have.
struct TestKeys {
  std::string test;
  std::string speed;           // empty: the seed draws it
  std::string variables;       // Invocation::fingerprint() of the failed run
  std::string date;            // the simulated date of the failed run
  bool is_preemptible = true;  // if false, no seed draws a speed with `computing_takes_time`
  friend bool operator==(const TestKeys&, const TestKeys&) = default;
};

inline constexpr auto test_keys_of = [](auto& scenario) -> auto& {
  return scenario.cluster.own.template get<TestKeys>();
};

ScenarioFormat::Keys test_keys();

// For NodeKind::pin(): stores the speed that the seed draws in the scenario.
void pin_timing(Scenario& scenario);
// Sets the scenario's speed to "usual". It is also one of NodeKind::simplifications().
void set_usual_speed(Scenario& scenario);
// Whether the fault draws one long hold.
bool draws_long_hold(const FaultEntry& fault);

// ---- the machine

// A speed of the machine. A run draws one value from each range.
struct Speed {
  std::string_view name;
  std::int64_t share_without_holds, share_with_short_holds;  // in percent of such seeds
  Range call_us, name_us, sync_us, loopback_us;
  const char* extreme = nullptr;  // describes an extreme speed; null if tests must tolerate it
  bool computing_takes_time = false;
};
// Computing usually takes no simulated time, so system calls are slower than real ones to make up
// for it. Only "slow" delays loopback traffic, as Linux does only under load.
inline constexpr Speed kSpeeds[] = {
    {"usual", 6, 88, {3, 8}, {60, 120}, {500, 2000}, {0, 0}},
    {"fast", 6, 12, {1, 1}, {0, 0}, {10, 200}, {0, 0}, "a very fast machine"},
    {"slow", 22, 0, {16, 64}, {200, 800}, {4000, 16000}, {100, 2000}, "a very slow machine"},
    {"computing", 66, 0, {3, 8}, {60, 120}, {500, 2000}, {0, 0}, nullptr, true}};

// Throws FaultySystem.
const Speed& speed_of(const Scenario& scenario, std::uint64_t seed);

// The delays and the clock offset of a test's machine. `name` is the time to create or remove a
// directory entry.
struct MachineTimes {
  Duration name, sync, loopback, wall_step;
};

// Draws the machine's timing from `kernel.choice`. Also works on a kernel that has already run.
MachineTimes draw_machine_settings(Kernel& kernel, Machine& machine, const Speed& speed);

// ---- the run

class RunTiming {
 public:
  // Returns a machine on which the test has been started at the usual speed, with its output
  // hidden.
  using StartPlainRun = std::function<std::unique_ptr<LoneMachine>(Exchanged&)>;

  using WeightsByTest = std::map<std::pair<std::string, FaultKind>, LongHoldAim::Weights>;

  // `weights` caches the results of the plain runs for all later runs, and must outlive this
  // object.
  RunTiming(Demands demands, WeightsByTest& weights) : demands_(demands), weights_(weights) {}

  // Prepares a run. Requires that no other machine exists. A test's first run with a long hold of
  // each kind is preceded by a plain run, which finds the possible points of the hold. The plain
  // run ends at the kernel's time `limit` at the latest. Throws FaultySystem.
  void begin(const Scenario& scenario, const Plan& plan, const std::string& date, Time limit,
             const StartPlainRun& start_plain_run);
  const Speed& speed() const { return *speed_; }
  // Injects a fault that has the key `holds`.
  void strike(Kernel& kernel, Machine& machine, const PlannedFault& fault) const;
  // Whether the run has had a delay that the test need not tolerate.
  bool is_extreme(const Kernel& kernel) const;

 private:
  LongHoldAim::Weights weigh_points(PlannedFault fault, const StartPlainRun& start) const;
  Duration draw_length(const Choice& choice, Duration longest) const;

  const Demands demands_;
  Time limit_;
  WeightsByTest& weights_;
  std::string test_;  // the test's name and the date, since the weights depend on both
  const Speed* speed_ = nullptr;
  bool is_plain_ = false;
};

}  // namespace quorate::sim::program
