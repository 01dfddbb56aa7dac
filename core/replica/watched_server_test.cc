#include "core/replica/watched_server.h"

#include <doctest/doctest.h>

#include <functional>
#include <stdexcept>

#include "core/env/driver_fixture.h"
#include "core/replica/witness_fixture.h"

using namespace quorate;

namespace {

using Script = std::function<void(Env&, TestHooks&)>;

// Plays its script when a client connects.
struct ScriptedServer final : Server {
  ScriptedServer(const Script& to_play, TestHooks& hooks) : script(to_play), test(hooks) {}
  void start(Env&) override {}
  void accepted_peer(Env&, SocketId) override {}
  void accepted_client(Env& env, SocketId) override { script(env, test); }
  void dialed(Env&, SocketId, bool) override {}
  void readable(Env&, SocketId) override {}
  void writable(Env&, SocketId) override {}
  void synced(Env&, bool) override {}

  const Script& script;
  TestHooks& test;
};

constexpr SocketId kClient(11);

// The witness's lines after the script, and after a sync if there is one.
std::string heard_of(const Script& script, bool syncs = false) {
  Heard heard;
  Played world;
  Env env{world, world, world};
  const ServerMaker make = [&script](const ServerSettings& settings) {
    return std::make_unique<ScriptedServer>(script, *settings.test);
  };
  WatchedServer server(make, {NodeId(1), 3, 7}, heard);
  server.accepted_client(env, kClient);
  if (syncs) server.synced(env, true);
  std::string all;
  for (const std::string& line : heard.lines) all += line;
  return all;
}

}  // namespace

TEST_CASE("watched server: applied() counts once the appends of its turn are durable") {
  const Script script = [](Env& env, TestHooks& test) {
    test.applied(1, "SET a 1");
    CHECK(env.disk.append(as_bytes("SET a 1")).ok());
    env.disk.start_sync();
  };
  CHECK(heard_of(script).empty());
  CHECK(heard_of(script, true) == "1 SET a 1");
}

TEST_CASE("watched server: a misuse of the Env is named") {
  const Script writes_after_close = [](Env& env, TestHooks&) {
    env.sockets.close(kClient);
    CHECK_FALSE(env.sockets.write(kClient, as_bytes("x")).ok());
  };
  const Script syncs_twice = [](Env& env, TestHooks&) {
    env.disk.start_sync();
    env.disk.start_sync();
  };
  const Script dials_nobody = [](Env& env, TestHooks&) { env.sockets.dial(NodeId(4)); };
  CHECK(heard_of(writes_after_close) == "write() to a socket that is closed");
  CHECK(heard_of(syncs_twice).starts_with("start_sync() while a sync is under way"));
  CHECK(heard_of(dials_nobody) == "dial() of a node that is not another member");
}

TEST_CASE("watched server: an exception is reported with its call") {
  const Script throws = [](Env&, TestHooks&) { throw std::runtime_error("no room"); };
  CHECK(heard_of(throws) == "no room (in accepted_client)");
}
