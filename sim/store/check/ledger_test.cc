// What is committed, by what is on the disks alone? Histories by hand, figure 8 of Raft among them.
#include "sim/store/check/ledger.h"

#include <doctest/doctest.h>

#include <string>

#include "sim/store/check/trial.h"

namespace ledger_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

std::uint64_t up_to(const Trial& trial) { return trial.evidence().committed().value(); }

}  // namespace

TEST_CASE("ledger: a record, is committed by the majority's last durable copy and not before") {
  const int needed[] = {0, 1, 2, 2, 3, 3, 4, 4};
  for (std::uint32_t members = 1; members <= 7; ++members) {
    CAPTURE(members);
    Trial trial(elected(members));
    for (std::uint32_t node = 1; node <= static_cast<std::uint32_t>(needed[members]); ++node) {
      trial.write(node, "a@1");
      CHECK(up_to(trial) == 0);
      trial.sync(node);
    }
    CHECK(up_to(trial) == 1);
  }
}

TEST_CASE("ledger: one node's copy that it wrote twice, is one") {
  Trial trial(elected(5));
  trial.hold(1, "a@1").hold(2, "a@1").cut_log(2, 0).hold(2, "a@1");
  CHECK(up_to(trial) == 0);
  trial.hold(3, "a@1");
  CHECK(up_to(trial) == 1);
}

// (a) node 1 leads in 2 and reaches node 2; (b) node 5 leads in 3 and has another record there; (c)
// node 1 leads in 4, and ships its old record to node 3: three hold it, and it isn't committed; (d)
// node 5 may overwrite it; or (e) node 1's own record behind it reaches a majority, and both are.
TEST_CASE("ledger: figure 8, copies that came under a later leader don't count by themselves") {
  for (const bool overwritten : {true, false}) {
    CAPTURE(overwritten);
    Trial trial(elected(5));
    trial.all_hold("+@1");
    CHECK(up_to(trial) == 1);
    trial.enter(1, 2).enter(2, 2).hold(1, "a@2").hold(2, "a@2");
    trial.enter(5, 3).hold(5, "b@3");
    trial.enter(1, 4).enter(3, 4).enter(2, 4).sync(1).sync(2);
    trial.hold(3, "a@2");
    CHECK(up_to(trial) == 1);
    if (overwritten) {
      trial.enter(2, 5).cut_log(2, 1).hold(2, "b@3").enter(3, 5).cut_log(3, 1).hold(3, "b@3");
      trial.enter(4, 5).hold(4, "b@3");
      CHECK(up_to(trial) == 1);  // nor does this one
      trial.enter(5, 5).hold(5, "+@5").hold(2, "+@5").hold(3, "+@5");
      CHECK(up_to(trial) == 3);
    } else {
      trial.hold(1, "c@4").hold(2, "c@4");
      CHECK(up_to(trial) == 1);
      trial.hold(3, "c@4");
      CHECK(up_to(trial) == 3);
      CHECK(trial.verdict() == "");
      trial.cut_log(2, 1);
      CHECK(trial.verdict() == "always_committed_stays");
    }
    if (overwritten) CHECK(trial.verdict() == "");
  }
}

TEST_CASE("ledger: what became durable in a newer generation, doesn't count for its own") {
  Trial trial(elected());
  trial.hold(1, "a@1").write(2, "a@1").enter(2, 2).sync(2);
  CHECK(up_to(trial) == 0);
  trial.hold(3, "a@1");
  CHECK(up_to(trial) == 1);
}

TEST_CASE("ledger: a commit that contradicts an earlier one, is told") {
  Trial trial(elected());
  trial.hold(1, "a@1").hold(2, "a@1");
  trial.hold(3, "x@2");
  CHECK(trial.verdict() == "");
  trial.checker.verdict().clear();
  trial.cut_log(2, 0);  // is told for itself
  trial.checker.verdict().clear();
  trial.hold(2, "x@2");
  CHECK(trial.verdict() == "always_committed_stays");
}

TEST_CASE("ledger: the last before a generation, is of an earlier one") {
  Trial trial(elected());
  trial.all_hold("a@1 b@1").all_hold("c@3");
  const Ledger& committed = trial.evidence().ledger;
  const std::uint64_t expected[] = {0, 0, 2, 2, 3, 3};  // by generation
  for (std::uint64_t generation = 0; generation <= 5; ++generation)
    CHECK(committed.committed_before(Generation(generation)) == Lsn(expected[generation]));
}

// Node 3 is elected late, in a generation that the others have left: what was committed only with a
// record of a newer one, it need not have.
TEST_CASE("ledger: a record that a later generation commits, was not committed before it") {
  Trial trial(elected(3));
  trial.hold(1, "a@1").enter(2, 5).hold(2, "a@1");
  CHECK(up_to(trial) == 0);
  trial.hold(2, "b@5").enter(1, 5).hold(1, "b@5");
  CHECK(up_to(trial) == 2);
  const Ledger& committed = trial.evidence().ledger;
  CHECK((committed.snapshot_at(Lsn(1), trial.log(1)).generation == Generation(1)));
  CHECK(committed.committed_before(Generation(5)) == Lsn());
  CHECK(committed.committed_before(Generation(6)) == Lsn(2));
  trial.write(3, "+@4");
  CHECK(trial.verdict() == "");
  trial.cut_log(3, 0).write(3, "+@6");
  CHECK(trial.verdict() == "always_leader_is_complete");
}

TEST_CASE("ledger: whether a log holds it all, is asked up to an LSN") {
  Trial trial(elected());
  trial.hold(1, "a@1 b@1").hold(2, "a@1 b@1").write(3, "a@1");
  const Ledger& committed = trial.evidence().ledger;
  CHECK(committed.all_in(trial.log(1), Lsn(2)));
  CHECK_FALSE(committed.all_in(trial.log(3), Lsn(2)));
  CHECK(committed.all_in(trial.log(3), Lsn(1)));
  CHECK(committed.all_in(trial.log(3), Lsn()));
}

TEST_CASE("ledger: the state at an LSN is that of the committed records, in any order of asking") {
  Trial trial(elected());
  trial.hold(1, "a@1 b@1 c@1").hold(2, "a@1 b@1 c@1").write(3, "a@1 x@2 y@2").write(1, "d@1");
  const auto value_at = [&](std::uint64_t lsn, std::uint32_t node) {
    const Kv& state = trial.evidence().ledger.state_at(Lsn(lsn), trial.log(node)).kv();
    return state.size() == 0 ? "" : *state.find("k");
  };
  CHECK(value_at(0, 3) == "");
  CHECK(value_at(3, 3) == "c");
  CHECK(value_at(2, 3) == "b");
  CHECK(value_at(4, 1) == "d");  // after them comes the log
}

TEST_CASE("ledger: a snapshot is the same whenever it is asked for") {
  Trial trial(elected());
  const Ledger& ledger = trial.all_hold("a@1 b@1 c@1").evidence().ledger;
  const SnapshotId second = ledger.snapshot_at(Lsn(2), trial.log(1));
  CHECK((second.lsn == Lsn(2) && second.generation == Generation(1)));
  CHECK(ledger.snapshot_at(Lsn(3), trial.log(1)) != second);
  CHECK(ledger.snapshot_at(Lsn(2), trial.log(1)) == second);
}

TEST_CASE("ledger: a record is listed under its key once, however many nodes write it") {
  Trial trial(elected());
  const Ledger& ledger = trial.all_hold("+@1 a@1").evidence().ledger;
  CHECK(ledger.writes_to("k").size() == 1);
  CHECK(ledger.writes_to("").empty());
  trial.write(2, "b@1");
  CHECK(ledger.content(ledger.entry(ledger.writes_to("k").back())).value == "b");
}

}  // namespace ledger_test
