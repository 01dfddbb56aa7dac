// The checks of users' replicas: for each a sound history, and bad ones that it must name.
#include <doctest/doctest.h>

#include "sim/check/trial.h"

using namespace quorate;
using namespace quorate::sim;

namespace guests_test {

using Next = event::Settling::Next;

struct Guests : Trial {
  Guests() : Trial({kGuests}) {}
  Guests& carry_out(Who node, std::uint64_t index, std::string_view command) {
    checker.carried_out(node, index, command);
    return *this;
  }
  // The faults were over at 10 ms, and the cluster has 100 ms to recover.
  Next settle(std::int64_t ms) {
    at(milliseconds(ms));
    return checker.settle(
        {0, true, true, Time() + milliseconds(10), world.now(), milliseconds(100)});
  }
};

TEST_CASE("guests: a command is the same on all nodes, and numbered from 1") {
  CHECK(Guests().carry_out(1, 2, "b").carry_out(2, 1, "a").carry_out(2, 2, "b").verdict() == "");
  CHECK(Guests().carry_out(1, 1, "a").carry_out(3, 1, "{}").sentence() ==
        "command 1 is {} on node-3 and a on node-1");
  CHECK(Guests().carry_out(1, 0, "a").verdict() == "always_applied_alike");
  CHECK(Guests().carry_out(1, ~0ull, "a").verdict() == "always_applied_alike");
}

TEST_CASE("guests: bytes of their own formats are not read as a log") {
  CHECK(Guests().append(1, Bytes(60, 7)).sync(1).crash(1).cut_file(1, 3).verdict() == "");
}

TEST_CASE("guests: an answer of the wrong kind, or one too many, is not understood") {
  const RespReply ok{RespKind::simple, "OK"};
  CHECK(Guests().open(1, OperationKind::del, 1).end(1, Outcome::ok, ok).verdict() == "");
  CHECK(Guests().open(1, OperationKind::get, 0).end(1, Outcome::ok, ok).sentence() ==
        "node-1 does not understand GET k: a GET is answered by answer_value()");
  CHECK(Guests().set(1, 1, "a").end(1, Outcome::error, {RespKind::error, "ERR no"}).sentence() ==
        "node-1 does not understand SET k a: ERR no");
  CHECK(Guests().ask(1).tell("+OK").tell("+OK").verdict() == "always_understood");
}

TEST_CASE("guests: writes that are asked for at the end don't put off the deadline") {
  Guests trial;
  CHECK(trial.settle(20) == Next::write);
  CHECK(trial.settle(120) == Next::write);
  CHECK(trial.settle(121) == Next::end);
  CHECK(trial.verdict() == "eventually_serves");
}

TEST_CASE("guests: nodes that differ get time, then another write, then a verdict") {
  Guests trial;  // whose nodes are all down
  trial.at(milliseconds(20)).set(1, 1, "a").end(1, Outcome::ok, {RespKind::simple, "OK"});
  CHECK(trial.settle(20) == Next::wait);
  CHECK(trial.settle(70) == Next::write);
  CHECK(trial.settle(121) == Next::end);
  CHECK(trial.verdict() == "eventually_agrees");
}

}  // namespace guests_test
