// Runs your replicas in the simulator.
//
//   int main(int argc, char** argv) { return quorate::test_main<MyReplica>(argc, argv); }
//
// makes a program that simulates thousands of runs, each with different delays, crashes and
// partitions, and shows, replays and shrinks the failures (--help). In a test of GoogleTest, Catch2
// or doctest:
//
//   const std::string report = quorate::sweep<MyReplica>({.seeds = 1000});
//   EXPECT_TRUE(report.empty()) << report;
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

#include <quorate/replica.h>
#include <quorate/workload.h>

namespace quorate {

class Server;  // quorate/server.h
struct ServerSettings;

struct Testing {
  // Creates the replica, each time that a node starts.
  std::function<std::unique_ptr<Replica>()> make = {};
  // Called with all replicas after each turn of a node. Returns a description of the violation, or
  // "". A node that is down is null. During the call, each Host::now() returns its own node's time.
  std::function<std::string(std::span<const Replica* const>)> invariant = {};
  // The clients' requests. If null, `workload_name` selects a built-in workload.
  std::shared_ptr<const Workload> workload = {};
  // In the workload "registers", clients always send SET and GET. Set these to false if your
  // replicas do not support DEL or CAS.
  bool has_del = true;
  bool has_cas = true;
  // Your nodes' clocks run this many times as fast as the simulation's, in every scenario.
  std::uint16_t clock_speed = 1;
  // For a Server, instead of `make` and `invariant`.
  std::function<std::unique_ptr<Server>(const ServerSettings&)> make_server = {};
  std::function<std::string(std::span<const Server* const>)> server_invariant = {};
  // The situations that your nodes report by reached(). A sweep names those that no run reached.
  std::vector<std::string> probes = {};
  // Set it to false if a majority of all nodes may not be enough, as when only some of them vote.
  // No fault then leaves a node down permanently, as with `restart_all_after_ms` in a scenario.
  bool any_majority_suffices = true;
  // What on_action() understands: "add", "promote", "remove", "transfer", "snapshot" (see Action),
  // and names of your own.
  std::vector<std::string> actions = {};
  // If true, clients send each write as `ONCE client serial SET k v` (see split_once() in
  // quorate/words.h), and repeat it until they know its outcome. The write must take effect only
  // once, which the class Registers ensures.
  bool has_sessions = false;
  // If true, a Replica's durable records may be damaged, on one node of a run: see start_damaged().
  bool survives_damage = false;
  // How long your nodes wait, at least, before they replace a silent leader. Scenarios with a
  // `time_scale_ms` are scaled to this timeout. If it is zero, quorate measures it.
  std::chrono::milliseconds election_timeout = {};

  // A bug that your code has only when it is switched on. If `mistakes` is not empty, the test
  // program has the option `--mistake NAME`, and the command `mistakes --find`, which shows how
  // soon a sweep finds each.
  struct Mistake {
    std::string name;
    std::string about;                        // what goes wrong, in a sentence
    std::function<void(Testing&)> switch_on;  // changes a copy of this Testing, such as its `make`
    std::string source = {};                  // where the bug was reported
  };
  std::vector<Mistake> mistakes = {};

  // One of quorate's workloads, in place of `workload`: "registers", "transactions" or "log".
  // `promises` selects which of that workload's guarantees are checked, such as
  // "snapshot_isolation". See sim/docs/reference/workloads.md.
  std::string workload_name = "registers";
  std::vector<std::string> promises = {};

  // Returns the Testing for a Replica with a default constructor, or a Server that takes its
  // ServerSettings.
  template <class MyNode>
  static Testing of() {
    if constexpr (std::is_base_of_v<Replica, MyNode>)
      return {.make = [] { return std::make_unique<MyNode>(); }};
    else
      return {.make_server = [](const auto& given) { return std::make_unique<MyNode>(given); }};
  }
};

struct Sweep {
  std::uint64_t first = 0;     // the first seed
  std::uint64_t seeds = 1000;  // the number of seeds for each scenario
  std::string scenario = {};   // a file, or the name of a built-in one; empty: the default ones
  unsigned jobs = 0;           // processes; 0: one per core
  std::string failures = {};   // a folder that keeps failures, as with --failures; empty: none
};

// Runs the command `sweep`. Returns its report if it would not exit with 0. Otherwise prints its
// warnings, and returns "". The variable QUORATE_SEEDS overrides the seeds, as in 500..799, and
// QUORATE_REPLAY=SCENARIO:SEED prints the trace of that one run in place of the sweep.
std::string sweep(const Testing& testing, const Sweep& options = {});
template <class MyNode>
std::string sweep(const Sweep& options = {}) {
  return sweep(Testing::of<MyNode>(), options);
}

// The whole main() of a test program. Exit codes: 0 nothing broke, 1 something did, 2 bad input.
// SARIF points to `file` and `line` for a failure that names no line of code.
int test_main(int argc, char** argv, const Testing& testing, const char* file = __builtin_FILE(),
              unsigned line = __builtin_LINE());
template <class MyNode>
int test_main(int argc, char** argv, const char* file = __builtin_FILE(),
              unsigned line = __builtin_LINE()) {
  return test_main(argc, argv, Testing::of<MyNode>(), file, line);
}

}  // namespace quorate
