// Wrong steps that have done no harm yet. Those that need a running node are tripped by mistakes,
// in sim/store/tests/classics_test.cc.
#include <doctest/doctest.h>

#include "sim/store/check/trial.h"

namespace near_miss_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("near misses: the first is reported at the end, with its own time") {
  Trial trial(elected());
  trial.at(milliseconds(5)).decide(1, FactKind::serving);
  trial.at(milliseconds(9)).decide(1, FactKind::ack_counted, 1, kFirst);
  CHECK(trial.verdict() == "");
  REQUIRE(trial.at_the_end() == "always_reads_confirmed");
  CHECK(trial.checker.verdict().violated()->at == Time() + milliseconds(5));
}

TEST_CASE("near misses: harm that follows is reported instead") {
  CHECK(Trial(elected()).decide(1, FactKind::serving).apply(1, 1).at_the_end() ==
        "always_mark_is_backed");
}

TEST_CASE("near misses: a read needs a confirmation that was sent after it arrived") {
  for (const bool is_confirmed_again : {false, true}) {
    Trial trial(elected());
    trial.at(milliseconds(1)).say(2, 1, 1, Confirmed{1}).at(milliseconds(2)).get();
    if (is_confirmed_again) trial.say(3, 1, 1, Confirmed{2});
    CHECK(trial.tell("$-1", 1).at_the_end() ==
          (is_confirmed_again ? "" : "always_reads_confirmed"));
  }
}

TEST_CASE("near misses: an ack counts only in the generation in which it was sent") {
  for (const std::uint64_t generation : {1U, 2U}) {
    Trial trial;
    trial.all_hold(1).ack(kFirst, 1);
    trial.checker.decided(kLeader, {{FactKind::generation_entered, NodeId(), Lsn(), generation},
                                    {FactKind::ack_counted, kFirst, Lsn(1), 0, 1}});
    CHECK(trial.at_the_end() == (generation == 1 ? "" : "always_counts_what_was_sent"));
  }
}

TEST_CASE("near misses: a hello with a shorter log withdraws an ack") {
  for (const std::uint64_t held : {0U, 1U}) {
    Trial trial;
    trial.all_hold(1).ack(kFirst, 1).ack(kSecond, 1);
    trial.checker.decided(kLeader, {{FactKind::peer_connected, kFirst, Lsn(held)},
                                    {FactKind::ack_counted, kSecond, Lsn(1), 0, 2}});
    CHECK(trial.at_the_end() == (held == 1 ? "" : "always_counts_what_was_sent"));
  }
}

TEST_CASE("near misses: a forwarded request is not answered on the next connection") {
  for (const bool reconnects : {false, true}) {
    Trial trial(elected());
    trial.say(2, 1, 1, Forward{1, true}, Trial::record(1, {}));
    if (reconnects) trial.say(1, 2, 1, Hello{});
    CHECK(trial.say(1, 2, 1, Forwarded{1, ReplyKind::nil, 0}).at_the_end() ==
          (reconnects ? "always_counts_what_was_sent" : ""));
  }
}

TEST_CASE("near misses: a write that follows only writes is appended when it arrives") {
  for (const int late_ms : {0, 1}) {
    Trial trial;
    trial.ask(1).at(milliseconds(late_ms)).write(kLeader, 1);
    trial.checker.verdict().conclude();
    CHECK(trial.verdict() == (late_ms == 0 ? "" : "always_takes_its_share"));
  }
}

TEST_CASE("near misses: a follower passes on at most max_waits requests") {
  for (const std::size_t more : {0U, 1U}) {
    Trial trial(elected());
    for (std::size_t n = 0; n < NodeConfig().max_waits + more; ++n)
      trial.decide(2, FactKind::forwarded);
    CHECK(trial.at_the_end() == (more == 0 ? "" : "always_takes_its_share"));
  }
}

TEST_CASE("near misses: the cut of a torn tail is synced before the node starts") {
  for (const bool is_synced : {true, false}) {
    Trial trial;
    trial.checker.started(kFirst);
    trial.cut_file(kFirst, 0);
    if (is_synced) trial.sync(kFirst);
    CHECK(trial.decide(kFirst, FactKind::started).at_the_end() ==
          (is_synced ? "" : "always_recovery_is_honest"));
  }
}

TEST_CASE("near misses: a pre-vote goes to no older log") {
  for (const std::uint64_t offered : {1U, 2U}) {
    Trial trial(elected());
    trial.all_hold("a@1 b@1");
    trial.say(2, 3, 1, VoteRequest{Generation(2), Lsn(offered), Generation(1), true});
    trial.say(3, 2, 1, Vote{Generation(2), Lsn(2), Generation(1), true, true});
    CHECK(trial.at_the_end() == (offered == 2 ? "" : "always_vote_is_earned"));
  }
}

TEST_CASE("near misses: a node with a damaged log gives no pre-vote") {
  CHECK(Trial(elected()).all_hold("a@1 b@1").damage(3, 10).would_vote(3, 2, 2).at_the_end() ==
        "always_vote_is_earned");
}

TEST_CASE("near misses: a snapshot is begun anew only for a reason") {
  for (const bool is_offered : {false, true}) {
    Trial trial(elected());
    Wal wal;
    for (int attempt = 0; attempt < 10; ++attempt) {
      const ByteCount before = wal.end();
      wal.append_chunk({Lsn(1), Generation(1), 2, 0}, 0, as_bytes("x"));
      if (is_offered) trial.decide(kLeader, FactKind::snapshot_offered, 1, kFirst);
      trial.checker.appended(kFirst, wal.bytes(before, wal.end()));
    }
    CHECK(trial.at_the_end() == (is_offered ? "" : "always_gives_back"));
  }
}

TEST_CASE("near misses: a full window waits for acks") {
  for (const std::uint64_t acked : {1U, 3U}) {
    Trial trial;
    const std::string window(trial.servers.config().window_bytes.value(), 'v');
    trial.all_hold(1).all_hold(2).all_hold(3, {"k", window}).all_hold(4).ack(kFirst, acked);
    trial.decide(kLeader, FactKind::ack_counted, acked, kFirst);
    CHECK(trial.decide(kLeader, FactKind::shipped, 4, kFirst).at_the_end() ==
          (acked == 3 ? "" : "always_buffers_bounded"));
  }
}

TEST_CASE("near misses: a campaign gets its election timeout") {
  Trial trial(elected());
  trial.world.start(kLeader, trial.checker);
  const Fact asks{FactKind::stood, NodeId(), Lsn(), 1, 1};
  trial.checker.decided(kLeader, {asks, asks});
  CHECK(trial.at_the_end() == "always_asks_first");
}

TEST_CASE("near misses: a vote reports what was acknowledged, unless a snapshot has replaced it") {
  for (const bool installs : {false, true}) {
    Trial trial(elected());
    trial.hold(3, "a@1").ack(3, 1, 1, 1).hold(1, "+@2").hold(2, "+@2").enter(3, 3, 2).sync(3);
    if (installs) {
      WalRecovery found;
      Wal wal = Wal::recover(Trial::record_of(1, "a@1"), found);
      wal.enter(Generation(3), kFirst);
      const Ledger& ledger = trial.evidence().ledger;
      Bytes state;
      ledger.state_at(Lsn(1), trial.log(2)).encode(state);
      wal.append_chunk(ledger.snapshot_at(Lsn(1), trial.log(2)), 0, state);
      wal.install_snapshot({Generation(2), kFirst});
      trial.checker.appended(kSecond, wal.bytes(ByteCount(trial.file_size(3)), wal.end()));
    }
    CHECK(trial.vote(3, 2, 3).at_the_end() == (installs ? "" : "always_vote_is_earned"));
  }
}

TEST_CASE("near misses: only a single record may make a frame larger than ship_bytes") {
  for (const bool has_second : {false, true}) {
    Trial trial;
    Bytes records =
        Trial::record(1, {"k", std::string(trial.servers.config().ship_bytes.value(), 'v')});
    if (has_second) append_bytes(records, Trial::record(2, {}));
    CHECK(trial.say(kFirst, kLeader, 1, Give{}, records).at_the_end() ==
          (has_second ? "always_buffers_bounded" : ""));
  }
}

}  // namespace near_miss_test
