// Gaps: what the programs have asked for, and the simulator provides only partly or not at all.
//
// Runtimes probe for many features, and do without them. So a refusal can cost a run its verdict
// only while it is *open*: until its program has been seen to go on after it. differences.h makes
// the list that a failure shows.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/model/observation.h"
#include "sim/linux/kernel/kernel_observer.h"

namespace quorate::sim::program {

inline bool is_group_traffic(const std::string& call) {
  return call == kMulticast || call == kBroadcast;
}

struct Gaps {
  struct Refusal {
    std::string what;
    Party machine = 0;  // 0 until the refused call has returned
    int pid = 0, thread = 0;
    std::string program = {};
    Time at = {};
    int later_calls = 0;
  };

  std::set<long> limited_calls;  // the numbers of the calls that are partial or refused
  std::set<std::string> missing_calls;
  // Paths in /proc and /sys, as the programs have spelled them.
  std::set<std::string> missing_paths;
  // For each read-only folder, the first path in it that a program has tried to change.
  std::map<std::string, std::string> read_only_paths;
  // For each missing entry of a folder that starts empty, the first path that led through it. That
  // path is empty if a program has tried to create the entry, and so does not rely on the host's.
  std::map<std::string, std::string> paths_in_empty_folders;
  std::set<std::string> lost_paths;     // those of them whose entry a program had created before
  std::set<std::uint16_t> bound_ports;  // of TCP, on any machine
  std::set<std::pair<std::uint16_t, Party>> refused_ports;  // each with the machine that has asked
  std::set<std::uint16_t> low_ports;                        // see KernelObserver::bound_low_port()
  std::set<std::string> outside_addresses;

  std::set<std::string> exceeded_limits;  // see KernelObserver::exceeds()
  // A program has crashed at such a limit, so a failure has no verdict.
  bool has_crashed_at_limit = false;
  std::vector<Refusal> open_refusals;
  std::set<std::pair<std::string, std::string>> outlived;  // programs, and what they do without

  bool is_open(const std::string& what) const;
  std::set<std::string> refused_calls() const;  // open or not
  // These two are as in MachineFacts.
  bool may_need_more(Party machine) const;
  std::string caveat() const;
  // Returns the sorted names of the calls, features, paths and amounts whose refusal is open.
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

  void meets_limit(long call) override;
  void misses(const std::string& call) override;
  void misses_path(const std::string& path) override;
  void meets_read_only(const std::string& path) override;
  void misses_entry(const std::string& entry, std::string_view rest) override;
  void changes_entry(const std::string& entry) override;
  void bound(std::uint16_t port) override { gaps_.bound_ports.insert(port); }
  void bound_low_port(std::uint16_t port) override { gaps_.low_ports.insert(port); }
  void refused(Party machine, const Endpoint& to) override;
  void leaves_network(const Endpoint& to) override;
  void exceeds(const std::string& limit) override;
  void crashes_at(const std::string& limit) override;
  bool is_diagnostic(std::string_view bytes) const override;
  void goes_on(const Call& call, long number) override;

 protected:
  // Continues where an earlier observer of the same programs has stopped.
  void take_over(const Gaps& earlier);

 private:
  void refuse(const std::string& what);

  Gaps gaps_;
};

}  // namespace quorate::sim::program
