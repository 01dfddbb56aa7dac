// From a failure to its cause: the story, the narrowed trace, `why`, short runs and pages.
#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/harness/commands/shell_fixture.h"

namespace explain_test {
namespace {

using nlohmann::json;

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// Only the second fault matters: it damages a record that the mistake then counts.
constexpr const char* kTwoFaults = R"({"about": "x",
  "workload": {"writes": 40, "think_us": 10000},
  "faults": [{"fault": "slow_disk", "at_ms": 50, "node": "leader", "for_ms": 20, "by_us": 100},
             {"fault": "corrupt", "at_ms": 300, "node": "leader", "peer": "follower-1"}]})";

}  // namespace

TEST_CASE("story: it has the faults and the last turn, and at most 30 lines with the nodes") {
  Shell shell;
  shell.write("a.json", kTwoFaults);
  REQUIRE(shell.run("$Q replay a.json --mistake counts_crc_failure --json") == 1);
  const json violation = json::parse(shell.out)["violations"][0];
  const std::string story = violation["last_lines"].dump();
  CHECK(has(story, "50.000 ms  FAULT: syncs of leader"));
  CHECK(has(story, "300.000 ms  FAULT: a byte"));
  CHECK(has(story, "status=CRC_FAILURE"));
  CHECK(violation["standings"].size() == 3);
  CHECK(violation["last_lines"].size() + violation["standings"].size() <= 30);
}

TEST_CASE("trace: it is narrowed to nodes, kinds and a window") {
  Shell shell;
  REQUIRE(shell.run("$Q replay five_records --json --trace --who follower-2 --show disks,messages "
                    "--from 20ms --to 0.03s") == 0);
  const std::vector<std::string> trace = json::parse(shell.out)["trace"];
  REQUIRE(trace.size() == 4);
  CHECK(has(trace[0], "follower-2: receives from leader: LSN=2"));
  CHECK(has(trace[1], "follower-2: appends "));
  CHECK(has(trace[2], "follower-2: has synced"));
  CHECK(has(trace[3], "follower-2: sends to leader: ack LSN=2"));
}

TEST_CASE("trace: a filter that means nothing is refused with its cause") {
  Shell shell;
  const std::pair<std::string, std::string> cases[] = {
      {"--trace --who node-9", "no \"node-9\", but leader, follower-1, follower-2, client-1"},
      {"--trace --show sends", "--show"},
      {"--trace --from 12", "\"12\" is not a time of the run"},
      {"--trace --to 1.2345ms", "is not a time of the run"},
      {"--trace --from 99999999999999999999s", "is not a time of the run"},
      {"--trace --from 2s --to 1s", "--from is later than --to"},
      {"--from 1s", "add one of them"},
      {"--page -", "a browser needs a file"},
      {"--gdb", "say with --event where to stop"},
      {"--gdb --event 99999", "no node has a turn for event 99999"}};
  for (const auto& one : cases) {
    CAPTURE(one.first);
    CHECK(shell.run("$Q replay five_records " + one.first) == 2);
    CHECK(has(shell.err, one.second));
  }
}

TEST_CASE("why: the chance jumps at the fault that is needed, with any number of jobs") {
  Shell shell;
  shell.write("a.json", kTwoFaults);
  const std::string why = "$Q why a.json --mistake counts_crc_failure --runs 16 --json --jobs ";
  REQUIRE(shell.run(why + "1") == 0);
  const json found = json::parse(shell.out)["why"];
  REQUIRE(found["faults"].size() == 2);
  CHECK(found["faults"][0]["needed"] == false);
  CHECK(found["faults"][1]["needed"] == true);
  CHECK(found["faults"][1]["failed_without"] == 0);
  for (const json& chance : found["chances"]) {
    CHECK((chance["failed"] == 16) == (chance["at_us"] >= 300'000));
    CHECK(chance["sudden"] == (chance["at_us"] == 300'000));
  }
  REQUIRE(shell.run(why + "2") == 0);
  CHECK(json::parse(shell.out)["why"] == found);
  CHECK(shell.run("$Q why a.json") == 2);
  CHECK(has(shell.err, "nothing to explain"));
}

TEST_CASE("why: it says so if the run also fails without all of its faults") {
  Shell shell;
  shell.write("a.json", R"({"about": "x", "workload": {"writes": 5}, "faults": [
      {"fault": "slow_disk", "at_ms": 0, "node": "follower-1", "for_ms": 20, "by_us": 100},
      {"fault": "slow_disk", "at_ms": 0, "node": "follower-2", "for_ms": 20, "by_us": 100}]})");
  REQUIRE(shell.run("$Q why a.json --mistake ok_before_quorum --runs 8 --jobs 1") == 0);
  CHECK(has(shell.out, "\nIt needs no fault: it also fails without all of them.\n"));
  CHECK(!has(shell.out, "replace"));
}

TEST_CASE("shrink: a fault late in a long run comes early in a short one") {
  Shell shell;
  shell.write("a.json", kTwoFaults);
  REQUIRE(shell.run("$Q replay a.json --mistake counts_crc_failure --json") == 1);
  const int before = json::parse(shell.out)["happenings"];
  REQUIRE(shell.run("$Q shrink a.json --mistake counts_crc_failure >b.json") == 0);
  const std::string told = shell.err;
  REQUIRE(shell.run("$Q replay b.json --mistake counts_crc_failure --json") == 1);
  const int after = json::parse(shell.out)["happenings"];
  CHECK(after * 5 < before);
  CHECK(has(told, "; " + std::to_string(after) + " events ("));
}

TEST_CASE("pages: a sweep writes one for each failure, and for one that is kept") {
  Shell shell;
  for (const std::string folder : {"new", "kept"}) {
    CHECK(shell.run("$Q sweep five_records --seeds 1 --mistake ok_before_quorum --failures f "
                    "--pages " +
                    folder) == 1);
    CHECK(has(shell.out, folder + "/always_ok_is_on_quorum"));
    CHECK(shell.run("grep -l 'was answered OK when no follower' " + folder + "/always*.html") == 0);
    CHECK(std::ranges::count(shell.out, '\n') == 1);
    CHECK(has(shell.text_of(folder + "/index.html"), "href=\"./always_ok_is_on_quorum"));
  }
}

TEST_CASE("pages: a sweep that can't start leaves no index of an earlier one") {
  Shell shell;
  CHECK(shell.run("$Q sweep five_records --seeds 1 --pages p") == 0);
  CHECK(has(shell.text_of("p/index.html"), "<title>passed: 1 run"));
  CHECK(shell.run("$Q sweep missing.json --pages p") == 2);
  CHECK(shell.run("test -e p/index.html") == 1);
}

TEST_CASE("gdb: it stops in the store, also at the end of a turn that gathers" * Needs{"gdb"}) {
  Shell shell;
  shell.run(
      "echo bt | $Q $($Q sweep union_swarm --mistake follower_reads_at_once | "
      "sed -n 's/^replay .*quorate //p') --gdb");
  CHECK_MESSAGE(has(shell.out, "(gdb) #0"), shell.err);
}

}  // namespace explain_test
