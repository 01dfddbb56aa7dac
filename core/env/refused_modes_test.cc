// A client opens a mode that a node does not have, and sends on without waiting for the refusal.
#include <doctest/doctest.h>

#include <sstream>
#include <string>

#include "core/env/driver_fixture.h"

namespace refused_modes_test {
namespace {

using namespace quorate;

NodeConfig alone() {
  NodeConfig config;
  config.members = 1;
  return config;
}

struct Alone : DriverStage {
  Alone() : DriverStage(alone()) {
    driver.start(env);
    settle();
  }
  void settle() {
    while (synced < world.syncs) {
      ++synced;
      driver.synced(env, true);
    }
  }
  // The first word of each line that comes back.
  std::string answers(SocketId socket, const std::string& requests) {
    asks(socket, requests);
    settle();
    std::istringstream lines(std::exchange(at(socket).out, {}));
    std::string words;
    for (std::string line; std::getline(lines, line);)
      words += (words.empty() ? "" : " ") + line.substr(0, line.find_first_of(" \r"));
    return words;
  }
  int synced = 0;
};

}  // namespace

TEST_CASE("refused modes: nothing between MULTI and its EXEC or DISCARD takes effect") {
  Alone node;
  const SocketId one = node.client(1), other = node.client(2);
  CHECK(node.answers(one, "MULTI\nINCR m\nINCR m\nEXEC\nGET m\n") ==
        "-ERR -ERR -ERR -EXECABORT $-1");
  CHECK(node.answers(one, "multi\n") == "-ERR");
  CHECK(node.answers(other, "INCR n\n") == ":1");
  CHECK(node.answers(one,
                     "SET m 1\nMULTI\nSELECT 0\nGET n\nHELLO 3\nDEL n\ndiscard\nGET m\nINCR n\n") ==
        "-ERR -ERR -ERR -ERR -ERR -ERR +OK $-1 :2");
  CHECK(node.answers(one, "EXEC\nDISCARD\nINCR n\n") == "-ERR -ERR :3");
}

TEST_CASE("refused modes: MULTI and EXEC count when it is their turn, behind open writes") {
  Alone node;
  CHECK(
      node.answers(node.client(1), "INCR m\nMULTI\nINCR m\nEXEC\nINCR m\nMULTI\nINCR m\nEXEC\n") ==
      ":1 -ERR -ERR -EXECABORT :2 -ERR -ERR -EXECABORT");
}

TEST_CASE("refused modes: a mode ends with its connection") {
  Alone node;
  const SocketId first = node.client(1);
  CHECK(node.answers(first, "SELECT 1\nMULTI\nQUIT\n") == "-ERR -ERR +OK");
  CHECK(node.at(first).closed);
  CHECK(node.answers(node.client(std::uint64_t{1} << 32 | 1), "INCR m\n") == ":1");
}

TEST_CASE("refused modes: what is meant for another database does not touch the only one") {
  Alone node;
  const SocketId one = node.client(1);
  CHECK(node.answers(one, "SELECT 0\nINCR m\n") == "+OK :1");
  CHECK(node.answers(one, "SELECT 3\nINCR m\nDEL m\nGET m\nPING\n") == "-ERR -ERR -ERR -ERR +PONG");
  CHECK(node.answers(one, "MULTI\nEXEC\nINCR m\n") == "-ERR -EXECABORT -ERR");
  CHECK(node.answers(one, "select 0\nINCR m\n") == "+OK :2");
}

}  // namespace refused_modes_test
