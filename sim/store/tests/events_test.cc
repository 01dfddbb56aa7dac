// The events of a run: their order, and their causes.
#include <doctest/doctest.h>

#include <algorithm>

#include "sim/store/general_swarm.h"
#include "sim/store/tests/store_fixture.h"

namespace quorate::sim::events_test {

using Type = RunEvent::Type;

RunResult recorded(const Scenario& scenario, std::uint64_t seed) {
  return StoreRunner().run(scenario, seed, sound_rules(),
                           {.records_events = true, .explains_messages = true});
}

TEST_CASE("events: the causes of an answer lead back through the quorum to its request") {
  Scenario scenario;
  scenario.cluster.followers = {1, 1};
  scenario.disk.sync.us = {0, 0};
  scenario.workload.operations = {{100, 1, OperationKind::set, "a", "1"}};
  const std::vector<RunEvent> events = recorded(scenario, 1).events;
  const auto chain_from = [&](const RunEvent& last) {
    std::string chain;
    for (std::uint64_t number = last.number; number != 0; number = events[number - 1].cause) {
      const RunEvent& event = events[number - 1];
      if (event.type != Type::receive)
        chain = name_of(event.party, scenario) + ": " +
                (event.type == Type::send ? event.caption : event.words()).substr(0, 9) + "; " +
                chain;
    }
    return chain;
  };
  CHECK(chain_from(*std::ranges::find(events, Type::answer, &RunEvent::type)) ==
        "client-1: asks lead; client-1: SET a 1; leader: LSN=1 [a=; "
        "follower-1: appends 4; follower-1: has synce; follower-1: ack LSN=1; leader: OK; "
        "client-1: gets OK a; ");
  const auto appends = [](const RunEvent& event) {
    return event.party == 2 && event.text.starts_with("appended");
  };
  REQUIRE(std::ranges::any_of(events, appends));
  CHECK(chain_from(*std::ranges::find_if(events, appends)) ==
        "client-1: asks lead; client-1: SET a 1; leader: LSN=1 [a=; "
        "follower-1: appended ; ");
}

TEST_CASE("events: under faults they are in order, and each message ends after its send") {
  const Scenario swarm = elected_swarm(ElectionRule::most_up_to_date);
  for (std::uint64_t seed = 0; seed < 5; ++seed) {
    const RunResult run = recorded(swarm, seed);
    CHECK(run.digest == StoreRunner().run(swarm, seed, sound_rules()).digest);
    CHECK(std::ranges::is_sorted(run.events, {}, &RunEvent::at));
    for (const RunEvent& event : run.events) {
      REQUIRE(event.cause < event.number);
      if (event.type != Type::receive && event.type != Type::loss) continue;
      const RunEvent& send = run.events.at(event.cause - 1);
      REQUIRE((send.type == Type::send && send.party == event.peer && send.peer == event.party));
    }
  }
}

}  // namespace quorate::sim::events_test
