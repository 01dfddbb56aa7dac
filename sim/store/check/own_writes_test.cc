// Does a read of an elected leader show what stands in front of it on its connection?
#include <doctest/doctest.h>

#include "sim/store/check/trial.h"

namespace own_writes_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

// Client 1 has a write of "b" and a read under way on one connection; "a" was there before.
Trial& write_and_read(Trial& trial) {
  trial.set(1, 1, "a").all_hold("a@1/1.1").end(1, Outcome::ok);
  trial.open(1, OperationKind::set, 2, "b", "", 0).open(1, OperationKind::get, 0, "", "", 1);
  trial.all_hold("b@1/1.2");
  return trial;
}

// The record of client 1's second write, which swaps "x" for "b".
Bytes swap_of_x() {
  Bytes cas, bytes;
  encode_cas({"x", "b"}, cas);
  encode_record({Generation(1), Lsn(2), ClientId(1), 2, Op::cas, "k", as_text(cas)}, bytes);
  return bytes;
}

}  // namespace

TEST_CASE("own_writes: a read behind a write that was OK'd, shows it or what came later") {
  for (const std::string shown : {"b", "c"}) {
    Trial trial(elected());
    write_and_read(trial).all_hold("c@1/2.1").end(1, Outcome::ok, {}, 0);
    trial.end(1, Outcome::ok, value_reply(shown), 1);
    CHECK(trial.verdict() == "");
  }
}

TEST_CASE("own_writes: a read that shows what was before such a write, violates S11") {
  for (const std::string shown : {"a", ""}) {
    Trial trial(elected());
    write_and_read(trial).end(1, Outcome::ok, {}, 0).end(1, Outcome::ok, value_reply(shown), 1);
    CHECK(trial.clause() == "S11");
    CHECK(trial.sentence() ==
          "client 1 read k as it was before LSN=2, its own earlier write on the same connection, "
          "which was answered OK");
  }
}

TEST_CASE("own_writes: a read that shows a write behind it, violates S11") {
  for (const std::string shown : {"a", "b"}) {
    Trial trial(elected());
    trial.set(1, 1, "a").all_hold("a@1/1.1").end(1, Outcome::ok);
    trial.open(1, OperationKind::get, 0, "", "", 0).open(1, OperationKind::set, 2, "b", "", 1);
    trial.all_hold("b@1/1.2").end(1, Outcome::ok, value_reply(shown), 0);
    CHECK(trial.clause() == (shown == "b" ? "S11" : ""));
    if (shown == "b")
      CHECK(trial.sentence() ==
            "client 1 read k as its own later write on the same connection left it");
  }
}

TEST_CASE("own_writes: a read that shows what another has written too, is sound") {
  Trial trial(elected());
  trial.set(2, 1, "b").all_hold("b@1/2.1").end(2, Outcome::ok);
  trial.open(1, OperationKind::get, 0, "", "", 0).open(1, OperationKind::set, 1, "b", "", 1);
  trial.all_hold("b@1/1.1").end(1, Outcome::ok, value_reply("b"), 0);
  CHECK(trial.verdict() == "");
}

TEST_CASE("own_writes: a read that was answered before the write behind it, may miss that one") {
  Trial trial(elected());
  write_and_read(trial).end(1, Outcome::ok, value_reply("a"), 1).end(1, Outcome::ok, {}, 0);
  CHECK(trial.verdict() == "");
}

TEST_CASE("own_writes: what became of a write is unknown, so a read behind it may show either") {
  Trial trial(elected());
  write_and_read(trial).end(1, Outcome::lost, {}, 0).end(1, Outcome::ok, value_reply("a"), 1);
  CHECK(trial.verdict() == "");
}

TEST_CASE("own_writes: a compare-and-set that swapped nothing, need not be seen") {
  for (const bool swapped : {false, true}) {
    Trial trial(elected());
    trial.set(1, 1, "a").all_hold("a@1/1.1").end(1, Outcome::ok);
    trial.open(1, OperationKind::cas, 2, "b", "x", 0).open(1, OperationKind::get, 0, "", "", 1);
    for (const std::uint32_t node : {1u, 2u, 3u}) trial.append(node, swap_of_x()).sync(node);
    trial.end(1, Outcome::ok, count_reply(swapped), 0);
    trial.end(1, Outcome::ok, value_reply("a"), 1);
    CHECK(trial.clause() == (swapped ? "S11" : ""));
  }
}

TEST_CASE("own_writes: of another client's write in front, nothing follows for the connection") {
  Trial trial(elected());
  trial.set(1, 1, "a").all_hold("a@1/1.1").end(1, Outcome::ok);
  trial.open(2, OperationKind::set, 1, "b").open(1, OperationKind::get, 0, "", "", 1);
  trial.all_hold("b@1/2.1").end(2, Outcome::ok).end(1, Outcome::ok, value_reply("a"), 1);
  CHECK(trial.verdict() == "");
}

}  // namespace own_writes_test
