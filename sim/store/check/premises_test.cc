// The premises of safety (sim/docs/store/recovery.md), broken without any harm. Whole runs with
// such a step are in sim/store/tests/swarm_reach_test.cc.
#include <doctest/doctest.h>

#include "sim/store/check/trial.h"
#include "sim/store/mistakes/mistakes.h"

namespace premises_test {

using namespace quorate;
using namespace quorate::sim;

// Node 1 has led generation 1, and node 3 has then voted for node 2 in generation 2.
Trial& replace_leader(Trial& trial) {
  return trial.all_enter(1, 1).enter(2, 2, 2).sync(2).enter(3, 2, 2).sync(3).vote(3, 2, 2);
}

TEST_CASE("premises: a new disk does not release a node from its vote") {
  for (const std::uint64_t generation : {1U, 2U}) {
    Trial trial(elected());
    replace_leader(trial).wipe(3).say(3, 1, generation, Confirmed{1});
    CHECK(trial.at_the_end() == (generation == 1 ? "always_keeps_promises" : ""));
  }
}

TEST_CASE("premises: a promise ends with the last disk that could tell of it") {
  for (const bool is_witness_first : {false, true}) {
    Trial trial(elected());
    replace_leader(trial).wipe(is_witness_first ? 2 : 3).wipe(is_witness_first ? 3 : 2);
    CHECK(trial.say(3, 1, 1, Confirmed{1}).at_the_end() == "");
  }
}

TEST_CASE("premises: a node with a new disk gives no second full vote in a generation") {
  for (const Ballot ballot : {Ballot::conditional, Ballot::granted}) {
    Trial trial(elected());
    replace_leader(trial).wipe(3).decide(3, FactKind::doubt_ended).enter(3, 2, 1).sync(3);
    trial.say(3, 1, 2, Vote::of(ballot, Generation(2), false));
    CHECK(trial.at_the_end() == (ballot == Ballot::granted ? "always_keeps_promises" : ""));
  }
}

TEST_CASE("premises: a node gives no full vote while it lacks a record that it has committed") {
  const auto verdict = [](bool is_committed, bool has_it_back) {
    Trial trial(elected());
    trial.hold(3, "a@1");
    if (is_committed) trial.hold(1, "a@1");
    // What the node itself believes plays no part.
    trial.wipe(3).decide(3, FactKind::doubt_ended);
    if (has_it_back) trial.hold(3, "a@1");
    return trial.would_vote(3, 2, 2).at_the_end();
  };
  CHECK(verdict(true, false) == "always_doubts_lost_tail");
  CHECK(verdict(true, true) == "");
  CHECK(verdict(false, false) == "");
}

TEST_CASE("premises: a record may be committed after one of its holders has lost it") {
  for (const Rules* rules : {&sound_rules(), find_mistake("empty_node_votes")->rules}) {
    Trial trial({.kind = kElectedLeader, .hides_damage = true}, *rules);
    trial.hold(3, "a@1").wipe(3).hold(1, "a@1");
    trial.world.start(kSecond, trial.checker);
    CHECK(trial.at_the_end() == (rules == &sound_rules() ? "" : "always_doubts_lost_tail"));
  }
}

TEST_CASE("premises: a fixed leader that has lost a write hears from every quorum") {
  for (const bool is_witness_intact : {false, true}) {
    Trial trial;
    trial.ask(1).all_hold(1).tell("+OK");
    if (!is_witness_intact) trial.wipe(kFirst);
    trial.wipe(kLeader).decide(kLeader, FactKind::peer_connected, 0, kFirst);
    CHECK(trial.decide(kLeader, FactKind::generation_entered).at_the_end() ==
          (is_witness_intact ? "" : "always_doubts_lost_tail"));
  }
}

TEST_CASE("premises: a fixed leader with a new disk writes in no generation that it has used") {
  for (const std::uint64_t generation : {2U, 3U}) {
    Trial trial;
    trial.hold(kLeader, 1, {"k", "a", 2}).wipe(kLeader).hold(kLeader, 1, {"k", "b", generation});
    CHECK(trial.at_the_end() == (generation == 2 ? "always_keeps_promises" : ""));
  }
}

TEST_CASE("premises: a first start hears from as many nodes as safety needs") {
  for (const std::uint32_t heard : {4U, 5U}) {
    Trial fixed({kFixedLeader, 6}), elects(elected(5));
    fixed.decide(kLeader, FactKind::started).decide(kLeader, FactKind::doubt_begun);
    elects.decide(1, FactKind::started);
    for (std::uint32_t peer = 2; peer <= heard; ++peer)
      for (Trial* trial : {&fixed, &elects})
        trial->decide(1, FactKind::peer_connected, 0, NodeId(peer));
    fixed.decide(kLeader, FactKind::generation_entered);
    const auto is_new = static_cast<std::uint64_t>(DoubtEnd::new_cluster);
    elects.checker.decided(NodeId(1), {{FactKind::doubt_ended, NodeId(), Lsn(), is_new, 0}});
    for (Trial* trial : {&fixed, &elects})
      CHECK(trial->at_the_end() == (heard == 4 ? "always_doubts_lost_tail" : ""));
  }
}

TEST_CASE("premises: the mark has what was synced, and each vote that is sent") {
  const auto verdict = [](ByteCount missing, NodeId vote) {
    Trial trial(elected());
    const ByteCount size(trial.enter(3, 1, 2).file_size(3));
    trial.servers.folder(NodeId(3)).store_mark({size - missing, {}, Generation(1), vote});
    trial.checker.durable(NodeId(3), size);
    return trial.vote(3, 2, 1).at_the_end();
  };
  CHECK(verdict(ByteCount(), NodeId(2)) == "");
  CHECK(verdict(ByteCount(1), NodeId(2)) == "always_sync_is_recorded");
  CHECK(verdict(ByteCount(), NodeId()) == "always_sync_is_recorded");
}

TEST_CASE("premises: a ship announces the leader's file, but may omit its newest records") {
  for (const std::uint64_t announced : {1U, 2U, 3U, 4U}) {
    CAPTURE(announced);
    Trial trial;
    Ship head;
    head.last_lsn = Lsn(announced);
    trial.hold(kLeader, "a@1 b@1").enter(kLeader, 2).hold(kLeader, "c@2");
    CHECK(trial.say(kLeader, kFirst, 2, head).at_the_end() ==
          (announced == 2 || announced == 3 ? "" : "always_announces_its_log"));
  }
}

}  // namespace premises_test
