// A driver in the profile replicated_log: node 1 of three, whom the others have dialed by sockets 1
// (node 2) and 2 (node 3). Clients' sockets are those from 11 on.
#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "core/env/driver_fixture.h"

using namespace quorate;

namespace {

struct MemberStage : DriverStage {
  MemberStage() : DriverStage(config(), {"a:1", "b:2", "c:3"}) {
    driver.start(env);
    for (const std::uint64_t socket : {1U, 2U}) {
      driver.accepted_peer(env, SocketId(socket));
      says(socket, Hello{1, Lsn(), Generation(), false});
    }
  }
  static NodeConfig config() {
    NodeConfig config;
    config.profile = Profile::replicated_log;
    config.peer_silence = milliseconds(10'000);
    return config;
  }
  void says(std::uint64_t socket, const MessageBody& body, ByteSpan records = {}) {
    const NodeId from(static_cast<std::uint32_t>(socket) + 1);
    hears(SocketId(socket), {from, driver.node()->log().generation(), body}, records);
  }
  // The frames of one kind that were written to that socket, and what came with them.
  template <class Kind>
  std::vector<std::pair<Kind, Bytes>> said(std::uint64_t socket) {
    std::vector<std::pair<Kind, Bytes>> found;
    ByteSpan out = as_bytes(at(SocketId(socket)).out);
    for (FrameScan scan = scan_frame(out); scan.status == FrameStatus::whole;
         out = out.subspan(scan.size), scan = scan_frame(out))
      if (const auto* body = std::get_if<Kind>(&scan.message.body))
        found.push_back({*body, Bytes(scan.records.begin(), scan.records.end())});
    return found;
  }
};

// Node 3 leads.
struct FollowerStage : MemberStage {
  FollowerStage() { says(2, Confirm{1, Lsn()}); }

  // What the leader was asked since the last time.
  std::string passed_on() {
    std::string text;
    for (const auto& [forward, record] : said<Forward>(2)) {
      const auto request = request_of(read_record(record), forward.is_read);
      REQUIRE(request);
      const bool is_set = request->kind == OperationKind::set;
      text += (text.empty() ? "" : ", ") + std::string(to_text(request->kind)) + " " +
              std::string(request->key) + (is_set ? "=" + std::string(request->value) : "");
    }
    at(SocketId(2)).out.clear();
    return text;
  }
  void answers(const Forwarded& answer, ByteSpan record = {}) { says(2, answer, record); }
};

// Node 1 leads.
struct ElectedStage : MemberStage {
  ElectedStage() {
    world.time = world.time + milliseconds(700);
    driver.time_passed(env);
    says(1, Vote{Generation(1), Lsn(), Generation(), true, true});
    driver.synced(env, true);
    says(1, Vote{Generation(1), Lsn(), Generation(), false, true});
    agree();
    REQUIRE(driver.node()->is_serving());
  }
  // The own disk is done, and node 3 has all of it and still follows.
  void agree() {
    driver.synced(env, true);
    says(2, Ack{Lsn(), AckStatus::success});
    says(2, Ack{driver.node()->log().last(), AckStatus::success});
    if (const auto asked = said<Confirm>(2); !asked.empty())
      says(2, Confirmed{asked.back().first.round});
  }
  std::string told() {
    std::string text;
    for (const auto& [answer, record] : said<Forwarded>(1))
      text += (text.empty() ? "" : " ") + std::string(to_text(answer.reply));
    return text;
  }
};

}  // namespace

TEST_CASE("driver: a follower, passes its clients' requests on and answers in their order") {
  FollowerStage follower;
  const SocketId client = follower.client(11);
  follower.asks(client, set("k", "a") + set("k", "b") + "GET k\r\nPING\r\n");
  CHECK(follower.passed_on() == "set k=a, set k=b");  // the read waits for the writes before it
  follower.answers({2, ReplyKind::ok, 0});
  CHECK(follower.at(client).out.empty());
  follower.answers({1, ReplyKind::deposed, 0});
  CHECK(follower.at(client).out.starts_with("-DEPOSED "));
  CHECK(follower.at(client).out.ends_with("\r\n+OK\r\n"));
  CHECK(follower.passed_on() == "get k");
  follower.at(client).out.clear();
  Bytes value;
  encode_record({{}, {}, {}, 0, Op::set, {}, "b"}, value);
  follower.answers({3, ReplyKind::value, 0}, value);
  CHECK(follower.at(client).out == "$1\r\nb\r\n+PONG\r\n");
}

TEST_CASE("driver: an answer for a peer that is gone does not leave by its next connection") {
  ElectedStage leader;
  Bytes write;
  encode_record({{}, {}, {}, 0, Op::set, "k", "a"}, write);
  leader.says(1, Forward{1, false}, write);
  leader.at(SocketId(1)).is_broken = true;
  leader.driver.readable(leader.env, SocketId(1));

  leader.driver.begin(leader.env);
  leader.agree();
  leader.driver.accepted_peer(leader.env, SocketId(3));
  leader.hears(SocketId(3), {NodeId(2), Generation(1), Hello{1, Lsn(), Generation(), false}});
  leader.driver.end(leader.env);
  CHECK(leader.driver.node()->log().applied() == Lsn(2));
  CHECK(leader.said<Hello>(3).size() == 1);
  CHECK(leader.said<Forwarded>(3).empty());
}

TEST_CASE("driver: reads that came to a follower together, need not be passed on one by one") {
  FollowerStage follower;
  const SocketId client = follower.client(11);
  std::string reads;
  for (int n = 0; n < 100; ++n) reads += "GET k\r\n";
  follower.asks(client, reads + set("k", "a") + "GET k\r\n");
  const auto told = [&follower, client](const Forwarded& answer) {
    follower.world.time = follower.world.time + milliseconds(1);
    follower.answers(answer);
    return std::exchange(follower.at(client).out, {});
  };
  CHECK(follower.passed_on() == "get k");
  CHECK(told({1, ReplyKind::nil, 0}) == "$-1\r\n");  // it was sent when the others had just come
  CHECK(follower.passed_on() == "get k");
  CHECK(told({2, ReplyKind::nil, 0}).size() == 99 * std::string("$-1\r\n").size());
  CHECK(follower.passed_on() == "set k=a");
  CHECK(told({3, ReplyKind::ok, 0}) == "+OK\r\n");
  CHECK(follower.passed_on() == "get k");
}

TEST_CASE("driver: more large writes than may travel to the leader at once, wait for their turn") {
  FollowerStage follower;
  const SocketId client = follower.client(11);
  const std::string large(300'000, 'v');
  std::string writes;
  for (int n = 0; n < 5; ++n) writes += set("k", large);
  follower.asks(client, writes);
  for (std::uint64_t ticket = 1; ticket <= 5; ++ticket) {
    CHECK(follower.passed_on() == "set k=" + large);
    follower.answers({ticket, ReplyKind::ok, 0});
  }
  CHECK(follower.at(client).out == "+OK\r\n+OK\r\n+OK\r\n+OK\r\n+OK\r\n");
}

TEST_CASE("driver: many clients with many writes each, are not refused for those of the others") {
  ElectedStage leader;
  std::string writes, answers;
  for (int n = 0; n < 128; ++n) {
    writes += set("k", "v");
    answers += "+OK\r\n";
  }
  for (std::uint64_t id = 11; id < 51; ++id) leader.asks(leader.client(id), writes);
  for (int rounds = 0; rounds < 10; ++rounds) leader.agree();
  for (std::uint64_t id = 11; id < 51; ++id) CHECK(leader.at(SocketId(id)).out == answers);
}

TEST_CASE("driver: a follower whose leader is gone, says what became of each request") {
  FollowerStage follower;
  const SocketId one = follower.client(11), other = follower.client(12);
  follower.asks(one, set("k", "a"));
  follower.asks(other, "GET k\r\n");
  follower.at(SocketId(2)).is_broken = true;
  follower.driver.readable(follower.env, SocketId(2));
  CHECK(follower.at(one).out.starts_with("-DEPOSED "));
  CHECK(follower.at(other).out == "-NOTLEADER no leader is known; nothing was done\r\n");
}

TEST_CASE("driver: a follower that is told who leads now, tells it with its address") {
  FollowerStage follower;
  const SocketId client = follower.client(11);
  follower.asks(client, "DEL k\r\n");
  follower.answers({1, ReplyKind::not_leader, 2});
  CHECK(follower.at(client).out == "-NOTLEADER node 2 leads, at b:2; nothing was done\r\n");
}

TEST_CASE("driver: a client that says no more, hears what the leader made of its request") {
  FollowerStage follower;
  const SocketId client = follower.client(11);
  follower.asks(client, set("k", "a"));
  follower.at(client).is_broken = true;
  follower.driver.readable(follower.env, client);
  CHECK_FALSE(follower.at(client).closed);
  follower.answers({1, ReplyKind::ok, 0});
  CHECK((follower.at(client).out == "+OK\r\n" && follower.at(client).closed));
}

TEST_CASE("driver: a write behind a read of an elected leader, waits until that is answered") {
  ElectedStage leader;
  const SocketId client = leader.client(11);
  leader.asks(client, set("k", "a"));
  leader.agree();
  leader.at(client).out.clear();
  leader.asks(client, "GET k\r\n" + set("k", "b") + set("k", "c"));
  CHECK(leader.driver.node()->log().last() == Lsn(2));
  leader.agree();
  CHECK(leader.at(client).out == "$1\r\na\r\n");
  CHECK(leader.driver.node()->log().last() == Lsn(4));
  leader.agree();
  CHECK(leader.at(client).out == "$1\r\na\r\n+OK\r\n+OK\r\n");
}

TEST_CASE("driver: reads that came before a round of confirmation, are all answered after it") {
  ElectedStage leader;
  const SocketId client = leader.client(11);
  std::string reads;
  for (int n = 0; n < 100; ++n) reads += "GET k\r\n";
  leader.asks(client, reads + set("k", "a") + "GET k\r\n");
  const auto answers = [&leader, client] {
    leader.world.time = leader.world.time + milliseconds(1);
    leader.agree();
    return std::exchange(leader.at(client).out, {});
  };
  CHECK(answers() == "$-1\r\n");  // its round began when the others had just come
  const std::string others = answers();
  CHECK(others.size() == 99 * std::string("$-1\r\n").size());
  CHECK(answers() == "+OK\r\n$1\r\na\r\n");
}

TEST_CASE("driver: a read whose time is over, is told that nothing was read") {
  for (const bool leads : {true, false}) {
    ElectedStage leader;
    FollowerStage follower;
    DriverStage& asked = leads ? static_cast<DriverStage&>(leader) : follower;
    const SocketId client = asked.client(11);
    asked.asks(client, "GET k\r\n");
    asked.world.time = asked.world.time + NodeConfig().write_timeout;
    asked.driver.time_passed(asked.env);
    CHECK(asked.at(client).out == "-TIMEOUT no quorum in time; nothing was read\r\n");
  }
}

TEST_CASE("driver: a peer that takes its values slowly, is told that it is too much") {
  ElectedStage leader;
  leader.asks(leader.client(11), set("k", std::string(1 << 20, 'v')));
  leader.agree();
  leader.at(SocketId(1)).room = 0;
  Bytes read;
  encode_record({{}, {}, {}, 0, Op::set, "k", {}}, read);
  for (std::uint64_t ticket = 1; ticket <= 5; ++ticket) leader.says(1, Forward{ticket, true}, read);
  leader.agree();
  CHECK(leader.driver.next_deadline() == leader.env.clock.now());  // for those of the next turn
  for (int turn = 0; turn < 4; ++turn) leader.driver.time_passed(leader.env);
  CHECK_FALSE(leader.at(SocketId(1)).closed);
  leader.at(SocketId(1)).room = std::size_t{1} << 30;
  leader.at(SocketId(1)).out.clear();
  leader.driver.writable(leader.env, SocketId(1));
  CHECK(leader.told() == "value busy busy busy busy");
}

TEST_CASE("driver: a peer that takes nothing, is not asked with every read for ever") {
  ElectedStage leader;
  const SocketId client = leader.client(11);
  leader.at(SocketId(1)).room = 0;
  for (int read = 0; read < 30'000; ++read) {
    leader.asks(client, "GET k\r\n");
    leader.says(2, Confirmed{static_cast<std::uint64_t>(read) + 1});
    leader.at(client).out.clear();
    leader.at(SocketId(2)).out.clear();
  }
  CHECK(leader.driver.node()->is_serving());
  CHECK(leader.driver.most_buffered() < (std::size_t{1} << 20) + 100);
}

TEST_CASE("driver: INFO in the profile replicated_log, tells the role and who leads") {
  const auto tells = [](const std::string& info, std::initializer_list<std::string> lines) {
    for (const std::string& line : lines) {
      CAPTURE(line);
      CHECK(info.find(line + "\r\n") != std::string::npos);
    }
    CHECK(info.find("quorum_rule") == std::string::npos);
  };
  FollowerStage follower;
  follower.asks(follower.client(11), "INFO\r\n");
  tells(follower.at(SocketId(11)).out,
        {"role:follower", "profile:replicated_log", "election_rule:most_up_to_date", "leader:3",
         "generation:0", "high_water_mark:0", "loading:0", "sessions:0"});
  ElectedStage leader;
  leader.asks(leader.client(11), "ONCE 7 1 SET k v\r\n");
  leader.agree();
  leader.at(SocketId(11)).out.clear();
  leader.asks(SocketId(11), "INFO\r\n");
  const std::uint64_t file_bytes = leader.driver.node()->log().wal().end().value();
  tells(leader.at(SocketId(11)).out,
        {"role:leader", "leader:1", "generation:1", "last_lsn:2", "high_water_mark:2", "keys:1",
         "sessions:1", "snapshot_lsn:0", "snapshot_bytes:0", "low_water_mark:0",
         "log_bytes:" + std::to_string(file_bytes)});
  MemberStage candidate;
  candidate.world.time = candidate.world.time + milliseconds(700);
  candidate.driver.time_passed(candidate.env);
  candidate.asks(candidate.client(11), "INFO\r\n");
  tells(candidate.at(SocketId(11)).out, {"role:candidate", "leader:0"});
}

namespace {

struct DatedStage : ElectedStage {
  static constexpr std::uint64_t kNowUs = 1'800'000'000'000'000;

  DatedStage() { world.date = microseconds(kNowUs); }
  std::string increments(std::uint64_t number) {
    asks(socket, "ONCE " + std::to_string(number) + " 1 INCR k\r\n");
    agree();
    return std::exchange(at(socket).out, "");
  }

  SocketId socket = client(11);
};

}  // namespace

TEST_CASE_FIXTURE(DatedStage, "driver: one client's number does not lock the others out of ONCE") {
  constexpr std::uint64_t kHourUs = 3'600'000'000;
  for (const std::uint64_t number : {kNowUs * 1000, (kNowUs + kHourUs) * 100, UINT64_MAX / 2})
    CHECK(increments(number).starts_with("-ERR this client number"));
  for (std::uint64_t n = 1; n <= config().max_sessions + 2; ++n)
    REQUIRE(increments((kNowUs + n) * 100 + 99) == ":" + std::to_string(n) + "\r\n");
  CHECK(increments(kNowUs * 1000).starts_with("-ERR this client number"));
  CHECK(increments((kNowUs + kHourUs / 60) * 100).starts_with(":"));  // a clock that is a bit ahead
}

TEST_CASE_FIXTURE(DatedStage, "driver: a cluster with longer client numbers goes on with them") {
  world.date = microseconds(kNowUs * 10);
  REQUIRE(increments(kNowUs * 1000) == ":1\r\n");
  world.date = microseconds(kNowUs);
  CHECK(increments(kNowUs * 1000) == ":1\r\n");
  CHECK(increments(kNowUs * 1001) == ":2\r\n");
  CHECK(increments(UINT64_MAX / 2).starts_with("-ERR this client number"));

  FollowerStage behind;
  behind.asks(behind.client(11), "ONCE " + std::to_string(kNowUs * 1000) + " 1 INCR k\r\n");
  CHECK(behind.at(SocketId(11)).out.starts_with("-TRYAGAIN"));
}
