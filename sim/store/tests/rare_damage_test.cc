// Rare runs in which a disk is corrupted or wiped.
#include <doctest/doctest.h>

#include "sim/store/tests/rare_runs_fixture.h"

namespace rare_damage_test {

using rare_runs_fixture::passes;

TEST_CASE("rare damage: damage is beyond the budget once the snapshot that covered it is lost") {
  passes(R"({"about": "x", "profile": "replicated_log", "seed": 2,
    "cluster": {"nodes": 1, "snapshot_bytes": 119}, "workload": {"writes": 8},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 40000}, "page_sectors": 1},
    "faults": [
      {"fault": "crash", "at_ms": 280, "node": "node-1", "restart_after_ms": 0},
      {"fault": "damage_disk", "at_ms": 200, "node": "node-1"},
      {"fault": "crash", "at_ms": 260, "node": "node-1", "restart_after_ms": 12, "kills": true}],
    "expect": {"ok": 6}})");
}

TEST_CASE("rare damage: a node whose longer log conflicts with committed records is catching up") {
  passes(R"({"about": "x", "profile": "replicated_log", "seed": 14,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "hides_damage": true}, "disk": {"sync": 100}, "workload": {"writes": 1},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "faults": [
      {"fault": "hold", "after": {"did": "ship"}, "node": "actor", "by_us": 157875},
      {"fault": "damage_disk", "after": {"node": "node-1", "did": "truncation"}, "node": "node-1",
       "among_last": 8, "how": "tail"},
      {"fault": "crash", "after": {"node": "node-1", "did": "truncation"}, "node": "node-1",
       "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a break undoes a truncation of the log that a winner adopts") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 1040, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100}, "clock": {"drift_ppm": {"min": -200000,
    "max": 200000}}, "workload": {"clients": 2, "writes": 2, "stays_percent": 100},
    "faults": [{"fault": "slow_disk", "at_ms": 200, "node": "node-2", "for_ms": 100,
    "by_us": 200400}, {"fault": "damage_disk", "after": {"node": "node-2", "did": "vote"},
    "node": "node-2", "among_last": 8}, {"fault": "crash", "after": {"node": "node-2",
    "did": "vote"}, "node": "node-2", "restart_after_ms": 0, "kills": true},
    {"fault": "crash", "after": {"did": "sync", "from_ms": 1, "wait_us": 1000},
    "node": "node-2", "restart_after_ms": 35, "kills": true}, {"fault": "churn", "at_ms": 200,
    "node": "node-3", "for_ms": 911, "by_us": 97284}]})");
}

TEST_CASE("rare damage: a fixed leader stops if it has no room for its noop") {
  passes(R"(
    {"about": "x", "seed": 270106501112653, "cluster": {"followers": 1},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": {"min": 100, "max": 12000}},
    "workload": {"writes": 1}, "faults": [{"fault": "crash", "after": {"did": "append",
    "from_ms": 5}, "node": "actor", "restart_after_ms": 0, "kills": true}, {"fault": "crash",
    "after": {"did": "append", "from_ms": 1}, "node": "leader", "restart_after_ms": 0},
    {"fault": "disk_full", "after": {"did": "start", "from_ms": 19}, "node": "actor",
    "for_ms": 50, "room_bytes": 60}]})");
}

TEST_CASE("rare damage: a fetch that waits for room in a socket is under way") {
  passes(R"(
    {"about": "x", "seed": 3, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 25}, "disk": {"sync": {"min": 100, "max": 12000},
    "page_sectors": 1}, "workload": {"writes": 2}, "faults": [{"fault": "crash",
    "after": {"did": "repair"}, "node": "follower-1", "restart_after_ms": 1},
    {"fault": "damage_disk", "after": {"node": "leader", "did": "reply"}, "node": "leader",
    "among_last": 7}, {"fault": "crash", "after": {"node": "leader", "did": "reply"},
    "node": "leader", "restart_after_ms": 20, "kills": true}]})");
}

TEST_CASE("rare damage: a follower starts again, corrupted, while its records are on their way") {
  passes(R"(
    {"about": "x", "seed": 133, "cluster": {"followers": 1, "quorum": "majority_of_all"},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1}, "faults": [{"fault": "damage_disk", "after": {"did": "ack"},
    "node": "actor"}, {"fault": "crash", "after": {"did": "ack", "wait_us": 16233},
    "node": "actor", "restart_after_ms": 0, "kills": true}, {"fault": "wipe_disk",
    "after": {"did": "reply"}, "node": "actor"}, {"fault": "crash", "after": {"did": "reply"},
    "node": "actor", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a snapshot is read from the chunks of an earlier attempt") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 12,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "snapshot_bytes": 283, "step_bytes": 139}, "network": {"delay": {"min": 80, "max": 3000,
    "distribution": "long_tail"}, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "clock": {"drift_ppm": {"min": -200000, "max": 200000}}, "workload": {"clients": 2,
    "keys": 3, "writes": 4, "value_bytes": 49}, "faults": [{"fault": "hold", "at_ms": 100,
    "node": "node-1", "by_us": 10000, "peer": "node-2"}, {"fault": "hold", "at_ms": 0,
    "node": "node-2", "by_us": 1, "peer": "node-3"}, {"fault": "corrupt", "at_ms": 0,
    "node": "node-1", "peer": "node-2", "part": "ack"}, {"fault": "crash", "at_ms": 200,
    "node": "node-3", "kills": true}, {"fault": "crash", "at_ms": 500, "node": "node-1",
    "restart_after_ms": 0, "kills": true}, {"fault": "disk_full", "after": {"did": "sync"},
    "node": "actor", "for_ms": 1, "room_bytes": 335}, {"fault": "fail_sync", "at_ms": 147,
    "node": "node-1", "restart_after_ms": 0}, {"fault": "damage_disk",
    "after": {"did": "snapshot"}, "node": "actor", "among_last": 2}, {"fault": "crash",
    "after": {"did": "snapshot"}, "node": "actor", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a cut follows a repair that is not durable yet") {
  passes(R"(
    {"about": "x", "cluster": {"followers": 1}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100,
    "page_sectors": 1}, "workload": {"writes": 2}, "faults": [{"fault": "slow_disk",
    "after": {"did": "repair"}, "node": "actor", "for_ms": 1, "by_us": 20000},
    {"fault": "slow_disk", "at_ms": 2, "node": "leader", "for_ms": 1, "by_us": 10000},
    {"fault": "damage_disk", "at_ms": 0, "node": "follower-1"}, {"fault": "crash",
    "at_ms": 10, "node": "follower-1", "restart_after_ms": 0, "kills": true},
    {"fault": "crash", "at_ms": 11, "node": "leader", "restart_after_ms": 0}]})");
}

TEST_CASE("rare damage: a stale tail that damage has uncovered does not count as repaired") {
  passes(R"(
    {"seed": 5342, "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "join_percent": 30, "short_write_percent": 0, "batch_us": 250},
    "disk": {"sync": 100}, "workload": {"clients": 2, "writes": 14, "pipeline": 2},
    "faults": [{"fault": "corrupt", "at_ms": 100, "node": "leader", "peer": "follower-2"},
    {"fault": "crash", "at_ms": 100, "node": "leader", "restart_after_ms": 0},
    {"fault": "slow_disk", "at_ms": 10, "node": "leader", "for_ms": 1, "by_us": 10000},
    {"fault": "crash", "at_ms": 20, "node": "leader", "restart_after_ms": 0},
    {"fault": "inject_ack", "at_ms": 0, "node": "follower-2", "peer": "leader", "ack": "stale"},
    {"fault": "inject_ack", "at_ms": 100, "node": "follower-1", "peer": "leader"},
    {"fault": "damage_disk", "after": {"did": "ack"}, "node": "actor"}, {"fault": "crash",
    "after": {"did": "ack", "from_ms": 50}, "node": "actor", "restart_after_ms": 0,
    "kills": true}]})");
}

TEST_CASE("rare damage: a fetch may wait for room in the socket") {
  passes(R"(
    {"seed": 1166489, "cluster": {"followers": 4}, "network": {"delay": {"min": 80, "max": 3000,
    "distribution": "long_tail"}, "split_percent": 0, "join_percent": 30,
    "short_write_percent": 25}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "damage_disk", "at_ms": 0,
    "node": "leader"}, {"fault": "crash", "at_ms": 40, "node": "leader", "restart_after_ms": 50,
    "kills": true}]})");
}

TEST_CASE("rare damage: a belief that came from a dropped head outlasts the return of that head") {
  passes(R"(
    {"profile": "replicated_log", "seed": 10, "cluster": {"nodes": 2,
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "snapshot_bytes": 394}, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100}, "workload": {"writes": 1,
    "value_bytes": 50, "key_bytes": 100, "records_percent": 80}, "faults": [{"fault": "crash",
    "at_ms": 200, "node": "node-1", "restart_after_ms": 0, "kills": true}, {"fault": "crash",
    "at_ms": 400, "node": "node-2", "restart_after_ms": 0}, {"fault": "damage_disk",
    "at_ms": 200, "node": "node-2", "among_last": 9}, {"fault": "crash", "at_ms": 200,
    "node": "node-2", "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk",
    "at_ms": 200, "node": "node-2", "among_last": 9}]})");
}

TEST_CASE("rare damage: a fetch counts that leaves in the turn of a reconnect") {
  passes(R"(
    {"seed": 10, "network": {"split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 1}, "faults": [{"fault": "pause",
    "after": {"did": "start", "from_ms": 1, "wait_us": 200}, "node": "actor", "for_ms": 1},
    {"fault": "slow_disk", "at_ms": 10, "node": "leader", "for_ms": 1, "by_us": 238653},
    {"fault": "damage_disk", "at_ms": 0, "node": "leader"}, {"fault": "crash", "at_ms": 10,
    "node": "leader", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: damage to the note of a snapshot that was installed during a repair") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 20, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "snapshot_bytes": 119}, "network": {"delay": 200, "split_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": {"min": 30, "max": 6000,
    "distribution": "long_tail"}, "page_sectors": 1}, "workload": {"writes": 3,
    "value_bytes": 78, "think_us": 10000, "cas_percent": 30}, "faults": [{"fault": "crash",
    "after": {"did": "install"}, "node": "node-3", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "after": {"did": "snapshot", "from_ms": 200}, "node": "node-2",
    "among_last": 2}, {"fault": "crash", "after": {"did": "snapshot", "from_ms": 200},
    "node": "node-2", "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk",
    "after": {"node": "node-2", "did": "snapshot"}, "node": "node-2", "among_last": 1},
    {"fault": "crash", "after": {"node": "node-2", "did": "snapshot", "from_ms": 167,
    "wait_us": 50}, "node": "node-2", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a new leader may wait for ever if its only follower has lost its disk") {
  passes(R"(
    {"about": "x", "cluster": {"followers": 1}, "workload": {"writes": 1},
    "faults": [{"fault": "wipe_disk", "node": "follower-1"},
    {"fault": "crash", "node": "follower-1", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE(
    "rare damage: an emptied leader finds the origin of a write that one follower alone has") {
  passes(R"(
    {"seed": 777013569, "cluster": {"followers": 3}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 3000}, "page_sectors": 1}, "workload": {"writes": 1,
    "key_bytes": {"min": 0, "max": 150}, "records_percent": 80, "think_us": 699,
    "reads_percent": 20, "deletes_percent": 10}, "faults": [{"fault": "cut", "at_us": 2920,
    "node": "follower-1", "peer": "leader"}, {"fault": "cut", "at_us": 2377, "node": "leader",
    "peer": "follower-2"}, {"fault": "crash", "after": {"did": "start", "from_ms": 13},
    "node": "follower-3", "restart_after_ms": 36, "kills": true}, {"fault": "wipe_disk",
    "at_us": 12266, "node": "leader"}, {"fault": "crash", "at_us": 12266, "node": "leader",
    "restart_after_ms": 5, "kills": true}]})");
}

TEST_CASE("rare damage: damage becomes a lost tail when a failed sync loses the records after it") {
  passes(R"(
    {"seed": 41230018575, "cluster": {"followers": 1, "gathers_percent": 100},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 12000}, "page_sectors": 1}, "workload": {"clients": 2,
    "keys": 4, "writes": 7, "value_bytes": 146, "key_bytes": {"min": 0, "max": 150},
    "varied_lengths_percent": 50, "records_percent": 80, "think_us": 200, "reads_percent": 20,
    "deletes_percent": 10, "pipeline": 2, "pipelined_percent": 30},
    "faults": [{"fault": "fail_sync", "at_us": 28671, "node": "follower-1",
    "restart_after_ms": 9}, {"fault": "damage_disk", "at_us": 24559, "node": "follower-1",
    "among_last": 3, "how": "zeros"}, {"fault": "crash", "at_us": 24559, "node": "follower-1",
    "restart_after_ms": 73, "kills": true}]})");
}

TEST_CASE("rare damage: a kill keeps an unsynced snapshot that follows damage") {
  passes(R"(
    {"profile": "replicated_log", "seed": 777053119,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 150}, "eager_percent": 100,
    "snapshot_bytes": 3813}, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 8},
    "workload": {"writes": 1, "value_bytes": 5000, "think_us": 232561, "reads_percent": 35,
    "deletes_percent": 10, "cas_percent": 30, "asks_leader_percent": 25},
    "faults": [{"fault": "slow_disk", "after": {"did": "commit", "from_ms": 54},
    "node": "actor", "for_ms": 536, "by_us": 3943130}, {"fault": "damage_disk", "at_us": 288612,
    "node": "node-1", "how": "zeros"}, {"fault": "crash", "at_us": 288612, "node": "node-1",
    "restart_after_ms": 92, "kills": true}, {"fault": "crash", "at_us": 413769,
    "node": "node-1", "restart_after_ms": 78, "kills": true}]})");
}

TEST_CASE("rare damage: acks from before an overtaken generation do not count") {
  passes(R"(
    {"seed": 14, "cluster": {"followers": 3, "write_timeout_ms": 60},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 4, "value_bytes": 100, "key_bytes": 100, "records_percent": 80,
    "think_us": 10000, "reads_percent": 20}, "faults": [{"fault": "delay", "at_ms": 90,
    "node": "follower-3", "for_ms": 5, "by_us": 13684, "peer": "leader"}, {"fault": "cut",
    "at_ms": 73, "node": "leader", "peer": "follower-3"}, {"fault": "cut", "at_ms": 80,
    "node": "follower-1", "peer": "leader"}, {"fault": "crash", "at_ms": 30, "node": "leader",
    "restart_after_ms": 0}, {"fault": "damage_disk", "at_ms": 0, "node": "follower-2",
    "among_last": 5, "how": "zeros"}, {"fault": "crash", "at_ms": 25, "node": "follower-2",
    "restart_after_ms": 86, "kills": true}]})");
}

TEST_CASE("rare damage: damage after a clean stop takes back a voter's acks") {
  passes(R"(
    {"profile": "replicated_log", "seed": 49, "cluster": {"election": "adopt",
    "hides_damage": true}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 3000}, "page_sectors": 1}, "workload": {"writes": 1},
    "faults": [{"fault": "crash", "at_ms": 200, "node": "node-2", "restart_after_ms": 0,
    "kills": true}, {"fault": "damage_disk", "at_ms": 100, "node": "node-3", "how": "zeros"},
    {"fault": "stop", "at_ms": 200, "node": "node-3", "restart_after_ms": 0}]})");
}

TEST_CASE("rare damage: the middle of a value is not taken for a record that lacks a sector") {
  passes(R"(
    {"seed": 12, "cluster": {"followers": 3}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 4, "value_bytes": 93, "key_bytes": {"min": 0, "max": 150},
    "records_percent": 80}, "faults": [{"fault": "crash", "at_ms": 20, "node": "follower-2",
    "restart_after_ms": 0, "survives_percent": 50, "at_next_append": true},
    {"fault": "slow_disk", "at_ms": 1, "node": "follower-2", "for_ms": 1, "by_us": 5000},
    {"fault": "damage_disk", "at_ms": 0, "node": "follower-2", "among_last": 7, "how": "zeros"},
    {"fault": "crash", "at_ms": 6, "node": "follower-2", "restart_after_ms": 5, "kills": true}]})");
}

TEST_CASE("rare damage: a leader is killed between its new generation and storing its origin") {
  passes(R"(
    {"cluster": {"followers": 1}, "network": {"delay": {"min": 80, "max": 3000,
    "distribution": "long_tail"}, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "slow_disk", "at_us": 612,
    "node": "follower-1", "for_ms": 1, "by_us": 50000}, {"fault": "crash",
    "after": {"node": "leader", "did": "append", "from_ms": 1}, "node": "leader",
    "restart_after_ms": 0, "kills": true}, {"fault": "wipe_disk", "at_ms": 0, "node": "leader"},
    {"fault": "crash", "at_ms": 10, "node": "leader", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: damage uncovers a snapshot behind the hole of a power loss") {
  passes(R"(
    {"profile": "replicated_log", "seed": 12, "cluster": {"election": "adopt",
    "eager_percent": 100, "snapshot_bytes": 224}, "network": {"delay": {"min": 50, "max": 8000},
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100,
    "page_sectors": 1}, "workload": {"writes": 10, "value_bytes": 96, "reads_percent": 35,
    "cas_percent": 30}, "faults": [{"fault": "cut", "at_ms": 300, "node": "node-1",
    "peer": "node-2"}, {"fault": "inject_ack", "at_ms": 400, "node": "node-1", "peer": "node-3",
    "ack": "foreign"}, {"fault": "crash", "after": {"did": "transfer", "from_ms": 463},
    "node": "actor", "restart_after_ms": 100, "survives_percent": 83}, {"fault": "slow_disk",
    "at_ms": 200, "node": "node-3", "for_ms": 2, "by_us": 383157}, {"fault": "damage_disk",
    "at_ms": 600, "node": "node-3", "how": "zeros"}]})");
}

TEST_CASE("rare damage: a zeroed sector hides a late vote, and only an old record follows it") {
  passes(R"(
    {"profile": "replicated_log", "seed": 270103504030714,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 150}, "eager_percent": 100,
    "snapshot_bytes": 554, "max_sessions": 3, "max_waits": 3, "write_timeout_ms": 200,
    "peer_silence_ms": 281, "ship_bytes": 36, "gathers_percent": 100},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"}, "split_percent": 0,
    "early_error_percent": 100}, "disk": {"sync": {"min": 30, "max": 6000,
    "distribution": "long_tail"}}, "clock": {"drift_ppm": {"min": -200000, "max": 200000}},
    "workload": {"clients": 2, "writes": 2, "value_bytes": 40, "varied_lengths_percent": 50,
    "think_us": 215445, "deletes_percent": 10, "cas_percent": 30, "pipelined_percent": 0,
    "asks_leader_percent": 25, "hang_up_percent": 30}, "faults": [{"fault": "partition",
    "after": {"did": "ack", "from_ms": 69, "wait_us": 49307}, "node": "leader", "for_ms": 2491},
    {"fault": "partition", "after": {"did": "vote", "from_ms": 262}, "node": "actor",
    "for_ms": 2943, "direction": "to_peer"}, {"fault": "crash", "at_us": 266948, "node": "leader",
    "restart_after_ms": 351, "survives_percent": 94, "torn": true, "at_next_append": true},
    {"fault": "crash", "after": {"did": "commit", "from_ms": 447, "wait_us": 10919},
    "node": "node-1", "restart_after_ms": 298}, {"fault": "crash", "after": {"did": "vote",
    "from_ms": 478, "wait_us": 1296}, "node": "node-3", "restart_after_ms": 312, "kills": true},
    {"fault": "pause", "after": {"did": "transfer", "from_ms": 45}, "node": "actor", "for_ms": 338},
    {"fault": "slow_disk", "after": {"did": "vote", "from_ms": 486, "wait_us": 251},
    "node": "leader", "for_ms": 480, "by_us": 2630494}, {"fault": "disk_full", "at_us": 29183,
    "node": "node-3", "for_ms": 3049}, {"fault": "damage_disk", "after": {"did": "ship",
    "from_ms": 589}, "node": "node-1"}, {"fault": "crash", "after": {"did": "ship", "from_ms": 589},
    "node": "node-1", "restart_after_ms": 77, "kills": true}, {"fault": "damage_disk",
    "after": {"did": "snapshot", "from_ms": 56, "wait_us": 229}, "node": "node-1",
    "how": "zeros"}]})");
}

TEST_CASE("rare damage: a voter asks for pre-votes while the winner wants its snapshot") {
  passes(R"(
    {"profile": "replicated_log", "seed": 270103604007128, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100, "snapshot_bytes": 211,
    "max_sessions": 4, "write_timeout_ms": 200, "peer_silence_ms": 238,
    "ship_bytes": 62, "gathers_percent": 100}, "network": {"delay": {"min": 50, "max": 8000},
    "early_error_percent": 25}, "disk": {"sync": {"min": 100, "max": 12000}},
    "clock": {"drift_ppm": {"min": -200000, "max": 200000}}, "workload": {"clients": 5,
    "writes": 43, "value_bytes": 71, "think_us": 10478, "reads_percent": 35, "deletes_percent": 10,
    "cas_percent": 30, "pipeline": 2, "asks_leader_percent": 25, "visit_every_ms": 100},
    "faults": [{"fault": "pause", "at_us": 439532, "node": "node-2", "for_ms": 278},
    {"fault": "damage_disk", "at_us": 645100, "node": "node-3", "how": "zeros"}, {"fault": "crash",
    "at_us": 645100, "node": "node-3", "restart_after_ms": 71, "kills": true},
    {"fault": "power_cut", "after": {"did": "sync", "from_ms": 558}, "node": "node-1",
    "for_ms": 37}, {"fault": "churn", "after": {"did": "ack", "from_ms": 552}, "node": "actor",
    "for_ms": 1463, "by_us": 31751}]})");
}

TEST_CASE("rare damage: a note that outlives a power loss shows that damage is not at the end") {
  passes(R"(
    {"seed": 13, "cluster": {"followers": 1}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 3, "value_bytes": 1000}, "faults": [{"fault": "crash",
    "after": {"did": "ship", "from_ms": 5}, "node": "actor", "restart_after_ms": 0},
    {"fault": "damage_disk", "at_ms": 0, "node": "leader", "among_last": 5, "how": "zeros"},
    {"fault": "crash", "at_ms": 100, "node": "leader", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "after": {"node": "leader", "did": "append", "from_ms": 5},
    "node": "leader", "among_last": 3, "how": "zeros"}, {"fault": "power_cut",
    "after": {"did": "append", "from_ms": 5}, "node": "leader", "for_ms": 1}]})");
}

TEST_CASE(
    "rare damage: no majority loses its logs while the leader that it has replaced is paused") {
  passes(R"(
    {"profile": "replicated_log", "seed": 10, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 150}}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1}, "faults": [{"fault": "pause", "at_ms": 200, "node": "node-1",
    "for_ms": 200}, {"fault": "wipe_disk", "after": {"did": "ship"}, "node": "node-3"},
    {"fault": "crash", "after": {"did": "ship", "from_ms": 178},
    "node": "node-3", "restart_after_ms": 0, "kills": true}, {"fault": "wipe_disk",
    "after": {"node": "node-2", "did": "election"}, "node": "node-2"}, {"fault": "crash",
    "after": {"node": "node-2", "did": "election"}, "node": "node-2", "restart_after_ms": 0,
    "kills": true}]})",
         1);
}

TEST_CASE("rare damage: no majority loses its logs after one of it has copied a replaced leader") {
  passes(R"(
    {"profile": "replicated_log", "seed": 12, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 150}, "eager_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 3000}}, "workload": {"writes": 1},
    "faults": [{"fault": "pause", "after": {"did": "ship", "from_ms": 200}, "node": "actor",
    "for_ms": 345}, {"fault": "pause", "after": {"did": "ship"}, "node": "actor", "for_ms": 405},
    {"fault": "wipe_disk", "after": {"node": "node-3", "did": "commit"}, "node": "node-3"},
    {"fault": "crash", "after": {"node": "node-3", "did": "commit"},
    "node": "node-3", "restart_after_ms": 0, "kills": true}, {"fault": "wipe_disk",
    "after": {"did": "election"}, "node": "node-2"}, {"fault": "crash",
    "after": {"did": "election", "from_ms": 196, "wait_us": 1000}, "node": "node-2",
    "restart_after_ms": 0, "kills": true}]})",
         1);
}

TEST_CASE("rare damage: a note outlives a power loss, and an earlier attempt has its lost chunk") {
  passes(R"(
    {"profile": "replicated_log", "seed": 52, "cluster": {"election_timeout_ms": {"min": 100,
    "max": 250}, "eager_percent": 100, "snapshot_bytes": 1819, "ship_bytes": 1641},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100, "page_sectors": 1}, "workload": {"keys": 3, "writes": 12,
    "value_bytes": 708, "think_us": 2000, "reads_percent": 35, "cas_percent": 30,
    "pipeline": 10}, "faults": [{"fault": "partition", "at_ms": 300, "node": "node-3",
    "for_ms": 1, "peer": "node-2"}, {"fault": "crash", "at_ms": 400, "node": "node-2",
    "restart_after_ms": 0}, {"fault": "crash", "at_ms": 300, "node": "node-2",
    "restart_after_ms": 0}, {"fault": "disk_full", "at_ms": 300, "node": "node-2", "for_ms": 1},
    {"fault": "damage_disk", "after": {"did": "recovery"}, "node": "node-1", "how": "zeros"},
    {"fault": "crash", "after": {"did": "recovery", "from_ms": 500}, "node": "node-1",
    "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk", "after": {"did": "ack",
    "from_ms": 200}, "node": "node-1", "among_last": 7, "how": "last_record"},
    {"fault": "crash", "after": {"did": "ack"}, "node": "node-1", "restart_after_ms": 0,
    "kills": true}, {"fault": "power_cut", "after": {"did": "ack", "from_ms": 200},
    "node": "actor", "for_ms": 1}, {"fault": "power_cut", "after": {"did": "append",
    "from_ms": 200, "wait_us": 100}, "node": "actor", "for_ms": 1}]})");
}

TEST_CASE("rare damage: a dropped head does not count as growth once its snapshot is corrupted") {
  passes(R"(
    {"profile": "replicated_log", "cluster": {"snapshot_bytes": 4417}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1, "value_bytes": 20000}, "faults": [{"fault": "crash",
    "after": {"did": "snapshot", "wait_us": 100}, "node": "actor", "restart_after_ms": 0,
    "kills": true}, {"fault": "damage_disk", "after": {"did": "truncation"}, "node": "actor",
    "among_last": 1}, {"fault": "churn", "at_ms": 100, "node": "node-1", "for_ms": 250,
    "by_us": 138311}]})");
}

TEST_CASE("rare damage: a dropped head returns with a snapshot that the repair has cut below") {
  passes(R"(
    {"profile": "replicated_log", "seed": 1246, "cluster": {"election_timeout_ms": {"min": 100,
    "max": 250}, "snapshot_bytes": 1830, "log_kept_bytes": 1939, "ship_bytes": 285},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 8, "value_bytes": 355, "key_bytes": 100,
    "records_percent": 80, "think_us": 50000, "deletes_percent": 10, "pipeline": 2},
    "faults": [{"fault": "crash", "after": {"did": "install"}, "node": "actor",
    "restart_after_ms": 0}, {"fault": "disk_full", "after": {"did": "ship", "from_ms": 200},
    "node": "actor", "for_ms": 100}, {"fault": "damage_disk", "after": {"did": "snapshot",
    "from_ms": 200}, "node": "actor", "among_last": 5}, {"fault": "crash",
    "after": {"did": "snapshot", "from_ms": 320, "wait_us": 100}, "node": "actor",
    "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a leader that has lost its log unnoticed is killed during its restore") {
  passes(R"(
    {"seed": 24, "cluster": {"followers": 3, "hides_damage": true},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 3000}}, "workload": {"writes": 1},
    "faults": [{"fault": "crash", "after": {"did": "append", "from_ms": 7}, "node": "actor",
    "restart_after_ms": 0, "kills": true}, {"fault": "crash", "at_ms": 0, "node": "follower-1",
    "restart_after_ms": 5}, {"fault": "crash", "after": {"did": "ack"}, "node": "actor",
    "restart_after_ms": 0}, {"fault": "damage_disk", "after": {"did": "start"}, "node": "leader",
    "among_last": 4, "how": "tail"}, {"fault": "power_cut", "after": {"did": "append",
    "from_ms": 2, "wait_us": 1000}, "node": "actor", "for_ms": 1}, {"fault": "power_cut",
    "after": {"did": "append", "from_ms": 5}, "node": "follower-1", "for_ms": 1}]})");
}

TEST_CASE("rare damage: zeros change only a record that was never synced") {
  passes(R"(
    {"seed": 6, "cluster": {"followers": 1, "first_lsn": 65535}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1, "value_bytes": 78}, "faults": [{"fault": "crash", "at_ms": 100,
    "node": "leader", "restart_after_ms": 0}, {"fault": "damage_disk", "after": {"node": "leader",
    "did": "ship", "from_ms": 2}, "node": "leader", "among_last": 3, "how": "zeros"},
    {"fault": "crash", "after": {"node": "leader", "did": "ship", "from_ms": 2}, "node": "leader",
    "restart_after_ms": 0, "kills": true}, {"fault": "crash", "after": {"node": "leader",
    "did": "commit"}, "node": "leader", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a dropped head returns, but its node has noted a longer log") {
  passes(R"(
    {"profile": "replicated_log", "seed": 731, "cluster": {"election_timeout_ms": {"min": 100,
    "max": 250}, "eager_percent": 100, "snapshot_bytes": 261, "ship_bytes": 70},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 11, "pipeline": 9, "pipelined_percent": 60,
    "stays_percent": 50}, "faults": [{"fault": "delay", "after": {"did": "reply"},
    "node": "node-1", "for_ms": 1, "by_us": 1, "peer": "node-2"}, {"fault": "partition",
    "after": {"did": "reply"}, "node": "actor", "for_ms": 200, "direction": "to_peer"},
    {"fault": "damage_disk", "after": {"node": "node-2", "did": "ack"}, "node": "node-2"},
    {"fault": "crash", "after": {"node": "node-2", "did": "ack"}, "node": "node-2",
    "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk", "after": {"node": "node-3",
    "did": "start"}, "node": "node-3", "among_last": 10}, {"fault": "crash",
    "after": {"node": "node-3", "did": "start", "from_ms": 1}, "node": "node-3",
    "restart_after_ms": 0, "kills": true}, {"fault": "power_cut", "after": {"did": "append",
    "from_ms": 337}, "node": "actor", "for_ms": 1}]})");
}

TEST_CASE("rare damage: a vote counts after its voter has cut the dropped head that held it") {
  passes(R"(
    {"profile": "replicated_log", "seed": 374, "cluster": {"election_timeout_ms": {"min": 100,
    "max": 250}, "eager_percent": 100, "snapshot_bytes": 202, "gathers_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 1}, "faults": [{"fault": "pause",
    "after": {"did": "sync"}, "node": "actor", "for_ms": 389}, {"fault": "damage_disk",
    "at_ms": 400, "node": "node-3", "how": "tail"}, {"fault": "crash", "at_ms": 400,
    "node": "node-3", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: zeros leave a size that fits, and values contain records") {
  passes(R"(
    {"seed": 1799098080408051, "cluster": {"followers": 3, "max_waits": 7,
    "gathers_percent": 100}, "network": {"early_error_percent": 25},
    "disk": {"sync": {"min": 100, "max": 12000}}, "clock": {"drift_ppm": {"min": -300,
    "max": 300}}, "workload": {"clients": 4, "keys": 4, "value_bytes": 458,
    "key_bytes": {"min": 100, "max": 300}, "records_percent": 100, "think_us": 6926,
    "reads_percent": 20, "deletes_percent": 10, "pipelined_percent": 30},
    "faults": [{"fault": "crash", "at_us": 16723, "node": "follower-3", "restart_after_ms": 11},
    {"fault": "damage_disk", "at_us": 22041, "node": "follower-2", "how": "zeros"},
    {"fault": "crash", "at_us": 22041, "node": "follower-2", "restart_after_ms": 3,
    "kills": true}]})");
}

TEST_CASE("rare damage: zeros look like a torn tail that begins inside a value") {
  passes(R"(
    {"profile": "replicated_log", "seed": 9, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "snapshot_bytes": 306, "write_timeout_ms": 200,
    "hides_damage": true, "ship_bytes": 109, "gathers_percent": 100}, "network": {"delay": 200},
    "disk": {"sync": {"min": 100, "max": 12000}, "page_sectors": 1},
    "workload": {"value_bytes": 469, "key_bytes": {"min": 1, "max": 700},
    "records_percent": 100, "think_us": 6901, "reads_percent": 20, "pipelined_percent": 25},
    "faults": [{"fault": "disk_full", "at_us": 196261, "node": "leader", "for_ms": 89,
    "room_bytes": 19}, {"fault": "damage_disk", "after": {"did": "ship", "from_ms": 312},
    "node": "node-3", "among_last": 5, "how": "zeros"}, {"fault": "crash",
    "after": {"did": "ship", "from_ms": 312}, "node": "node-3", "restart_after_ms": 8,
    "kills": true}, {"fault": "damage_disk", "after": {"did": "ship", "from_ms": 269},
    "node": "node-3", "among_last": 3, "how": "zeros"}]})");
}

TEST_CASE("rare damage: a follower is damaged while its records are on their way to the leader") {
  passes(R"(
    {"seed": 11, "cluster": {"followers": 1, "quorum": "majority_of_all"},
    "network": {"split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 1}, "faults": [{"fault": "damage_disk",
    "at_ms": 0, "node": "follower-1", "among_last": 5}, {"fault": "crash", "at_ms": 24,
    "node": "follower-1", "restart_after_ms": 0, "kills": true}, {"fault": "wipe_disk",
    "at_ms": 0, "node": "leader"}, {"fault": "crash", "at_us": 12404, "node": "leader",
    "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: zeros hit records that an earlier repair has brought back") {
  passes(R"(
    {"seed": 8, "cluster": {"quorum": "majority_of_all"}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100,
    "page_sectors": 1}, "workload": {"clients": 2, "writes": 4, "value_bytes": 500,
    "records_percent": 100, "think_us": 1000, "reads_percent": 5},
    "faults": [{"fault": "slow_disk", "after": {"did": "repair"}, "node": "actor", "for_ms": 2,
    "by_us": 1000}, {"fault": "crash", "after": {"node": "follower-1", "did": "repair"},
    "node": "follower-1", "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk",
    "after": {"node": "follower-1", "did": "ack", "from_ms": 2}, "node": "follower-1",
    "among_last": 2, "how": "zeros"}, {"fault": "crash", "after": {"node": "follower-1",
    "did": "ack", "from_ms": 2}, "node": "follower-1", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "after": {"node": "follower-1", "did": "sync"},
    "node": "follower-1", "among_last": 8}, {"fault": "crash", "after": {"node": "follower-1",
    "did": "sync", "from_ms": 2}, "node": "follower-1", "restart_after_ms": 0, "kills": true},
    {"fault": "power_cut", "after": {"did": "start", "from_ms": 1, "wait_us": 829},
    "node": "actor", "for_ms": 1}]})");
}

TEST_CASE("rare damage: a second corruption comes before the first one is repaired") {
  passes(R"(
    {"seed": 13, "cluster": {"quorum": "majority_of_all", "hides_damage": true},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 4, "value_bytes": 200, "records_percent": 100,
    "think_us": 5000}, "faults": [{"fault": "crash",
    "after": {"node": "follower-1", "did": "start", "from_ms": 1}, "node": "follower-1",
    "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk",
    "after": {"node": "follower-1", "did": "sync", "wait_us": 2000}, "node": "follower-1",
    "among_last": 6}, {"fault": "crash", "after": {"node": "follower-1", "did": "sync",
    "wait_us": 20000}, "node": "follower-1", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "after": {"node": "follower-1", "did": "ack", "from_ms": 22},
    "node": "follower-1", "among_last": 8, "how": "zeros"}, {"fault": "crash",
    "after": {"did": "ack", "from_ms": 22}, "node": "follower-1", "restart_after_ms": 0,
    "kills": true}, {"fault": "power_cut", "after": {"did": "append", "from_ms": 1},
    "node": "actor", "for_ms": 2}]})");
}

TEST_CASE("rare damage: the last hello ends a node's doubt, and it votes in the same turn") {
  passes(R"(
    {"profile": "replicated_log", "seed": 12, "cluster": {"election": "adopt"},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 1}, "faults": [
    {"fault": "black_hole", "at_ms": 200, "node": "node-1", "for_ms": 441, "peer": "node-3"},
    {"fault": "black_hole", "at_ms": 200, "node": "node-1", "for_ms": 385, "peer": "node-2"},
    {"fault": "wipe_disk", "at_ms": 200, "node": "node-2"},
    {"fault": "crash", "at_ms": 300, "node": "node-2", "restart_after_ms": 0, "kills": true}]})");
}

TEST_CASE("rare damage: a node is stopped in the turn in which its repair ends") {
  passes(R"(
    {"cluster": {"followers": 1, "gathers_percent": 100}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1}, "faults": [{"fault": "wipe_disk", "at_ms": 0, "node": "leader"},
    {"fault": "stop", "at_ms": 100, "node": "leader", "restart_after_ms": 0}, {"fault": "stop",
    "after": {"did": "sync", "from_ms": 2}, "node": "actor", "restart_after_ms": 0}]})");
}

TEST_CASE("rare damage: a break before a cut brings back as many older records") {
  passes(R"(
    {"cluster": {"followers": 1}, "network": {"delay": 200, "split_percent": 0, "join_percent":
    0, "short_write_percent": 0}, "disk": {"sync": 100}, "workload": {"clients": 2, "writes":
    4, "pipeline": 2}, "faults": [{"fault": "crash", "after": {"did": "ship", "from_ms": 2},
    "node": "actor", "restart_after_ms": 0}, {"fault": "crash", "at_ms": 10, "node": "leader",
    "restart_after_ms": 0}, {"fault": "crash", "after": {"did": "sync", "from_ms": 2}, "node":
    "follower-1", "restart_after_ms": 0}, {"fault": "slow_disk", "at_ms": 1, "node": "leader",
    "for_ms": 5, "by_us": 5000}, {"fault": "crash", "after": {"node": "leader", "did": "start",
    "wait_us": 5000}, "node": "leader", "restart_after_ms": 0, "kills": true}, {"fault":
    "damage_disk", "after": {"did": "reply"}, "node": "follower-1"}, {"fault": "crash",
    "after": {"did": "reply"}, "node": "follower-1", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "at_ms": 0, "node": "follower-1", "among_last": 1}]})");
}

TEST_CASE("rare damage: a leader waits while only a corrupted follower has more records") {
  passes(R"(
    {"seed": 4, "cluster": {"followers": 3}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100}, "workload": {"writes":
    4, "value_bytes": 50, "pipeline": 4}, "faults": [{"fault": "crash", "at_ms": 0, "node":
    "follower-1", "restart_after_ms": 10}, {"fault": "disk_full", "at_ms": 0, "node":
    "follower-3", "for_ms": 2, "room_bytes": 363}, {"fault": "crash", "at_ms": 10, "node":
    "leader", "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk", "at_ms": 0,
    "node": "follower-2", "among_last": 3}, {"fault": "crash", "at_ms": 10, "node":
    "follower-2", "restart_after_ms": 0, "kills": true}, {"fault": "damage_disk", "at_ms": 0,
    "node": "leader", "among_last": 8}]})");
}

TEST_CASE("rare damage: a head that was dropped for a lost snapshot is dropped again") {
  passes(R"(
    {"profile": "replicated_log", "seed": 59, "cluster": {"election_timeout_ms": 100,
    "snapshot_bytes": 217, "log_kept_bytes": 1116, "hides_damage": true}, "network": {"delay":
    200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync":
    100}, "workload": {"writes": 10}, "faults": [{"fault": "damage_disk", "at_ms": 100, "node":
    "node-3", "among_last": 9}, {"fault": "crash", "at_ms": 170, "node": "node-3",
    "restart_after_ms": 0, "kills": true}, {"fault": "power_cut", "at_ms": 200, "node":
    "node-1", "for_ms": 1}]})");
}

TEST_CASE("rare damage: an interrupted snapshot has left a copy of a broken chunk") {
  passes(R"(
    {"profile": "replicated_log", "seed": 11, "cluster": {"election_timeout_ms": 100,
    "snapshot_bytes": 172, "log_kept_bytes": 2016, "hides_damage": true, "ship_bytes": 171},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "workload": {"writes": 3, "value_bytes": 36, "records_percent": 30},
    "faults": [{"fault": "damage_disk", "at_ms": 200, "node": "node-2", "among_last": 1},
    {"fault": "crash", "at_ms": 200, "node": "node-2", "restart_after_ms": 0, "kills": true},
    {"fault": "damage_disk", "at_ms": 210, "node": "node-2", "among_last": 17}, {"fault":
    "crash", "at_ms": 210, "node": "node-2", "restart_after_ms": 0, "kills": true}, {"fault":
    "damage_disk", "at_ms": 210, "node": "node-2", "among_last": 10}]})");
}

TEST_CASE("rare damage: a leader answers a read in the turn that ends its repair") {
  passes(R"(
    {"seed": 5, "cluster": {"followers": 1, "quorum": "majority_of_all", "gathers_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 12000}}, "workload": {"writes": 4, "think_us": 57884,
    "reads_percent": 20}, "faults": [{"fault": "crash", "after": {"did": "append", "from_ms": 20},
    "node": "actor", "restart_after_ms": 0, "kills": true}, {"fault": "pause", "at_ms": 210,
    "node": "leader", "for_ms": 2}, {"fault": "damage_disk", "at_ms": 0, "node": "leader",
    "among_last": 3}, {"fault": "crash", "at_ms": 40, "node": "leader", "restart_after_ms": 50,
    "kills": true}]})");
}

TEST_CASE("rare damage: a node ends its repair and votes in a turn that a kill cuts short") {
  passes(R"(
    {"profile": "replicated_log", "seed": 17, "cluster": {"election_timeout_ms": {"min": 100,
    "max": 150}, "eager_percent": 100, "gathers_percent": 100}, "network": {"delay": {"min": 80,
    "max": 3000, "distribution": "long_tail"}, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0, "batch_us": 250, "early_error_percent": 25}, "disk": {"sync":
    {"min": 100, "max": 3000}, "page_sectors": 1}, "workload": {"writes": 1}, "faults":
    [{"fault": "hold", "after": {"did": "vote"}, "node": "actor", "by_us": 200000}, {"fault":
    "cut", "after": {"did": "ship"}, "node": "actor"}, {"fault": "crash", "at_ms": 115, "node":
    "leader", "restart_after_ms": 20}, {"fault": "crash", "after": {"did": "ack"}, "node":
    "actor", "restart_after_ms": 0, "kills": true}, {"fault": "crash", "at_us": 64329, "node":
    "node-1", "restart_after_ms": 50, "kills": true}, {"fault": "pause", "at_ms": 100, "node":
    "node-2", "for_ms": 20}, {"fault": "wipe_disk", "at_ms": 140, "node": "node-3"}, {"fault":
    "crash", "at_us": 147144, "node": "node-3", "restart_after_ms": 20, "kills": true}]})");
}

}  // namespace rare_damage_test
