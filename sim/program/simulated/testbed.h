// The machines of a system in one worker process: it sets them up once, and gives each run a copy.
//
// Set-up and warm-up are the same for every seed, and have no faults. A run's time 0 is their end.
#pragma once

#include <optional>
#include <set>

#include "sim/program/output/assertions.h"
#include "sim/program/output/last_words.h"
#include "sim/program/simulated/launcher.h"
#include "sim/program/simulated/snapshot.h"
#include "sim/program/system/line_pattern.h"
#include "sim/program/system/system.h"
#include "sim/world/per_node.h"

namespace quorate::sim::program {

// What is known of the programs from their output and their calls.
struct ObservedOutput {
  NodeId leader;                 // the last to print `leader` or confirm a write, until it stops
  std::uint64_t term = 0;        // counts the changes of that
  std::set<long> limited_calls;  // partial or refused
  std::map<std::pair<Party, int>, LastWords> last_lines;  // of each machine and command
  std::set<std::string> missing;                          // calls
  std::set<std::string> missing_paths;  // of /proc and /sys, as the programs have spelled them
  Assertions assertions;

  void leads(NodeId node) { term += std::exchange(leader, node) != node ? 1 : 0; }
  // "redis-server on node-1 has exited with code 1; it has said: ..."
  std::string words_of(Party machine, const Exit& exit) const;
  // The exit as a violation.
  struct Crash {
    std::string sentence;  // begins with the cause, if the program has printed one
    std::string group;     // see crash_group()
    std::vector<CodeAddress> stack;
  };
  Crash crash_of(Party machine, const Exit& exit) const;
  // Whether the program has chosen to end, as by exit(), abort() or a panic of its own.
  bool is_deliberate(Party machine, const Exit& exit) const;
  // "; it has asked for ...", or empty.
  std::string caveat() const;
  // The known limits of the simulator that the programs have met, each as "what: how it differs".
  std::vector<std::string> limits() const;
};

// A calm world that keeps the observed up to date.
class Listener : public Surroundings {
 public:
  explicit Listener(const LinePattern& leader) : leader_(leader) {}

  void meets_limit(long call) override { observed.limited_calls.insert(call); }
  void printed(Party machine, int command, std::string_view process,
               std::string_view line) override;
  void asserted(Party machine, const std::string& process, std::string_view line) override;
  void misses(const std::string& call) override { observed.missing.insert(call); }
  void misses_path(const std::string& path) override;

  ObservedOutput observed;

 private:
  const LinePattern& leader_;
};

// All functions throw CannotRun.
class Testbed {
 public:
  // The system must outlive it.
  Testbed(const System& of, Mechanics mechanics);

  // The kernel at time 0, which needs Kernel::attach(). Its nodes run if the system starts early.
  // Requires that the kernel of the run before is gone.
  Kernel begin_run(ObservedOutput& observed);
  void start_node(Kernel& kernel, Party node, const std::vector<SystemCommand>& commands);
  // As its set-up has left it.
  const FileSystem& blank_disk(Party node) const { return blank_disks_.at(node); }
  // On a machine that is new, or whose processes are gone. `node`: the value of {node}, or 0.
  Started start_client(Kernel& kernel, Party client, Party node);
  // `number`: as in Exit. A client's machine starts afresh.
  Started start_own(Kernel& kernel, Party party, const SystemCommand& command, int number);
  // Of the programs that it has started or that run now, and of their libraries: "ID PATH".
  std::vector<std::string> build_ids(const Kernel& kernel) const;

  const System& system;
  const LinePattern leader_pattern;

 private:
  Kernel warm_up(ObservedOutput& observed);
  void set_up(Kernel& kernel, ObservedOutput& observed);
  Machine& fresh_client(Kernel& kernel, Party client) const;

  Mechanics mechanics_;
  FileSystem client_disk_;
  std::map<Party, FileSystem> blank_disks_;
  Launcher launcher_;
  std::optional<Snapshot> warm_;
  ObservedOutput warm_observed_;
};

}  // namespace quorate::sim::program
