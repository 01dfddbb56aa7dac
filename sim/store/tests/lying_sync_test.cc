// The limit X7 of the fault model: the leader's disk reports a sync that it has not done.
#include <doctest/doctest.h>

#include "sim/store/nodes/live_world.h"

namespace lying_sync_test {

using namespace quorate;
using namespace quorate::sim;

// How many of three nodes have the confirmed write in the end.
int copies_left(Profile profile) {
  const NodeId leader(1);
  LiveSettings settings = calm_settings(2);
  settings.node.profile = profile;
  settings.stands_after = {milliseconds(100)};
  Witness witness;
  LiveWorld live(settings, witness, sound_rules(), false);
  World& world = live.world;
  const auto pass = [&](Duration time) {
    for (const Time until = world.now() + time; world.now() < until;) world.step(witness);
  };
  const auto copies = [&world] {
    int count = 0;
    for (const std::uint32_t n : {1U, 2U, 3U})
      count += driver_of(world, NodeId(n))->node()->log().state().find("k") != nullptr ? 1 : 0;
    return count;
  };

  const std::uint32_t pipe = world.client_dial(kFirstClient, leader);
  pass(milliseconds(200));
  REQUIRE(world.who_leads() == leader);
  const ByteCount really_durable = world.disk(leader).durable;
  const SyncMark really_marked = live.servers.folder(leader).mark();
  world.client_write(pipe, as_bytes("SET k v\r\n"));
  pass(milliseconds(200));
  Buffer answer;
  world.client_read(pipe, answer);
  REQUIRE(as_text(answer.bytes()) == "+OK\r\n");
  REQUIRE(copies() == 3);

  world.disk(leader).durable = really_durable;
  live.servers.folder(leader).store_mark(really_marked);
  world.lose_power(leader, ByteCount(), 0, 0, witness);
  world.start(leader, witness);
  pass(milliseconds(2000));
  return copies();
}

TEST_CASE("lying sync: a fixed leader gets the write back from its followers") {
  CHECK(copies_left(Profile::ack_quorum) == 3);
}

TEST_CASE("lying sync: elected nodes keep the write, and give it back") {
  CHECK(copies_left(Profile::replicated_log) == 3);
}

}  // namespace lying_sync_test
