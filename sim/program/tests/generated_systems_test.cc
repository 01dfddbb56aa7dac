// No combination of keys, checks, known failures and shards lets a gross bug pass plainly, and none
// makes a sound system fail.
//
// QUORATE_SYSTEMS chooses the systems, in the notation of --seeds: 100..199, or 60..60 for one.
#include <iostream>

#include "sim/harness/commands/cli.h"
#include "sim/program/system/system_keys.h"
#include "sim/program/tests/generated_system_fixture.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::generated_systems_test {

using Json = nlohmann::json;

constexpr std::uint64_t kSystemsPerChange = 12, kSystemsPerNight = 500;

class Sweeps : public Programs {
 public:
  Sweeps() {
    compile("saboteur", "tests/saboteur.c");
    make_root_for_host();
    write(".env", "UNUSED=made-up\n");
    write(
        "ping",
        "#!/bin/sh\n"
        "until echo read k | \"${0%/*}/saboteur\" client \"$1\" | grep -q ok; do sleep 1; done\n");
    REQUIRE(run("chmod +x ping") == 0);
  }

  void try_out(std::uint64_t seed) {
    const GeneratedSystem system(seed);
    INFO("to try this system alone: QUORATE_SYSTEMS=", seed, "..", seed);
    CAPTURE(system.buggy.dump());
    CAPTURE(system.scenario.dump());
    write("s.json", system.scenario.dump());
    REQUIRE(run("rm -rf known; mkdir known") == 0);
    if (system.has_known_failure && !mark_old_bug(system)) return;
    CHECK_MESSAGE(sweep(system, system.sound) == 0, out.substr(0, 3000), err);
    const int code = sweep(system, system.buggy);
    CHECK_MESSAGE(is_exposed(system, code), code, ' ', out.substr(0, 3000), err);
  }

 private:
  // False if the sweep misses that bug, which fails the test but not the later systems.
  bool mark_old_bug(const GeneratedSystem& system) {
    Json scenario = system.scenario;
    scenario["faults"] = {{{"at_ms", 10},
                           {"fault", "clock_step"},
                           {"node", system.store},
                           {"by_us", 50'000'000},
                           {"back", true}}};
    write("old.json", scenario.dump());
    write("system.json", system.sound.dump());
    const int code =
        run("$Q sweep old.json --system system.json --seeds 1 --jobs 1 --failures known");
    CHECK_MESSAGE(code == 1, out, err);
    if (code != 1) return false;
    REQUIRE(run(R"(sed -i 's/"known": false/"known": true/' known/*)") == 0);
    return true;
  }

  int sweep(const GeneratedSystem& system, const Json& file) {
    write("system.json", file.dump());
    const std::string options = std::string(" --system system.json --json --allow idle_node") +
                                (system.has_failed_removal ? " --allow failing_action" : "") +
                                (system.has_known_failure ? " --failures kept" : "");
    const std::string all = "$Q sweep s.json --seeds 4 --jobs 1" + options;
    REQUIRE(run("rm -rf kept results; cp -r known kept") == 0);
    if (!system.is_sharded) return run(all);
    for (const char* shard : {"1/2", "2/2"})
      if (const int code = run(all + " --results results --shard " + shard); code > 1) return code;
    return run("$Q merge results" + options);
  }

  // A bug that strikes before the first fault shows that the system does not work at all.
  bool is_exposed(const GeneratedSystem& system, int code) const {
    if (code == 1) return true;
    if (out.empty())
      return std::ranges::any_of(
          reading::Words{"even without faults", "in the warm-up", "during `init`", "never ready"},
          [this](std::string_view words) { return err.find(words) != err.npos; });
    return std::ranges::any_of(
        Json::parse(out).value("drills", Json::array()), [&](const Json& one) {
          return one.at("outcome") == "unnoticed" &&
                 (one.at("role").is_null() || one.at("role") == system.buggy_role);
        });
  }
};

TEST_CASE("generated systems: those of a night have every key of a system file" *
          doctest::test_suite("smoke")) {
  std::string all;
  for (std::uint64_t seed = 0; seed < kSystemsPerNight; ++seed)
    all += GeneratedSystem(seed).buggy.dump();
  // That image would need the test's programs, since clients have no `mounts`.
  for (const auto& field : system_keys().fields)
    if (field.key.key != "client_image")
      CHECK_MESSAGE(all.find('"' + std::string(field.key.key) + "\":") != all.npos, field.key.key);
}

TEST_CASE_FIXTURE(Sweeps, "generated systems: a sound one passes, and a gross bug is exposed") {
  const char* const chosen = std::getenv("QUORATE_SYSTEMS");
  const std::uint64_t count = is_thorough() ? kSystemsPerNight : kSystemsPerChange;
  const cli::SeedRange seeds =
      chosen != nullptr ? cli::parse_seeds(chosen)
                        : cli::SeedRange{first_test_seed(), first_test_seed() + count - 1};
  for (std::uint64_t seed = seeds.first; seed <= seeds.last; ++seed) {
    std::cout << "generated system " << seed << '\n' << std::flush;  // where to resume
    try_out(seed);
  }
}

}  // namespace quorate::sim::program::generated_systems_test
