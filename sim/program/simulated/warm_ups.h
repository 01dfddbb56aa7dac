// The warm-ups of one system in one worker process, which differ in their random bytes.
//
// A server seeds its generator as it starts. With a single warm-up, all runs would therefore have
// the same first leader and the same election timeouts.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/program/simulated/testbed.h"

namespace quorate::sim::program {

// Returns the number of the warm-up that a run asks for. `seed` does not include the scenario's
// salt.
std::int64_t warm_up_for(const Scenario& scenario, std::uint64_t seed);

class WarmUps {
 public:
  struct Chosen {
    Testbed& testbed;
    std::string remark;  // not empty if a step of the warm-up has failed, and warm-up 0 replaces it
  };

  // All warm-ups start their programs from the images of `launcher`, which must outlive them.
  WarmUps(System system, Launcher& launcher, Mechanics mechanics, bool has_distinct_pids);
  WarmUps(const WarmUps&) = delete;
  WarmUps& operator=(const WarmUps&) = delete;

  // Returns the testbed with that warm-up. A system whose warm-up is costly has fewer than
  // kMostWarmUps, and `number` wraps around. The result does not depend on earlier calls.
  // Requires that no kernel of a run exists. Throws CannotRun if a step of warm-up 0 fails, or if
  // a node can't start at all. Any other end of a node is left for the run to report.
  Chosen choose(std::uint64_t number);
  // Like choose(), but for kWarmUpWithData. No value is longer than `longest_value`.
  Chosen choose_with_data(std::int64_t longest_value);

 private:
  struct WithData {
    System system;
    std::optional<Testbed> testbed = {};
    std::string refusal = {};  // why the system or the simulator has not taken the data
  };

  WithData& with_data(std::int64_t longest_value);
  Testbed& testbed(std::uint64_t number);
  std::uint64_t affordable_count();
  bool is_prepared(std::uint64_t number);
  void require_start();

  System system_;
  Launcher& launcher_;
  Mechanics mechanics_;
  bool has_distinct_pids_;
  std::map<std::uint64_t, Testbed> testbeds_;
  std::map<std::uint64_t, std::string> failures_;  // the remarks on warm-ups that have failed
  std::map<std::int64_t, WithData> with_data_;     // by the longest value
};

}  // namespace quorate::sim::program
