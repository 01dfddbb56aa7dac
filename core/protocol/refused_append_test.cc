// A full disk takes back all that a turn has appended. What the node has concluded from those
// records, or was about to send, must not outlive them (see Node::on(AppendRefused)).
#include <doctest/doctest.h>

#include "core/protocol/elected_fixture.h"
#include "core/protocol/founding.h"

namespace refused_append_test {

using namespace quorate;

PeerConnected hello_of(std::uint32_t peer, std::uint64_t generation) {
  return {NodeId(peer), Generation(generation), {0, Lsn(1), Generation(1), false}};
}

// A member of three that starts in doubt, and has heard from no peer yet.
struct Doubter : Seat {
  Doubter(const std::string& log, TailLoss found) {
    crash();
    loss = {found, found != TailLoss::none};
    start(file_with(log));
  }
  // Node 2 leads generation 2, and asks for a confirmation and an ack. Returns the answers.
  std::string answers_old_leader() {
    sent();
    confirm(2, 2, 1);
    shipped(2, 2, "0", "a@1 +@2");
    return sync().sent();
  }
};

// Returns the heads of the ships that the node has sent.
std::vector<Ship> ships_of(Stage& stage) {
  std::vector<Ship> ships;
  for (const Letter& letter : stage.take_letters())
    if (const auto* ship = std::get_if<Ship>(&letter.message.body)) ships.push_back(*ship);
  return ships;
}

const ClientRequest kWrite{ClientId(9), 1, OperationKind::set, "k", "refused"};

TEST_CASE("refused append: a node in doubt backs no leader older than a hello that it has heard") {
  Doubter node("", TailLoss::certain);
  node.disk_is_full = true;
  SUBCASE("the hello comes first") { node.tell_it(hello_of(3, 3)).tell_it(hello_of(2, 2)); }
  SUBCASE("the hello comes last") { node.tell_it(hello_of(2, 2)).tell_it(hello_of(3, 3)); }
  SUBCASE("both come in one turn") { node.tell_both(hello_of(3, 3), hello_of(2, 2)); }
  node.gone(3);
  REQUIRE(node.generation() == 0);
  node.disk_is_full = false;
  CHECK(node.answers_old_leader() == "2<heartbeat 0, 2<heartbeat 0");
  CHECK(node.generation() == 3);
}

TEST_CASE("refused append: a node without doubt has promised nothing, and stays with its leader") {
  Doubter node("a@1 g2", TailLoss::none);
  node.disk_is_full = true;
  node.tell_it(hello_of(3, 3)).tell_it(hello_of(2, 2));
  CHECK(node.answers_old_leader().starts_with("2<confirmed 1"));
}

TEST_CASE("refused append: a ship of older records does not announce the refused ones") {
  NodeConfig config = config_of(1, 1);
  config.ship_bytes = ByteCount(1);  // one record in each
  Stage leader(config);
  leader.start().sync().hello(2, "0").ack(2, 0).request("set k stored").sync().gone(2).sent();
  leader.disk_is_full = true;
  leader.tell_both(kWrite, PeerConnected{NodeId(2), Generation(), {config.cluster, {}, {}, true}});
  const std::vector<Ship> ships = ships_of(leader);
  REQUIRE(ships.size() == 1);
  CHECK(ships[0].last_lsn == Lsn(1));
}

TEST_CASE("refused append: no follower is asked whether it has a refused record") {
  Stage leader(config_of(1, 1));
  leader.start().sync().hello(2, "0").ack(2, 0).request("set k stored").sync().sent();
  leader.disk_is_full = true;
  const Message longer_log{NodeId(2), Generation(1), Ack{Lsn(7), AckStatus::mismatch}};
  leader.tell_both(kWrite, PeerSaid{NodeId(2), longer_log, {}});
  CHECK(leader.sent() == "");
  CHECK(leader.tell_it(DeadlinePassed{}).sent() == "2<ship nothing after 1@1");
}

// A shorter log would tell a follower in doubt that it has caught up.
TEST_CASE("refused append: a winner that can't store the log that it has adopted ships nothing") {
  NodeConfig config = seat_config(3, ElectionRule::adopt);
  config.ship_bytes = ByteCount(1);
  Seat winner("a@1 b@1", config);
  winner.win("3@1");
  winner.hello(3, "0", 0, true).sent();
  winner.disk_is_full = true;
  winner.gives(2, "2@1", "c@1", 3);
  CHECK(winner.role() == "follows");
  CHECK(ships_of(winner).empty());
}

TEST_CASE("refused append: another cluster's founding record is dropped again") {
  const auto founding = [](ClusterIdentity identity) {
    Bytes record;
    encode_record({Generation(1), Lsn(1), {}, 0, Op::set, kIdentityKey, identity_text(identity)},
                  record);
    return record;
  };
  const ClusterIdentity ours = draw_identity(1, true);
  Seat node;
  node.crash();
  node.start(founding(draw_identity(2, true)));
  node.meet();
  node.disk_is_full = true;
  node.says(2, Heartbeat::announcing(ours));
  node.says(2, ship_head("0", 1), founding(ours));
  node.disk_is_full = false;
  node.says(2, ship_head("0", 1), founding(ours));
  CHECK(find_founding(node.node().log()).identity == ours);
  CHECK(node.node().identity() == ours);
}

TEST_CASE("refused append: a log that begins with an unsynced snapshot is not called empty") {
  Seat node("a@1");
  const auto install = [&node](const std::string& log) {
    const TakenSnapshot taken = snapshot_of(log);
    node.offers(2, 1, taken);
    node.chunk(2, 1, taken, 0, taken.bytes.size() - 1);
    node.disk_is_full = log.ends_with("refused@1");
    node.chunk(2, 1, taken, taken.bytes.size() - 1, taken.bytes.size());
  };
  install("a@1 b@1");
  install("a@1 b@1 refused@1");
  REQUIRE(node.log() == "[2]");
  CHECK(node.node().hello().restoring);
}

TEST_CASE("refused append: a refused snapshot does not make a longer tail count as lost") {
  Seat node("a@1 x@1 y@1 z@1");
  const TakenSnapshot taken = snapshot_of("a@1 +@2 b@2");
  node.offers(2, 2, taken);
  node.sync().disk_is_full = true;
  node.chunk(2, 2, taken, 0, taken.bytes.size());
  node.disk_is_full = false;
  Ship head = ship_head("1@1", 1);
  head.last_lsn = Lsn(4);
  node.says(3, Message{NodeId(3), Generation(3), head}, records_of(Lsn(1), "+@2"));
  CHECK(node.sync().sent().ends_with("3<ack 2 success"));
  CHECK_FALSE(node.node().hello().restoring);
}

}  // namespace refused_append_test
