// The examples show what sim/docs/reference/recipes.md says of them.
#include <array>
#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

namespace {

// Stale reads and races between requests show in most runs of this.
constexpr const char* kCrowd = R"({"about": "Four clients share a key, and one node is far away.",
    "workload": {"clients": 4, "keys": 1, "writes": 40, "value_bytes": 1, "think_us": 5000,
                 "reads_percent": 60},
    "faults": [{"at_ms": 0, "for_ms": 500, "fault": "delay", "by_us": 10000, "node": "node-3"},
               {"at_ms": 0, "for_ms": 500, "fault": "delay", "by_us": 10000, "node": "node-1",
                "peer": "node-3"},
               {"at_ms": 0, "for_ms": 500, "fault": "delay", "by_us": 10000, "node": "node-2",
                "peer": "node-3"}]})";

constexpr const char* kPowerCut =
    R"({"at_ms": 30, "fault": "power_cut", "for_ms": 100, "node": "node-1"})";

struct Example {
  std::string needs;  // programs, with blanks between them
  std::string source, system, build;
  std::string mistake = {}, found_in = {}, found_by = {};
};

// The system's own programs go before a version manager's scripts, such as pyenv's python3.
constexpr const char* kPath = "export PATH=/usr/bin:/usr/sbin:$PATH; ";

constexpr const char* kGallery =
    "'" QUORATE_SOURCE_ROOT "/sim/program/gallery/run' --quorate $Q --work . ";

// Copies and builds it. False: the test is skipped.
bool prepare(Programs& programs, const Example& example) {
  if (programs.run(kPath + ("for name in " + example.needs) +
                   "; do command -v $name || exit; done") != 0) {
    MESSAGE("skipped: one of these is not installed: ", example.needs);
    return false;
  }
  programs.copy_example(example.source);
  programs.copy_example(example.system);
  REQUIRE_MESSAGE(programs.run(kPath + example.build) == 0, programs.err);
  return true;
}

// Sweeps a short scenario with those faults, after `edit` of sed on the system file.
int sweep_briefly(Programs& programs, const std::string& system, const std::string& edit,
                  const std::string& faults = "") {
  programs.write("brief.json", R"({"about": "A test.", "recover_within_ms": 100000,
      "workload": {"clients": 8, "writes": 20, "think_us": 2000}, "faults": [)" +
                                   faults + "]}");
  return programs.run(kPath + ("sed '" + edit + "' " + system) +
                      " >edited.json && $Q sweep brief.json edited.json --seeds 2 --jobs 1");
}

void check_example(const Example& example) {
  Programs programs;
  if (!prepare(programs, example)) return;
  const std::string path = kPath;
  programs.write("crowd.json", kCrowd);

  const auto digest = [&](const std::string& options) {
    const int code = programs.run(path + "$Q sweep --seeds 1 --json " + example.system + options);
    REQUIRE_MESSAGE(code == 0, programs.out, programs.err);
    return nlohmann::json::parse(programs.out).at("digest").get<std::string>();
  };
  if (is_thorough()) {
    const std::string swarms = " crashes partitions union_swarm --jobs ";
    CHECK(digest(swarms + '1') == digest(swarms + '2'));
  } else {
    REQUIRE(programs.run(R"(sed -i 's/"run"/"max_value_bytes": 16, "max_writes": 40, &/' )" +
                         example.system) == 0);
    CHECK(digest(" --jobs 1 " + example.found_in).size() == 16);  // a sweep repeats its first run
  }

  CHECK(programs.run(path + "sed 's/{addresses}/& " + example.mistake + "/' " + example.system +
                     " >wrong.json && $Q sweep --system wrong.json --seeds 100 --jobs 1 " +
                     example.found_in) == 1);
  CHECK(programs.says(example.found_by));
}

}  // namespace

TEST_CASE("examples: the lesson's solution passes, and a sweep finds each of its mistakes" *
          doctest::test_suite("smoke")) {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c", "-O1");
  programs.copy_example("lesson.json");
  const int seeds = is_thorough() ? 30 : 3;
  CHECK(programs.run("$Q sweep --system lesson.json --seeds " + std::to_string(seeds)) == 0);
  CHECK(programs.says(" runs of 23 scenarios, no violation in lesson.json\n"));
  for (const auto& [mistake, scenario, check] :
       {std::array<const char*, 3>{"hasty", "leader_gone", "always_keeps_writes"},
        {"counts_crc", "leader_gone", "eventually_serves"},
        {"no_reship", "damaged_bytes", "eventually_serves"},
        {"restarts", "partitions", "always_answers_in_time"}}) {
    CHECK(programs.run("sed 's/lesson leader/& " + std::string(mistake) +
                       "/' lesson.json >wrong.json && $Q sweep --system wrong.json " + scenario) ==
          1);
    CHECK(programs.says(check));
  }
}

TEST_CASE("examples: libraft survives neither a crash in its bootstrap nor one in a truncation") {
  Programs programs;
  if (programs.run("test -f /usr/include/raft/uv.h && test -f /usr/include/uv.h") != 0) {
    MESSAGE("skipped: libraft-dev or libuv1-dev is not installed");
    return;
  }
  programs.compile("libraft", "examples/libraft.c", "-lraft -luv");
  programs.copy_example("libraft.json");
  REQUIRE(programs.run("sed 's/{addresses}/& careful/' libraft.json >careful.json") == 0);
  // The library has rarer bugs, too, which any seed may meet.
  for (const auto& [scenario, sentence] : {std::pair{"early_crashes", "succeeds for"},
                                           {"crashes_in_repairs", "unexpected closed segment"}}) {
    const std::string sweep =
        "$Q sweep --keep-going --jobs 1 " + std::string(scenario) + " --seeds ";
    std::string seeds;
    int first = 0;
    do {
      seeds = std::to_string(first) + ".." + std::to_string(first + 4);
      programs.run(sweep + seeds + " libraft.json");
    } while (programs.out.find(sentence) == std::string::npos && (first += 5) < 150);
    CHECK(programs.says(sentence));
    CHECK(programs.run(sweep + (is_thorough() ? "150" : seeds) + " careful.json") <= 1);
    CHECK(programs.out.find(sentence) == std::string::npos);
  }
}

TEST_CASE(
    "examples: with appendfsync everysec, a power cut loses a write that Redis has confirmed") {
  Programs programs;
  if (programs.run("command -v redis-server && test -x /usr/bin/python3") != 0) {
    MESSAGE("skipped: redis-server or python3 is not installed");
    return;
  }
  programs.copy_example("redis.json");
  programs.copy_example("redis_client.py");
  programs.write("cut.json", R"({"about": "A power cut.", "recover_within_ms": 60000,
      "workload": {"writes": 10, "think_us": 100000},
      "faults": [{"at_ms": 550, "fault": "power_cut", "node": "node-1", "for_ms": 100}]})");
  CHECK(programs.run("sed 's/appendfsync always/appendfsync everysec/' redis.json >hasty.json && "
                     "PATH=/usr/bin $Q sweep --system hasty.json cut.json --seeds 20") == 1);
  CHECK(programs.says("always_keeps_writes"));
}

TEST_CASE("examples: etcd and its client in Go pass, but not with serializable reads") {
  check_example({.needs = "etcd go",
                 .source = "etcd_client.go",
                 .system = "etcd.json",
                 .build = "GOCACHE=$PWD/cache go build etcd_client.go",
                 .mistake = "serializable",
                 .found_in = "crowd.json",
                 .found_by = "always_linearizable"});
}

TEST_CASE("examples: the chain in Java passes, but not without the sync of its folder") {
  check_example({.needs = "java javac jar",
                 .source = "Chain.java",
                 .system = "chain.json",
                 .build = "javac -d classes Chain.java && jar cfe chain.jar Chain -C classes .",
                 .mistake = "no_folder_sync",
                 .found_in = "power_cuts",
                 .found_by = "always_keeps_writes"});
}

TEST_CASE("examples: the register in Python passes, but not with local reads") {
  check_example({.needs = "python3",
                 .source = "majority.py",
                 .system = "majority.json",
                 .build = "true",
                 .mistake = "local_reads",
                 .found_in = "crowd.json",
                 .found_by = "always_linearizable"});
}

TEST_CASE("examples: Paxos in Node.js passes, but not if it breaks its promises") {
  check_example({.needs = "node",
                 .source = "paxos.js",
                 .system = "paxos.json",
                 .build = "true",
                 .mistake = "breaks_promises",
                 .found_in = "crowd.json",
                 .found_by = "always_linearizable"});
}

TEST_CASE("gallery: its page has each entry") {
  Programs programs;
  CHECK(programs.run_filtered(
            kPath + std::string(kGallery) + "--list",
            "while read -r name rest; do grep -c \"^| .$name. \" '" QUORATE_SOURCE_ROOT
            "/sim/docs/project/gallery.md'; done | sort -u") == 0);
  CHECK(programs.out == "1\n");
}

TEST_CASE("gallery: a script compares each answer that its report calls contradictory") {
  Programs programs;
  programs.write("check.sh", R"sh(for script in "$1"/*/*.repro.sh; do
        sed -n '/^These answers contra/,/^[A-Z#]/s/.* asks "\(.*\)", and gets "\(.*\)"$/\2 \1/p' \
          "${script%.repro.sh}.txt" | while read -r step; do
          tr -d "'" <"$script" | grep -qF "seen $step" && echo found || echo "$script lacks $step"
        done
      done | sort -u)sh");
  CHECK(programs.run("sh check.sh '" QUORATE_SOURCE_ROOT "/sim/program/gallery'") == 0);
  CHECK(programs.out == "found\n");
}

TEST_CASE("examples: etcd's watches show one log, also after a power cut") {
  Programs programs;
  if (!prepare(programs, {.needs = "etcd go",
                          .source = "etcd_log_client.go",
                          .system = "etcd_log.json",
                          .build = "GOCACHE=$PWD/cache go build etcd_log_client.go"}))
    return;
  CHECK(sweep_briefly(programs, "etcd_log.json", "", kPowerCut) == 0);
}

TEST_CASE("examples: the shop charges each order once, unless its worker has the mistake") {
  Programs programs;
  programs.has_details = true;
  if (!prepare(programs,
               {.needs = "python3 redis-server redis-cli /usr/lib/postgresql/15/bin/postgres",
                .source = "shop.py",
                .system = "shop.json",
                .build = "true"}))
    return;
  programs.write("s.json", R"({"about": "The workers die while they send the first receipts.",
      "recover_within_ms": 30000, "faults": [{"fault": "power_cut", "node": "worker", "for_ms": 100,
        "after": {"node": "api", "did": "reply", "wait_us": 25000}}]})");
  const std::string test =
      kPath + std::string(is_thorough() ? "$Q sweep --seeds 25 " : "$Q replay s.json ");
  CHECK_MESSAGE(programs.run(test + "shop.json") == 0, programs.out, programs.err);
  programs.run("sed 's/py worker/& charges_twice/' shop.json >mistaken.json");
  CHECK(programs.run(test + "mistaken.json") == 1);
  CHECK(programs.says("`finally` fails: order-"));
  const std::size_t at = programs.out.find("fails: order-") + 7;
  const std::string charge =
      "charged " + programs.out.substr(at, programs.out.find(' ', at) - at) + '\n';
  CHECK(programs.out.find(charge) < programs.out.rfind(charge));
}

TEST_CASE("examples: gdb stops in the lesson's own code, with its lines" * Needs{"gdb"}) {
  Programs programs;
  programs.compile("lesson", "examples/lesson.c", "-g");
  programs.copy_example("lesson.json");
  programs.run(
      "run=\"$Q replay calm --system lesson.json\"; "
      "event=$($run --trace --show all --numbers | grep -m1 'node-1: receives from client' | "
      "cut -c2-7); echo 'bt 1' | $run --gdb --event $event");
  CHECK(programs.says("The turn of node-1"));
  CHECK(programs.out.find("lesson.c:", programs.out.find("(gdb) #0")) != std::string::npos);
}
