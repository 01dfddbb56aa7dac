// A worker warms a system up once, for all of its runs.
#include <pthread.h>

#include "sim/harness/run/prepared.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/program/program_kind.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/json/json_text.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim::program::warm_up_test {

TEST_CASE("warm-ups: one worker makes the trials and a run of every swarm") {
  static int workers = 0;
  Programs programs;
  programs.compile("saboteur", "tests/saboteur.c");
  // Without max_value_bytes, and with three nodes only in some swarms.
  const auto json = reading::parse_json(R"({"nodes": 2, "spares": 1, "actions": {"add": "true"},
      "run": "./saboteur serve none", "client": "resp://{address:1}:7000", "max_writes": 20})",
                                        "s");
  ProgramKind kind("quorate");
  kind.load(read_system(json, "s", programs.path()), {});
  ::pthread_atfork([] { ++workers; }, nullptr, nullptr);
  kind.prepare({});
  for (const NamedScenario& swarm : kind.scenarios()) {
    Scenario scenario = read_scenario(kind.format(), swarm.text, swarm.name);
    kind.fit(scenario);
    CHECK(run_one(kind, scenario, 1, {.checks_repeats = false}).cannot_run().empty());
  }
  CHECK(workers == 1);
}

TEST_CASE("warm-ups: programs that make calls may take any processor time, even at one instant") {
  WorkerSettings settings = worker_settings(ProgramKind("quorate"), {});
  settings.cpu_ms = 30;
  for (const bool makes_calls : {true, false}) {
    const auto compute = [&](std::uint64_t) {
      while (cpu_us() < 500'000 || !makes_calls) call_site->slices += makes_calls ? 1 : 0;
      return std::string();
    };
    const auto take = [&](JobResult&& job) {
      CHECK(job.death.has_value() != makes_calls);
      return false;
    };
    run_in_workers(1, compute, take, settings);
  }
}

TEST_CASE("warm-ups: one that would end within a vfork() lasts until it can be saved") {
  Programs programs;
  programs.compile_main(R"(if (!vfork()) usleep(50000), _exit(0);
                           usleep(7000), puts("awake"), fflush(stdout), pause();)");
  programs.write("system.json",
                 R"({"nodes": 1, "run": "./node", "finally": "true", "warm_up_ms": 9})");
  CHECK(programs.run("$Q replay calm system.json --trace >trace") == 0);
  CHECK(programs.run("grep -E '^ +7[.].*awake' trace") == 0);
}

// Reading a swarm may take a warm-up. Here it would fail, as there is no such scenario.
TEST_CASE("warm-ups: the values of options are checked before any scenario is read") {
  Programs programs;
  programs.write("system.json", R"({"nodes": 1, "run": "sleep 9", "finally": "true"})");
  for (const auto& [command, complaint] : {std::pair{"sweep --seeds x", "--seeds"},
                                           {"sweep --seeds 1 --for 1m", "both say when to stop"},
                                           {"sweep --for x", "--for"},
                                           {"sweep --shard 9/2", "--shard"},
                                           {"sweep --shard 1/2 --need-drills", "--need-drills"},
                                           {"replay --seed x", "--seed"},
                                           {"replay --seed x --real", "--seed"},
                                           {"replay --trace --from x", "--from"},
                                           {"shrink --for x", "--for"},
                                           {"why --seed x", "--seed"}}) {
    const std::string line = "$Q " + std::string(command) + " --system system.json none";
    CHECK(programs.run(line) == 2);
    const bool is_said = programs.err.find(complaint) != std::string::npos &&
                         programs.err.find("none") == std::string::npos;
    CHECK_MESSAGE(is_said, line, programs.err);
  }
}

}  // namespace quorate::sim::program::warm_up_test
