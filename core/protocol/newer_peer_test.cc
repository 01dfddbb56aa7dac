// A node is sent records and snapshots of a newer release. Node 1 is the test's.
#include <doctest/doctest.h>

#include <string>

#include "core/log/newer_fixture.h"
#include "core/protocol/elected_fixture.h"

namespace newer_peer_test {
namespace {

using namespace quorate;

bool says_so(const Stage& stage, const std::string& what = "record") {
  return stage.story().find(" sends a " + what + " that this release can't read") !=
         std::string::npos;
}

}  // namespace

TEST_CASE("newer peer: a follower takes what is before the record, and does not ask for it again") {
  Seat follower;
  Bytes records = records_of(Lsn(), "a@1");
  append_bytes(records, newer_record(2));
  follower.says(2, Message{NodeId(2), Generation(1), ship_head("0", 2)}, records);
  CHECK(says_so(follower));
  CHECK(follower.sync().sent() == "2<ack 1 success");
  CHECK(follower.take_hang_ups().empty());
}

TEST_CASE("newer peer: a leader refuses a forwarded request of an unknown kind") {
  Seat leader;
  leader.serve();
  leader.says(2, Forward{7, false}, newer_record(0));
  CHECK(says_so(leader));
  CHECK(leader.sent().starts_with("2<forwarded 7 damaged"));
}

TEST_CASE("newer peer: the winner of an election does not fetch an unknown record again") {
  Seat winner("a@1", seat_config(3, ElectionRule::adopt));
  winner.win("2@1");
  winner.says(2, Give{Lsn(1), Generation(1), Lsn(2), true, 1}, newer_record(2));
  CHECK(says_so(winner));
  CHECK(winner.sent().empty());
}

TEST_CASE("newer peer: a leader that restores its log does not fetch an unknown record again") {
  Stage leader(config_of(1, 2));
  leader.start_damaged(file_with("a@1 b@1 c@1"), 60).hello(2, "3@1", 1).hello(3, "0", 1).sent();
  leader.says(2, Give{Lsn(1), Generation(1), Lsn(3), true, 1}, newer_record(2));
  CHECK(says_so(leader));
  CHECK(leader.sent().empty());
}

TEST_CASE("newer peer: a snapshot that holds no known state is fetched only once") {
  Seat follower;
  TakenSnapshot given = snapshot_of("a@1");
  given.bytes.push_back(0);
  given.id.size = given.bytes.size();
  given.id.crc = crc32(given.bytes);
  follower.offers(2, 1, given);
  follower.sent();
  follower.chunk(2, 1, given, 0, given.bytes.size());
  CHECK(says_so(follower, "snapshot"));
  follower.offers(2, 1, given);
  CHECK(follower.sent().empty());
  CHECK(follower.node().log().last().is_none());
}

}  // namespace newer_peer_test
