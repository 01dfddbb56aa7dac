// Sweeps, `why` and `shrink` of programs: branches, runs without a verdict, and signals.
#include "sim/harness/fault/pinned.h"
#include "sim/harness/fault/shared_prefix.h"
#include "sim/harness/run/brancher.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/shorter.h"
#include "sim/program/program_kind.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/json/json_text.h"
#include "sim/support/workers/packing.h"

namespace quorate::sim::program::searches_test {

struct Compared {
  std::uint64_t copies = 0;
  std::uint64_t different = 0;  // from the run from the start
};

// Only every so many swarms are tried.
std::uint64_t stride() { return is_thorough() ? 1 : 5; }

using Orders = std::vector<std::pair<Scenario, Branch>>;

void make_lesson(Programs& programs) {
  programs.compile("lesson", "examples/lesson.c", "-O1");
  programs.copy_example("lesson.json");
  REQUIRE(programs.run("mv lesson.json system.json") == 0);
}

// A fork() does not copy shared memory by itself, and does copy what is in low memory for the
// moment.
void make_server_with_mapped_file(Programs& programs) {
  programs.make_server(R"(
    static long own;
    const int file = open("count", O_RDWR | O_CREAT, 0644);
    ftruncate(file, 8);
    long* const shared = mmap(0, 8, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);)",
                       R"(if (shared != MAP_FAILED) dprintf(1, "%ld %ld\n", ++*shared, ++own);
                          if (strstr(in, "GET")) answer = "-BUSY\r\n")",
                       R"(, "warm_up_ms": 1)");
  programs.compile("node", "node.c", "-no-pie");
}

// Makes the orders that `orders_for` gives for seeds of the swarms of a system, as branches and
// from their start.
Compared compare(void (*make_system)(Programs&),
                 const std::function<Orders(const NodeKind&, const Scenario&)>& orders_for) {
  Programs programs;
  make_system(programs);
  ProgramKind kind("quorate");
  kind.load(read_system(reading::parse_json(programs.text_of("system.json"), "system.json"),
                        "system.json", programs.path()),
            {});
  const std::vector<NamedScenario> swarms = kind.scenarios();
  const auto job = [&](std::uint64_t number) {
    const std::uint64_t nth = swarms.size() - 1 - number * stride();
    const NamedScenario& swarm = swarms[nth];
    Scenario whole = pinned(read_scenario(kind.format(), swarm.text, swarm.name), nth);
    whole.workload.writes = {20, 20};  // each is made dozens of times
    whole.workload.value_bytes = {1, 1};
    whole.workload.reads_percent = std::min<std::int64_t>(whole.workload.reads_percent, 40);
    const Orders orders = orders_for(kind, whole);
    std::vector<RunResult> results;
    {
      Brancher brancher(kind, 0);
      for (const auto& [scenario, branch] : orders)
        results.push_back(brancher.run({scenario, whole.seed, {.branch = branch}}));
    }
    Compared one;
    for (std::size_t i = 0; i < orders.size(); ++i) {
      const auto& [scenario, branch] = orders[i];
      RunOptions options;
      if (branch.later_seed) options.branch = branch;
      const RunResult plain = Runner(kind).run(scenario, whole.seed, options);
      one.copies += results[i].is_of_copy ? 1 : 0;
      if (plain.digest != results[i].digest || plain.faults != results[i].faults ||
          plain.has_failed() != results[i].has_failed() || plain.digest == 0)
        ++one.different;
    }
    return packed(one);
  };
  Compared all;
  const auto take = [&all](JobResult&& result) {
    REQUIRE_FALSE(result.death);
    all.copies += unpacked<Compared>(result.answer).copies;
    all.different += unpacked<Compared>(result.answer).different;
    return true;
  };
  run_in_workers((swarms.size() + stride() - 1) / stride(), job, take, worker_settings(kind, {}));
  return all;
}

TEST_CASE("searches: a branch of `why` has the digest of the run from the start") {
  auto* make_system = make_lesson;
  SUBCASE("the lesson") {}
  SUBCASE("fixed addresses and a mapped file") { make_system = make_server_with_mapped_file; }
  const Compared compared = compare(make_system, [](const NodeKind&, const Scenario& whole) {
    Orders orders;
    for (const std::int64_t ms : {0, 60, 250, 30})
      for (std::uint64_t later_seed = 0; later_seed < 3; ++later_seed) {
        Branch branch{Time() + milliseconds(ms), later_seed, {}};
        for (std::size_t fault = 0; fault < whole.faults.size(); ++fault)
          if (fault % 2 == later_seed) branch.spared.push_back(fault);
        orders.emplace_back(whole, branch);
      }
    return orders;
  });
  CHECK(compared.copies > 100 / stride());
  CHECK(compared.different == 0);
}

TEST_CASE("searches: a candidate of `shrink` has the digest of the run from the start") {
  const Compared compared = compare(make_lesson, [](const NodeKind& kind, const Scenario& whole) {
    Orders orders;
    for (const auto* changes : {&kSimplifications, &kShortenings})
      for (const Simplification& change : *changes) {
        int offered = 0;
        change.offer(kind, whole, [&](Scenario& candidate) {
          const Time after = shared_prefix_end(whole, candidate);
          if (after < Time() || after == Time::never()) return false;
          // The run itself comes first, so that the trunk is not the candidate's own.
          for (const Scenario* one : {&whole, &std::as_const(candidate)})
            orders.emplace_back(*one, Branch{after, {}, {}});
          return ++offered == 6;
        });
      }
    return orders;
  });
  CHECK(compared.copies > 100 / stride());
  CHECK(compared.different == 0);
}

TEST_CASE("searches: a run ends at the read that no order explains" *
          doctest::test_suite("smoke")) {
  Programs programs;
  programs.make_server("", R"(if (strstr(in, "GET")) answer = "$5\r\nwrong\r\n")");
  programs.write("s.json", R"({"about": "Many requests.", "network": {"split_percent": 0},
      "workload": {"writes": 500, "reads_percent": 50, "think_us": 10000}})");
  CHECK(programs.run("$Q replay s.json --system system.json --trace") == 1);
  CHECK(programs.says("always_linearizable"));
  CHECK(std::ranges::count(programs.out, '\n') < 150);
}

// Its second start asks for io_uring and gives up, which has no verdict until a write is confirmed.
void make_node_that_needs_more(Programs& programs) {
  programs.make_server(R"(
    if (access("began", F_OK) == 0) return puts("needs more"), syscall(425, 8, 0) < 0;
    creat("began", 0644);
    usleep(20000);)",
                       "");
  programs.write_scenario(
      R"({"at_ms": 5, "fault": "crash", "kills": true, "node": "node-1", "restart_after_ms": 1})");
}

TEST_CASE("searches: a run without a verdict is named by a sweep, and has its trace") {
  Programs programs;
  programs.has_details = true;
  make_node_that_needs_more(programs);
  CHECK(programs.run("$Q sweep s.json calm --system system.json --seeds 3") == 4);
  CHECK(programs.says("3 runs without a verdict"));
  CHECK(programs.says("replay s.json --seed 2 --system system.json --trace"));
  CHECK(programs.says("6 runs of 2 scenarios"));
  CHECK(programs.run("$Q replay s.json --seed 2 --system system.json --trace") == 4);
  CHECK(programs.says("node| needs more"));
  CHECK(programs.says("io_uring_setup"));
  for (const std::string command : {"why", "shrink"})
    CHECK(programs.run("$Q " + command + " s.json --system system.json") == 4);
}

TEST_CASE("searches: two signals end a sweep in an endless run, with its report") {
  Programs programs;
  programs.has_details = true;
  std::string scenario = "calm";
  const std::string endless = "for (;; getppid()) for (volatile int n = 0; n < 9999999; ++n);";
  SUBCASE("in the trial run") { programs.make_server(endless, ""); }
  SUBCASE("in a later run") {
    programs.make_server(R"(if (open("began", O_CREAT | O_EXCL, 0644) < 0))" + endless, "");
    programs.write_scenario(
        R"({"at_ms": 5, "fault": "crash", "kills": true, "node": "node-1",
            "restart_after_ms": 1})");
    scenario = "s.json";
  }
  // It waits until SIGTERM is caught.
  const std::string signals = R"sh( & B=$!
      while grep -q 'SigCgt:.*[0-38-b]...$' /proc/$B/status; do sleep 0.05; done
      sleep 0.3; kill -TERM $B; kill -TERM $B; wait $B)sh";
  CHECK(programs.run("$Q sweep --system system.json " + scenario + signals) == 130);
  CHECK(programs.says("interrupted"));
  CHECK(programs.says("the result so far"));
}

}  // namespace quorate::sim::program::searches_test
