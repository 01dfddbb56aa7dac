// The founding of elected clusters, and their meetings with foreign logs. A Council has no driver
// that compares hellos, so these tests show what holds even if two origins are equal.
#include "core/protocol/identity_guard.h"

#include <doctest/doctest.h>

#include "core/protocol/cluster_number.h"
#include "core/protocol/council_fixture.h"
#include "core/protocol/elected_fixture.h"
#include "core/protocol/founding.h"

namespace identity_guard_test {

using namespace quorate;

Bytes log_without_identity() { return file_with("g1 +@1 a@1 b@1 c@1 d@1"); }

// Node 1 stands first, then node 2, then node 3.
Council cluster(std::array<std::uint64_t, 3> seeds, ByteCount snapshot_bytes = {}) {
  return Council(3, [=](NodeConfig& config) {
    config.identity_seed = seeds[config.id.value() - 1];
    config.stands_after = milliseconds(std::int64_t{400} * config.id.value());
    config.snapshot_bytes = snapshot_bytes;
    config.log_kept_bytes = ByteCount();
  });
}

ClusterIdentity identity_at(Council& council, std::uint32_t id) {
  return council.node(id).node().identity();
}

bool share_identity(Council& council) {
  const ClusterIdentity first = identity_at(council, 1);
  return !first.is_none() && first == identity_at(council, 2) && first == identity_at(council, 3);
}

std::string value_at(Council& council, std::uint32_t id) {
  const std::string* const value = council.node(id).node().log().state().find("k");
  return value == nullptr ? "" : *value;
}

// Returns the log of node 3 of another cluster, which has had that many writes.
Bytes other_log(std::uint64_t seed, int writes, ByteCount snapshot_bytes = {}) {
  Council other = cluster({seed, seed, seed}, snapshot_bytes);
  REQUIRE(other.start().elect() == 1);
  while (writes-- > 0) other.request(1, "set k old");
  return other.pass(200).node(3).file();
}

TEST_CASE("identity: its text is read back, and no other text is") {
  for (std::uint64_t seed = 0; seed < 10'000; ++seed) {
    const ClusterIdentity drawn = draw_identity(seed, seed % 2 == 0);
    REQUIRE(origin_of(drawn.value()) != 0);
    REQUIRE(parse_identity(identity_text(drawn)) == drawn);
  }
  for (const char* text : {"", "12", "0123456789abcdeg", "0123456789abcdef0"})
    CHECK(parse_identity(text).is_none());
}

TEST_CASE("identity: the first entry founds the cluster, and later leaders keep its identity") {
  Council council = cluster({100, 200, 300});
  REQUIRE(council.start().elect() == 1);
  REQUIRE(share_identity(council));
  CHECK(council.node(1).node().log().last() == Lsn(1));
  const ClusterIdentity founded = identity_at(council, 1);
  council.crash(1).crash(2).crash(3).start(2).start(3);
  REQUIRE(council.elect() == 2);
  CHECK(identity_at(council, 2) == founded);
}

TEST_CASE("identity: a founder whose record was never committed joins the one that succeeds") {
  Council council = cluster({100, 200, 300});
  council.lose([](std::uint32_t from, const Letter& letter) {
    return from == 1 && std::holds_alternative<Ship>(letter.message.body);
  });
  REQUIRE(council.start().pass(450).leader() == 1);
  const ClusterIdentity failed = find_founding(council.node(1).node().log()).identity;
  REQUIRE_FALSE(failed.is_none());
  CHECK(identity_at(council, 1).is_none());
  REQUIRE(council.crash(1).elect() == 2);
  council.request(2, "set k new").start(1).pass(1000);
  CHECK(share_identity(council));
  CHECK(identity_at(council, 1) != failed);
  CHECK(value_at(council, 1) == "new");
}

TEST_CASE("identity: another cluster's log is neither followed nor changed") {
  Bytes foreign;
  SUBCASE("shorter") { foreign = other_log(7, 1); }
  SUBCASE("longer") { foreign = other_log(7, 9); }
  SUBCASE("with a snapshot") { foreign = other_log(7, 9, ByteCount(100)); }
  SUBCASE("from a release without identities") { foreign = log_without_identity(); }
  Council council = cluster({100, 200, 300});
  REQUIRE(council.start(1).start(2).elect() == 1);
  council.request(1, "set k new").request(1, "set k new");
  council.node(3).start(foreign);
  council.pass(2000).crash(1).pass(3000);
  CHECK(council.leader() == 0);
  CHECK(value_at(council, 2) == "new");
  CHECK(council.node(3).file() == foreign);
}

TEST_CASE("identity: a foreign founding record without any write gives way") {
  Council council = cluster({100, 200, 300});
  REQUIRE(council.start(1).start(2).elect() == 1);
  council.request(1, "set k new");
  council.node(3).start(other_log(7, 0));  // It has the LSN and generation of this cluster's.
  CHECK(share_identity(council.pass(1000)));
  CHECK(value_at(council, 3) == "new");
}

TEST_CASE("identity: an empty node that hears two clusters stays with the one that it follows") {
  Council council = cluster({100, 200, 300});
  REQUIRE(council.start(1).start(2).elect() == 1);
  const Bytes foreign = other_log(7, 9);
  council.request(1, "set k new").crash(2).cut(1, 2);
  council.node(2).file().clear();
  council.node(3).file() = foreign;
  council.start(2).start(3).heal().pass(200);
  CHECK(identity_at(council, 2) == identity_at(council, 1));
  CHECK(council.crash(1).pass(3000).leader() == 0);
  CHECK(council.node(3).file() == foreign);
}

TEST_CASE("identity: an old cluster gains one, which outlives the snapshots of the next leader") {
  Council council = cluster({100, 200, 300}, ByteCount(100));
  for (std::uint32_t id = 1; id <= 3; ++id) council.node(id).file() = log_without_identity();
  council.start();
  CHECK(identity_at(council, 2).is_none());
  REQUIRE(council.crash(1).elect() == 2);
  const ClusterIdentity gained = identity_at(council, 2);
  REQUIRE_FALSE(gained.is_none());

  REQUIRE(council.start(1).pass(1000).crash(2).elect() == 1);
  for (int writes = 0; writes < 9; ++writes) council.request(1, "set k new");
  council.node(2).start(Bytes());
  council.pass(1000);
  REQUIRE(council.node(2).node().log().wal().base() > Lsn(3));
  CHECK(identity_at(council, 2) == gained);
  CHECK(value_at(council, 2) == "new");
}

}  // namespace identity_guard_test
