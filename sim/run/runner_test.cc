// Runs that their cluster asks to have made again.
#include "sim/run/runner.h"

#include <doctest/doctest.h>

#include "sim/run/black_box_cluster.h"
#include "sim/run/run_again.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim::runner_test {

// Never answers.
struct MuteServer final : Server {
  void start(Env& /*env*/) override {}
  void accepted_peer(Env& /*env*/, SocketId /*socket*/) override {}
  void accepted_client(Env& /*env*/, SocketId /*socket*/) override {}
  void dialed(Env& /*env*/, SocketId /*socket*/, bool /*established*/) override {}
  void readable(Env& /*env*/, SocketId /*socket*/) override {}
  void writable(Env& /*env*/, SocketId /*socket*/) override {}
  void synced(Env& /*env*/, bool /*succeeded*/) override {}
};

struct Stumbles {
  std::uint32_t count = 0;
  std::vector<std::uint32_t> attempts = {};
};

// The nth attempt ends at the nth start of a node.
class StumblingCluster final : public BlackBoxCluster {
 public:
  explicit StumblingCluster(Stumbles& stumbles) : stumbles_(stumbles) {}

  Checker& begin(const RunContext& run) override {
    stumbles_.attempts.push_back(run.attempt);
    starts_ = 0;
    return BlackBoxCluster::begin(run);
  }
  HeldServer make(const ServerSettings& /*settings*/) override {
    if (starts_++ == run().attempt && run().attempt < stumbles_.count) throw RunAgain();
    return std::make_unique<MuteServer>();
  }

 private:
  Stumbles& stumbles_;
  std::uint32_t starts_ = 0;
};

struct StumblingKind final : NodeKind {
  StumblingKind() : NodeKind("stumbling") {}

  std::unique_ptr<Cluster> make_cluster() const override {
    return std::make_unique<StumblingCluster>(stumbles);
  }
  std::vector<NamedScenario> scenarios() const override { return {}; }

  mutable Stumbles stumbles;
};

TEST_CASE("runner: a run that is made again is the same run, and tells each event once") {
  const StumblingKind kind;
  const Scenario scenario = read_scenario(kind.format(), R"({"about": "Two crashes.",
      "cluster": {"nodes": 1},
      "faults": [{"at_ms": 10, "fault": "crash", "node": "node-1", "restart_after_ms": 5},
                 {"at_ms": 40, "fault": "crash", "node": "node-1", "restart_after_ms": 5}]})",
                                          "twice.json");
  RunOptions options{.records_events = true};
  SUBCASE("from the start") {}
  SUBCASE("with a branch before the last stumble") { options.branch = {Time(20'000), 5, {}}; }
  Runner runner(kind);
  const RunResult straight = runner.run(scenario, 1, options);

  kind.stumbles = {.count = 3};
  CHECK(runner.run(scenario, 1, options).events.size() == straight.events.size());
  std::vector<std::uint64_t> numbers;
  options.on_event = [&numbers](const RunEvent& event) { numbers.push_back(event.number); };
  CHECK(runner.run(scenario, 1, options).digest == straight.digest);
  CHECK(kind.stumbles.attempts == std::vector<std::uint32_t>{0, 1, 2, 3, 0, 1, 2, 3});
  REQUIRE(numbers.size() == straight.events.size());
  for (std::size_t i = 0; i < numbers.size(); ++i) CHECK(numbers[i] == i + 1);
}

}  // namespace quorate::sim::runner_test
