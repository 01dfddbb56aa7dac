#include <doctest/doctest.h>

#include "sim/store/check/trial.h"

namespace always_hears_sound_peers_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("peers: damage is found only on a link that has had some") {
  Trial trial;
  trial.checker.corrupted(kLeader, kFirst, Lsn(1));
  CHECK(trial.decide(kFirst, FactKind::record_damaged, 1, kLeader).verdict() == "");
  CHECK(trial.decide(kFirst, FactKind::frame_damaged).verdict() == "");
  CHECK(trial.decide(kLeader, FactKind::frame_damaged, 0, kFirst).clause() == "S20");
}

TEST_CASE("peers: the silence of one peer is no reason to hang up on another") {
  for (const NodeId silent : {kFirst, kSecond}) {
    Trial trial;
    trial.checker.hung_up(kLeader, kFirst);
    trial.checker.decided(
        kLeader, {{FactKind::peer_silent, silent, Lsn()}, {FactKind::peer_gone, kFirst, Lsn()}});
    CHECK(trial.verdict() == (silent == kFirst ? "" : "always_hears_sound_peers"));
  }
}

TEST_CASE("peers: a frame that makes a running follower hang up is a violation at that moment") {
  Trial trial;
  for (const NodeId node : trial.evidence().nodes) trial.world.start(node, trial.checker);
  Bytes wrong_sender;
  encode_frame({kSecond, Generation(1), Heartbeat{}}, {}, wrong_sender);
  REQUIRE(trial.at(milliseconds(20)).world.inject(kLeader, kFirst, wrong_sender));
  CHECK(trial.at(milliseconds(21)).sentence() ==
        "follower-1 hung up on leader, which was not silent and whose frames had arrived intact");
}

}  // namespace always_hears_sound_peers_test
