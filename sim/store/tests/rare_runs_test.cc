// Rare runs in which no disk is corrupted or wiped; rare_damage_test.cc has the others.
#include <doctest/doctest.h>

#include <string>

#include "sim/store/tests/rare_runs_fixture.h"

namespace rare_runs_test {

using rare_runs_fixture::passes;

TEST_CASE("rare runs: a mismatch and an older ack in one turn leave no gap") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 17, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "ship_bytes": 18},
    "network": {"delay": {"min": 50, "max": 8000}, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 2, "value_bytes": 97}, "faults": [{"fault": "inject_ack",
    "at_ms": 400, "node": "node-1", "peer": "node-3", "ack": "foreign"}, {"fault": "crash",
    "at_ms": 200, "node": "node-1", "restart_after_ms": 0}, {"fault": "slow_disk",
    "at_ms": 100, "node": "node-1", "for_ms": 200, "by_us": 261370}]})");
}

TEST_CASE("rare runs: a node whose pause ends with the run has not heard of its sync yet") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 2, "cluster": {"snapshot_bytes": 104},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "pause", "at_ms": 400, "node": "node-2",
    "for_ms": 200}, {"fault": "pause", "after": {"did": "install"}, "node": "actor",
    "for_ms": 20}]})");
}

TEST_CASE("rare runs: of two CRC failures at once, that of the earlier record comes first") {
  passes(R"(
    {"about": "x", "seed": 13, "cluster": {"followers": 1, "ship_bytes": 85},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": {"min": 100, "max": 3000}},
    "workload": {"writes": 3, "think_us": 3930, "reads_percent": 20}, "faults": [
    {"fault": "corrupt", "after": {"did": "ship", "from_ms": 20}, "node": "leader",
    "peer": "follower-1"}, {"fault": "corrupt", "after": {"did": "ack", "from_ms": 50},
    "node": "leader", "peer": "follower-1"}, {"fault": "disk_full", "at_ms": 28,
    "node": "follower-1", "for_ms": 1}, {"fault": "black_hole", "after": {"did": "ship",
    "from_ms": 36, "wait_us": 200}, "node": "actor", "for_ms": 50}]})");
}

TEST_CASE("rare runs: a mismatch right after a CRC failure comes first") {
  passes(R"(
    {"about": "x", "seed": 19, "network": {"delay": {"min": 200, "max": 6000},
    "split_percent": 0}, "disk": {"sync": 100, "page_sectors": 1}, "workload": {"writes": 1},
    "faults": [{"fault": "partition", "after": {"did": "append", "from_ms": 50},
    "node": "actor", "for_ms": 100}, {"fault": "corrupt", "at_ms": 200, "node": "leader",
    "peer": "follower-1"}, {"fault": "corrupt", "after": {"did": "sync", "from_ms": 5},
    "node": "leader", "peer": "follower-1"}, {"fault": "crash", "after": {"did": "append",
    "from_ms": 1}, "node": "actor", "restart_after_ms": 1, "kills": true},
    {"fault": "wake_up", "at_ms": 0, "node": "follower-2", "for_ms": 356, "by_us": 1000}]})");
}

TEST_CASE("rare runs: a reship is withheld with a record that the leader's disk refuses") {
  passes(R"(
    {"about": "x", "seed": 8, "cluster": {"followers": 1, "gathers_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 200, "page_sectors": 1},
    "workload": {"clients": 2, "writes": 12, "value_bytes": 151, "think_us": 1000,
    "reads_percent": 20}, "faults": [{"fault": "corrupt", "after": {"did": "commit",
    "from_ms": 10}, "node": "leader", "peer": "follower-1"}, {"fault": "disk_full",
    "after": {"did": "ack", "from_ms": 10}, "node": "leader", "for_ms": 20,
    "room_bytes": 383}]})");
}

TEST_CASE("rare runs: a question about room from an earlier generation deposes nobody") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 5, "cluster": {"nodes": 5,
    "election_timeout_ms": {"min": 100, "max": 600}, "eager_percent": 100,
    "peer_silence_ms": 818}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "pause", "at_ms": 600, "node": "node-4",
    "for_ms": 500}, {"fault": "pause", "at_ms": 100, "node": "node-2", "for_ms": 716},
    {"fault": "disk_full", "at_ms": 100, "node": "node-4", "for_ms": 50,
    "room_bytes": 104}]})");
}

TEST_CASE(
    "rare runs: a vote is asked for after a refused append, while a snapshot is not durable") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 10, "cluster": {"election": "adopt",
    "snapshot_bytes": 120}, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 4, "think_us": 100000, "reads_percent": 35},
    "faults": [{"fault": "partition", "at_ms": 500, "node": "node-3", "for_ms": 1000,
    "peer": "node-2"}, {"fault": "crash", "at_ms": 600, "node": "node-2",
    "restart_after_ms": 0}, {"fault": "slow_disk", "after": {"did": "commit",
    "from_ms": 724, "wait_us": 500}, "node": "actor", "for_ms": 303, "by_us": 500000},
    {"fault": "disk_full", "after": {"did": "commit", "from_ms": 874}, "node": "node-1",
    "for_ms": 500}]})");
}

TEST_CASE("rare runs: an ack to the last leader leaves after one to its successor") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 193537,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "max_sessions": 2, "peer_silence_ms": 2959, "gathers_percent": 100},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0}, "disk": {"sync": {"min": 30, "max": 1000,
    "distribution": "long_tail"}}, "clock": {"drift_ppm": {"min": -200000, "max": 200000}},
    "workload": {"clients": 10, "writes": 20, "think_us": 56822, "reads_percent": 60,
    "pipeline": 7, "pipelined_percent": 25}, "faults": [{"fault": "hold", "at_ms": 400,
    "node": "node-3", "by_us": 200000, "peer": "node-2"}, {"fault": "partition",
    "at_ms": 222, "node": "node-1", "for_ms": 423}, {"fault": "partition", "at_ms": 30,
    "node": "node-1", "for_ms": 100, "peer": "node-3", "direction": "to_peer"},
    {"fault": "pause", "at_ms": 600, "node": "node-3", "for_ms": 500}]})");
}

TEST_CASE("rare runs: a node leads again after a full disk has lowered its mark") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 13, "cluster": {"election": "adopt",
    "snapshot_bytes": 572, "step_bytes": 95}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "disk_full",
    "after": {"did": "transfer"}, "node": "actor", "for_ms": 1}, {"fault": "churn",
    "at_ms": 2, "node": "node-1", "for_ms": 1942, "by_us": 168091}]})");
}

TEST_CASE("rare runs: a node that is behind may cut what a later generation has committed") {
  passes(R"(
    {"profile": "replicated_log", "seed": 454, "cluster": {"nodes": 5,
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "peer_silence_ms": 2000}, "network": {"delay": {"min": 50, "max": 8000}, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "workload": {"writes": 1}, "faults": [{"fault": "pause", "at_ms": 300, "node": "node-3",
    "for_ms": 335}, {"fault": "churn", "at_ms": 110, "node": "node-1", "for_ms": 375,
    "by_us": 84853}]})");
}

TEST_CASE("rare runs: a request after 128 open ones may be read late") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 8, "cluster": {"nodes": 2,
    "write_timeout_ms": 200, "ship_bytes": 60}, "network": {"delay": 200, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": {"min": 100, "max": 12000},
    "page_sectors": 1}, "workload": {"writes": 129, "deletes_percent": 10, "pipeline": 129}})");
}

TEST_CASE("rare runs: chunks that a backed-up leader drops are asked for at a heartbeat") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 2108128,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 900}, "eager_percent": 100,
    "snapshot_bytes": 564, "peer_silence_ms": 964}, "network": {"delay": {"min": 80,
    "max": 3000, "distribution": "long_tail"}, "early_error_percent": 25},
    "disk": {"sync": {"min": 30, "max": 6000, "distribution": "long_tail"},
    "page_sectors": 1}, "clock": {"drift_ppm": {"min": -200000, "max": 200000}},
    "workload": {"clients": 6, "writes": 4, "limits_percent": 12, "think_us": 71843,
    "reads_percent": 70, "pipeline": 6, "asks_leader_percent": 25},
    "faults": [{"fault": "hold", "at_ms": 10, "node": "leader", "by_us": 100000,
    "peer": "node-3"}, {"fault": "partition", "after": {"did": "commit", "from_ms": 200},
    "node": "actor", "for_ms": 369}, {"fault": "crash", "at_ms": 120, "node": "node-2",
    "restart_after_ms": 0, "kills": true}, {"fault": "crash", "at_ms": 200,
    "node": "node-2", "restart_after_ms": 31, "survives_percent": 62}, {"fault": "crash",
    "at_us": 193152, "node": "node-2", "restart_after_ms": 52}, {"fault": "crash",
    "at_us": 272406, "node": "leader", "restart_after_ms": 3}, {"fault": "disk_full",
    "after": {"did": "start", "from_ms": 193, "wait_us": 341}, "node": "actor",
    "for_ms": 45, "room_bytes": 28}, {"fault": "disk_full", "after": {"did": "transfer",
    "from_ms": 193}, "node": "actor", "for_ms": 288, "room_bytes": 46}, {"fault": "wake_up",
    "at_us": 366568, "node": "node-3", "for_ms": 327, "by_us": 21704},
    {"fault": "power_cut", "at_us": 195076, "node": "node-2", "for_ms": 13},
    {"fault": "fail_write", "at_us": 193693, "node": "leader"}]})");
}

TEST_CASE("rare runs: a refused snapshot may leave a repair to note") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "seed": 18,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 250}, "snapshot_bytes": 147,
    "peer_silence_ms": 2567, "ship_bytes": 81}, "network": {"delay": 200,
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100,
    "page_sectors": 1}, "workload": {"clients": 3, "writes": 23, "pipeline": 8},
    "faults": [{"fault": "crash", "at_ms": 100, "node": "node-1", "restart_after_ms": 0,
    "at_next_append": true}, {"fault": "disk_full", "after": {"did": "transfer"},
    "node": "actor", "for_ms": 1}, {"fault": "churn", "at_ms": 100, "node": "node-3",
    "for_ms": 1000, "by_us": 269062}]})");
}

TEST_CASE("rare runs: a late hello from before the founding leaves the present connection alone") {
  passes(R"(
    {"about": "x", "profile": "replicated_log", "cluster": {"nodes": 2, "election": "adopt",
    "has_identity": true}, "network": {"delay": 200, "split_percent": 0, "join_percent": 0,
    "short_write_percent": 0}, "disk": {"sync": 100, "page_sectors": 1},
    "workload": {"writes": 1}, "faults": [{"fault": "hold", "at_ms": 0, "node": "node-2",
    "by_us": 200000, "peer": "node-1"}, {"fault": "pause", "at_ms": 0, "node": "node-1",
    "for_ms": 20}]})");
}

TEST_CASE("rare runs: a fixed leader offers no snapshot after a mismatch at the base of its log") {
  passes(R"(
    {"about": "x", "cluster": {"followers": 1, "first_lsn": 65523}, "workload": {"writes": 1},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100}, "faults": [{"fault": "disk_full", "node": "follower-1", "for_ms": 2,
    "room_bytes": 77}]})");
}

TEST_CASE("rare runs: an empty follower that reconnects is no second member") {
  passes(R"(
    {"seed": 31230001177, "cluster": {"followers": 1, "gathers_percent": 100},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0, "batch_us": 250,
    "early_error_percent": 25}, "disk": {"page_sectors": 1}, "workload": {"clients": 3,
    "writes": 3, "repeats_percent": 60, "think_us": 504, "reads_percent": 20,
    "deletes_percent": 10}, "faults": [{"fault": "hold", "at_us": 12305, "node": "follower-1",
    "by_us": 259775, "peer": "leader"}, {"fault": "pause", "at_us": 1689, "node": "leader",
    "for_ms": 258}]})");
}

TEST_CASE("rare runs: a stop does not repeat a sync that has failed unnoticed") {
  passes(R"(
    {"seed": 3, "cluster": {"followers": 1}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": {"min": 100, "max": 12000},
    "page_sectors": 1}, "workload": {"writes": 1, "think_us": 536, "reads_percent": 10,
    "deletes_percent": 10, "half_close_percent": 25}, "faults": [{"fault": "pause", "at_ms": 1,
    "node": "leader", "for_ms": 24}, {"fault": "fail_sync", "at_ms": 2, "node": "leader",
    "restart_after_ms": 9}, {"fault": "stop", "at_ms": 9, "node": "leader",
    "restart_after_ms": 8}]})");
}

TEST_CASE("rare runs: a foreign hello comes in the turn in which that member's connection ends") {
  passes(R"(
    {"profile": "replicated_log", "seed": 9, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "gathers_percent": 100},
    "network": {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100, "page_sectors": 1}, "clock": {"drift_ppm": {"min": -200000,
    "max": 200000}}, "workload": {"writes": 1, "think_us": 49520, "reads_percent": 35,
    "deletes_percent": 10, "cas_percent": 30, "asks_leader_percent": 100, "stays_percent": 60,
    "half_close_percent": 25, "hang_up_percent": 15}, "faults": [{"fault": "pause",
    "at_us": 160269, "node": "leader", "for_ms": 711}, {"fault": "pause",
    "after": {"did": "vote", "from_ms": 156}, "node": "actor", "for_ms": 150},
    {"fault": "foreign_folder", "after": {"did": "append", "from_ms": 149, "wait_us": 816},
    "node": "actor", "for_ms": 726}, {"fault": "crash", "after": {"did": "append",
    "from_ms": 149, "wait_us": 816}, "node": "actor", "restart_after_ms": 1, "kills": true}]})");
}

TEST_CASE("rare runs: a snapshot that was put off waits for the next step of its node") {
  passes(R"(
    {"profile": "replicated_log", "seed": 2033921, "cluster": {"election": "adopt",
    "election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100,
    "snapshot_bytes": 155, "max_sessions": 13, "write_timeout_ms": 200, "peer_silence_ms": 464,
    "ship_bytes": 194}, "network": {"delay": {"min": 80, "max": 3000,
    "distribution": "long_tail"}, "split_percent": 0, "short_write_percent": 0},
    "disk": {"sync": 100, "page_sectors": 1}, "clock": {"drift_ppm": {"min": -200000,
    "max": 200000}}, "workload": {"writes": 7, "value_bytes": 13, "varied_lengths_percent": 50,
    "think_us": 81195, "deletes_percent": 10, "cas_percent": 30, "pipeline": 6,
    "pipelined_percent": 60, "asks_leader_percent": 100, "stays_percent": 50},
    "faults": [{"fault": "partition", "after": {"did": "reply", "from_ms": 66, "wait_us": 212},
    "node": "node-1", "for_ms": 846, "peer": "node-3", "direction": "to_peer"},
    {"fault": "disk_full", "after": {"did": "ship", "from_ms": 76, "wait_us": 156},
    "node": "node-1", "for_ms": 35, "room_bytes": 55}, {"fault": "churn", "at_us": 68809,
    "node": "node-2", "for_ms": 1744, "by_us": 192676}]})");
}

TEST_CASE("rare runs: a pre-vote omits a failed founding record, whose cut the disk refuses") {
  passes(R"(
    {"profile": "replicated_log", "seed": 270102320005670,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 250}, "eager_percent": 100},
    "network": {"delay": {"min": 50, "max": 8000}, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": {"min": 100, "max": 40000},
    "page_sectors": 1}, "clock": {"drift_ppm": {"min": -200000, "max": 200000}},
    "workload": {"writes": 1}, "faults": [{"fault": "disk_full", "after": {"did": "election"},
    "node": "node-3", "for_ms": 1}, {"fault": "disk_full", "after": {"did": "election",
    "from_ms": 200}, "node": "node-2", "for_ms": 185, "room_bytes": 52}, {"fault": "disk_full",
    "after": {"did": "ship"}, "node": "actor", "for_ms": 1}, {"fault": "disk_full",
    "after": {"did": "election"}, "node": "actor", "for_ms": 1}, {"fault": "power_cut",
    "at_ms": 200, "node": "node-3", "for_ms": 1, "peer": "node-1"}, {"fault": "churn",
    "at_ms": 300, "node": "node-2", "for_ms": 1000, "by_us": 279639}]})");
}

TEST_CASE("rare runs: a restarted leader fetches a write whose client is still waiting") {
  passes(R"(
    {"seed": 1798994896052236, "cluster": {"hides_damage": true},
    "network": {"delay": {"min": 80, "max": 3000, "distribution": "long_tail"},
    "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "workload": {"clients": 2,
    "writes": 3}, "faults": [{"fault": "hold", "at_ms": 100, "node": "leader", "by_us": 1,
    "peer": "follower-2"}, {"fault": "hold", "after": {"did": "ack"}, "node": "actor",
    "by_us": 1}, {"fault": "fail_sync", "after": {"did": "commit"}, "node": "follower-1",
    "restart_after_ms": 0}, {"fault": "power_cut", "after": {"did": "ack", "from_ms": 5},
    "node": "actor", "for_ms": 1}]})");
}

TEST_CASE("rare runs: a resumed node votes before it learns of a sync during its pause") {
  passes(R"(
    {"profile": "replicated_log", "seed": 1798995565437,
    "cluster": {"election_timeout_ms": {"min": 100, "max": 150}, "eager_percent": 100,
    "gathers_percent": 100}, "network": {"delay": {"min": 80, "max": 3000,
    "distribution": "long_tail"}, "split_percent": 0}, "disk": {"sync": {"min": 100,
    "max": 3000}}, "workload": {"writes": 1}, "faults": [{"fault": "cut", "after": {"did": "ack"},
    "node": "actor"}, {"fault": "crash", "after": {"did": "ack", "from_ms": 132}, "node": "actor",
    "restart_after_ms": 0, "kills": true}, {"fault": "crash", "at_ms": 200, "node": "node-3",
    "restart_after_ms": 0, "kills": true}, {"fault": "pause", "after": {"did": "commit"},
    "node": "actor", "for_ms": 2}, {"fault": "pause", "after": {"did": "ship", "wait_us": 1000},
    "node": "actor", "for_ms": 158}, {"fault": "stop", "at_ms": 0, "node": "node-2",
    "restart_after_ms": 1}]})");
}

TEST_CASE("rare runs: a deposed leader's disk refuses a snapshot that is shorter than its tail") {
  const std::string large =
      R"({"at_ms": 450, "key": "k", "node": "node-2", "value": ")" + std::string(300, 'x') + "\"}";
  const std::string scenario = R"(
    {"profile": "replicated_log", "cluster": {"stands_after_ms": [110, 200, 300],
    "snapshot_bytes": 900, "ship_bytes": 400}, "network": {"delay": 200, "split_percent": 0,
    "join_percent": 0, "short_write_percent": 0}, "disk": {"sync": 100},
    "faults": [{"fault": "partition", "at_ms": 150, "node": "node-1", "for_ms": 500},
    {"fault": "disk_full", "at_ms": 460, "node": "node-3", "for_ms": 5}, {"fault": "disk_full",
    "at_ms": 600, "node": "node-1", "for_ms": 200, "room_bytes": 60}, {"fault": "crash",
    "at_ms": 800, "node": "node-2"}, {"fault": "crash", "after": {"node": "node-1",
    "did": "truncation"}, "node": "node-3", "restart_after_ms": 0}], "workload": {"operations": [
    {"at_ms": 150, "client": 2, "key": "a", "node": "node-1", "value": "3"},
    {"at_ms": 150, "client": 3, "key": "a", "node": "node-1", "value": "4"},
    {"at_ms": 150, "client": 4, "key": "a", "node": "node-1", "value": "5"},)";
  passes((scenario + large + ',' + large + "]}}").c_str());
}

TEST_CASE("rare runs: a half-closed pipeline is answered for longer than a few timeouts") {
  passes(R"(
    {"seed": 2, "cluster": {"followers": 1, "max_waits": 3, "write_timeout_ms": 60}, "network":
    {"delay": {"min": 200, "max": 6000}, "split_percent": 0}, "disk": {"sync": {"min": 100, "max":
    12000}}, "workload": {"writes": 27, "pipeline": 27, "half_close_percent": 25}})");
}

TEST_CASE("rare runs: a restarted leader of a new cluster waits while a follower is blank") {
  passes(R"(
    {"seed": 880006016, "cluster": {"followers": 3, "quorum": "majority_of_all"}, "network":
    {"delay": 200, "split_percent": 0, "join_percent": 0, "short_write_percent": 0}, "disk":
    {"sync": {"min": 100, "max": 12000}}, "workload": {"writes": 1}, "faults": [{"fault": "crash",
    "at_ms": 20, "node": "follower-2"}, {"fault": "crash", "at_ms": 0, "node": "follower-3",
    "restart_after_ms": 20}, {"fault": "crash", "at_ms": 14, "node": "leader", "restart_after_ms":
    0, "kills": true}]})");
}

}  // namespace rare_runs_test
