// Gaps: features that the programs asked for, and that the simulator supports partly or not at all.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/model/observation.h"
#include "sim/linux/kernel/kernel_observer.h"

namespace quorate::sim::program {

struct Gaps {
  std::set<long> limited_calls;  // the numbers of the calls that are partial or refused
  std::set<std::string> missing_calls;
  // Paths in /proc and /sys, as the programs have spelled them.
  std::set<std::string> missing_paths;

  std::set<std::string> exceeded_limits;  // see KernelObserver::exceeds()
  // A program has crashed at such a limit, so a failure has no verdict.
  bool has_crashed_at_limit = false;
  // Whether caveat() and add_to() name a failed feature test, such as for io_uring, as a possible
  // cause of failure. A server may give up without the feature, but a test rarely does.
  bool blames_probes = true;

  // See MachineFacts::caveat().
  std::string caveat() const;
  // Returns the sorted names of the calls, features, paths and amounts that the programs were
  // refused. Leaves out those that runtimes probe for and then do without.
  std::vector<std::string> lacking() const;
  // Returns "a program has asked for ..., which is beyond the simulator's limits", if one has.
  std::optional<std::string> limit_met() const;
  // Returns the limited calls and missing paths, each as "what: how it differs".
  std::vector<std::string> limits() const;
  void add_to(reports::Observations& all) const;
};

// The base class of the KernelObservers for users' programs. It collects the gaps, and recognises a
// sanitizer's report in any file.
class GapCollector : public KernelObserver {
 public:
  const Gaps& gaps() const { return gaps_; }

  void meets_limit(long call) override { gaps_.limited_calls.insert(call); }
  void misses(const std::string& call) override { gaps_.missing_calls.insert(call); }
  void misses_path(const std::string& path) override;
  void exceeds(const std::string& limit) override { gaps_.exceeded_limits.insert(limit); }
  void crashes_at(const std::string& limit) override;
  bool is_diagnostic(std::string_view bytes) const override;

 protected:
  Gaps gaps_;
};

}  // namespace quorate::sim::program
