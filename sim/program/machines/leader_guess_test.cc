// The leader of scripted traffic.
#include "sim/program/machines/leader_guess.h"

#include <doctest/doctest.h>

#include <functional>

namespace quorate::sim::program::leader_guess_test {

struct Traffic {
  explicit Traffic(std::uint32_t size, bool may_forward = true)
      : all((NodeSet{1} << size) - 1),
        guess(
            size, milliseconds(500),
            [this](NodeId node) { return contains(cut_off, node) ? cut_off : all & ~cut_off; },
            may_forward) {}

  void pass(std::int64_t us) { now = now + microseconds(us); }
  void send(std::uint32_t from, std::uint32_t to) { guess.sent(NodeId(from), NodeId(to), now); }
  // A message to all others, and the answers of those that get it.
  void round(std::uint32_t from, std::int64_t answer_us = 300) {
    const NodeSet others = all & ~bit(NodeId(from));
    for (const NodeId to : EachOf{others}) send(from, to.value());
    pass(answer_us);
    for (const NodeId to : EachOf{others})
      if (contains(cut_off, to) == contains(cut_off, NodeId(from))) send(to.value(), from);
    pass(300);
  }
  void write(std::uint32_t at, std::uint32_t leader) {
    guess.asked_by_client(NodeId(at), now);
    if (at != leader) send(at, leader);
    pass(300);
    round(leader, 8000);
    if (at != leader) send(leader, at);
    guess.confirmed_write(NodeId(at), now);
  }
  void every_50_ms(int times, const std::function<void()>& step) {
    for (; times > 0; --times) {
      step();
      pass(50'000);
    }
  }
  std::uint32_t leader() const { return guess.leader().value(); }

  NodeSet all, cut_off = 0;
  Time now;
  LeaderGuess guess;
};

TEST_CASE(
    "leader guess: the second heartbeat shows the leader, and forwarded writes do not move it") {
  for (const std::uint32_t size : {2U, 3U, 5U}) {
    CAPTURE(size);
    Traffic traffic(size);
    traffic.every_50_ms(1, [&] { traffic.round(2); });
    CHECK(traffic.leader() == 0);
    traffic.every_50_ms(1, [&] { traffic.round(2); });
    CHECK(traffic.leader() == 2);
    traffic.every_50_ms(30, [&] {
      traffic.write(1, 2);
      CHECK(traffic.leader() == 2);
      traffic.pass(30'000);
      traffic.round(2);
    });
  }
}

TEST_CASE("leader guess: a leader that is cut off gives way, although it keeps sending") {
  Traffic traffic(3);
  traffic.every_50_ms(10, [&] { traffic.round(1); });
  traffic.cut_off = bit(NodeId(1));
  traffic.every_50_ms(10, [&] { traffic.round(1); });
  CHECK(traffic.leader() == 1);
  traffic.every_50_ms(2, [&] {
    traffic.round(1);
    traffic.round(3);
  });
  CHECK(traffic.leader() == 3);
  traffic.cut_off = 0;
  traffic.round(1);
  CHECK(traffic.leader() == 3);
}

TEST_CASE("leader guess: a silent leader stays one until it is killed") {
  Traffic traffic(3);
  traffic.write(2, 1);
  CHECK(traffic.leader() == 1);
  traffic.pass(5'000'000);
  traffic.guess.confirmed_write(NodeId(2), traffic.now);
  CHECK(traffic.leader() == 1);
  traffic.guess.lost_processes(NodeId(1));
  CHECK(traffic.leader() == 0);
}

TEST_CASE("leader guess: nodes that all send equally often have no leader") {
  Traffic traffic(3);
  traffic.every_50_ms(20, [&] {
    for (const std::uint32_t node : {1U, 2U, 3U}) {
      traffic.round(node);
      traffic.pass(10'000);
    }
    traffic.guess.confirmed_write(NodeId(1), traffic.now);
    CHECK(traffic.leader() == 0);
  });
}

TEST_CASE("leader guess: without any heartbeat, a primary is known by its confirmations") {
  Traffic traffic(2);
  for (const std::uint32_t primary : {1U, 2U}) {
    traffic.pass(1'000'000);
    traffic.write(primary, primary);
    CHECK(traffic.leader() == primary);
  }
}

TEST_CASE("leader guess: where nobody forwards, a standby that polls is not the leader") {
  Traffic traffic(2, /*may_forward=*/false);
  traffic.guess.confirmed_write(NodeId(1), traffic.now);
  traffic.every_50_ms(20, [&] { traffic.round(2); });
  CHECK(traffic.leader() == 1);
}

TEST_CASE("leader guess: where nobody forwards, beats that were right still show an election") {
  Traffic traffic(3, /*may_forward=*/false);
  traffic.every_50_ms(10, [&] { traffic.round(1); });
  traffic.write(1, 1);
  traffic.cut_off = bit(NodeId(1));
  traffic.every_50_ms(3, [&] { traffic.round(2); });
  CHECK(traffic.leader() == 2);
}

}  // namespace quorate::sim::program::leader_guess_test
