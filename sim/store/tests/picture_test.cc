#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "sim/store/general_swarm.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/tests/store_fixture.h"

namespace picture_test {

using namespace quorate;
using namespace quorate::sim;
using reports::Diagram;

namespace {

Scenario one_write() {
  Scenario scenario;
  scenario.file = "one_write.json";
  scenario.about = "One write.";
  scenario.network = {{{1000, 1000}, Distribution::uniform}, 0, 0, 0};
  scenario.workload.operations = {{50, 1, OperationKind::set, "a", "1"}};
  return scenario;
}

Diagram drawn(const Scenario& scenario) { return picture_of(StoreKind(), scenario, scenario.seed); }

// "leader: appended LSN=1" for each thing that is done, "SET a 1: client-1 > leader" for each
// message.
std::string moments(const Diagram& diagram) {
  std::string text;
  for (const Diagram::Moment& moment : diagram.moments)
    for (const std::string& line : moment.lines)
      text += (moment.lane ? diagram.lanes[*moment.lane] : "ALL") + ": " + line + "\n";
  return text;
}
std::string messages(const Diagram& diagram) {
  std::string text;
  for (const Diagram::Message& message : diagram.messages) {
    text += message.text + ": " + diagram.lanes[*diagram.moments[message.said].lane] + " > " +
            diagram.lanes[message.to];
    if (!message.came) text += message.is_lost ? ", lost" : ", under way";
    text += message.is_damaged ? ", damaged\n" : "\n";
  }
  return text;
}

}  // namespace

TEST_CASE("picture: a write, begins with its request and ends with its answer") {
  const Diagram diagram = drawn(one_write());
  CHECK(diagram.title == "one_write.json, seed 1");
  CHECK(messages(diagram) == R"(SET a 1: client-1 > leader
LSN=1: leader > follower-1
LSN=1: leader > follower-2
ack LSN=1: follower-2 > leader
ack LSN=1: follower-1 > leader
OK: leader > client-1
)");
  const std::string all = moments(diagram);
  const std::size_t end = all.rfind("client-1: after ");
  REQUIRE(end != std::string::npos);
  CHECK(all.ends_with(" ms\n"));
  CHECK(all.substr(0, end) == R"(leader: appended LSN=1
leader: durable up to LSN=1
follower-1: appended LSN=1
follower-2: appended LSN=1
follower-2: durable up to LSN=1
follower-2: applied LSN=1
follower-1: durable up to LSN=1
follower-1: applied LSN=1
leader: 1 ack for LSN=1
leader: quorum reached for LSN=1 (2/2 acks)
leader: applied LSN=1
leader: answered the write of LSN=1
)");
}

TEST_CASE("picture: a violation that is found late ends the picture at its own time") {
  const StoreKind kind = store_with("follower_reads_behind");
  const Scenario scenario = swarm_for(Profile::replicated_log);
  for (const bool goes_on : {false, true}) {
    Diagram diagram;
    const auto result = replay(kind, scenario, 28, {.goes_on = goes_on, .picture = &diagram});
    REQUIRE(result.violations.back().check == "always_linearizable");
    CHECK(std::ranges::is_sorted(diagram.moments, {}, &Diagram::Moment::at_us));
    CHECK((diagram.moments.back().at_us == result.violations.back().at_us) == !goes_on);
  }
}

TEST_CASE("picture: a message, comes in a later moment of the one it was for") {
  for (std::uint64_t seed = 0; seed < 40; ++seed)
    for (const Scenario& scenario :
         {general_swarm(), elected_swarm(ElectionRule::most_up_to_date)}) {
      const Diagram diagram = picture_of(StoreKind(), scenario, seed);
      REQUIRE(!diagram.messages.empty());
      for (const Diagram::Message& message : diagram.messages) {
        REQUIRE(message.said < diagram.moments.size());
        if (!message.came) continue;
        REQUIRE(*message.came > message.said);
        REQUIRE(diagram.moments[*message.came].lane == message.to);
        REQUIRE(!message.is_lost);
      }
      REQUIRE(std::is_sorted(diagram.moments.begin(), diagram.moments.end(),
                             [](const auto& a, const auto& b) { return a.at_us < b.at_us; }));
    }
}

TEST_CASE("picture: a record that changes on its way, is shown damaged") {
  Scenario scenario = one_write();
  FaultEntry corrupt;
  corrupt.fault = FaultKind::corrupt;
  corrupt.at_ms = 40;
  corrupt.node = "leader";
  corrupt.peer = "follower-1";
  scenario.faults = {corrupt};
  const Diagram diagram = drawn(scenario);
  CHECK(messages(diagram).find("LSN=1: leader > follower-1, damaged\n") != std::string::npos);
  CHECK(messages(diagram).find("LSN=1 arrived damaged: follower-1 > leader\n") !=
        std::string::npos);
  CHECK(moments(diagram).starts_with("ALL: one byte of the next record from leader to follower-1"));
}

TEST_CASE("picture: what is under way when a connection is cut, is shown lost") {
  Scenario scenario = one_write();
  FaultEntry cut;
  cut.fault = FaultKind::cut;
  cut.after = After{"leader", Moment::ship, 1};
  cut.node = "leader";
  cut.peer = "follower-1";
  scenario.faults = {cut};
  const std::string all = messages(drawn(scenario));
  CHECK_MESSAGE(all.find("LSN=1: leader > follower-1, lost\n") != std::string::npos, all);
}

TEST_CASE("picture: a fault is drawn after the turn that it followed") {
  Scenario scenario = one_write();
  FaultEntry crash;
  crash.fault = FaultKind::crash;
  crash.after = After{"leader", Moment::reply, 1};
  crash.node = "leader";
  scenario.faults = {crash};
  const std::string all = moments(drawn(scenario));
  CHECK_MESSAGE(
      all.find("leader: answered the write of LSN=1\nALL: leader loses power") != std::string::npos,
      all);
}

TEST_CASE("picture: a violation, is what it ends with") {
  const Diagram diagram = picture_of(store_with("ok_before_quorum"), one_write(), 1);
  CHECK(diagram.title == "one_write.json, seed 1, with the mistake ok_before_quorum");
  REQUIRE(diagram.moments.back().is_broken);
  CHECK(diagram.moments.back().lines.front().ends_with("(always_ok_is_on_quorum)"));
}

TEST_CASE("picture: a long run loses its heartbeats first, and then its beginning") {
  Scenario scenario = one_write();
  scenario.workload.operations.push_back({5000, 1, OperationKind::set, "b", "2"});
  const Diagram whole = drawn(scenario);
  StoreRunner runner;
  const RunResult run = runner.run(scenario, scenario.seed, sound_rules(),
                                   {.records_events = true, .explains_messages = true});
  const auto with_at_most = [&](std::size_t most_moments) {
    Painter painter(scenario, runner.plan(), most_moments);
    for (const RunEvent& event : run.events) painter.add(event);
    return painter.finish({});
  };
  const Diagram roomy = with_at_most(60);
  CHECK(moments(roomy) == moments(whole));
  CHECK(messages(roomy) == messages(whole));

  const Diagram cut = with_at_most(8);
  const std::string text = moments(cut);
  CHECK(cut.moments.size() <= 8);
  CHECK(text.starts_with("ALL: the run is too long to draw"));
  CHECK(moments(whole).ends_with(text.substr(text.find('\n'))));
  CHECK((!cut.messages.empty() && messages(whole).ends_with(messages(cut))));
}

}  // namespace picture_test
