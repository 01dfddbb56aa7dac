// A kind of node for testing the harness. Its single node confirms every write, and calls the
// test's `on_start` whenever it starts. It runs in WarmWorkers.
#pragma once

#include <atomic>
#include <functional>
#include <utility>

#include "core/wire/resp.h"
#include "sim/harness/run/black_box_cluster.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/support/workers/shared_memory.h"

namespace quorate::sim {

struct Start {
  World& world;
  Verdict& verdict;
  std::uint64_t seed = 0;
  std::uint32_t attempt = 0;
  std::uint32_t nth = 0;  // counts the starts in this run, from 0
  std::int64_t recover_within_ms = 0;

  void require(bool holds, const char* sentence) const {
    if (!holds) verdict.violate("invariant", "", sentence, world.now());
  }
};

class ScriptedKind final : public NodeKind {
 public:
  // Totals over all processes.
  struct Counts {
    std::atomic<int> set_ups = 0;
    std::atomic<int> runs = 0;  // runs that were made from their start
    std::atomic<int> copies = 0;
    std::atomic<int> listings = 0;  // of the scenarios
  };

  explicit ScriptedKind(std::optional<std::int64_t> endless_after_cpu_ms = {})
      : NodeKind("scripted",
                 {.code = KindTraits::Code::loaded, .endless_after_cpu_ms = endless_after_cpu_ms}) {
  }

  std::unique_ptr<Cluster> make_cluster() const override { return std::make_unique<Nodes>(*this); }
  std::vector<NamedScenario> scenarios() const override {
    ++counts->listings;
    return named;
  }
  Prepared prepare(const std::vector<Scenario>& /*scenarios*/) const override { return prepared; }
  std::optional<std::uint64_t> together_of(const Scenario& scenario) const override {
    return suites.contains(scenario.file) ? std::optional(suites.at(scenario.file)) : std::nullopt;
  }

  // Names that many scenarios, which a sweep takes for a user's tests.
  void add_tests(int count) {
    mutable_traits().scenario_noun = "test";
    constexpr std::string_view kText =
        R"({"about": "A test.", "cluster": {"nodes": 1}, "workload": {"writes": 1}})";
    for (int nth = 0; nth < count; ++nth) named.push_back({"test_" + std::to_string(nth), kText});
  }

  std::map<std::string, std::uint64_t> suites;  // scenarios, with their numbers of tests
  std::vector<NamedScenario> named;
  Prepared prepared;
  std::function<void()> on_set_up = [] {};
  std::function<void(const Start&)> on_start = [](const Start& /*start*/) {};
  bool can_be_forked = true;
  std::uint64_t work = 0;  // the Coverage::work of each run
  SharedMemory<Counts> counts;
  // The node starts at 0, 15 and 45 ms.
  const Scenario two_crashes = read_scenario(format(), R"({"about": "Two crashes.",
      "cluster": {"nodes": 1}, "network": {"split_percent": 0, "short_write_percent": 0},
      "workload": {"writes": 40, "reads_percent": 0, "think_us": 2000},
      "faults": [{"at_ms": 10, "fault": "crash", "node": "node-1", "restart_after_ms": 5},
                 {"at_ms": 40, "fault": "crash", "node": "node-1", "restart_after_ms": 5}]})",
                                             "two_crashes.json");

 private:
  struct Node final : Server {
    void start(Env& /*env*/) override {}
    void accepted_peer(Env& /*env*/, SocketId /*socket*/) override {}
    void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
    void dialed(Env& /*env*/, SocketId /*socket*/, bool /*established*/) override {}
    void writable(Env& /*env*/, SocketId /*socket*/) override {}
    void synced(Env& /*env*/, bool /*succeeded*/) override {}
    void readable(Env& env, SocketId socket) override {
      std::array<Byte, 256> room{};
      if (env.sockets.read(socket, room)) env.sockets.write(socket, as_bytes("+OK\r\n"));
    }
  };

  class Nodes final : public BlackBoxCluster {
   public:
    explicit Nodes(const ScriptedKind& kind) : kind_(kind) {}

    Checker& begin(const RunContext& run) override {
      if (!std::exchange(kind_.is_set_up_, true)) {
        ++kind_.counts->set_ups;
        kind_.on_set_up();
      }
      ++kind_.counts->runs;
      starts_ = 0;
      return BlackBoxCluster::begin(run);
    }
    HeldServer make(const ServerSettings& /*settings*/) override {
      kind_.on_start({*run().world, checker().verdict(), run().plan->world.seed, run().attempt,
                      starts_++, run().scenario->recover_within_ms});
      return std::make_unique<Node>();
    }
    void add_coverage(Coverage& to) const override {
      BlackBoxCluster::add_coverage(to);
      to.work = kind_.work;
    }
    bool follows_values() const override { return true; }
    ValueFate fate_of_value() const override { return {"by the script"}; }
    bool can_be_forked() const override { return kind_.can_be_forked; }
    void forked() override { ++kind_.counts->copies; }

   private:
    const ScriptedKind& kind_;
    std::uint32_t starts_ = 0;
  };

  mutable bool is_set_up_ = false;  // in this process
};

}  // namespace quorate::sim
