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

}  // namespace own_edits_test
