
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "sim/store/general_swarm.h"
#include "sim/store/store_format.h"
#include "sim/store/store_kind.h"
#include "sim/store/store_runner.h"

namespace example_run_test {

using namespace quorate;
using namespace quorate::sim;

namespace {

Scenario writes(const char* file, std::int64_t count) {
  Scenario scenario;
  scenario.file = file;
  scenario.workload.writes = {count, count};
  return scenario;
}

std::string example_of(const char* mistake, const std::vector<Scenario>& scenarios) {
  return command_that_shows(*find_mistake(mistake), scenarios).value_or("none");
}

}  // namespace

TEST_CASE("example_run: the shortest scenario that breaks a check is named with its own seed") {
  std::vector<Scenario> scenarios{writes("none.json", 0), writes("few.json", 2),
                                  writes("one.json", 1)};
  scenarios[1].seed = 20;
  scenarios[2].seed = 8;
  CHECK(example_of("quorum_is_half", scenarios) ==
        "quorate replay one.json --seed 8 --mistake quorum_is_half --trace");
}

TEST_CASE("example_run: where no scenario shows it the first run of its swarm does") {
  const std::string seed = "quorate replay union_swarm_fixed --seed ";
  const std::string command = example_of("counts_crc_failure", {writes("calm.json", 1)});
  REQUIRE(command.starts_with(seed));
  CHECK(StoreRunner()
            .run(swarm_for(Profile::ack_quorum), std::stoull(command.substr(seed.size())),
                 *find_mistake("counts_crc_failure")->rules)
            .violated());
  CHECK(example_of("votes_twice", {writes("fixed_leader.json", 1)})
            .starts_with("quorate replay union_swarm --seed "));
}

}  // namespace example_run_test
