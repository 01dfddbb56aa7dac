// Nodes that start with an empty folder and without --rejoin, in both profiles.
#include "core/protocol/doubt.h"

#include <doctest/doctest.h>

#include <string>

#include "core/protocol/cluster_fixture.h"
#include "core/protocol/council_fixture.h"

namespace doubt_test {
namespace {

using namespace quorate;

constexpr int kMostRounds = 30;  // more than a catch-up of five records takes
constexpr const char* kRescue =
    "can't recover its log: all members are there, but too few have whole logs";

void one_by_one(NodeConfig& config) { config.ship_bytes = config.window_bytes = ByteCount(1); }

// A cluster with a fixed leader that has begun with empty folders, and has the log "1 2 3 4 5".
struct Written : Cluster {
  explicit Written(int followers, const Tweak& tweak = one_by_one) : Cluster(followers, tweak) {
    for (int id = 1; id <= followers + 1; ++id) node(static_cast<std::uint32_t>(id)).replace_disk();
    start();
    for (int n = 1; n <= 5; ++n) write("k" + std::to_string(n) + "=" + std::to_string(n));
    answers();
  }
  // The node comes back with a new disk, and has so many rounds to catch up.
  Written& replace(std::uint32_t id, int rounds) {
    kill(id);
    node(id).replace_disk();
    node(id).start();
    connect_some();
    for (; rounds > 0; --rounds) run(1).connect_some();
    return *this;
  }
  bool is_loading(std::uint32_t id) { return node(id).node().is_loading(); }
};

// ---- with a fixed leader

TEST_CASE("doubt: an empty follower is loading until it has its leader's log, and its mark knows") {
  Written c(2);
  c.replace(3, 0);
  for (int round = 0; round < kMostRounds && c.is_loading(3); ++round) c.run(1).connect_some();
  CHECK_FALSE(c.is_loading(3));
  CHECK(c.node(3).node().log().durable() == Lsn(5));
  CHECK(c.node(3).stored.loss == Loss());
  CHECK(c.node(3).tells("is catching up: leader has records up to LSN=5"));
}

TEST_CASE(
    "doubt: a follower takes nothing from a longer log before its mark says that it lacks it") {
  Written c(2);
  c.hold_sync(3);
  c.replace(3, kMostRounds);
  CHECK(c.node(3).file().empty());
  c.hold_sync(3, false).connect_all();
  CHECK(c.node(3).log() == "1 2 3 4 5");
}

TEST_CASE("doubt: whenever the next disks go, the leader has all writes or waits for the rescue") {
  int waits = 0;
  for (int rounds = 3; rounds < kMostRounds; ++rounds) {
    for (const bool restarts : {false, true}) {
      CAPTURE(rounds);
      CAPTURE(restarts);
      Written c(2);
      c.replace(3, rounds);
      const bool is_ready = !c.is_loading(3);
      c.keep_away(3).kill(1);
      if (restarts) c.kill(3).node(3).start();
      c.replace(2, 0).replace(1, 0).let_back(3).connect_all();
      CHECK(c.leader().node().is_serving() == (c.leader().log() == "1 2 3 4 5"));
      CHECK(c.leader().node().is_serving() != c.leader().tells(kRescue));
      if (is_ready) CHECK(c.leader().node().is_serving());
      waits += c.leader().tells(kRescue) ? 1 : 0;
    }
  }
  CHECK(waits >= 10);
}

TEST_CASE("doubt: a leader's own fragment does not pass for the whole log either") {
  int waits = 0;
  for (int rounds = 0; rounds < kMostRounds; ++rounds) {
    for (const bool restarts : {false, true}) {
      CAPTURE(rounds);
      CAPTURE(restarts);
      Written c(2);
      c.replace(1, rounds);
      const bool has_copied = !c.leader().log().empty();
      c.keep_away(2).keep_away(3).kill(2).kill(3);
      if (restarts) c.kill(1).node(1).start();
      c.replace(2, 0).replace(3, 0).let_back(2).let_back(3).connect_all();
      if (has_copied && c.leader().node().is_serving()) CHECK(c.leader().log() == "1 2 3 4 5");
      CHECK(c.leader().node().is_serving() != c.leader().tells(kRescue));
      waits += c.leader().tells(kRescue) ? 1 : 0;
    }
  }
  CHECK(waits >= 10);
}

TEST_CASE("doubt: a corrupted leader does not begin with followers that all have new disks") {
  Written c(2);
  c.kill(1).kill(2).kill(3);
  c.node(1).file().back() ^= 1;
  c.node(1).start();
  c.replace(2, 0).replace(3, 0).connect_all();
  CHECK_FALSE(c.leader().node().is_serving());
  CHECK(c.leader().tells(kRescue));
}

TEST_CASE("doubt: a leader copies nothing before its mark says that it is catching up") {
  Written c(2);
  c.hold_sync(1);
  c.replace(1, kMostRounds);
  CHECK(c.leader().file().empty());
  c.hold_sync(1, false).connect_all();
  CHECK(c.leader().log() == "1 2 3 4 5");
  CHECK_FALSE(c.is_loading(1));
}

TEST_CASE("doubt: fragments do not truncate the good copy of a follower that was away") {
  Written c(4);
  c.keep_away(5);
  for (const std::uint32_t id : {2U, 3U, 4U}) c.replace(id, 8).keep_away(id);
  c.replace(1, 0).let_back(2).let_back(3).let_back(4).pass(1000);
  CHECK(c.leader().tells("has not recovered its log yet: waits for follower-4"));
  c.let_back(5);
  CHECK(c.leader().tells(kRescue));
  CHECK(c.node(5).log() == "1 2 3 4 5");
}

TEST_CASE("doubt: a first start needs only Q followers, and a late one just catches up") {
  Cluster c(3);
  for (const std::uint32_t id : {1U, 2U, 3U, 4U}) c.node(id).replace_disk();
  c.keep_away(4).start().write("k=1").pass(5000);
  CHECK(c.answers() == "1:ok");
  CHECK(c.node(4).tells("is catching up: waits for leader"));
  c.let_back(4).connect_all();
  CHECK(c.logs() == "1 | 1 | 1 | 1");
  CHECK_FALSE(c.node(4).node().is_loading());
  CHECK_FALSE(c.node(4).story().contains("lost"));
}

TEST_CASE("doubt: a new leader takes no write before its mark is free of doubt") {
  Stage leader(config_of(1, 1));
  leader.replace_disk();
  leader.start().hello(2, "0").sync().ack(2, 0);
  CHECK(leader.request("set k 1").answers() == "1:loading");
  CHECK(leader.sync().request("set k 2").log() == "2");
}

TEST_CASE("doubt: a follower that has lost only its mark is whole at its leader's hello") {
  Written c(2);
  c.kill(3).node(3).stored.loss = {TailLoss::unknown, true};
  c.node(3).start();
  CHECK(c.is_loading(3));
  c.connect_all();
  CHECK_FALSE(c.is_loading(3));
  CHECK(c.node(3).story().find("catching up") == std::string::npos);
}

// ---- with elections

TEST_CASE("doubt: nodes that are catching up elect nobody with their fragments") {
  for (const ElectionRule rule : {ElectionRule::most_up_to_date, ElectionRule::adopt}) {
    for (const std::uint64_t copied : {0U, 2U}) {
      CAPTURE(copied);
      Council c(3, [rule](NodeConfig& config) {
        one_by_one(config);
        config.election = rule;
      });
      const std::uint32_t leader = c.start().elect();
      for (int n = 1; n <= 5; ++n) c.request(leader, "set k " + std::to_string(n));
      c.lose([copied](std::uint32_t, const Letter& letter) {
        const auto* ack = std::get_if<Ack>(&letter.message.body);
        return ack != nullptr && (ack->lsn >= Lsn(copied));
      });
      for (const std::uint32_t id : {leader % 3 + 1, (leader + 1) % 3 + 1, leader}) {
        c.crash(id).node(id).replace_disk();
        c.start(id).pass(50);
        if (id != leader) c.restart(id);
      }
      c.lose({});
      CHECK(c.elect() == 0);
      CHECK(c.node(leader).tells(
          "has not recovered its log yet: waits for enough members with intact logs"));
    }
  }
}

TEST_CASE("doubt: a node with an unknown loss leaves the election to one with a better log") {
  Council c(3, [](NodeConfig& config) { config.election = ElectionRule::adopt; });
  const std::uint32_t first = c.start().elect();
  c.request(first, "set k v");
  for (int turn = 0; turn < 12; ++turn) {
    const auto emptied = static_cast<std::uint32_t>(turn % 3 + 1);
    for (const std::uint32_t id : {1U, 2U, 3U}) c.crash(id);
    c.node(emptied).replace_disk();
    const std::uint32_t leader = c.start().elect();
    CHECK(leader != 0);
    CHECK(leader != emptied);
    c.pass(1000);
  }
}

TEST_CASE("doubt: records that a leader commits after they have met leave no node behind") {
  NodeConfig config = config_of(3, 2);
  config.profile = Profile::replicated_log;
  Stage node(config);
  node.replace_disk();
  node.start().hello(1, "0", 1).hello(2, "0", 1).sync().ship("0", "a", 1);
  REQUIRE(node.log() == "a");
  node.says(1, Ship{Lsn(1), Generation(1), Lsn(), Lsn(3), Lsn(3), 0});
  CHECK_FALSE(node.node().hello().restoring);
  CHECK_FALSE(node.sync().sync().node().is_loading());
}

TEST_CASE("doubt: a client's record in a log shows a commit, although its leader knows none") {
  for (const std::uint64_t earlier_records : {1U, 2U}) {
    NodeConfig config = config_of(3, 2);
    config.profile = Profile::replicated_log;
    Stage node(config);
    node.replace_disk();
    node.start().hello(1, "0", 2).hello(2, "0", 2).sync();
    const Lsn start(earlier_records);
    node.says(1, Ship{start, Generation(1), start, Lsn(), start.next(), 0});
    CHECK(node.node().hello().restoring == (earlier_records == 2));
  }
}

TEST_CASE("doubt: a corrupted node names the absent member whose log it needs") {
  Council c(3);
  const std::uint32_t leader = c.start().elect(), corrupted = leader % 3 + 1;
  c.request(leader, "set k v").crash(leader).crash(corrupted);
  c.node(corrupted).file().back() ^= 1;
  c.start(corrupted).pass(6000);
  CHECK(c.node(corrupted).tells("has not recovered its log yet: waits for " +
                                node_name(NodeId(leader))));
}

}  // namespace
}  // namespace doubt_test
