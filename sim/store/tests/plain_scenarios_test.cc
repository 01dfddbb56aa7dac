// Scenarios that nobody has chosen get the verdict that a small model predicts.
#include <doctest/doctest.h>

#include "core/base/thorough_fixture.h"
#include "sim/store/tests/plain_scenario_fixture.h"
#include "sim/store/tests/store_fixture.h"

namespace plain_scenarios_test {

using namespace quorate;
using namespace quorate::sim;

TEST_CASE("plain scenarios: right expectations pass, and each that is off by one fails") {
  const StoreKind kind;
  Runner runner(kind);
  int requests = 0, sure = 0, hopeless = 0;
  for (std::uint64_t seed = 0; seed < (is_thorough() ? 20'000U : 300U); ++seed) {
    const auto failed_check = [&](const PlainScenario::Json& file) {
      const RunResult run = runner.run(read_scenario_text(file.dump(), "plain"), seed);
      return run.has_failed() ? run.violated()->check : "none";
    };
    const PlainScenario plain(seed);
    CHECK_MESSAGE(failed_check(plain.right()) == "none", plain.right().dump());
    for (const PlainScenario::Json& wrong : plain.wrong())
      CHECK_MESSAGE(failed_check(wrong) == "expect_answers", wrong.dump());
    requests += plain.requests();
    sure += plain.sure_requests();
    hopeless += plain.hopeless_requests();
  }
  // A model that predicted nothing would pass, too.
  CHECK(sure > requests / 3);
  CHECK(hopeless > requests / 30);
}

}  // namespace plain_scenarios_test
