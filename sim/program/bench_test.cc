#include "sim/program/bench.h"

#include "sim/json/json_text.h"
#include "sim/program/programs_fixture.h"
#include "sim/run/cannot_run.h"

TEST_CASE("bench: a write to a program costs its calls, and one that fails is no figure") {
  using namespace quorate::sim;
  Programs programs;
  const auto cost = [&](const std::string& on_request) {
    programs.make_server("", on_request);
    const auto keys = reading::parse_json(programs.text_of("system.json"), "system.json");
    return program::cost_of_write(program::read_system(keys, "system.json", programs.path()), 200);
  };
  const program::WriteCost plain = cost("");
  CHECK(static_cast<int>(plain.calls) == 2);  // and a few requests arrive in two parts
  CHECK(plain.floor_us > 0);
  CHECK(static_cast<int>(cost("getppid()").calls) == 3);
  CHECK_THROWS_AS(cost("abort()"), CannotRun);
}
