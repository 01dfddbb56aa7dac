// The checks of every kind of node: for each a sound history, and bad ones that it must name.
#include <doctest/doctest.h>

#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/workload/registers.h"
#include "sim/harness/world/quiet_world.h"

using namespace quorate;
using namespace quorate::sim;

namespace black_box_checker_test {

using Next = event::Settling::Next;

// Three nodes that are down, and one client. The test tells the checker what happens.
struct Trial : SilentNodes {
  Trial() {
    world.reset({}, servers, 1);
    checker.begin(world, kWithElections, 1, registers, {});
    checker.writes_must_succeed_from(Time() + milliseconds(1010), milliseconds(1000));
  }

  Trial& carry_out(std::uint32_t node, std::uint64_t index, std::string_view command) {
    checker.carried_out(NodeId(node), index, command);
    return *this;
  }
  Trial& ask(OperationKind op, const std::string& value = "") {
    request = {.op = op, .key = "k", .value = value, .began_at = world.now()};
    request.node = NodeId(1);
    request.nth = 1;
    request.number = begun++;
    checker.began(request);
    checker.sent(request);
    return *this;
  }
  Trial& tell(const std::string& answer) {
    checker.answered(request.node, 0, as_bytes(answer + "\r\n"), true);
    return *this;
  }
  Trial& end(Outcome outcome, std::optional<RespReply> reply) {
    checker.ended(request, {outcome, reply});
    return *this;
  }
  Trial& at(Duration since_the_start) {
    world.set_alarm(Time() + since_the_start, 0);
    world.step(checker);
    return *this;
  }
  // The faults were over at 10 ms, and the cluster has a second to recover.
  Next settle(std::int64_t ms, bool may_read = false) {
    at(milliseconds(ms));
    return checker.settle(
        {0, true, true, Time() + milliseconds(10), world.now(), milliseconds(1000), may_read});
  }
  std::string verdict() const { return checker.verdict().violated().value_or(Violated()).check; }
  std::string sentence() const { return checker.verdict().violated()->sentence; }

  World world;
  workload::Registers registers;
  std::uint32_t begun = 0;
  BlackBoxChecker checker;
  Request request;
};

TEST_CASE("black box: a command is the same on all nodes, however they are numbered") {
  CHECK(Trial().carry_out(1, 2, "b").carry_out(2, 1, "a").carry_out(2, 2, "b").verdict() == "");
  CHECK(Trial().carry_out(1, 1, "a").carry_out(3, 1, "{}").sentence() ==
        "command 1 is {} on node-3 and a on node-1");
  CHECK(Trial().carry_out(1, ~0ull, "a").carry_out(1, 0, "b").verdict() == "");
  CHECK(Trial().carry_out(1, ~0ull, "a").carry_out(2, ~0ull, "b").verdict() != "");
}

TEST_CASE("black box: an answer of the wrong kind, or one too many, is not understood") {
  const RespReply ok{RespKind::simple, "OK"};
  CHECK(Trial().ask(OperationKind::del).end(Outcome::ok, ok).verdict() == "");
  CHECK(Trial().ask(OperationKind::get).end(Outcome::ok, ok).sentence() ==
        "node-1 does not understand GET k: a GET is answered by answer_value()");
  CHECK(Trial()
            .ask(OperationKind::set, "a")
            .end(Outcome::error, RespReply{RespKind::error, "ERR no"})
            .sentence() == "node-1 does not understand SET k a: ERR no");
  CHECK(Trial().ask(OperationKind::set).tell("+OK").tell("+OK").verdict() == "always_understood");
}

TEST_CASE("black box: a write that fails shows an outage only if it began after the deadline") {
  const auto verdict_after = [](std::int64_t second_ms) {
    Trial trial;
    CHECK(trial.settle(10) == Next::write);
    trial.ask(OperationKind::set, "a").at(milliseconds(second_ms)).end(Outcome::lost, {});
    return trial.ask(OperationKind::set, "b")
        .at(milliseconds(5000))
        .end(Outcome::lost, {})
        .verdict();
  };
  CHECK(verdict_after(1010) == "");
  CHECK(verdict_after(1011) == "eventually_serves");
}

TEST_CASE("black box: reads must succeed again, too, and without the help of a write") {
  Trial served;
  CHECK(served.settle(10, true) == Next::read);
  served.ask(OperationKind::get).end(Outcome::ok, RespReply());
  CHECK(served.settle(20, true) == Next::write);

  Trial stuck;
  stuck.ask(OperationKind::get).at(milliseconds(1011)).end(Outcome::lost, {});
  stuck.ask(OperationKind::set, "a").end(Outcome::ok, RespReply{RespKind::simple, "OK"});
  CHECK(stuck.settle(1020, true) == Next::read);
  stuck.ask(OperationKind::get).end(Outcome::lost, {});
  CHECK(stuck.sentence().starts_with("no read succeeds for 1000 ms in a run without faults"));

  Trial unwritable;
  unwritable.ask(OperationKind::set, "a").at(milliseconds(1011)).end(Outcome::lost, {});
  unwritable.ask(OperationKind::set, "b").at(milliseconds(5000)).end(Outcome::lost, {});
  for (const Trial* const trial : {&stuck, &unwritable})
    CHECK(trial->checker.verdict().violated()->anomaly.starts_with("requests do not"));
}

TEST_CASE("black box: nodes that differ get writes ever more rarely, then rest, then a verdict") {
  Trial trial;  // whose nodes are all down
  trial.world.set_alarm(Time() + milliseconds(9000), 0);
  std::vector<std::int64_t> writes_at;
  const auto write = [&trial] {
    trial.ask(OperationKind::set, "a").end(Outcome::ok, RespReply{RespKind::simple, "OK"});
  };
  trial.at(milliseconds(20));
  write();
  for (std::int64_t ms = 20; ms <= 1020; ms += 10) {
    if (trial.settle(ms) != Next::write) continue;
    writes_at.push_back(ms);
    write();
  }
  CHECK(writes_at == std::vector<std::int64_t>{70, 170, 370});
  CHECK(trial.verdict() == "");
  CHECK(trial.settle(1021) == Next::end);
  CHECK(trial.verdict() == "eventually_agrees");
}

TEST_CASE("black box: only answers that could break a promise are evidence for it") {
  using Counts = reports::PromiseEvidence;
  Trial trial;
  trial.checker.count_evidence({"survives_damage", "survives_minority"});
  const auto of = [&trial](const char* promise) {
    Coverage coverage;
    trial.checker.add_coverage(coverage);
    return coverage.evidence.at(promise);
  };
  const RespReply value{RespKind::bulk, "a"};
  trial.ask(OperationKind::set, "a").end(Outcome::ok, RespReply{RespKind::simple, "OK"});
  trial.ask(OperationKind::get).end(Outcome::lost, {});
  CHECK(of("linearizable") == Counts{"answer", 0, 0, "no read has succeeded"});
  trial.ask(OperationKind::get).end(Outcome::ok, value).at(milliseconds(5));
  trial.checker.fault_struck(FaultKind::wipe_disk);
  CHECK((of("survives_damage").judged == 0 && of("survives_damage").is_needed));
  trial.ask(OperationKind::get).end(Outcome::ok, value);
  CHECK((of("linearizable").judged == 2 && of("linearizable").after_fault == 1));
  CHECK(of("survives_damage").judged == 1);
  CHECK(!of("survives_minority").is_needed);
  CHECK(of("eventually_serves").judged == 0);
  trial.at(milliseconds(10))
      .ask(OperationKind::set, "b")
      .end(Outcome::ok, RespReply{RespKind::simple, "OK"});
  CHECK(of("eventually_serves").judged == 1);
  trial.checker.verdict().not_judged = "always_linearizable";
  CHECK(of("linearizable").judged == 0);
}

}  // namespace black_box_checker_test
