// Each test plays the world around a leader of three by hand: what its sockets hold, and what was
// written to each of them in how many pieces.
#include "core/env/driver.h"

#include <doctest/doctest.h>

#include <string>

#include "core/env/driver_fixture.h"
#include "core/protocol/cluster_number.h"

using namespace quorate;

namespace {

// Sockets 1 and 2 are of nodes 2 and 3, those from 11 on are clients'.
struct LeaderStage : DriverStage {
  LeaderStage() : DriverStage(NodeConfig(), {"here:1"}) {
    driver.start(env);
    driver.synced(env, true);  // its generation
    for (const std::uint32_t node : {2U, 3U}) {
      const SocketId socket(node - 1);
      driver.accepted_peer(env, socket);
      hears(socket, {NodeId(node), Generation(1), Hello{1, Lsn(), Generation(), false}});
      hears(socket, {NodeId(node), Generation(1), Ack{Lsn(), AckStatus::success}});
    }
    for (auto& [id, socket] : world.sockets) socket.writes = 0;
    world.appends = world.syncs = 0;
  }

  // Both followers have it all, and so has the own disk.
  void quorum() {
    const Lsn last = driver.node()->log().last();
    for (const std::uint32_t node : {2U, 3U})
      hears(SocketId(node - 1), {NodeId(node), Generation(1), Ack{last, AckStatus::success}});
    driver.synced(env, true);
  }
};

}  // namespace

TEST_CASE("driver: writes that are told one by one, are a ship each") {
  LeaderStage leader;
  for (const std::uint64_t id : {11U, 12U, 13U}) leader.asks(leader.client(id), set("k", "v"));
  CHECK(leader.at(SocketId(1)).writes == 3);
  CHECK(leader.world.appends == 3);
}

TEST_CASE("driver: writes that are told together, are one append, one ship and one sync") {
  LeaderStage leader;
  leader.driver.begin(leader.env);
  for (const std::uint64_t id : {11U, 12U, 13U}) leader.asks(leader.client(id), set("k", "v"));
  CHECK(leader.world.appends == 0);
  leader.driver.end(leader.env);
  CHECK(leader.at(SocketId(1)).writes == 1);
  CHECK(leader.at(SocketId(2)).writes == 1);
  CHECK(leader.world.appends == 1);
  CHECK(leader.world.syncs == 1);
  leader.quorum();
  for (const std::uint64_t id : {11U, 12U, 13U}) CHECK(leader.at(SocketId(id)).out == "+OK\r\n");
}

TEST_CASE("driver: a peer that comes twice in one turn, is greeted once by what stays") {
  LeaderStage leader;
  leader.driver.begin(leader.env);
  for (const std::uint64_t id : {21U, 22U}) {
    leader.driver.accepted_peer(leader.env, SocketId(id));
    leader.hears(SocketId(id), {NodeId(2), Generation(1), Hello{1, Lsn(), Generation(), false}});
  }
  leader.driver.end(leader.env);
  CHECK(leader.at(SocketId(1)).closed);
  CHECK(leader.at(SocketId(21)).closed);
  const ByteSpan out = as_bytes(leader.at(SocketId(22)).out);
  const FrameScan first = scan_frame(out);
  REQUIRE(first.status == FrameStatus::whole);
  CHECK(std::holds_alternative<Hello>(first.message.body));
  const FrameScan second = scan_frame(out.subspan(first.size));
  REQUIRE(second.status == FrameStatus::whole);
  CHECK(std::holds_alternative<Ship>(second.message.body));
}

TEST_CASE("driver: who is no member as we know them, is told who we are and changes nothing") {
  LeaderStage leader;
  const auto turns_away = [&leader](std::uint32_t from, std::uint64_t cluster) {
    const SocketId socket(leader.world.sockets.size() + 20);
    leader.driver.accepted_peer(leader.env, socket);
    leader.hears(socket, {NodeId(from), Generation(9), Hello{cluster, Lsn(), Generation(), false}});
    const FrameScan said = scan_frame(as_bytes(leader.at(socket).out));
    CHECK((said.status == FrameStatus::whole && std::holds_alternative<Hello>(said.message.body)));
    CHECK((leader.at(socket).closed && !leader.at(SocketId(1)).closed));
    REQUIRE(leader.driver.facts().size() == 1);
    return leader.driver.facts().front().kind;
  };
  CHECK(turns_away(2, 99) == FactKind::foreign_cluster);
  CHECK(turns_away(5, 99) == FactKind::foreign_cluster);
  CHECK(turns_away(1, 1) == FactKind::misplaced);
}

TEST_CASE("driver: a follower that another one takes for its leader, turns it away") {
  NodeConfig config;
  config.id = NodeId(2);
  DriverStage follower(config);
  follower.driver.start(follower.env);
  follower.driver.accepted_peer(follower.env, SocketId(1));
  follower.hears(SocketId(1), {NodeId(3), Generation(9), Hello{1, Lsn(), Generation(), false}});
  REQUIRE(follower.driver.facts().size() == 1);
  CHECK(follower.driver.facts().front().kind == FactKind::misplaced);
  CHECK(follower.at(SocketId(1)).closed);
}

TEST_CASE("driver: a log with records, stays with the leader whose log began with it") {
  NodeConfig config;
  config.id = NodeId(2);
  DriverStage follower(config);
  follower.driver.start(follower.env);
  std::uint64_t sockets = 0;
  const auto obeys = [&](std::uint64_t origin) {
    const SocketId socket(++sockets);
    follower.driver.accepted_peer(follower.env, socket);
    const Hello hello{config.cluster + (origin << kOriginAt), Lsn(), Generation(), false};
    follower.hears(socket, {NodeId(1), Generation(1), hello});
    return !follower.at(socket).closed;
  };
  CHECK((obeys(5) && obeys(6)));  // nothing is lost with an empty log
  Bytes record;
  encode_record({Generation(1), Lsn(1), {}, 0, Op::set, "k", "v"}, record);
  follower.hears(SocketId(2), {NodeId(1), Generation(1), Ship{{}, {}, {}, {}, Lsn(1), 1}}, record);
  REQUIRE(follower.driver.node()->log().last() == Lsn(1));
  CHECK((obeys(6) && !obeys(5)));
  CHECK_FALSE(obeys(0));  // not in place of the leader that is connected
  follower.at(SocketId(3)).is_broken = true;
  follower.driver.readable(follower.env, SocketId(3));
  CHECK(obeys(0));
  CHECK(origin_of(follower.driver.cluster()) == 6);
}

TEST_CASE("driver: a leader that learns its log's origin from a follower, tells it to the next") {
  LeaderStage leader;
  const std::uint64_t known = NodeConfig().cluster + (std::uint64_t{5} << kOriginAt);
  std::uint64_t told = 0;
  for (const std::uint64_t cluster : {known, NodeConfig().cluster}) {
    const SocketId socket(leader.world.sockets.size() + 20);
    leader.driver.accepted_peer(leader.env, socket);
    leader.hears(socket, {NodeId(2), Generation(1), Hello{cluster, Lsn(1), Generation(1), false}});
    const FrameScan said = scan_frame(as_bytes(leader.at(socket).out));
    REQUIRE(std::holds_alternative<Hello>(said.message.body));
    told = std::get<Hello>(said.message.body).cluster;
    REQUIRE_FALSE(leader.at(socket).closed);
    leader.at(socket).is_broken = true;
    leader.driver.readable(leader.env, socket);
  }
  CHECK(told == known);
}

// As one that followed a leader which began anew, until that got back a copy of the log.
TEST_CASE("driver: a log that begins with a leader of no known origin, has no earlier one") {
  NodeConfig config;
  config.id = NodeId(2);
  config.cluster += std::uint64_t{6} << kOriginAt;
  DriverStage follower(config);
  follower.driver.start(follower.env);
  Bytes record;
  encode_record({Generation(1), Lsn(1), {}, 0, Op::set, "k", "v"}, record);
  for (const std::uint64_t origin : {0U, 5U}) {
    const SocketId socket(origin + 1);
    follower.driver.accepted_peer(follower.env, socket);
    const Hello hello{NodeConfig().cluster + (origin << kOriginAt), Lsn(), Generation(), false};
    follower.hears(socket, {NodeId(1), Generation(1), hello});
    follower.hears(socket, {NodeId(1), Generation(1), Ship{{}, {}, {}, {}, Lsn(1), 1}}, record);
    CHECK_FALSE(follower.at(socket).closed);
    CHECK(follower.driver.node()->log().last() == Lsn(1));
    CHECK(origin_of(follower.driver.cluster()) == origin);
  }
}

TEST_CASE("driver: a client that takes its answers slowly, is waited for and not dropped") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", std::string(1 << 20, 'v')));
  leader.quorum();
  leader.at(client).out.clear();
  leader.at(client).room = 0;
  for (int n = 0; n < 50; ++n) {
    leader.asks(client, "GET k\r\n");
    CHECK(leader.driver.most_buffered() <= kMaxBuffered);
  }
  REQUIRE_FALSE(leader.at(client).closed);
  const std::size_t all = std::size_t{50} * ((1 << 20) + std::string("$1048576\r\n\r\n").size());
  while (leader.at(client).out.size() < all) {
    const std::size_t before = leader.at(client).out.size();
    leader.at(client).room = 300'000;
    leader.driver.writable(leader.env, client);
    REQUIRE(leader.at(client).out.size() > before);
    REQUIRE_FALSE(leader.at(client).closed);
  }
  CHECK(leader.at(client).out.size() == all);
}

TEST_CASE("driver: many clients that ask for large values in one turn, are all answered") {
  LeaderStage leader;
  leader.asks(leader.client(11), set("k", std::string(1 << 20, 'v')));
  leader.quorum();
  leader.driver.begin(leader.env);
  for (std::uint64_t id = 30; id < 60; ++id) leader.asks(leader.client(id), "GET k\r\n");
  leader.driver.end(leader.env);
  for (std::uint64_t id = 30; id < 60; ++id) CHECK(leader.at(SocketId(id)).out.size() > 1 << 20);
}

TEST_CASE("driver: ONCE in the profile ack_quorum, is refused and nothing is written") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, "ONCE 7 1 SET k v\r\n");
  CHECK(leader.at(client).out == "-ERR ONCE needs the profile replicated_log\r\n");
  CHECK(leader.driver.node()->log().last().is_none());
}

TEST_CASE("driver: a compare and set, is answered with 1 or 0 when it is committed") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, "SETNX k a\r\nCAS k a b\r\nCAS k a c\r\nGET k\r\n");
  CHECK(leader.at(client).out.empty());
  leader.quorum();
  CHECK(leader.at(client).out == ":1\r\n:1\r\n:0\r\n$1\r\nb\r\n");
}

TEST_CASE(
    "driver: a socket that knows what was all, is read once a turn, and any other to its end") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  const auto reads = [&] {
    const int before = leader.world.reads;
    leader.asks(client, "PING\r\n");
    return leader.world.reads - before;
  };
  CHECK(reads() == 2);
  leader.world.knows_what_was_all = true;
  CHECK(reads() == 1);
  leader.at(client).is_broken = true;
  CHECK(reads() == 2);
  CHECK(leader.at(client).closed);
}

TEST_CASE("driver: a client that says no more, has its answers first and is closed then") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.at(client).is_broken = true;
  leader.asks(client, set("k", "1") + "GET k\r\n" + set("k", "2"));
  CHECK((leader.at(client).out.empty() && !leader.at(client).closed));
  leader.quorum();
  CHECK((leader.at(client).out == "+OK\r\n$1\r\n1\r\n" && !leader.at(client).closed));
  leader.quorum();
  CHECK((leader.at(client).out == "+OK\r\n$1\r\n1\r\n+OK\r\n" && leader.at(client).closed));
}

TEST_CASE("driver: a client that says no more, has the answers of later turns, too") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", std::string(1 << 20, 'v')));
  leader.quorum();
  leader.at(client).out.clear();
  leader.at(client).is_broken = true;
  constexpr int kReads = 2 * Driver::kMostRounds;
  std::string all;
  for (int n = 0; n < kReads; ++n) all += "GET k\r\n";
  leader.asks(client, all);
  CHECK_FALSE(leader.at(client).closed);
  for (int n = 0; n < kReads && !leader.at(client).closed; ++n) {
    leader.driver.readable(leader.env, client);  // a socket that has ended always is
    if (leader.driver.next_deadline() <= leader.world.time) leader.driver.time_passed(leader.env);
  }
  CHECK(leader.at(client).closed);
  CHECK(leader.at(client).out.size() ==
        kReads * std::string("$1048576\r\n\r\n").size() + (std::size_t{kReads} << 20));
}

TEST_CASE("driver: a client that says no more and waits for nothing, is closed at once") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.at(client).is_broken = true;
  leader.asks(client, "PING\r\nSET half");
  CHECK((leader.at(client).out == "+PONG\r\n" && leader.at(client).closed));
}

TEST_CASE("driver: empty requests, are dropped as they come and ask for nothing") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  std::string empty;
  for (int n = 0; n < 1000; ++n) empty += "\r\n*0\r\n";
  for (std::size_t asked = 0; asked <= kMaxBuffered; asked += empty.size())
    leader.asks(client, empty);
  CHECK(leader.driver.most_buffered() < 1000);
  leader.asks(client, "PING\r\n");
  CHECK(leader.at(client).out == "+PONG\r\n");
}

// ---- several requests on one connection

TEST_CASE("driver: requests that come in one piece, are answered in their order") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "1") + "GET k\r\nPING\r\n" + set("k", "2") + "GET k\r\nDEL k\r\n");
  CHECK(leader.at(client).out == "");
  leader.quorum();
  CHECK(leader.at(client).out == "+OK\r\n$1\r\n1\r\n+PONG\r\n");
  leader.quorum();
  CHECK(leader.at(client).out == "+OK\r\n$1\r\n1\r\n+PONG\r\n+OK\r\n$1\r\n2\r\n");
  leader.quorum();
  CHECK(leader.at(client).out == "+OK\r\n$1\r\n1\r\n+PONG\r\n+OK\r\n$1\r\n2\r\n:1\r\n");
}

TEST_CASE("driver: SET with NX is answered with OK or nil, also among other writes") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  std::string requests = "SET k 'a b' NX\r\n", answers = "+OK\r\n";
  for (std::uint32_t n = 0; n < ClientIo::kMaxUnanswered; ++n) {
    requests += "SETNX k c\r\nSET k d NX\r\nDEL other\r\n";
    answers += ":0\r\n$-1\r\n:0\r\n";
  }
  leader.asks(client, requests + "GET k\r\n");
  for (int n = 0; n < 4; ++n) leader.quorum();
  CHECK(leader.at(client).out == answers + "$3\r\na b\r\n");
  leader.asks(client, "HELLO 3\r\nSET k e NX\r\n");
  leader.quorum();
  CHECK(leader.at(client).out.ends_with("\r\n_\r\n"));
}

TEST_CASE("driver: what is no request, is told so behind the answers to those in front of it") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "1") + "*1\r\nno length\r\n");
  CHECK(leader.at(client).out == "");
  leader.quorum();
  CHECK(leader.at(client).out.starts_with("+OK\r\n-ERR Protocol error"));
  CHECK(leader.at(client).closed);
}

TEST_CASE("driver: a write behind a timeout, ends when its time is over since it came") {
  LeaderStage leader;
  const Time began = leader.world.time;
  const Duration timeout = NodeConfig().write_timeout;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "1") + "GET k\r\n");
  leader.world.time = began + milliseconds(100);
  const std::string second = set("k", "2");
  leader.asks(client, second.substr(0, 9));
  leader.world.time = began + milliseconds(200);
  leader.asks(client, second.substr(9) + set("k", "3"));
  leader.world.time = began + milliseconds(300);
  leader.asks(client, "GET k\r\n" + set("k", "4"));
  const auto passes = [&](Time at) {
    leader.world.time = at;
    leader.driver.time_passed(leader.env);
    return std::exchange(leader.at(client).out, "");
  };
  const std::string told = "-TIMEOUT no quorum in time; the fate of this write is unknown\r\n";
  CHECK(passes(began + timeout) == told + "$-1\r\n");
  CHECK(passes(began + milliseconds(200) + timeout + microseconds(-1)) == "");
  CHECK(passes(began + milliseconds(200) + timeout) == told + told + "$-1\r\n");
  CHECK(passes(began + milliseconds(300) + timeout + microseconds(-1)) == "");
  CHECK(passes(began + milliseconds(300) + timeout) == told);
}

TEST_CASE("driver: a pipeline times out only when its answers stop, and then all at once") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  const auto passes = [&](Duration span) {
    leader.world.time = leader.world.time + span;
    leader.driver.time_passed(leader.env);
    return std::exchange(leader.at(client).out, "");
  };
  std::string pipeline;
  for (int n = 0; n < 22; ++n) pipeline += "SET k v\r\nGET k\r\n";
  leader.asks(client, pipeline);
  for (int n = 0; n < 20; ++n) {  // four times the timeout in all
    REQUIRE(passes(milliseconds(200)) == "");
    leader.quorum();
    REQUIRE(passes(Duration()) == "+OK\r\n$1\r\nv\r\n");
  }
  const std::string told =
      "-TIMEOUT no quorum in time; the fate of this write is unknown\r\n$1\r\nv\r\n";
  CHECK(passes(NodeConfig().write_timeout + microseconds(-1)) == "");
  CHECK(passes(microseconds(1)) == told);
  CHECK(passes(Duration()) == told);
}

TEST_CASE("driver: a write does not time out because its client was slow to take earlier answers") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", std::string(kMaxAnswers, 'v')));
  leader.quorum();
  leader.at(client).room = 0;
  leader.asks(client, "GET k\r\nSET k v\r\n");
  leader.world.time = leader.world.time + NodeConfig().write_timeout;
  leader.quorum();
  leader.at(client).room = 2 * kMaxAnswers;
  leader.driver.writable(leader.env, client);
  leader.driver.time_passed(leader.env);
  leader.quorum();
  CHECK(leader.at(client).out.ends_with("v\r\n+OK\r\n"));
}

TEST_CASE("driver: one whose time is over when its turn comes, times out in the same moment") {
  LeaderStage leader;
  const Time began = leader.world.time;
  const SocketId client = leader.client(11);
  leader.asks(client, set("a", "1") + "GET a\r\n" + set("b", "2") + "GET b\r\n");
  leader.world.time = began + NodeConfig().write_timeout;
  leader.driver.time_passed(leader.env);
  CHECK(leader.driver.next_deadline() <= leader.world.time);
  leader.driver.time_passed(leader.env);
  const std::string told = "-TIMEOUT no quorum in time; the fate of this write is unknown\r\n";
  CHECK(leader.at(client).out == told + "$-1\r\n" + told + "$-1\r\n");
  CHECK(leader.driver.node()->log().last() == Lsn(2));
}

TEST_CASE("driver: what waits for its turn, is read up to a bound, and the rest later") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "0") + "GET x\r\n");
  std::string many, all = "+OK\r\n$-1\r\n";
  for (int n = 1; n <= 60; ++n) {
    many += set("k", std::string(100'000, 'v')) + "GET x\r\n";
    all += "+OK\r\n$-1\r\n";
  }
  leader.asks(client, many);
  CHECK(leader.driver.most_buffered() <= 2 * ClientIo::kMaxWaiting);
  CHECK(leader.at(client).in.size() > many.size() - 2 * ClientIo::kMaxWaiting);
  for (int n = 0; n <= 60; ++n) leader.quorum();
  CHECK(leader.at(client).in.empty());
  CHECK(leader.at(client).out == all);
  CHECK(leader.driver.most_buffered() <= 2 * ClientIo::kMaxWaiting);
}

TEST_CASE("driver: many reads that came together, leave together and in more than one turn") {
  LeaderStage leader;
  constexpr std::size_t kReads = 20'000;
  std::string reads;
  for (std::size_t n = 0; n < kReads; ++n) reads += "GET x\r\n";
  const SocketId client = leader.client(11);
  leader.asks(client, reads);
  const auto answered = [&leader, client] { return leader.at(client).out.size() / 5; };  // "$-1"
  CHECK(answered() == Driver::kMostRounds * ClientIo::kMaxUnanswered);
  CHECK(leader.at(client).writes == Driver::kMostRounds);
  for (int turn = 0; turn < 2; ++turn) {
    CHECK(leader.driver.next_deadline() <= leader.world.time);
    leader.driver.time_passed(leader.env);
  }
  CHECK(answered() == kReads);
  CHECK(leader.driver.next_deadline() > leader.world.time);
}

TEST_CASE("driver: clients give their large buffers back once they are idle") {
  LeaderStage leader;
  const std::string value(500'000, 'v');
  const auto use = [&](std::uint64_t id) {
    const SocketId client = leader.client(id);
    leader.asks(client, set("k", value) + "GET k\r\n");
    leader.quorum();
    CHECK(leader.at(client).out == "+OK\r\n$500000\r\n" + value + "\r\n");
  };
  const auto memory_after = [&](Duration span) {
    for (const Time end = leader.world.time + span; leader.driver.next_deadline() <= end;) {
      leader.world.time = leader.driver.next_deadline();
      leader.driver.time_passed(leader.env);
    }
    return leader.driver.buffer_memory();
  };
  use(11);  // the followers' buffers grow, too
  const std::size_t idle = memory_after(ClientIo::kIdle);
  for (std::uint64_t id = 12; id < 20; ++id) {
    use(id);
    leader.world.time = leader.world.time + milliseconds(1);
  }
  CHECK(memory_after(microseconds(ClientIo::kIdle.us() / 2)) > idle + 16 * value.size());
  CHECK(memory_after(ClientIo::kIdle + ClientIo::kIdle) < idle + value.size());
}

TEST_CASE("driver: INFO, tells how the node stands") {
  LeaderStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "v"));
  leader.quorum();
  leader.asks(client, "INFO\r\n");
  const std::string& info = leader.at(client).out;
  for (const char* line : {"role:leader", "node:1", "loading:0", "last_lsn:1", "durable_lsn:1",
                           "high_water_mark:1", "keys:1", "quorum_rule:followers_majority"}) {
    CAPTURE(line);
    CHECK(info.find(std::string(line) + "\r\n") != std::string::npos);
  }
}
