// Can each check of elected leaders fail? For each a bad history, and its sound neighbour.
#include <doctest/doctest.h>

#include <string>

#include "sim/store/check/trial.h"

namespace elected_leader_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

// Three nodes in generation 1, whose leader is node 1, with its first entry and "a" on all disks.
struct Led : Trial {
  explicit Led(const std::string& records = "+@1 a@1") : Trial(elected()) {
    all_enter(1, 1);
    all_hold(records);
  }
};

}  // namespace

// ---- always_one_leader

TEST_CASE("elected: a leader of each generation, is sound") {
  CHECK(Led().confirm(1, 2, 1).ship(1, 3, 1).all_enter(2, 2).confirm(2, 1, 2).verdict() == "");
}

TEST_CASE("elected: two leaders of one generation, violate always_one_leader") {
  Led trial;
  trial.confirm(1, 2, 1).confirm(3, 2, 1);
  CHECK(trial.verdict() == "always_one_leader");
  CHECK(trial.clause() == "S12");
  CHECK(trial.sentence() ==
        "node-3 leads generation 1, but node-1 is the leader of that generation");
  CHECK(Led().ship(1, 2, 1).ship(2, 3, 1).verdict() == "always_one_leader");
}

TEST_CASE("elected: a leader without a majority's votes on disks, violates always_one_leader") {
  const auto leads = [](std::uint32_t voters, bool synced) {
    Trial trial(elected(4));
    trial.all_enter(1);
    for (std::uint32_t voter = 1; voter <= voters; ++voter) trial.enter(voter, 1, 1).sync(voter);
    trial.enter(4, 1, 1);
    if (synced) trial.sync(4);
    return trial.confirm(1, 2, 1).sentence();
  };
  CHECK(leads(2, true) == "");
  CHECK(leads(2, false) ==
        "node-1 leads generation 1, but only 2 of 4 nodes have a vote for it on disk");
  CHECK(leads(1, true) ==
        "node-1 leads generation 1, but only 2 of 4 nodes have a vote for it on disk");
}

// ---- always_one_vote

TEST_CASE("elected: a generation that is on no disk, is not spoken in") {
  CHECK(Trial(elected()).enter(1, 1).sync(1).ship(1, 2, 2).verdict() == "always_one_vote");
}

TEST_CASE("elected: a vote that is on the disk, is sound however often it is said") {
  Trial trial(elected());
  trial.enter(2, 1, 1).sync(2).vote(2, 1, 1).vote(2, 1, 1);
  trial.enter(2, 2, 3).sync(2).vote(2, 3, 2);
  CHECK(trial.verdict() == "");
}

TEST_CASE("elected: a vote that is not durable, violates always_one_vote") {
  CHECK(Trial(elected()).enter(2, 1, 1).vote(2, 1, 1).verdict() == "always_one_vote");
  CHECK(Trial(elected()).enter(2, 1).sync(2).enter(2, 1, 1).vote(2, 1, 1).verdict() ==
        "always_one_vote");  // its generation is
}

TEST_CASE("elected: a vote that is not on the disk, violates always_one_vote") {
  CHECK(Trial(elected()).enter(2, 1).sync(2).vote(2, 1, 1).verdict() == "always_one_vote");
  CHECK(Trial(elected()).enter(2, 1, 3).sync(2).vote(2, 1, 1).verdict() == "always_one_vote");
}

TEST_CASE("elected: two votes in a generation, violate always_one_vote though both are durable") {
  Trial trial(elected());
  trial.enter(2, 1, 1).sync(2).vote(2, 1, 1);
  trial.enter(2, 1, 3).sync(2).vote(2, 3, 1);
  CHECK(trial.verdict() == "always_one_vote");
  CHECK(trial.sentence() ==
        "node-2 votes for node-3 in generation 1, but has already voted for node-1");
}

TEST_CASE("elected: a vote that a crash took away, may be given to another") {
  Trial trial(elected());
  trial.enter(2, 1).sync(2).enter(2, 1, 1).crash(2).enter(2, 1, 3).sync(2).vote(2, 3, 1);
  CHECK(trial.verdict() == "");
}

TEST_CASE("elected: a vote that was torn and cut off, is not on the disk when the file has grown") {
  const auto sentence_of_vote_for = [](Trial::Who candidate) {
    Trial trial(elected());
    trial.enter(2, 1, 1);
    trial.checker.crashed(NodeId(2), Bytes(trial.file_size(2)), ByteCount());
    trial.cut_file(2, 0).enter(2, 1, 3).sync(2).vote(2, candidate, 1);
    return trial.sentence();
  };
  CHECK(sentence_of_vote_for(3).empty());
  CHECK(sentence_of_vote_for(1) ==
        "node-2 sent its vote for node-1 in generation 1 before it was on its disk");
}

TEST_CASE("elected: a vote for itself that is asked from, must be on the disk too") {
  const auto asks = [](bool synced) {
    Trial trial(elected());
    trial.would_vote(2, 1, 1).enter(1, 1, 1);
    if (synced) trial.sync(1);
    return trial.ask_votes(1, 2, 1).verdict();
  };
  CHECK(asks(true) == "");
  CHECK(asks(false) == "always_one_vote");
}

TEST_CASE("elected: an older generation after a newer one to the same peer, is told") {
  CHECK(Led().all_enter(2).ack(2, 1, 2, 2).ack(2, 1, 1, 2).verdict() == "always_one_vote");
  CHECK(Led().all_enter(2).ack(2, 1, 2, 2).ack(2, 3, 1, 2).verdict() == "");
}

// ---- always_asks_first

TEST_CASE("elected: a candidate that a majority would elect, is sound, and any other not") {
  const auto stands = [](std::uint32_t would, std::uint64_t proposed) {
    Trial trial(elected(5));
    for (std::uint32_t n = 0; n < would; ++n) trial.would_vote(2 + n, 1, proposed);
    return trial.enter(1, 2, 1).sync(1).ask_votes(1, 2, 2).verdict();
  };
  CHECK(stands(2, 2) == "");
  CHECK(stands(1, 2) == "always_asks_first");
  CHECK(stands(2, 1) == "always_asks_first");  // they would have, in another one
  CHECK(stands(0, 2) == "always_asks_first");
}

TEST_CASE("elected: one voter that says twice that it would, is one") {
  Trial trial(elected(5));
  trial.would_vote(2, 1, 1).would_vote(2, 1, 1).enter(1, 1, 1).sync(1).ask_votes(1, 2, 1);
  CHECK(trial.verdict() == "always_asks_first");
}

TEST_CASE("elected: an answer of long ago, takes nobody's word back; a crash takes all back") {
  const auto stands = [](bool crashes) {
    Trial trial(elected(5));
    trial.would_vote(2, 1, 3).would_vote(3, 1, 3).would_vote(4, 1, 2);
    if (crashes) trial.crash(1).would_vote(2, 1, 2).would_vote(3, 1, 3);
    return trial.enter(1, 3, 1).sync(1).ask_votes(1, 2, 3).verdict();
  };
  CHECK(stands(false) == "");
  CHECK(stands(true) == "always_asks_first");
}

TEST_CASE("elected: a candidate that has asked for a later generation since, was sound") {
  Trial trial(elected(5));
  trial.would_vote(2, 1, 2).would_vote(3, 1, 2).enter(1, 2, 1).sync(1).ask_votes(1, 2, 2);
  CHECK(trial.would_vote(2, 1, 7).ask_votes(1, 4, 2).verdict() == "");
  CHECK(trial.ask_votes(1, 4, 7).verdict() == "always_asks_first");
}

// ---- always_logs_agree

TEST_CASE("elected: the same records on all, are sound, and another of one LSN is not") {
  CHECK(Trial(elected()).write(1, "a@1 b@1").write(2, "a@1 b@1").verdict() == "");
  CHECK(Trial(elected()).write(1, "a@1").write(2, "x@2").verdict() == "");  // another's
  CHECK(Trial(elected()).write(1, "a@1").write(2, "x@1").verdict() == "always_logs_agree");
  CHECK(Trial(elected()).write(1, "a@1 b@2").write(2, "x@0 b@2").verdict() == "always_logs_agree");
}

TEST_CASE("elected: a hole in a log, violates always_logs_agree") {
  CHECK(Trial(elected()).append(1, Trial::record_of(2, "b@1")).verdict() == "always_logs_agree");
}

TEST_CASE("elected: a record that is written damaged, violates always_logs_agree") {
  Bytes bytes = Trial::record_of(1, "a@1");
  bytes.back() ^= 1;
  CHECK(Trial(elected()).append(1, bytes).verdict() == "always_logs_agree");
}

// ---- always_committed_stays

TEST_CASE("elected: what no majority held, may be cut, and what one held may not") {
  CHECK(Trial(elected()).hold(1, "a@1").write(2, "a@1").cut_log(2, 0).verdict() == "");
  CHECK(Trial(elected()).hold(1, "a@1").hold(2, "a@1").cut_log(2, 0).verdict() ==
        "always_committed_stays");
  CHECK(Led().write(3, "x@1").cut_log(3, 2).verdict() == "");
}

TEST_CASE("elected: a majority of what contradicts the committed, violates it too") {
  Trial trial(elected(5));
  trial.hold(1, "a@1").hold(2, "a@1").hold(3, "a@1");
  trial.hold(4, "x@2").hold(5, "x@2");
  CHECK(trial.verdict() == "");
  trial.hold(3, "b@1").wipe(3).hold(3, "x@2");
  CHECK(trial.verdict() == "always_committed_stays");
}

TEST_CASE("elected: a log that is said to be longer than it ever was on the disk, is told") {
  const MessageBody kSays[] = {Hello{0, Lsn(3), {}, false}, Give{{}, {}, Lsn(3), true, 0},
                               VoteRequest{Generation(2), Lsn(3), {}, true},
                               Vote{Generation(2), Lsn(3), {}, true, true}};
  for (const MessageBody& says : kSays) {
    CAPTURE(says.index());
    CHECK(Led().write(2, "b@1").say(2, 1, 1, says).verdict() == "always_ack_is_durable");
    CHECK(Led().hold(2, "b@1").say(2, 1, 1, says).verdict() == "");
  }
}

// ---- always_leader_is_complete

TEST_CASE("elected: a leader's first entry, is behind all that was committed before") {
  CHECK(Led().enter(2, 2).write(2, "+@2").verdict() == "");
  Trial trial(elected());
  trial.hold(1, "a@1").hold(2, "a@1").enter(3, 2).write(3, "+@2");
  CHECK(trial.verdict() == "always_leader_is_complete");
  CHECK(trial.clause() == "S13");
  CHECK(Trial(elected()).hold(1, "a@1").write(2, "a@1").enter(3, 2).write(3, "+@2").verdict() ==
        "");
}

// ---- always_ack_is_durable

TEST_CASE("elected: an ack, is of what is durable there, and not of what is only written") {
  CHECK(Led().ack(2, 1, 1, 2).verdict() == "");
  CHECK(Led().write(2, "b@1").ack(2, 1, 1, 3).verdict() == "always_ack_is_durable");
  CHECK(Led().ack(2, 1, 1, 9).verdict() == "always_ack_is_durable");
  CHECK(Led().ack(2, 1, 1, 9, AckStatus::mismatch).verdict() == "");
}

TEST_CASE("elected: an ack, rests on its generation's being durable, and not on a vote's there") {
  CHECK(Led().enter(2, 1, 3).ack(2, 1, 1, 2).verdict() == "");
  CHECK(Led().enter(2, 2, 3).ack(2, 1, 2, 2).verdict() == "always_one_vote");
}

TEST_CASE("elected: an ack that waited while its node went on, speaks of the log it had then") {
  Led late;
  late.write(2, "b@1").sync(2).enter(2, 2).sync(2).cut_log(2, 2).sync(2);
  CHECK(late.ack(2, 1, 1, 3).verdict() == "");
  CHECK(late.ack(2, 1, 1, 4).verdict() == "always_ack_is_durable");  // which it never had
}

TEST_CASE("elected: an ack of a log with damage, violates always_ack_is_durable") {
  CHECK(Led().damage(2, 60).ack(2, 1, 1, 1).verdict() == "always_ack_is_durable");
}

// ---- always_mark_is_backed

TEST_CASE("elected: a mark, is of what a majority holds, in every way it is said") {
  CHECK(Led().write(1, "b@1").confirm(1, 2, 1, 2).ship(1, 3, 1, 2).verdict() == "");
  CHECK(Led().hold(1, "b@1").confirm(1, 2, 1, 3).verdict() == "always_mark_is_backed");
  CHECK(Led().hold(1, "b@1").ship(1, 2, 1, 3).verdict() == "always_mark_is_backed");
  CHECK(Led().decide(1, FactKind::quorum_reached, 3).verdict() == "always_mark_is_backed");
  CHECK(Led().decide(1, FactKind::quorum_reached, 2).verdict() == "");
}

TEST_CASE("elected: records that a crash left though unsynced, count from its next sync on") {
  const auto left = [](bool all, bool syncs = true) {
    Trial trial(elected(2));
    trial.hold(1, "a@1 b@1").hold(2, "a@1");
    const std::size_t synced = trial.file_size(2);
    trial.write(2, "b@1");
    trial.crash_with(2, all ? trial.file_size(2) : synced);
    if (syncs) trial.sync(2);
    return trial.decide(1, FactKind::quorum_reached, 2).verdict();
  };
  CHECK(left(true) == "");
  CHECK(left(true, false) == "always_mark_is_backed");
  CHECK(left(false) == "always_mark_is_backed");
}

TEST_CASE("elected: a mark that goes back, violates always_mark_is_backed but for a new life") {
  CHECK(Led().confirm(1, 2, 1, 2).confirm(1, 2, 1, 1).verdict() == "always_mark_is_backed");
  CHECK(Led().confirm(1, 2, 1, 2).confirm(1, 3, 1, 1).verdict() == "");  // on another wire
  CHECK(Led().confirm(1, 2, 1, 2).crash(1).confirm(1, 2, 1, 0).verdict() == "");
}

TEST_CASE("elected: what is applied before it is committed, violates always_mark_is_backed") {
  CHECK(Trial(elected()).hold(1, "a@1").hold(2, "a@1").apply(1, 1).verdict() == "");
  CHECK(Trial(elected()).hold(1, "a@1").write(2, "a@1").apply(1, 1).verdict() ==
        "always_mark_is_backed");
}

// ---- always_quorum_answers

TEST_CASE("elected: a leader commits what a majority of followers has acknowledged") {
  struct NeverCommits final : Rules {
    bool commits_by_count(Generation, Generation) const override { return false; }
  };
  const auto verdict = [](const Rules& rules) {
    Trial trial(elected(), rules);
    for (const NodeId node : trial.evidence().nodes) trial.world.start(node, trial.checker);
    return trial.at(milliseconds(1000)).verdict();
  };
  CHECK(verdict(sound_rules()) == "");
  CHECK(verdict(NeverCommits()) == "always_quorum_answers");
}

// ---- always_applied_in_order

TEST_CASE("elected: records, are applied once and in order, in each life anew") {
  CHECK(Led().apply(2, 1).apply(2, 2).verdict() == "");
  CHECK(Led().apply(2, 1).apply(2, 2).crash(2).apply(2, 1).verdict() == "");
  CHECK(Led().apply(2, 2).verdict() == "always_applied_in_order");
  CHECK(Led().apply(2, 1).apply(2, 1).verdict() == "always_applied_in_order");
}

TEST_CASE("elected: a state that was rebuilt, goes on behind where it was rebuilt to") {
  CHECK(Led().apply(2, 1).apply(2, 2).decide(2, FactKind::state_rebuilt, 1).apply(2, 2).verdict() ==
        "");
  CHECK(Led().apply(2, 1).apply(2, 2).decide(2, FactKind::log_cut, 1).apply(2, 2).verdict() == "");
}

// ---- always_has_majority: no node runs in a trial, so the runs of sim/harness/search speak for it

// ---- always_recovery_is_honest

TEST_CASE("elected: a file that is cut where it was sound, violates always_recovery_is_honest") {
  Led trial;
  trial.cut_file(2, trial.file_size(2));
  CHECK(trial.verdict() == "");
  trial.cut_file(2, trial.file_size(2) - 1);
  CHECK(trial.verdict() == "always_recovery_is_honest");
}

// ---- always_ok_is_committed

TEST_CASE("elected: an OK, is for what a majority holds, of that client and that sequence") {
  const auto told = [](const std::string& first, const std::string& second) {
    Trial trial(elected());
    trial.set(1, 1, "a").hold(1, first).hold(2, second).end(1, Outcome::ok);
    return trial.verdict();
  };
  CHECK(told("a@1/1.1", "a@1/1.1") == "");
  CHECK(told("a@1/1.1", "") == "always_ok_is_committed");
  CHECK(told("a@1/1.2", "a@1/1.2") == "always_ok_is_committed");
  CHECK(told("a@1/2.1", "a@1/2.1") == "always_ok_is_committed");
  CHECK(told("", "") == "always_ok_is_committed");
}

TEST_CASE("elected: an OK for something else than was asked, violates always_ok_is_committed") {
  Trial trial(elected());
  trial.all_enter(1).all_hold("+@1");
  trial.set(1, 7, "b").all_hold("a@1/1.7").end(1, Outcome::ok);
  CHECK(trial.verdict() == "always_ok_is_committed");
  CHECK(trial.sentence() ==
        "client 1 got OK for its write 7 of k, but LSN=2 is not what it asked for");
}

TEST_CASE("elected: a log at a start, is what the file holds") {
  Trial sound(elected()), forgets(elected());
  sound.all_enter(1).all_hold("+@1 a@1").crash(2).decide(2, FactKind::started, 2);
  CHECK(sound.verdict() == "");
  forgets.all_enter(1).all_hold("+@1 a@1").crash(2).decide(2, FactKind::started, 1);
  CHECK(forgets.verdict() == "always_recovery_is_honest");
  CHECK(forgets.sentence() ==
        "node-2 started with a log up to LSN=1, but its file has records up to LSN=2");
}

TEST_CASE("elected: a write that is in the log twice, is OK when either is committed") {
  Trial trial(elected());
  trial.set(1, 1, "a").hold(1, "a@1/1.1 a@1/1.1").hold(2, "a@1/1.1").end(1, Outcome::ok);
  CHECK(trial.verdict() == "");
}

TEST_CASE("elected: a write whose fate is unknown, may be anywhere or nowhere") {
  for (const Outcome outcome : {Outcome::lost, Outcome::timeout})
    CHECK(Trial(elected()).set(1, 1, "a").end(1, outcome).verdict() == "");
}

// ---- eventually_writes_succeed

TEST_CASE("elected: no answer when all faults are over, violates eventually_writes_succeed") {
  const auto ended = [](std::int64_t asked_at, Outcome outcome) {
    Trial trial(elected());
    trial.checker.writes_must_succeed_from(Time() + milliseconds(100));
    trial.at(milliseconds(asked_at))
        .set(1, 1, "a")
        .hold(1, "a@1/1.1")
        .hold(2, "a@1/1.1")
        .end(1, outcome);
    return trial.verdict();
  };
  CHECK(ended(99, Outcome::lost) == "");
  CHECK(ended(100, Outcome::ok) == "");
  CHECK(ended(100, Outcome::lost) == "eventually_writes_succeed");
  CHECK(ended(100, Outcome::error) == "eventually_writes_succeed");
}

// ---- always_linearizable

TEST_CASE("elected: a read of what was overwritten before it began, violates linearizability") {
  const auto read = [](const std::string& found) {
    Trial trial(elected());
    trial.set(1, 1, "a").all_hold("a@1/1.1").end(1, Outcome::ok);
    trial.set(1, 2, "b").all_hold("b@1/1.2").end(1, Outcome::ok);
    trial.read(2, found);
    return trial.at_the_end();
  };
  CHECK(read("b") == "");
  CHECK(read("a") == "always_linearizable");
  CHECK(read("") == "always_linearizable");
  CHECK(read("c") == "always_linearizable");
}

// ---- always_wait_ends_in_time

TEST_CASE("elected: an answer a microsecond after its deadline is late") {
  const auto answered_after = [](std::int64_t us, const auto& before) {
    Trial trial(elected());
    before(trial.ask(1));
    return trial.at(Trial::kTimeout + microseconds(us)).tell("-TIMEOUT").verdict();
  };
  const auto nothing = [](Trial&) {};
  CHECK(answered_after(-1, nothing) == "always_refusal_has_cause");
  CHECK(answered_after(0, nothing) == "");
  CHECK(answered_after(1, nothing) == "always_wait_ends_in_time");
  // A request that came before the node had read its log has its time from then on.
  const auto starts = [](Trial& trial) { trial.at(milliseconds(30)).decide(1, FactKind::started); };
  CHECK(answered_after(30'000, starts) == "");
  CHECK(answered_after(30'001, starts) == "always_wait_ends_in_time");
  CHECK(answered_after(1, [](Trial& trial) { trial.ask(2); }) == "always_wait_ends_in_time");
  // A try on a new connection has its time anew.
  CHECK(answered_after(30'000, [](Trial& trial) { trial.at(milliseconds(30)).ask(1); }) == "");
}

// The answer leaves in that turn, and is told before the start is.
TEST_CASE("elected: what a node answers in the turn of its start is not late") {
  CHECK(Trial(elected()).crash(1).ask(1).at(milliseconds(1000)).tell("-LOADING").verdict() == "");
}

TEST_CASE("elected: a request that is never answered violates S6 if its node has lived on") {
  const auto given_up = [](bool crashes, OperationKind op, Outcome outcome) {
    Trial trial(elected());
    trial.ask(1, op);
    if (crashes) trial.crash(1).decide(1, FactKind::started);
    return trial.at(milliseconds(10'000)).end(outcome).verdict();
  };
  for (const bool crashes : {false, true}) {
    const std::string expected = crashes ? "" : "always_wait_ends_in_time";
    CHECK(given_up(crashes, OperationKind::set, Outcome::lost) == expected);
    CHECK(given_up(crashes, OperationKind::get, Outcome::error) == expected);
  }
}

TEST_CASE("elected: a client that has left before the deadline is owed no answer") {
  for (const std::int64_t leaves_at : {300, 301}) {
    Trial trial(elected());
    trial.ask(1).at(milliseconds(leaves_at)).checker.disconnected(0);
    CHECK(trial.at(milliseconds(900)).end(Outcome::lost).clause() == (leaves_at > 300 ? "S6" : ""));
  }
}

TEST_CASE("elected: each try gets one answer, of its own kind") {
  CHECK(Trial(elected()).ask(1).tell("-LOADING").tell("+OK").verdict() == "always_one_answer");
  CHECK(Trial(elected()).ask(1, OperationKind::cas).tell("+OK").clause() == "S11");
}

// ---- a run after another

TEST_CASE("elected: begun anew, it has forgotten what was before") {
  Led trial;
  trial.confirm(1, 2, 1, 2).apply(2, 1).set(1, 1, "z").confirm(3, 2, 1);
  CHECK(trial.verdict() == "always_one_leader");
  trial.checker.begin(trial.world, trial.servers, 2, 1);
  CHECK(trial.verdict() == "");
  CHECK(trial.evidence().committed() == Lsn());
  CHECK(trial.at_the_end() == "");
}

TEST_CASE("elected: a generation that is not durable yet, must not be spoken in") {
  CHECK(Trial(elected()).enter(1, 2).ship(1, 2, 2).verdict() == "always_one_vote");
}

TEST_CASE("elected: a compare-and-set, must be logged with what was asked of it") {
  Trial trial(elected());
  trial.all_enter(1).all_hold("+@1");
  trial.open(1, OperationKind::cas, 7, "b", "a");
  Bytes value, bytes;
  encode_cas({std::string_view("z"), "b"}, value);
  encode_record({Generation(1), Lsn(2), ClientId(1), 7, Op::cas, "k", as_text(value)}, bytes);
  for (std::uint32_t node = 1; node <= 3; ++node) trial.append(node, bytes).sync(node);
  CHECK(trial.end(1, Outcome::ok, count_reply(true)).verdict() == "always_ok_is_committed");
}

TEST_CASE("elected: damage on one of three, excuses nobody from answering") {
  Trial trial(elected());
  trial.all_enter(1).all_hold("+@1 a@1 b@1").damage(2, 60);
  REQUIRE(trial.log(2).has_lost_tail());
  CHECK_FALSE(trial.evidence().may_refuse_for_ever(0));
  CHECK(trial.evidence().may_refuse_for_ever(1));
}

TEST_CASE("elected: a node that buffers more than it may, violates always_buffers_bounded") {
  Witness nobody;
  LiveSettings settings = calm_settings(0);
  settings.node.profile = Profile::replicated_log;
  LiveWorld live(settings, nobody, sound_rules(), false);
  StoreChecker checker;
  checker.begin(live.world, live.servers, 1, 1);
  const auto go_on = [&] {
    for (int n = 0; n < 100; ++n) live.world.step(nobody);
  };
  go_on();
  const std::uint32_t pipe = live.world.client_dial(kFirstClient, NodeId(1));
  go_on();
  std::string request = "*4\r\n";
  for (int n = 0; n < 3; ++n) request += "$1000000\r\n" + std::string(1'000'000, 'x') + "\r\n";
  for (std::size_t at = 0; at < request.size(); at += 200'000) {
    live.world.client_write(pipe, as_bytes(std::string_view(request).substr(at, 200'000)));
    go_on();
  }
  checker.decided(NodeId(1), {});
  REQUIRE_FALSE(checker.verdict().sound());
  CHECK(checker.verdict().violated()->check == "always_buffers_bounded");
}

}  // namespace elected_leader_test
