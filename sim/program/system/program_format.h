// The scenario format for programs. It accepts the keys that have an effect on programs.
//
// Any other key is refused. A few that stored scenarios have get a warning instead.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

class ProgramFormat final : public ScenarioFormat {
 public:
  // `system` must outlive this object. `warn` is called once for each distinct warning.
  ProgramFormat(const System& system, std::function<void(const std::string&)> warn);

  // Returns the keys of `cluster`, `network`, `disk`, `clock` and `workload` that can have an
  // effect on programs, such as "disk.sync".
  static const reading::Words& keys_read();

  // Whether that key has an effect on this system.
  bool reads(std::string_view key) const;

  std::int64_t fixed_nodes() const override { return std::ssize(system_.nodes); }
  Offers offers() const override;
  std::vector<Role> roles() const override;
  bool ignores_fault_of(const Scenario& scenario) const override;
  std::string refusal(Features missing) const override;
  void check(const Scenario& scenario, const reading::Place& whole) const override;

 private:
  Offers offers_of(const Role& role) const;
  void check_drill(const Scenario& scenario, const reading::Place& whole) const;
  void check_fault(const FaultEntry& fault, const Scenario& scenario,
                   const reading::Place& at) const;
  void check_size(const Scenario& scenario, const reading::Place& at) const;
  void check_keys(const Scenario& scenario, const std::string& file,
                  const reading::Place& at) const;
  std::string why_ignored(std::string_view key, const Scenario& scenario = {}) const;
  void warn_of(const std::string& file, const std::string& key, const std::string& why) const;

  const System& system_;
  std::function<void(const std::string&)> warn_;
  mutable std::set<std::string> warned_;
};

}  // namespace quorate::sim::program
