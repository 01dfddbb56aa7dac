// The test plays the world around one of three replicas: its sockets, its disk and its clock.
#include "core/replica/replica_server.h"

#include <doctest/doctest.h>
#include <quorate/registers.h>

#include <functional>
#include <sstream>

#include "core/env/driver_fixture.h"
#include "core/replica/replica_frame.h"
#include "core/replica/witness_fixture.h"

namespace replica_server_test {

using namespace quorate;

namespace {

// Does what the test says when it is called.
struct Scripted final : Replica {
  std::function<void(Host&)> on_start = [](Host&) {};
  std::function<void(Host&, const RequestId&, Text)> asked = [](Host&, const RequestId&, Text) {};
  std::function<void(Host&, Node, Text)> told = [](Host&, Node, Text) {};
  std::vector<std::string> found;
  std::vector<std::string> actions;
  std::vector<std::uint64_t> disk_errors;
  bool goes_on = false;  // after those

  void start(Host& host, std::span<const Text> records) override {
    found.assign(records.begin(), records.end());
    on_start(host);
  }
  void on_message(Host& host, Node from, Text message) override { told(host, from, message); }
  void on_request(Host& host, const RequestId& id, Text command) override {
    asked(host, id, command);
  }
  void on_action(Host&, const Action& action) override {
    actions.push_back(std::string(action.name) + " " + std::to_string(action.node));
  }
  bool on_disk_error(Host&, std::uint64_t appends) override {
    disk_errors.push_back(appends);
    return goes_on;
  }
};

// Node 1 of three. Its client is on socket 11, and node 2 writes to it on socket 21.
struct Stage {
  Stage()
      : replica(new Scripted),
        server(std::unique_ptr<Replica>(replica), {NodeId(1), 3, 7}, &heard, nullptr) {}
  void start() {
    server.start(env);
    server.accepted_client(env, SocketId(11));
    server.accepted_peer(env, SocketId(21));
  }
  void ask(std::initializer_list<std::string_view> words) {
    Bytes request;
    encode_request(request, words);
    world.sockets[11].in += as_text(request);
    server.readable(env, SocketId(11));
  }
  // Inline requests, all at once. Returns the first word of each answer.
  std::string pipeline(const std::string& requests) {
    world.sockets[11].in += requests;
    server.readable(env, SocketId(11));
    for (; synced < world.syncs; ++synced) server.synced(env, true);
    std::istringstream lines(std::exchange(world.sockets[11].out, {}));
    std::string words;
    for (std::string line; std::getline(lines, line);)
      words += (words.empty() ? "" : " ") + line.substr(0, line.find_first_of(" \r"));
    return words;
  }
  const std::string& answers() { return world.sockets[11].out; }

  Heard heard;  // outlives the server
  Played world;
  Env env{world, world, world};
  Scripted* replica;
  ReplicaServer server;
  int synced = 0;
};

}  // namespace

TEST_CASE("replica server: an answer waits for what its call appends, in either order") {
  Stage stage;
  stage.replica->asked = [](Host& host, const RequestId& id, Host::Text command) {
    host.answer_ok(id);
    host.applied(1, command);
    host.append(command);
  };
  stage.start();
  stage.ask({"SET", "k", "a b"});
  CHECK((stage.answers().empty() && stage.heard.lines.empty()));
  stage.server.synced(stage.env, true);
  CHECK(stage.answers() == "+OK\r\n");
  CHECK(stage.heard.lines == std::vector<std::string>{"1 SET k \"a b\""});
}

TEST_CASE("replica server: a failed sync ends the process, and nothing of it leaves") {
  Stage stage;
  stage.replica->asked = [](Host& host, const RequestId& id, Host::Text command) {
    host.append(command);
    host.answer_ok(id);
  };
  stage.start();
  stage.ask({"SET", "k", "v"});
  stage.server.synced(stage.env, false);
  CHECK(stage.server.halted());
  CHECK(stage.answers().empty());
}

TEST_CASE("replica server: a client gets its answers in the order of its requests") {
  Stage stage;
  std::vector<RequestId> asked;
  stage.replica->asked = [&asked](Host& host, const RequestId& id, Host::Text) {
    asked.push_back(id);
    if (asked.size() < 3) return;
    host.answer_count(asked[2], 3);
    host.answer_value(asked[1], "two");
    host.answer_elsewhere(asked[0], 2);
  };
  stage.start();
  for (const std::string_view key : {"a", "b", "c"}) stage.ask({"GET", key});
  CHECK(stage.answers() == "-NOTLEADER ask node 2\r\n$3\r\ntwo\r\n:3\r\n");
}

TEST_CASE("replica server: what nobody may do is said with its reason") {
  Stage stage;
  stage.replica->asked = [](Host& host, const RequestId& id, Host::Text) {
    host.answer_ok(id);
    host.answer_ok(id);
    host.send(9, "to nobody");
    host.answer_ok(RequestId{});  // this is allowed
  };
  stage.start();
  stage.ask({"SET", "k", "v"});
  REQUIRE(stage.heard.lines.size() == 2);
  CHECK(stage.heard.lines[0].starts_with("a request is answered twice"));
  CHECK(stage.heard.lines[1] == "send() to node 9: the nodes are 1 to 3");
}

TEST_CASE("replica server: an exception is told, and ends the process") {
  Stage stage;
  stage.replica->asked = [](Host&, const RequestId&, Host::Text) {
    throw std::runtime_error("no such key");
  };
  stage.start();
  stage.ask({"GET", "k"});
  CHECK(stage.heard.lines == std::vector<std::string>{"no such key (in on_request)"});
  CHECK(stage.server.halted());
}

TEST_CASE(
    "replica server: messages come whole however they are cut, and a damaged one ends the line") {
  Stage stage;
  std::vector<std::string> told;
  stage.replica->told = [&told](Host&, Host::Node from, Host::Text text) {
    told.push_back(std::to_string(from) + " " + std::string(text));
  };
  stage.start();
  Byte two[4];
  store_le(two, std::uint32_t{2});
  Bytes bytes;
  append_replica_frame(bytes, ReplicaFrameKind::hello, 0, two);
  append_replica_frame(bytes, ReplicaFrameKind::message, 0, as_bytes("one"));
  append_replica_frame(bytes, ReplicaFrameKind::message, 0, as_bytes(""));
  for (const Byte byte : bytes) {
    stage.world.sockets[21].in += static_cast<char>(byte);
    stage.server.readable(stage.env, SocketId(21));
  }
  CHECK(told == std::vector<std::string>{"2 one", "2 "});
  bytes.clear();
  append_replica_frame(bytes, ReplicaFrameKind::message, 0, as_bytes("damaged"));
  bytes.back() ^= 1;
  stage.world.sockets[21].in += as_text(bytes);
  stage.server.readable(stage.env, SocketId(21));
  CHECK(told.size() == 2);
  CHECK(stage.world.sockets[21].closed);
}

TEST_CASE("replica server: a replica that stops itself is over when the call is") {
  Stage stage;
  stage.replica->asked = [](Host& host, const RequestId&, Host::Text) { host.stop(); };
  stage.start();
  CHECK_FALSE(stage.server.halted());
  stage.ask({"SHUTDOWN"});
  CHECK(stage.server.halted());
}

TEST_CASE("replica server: nothing takes effect after a refused MULTI or SELECT") {
  Stage stage;
  Registers registers;
  stage.replica->asked = [&registers](Host& host, const RequestId& id, Host::Text command) {
    host.append(command);  // so the refusal comes later than the next requests
    registers.apply(command).send(host, id);
  };
  stage.start();
  CHECK(stage.pipeline("MULTI\nSET m 1\nEXEC\nGET m\n") == "-ERR -ERR -EXECABORT $-1");
  CHECK(stage.pipeline("multi\nSET m 1\ndiscard\nGET m\n") == "-ERR -ERR +OK $-1");
  CHECK(stage.pipeline("SELECT 3\nSET m 1\nSELECT 0\nGET m\nSET m 2\n") ==
        "-ERR -ERR -ERR $-1 +OK");
}

TEST_CASE("replica server: a replica that accepts MULTI gets the requests after it") {
  Stage stage;
  stage.replica->asked = [](Host& host, const RequestId& id, Host::Text) { host.answer_ok(id); };
  stage.start();
  CHECK(stage.pipeline("MULTI\nSET m 1\nEXEC\n") == "+OK +OK +OK");
}

TEST_CASE("replica server: an operator gives actions through the clients' port") {
  Stage stage;
  stage.start();
  CHECK(stage.pipeline("QUORATE.ACTION add 3\nquorate.action snapshot\nQUORATE.ACTION add 4\n"
                       "QUORATE.ACTION add 2x\nQUORATE.ACTION\n") == "+OK +OK -ERR -ERR -ERR");
  CHECK(stage.replica->actions == std::vector<std::string>{"add 3", "snapshot 0"});
}

TEST_CASE("replica server: a replica may go on after a failed sync, which confirms nothing") {
  Stage stage;
  stage.replica->goes_on = true;
  std::vector<std::uint64_t> numbers;
  stage.replica->asked = [&numbers](Host& host, const RequestId& id, Host::Text command) {
    numbers.push_back(host.append(command));
    host.applied(1, command);
    host.answer_ok(id);
  };
  stage.start();
  stage.ask({"SET", "k", "lost"});
  stage.server.synced(stage.env, false);
  ++stage.synced;
  CHECK(stage.replica->disk_errors == std::vector<std::uint64_t>{0});
  CHECK(stage.pipeline("SET k kept\n") == "-TIMEOUT +OK");
  CHECK(numbers == std::vector<std::uint64_t>{1, 1});
  CHECK(stage.heard.lines == std::vector<std::string>{"1 SET k kept"});
}

}  // namespace replica_server_test
