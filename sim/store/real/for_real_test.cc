#include "sim/store/real/for_real.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "sim/harness/scenario/scenario_json.h"
#include "sim/store/check/probes.h"
#include "sim/store/store_format.h"

namespace for_real_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

// Why it is not for real, all in one; empty: it is.
std::string why_not(const Scenario& scenario) {
  const Course course = course_of(scenario, scenario.seed);
  std::string all;
  for (const PlannedFault& fault : course.faults) all += why_not_for_real(fault, course);
  for (const std::string& reason : why_not_for_real(scenario, scenario.seed, course)) all += reason;
  return all;
}

bool says(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

Scenario scenario_with(const FaultEntry& entry) {
  Scenario scenario;
  for (std::int64_t i = 1; i <= 3; ++i)
    scenario.workload.operations.push_back(
        {20 * i, 1, OperationKind::set, "k", "v" + std::to_string(i)});
  scenario.faults.push_back(entry);
  return scenario;
}

FaultEntry fault(FaultKind kind, const std::string& node) {
  FaultEntry entry;
  entry.at_ms = 10;
  entry.fault = kind;
  entry.node = node;
  entry.for_ms = 5;
  entry.by_us = 1000;
  return entry;
}

}  // namespace

TEST_CASE("for real: nothing slips between two faults of links that follow each other at once") {
  Scenario scenario = scenario_with(fault(FaultKind::partition, "follower-1"));
  scenario.faults.push_back(fault(FaultKind::black_hole, "follower-2"));
  scenario.faults[1].at_ms = scenario.faults[0].at_ms + scenario.faults[0].for_ms;
  const Course course = course_of(scenario, 1);
  CHECK(course.steps.at(1).does == Step::Does::strike);
  CHECK(course.steps.at(2).does == Step::Does::end);
}

TEST_CASE("for real: the scenarios of the folder, these can be made") {
  const std::set<std::string> can{"ack_and_vote_in_one_turn",
                                  "adopted_log_never_comes",
                                  "adopts_a_log_that_begins_with_a_snapshot",
                                  "asks_alone_who_never_returns",
                                  "clean_stop_leaves_no_doubt",
                                  "client_of_a_follower",
                                  "counters_and_appends",
                                  "crc_failure_of_an_ack",
                                  "crc_failure_reship",
                                  "damage_beyond_the_budget",
                                  "damaged_record_on_a_follower",
                                  "damaged_record_on_the_leader",
                                  "del_after_a_timed_out_write",
                                  "deposed_leader_that_reads",
                                  "election_on_slow_disks",
                                  "failover_amid_a_write",
                                  "first_start_of_five_followers",
                                  "five_records",
                                  "four_followers_one_down",
                                  "four_followers_two_down",
                                  "frame_head_damaged",
                                  "healed_node_is_needed",
                                  "held_record",
                                  "kip_101_same_offset_another_message",
                                  "kip_101_the_follower_keeps_what_it_acknowledged",
                                  "kip_279_fast_double_failover",
                                  "late_confirmation",
                                  "leader_away_for_half_a_minute",
                                  "leader_damaged_after_a_restart",
                                  "leader_gone_right_after_a_snapshot",
                                  "leaders_messages_are_lost",
                                  "longer_log_of_an_older_generation",
                                  "mark_beyond_what_is_verified",
                                  "member_misses_the_first_start",
                                  "messages_of_two_generations_ago",
                                  "one_way_partition",
                                  "partition_isolates_the_leader",
                                  "partition_with_a_bridge",
                                  "raft_figure_8",
                                  "read_under_way_at_a_cut",
                                  "record_inside_a_value",
                                  "redis_wait_and_failover",
                                  "rejoin_after_five_missed_records",
                                  "restore_source_goes_away",
                                  "same_value_twice",
                                  "sizes_at_their_limits",
                                  "slow_ack_500ms",
                                  "snapshot_catches_up",
                                  "snapshot_over_a_longer_tail",
                                  "two_against_three",
                                  "two_candidates_of_one_generation",
                                  "two_competing_writes",
                                  "two_down_majority_of_all",
                                  "vote_asked_for_again",
                                  "vote_hidden_by_damage",
                                  "vote_of_a_node_that_has_lost_its_log",
                                  "vote_over_an_installed_snapshot",
                                  "vote_over_an_own_snapshot",
                                  "votes_beyond_hidden_damage",
                                  "wake_ups_do_not_extend_the_deadline",
                                  "witness_leaves_during_a_restore",
                                  "write_after_a_reconnect",
                                  "write_under_way_at_a_cut"};
  for (const auto& entry : std::filesystem::directory_iterator(QUORATE_SOURCE_ROOT "/scenarios")) {
    if (entry.path().extension() != ".json") continue;
    const std::string name = entry.path().stem().string();
    const std::string reason = why_not(read_scenario_file(entry.path().string()));
    CAPTURE(name);
    CAPTURE(reason);
    CHECK(reason.empty() == (can.count(name) > 0));
  }
}

TEST_CASE("for real: disks that are slow, full or failing, can't be made") {
  CHECK(says(why_not(scenario_with(fault(FaultKind::slow_disk, "follower-1"))), "slowed"));
  CHECK(says(why_not(scenario_with(fault(FaultKind::disk_full, "follower-1"))), "filled"));
  FaultEntry failing = fault(FaultKind::fail_sync, "follower-1");
  failing.restart_after_ms = 10;
  CHECK(says(why_not(scenario_with(failing)), "fail a sync and lose the data"));
}

TEST_CASE("for real: snapshots, can be played, and a log that was cut can still be told") {
  Scenario scenario = read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/snapshot_catches_up.json");
  CHECK(why_not(scenario) == "");
  const Course course = course_of(scenario, scenario.seed);
  const auto tells = [&course](const std::string& record) {
    return std::any_of(course.decided.begin(), course.decided.end(), [&](const Decided& decided) {
      return decided.about == record && decided.words != kInSnapshot;
    });
  };
  CHECK_FALSE(tells("the record LSN=7 of node-3"));
  CHECK(tells("the record LSN=8 of node-3"));
}

TEST_CASE("for real: a moment within a turn, can't be met but by the relay") {
  FaultEntry entry = fault(FaultKind::pause, "leader");
  entry.after = After{"leader", Moment::ship, 1};
  CHECK(says(why_not(scenario_with(entry)), "can't be hit from outside"));
  FaultEntry head = fault(FaultKind::corrupt, "leader");
  head.peer = "follower-1";
  head.part = CorruptPart::head;
  head.after = After{"leader", Moment::append, 1};
  CHECK(why_not(scenario_with(head)) == "");
}

TEST_CASE("for real: a power loss, only where it takes nothing with it") {
  FaultEntry quiet = fault(FaultKind::crash, "follower-1");
  quiet.restart_after_ms = 30;
  CHECK(why_not(scenario_with(quiet)) == "");
  Scenario slow = scenario_with(quiet);
  slow.faults[0].at_ms = 25;
  slow.disk.sync = {{10'000, 10'000}, Distribution::uniform};
  CHECK(says(why_not(slow), "unsynced bytes"));
}

TEST_CASE("for real: chance, and deadlines that are too short, can't be compared") {
  Scenario swarm;
  swarm.random_faults.faults.push_back({FaultKind::cut, 100, {1, 1}, {}, {}});
  CHECK(says(why_not(swarm), "random faults"));
  Scenario hasty;
  hasty.cluster.write_timeout_ms = kLeastDeadlineMs - 1;
  CHECK(says(why_not(hasty), "is shorter than"));
}

TEST_CASE("for real: clients that compete, only while none of them reads") {
  Scenario scenario =
      read_scenario_file(QUORATE_SOURCE_ROOT "/scenarios/two_competing_writes.json");
  CHECK(why_not(scenario) == "");  // with this seed nobody writes while the one reads
  scenario.seed = 1;
  scenario.expect = ExpectSpec();  // its digest is that of the other seed
  CHECK(says(why_not(scenario), "the result is left to chance"));
  std::erase_if(scenario.workload.operations,
                [](const Operation& one) { return one.op == OperationKind::get; });
  CHECK(why_not(scenario) == "");
}

TEST_CASE("for real: what another speed would decide otherwise, is not compared by luck") {
  Scenario far;
  far.cluster.write_timeout_ms = 60;
  far.network.delay = {{35'000, 35'000}, Distribution::uniform};
  CHECK(says(why_not(far), "can't reproduce"));
}

TEST_CASE("for real: nodes that elect, all but disks, moments within a turn and short deadlines") {
  Scenario scenario;
  scenario.elects = true;
  scenario.workload.operations.push_back({200, 1, OperationKind::set, "k", "v"});
  FaultEntry crash = fault(FaultKind::crash, "leader");
  crash.at_ms = 400;
  crash.restart_after_ms = 50;
  scenario.faults.push_back(crash);
  CHECK(why_not(scenario) == "");
  store_keys(scenario).snapshot_bytes = {200, 200};
  CHECK(why_not(scenario) == "");
  const Course course = course_of(scenario, 1);
  CHECK(told_of(course.faults[0], Profile::replicated_log) ==
        "at 400 ms: the leader loses power, back in 50 ms");
  scenario.faults[0].after = After{"node-2", Moment::ack, 2};
  CHECK(says(why_not(scenario), "the exact moment at which node-2 handles LSN=2"));
  scenario.faults[0] = fault(FaultKind::disk_full, "node-1");
  CHECK(says(why_not(scenario), "filled"));
  scenario.faults[0] = fault(FaultKind::corrupt, "node-3");
  CHECK(says(why_not(scenario), "left to chance"));
  scenario.faults.clear();
  store_keys(scenario).heartbeat_ms = 10;
  store_keys(scenario).election_timeout_ms = {kLeastDeadlineMs - 1, 100};
  CHECK(says(why_not(scenario), "is shorter than"));
}

TEST_CASE("for real: clients with several requests under way, are the simulator's alone") {
  Scenario scenario = scenario_with(fault(FaultKind::pause, "follower-1"));
  CHECK_FALSE(says(why_not(scenario), "pipeline several requests"));
  scenario.workload.pipeline = {1, 4};
  CHECK(says(why_not(scenario), "pipeline several requests"));
}

TEST_CASE("for real: a follower's drifting redials may race the deadline of a write") {
  // What real processes gave. In the simulator, the follower connects a few ms before the deadline.
  const reports::Parting timeout{"answer", R"(what client 1 was told, request 2 (set "k0"))", "OK",
                                 "TIMEOUT (an error)"};
  const auto race = [&timeout](const std::string& workload) {
    const Scenario scenario = read_scenario_text(
        R"({"cluster": {"followers": 1}, "workload": )" + workload + R"(, "faults": [
            {"fault": "black_hole", "at_ms": 1000, "for_ms": 5010, "node": "leader"}]})",
        "x.json");
    return race_with_faults(scenario, 1, timeout);
  };
  const auto second_write_at = [](int ms) {
    return R"({"operations": [{"at_ms": 20, "key": "k0", "value": "1"},
               {"key": "k0", "value": "2", "at_ms": )" +
           std::to_string(ms) + "}]}";
  };
  // The checks add a write as the fault ends, and another one if that fails.
  CHECK(says(race(R"({"writes": 1})"), "when the faults end"));
  CHECK(says(race(second_write_at(6020)), "when the faults begin"));
  CHECK(race(second_write_at(6150)) == "");
}

TEST_CASE("for real: a resumed leader may exchange the writes that waited for it, and no others") {
  const Scenario scenario = read_scenario_text(R"({"workload": {"operations": [
      {"at_ms": 100, "client": 1, "key": "x", "value": "1"},
      {"at_ms": 400, "client": 1, "key": "x", "value": "2"},
      {"at_ms": 500, "client": 2, "key": "x", "value": "3"}]},
      "faults": [{"fault": "pause", "node": "leader", "at_ms": 300, "for_ms": 3000}]})",
                                               "x.json");
  const Course course = course_of(scenario, 1);
  const auto race = [&course](const std::string& lsn, const std::string& real_value) {
    return race_after_pause(course, {"record", "the record LSN=" + lsn + " of leader", "",
                                     R"(set "x" to ")" + real_value + '"'});
  };
  CHECK(says(race("2", "3"), "in any order"));
  CHECK(race("2", "1") == "");
  CHECK(race("1", "2") == "");
}

}  // namespace for_real_test
