#include "sim/store/real/node_log.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::cli;

namespace {

std::string said(NodeLog& log, FactKind kind, NodeId peer = NodeId(), Lsn lsn = Lsn(3)) {
  return log.sentence(Fact{kind, peer, lsn, 1, 2});
}

}  // namespace

TEST_CASE("node_log: that a peer runs a newer release, is said once for each peer") {
  NodeLog log;
  const auto sent_by = [](std::uint32_t peer) {
    return Fact{FactKind::unknown_format, NodeId(peer), Lsn(),
                static_cast<std::uint64_t>(Unknown::record)};
  };
  CHECK(log.sentence(sent_by(1)).starts_with("leader sends a record that this release can't read"));
  CHECK(log.sentence(sent_by(1)) == "");
  CHECK(log.sentence(sent_by(3)) != "");
}

TEST_CASE("node log: a write, is no line, unless every fact is asked for") {
  NodeLog changes;
  NodeLog all(NodeLog::Shows::every_fact);
  for (const FactKind kind : {FactKind::appended, FactKind::shipped, FactKind::synced,
                              FactKind::ack_sent, FactKind::quorum_reached, FactKind::applied}) {
    CHECK(said(changes, kind, NodeId(2)) == "");
    CHECK(said(all, kind, NodeId(2)) != "");
  }
}

TEST_CASE("node log: changes of state, are a line each") {
  NodeLog log;
  for (const FactKind kind :
       {FactKind::started, FactKind::serving, FactKind::peer_connected, FactKind::peer_gone,
        FactKind::generation_entered, FactKind::torn_tail_cut, FactKind::sync_failed,
        FactKind::doubt_begun, FactKind::doubt_ended, FactKind::snapshot_taken,
        FactKind::snapshot_installed, FactKind::covered_break})
    CHECK(said(log, kind, NodeId(2)) == narrate(Fact{kind, NodeId(2), Lsn(3), 1, 2}));
}

TEST_CASE("node log: a disk stays full, and is spoken of once, and when it has room again") {
  NodeLog log;
  CHECK(said(log, FactKind::disk_refused) == "the disk is full: could not write LSN=3");
  CHECK(said(log, FactKind::disk_refused) == "");
  CHECK(said(log, FactKind::synced, NodeId(), Lsn(2)) == "");
  CHECK(said(log, FactKind::synced) == "the disk has room again");
  CHECK(said(log, FactKind::synced) == "");
  CHECK(said(log, FactKind::no_space_heard, NodeId(2)) != "");
  CHECK(said(log, FactKind::no_space_heard, NodeId(2)) == "");
  CHECK(said(log, FactKind::no_space_heard, NodeId(3)) != "");
  CHECK(said(log, FactKind::ack_counted, NodeId(2)) == "the disk of follower-1 has room again");
  CHECK(said(log, FactKind::ack_counted, NodeId(2)) == "");
}

TEST_CASE("node log: a peer that was turned away comes again, and is spoken of when that changes") {
  NodeLog log;
  const auto comes = [&log](std::uint32_t peer, std::uint64_t cluster) {
    return !log.sentence({FactKind::foreign_cluster, NodeId(peer), Lsn(), cluster, 1}).empty();
  };
  CHECK((comes(2, 7) && !comes(2, 7)));
  CHECK((comes(3, 7) && !comes(2, 7)));
  CHECK((comes(2, 8) && !comes(2, 8)));
  CHECK(said(log, FactKind::peer_connected, NodeId(2)) != "");
  CHECK((comes(2, 8) && !comes(3, 7)));
}

TEST_CASE("node log: a connection that never lasts, is spoken of when it begins and when it ends") {
  NodeLog log;
  Time now(1'000'000);
  const auto told = [&](FactKind kind, int after_ms) {
    now = now + milliseconds(after_ms);
    return log.sentence({kind, NodeId(2), Lsn(), 0, 0}, now);
  };
  for (int n = 0; n < 2; ++n) {
    CHECK(told(FactKind::peer_connected, 10).starts_with("follower-1 is connected"));
    CHECK(told(FactKind::peer_gone, 10) == "the connection to follower-1 is closed");
  }
  CHECK(told(FactKind::peer_connected, 10) != "");
  CHECK(told(FactKind::peer_gone, 10).starts_with("the connection to follower-1 keeps closing"));
  for (int n = 0; n < 9; ++n) {
    CHECK(told(FactKind::peer_connected, 10) == "");
    CHECK(log.lasting(now + milliseconds(1999)) == "");
    CHECK(told(FactKind::peer_gone, 10) == "");
    CHECK(log.lasting(now + milliseconds(9999)) == "");
  }
  CHECK(told(FactKind::peer_connected, 10) == "");
  CHECK(log.lasting(now + milliseconds(2000)) == "the connection to follower-1 is stable again");
  CHECK(log.lasting(now + milliseconds(2001)) == "");
  CHECK(told(FactKind::peer_gone, 5000) == "the connection to follower-1 is closed");
}

TEST_CASE("node log: a node that stood still does not blame those who tried to reach it") {
  NodeLog log;
  Time now(1'000'000);
  const auto told = [&](FactKind kind) {
    now = now + milliseconds(1);
    return log.sentence({kind, NodeId(2), Lsn(), 0, 0}, now);
  };
  CHECK(log.stood_still(milliseconds(3000), true, now).starts_with("was unresponsive for 3000 ms"));
  CHECK(log.stood_still(milliseconds(5000), false, now).starts_with("did not run for 5000 ms"));
  for (int n = 0; n < 9; ++n) {
    CHECK(told(FactKind::peer_connected) == "");
    CHECK(told(FactKind::peer_gone) == "");
  }
  CHECK(told(FactKind::peer_connected) == "");
  CHECK(log.lasting(now) == "");
  now = now + milliseconds(2000);
  CHECK(log.lasting(now).starts_with("follower-1 is connected"));
  CHECK(log.lasting(now) == "");
  CHECK(told(FactKind::peer_gone) == "the connection to follower-1 is closed");
}

TEST_CASE("node log: a peer that does not answer, is spoken of once, until it has been there") {
  NodeLog log;
  for (int life = 0; life < 2; ++life) {
    CHECK(said(log, FactKind::peer_silent, NodeId(2)) ==
          "follower-1 does not answer at its address: keeps trying to connect");
    CHECK(said(log, FactKind::peer_silent, NodeId(2)) == "");
    CHECK(said(log, FactKind::peer_connected, NodeId(2)) != "");
    CHECK(said(log, FactKind::peer_silent, NodeId(2))
              .starts_with("has heard nothing from follower-1"));
    CHECK(said(log, FactKind::peer_gone, NodeId(2)) != "");
  }
}

TEST_CASE("node log: a member that nobody comes to, says so once, and one that is alone does not") {
  const auto told = [](std::uint32_t members, FactKind then) {
    NodeLog log(NodeLog::Shows::changes, Profile::ack_quorum, members);
    const Time start(1'000'000);
    log.sentence({FactKind::started, NodeId(), Lsn(), 0, 0}, start);
    CHECK(log.lasting(start + milliseconds(1999)) == "");
    if (then != FactKind::started) log.sentence({then, NodeId(2), Lsn(), 0, 0}, start);
    const std::string sentence = log.lasting(start + milliseconds(2000));
    CHECK(log.lasting(start + milliseconds(9000)) == "");
    return sentence;
  };
  CHECK(told(3, FactKind::started).starts_with("no other member is connected yet"));
  CHECK(told(3, FactKind::peer_connected) == "");
  CHECK(told(1, FactKind::started) == "");
}

TEST_CASE("node log: a fixed leader that does not get to serve names the absent followers, once") {
  for (const bool serves : {false, true}) {
    NodeLog log(NodeLog::Shows::changes, Profile::ack_quorum, 3, NodeId(1));
    const Time start(1'000'000);
    log.sentence({FactKind::started, NodeId(), Lsn(), 0, 0}, start);
    log.sentence({FactKind::peer_connected, NodeId(2), Lsn(), 0, 0}, start);
    if (serves) log.sentence({FactKind::serving, NodeId(), Lsn(), 0, 0}, start);
    CHECK(log.lasting(start + milliseconds(2000)).ends_with("connection to follower-2") != serves);
    CHECK(log.lasting(start + milliseconds(9000)) == "");
  }
}

TEST_CASE("node log: a member that finds no leader names the absent members as they change") {
  NodeLog log(NodeLog::Shows::changes, Profile::replicated_log, 3, NodeId(2));
  const auto at = [](std::int64_t ms) { return Time() + milliseconds(ms); };
  log.sentence({FactKind::peer_connected, NodeId(1), Lsn(), 0, 0}, at(0));
  for (const int ms : {1000, 2000}) log.sentence({FactKind::stood, NodeId(), Lsn(), 2, 1}, at(ms));
  CHECK(log.lasting(at(2999)) == "");
  CHECK(log.lasting(at(3000)) == "has no leader, and no connection to node-3");
  CHECK(log.lasting(at(6000)) == "");
  log.sentence({FactKind::peer_gone, NodeId(1), Lsn(), 0, 0}, at(7000));
  CHECK(log.lasting(at(9000)) == "has no leader, and no connection to node-1, node-3");
  log.sentence({FactKind::peer_connected, NodeId(3), Lsn(), 0, 0}, at(9000));
  log.sentence({FactKind::leader_found, NodeId(3), Lsn(), 2, 0}, at(9500));
  CHECK(log.lasting(at(20'000)) == "");
}

TEST_CASE("node log: connections that end for lack of room are blamed on the disk, once") {
  NodeLog log;
  std::string text;
  for (int n = 0; n < 20; ++n)
    for (const FactKind kind : {FactKind::peer_connected, FactKind::leader_found,
                                FactKind::disk_refused, FactKind::peer_gone})
      text += said(log, kind, NodeId(2));
  CHECK(text.ends_with("keeps closing: the disk has no room to record the new generation"));
}

TEST_CASE(
    "node log: a disk that is too slow for write_timeout_ms is named once, until it is fast") {
  NodeLog log;
  Time now;
  Lsn lsn;
  const auto store_in = [&](std::int64_t ms, bool stands_still = false) {
    lsn = lsn.next();
    REQUIRE(log.needs_time({FactKind::appended, NodeId(), lsn}));
    log.sentence({FactKind::appended, NodeId(), lsn}, now);
    now = now + milliseconds(ms);
    if (stands_still) log.stood_still(milliseconds(ms), false, now);
    CHECK(log.sentence({FactKind::synced, NodeId(), lsn.prev()}, now) == "");
    return log.sentence({FactKind::synced, NodeId(), lsn}, now);
  };
  CHECK(store_in(500) == "");
  CHECK(store_in(5000, /*stands_still=*/true) == "");
  CHECK(store_in(640) ==
        "the disk took 640 ms to store a record, so writes may time out: check the disk, or raise "
        "write_timeout_ms from 1000 to 2000");
  CHECK(store_in(2000) == "");
  CHECK(store_in(1) == "");
  now = now + milliseconds(10'000);
  CHECK(store_in(1) == "the disk is fast enough for write_timeout_ms again");
  CHECK(store_in(900) != "");
}
