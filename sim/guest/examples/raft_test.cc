// The example in raft/, and its bugs.
#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/harness/commands/shell_fixture.h"
#include "sim/harness/explain/headline_fixture.h"

namespace raft_test {

// For each bug, the first seed of the default sweep that finds it, or null.
constexpr const char* kSeeds = QUORATE_SOURCE_ROOT "/sim/guest/examples/raft/seeds.json";

struct Raft : Shell {
  Raft() {
    const auto sim = std::filesystem::path(QUORATE_BINARY).parent_path().parent_path();
    std::filesystem::create_symlink(sim / "guest/examples/example_raft", path() / "raft");
  }
  nlohmann::json json(const std::string& arguments) {
    run("./raft " + arguments + " --json");
    return nlohmann::json::parse(out);
  }
  void write_seeds() {
    nlohmann::json seeds;
    for (const nlohmann::json& bug : json("mistakes --find --max-seeds 20000"))
      seeds[std::string(bug["name"])] = bug["seed"];
    std::ofstream(kSeeds) << seeds.dump(2) << '\n';
  }
};

TEST_CASE("raft: the sound replica passes, and its runs reach all of its features") {
  CHECK(Raft().run("./raft sweep --seeds 150 --need-probes") == 0);
}

TEST_CASE("raft: the benchmark counts the same work in any number of jobs" * Needs{"python3"}) {
  Raft raft;
  const std::string benchmark = "'" QUORATE_SOURCE_ROOT
                                "/sim/swarms/benchmark' library raft reads_unconfirmed "
                                "refuses_compacted_previous --starts 2 ";
  REQUIRE_MESSAGE(raft.run(benchmark + "--work 5e4 --out one.json") == 0, raft.err);
  const nlohmann::json finds = nlohmann::json::parse(raft.text_of("one.json")).at("finds");
  CHECK(finds.at("reads_unconfirmed").at(0) > 0);
  CHECK(finds.at("reads_unconfirmed").at(0) != finds.at("reads_unconfirmed").at(1));
  CHECK(finds.at("refuses_compacted_previous").dump() == "[null,null]");
  CHECK(raft.run(benchmark + "--work 5e4 --jobs 2 --baseline one.json --out two.json") == 0);
  CHECK(raft.text_of("two.json") == raft.text_of("one.json"));
  CHECK(raft.run(benchmark + "--work 6e4 --baseline one.json") == 2);
}

TEST_CASE("raft: the benchmark times three builds, and ends a sweep whose time is spent" *
          Needs{"python3"}) {
  Raft raft;
  raft.write("finds", "#!/bin/sh\n[ $1 = sweep ] || exec ./raft $*\nexit 1\n");
  raft.write("misses", "#!/bin/sh\n[ $1 = sweep ] || exec ./raft $*\nwhile :; do :; done & wait\n");
  const int code =
      raft.run("chmod +x finds misses && '" QUORATE_SOURCE_ROOT
               "/sim/swarms/benchmark' library finds reads_unconfirmed "
               "--beside misses --beside finds --seconds 1 --starts 1 --out both.json");
  REQUIRE_MESSAGE(code == 0, raft.err);
  const nlohmann::json both = nlohmann::json::parse(raft.text_of("both.json"));
  CHECK(both.at("finds").at("reads_unconfirmed").at(0).is_number());
  CHECK(both.at("beside").at("reads_unconfirmed").dump() == "[null]");
  const nlohmann::json& builds = both.at("builds");
  CHECK(builds.at(1).at("cpu_ms") == 1000);
  CHECK(builds.at(1).at("peak_bytes") > 0);
  CHECK(builds.at(2).at("finds").at("reads_unconfirmed").at(0).is_number());
}

TEST_CASE("raft: 19 of 20 bugs are found, each with its known seed") {
  Raft raft;
  if (std::getenv("QUORATE_WRITE_PAGES") != nullptr) raft.write_seeds();
  const nlohmann::json seeds = nlohmann::json::parse(raft.text_of(kSeeds));
  const nlohmann::json bugs = raft.json("mistakes");
  std::size_t missed = 0;
  for (const nlohmann::json& bug : bugs) {
    const std::string name = bug["name"];
    INFO(name, ": if runs have changed on purpose, run this test with QUORATE_WRITE_PAGES=1");
    REQUIRE(seeds.contains(name));
    if (seeds[name].is_null())
      ++missed;
    else
      CHECK(raft.run("./raft mistakes --find --jobs 1 --max-seeds 1 --only " + name +
                     " --first-seed " + seeds[name].dump()) == 0);
  }
  CHECK(bugs.size() >= 40);
  CHECK(missed <= bugs.size() / 20);
}

TEST_CASE("raft: one client waits for two leaders, and then finds a stale read at once") {
  Raft raft;
  const std::string clients = R"({"about": "Two clients.", "workload": {"clients": 2, "writes": 2,
      "reads_percent": 1, "think_us": 900000, "tests_old_leader_percent": 100})";
  raft.write("calm.json", clients + "}");
  raft.write("cut.json", clients + R"(,
      "faults": [{"fault": "partition", "node": "leader", "at_ms": 500, "for_ms": 600}]})");
  CHECK(raft.run("./raft replay calm.json --trace") == 0);
  CHECK(raft.out.find("client-1: asks") != std::string::npos);
  CHECK(raft.out.find("client-2: asks") == std::string::npos);
  CHECK(raft.json("sweep cut.json --seeds 10 --keep-going")["violations"] == 0);
  CHECK(raft.json(
            "sweep cut.json --seeds 10 --keep-going --mistake reads_unconfirmed")["violations"] >=
        8);
}

TEST_CASE("raft: a fault can wait for a probe, unless that has become common") {
  Raft raft;
  const auto strikes_from = [&raft](const std::string& ms) {
    raft.write("probe.json", R"({"about": "Each read is a probe.",
        "workload": {"writes": 100, "reads_percent": 100, "think_us": 10000},
        "faults": [{"fault": "pause", "node": "actor", "for_ms": 5,
                    "after": {"did": "probe", "from_ms": )" +
                                 ms + R"(}}], "sometimes_percent": 0})");
    REQUIRE(raft.run("./raft replay probe.json --trace") == 0);
    return raft.out.find("FAULT") != std::string::npos;
  };
  CHECK(strikes_from("0"));
  CHECK_FALSE(strikes_from("800"));
}

TEST_CASE("raft: a write that is confirmed too early is stranded, and no other") {
  Raft raft;
  raft.write("strand.json", R"({"about": "No other fault.", "disk": {"sync": 5000},
      "faults": [{"fault": "strand", "at_ms": 0, "for_ms": 500}]})");
  CHECK(raft.json(
            "sweep strand.json --seeds 10 --keep-going --mistake acks_before_sync")["violations"] >=
        8);
  CHECK(raft.run("./raft replay strand.json --trace --mistake acks_before_sync") == 1);
  CHECK(raft.out.find(", but it is durable only on node-") != std::string::npos);
  CHECK(raft.json("replay strand.json")["never_struck"].size() == 1);
}

TEST_CASE("raft: a seesaw finds a vote that its voter forgets") {
  Raft raft;
  raft.write("seesaw.json", R"({"about": "No other fault.", "disk": {"sync": 10000},
      "faults": [{"fault": "seesaw", "at_ms": 0, "node": "node-1", "for_ms": 3000,
                  "by_us": 300000}]})");
  CHECK(raft.run("./raft sweep seesaw.json --seeds 100") == 0);
  CHECK(raft.run("./raft sweep seesaw.json --seeds 100 --mistake votes_before_sync") == 1);
}

TEST_CASE("raft: a frozen candidate gets a second vote") {
  Raft raft;
  raft.write("freeze.json", R"({"about": "No other fault.", "workload": {"writes": 1}, "faults": [
      {"fault": "freeze", "node": "actor", "after": {"did": "candidacy"}, "for_ms": 800}]})");
  const std::string sweep = "sweep freeze.json --seeds 100 --keep-going";
  CHECK(raft.json(sweep)["violations"] == 0);
  CHECK(raft.json(sweep + " --mistake misses_vote_for_first_node")["violations"] >= 10);
}

TEST_CASE("raft: a leader that is cut off from its rival still serves reads, and gets actions") {
  Raft raft;
  raft.write("rival.json", R"({"about": "A transfer.", "sometimes_percent": 0,
      "workload": {"clients": 2, "writes": 1, "reads_percent": 1, "tests_old_leader_percent": 100},
      "faults": [
      {"fault": "action", "name": "transfer", "node": "leader", "at_ms": 500},
      {"fault": "action", "name": "snapshot", "node": "leader", "at_ms": 550}],
      "random_faults": {"window_ms": 450, "bunched_percent": 100, "partition":
          {"chance_percent": 100, "for_ms": 100, "after": ["candidacy"]}}})");
  const std::string sweep = "sweep rival.json --seeds 20 --keep-going";
  CHECK(raft.json(sweep)["violations"] == 0);
  CHECK(raft.json(sweep + " --mistake lease_during_transfer")["violations"] >= 10);
  CHECK(raft.run("./raft replay rival.json --trace >trace") == 0);
  CHECK(raft.run("grep 'tells node-. and node-.: snap' trace") == 0);
}

TEST_CASE("raft: a variation that is alone turns the others off") {
  Raft raft;
  raft.write("two.json", R"({"about": "Three variations.", "variations": [
      {"name": "usual", "chance_percent": 100},
      {"name": "first", "chance_percent": 100, "alone": true},
      {"name": "second", "chance_percent": 100, "alone": true}]})");
  CHECK(raft.json("replay two.json")["variations"] == nlohmann::json::array({"first"}));
}

TEST_CASE("raft: a leader that a disk error halts while it removes itself comes back") {
  Raft raft;
  raft.write("halt.json", R"({"about": "Its removal is not yet committed.", "cluster": {"nodes": 2},
      "workload": {"writes": 1}, "sometimes_percent": 0, "faults": [
      {"fault": "black_hole", "node": "leader", "at_ms": 600, "for_ms": 100},
      {"fault": "fail_sync", "node": "leader", "at_ms": 601, "restart_after_ms": 200},
      {"fault": "action", "name": "remove", "node": "leader", "subject": "leader",
       "at_ms": 602}]})");
  CHECK(raft.run("./raft replay halt.json --trace") == 0);
  std::size_t starts = 0;
  for (std::size_t at = 0; (at = raft.out.find(": starts\n", at)) != std::string::npos; ++at)
    ++starts;
  CHECK(starts == 3);
}

TEST_CASE("raft: a crashed node restarts while a voter may not know of its removal") {
  Raft raft;
  raft.write("gone.json", R"({"about": "Only the leader knows.", "cluster": {"nodes": 2},
      "workload": {"writes": 1}, "faults": [
      {"fault": "action", "name": "transfer", "node": "node-1", "subject": "node-2", "at_ms": 400},
      {"fault": "crash", "node": "node-1", "at_ms": 600, "restart_after_ms": 100},
      {"fault": "action", "name": "remove", "node": "node-2", "subject": "node-2", "at_ms": 601},
      {"fault": "crash", "node": "node-2", "at_ms": 650}]})");
  CHECK(raft.run("./raft replay gone.json --trace") == 0);
  CHECK(raft.out.find("node-2 loses power, back in 1000 ms") != std::string::npos);
}

TEST_CASE("raft: a crashed voter restarts while a promotion may have been abandoned") {
  Raft raft;
  raft.write("add.json", R"({"about": "A learner.", "cluster": {"nodes": 4, "spares": 1},
      "workload": {"writes": 1}, "faults": [
      {"fault": "action", "name": "add", "node": "leader", "subject": "node-4", "at_ms": 500},
      {"fault": "crash", "node": "node-2", "at_ms": 600}]})");
  CHECK(raft.run("./raft replay add.json --trace") == 0);
  CHECK(raft.out.find("node-2 loses power, back in 1000 ms") != std::string::npos);
}

TEST_CASE("raft: a search names a command that fails with the mistake, and passes without it") {
  Raft raft;
  const nlohmann::json found = raft.json("mistakes --find --only snapshot_one_too_late").at(0);
  CHECK(found["check"] == "always_alive");
  const std::string repro = found["repro"];
  CHECK(raft.run(repro) == 1);
  CHECK(raft.run(repro.substr(0, repro.find(" --mistake"))) == 0);
}

TEST_CASE("raft: an unknown mistake is refused, with the name that is like it") {
  Raft raft;
  CHECK(raft.run("./raft sweep --mistake lease_from_acks") == 2);
  CHECK(raft.err.find("did you mean \"lease_from_ack\"?") != std::string::npos);
}

TEST_CASE_FIXTURE(Raft, "raft: each event of a headline has a row, for each planted bug") {
  int events = 0;
  const nlohmann::json seeds = nlohmann::json::parse(std::ifstream(kSeeds));
  for (const auto& [bug, seed] : seeds.items())
    if (seed.is_number() &&
        run("./raft replay union_swarm --seed " + seed.dump() + " --mistake " + bug) == 1)
      events += check_rows_of_headline(out);
  CHECK(events > 10);
}

}  // namespace raft_test
