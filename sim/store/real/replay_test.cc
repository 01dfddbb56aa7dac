#include "sim/store/real/replay.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <csignal>
#include <nlohmann/json.hpp>

#include "core/log/record_codec.h"
#include "reports/formats/history_lines.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/store/check/probes.h"
#include "sim/store/real/course.h"
#include "sim/store/real/guarantees.h"
#include "sim/store/real/processes_fixture.h"
#include "sim/store/store_format.h"

namespace replay_test {

using namespace quorate;
using namespace quorate::cli;

namespace {

PlayOptions options() {
  PlayOptions options;
  options.program = QUORATE_BINARY;
  return options;
}

std::string path_of(const std::string& name) {
  return QUORATE_SOURCE_ROOT "/scenarios/" + name + ".json";
}

sim::Scenario scenario_of(const std::string& name) {
  return sim::read_scenario_file(path_of(name));
}

// "agrees"; or the outcome and where the two part.
std::string outcome_of(const sim::Scenario& scenario, std::uint64_t seed = 1,
                       const PlayOptions& how = options()) {
  const TestFolder folder;
  reports::RealReplayResult result;
  const Time until = test_deadline();
  do {
    result = replay_for_real(scenario, seed, how);
  } while (result.outcome == "differs" && result.late_us >= kTooLate.us() && moment() < until);
  CHECK(folder.nothing_is_left());
  if (!result.parting) return result.outcome;
  return result.outcome + ": " + result.parting->about + ": " + result.parting->simulated + " | " +
         result.parting->real;
}
// On a machine that is busy an election may come out otherwise; the outcome is "holds" then.
std::string agrees_at_last(const sim::Scenario& scenario) {
  std::string outcome;
  for (const Time until = test_deadline(); outcome != "agrees" && moment() < until;) {
    outcome = outcome_of(scenario);
    REQUIRE((outcome == "agrees" || outcome.starts_with("holds")));
  }
  return outcome;
}

}  // namespace

TEST_CASE("real replay: with a fixed leader, both worlds decide the same") {
  for (const std::string name :
       {"five_records", "slow_ack_500ms", "crc_failure_reship", "four_followers_one_down",
        "four_followers_two_down", "rejoin_after_five_missed_records",
        "leader_damaged_after_a_restart", "damaged_record_on_the_leader"}) {
    CAPTURE(name);
    CHECK(outcome_of(scenario_of(name)) == "agrees");
  }
}
TEST_CASE("real replay: clients that compete, the order is that of the simulated leader") {
  sim::Scenario scenario = scenario_of("two_competing_writes");
  scenario.expect = sim::ExpectSpec();
  std::erase_if(scenario.workload.operations, [](const sim::Operation& one) {
    return one.op == OperationKind::get;  // what it sees is chance
  });
  for (std::uint64_t seed = 1; seed <= 3; ++seed) CHECK(outcome_of(scenario, seed) == "agrees");
}

// ---- nodes that elect their leader

TEST_CASE("real replay: with an elected leader, both worlds decide the same, where it may be") {
  for (const std::string name : {"partition_isolates_the_leader", "failover_amid_a_write",
                                 "raft_figure_8", "kip_101_same_offset_another_message",
                                 "vote_of_a_node_that_has_lost_its_log", "two_against_three"}) {
    CAPTURE(name);
    CHECK(agrees_at_last(scenario_of(name)) == "agrees");
  }
}

TEST_CASE("real replay: snapshots are taken all the time, and one that was away is given one") {
  sim::Scenario scenario;
  scenario.about = "A node is away while the others drop what it lacks.";
  scenario.elects = true;
  scenario.cluster.write_timeout_ms = 500;
  store_keys(scenario).snapshot_bytes = {500, 500};
  store_keys(scenario).log_kept_bytes = {100, 100};
  for (std::int64_t i = 1; i <= 40; ++i)
    scenario.workload.operations.push_back(
        {700 + 20 * i, 1, OperationKind::set, "k" + std::to_string(i % 5), "some value"});
  sim::FaultEntry crash;
  crash.at_ms = 800;
  crash.fault = sim::FaultKind::crash;
  crash.node = "node-3";
  crash.restart_after_ms = 500;
  scenario.faults.push_back(crash);
  PlayOptions hasty = options();
  hasty.patience = milliseconds(500);  // the real run need not follow the simulated one
  const std::string outcome = outcome_of(scenario, 1, hasty);
  CHECK((outcome == "agrees" || outcome.starts_with("holds")));
  const sim::Course course = sim::course_of(scenario, 1);
  CHECK(std::any_of(course.decided.begin(), course.decided.end(),
                    [](const auto& one) { return one.words == sim::kInSnapshot; }));
}

// When who leads is killed depends on who has been elected, and how soon: that is up to chance.
TEST_CASE("real replay: whoever leads is killed again and again, and what is owed holds") {
  sim::Scenario scenario;
  scenario.about = "Whoever leads is killed.";
  scenario.elects = true;
  scenario.cluster.write_timeout_ms = 500;
  scenario.workload.clients = {3, 3};
  scenario.workload.keys = {2, 2};
  scenario.workload.writes = {90, 90};
  scenario.workload.think_us = {20'000, 20'000};
  scenario.workload.reads_percent = 40;
  scenario.workload.deletes_percent = 20;
  scenario.workload.cas_percent = 30;
  for (const std::int64_t at_ms : {500, 1100}) {
    sim::FaultEntry crash;
    crash.at_ms = at_ms;
    crash.fault = sim::FaultKind::crash;
    crash.node = "leader";
    crash.restart_after_ms = 300;
    scenario.faults.push_back(crash);
  }
  const TestFolder folder;
  PlayOptions hasty = options();
  hasty.patience = milliseconds(500);  // this course is not followed anyway
  const reports::RealReplayResult result = replay_for_real(scenario, 1, hasty);
  CHECK(folder.nothing_is_left());
  CHECK(result.broken == "");
  CHECK((result.outcome == "holds" || result.outcome == "agrees"));
  CHECK(result.answers > 90);
  CHECK(result.owed.size() == 3);
}

TEST_CASE("real replay: clients of another course, the worlds part, and that is no failure") {
  const TestFolder folder;
  sim::Course course = sim::course_of(scenario_of("redis_wait_and_failover"), 1);
  course.requests[0].value = "another value";
  PlayOptions hasty = options();
  hasty.patience = milliseconds(1000);
  const PlayedCourse played = play_course(course, hasty);
  CHECK(played.broken == "");
  CHECK(sim::first_difference(course.decided, played.decided).has_value());
}

TEST_CASE("real replay: a majority that is down for good, what is owed in the end can't hold") {
  const TestFolder folder;
  sim::Course course = sim::course_of(scenario_of("partition_isolates_the_leader"), 1);
  course.client_patience = course.recover_within = milliseconds(300);
  std::erase_if(course.steps,
                [](const sim::Step& step) { return step.does != sim::Step::Does::request; });
  course.faults.clear();
  course.stands_after.assign(3, milliseconds(60'000));  // nobody ever stands
  PlayOptions hasty = options();
  hasty.patience = milliseconds(200);
  CHECK(play_course(course, hasty).broken == "no leader has written anything");
}

TEST_CASE("guarantees: a write that was told OK and is in no log, and one that is") {
  Bytes file;
  encode_record({Generation(1), Lsn(1), ClientId(1), 1, Op::set, "k", "v"}, file);
  WalRecovery found;
  const Wal log = Wal::recover(file, found);
  const std::vector<DoneWrite> done{{1, 1, "client 1's set of k"}};
  CHECK(lost_write(log, done) == "");
  CHECK(lost_write(log, std::vector<DoneWrite>{{1, 2, "client 1's del of k"}}) ==
        "client 1's del of k was answered OK and is in no log");
  CHECK(lost_write({}, done) == "client 1's set of k was answered OK and is in no log");
}

TEST_CASE("guarantees: what nobody can explain of what the clients saw, is said") {
  std::string history;
  reports::append_history_line(
      history, {0, reports::HistoryType::invoke, OperationKind::get, "k", {}, {}, {}, {}, 1});
  reports::append_history_line(
      history, {0, reports::HistoryType::ok, OperationKind::get, "k", "v", {}, {}, {}, 2});
  CHECK(contradiction_in(history).find("what the clients saw of \"k\" is not linearizable: ") == 0);
  CHECK(contradiction_in("") == "");
}

TEST_CASE("real replay: a workload as the seed draws it, a paused follower") {
  sim::Scenario scenario;
  scenario.about = "Drawn.";
  scenario.cluster.write_timeout_ms = 3000;
  store_keys(scenario).peer_silence_ms = {3000, 3000};
  scenario.workload.keys = {3, 3};
  scenario.workload.writes = {12, 12};
  scenario.workload.value_bytes = {20, 90};
  scenario.workload.think_us = {5000, 5000};
  scenario.workload.reads_percent = 30;
  scenario.workload.deletes_percent = 20;
  sim::FaultEntry pause;
  pause.at_ms = 20;
  pause.fault = sim::FaultKind::pause;
  pause.node = "follower-2";
  pause.for_ms = 100;
  scenario.faults.push_back(pause);
  CHECK(outcome_of(scenario, 3) == "agrees");
}

TEST_CASE("real replay: what can't be made, nothing is played and it says why") {
  const TestFolder folder;
  const reports::RealReplayResult result =
      replay_for_real(scenario_of("disk_full_on_a_follower"), 1, options());
  CHECK(result.outcome == "not_for_real");
  CHECK(result.plays == 0);
  CHECK(result.answers == 0);
  REQUIRE(result.faults.size() == 1);
  CHECK(result.faults[0].why_not == "a real disk can't be filled up for one process only");
}

TEST_CASE("real replay: a real cluster with another quorum rule, differs at the first answer") {
  const TestFolder folder;
  sim::Course course = sim::course_of(scenario_of("four_followers_two_down"), 1);
  course.node.quorum = QuorumRule::majority_of_all;
  PlayOptions hasty = options();
  hasty.patience = milliseconds(500);
  const PlayedCourse played = play_course(course, hasty);
  const auto parting = sim::first_difference(course.decided, played.decided);
  REQUIRE(parting);
  CHECK(parting->about == "what client 1 was told, request 1 (set \"record-1\")");
  CHECK(parting->simulated == "TIMEOUT (an error)");
  CHECK(parting->real == "OK");
}

TEST_CASE("real replay: an ack that does not come, is waited for only so long") {
  const TestFolder folder;
  sim::Course course = sim::course_of(scenario_of("five_records"), 1);
  course.end.raise(sim::Marks::Of::acked, 3, 6);
  PlayOptions hasty = options();
  hasty.patience = milliseconds(100);
  CHECK(play_course(course, hasty).waited_for == "follower-2 has acknowledged up to LSN=6");
}

TEST_CASE("real replay: the command, one JSON object with these keys" *
          doctest::test_suite("smoke")) {
  const TestFolder folder;
  Run run(folder, {"replay", "--real", path_of("five_records"), "--json"});
  REQUIRE(run.code() == 0);
  const nlohmann::json json = nlohmann::json::parse(run.out());
  for (const char* key : {"scenario", "about", "seed", "cluster", "outcome", "why_not", "faults",
                          "records", "answers", "acks", "parting", "owed", "broken", "waited_for",
                          "plays", "late_us", "notes", "simulated"}) {
    CAPTURE(key);
    CHECK(json.contains(key));
  }
  CHECK(json["outcome"] == "agrees");
  CHECK(json["parting"].is_null());
  CHECK(json["answers"] == 5);
  CHECK(json["acks"] == 10);
}

TEST_CASE("real replay: what can not be compared has an exit code and a word of its own") {
  const TestFolder folder;
  Run run(folder, {"replay", path_of("general_swarm"), "--real", "--json"});
  REQUIRE(run.code() == 4);
  const nlohmann::json json = nlohmann::json::parse(run.out());
  CHECK(json["outcome"] == "not_for_real");
  CHECK(json["why_not"].size() == 3);  // random faults, requests side by side, reads amid writes
  Run with_trace(folder, {"replay", path_of("five_records"), "--real", "--trace"});
  CHECK(with_trace.code() == 2);
}

TEST_CASE("real replay: a run that fails in the simulator is reported with replay's sentence") {
  const TestFolder folder;
  const std::string file = folder.path() + "/wrong.json";
  std::ofstream(file) << R"({"about": "Expects too much.", "expect": {"timeout": 1},
                             "workload": {"operations": [{"key": "k", "value": "v"}]}})";
  Run simulated(folder, {"replay", file, "--json"}), real(folder, {"replay", "--real", file});
  REQUIRE(simulated.code() == 1);
  REQUIRE(real.code() == 1);
  const nlohmann::json violation = nlohmann::json::parse(simulated.out())["violations"][0];
  for (const char* part : {"sentence", "check"})
    CHECK_MESSAGE(real.out().find(violation[part].get<std::string>()) != std::string::npos,
                  real.out());
}

TEST_CASE("real replay: interrupted, nothing is left behind") {
  const TestFolder folder;
  Run run(folder, {"replay", "--real", path_of("slow_ack_500ms")});
  REQUIRE(comes_true([&] { return folder.processes() > 1; }));
  run.signal(SIGINT);
  CHECK(run.code() == 130);
  CHECK(folder.nothing_is_left());
}

}  // namespace replay_test
