#include "sim/store/real/course_clients.h"

#include <doctest/doctest.h>

#include "sim/store/real/processes_fixture.h"
#include "sim/store/real/scripted_node_fixture.h"

namespace course_clients_test {

using namespace quorate;
using namespace quorate::cli;

namespace {

constexpr bool kSession = true;

// Node 1 is down, node 2 follows its script.
struct Bed {
  Bed(bool has_session, std::deque<std::string> replies, Duration timeout = kTestPatience)
      : node(std::move(replies)),
        clients({{down.address(), node.address()}, timeout, nullptr},
                [this](const sim::CourseRequest&, const std::string& words) { told = words; }) {
    request.op = OperationKind::set;
    request.key = "k";
    request.value = "v";
    if (has_session) request.session = ClientId(1);
  }

  std::string set(NodeId only = {}) {
    ++request.sequence;
    request.pinned = only;
    clients.ask(request);
    REQUIRE(comes_true([this] {
      node.poll();
      clients.poll();
      return clients.all_idle();
    }));
    return told;
  }

  OwnPort down;
  ScriptedNode node;
  sim::CourseRequest request;
  std::string told;
  CourseClients clients;
};

}  // namespace

TEST_CASE("course clients: a request whose time is over is not sent") {
  Bed bed(!kSession, {"+OK\r\n"});
  bed.request.time_left = Duration();
  CHECK(bed.set(NodeId(2)) == sim::kLost);
  bed.request.time_left.reset();
  CHECK(bed.set(NodeId(2)) == "OK");
}

TEST_CASE("course clients: with a session a write is repeated under its number") {
  Bed bed(kSession, {ScriptedNode::kHangUp, "-TIMEOUT x\r\n", "+OK\r\n", "+OK\r\n"});
  CHECK(bed.set() == "OK");
  CHECK(bed.set() == "OK");
  CHECK(bed.node.requests() ==
        "ONCE 1 1 SET k v; ONCE 1 1 SET k v; ONCE 1 1 SET k v; ONCE 1 2 SET k v; ");
  CHECK(bed.clients.done().size() == 2);
}

TEST_CASE("course clients: without a session no write is sent twice") {
  Bed bed(!kSession, {ScriptedNode::kHangUp, "-TIMEOUT x\r\n"});
  CHECK(bed.set() == sim::kLost);
  CHECK(bed.set() == "TIMEOUT (an error)");
  CHECK(bed.node.requests() == "SET k v; SET k v; ");
  CHECK(bed.clients.done().empty());
}

TEST_CASE("course clients: a request that names a node gets one try") {
  Bed bed(kSession, {"-NOTLEADER x\r\n", ScriptedNode::kHangUp});
  CHECK(bed.set(NodeId(1)) == sim::kRefused);
  CHECK(bed.set(NodeId(2)) == sim::kRefused);
  CHECK(bed.set(NodeId(2)) == sim::kUnknown);
}

TEST_CASE("course clients: an error after an uncertain try leaves the write unknown") {
  CHECK(Bed(kSession, {"-TIMEOUT x\r\n", "-ERR x\r\n"}).set() == sim::kUnknown);
}

TEST_CASE("course clients: only a client without a session checks its connection before use") {
  for (const bool has_session : {false, true}) {
    Bed bed(has_session, {"+OK\r\n", "+OK\r\n"});
    CHECK(bed.set(NodeId(2)) == "OK");
    bed.node.hang_up();
    CHECK(bed.set(NodeId(2)) == (has_session ? sim::kUnknown : "OK"));
  }
}

TEST_CASE("course clients: a silent node is given up") {
  CHECK(Bed(kSession, {}, milliseconds(20)).set(NodeId(2)) == sim::kUnknown);
}

}  // namespace course_clients_test
