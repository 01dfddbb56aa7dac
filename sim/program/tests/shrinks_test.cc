// Failures of programs that are hard to shrink.
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/shrink.h"
#include "sim/program/program_kind.h"
#include "sim/program/tests/programs_fixture.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program::shrinks_test {

TEST_CASE_FIXTURE(Programs, "shrinks: partitions that add up become one" * Needs{"python3"}) {
  copy_example("replicated.py");
  write("system.json", R"({"run": "python3 ./replicated.py 800{id} {others:800{id}}",
      "server": "127.0.0.1:800{id}", "warm_up_ms": 1000, "without": "crash",
      "client": {"write": "PUT http://{server}/{key} {value}",
                 "read": "GET http://{server}/{key}"}})");
  write("s.json", R"({"workload": {"clients": 2, "writes": 12, "reads_percent": 50, "think_ms": 20},
      "faults": [
        {"fault": "partition", "node": "node-3", "peer": "node-1", "at_ms": 1, "for_ms": 150},
        {"fault": "partition", "node": "node-2", "peer": "node-3", "at_ms": 10, "for_ms": 150},
        {"fault": "partition", "node": "node-3", "peer": "node-1", "at_ms": 160, "for_ms": 300},
        {"fault": "partition", "node": "node-3", "peer": "node-2", "at_ms": 170, "for_ms": 300}
      ]})");
  CHECK(run("$Q sweep s.json system.json --seeds 100") == 1);
  CHECK_MESSAGE(says(" and 1 fault"), out);
}

// After the partition, a follower skips a record. The crash does no harm, but `agree` fails in the
// same way for 20 s after it, which is longer than the short wait of a shrink.
TEST_CASE_FIXTURE(Programs, "shrinks: a slow start does not undo the shrink of `agree`") {
  compile("mirror", "tests/mirror.c", "-g");
  write("start.sh", R"([ -e log ] && { touch loading; (sleep 20; rm loading) & }; exec "$@")");
  const std::string system = R"({
      "run": "sh {here}/start.sh {here}/mirror {id} {address:1} skips_record",
      "client": "resp://{address}:6379", "warm_up_ms": 300, "max_value_bytes": 16,
      "agree": "sh -c 'test ! -e loading && ! grep -q -e - log'", "promises": "keeps_writes"})";
  ProgramKind kind("quorate");
  kind.load(read_system(reading::parse_json(system, "system.json"), "system.json", path()), {});
  const Scenario scenario = read_scenario(kind.format(), R"({"recover_within_ms": 30000,
      "workload": {"clients": 1, "keys": 1, "writes": 48, "period_us": 20000},
      "faults": [
        {"fault": "partition", "node": "node-3", "at_ms": 50, "for_ms": 400},
        {"fault": "crash", "kills": true, "node": "node-2", "at_ms": 20, "restart_after_ms": 5}]})",
                                          "s.json");
  for (const std::int64_t most_runs : {8, 9}) {
    std::int64_t runs = 0;  // the clock of the deadline
    const ShrinkOptions options{
        .progress = [&runs](const std::string&,
                            std::uint64_t made) { runs = static_cast<std::int64_t>(made); },
        .deadline = Deadline([&runs] { return runs; }).lasting(most_runs),
        .depth = ShrinkDepth::story};
    const Shrunk shrunk = shrink(kind, scenario, 1, options).value();
    CHECK(shrunk.violated.check == "always_agrees_at_end");
    CHECK_MESSAGE(shrunk.scenario.workload.writes.max <= 12, "within ", most_runs, " runs");
    CHECK(shrunk.scenario.recover_within_ms == scenario.recover_within_ms);
  }
}

}  // namespace quorate::sim::program::shrinks_test
