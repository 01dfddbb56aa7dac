// The short story of a sweep's failure, and the name of its shrunk run.
#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "sim/harness/commands/shell_fixture.h"
#include "sim/harness/explain/headline_fixture.h"

namespace short_story_test {

using nlohmann::json;

bool has(const std::string& text, const std::string& part) { return text.find(part) != text.npos; }

// Only the second fault matters.
constexpr const char* kTwoFaults = R"({"about": "x", "workload": {"writes": 40, "think_us": 10000},
  "faults": [{"fault": "slow_disk", "at_ms": 50, "node": "leader", "for_ms": 20, "by_us": 100},
             {"fault": "corrupt", "at_ms": 300, "node": "leader", "peer": "follower-1"}]})";

TEST_CASE("short story: a sweep tells of the shrunk run, and its command repeats that run") {
  Shell shell;
  shell.write("a.json", kTwoFaults);
  const auto first_failure = [&](const std::string& options) {
    REQUIRE(shell.run("$Q sweep a.json --mistake counts_crc_failure --json " + options) == 1);
    return json::parse(shell.out).at("failures").at(0).at("first");
  };
  json shrunk = first_failure("--jobs 1"), whole = first_failure("--no-shrink");
  CHECK(first_failure("--jobs 2") == shrunk);
  CHECK(first_failure("--details") == whole);
  const json story = shrunk.at("short_story");
  CHECK(story.at("shrunk_to") == "2 writes and 1 fault");
  CHECK(story.at("rows").size() <= 16);
  CHECK(has(story.at("rows").dump(), "status=CRC_FAILURE"));
  CHECK_FALSE(whole.at("short_story").contains("shrunk_to"));
  CHECK(has(shrunk.at("shrink"), story.at("scenario")));
  for (const char* const key : {"short_story", "shrink"})
    CHECK(shrunk.erase(key) == whole.erase(key));
  CHECK(shrunk == whole);

  const std::string command = story.at("replay");
  REQUIRE(shell.run("$Q" + command.substr(command.find(' ')) + " --json") == 1);
  const json again = json::parse(shell.out).at("short_story");
  CHECK(again.at("rows") == story.at("rows"));
  CHECK(again.at("replay") == command);
  shell.run("ls -A");
  CHECK(shell.out == "a.json\nerr\nout\n");

  first_failure("--seeds 1 --results results");
  REQUIRE(shell.run("$Q merge results --json") == 1);
  CHECK(json::parse(shell.out).at("failures").at(0).at("first").at("short_story") == story);

  CHECK(shell.run("sed -i s/300/301/ a.json; $Q" + command.substr(command.find(' '))) == 2);
  CHECK(has(shell.err, "can't be rebuilt"));
}

TEST_CASE("short story: a shrunk name whose run passes stands for its failure all the same") {
  Shell shell;
  const std::string mistake = " --mistake quorum_is_half";
  REQUIRE(shell.run("$Q sweep general_swarm --jobs 1 --json" + mistake) == 1);
  const std::string name =
      json::parse(shell.out)["failures"][0]["first"]["short_story"]["scenario"];
  int found_nearby = 0;
  for (int seed = 100; seed < 110; ++seed) {  // as an edit would, these change the run
    CHECK(shell.run("$Q replay " + name + mistake + " --json --seed " + std::to_string(seed)) == 1);
    const json run = json::parse(shell.out);
    found_nearby += run.contains("other_run") ? 1 : 0;
    CHECK(has(run.at("repro"), name));
  }
  CHECK(found_nearby > 0);
  CHECK(shell.run("$Q replay " + name + " --json") == 0);
  CHECK(json::parse(shell.out).at("other_run").at("similar_runs") == 1500);
}

TEST_CASE("short story: the screen, the saved file and the page have the same run") {
  Shell shell;
  const std::string mistake = " --mistake skips_crc";
  REQUIRE(shell.run("$Q sweep general_swarm --seeds 9 --failures kept --pages p --json" +
                    mistake) == 1);
  const json sweep = json::parse(shell.out);
  const json& first = sweep.at("failures").at(0).at("first");
  const std::string file = sweep.at("kept").at(0).at("file");
  CHECK(first.at("short_story").at("replay") == "quorate replay " + file + mistake);
  CHECK(has(shell.text_of(first.at("page")), "replay " + file));
  REQUIRE(shell.run("$Q replay --json " + file + mistake) == 1);
  CHECK(json::parse(shell.out).at("short_story").at("rows") == first.at("short_story").at("rows"));
}

TEST_CASE("short story: a failed expectation is not shrunk, and no screen offers that") {
  Shell shell;
  SUBCASE("of a count") {
    shell.write("a.json", R"({"workload": {"writes": 5}, "expect": {"ok": 2}})");
  }
  SUBCASE("of one answer") {
    shell.write("a.json", R"({"faults": [{"fault": "crash", "at_ms": 1, "node": "leader"}],
        "workload": {"operations": [{"at_ms": 20, "key": "a", "value": "1", "expect": "ok"}]}})");
  }
  for (const std::string command : {"replay", "replay --details", "sweep"}) {
    CHECK(shell.run("$Q " + command + " a.json") == 1);
    CHECK_FALSE(has(shell.out, " shrink "));
  }
  CHECK(shell.run("$Q shrink a.json") == 2);
  CHECK((shell.out.empty() && has(shell.err, "only an expectation fails")));
}

TEST_CASE("short story: its rows do not depend on whether the nodes' names have digits") {
  Shell shell;
  const auto times_with = [&shell](const std::string& suffix) {
    REQUIRE(shell.run("cp '" QUORATE_SOURCE_ROOT
                      "/scenarios/book_saturn_leads_with_b1.json' a.json && sed -Ei "
                      "'s/Neptune|Saturn|Jupiter/&" +
                      suffix +
                      "/g' a.json && $Q replay a.json --mistake votes_for_older_log --json") == 1);
    const json result = json::parse(shell.out);
    json times;
    for (const json& row : result.at("short_story").at("rows")) times.push_back(row.at("at_us"));
    return times;
  };
  CHECK(times_with("") == times_with("1"));
}

TEST_CASE("short story: the screens of the store's mistakes have their decisive rows") {
  struct Sample {
    std::string arguments;
    std::vector<std::string> rows;
  };
  const Sample corpus[] = {
      {"general_swarm --mistake skips_crc",
       {"will be corrupted", "receives, corrupted, from leader",
        "follower-1  appended LSN=", "arrived damaged\n"}},
      {"crc_failure_reship --mistake counts_crc_failure",
       {"status=CRC_FAILURE", "counted ack LSN=", "quorum reached", "sends to client-1: OK"}},
      {"union_swarm --mistake reads_unconfirmed",
       {"leads in generation", "is still the leader: answers"}},
      {"union_swarm --mistake remembers_only_success --first-seed 340",
       {"shrunk to 1 write", "gave the same answer"}},
      {"union_swarm --mistake follower_reads_at_once",
       {"k0 is set (asked node-", "follower in generation"}},
      {"union_swarm --mistake begins_dropped_sessions_anew",
       {": k0 is ", "should", "only 1 node"}}};
  Shell shell;
  for (const Sample& sample : corpus) {
    REQUIRE(shell.run("$Q sweep --jobs 1 " + sample.arguments) == 1);
    for (const std::string& row : sample.rows) CHECK_MESSAGE(has(shell.out, row), row, shell.out);
  }
}

TEST_CASE_FIXTURE(Shell, "short story: its headline agrees with its rows") {
  REQUIRE(run("$Q sweep general_swarm --seeds 60 --mistake skips_crc --keep-going --json") == 1);
  const json failures = json::parse(out).at("failures");
  for (const json& failure : failures) {
    const json story = failure.at("first").at("short_story");
    const std::string sentence = story.at("sentence"), replay = story.at("replay");
    CHECK_FALSE(has(sentence, "intact"));
    run("$Q" + replay.substr(replay.find(' ')) + " --history h.jsonl");
    run("grep -c 'invoke.*write' h.jsonl");
    CHECK(std::stoi(out) == std::stoi(story.at("shrunk_to").get<std::string>()));
  }
  CHECK(failures.size() == 2);
}

TEST_CASE_FIXTURE(Shell, "short story: with --go-on, no fault is called unneeded") {
  write("a.json", R"({"workload": {"operations": [{"at_ms": 20, "key": "k", "value": "v"}]},
      "faults": [{"fault": "partition", "at_ms": 15, "node": "leader", "for_ms": 100},
                 {"fault": "crash", "at_ms": 21, "node": "leader", "restart_after_ms": 200}]})");
  CHECK(run("$Q replay a.json --mistake ok_before_quorum --go-on --picture p.svg --page p.html") ==
        1);
  CHECK((has(text_of("p.svg"), "loses power") && !has(text_of("p.svg"), "not needed")));
}

TEST_CASE("short story: a mistyped name of a shrunk scenario is refused") {
  Shell shell;
  for (const std::string steps : {"", "3", "3:a", "3:z-00", "3:a999-00", "x:a-00", "3:a-100"}) {
    CHECK(shell.run("$Q replay general_swarm@" + steps) == 2);
    CHECK(has(shell.err, "general_swarm@" + steps + ": "));
  }
}

TEST_CASE_FIXTURE(Shell, "short story: each event of a headline has a row, for the bugs of reads") {
  REQUIRE(run("$Q mistakes replicated_log read --json") == 0);
  int events = 0;
  for (const json& mistake : json::parse(out))
    if (run("$Q sweep elected_swarm --seeds 30 --jobs 1 --no-shrink --mistake " +
            mistake.at("name").dump()) == 1)
      events += check_rows_of_headline(out);
  CHECK(events > 2);
}

}  // namespace short_story_test
