// What the programs have asked for, and the simulator has only in part or not at all.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "reports/observation.h"
#include "sim/program/kernel/kernel_hooks.h"

namespace quorate::sim::program {

struct Gaps {
  std::set<long> limited_calls;  // partial or refused
  std::set<std::string> missing_calls;
  std::set<std::string> missing_paths;  // of /proc and /sys, as the programs have spelled them

  // See Machines::caveat().
  std::string caveat() const;
  // The limited calls and missing paths, each as "what: how it differs".
  std::vector<std::string> limits() const;
  void add_to(reports::Observations& all) const;
};

// A calm world that collects the gaps.
class GapCollector : public KernelHooks {
 public:
  const Gaps& gaps() const { return gaps_; }

  void meets_limit(long call) override { gaps_.limited_calls.insert(call); }
  void misses(const std::string& call) override { gaps_.missing_calls.insert(call); }
  void misses_path(const std::string& path) override;

 protected:
  Gaps gaps_;
};

}  // namespace quorate::sim::program
