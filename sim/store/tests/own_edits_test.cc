// A wrong edit of the core is explained as well as a planted bug, also if it trips an assertion,
// crashes or loops.
#include <doctest/doctest.h>

#include <algorithm>
#include <csignal>
#include <string>
#include <vector>

#include "sim/harness/run/runs.h"
#include "sim/harness/search/shrink.h"
#include "sim/store/general_swarm.h"
#include "sim/store/nodes/store_words.h"
#include "sim/store/tests/store_fixture.h"

namespace own_edits_test {

using namespace quorate;
using namespace quorate::sim;

const Scenario& five_writes() {
  static const Scenario scenario = read_scenario_text("{}", "x.json");
  return scenario;
}

bool has_row(const reports::ReplayResult& run, std::string_view words) {
  return std::ranges::any_of(run.short_story.value().rows, [words](const auto& row) {
    return row.what.find(words) != std::string::npos;
  });
}

// Calls `harm` when a follower is about to acknowledge LSN=3.
class AtThirdAck final : public Rules {
 public:
  explicit AtThirdAck(void (*harm)()) : harm_(harm) {}
  Lsn may_ack(Lsn verified, Lsn durable, Lsn last) const override {
    if (verified == Lsn(3)) harm_();
    return Rules::may_ack(verified, durable, last);
  }

 private:
  void (*harm_)();
};

void crash_here() { std::raise(SIGABRT); }

void loop_here() {
  for (volatile bool goes_on = true; goes_on;) {
  }
}

TEST_CASE("own edits: a check explains a step that also trips an assertion") {
  struct AcksUnsynced final : Rules {
    Lsn may_ack(Lsn verified, Lsn, Lsn) const override { return verified; }
  } rules;
  const TracedReplay run = traced(StoreKind::edited(rules), five_writes(), 1);
  REQUIRE(run.violations.size() == 1);
  CHECK(run.violations[0].check == "always_ack_is_durable");
  CHECK(has_row(run, "appended LSN=1"));
  CHECK(has_row(run, "ack LSN=1"));
  CHECK(has_row(run, "assertion failed: no ack precedes its sync"));
}

TEST_CASE("own edits: assertions hide no check of a planted bug, and are reported if none fails") {
  int by_assertion_alone = 0;
  for (const Mistake& mistake : mistakes()) {
    const StoreKind planted(mistake), edited = StoreKind::edited(*mistake.rules);
    const Scenario swarm = swarm_for(mistake.profile);
    for (std::uint64_t seed = 0; seed < 5; ++seed) {
      INFO(mistake.name, ", seed ", seed);
      const RunResult without = Runner(planted).run(swarm, seed);
      const RunResult with = Runner(edited).run(swarm, seed);
      if (without.violated()) {
        REQUIRE(with.violated());
        CHECK(with.violated()->check == without.violated()->check);
      } else if (with.violated()) {
        CHECK(with.violated()->sentence.starts_with("assertion failed in "));
        CHECK(count_of(with.violated()->nodes) == 1);
        ++by_assertion_alone;
      }
    }
  }
  CHECK(by_assertion_alone > 0);
}

TEST_CASE("own edits: an assertion that ends a turn names its node, and shows that turn") {
  const AtThirdAck rules([] { QUORATE_CHECK(false, "all is well"); });
  const TracedReplay run = traced(StoreKind::edited(rules), five_writes(), 1);
  REQUIRE(run.violations.size() == 1);
  CHECK(run.violations[0].sentence.starts_with("assertion failed in follower-"));
  CHECK(has_row(run, "appended LSN=3"));
  CHECK(std::ranges::any_of(run.violations[0].finding.frames, [](const endings::Frame& frame) {
    return frame.source && frame.source->file.ends_with("core/protocol/follower.cc");
  }));
}

TEST_CASE("own edits: an outage says so if no election timer runs out, but not if one does") {
  const auto clues_with = [](const std::string& keys) {
    const Scenario scenario = read_scenario_text(R"({"profile": "replicated_log", )" + keys, "x");
    return traced(StoreKind(), scenario, 1).violations.at(0).waits;
  };
  CHECK(clues_with(R"("cluster": {"stands_after_ms": [60000, 60000, 60000]}})")
            .at(0)
            .words.starts_with("no node's election timer"));
  CHECK(
      clues_with(R"("network": {"delay_ms": 400}, "cluster": {"peer_silence_ms": 5000}})").empty());
}

TEST_CASE("own edits: a crash or an endless loop has its node, its stack and its last message") {
  for (const auto harm : {&crash_here, &loop_here}) {
    const AtThirdAck rules(harm);
    const TracedReplay run = traced(StoreKind::edited(rules), five_writes(), 1);
    REQUIRE(run.violations.size() == 1);
    const reports::Violation& violation = run.violations[0];
    CHECK(violation.check == "always_alive");
    CHECK(violation.sentence.starts_with("follower-"));
    CHECK(std::ranges::any_of(violation.finding.frames, [](const endings::Frame& frame) {
      return frame.source && frame.source->file.ends_with("core/protocol/follower.cc");
    }));
    CHECK(has_row(run, "receives from leader: LSN=3"));
  }
}

TEST_CASE("own edits: a crash costs no other run its result, with any number of jobs") {
  const AtThirdAck rules(crash_here);
  const StoreKind kind = StoreKind::edited(rules);
  const Scenario two_writes = read_scenario_text(R"({"workload": {"writes": 2}})", "x.json");
  const auto order = [&](std::size_t nth) {
    return RunOrder{nth % 5 == 3 ? five_writes() : two_writes, nth};
  };
  for (const int jobs : {0, 1, 3}) {
    std::vector<std::size_t> crashed;
    run_all(kind, 20, order, {jobs}, [&](std::size_t nth, const RunResult& result) {
      if (result.has_failed()) crashed.push_back(nth);
      return true;
    });
    CHECK(crashed == std::vector<std::size_t>{3, 8, 13, 18});
  }
  const auto shrunk = shrink(kind, five_writes(), 1, {.depth = ShrinkDepth::file});
  CHECK(shrunk.value().scenario.workload.writes.max == 3);
}

TEST_CASE("own edits: a late answer names its request, its arrival and its deadline") {
  const Scenario scenario = read_scenario_text(R"({
    "network": {"delay_ms": 1, "split_percent": 0, "join_percent": 0}, "clock": {"drift_ppm": 0},
    "workload": {"operations": [{"at_ms": 100, "key": "color", "value": "red"}]},
    "faults": [{"fault": "pause", "at_ms": 50, "node": "follower-1", "for_ms": 2000}]})",
                                               "x.json");
  const TracedReplay run = traced(store_with("times_out_late"), scenario, 1);
  REQUIRE(run.violations.size() == 1);
  CHECK(run.violations[0].sentence.ends_with(
      "SET color of client-1 (LSN=1) reached leader at 103.000 ms, so its deadline was "
      "403.000 ms"));
  CHECK(has_row(run, "asks to set color"));
}

TEST_CASE("own edits: a write that takes effect twice has both tries and both records") {
  const Scenario scenario = read_scenario_text(R"({"profile": "replicated_log",
    "cluster": {"stands_after_ms": [100, 3000, 3000], "max_sessions": 1},
    "workload": {"operations": [
      {"at_ms": 150, "client": 2, "op": "get", "key": "x", "node": "node-2"},
      {"at_ms": 200, "client": 2, "key": "x", "value": "once"},
      {"at_ms": 215, "op": "get", "key": "x", "node": "node-1"},
      {"at_ms": 220, "key": "x", "value": "later", "node": "node-1"},
      {"at_ms": 1400, "op": "get", "key": "x", "node": "node-1"},
      {"at_ms": 1500, "key": "x", "value": "last"}]},
    "faults": [{"fault": "pause", "node": "node-2", "for_ms": 1000,
                "after": {"node": "node-1", "did": "append", "lsn": 2}}]})",
                                               "x.json");
  const TracedReplay run = traced(store_with("begins_dropped_sessions_anew"), scenario, 1);
  CHECK(has_row(run, "asks to set x to once (try 1, at node-2)"));
  CHECK(has_row(run, "applied LSN=2 (the write of client-2)"));
  CHECK(has_row(run, "asks to set x to once (try 2, at node-"));
  CHECK(has_row(run, "applied LSN=4 (the write of client-2 takes effect again)"));
}

TEST_CASE("own edits: a refused write that has happened has its try, record and refusal") {
  struct RefusesUnknown final : Rules {
    ReplyKind relayed(ReplyKind answer) const override {
      return answer == ReplyKind::deposed ? ReplyKind::not_leader : answer;
    }
  } rules;
  const Scenario scenario = read_scenario_text(R"({"profile": "replicated_log",
    "cluster": {"stands_after_ms": [100, 300, 3000]},
    "workload": {"operations": [{"at_ms": 200, "key": "x", "value": "v", "node": "node-2"},
                                {"at_ms": 2000, "op": "get", "key": "x"}]},
    "faults": [{"fault": "partition", "node": "node-1", "direction": "from_peer", "for_ms": 500,
                "after": {"node": "node-1", "did": "append", "lsn": 2}}]})",
                                               "x.json");
  const TracedReplay run = traced(StoreKind::edited(rules), scenario, 1);
  REQUIRE(run.violations.size() == 1);
  CHECK(run.violations[0].sentence.starts_with("a refused write that has happened"));
  CHECK(has_row(run, "asks to set x to v (try 1, at node-2)"));
  CHECK(has_row(run, "appended LSN=2 (the write of client-1)"));
  CHECK(has_row(run, "receives from node-2: NOTLEADER"));
}

TEST_CASE("own edits: a CAS that finds a stale value says which") {
  const Request cas{.op = OperationKind::cas, .key = "k", .value = "new", .from = "old"};
  RespReply swapped;
  swapped.kind = RespKind::integer;
  swapped.integer = 1;
  CHECK(gets_words(cas, {Outcome::ok, swapped}, {}).ends_with("k is set, as it was old"));
}

TEST_CASE("own edits: a stall has the message that was never answered") {
  struct NeverAcks final : Rules {
    Lsn may_ack(Lsn, Lsn, Lsn) const override { return {}; }
  } rules;
  const TracedReplay run = traced(StoreKind::edited(rules), five_writes(), 1);
  CHECK(has_row(run, "receives from leader: LSN=5 (then only heartbeats)"));
}

TEST_CASE("own edits: a stall has the connection that does not come back, and its dials") {
  const Scenario far_apart = read_scenario_text(R"({"network": {"delay_ms": 150}})", "x.json");
  const TracedReplay run = traced(StoreKind(), far_apart, 1);
  CHECK(has_row(run, "closes the connection; "));
  CHECK(has_row(run, " dials follow"));
}

TEST_CASE("own edits: a report of a corrupted record does not promise that it is shipped again") {
  const Scenario scenario = read_scenario_text(
      R"({"faults": [{"fault": "corrupt", "node": "leader", "peer": "follower-1", "lsn": 3}]})",
      "x.json");
  const TracedReplay run = traced(store_with("ignores_crc_failure"), scenario, 1);
  CHECK(has_row(run, "hears that LSN=3 arrived corrupted at follower-1"));
  CHECK_FALSE(has_row(run, "again"));
}

}  // namespace own_edits_test
