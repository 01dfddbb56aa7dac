#include "sim/program/simulated/kept_snapshot.h"

#include <doctest/doctest.h>

#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/program/program_kind.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/json/json_text.h"
#include "sim/support/workers/usable_processors.h"

namespace quorate::sim::program::kept_snapshot_test {

struct ScarceMemory {
  explicit ScarceMemory(std::int64_t bytes) { memory_share() = bytes; }
  ScarceMemory(const ScarceMemory&) = delete;
  ScarceMemory& operator=(const ScarceMemory&) = delete;
  ~ScarceMemory() { memory_share() = INT64_MAX; }
};

TEST_CASE("kept snapshots: the one that was used least recently makes room") {
  Kernel kernel;
  FileSystem& disk = kernel.add_machine(1, {}).disk;
  disk.write(disk.create(S_IFREG), 0, std::string(4 << 20, 'x'), Time());
  disk.sync_all(Time());
  const ScarceMemory room_for_two((256 + 10) << 20);
  std::array<KeptSnapshot, 3> all;
  all[0].keep(Snapshot::of(kernel));
  all[1].keep(Snapshot::of(kernel));
  CHECK(all[0].use() != nullptr);
  all[2].keep(Snapshot::of(kernel));
  CHECK(all[0].use() != nullptr);
  CHECK(all[1].use() == nullptr);
  memory_share() = 0;
  all[1].keep(Snapshot::of(kernel));
  CHECK(all[1].use() != nullptr);
  CHECK(all[0].use() == nullptr);
  CHECK(all[2].use() == nullptr);
}

TEST_CASE("kept snapshots: a run is the same after its warm-up was dropped") {
  Programs programs;
  programs.write("node.c", Programs::kStore + std::string(R"(
    int main(void) { usleep(arc4random() % 5000), serve(); })"));
  programs.compile("node", "node.c");
  const auto digests_with = [&programs](std::int64_t bytes) {
    const ScarceMemory memory(bytes);
    const auto json = reading::parse_json(R"({"nodes": 1, "run": "./node", "warm_up_ms": 20,
        "client": "resp://{address}:6379", "max_value_bytes": 16})",
                                          "s");
    ProgramKind kind("quorate");
    kind.load(read_system(json, "s", programs.path()), {});
    Scenario scenario = read_scenario(kind.format(), R"({"about": "No faults."})", "s");
    std::vector<std::uint64_t> digests;
    for (const std::int64_t warm_up : {0, 1, 4, 0, 2, 4, 1}) {
      scenario.cluster.warm_up = warm_up;
      const RunResult run = run_one(kind, scenario, 1, {.checks_repeats = false});
      CHECK(run.cannot_run() == "");
      digests.push_back(run.digest);
    }
    return digests;
  };
  const std::vector<std::uint64_t> plenty = digests_with(INT64_MAX);
  CHECK(plenty[0] != plenty[1]);
  CHECK(plenty[1] != plenty[2]);
  CHECK(digests_with(0) == plenty);
}

}  // namespace quorate::sim::program::kept_snapshot_test
