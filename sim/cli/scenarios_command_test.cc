// Are the scenarios found by their names, from any folder, as a person would look for them?
#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <tuple>

#include "sim/harness/commands/shell_fixture.h"

namespace scenarios_command_test {
namespace {

namespace fs = std::filesystem;

const fs::path kFolder = fs::path(QUORATE_SOURCE_ROOT) / "scenarios";

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("scenarios: the list has a sentence for each file, and a command that runs here") {
  Shell shell;
  CHECK(shell.run("$Q scenarios --json") == 0);
  const nlohmann::json list = nlohmann::json::parse(shell.out, nullptr, false);
  REQUIRE(list.is_array());
  std::size_t files = 0;
  for (const fs::directory_entry& entry : fs::directory_iterator(kFolder))
    files += entry.path().extension() == ".json" ? 1 : 0;
  CHECK(list.size() == files);
  for (const nlohmann::json& one : list) {
    CHECK(fs::exists(one["file"].get<std::string>()));
    CHECK_FALSE(one["about"].get<std::string>().empty());
  }
  CHECK(shell.run("$Q scenarios five_records") == 0);
  CHECK(shell.out.starts_with("five_records\n  The lesson: five records"));
  CHECK(shell.out.ends_with("Run one by its name:\n  " QUORATE_BINARY " replay five_records\n"));
}

TEST_CASE("scenarios and mistakes: the lists begin with the lesson's and the book's, a line each") {
  for (const auto& [command, first, of_book] :
       {std::tuple{"scenarios", "five_records ", "book_jupiter_adopts_b1 "},
        {"mistakes", "ok_before_quorum ", "adopts_nothing "}}) {
    Shell shell;
    REQUIRE(shell.run("$Q " + std::string(command) + " --json") == 0);
    const auto count = std::ssize(nlohmann::json::parse(shell.out));
    REQUIRE(shell.run("$Q " + std::string(command)) == 0);
    CHECK(shell.out.starts_with(first));
    CHECK(std::ranges::count(shell.out.substr(0, shell.out.find(of_book)), '\n') < 12);
    CHECK(std::ranges::count(shell.out.substr(0, shell.out.find("\n\n")), '\n') == count - 1);
  }
}

TEST_CASE("scenarios: words choose those that have them all, whatever their case") {
  Shell shell;
  CHECK(shell.run("$Q scenarios FIGURE_8") == 0);
  CHECK(shell.out.starts_with("raft_figure_8\n"));
  CHECK(has(shell.out, "\n1 scenario in "));
  CHECK(shell.run("$Q scenarios replicated_log swarm snapshot") == 0);
  CHECK(has(shell.out, "snapshot_swarm\n"));
  CHECK_FALSE(has(shell.out, "general_swarm\n"));
  CHECK(shell.run("$Q scenarios zebra") == 2);
  CHECK(shell.err == "quorate: no scenario has \"zebra\" in its name, profile or sentence\n");
}

TEST_CASE("scenarios: a name is played from any folder, and its own command plays it again") {
  Shell shell;
  CHECK(shell.run("$Q replay five_records") == 0);
  CHECK(shell.out.starts_with("passed: five_records, seed 1\n"));
  CHECK(shell.run("$Q sweep five_records two_competing_writes --seeds 5") == 0);
  CHECK(shell.run("$Q shrink five_records --mistake quorum_is_half >smaller.json") == 0);
  CHECK(shell.run("$Q explore five_records --faults 0") == 0);
  CHECK(shell.run("$Q mistakes --find --only quorum_is_half --scenario five_records") == 0);
  CHECK(shell.run("$Q replay five_records --mistake quorum_is_half --json") == 1);
  const nlohmann::json broken = nlohmann::json::parse(shell.out, nullptr, false);
  REQUIRE(broken["repro"] ==
          "quorate replay five_records --seed 1 --mistake quorum_is_half --trace");
  CHECK(shell.run("$Q" + broken["repro"].get<std::string>().substr(7)) == 1);
}

TEST_CASE("scenarios: what mistakes --find names is played from any folder") {
  Shell shell;
  CHECK(shell.run("$Q mistakes --find --only votes_before_durable --json") == 0);
  const nlohmann::json found = nlohmann::json::parse(shell.out, nullptr, false);
  CHECK(shell.run("$Q" + found[0]["repro"].get<std::string>().substr(7)) == 1);
}

TEST_CASE("scenarios: a file of the user's is taken before a name, and a folder is not") {
  Shell shell;
  shell.write("five_records", R"({"about": "Mine."})");
  CHECK(shell.run("$Q replay five_records") == 0);
  CHECK(has(shell.out, "\n  Mine.\n"));
  CHECK(shell.run("mkdir held_record; $Q replay held_record") == 0);
}

TEST_CASE("scenarios: a sweep of a folder runs its JSON files") {
  Shell shell;
  shell.has_details = true;
  CHECK(shell.run("mkdir -p mine/deeper && echo 1 >mine/deeper/c.json && $Q sweep mine") == 2);
  CHECK(has(shell.err, "mine: this folder has no scenario files"));
  for (const char* file : {"mine/b.json", "mine/a.json", "mine/notes.txt"}) shell.write(file, "{}");
  CHECK(shell.run("$Q sweep mine/ --seeds 2") == 0);
  CHECK(shell.out.find("mine/a.json") < shell.out.find("mine/b.json"));
  CHECK(has(shell.out, "passed: 4 runs of 2 scenarios"));
}

TEST_CASE("scenarios: without a system file, every verdict names the built-in store") {
  Shell shell;
  const std::string subject = "the built-in store (ack_quorum)";
  shell.write("s.json", "{}");
  CHECK(shell.run("$Q sweep s.json --seeds 2 --commit c --junit r.xml --results r") == 0);
  CHECK(has(shell.out, "\npassed: 2 runs of 1 scenario, no violation in " + subject));
  CHECK(has(shell.text_of("r.xml"), R"(name="subject" value=")" + subject));
  for (const std::string command :
       {"merge r/*", "replay s.json", "sweep s.json --mistake ok_before_quorum"}) {
    CAPTURE(command);
    shell.run("$Q " + command);
    CHECK(has(shell.out, subject));
  }
  CHECK(shell.run("$Q sweep s.json young_swarm --seeds 1") == 0);
  CHECK(has(shell.out, "(ack_quorum and replicated_log)"));
}

TEST_CASE("scenarios: only a sweep's details have the bound") {
  Shell shell;
  for (const bool has_details : {false, true}) {
    shell.has_details = has_details;
    CHECK(shell.run("$Q sweep leader_restarts_alone leader_loses_unsynced_tail --seeds 20") == 0);
    CHECK(has(shell.out, "confidence") == has_details);
  }
}

TEST_CASE("scenarios: a fault without effect is told by sweep and merge, which claim no bound") {
  Shell shell;
  shell.has_details = true;
  shell.write("s.json", R"({"faults": [{"fault": "corrupt", "at_ms": 1, "node": "follower-2"},
      {"fault": "cut", "at_ms": 900, "node": "leader"},
      {"fault": "corrupt", "at_ms": 1, "node": "leader", "lsn": 9}],
      "workload": {"writes": {"min": 1, "max": 9}}})");
  const std::string sweep = "$Q sweep s.json --seeds 40 --commit c ";
  CHECK(shell.run(sweep) == 0);
  CHECK(has(shell.out, "s.json: /faults/0: corrupt had no effect: follower-2 sends no records."));
  CHECK(has(shell.out, R"("node": "leader", "peer": "follower-2")"));
  CHECK_FALSE(has(shell.out, "confidence"));
  const auto notices_of = [&shell](const std::string& command) {
    CHECK(shell.run(command + " --json") == 0);
    const nlohmann::json result = nlohmann::json::parse(shell.out);
    CHECK(result.at("failure_rate_below").is_null());
    return result.at("scenarios").at(0).at("no_effect");
  };
  const nlohmann::json whole = notices_of(sweep + "--jobs 2");
  CHECK(whole.size() == 2);
  CHECK(shell.run("for n in $(seq 8); do " + sweep + "--shard $n/8 --results r; done") == 0);
  CHECK(notices_of("$Q merge $(ls -r r/*)") == whole);
}

TEST_CASE("scenarios: the trace says which record a corruption waits for") {
  Shell shell;
  CHECK(shell.run("$Q replay crc_failure_reship --trace") == 0);
  CHECK(has(shell.out, "a byte of the record with LSN=3 from leader to follower-1"));
}

TEST_CASE("scenarios: a name that there is not is told with those that are like it") {
  Shell shell;
  CHECK(shell.run("$Q replay five_recrods") == 2);
  CHECK(shell.err ==
        "quorate: five_recrods: there is no such file, and no scenario of that name; did you mean "
        "\"five_records\"? (`" QUORATE_BINARY " scenarios` lists them)\n");
  CHECK(shell.run("$Q replay figure_8") == 2);
  CHECK(has(shell.err, "did you mean \"raft_figure_8\"?"));
  CHECK(shell.run("$Q replay scenarios/five_records.json") == 2);
  CHECK(has(shell.err,
            "there is no such file; the scenario that comes with quorate is called by "
            "its name alone: five_records\n"));
}

TEST_CASE("scenarios: an installed quorate finds those that were installed with it") {
  Shell shell;
  CHECK(shell.run("mkdir -p bin share/quorate/scenarios empty && cp $Q bin/quorate && "
                  "cp '" +
                  (kFolder / "five_records.json").string() +
                  "' share/quorate/scenarios/only_this.json") == 0);
  CHECK(shell.run("cd empty && ../bin/quorate scenarios") == 0);
  CHECK(shell.out.starts_with("only_this\n"));
  CHECK(has(shell.out, "\n1 scenario in " + shell.path().string() + "/share/quorate/scenarios\n"));
  CHECK(shell.run("cd empty && ../bin/quorate replay only_this") == 0);
}

TEST_CASE("scenarios: without their files, quorate has the same ones built in") {
  Shell shell;
  REQUIRE(shell.run("mkdir -p bin share/quorate/scenarios && cp $Q bin/quorate") == 0);
  CHECK(shell.run("bin/quorate scenarios five_records >copy && cmp copy '" +
                  (kFolder / "five_records.json").string() + "'") == 0);
  for (const auto& [words, filter, code] :
       {std::tuple{"scenarios --json", "grep -v '\"file\"' | tr -d ,", 0},
        {"sweep general_swarm raft_figure_8 --seeds 3 --json", "grep '\"digest\"'", 0},
        {"replay five_records --mistake votes_before_durable 2>&1", "grep -o ' replay .*'", 2}}) {
    CHECK(shell.run_filtered("$Q " + std::string(words), filter) == code);
    const std::string with_files = shell.out;
    CHECK(with_files != "");
    CHECK(shell.run_filtered("bin/quorate " + std::string(words), filter) == code);
    CHECK(shell.out == with_files);
  }
}

TEST_CASE("mistakes: words choose from the list, and what is searched for") {
  Shell shell;
  CHECK(shell.run("$Q mistakes clickhouse") == 0);
  CHECK(has(shell.out, "restarts_timeout"));
  CHECK_FALSE(has(shell.out, "quorum_is_half"));
  CHECK(shell.run("$Q mistakes acks_needed half --find --json") == 0);
  const nlohmann::json found = nlohmann::json::parse(shell.out, nullptr, false);
  REQUIRE(found.size() >= 1);
  CHECK(found[0]["name"] == "quorum_is_half");
  CHECK(shell.run("$Q mistakes zebra") == 2);
  CHECK(has(shell.err, "no known mistake has \"zebra\" in its name"));
  CHECK(shell.run("$Q mistakes votes --find --scenario five_records") == 2);
  CHECK(has(shell.err, "can show in five_records"));
}

}  // namespace scenarios_command_test
