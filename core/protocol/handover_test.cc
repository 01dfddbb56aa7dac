#include <doctest/doctest.h>

#include "core/protocol/council_fixture.h"

using namespace quorate;

namespace {

// Three nodes whose leader's disk is full. It is node 1, which is always the first to stand.
struct FullLeader : Council {
  FullLeader()
      : Council(3, [](NodeConfig& config) {
          config.stands_after = milliseconds(300 + 100 * std::int64_t{config.id.value()});
        }) {
    REQUIRE(start().elect() == 1);
    REQUIRE(ask(1, "set k 1") == "ok");
    node(1).disk_is_full = true;
  }
  std::string ask(std::uint32_t id, const std::string& words) {
    const std::string answer = request(id, words).answers(id);
    return answer.substr(answer.find(':') + 1);
  }
};

}  // namespace

TEST_CASE("handover: a leader with a full disk makes way, and does not stand again") {
  FullLeader council;
  CHECK(council.ask(1, "set k 2") == "disk_full");
  CHECK(council.leader() == 0);
  bool has_stood = false;
  council.lose([&](std::uint32_t from, const Letter& letter) {
    has_stood |= from == 1 && std::holds_alternative<VoteRequest>(letter.message.body);
    return false;
  });
  REQUIRE(council.elect() == 2);
  CHECK_FALSE(has_stood);
  CHECK(council.ask(2, "set k 3") == "ok");
  council.node(1).disk_is_full = false;
  CHECK(council.pass(2000).states() == "k=3 | k=3 | k=3");
}

TEST_CASE("handover: without a majority that has room, the leader stays and serves reads") {
  FullLeader council;
  SUBCASE("another disk is full") { council.node(2).disk_is_full = true; }
  SUBCASE("another node is down") { council.crash(2); }
  CHECK(council.ask(1, "set k 2") == "disk_full");
  CHECK(council.pass(2000).generation(1) == 1);
  CHECK(council.ask(1, "get k") == "value=1");

  council.node(2).disk_is_full = false;
  council.restart(2).pass(2000);
  CHECK(council.ask(1, "set k 2") == "disk_full");
  CHECK(council.elect() == 2);
}

TEST_CASE("handover: a node that has room again stands at its usual time") {
  FullLeader council;
  council.ask(1, "set k 2");
  council.node(1).disk_is_full = false;
  CHECK(council.elect() == 1);
  CHECK(council.generation(1) == 2);
}
