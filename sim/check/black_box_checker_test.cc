// The checks of every kind of node: for each a sound history, and bad ones that it must name.
#include <doctest/doctest.h>

#include "sim/check/black_box_checker.h"
#include "sim/world/quiet_world.h"

using namespace quorate;
using namespace quorate::sim;

namespace black_box_checker_test {

using Next = event::Settling::Next;

// Three nodes that are down, and one client. The test tells the checker what happens.
struct Trial : SilentNodes {
  Trial() {
    world.reset({}, servers, 1);
    checker.begin(world, kWithElections, 1, nullptr, {});
  }

  Trial& carry_out(std::uint32_t node, std::uint64_t index, std::string_view command) {
    checker.carried_out(NodeId(node), index, command);
    return *this;
  }
  Trial& ask(OperationKind op, const std::string& value = "") {
    request = {.op = op, .key = "k", .value = value, .began_at = world.now()};
    request.node = NodeId(1);
    request.nth = 1;
    checker.began(request);
    checker.sent(request);
    return *this;
  }
  Trial& tell(const std::string& answer) {
    checker.answered(request.node, 0, as_bytes(answer + "\r\n"), true);
    return *this;
  }
  Trial& end(Outcome outcome, const RespReply& reply) {
    checker.ended(request, {outcome, reply});
    return *this;
  }
  Trial& at(Duration since_the_start) {
    world.set_alarm(Time() + since_the_start, 0);
    world.step(checker);
    return *this;
  }
  // The faults were over at 10 ms, and the cluster has 100 ms to recover.
  Next settle(std::int64_t ms) {
    at(milliseconds(ms));
    return checker.settle(
        {0, true, true, Time() + milliseconds(10), world.now(), milliseconds(100)});
  }
  std::string verdict() const { return checker.verdict().violated().value_or(Violated()).check; }
  std::string sentence() const { return checker.verdict().violated().value().sentence; }

  World world;
  BlackBoxChecker checker;
  Request request;
};

TEST_CASE("black box: a command is the same on all nodes, and numbered from 1") {
  CHECK(Trial().carry_out(1, 2, "b").carry_out(2, 1, "a").carry_out(2, 2, "b").verdict() == "");
  CHECK(Trial().carry_out(1, 1, "a").carry_out(3, 1, "{}").sentence() ==
        "command 1 is {} on node-3 and a on node-1");
  CHECK(Trial().carry_out(1, 0, "a").verdict() == "always_applied_alike");
  CHECK(Trial().carry_out(1, ~0ull, "a").verdict() == "always_applied_alike");
}

TEST_CASE("black box: an answer of the wrong kind, or one too many, is not understood") {
  const RespReply ok{RespKind::simple, "OK"};
  CHECK(Trial().ask(OperationKind::del).end(Outcome::ok, ok).verdict() == "");
  CHECK(Trial().ask(OperationKind::get).end(Outcome::ok, ok).sentence() ==
        "node-1 does not understand GET k: a GET is answered by answer_value()");
  CHECK(Trial()
            .ask(OperationKind::set, "a")
            .end(Outcome::error, {RespKind::error, "ERR no"})
            .sentence() == "node-1 does not understand SET k a: ERR no");
  CHECK(Trial().ask(OperationKind::set).tell("+OK").tell("+OK").verdict() == "always_understood");
}

TEST_CASE("black box: writes that are asked for at the end don't put off the deadline") {
  Trial trial;
  CHECK(trial.settle(20) == Next::write);
  CHECK(trial.settle(120) == Next::write);
  CHECK(trial.settle(121) == Next::end);
  CHECK(trial.verdict() == "eventually_serves");
}

TEST_CASE("black box: nodes that differ get time, then another write, then a verdict") {
  Trial trial;  // whose nodes are all down
  trial.at(milliseconds(20))
      .ask(OperationKind::set, "a")
      .end(Outcome::ok, {RespKind::simple, "OK"});
  CHECK(trial.settle(20) == Next::wait);
  CHECK(trial.settle(70) == Next::write);
  CHECK(trial.settle(121) == Next::end);
  CHECK(trial.verdict() == "eventually_agrees");
}

}  // namespace black_box_checker_test
