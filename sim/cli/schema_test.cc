// Generates the JSON Schema of scenarios from the tables of keys.
#include <doctest/doctest.h>

#include "sim/cli/generated_fixture.h"
#include "sim/harness/scenario/scenario_keys.h"
#include "sim/store/check/probes.h"

namespace schema_test {
namespace {

using namespace quorate::sim;
using namespace quorate::sim::reading;

JsonObject of_probe() {
  JsonList probes;
  for (std::size_t i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<ProbeId>(i);
    probes.emplace_back(
        JsonObject{{"const", probe_name(probe)}, {"description", probe_about(probe)}});
  }
  return {{"oneOf", {probes}}};
}

}  // namespace

TEST_CASE("schema: the published schema is up to date") {
  check_generated("scenarios/schema/scenario.schema.json",
                  SchemaWriter(meaning_of, of_probe())
                      .with_time_units()
                      .text(shape_of_all_scenarios(), "A quorate scenario",
                            "sim/harness/scenario/scenario_keys.cc"));
}

}  // namespace schema_test
