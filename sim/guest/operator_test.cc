// Actions, nodes that join and leave, and the budget of voters.
#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "sim/guest/runs_fixture.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/search/explore.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/shrink.h"

namespace operator_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

// What all nodes of a run share, as if they had agreed on it at once.
struct Club {
  std::set<Host::Node> voters, learners, removed;
  std::set<std::string> names;
  std::string log;  // each action with its subject, and each start of a node
  bool halts_when_removed = false;
};

struct Member final : Single {
  explicit Member(Club& of) : club(of) {}

  void start(Host& host, std::span<const Text> records) override {
    Single::start(host, records);
    if (self == 1 && records.empty()) {
      host.append("GET first_life");
      club.voters = club.learners = club.removed = {};
      for (Node node = 1; node <= host.founders(); ++node) club.voters.insert(node);
    }
    club.log += "start " + std::to_string(self) + ';';
    on_timer(host);
  }
  void on_timer(Host& host) override {
    if (club.halts_when_removed && club.removed.contains(self)) host.stop();
    host.wake_after(std::chrono::milliseconds(50));
  }
  void on_action(Host& host, const Action& action) override {
    club.names.emplace(action.name);
    const Node node = action.node;
    club.log += std::string(action.name) + ' ' + std::to_string(node) + ';';
    const bool is_voter = club.voters.contains(node);
    bool fits = node != 0;
    if (action.name == "add")
      fits = node > host.founders() && !is_voter && !club.removed.contains(node);
    if (action.name == "promote") fits = club.learners.contains(node) && !is_voter;
    if (action.name == "remove") fits = is_voter && club.voters.size() > 1;
    if (action.name == "transfer") fits = is_voter && node != self;
    if (action.name == "snapshot") fits = node == 0;
    if (!fits) host.broken(std::string(action.name) + " " + std::to_string(node));
    if (action.name == "add") club.learners.insert(node);
    if (action.name == "promote") club.voters.insert(node);
    if (action.name != "remove" || node == 1) return;
    club.voters.erase(node);
    club.removed.insert(node);
  }
  std::vector<Node> reported_voters() const override {
    return {club.voters.begin(), club.voters.end()};
  }
  std::string state() const override { return club.voters.contains(self) ? "in" : "out"; }

  Club& club;
};

Testing testing_of(Club& club) {
  return {.make = [&club] { return std::make_unique<Member>(club); },
          .actions = {"add", "promote", "remove", "transfer", "snapshot", "own {one}"}};
}

constexpr const char* kSwarm = R"(
  "cluster": {"nodes": 5, "spares": {"min": 1, "max": 3}},
  "workload": {"writes": 10, "think_us": 20000},
  "random_faults": {"window_ms": 200, "action": {"chance_percent": 100, "count": 12}})";

// `keys` are those of the random actions.
std::string swarm_with(const std::string& keys) {
  return R"("cluster": {"nodes": 4, "spares": 1}, "workload": {"writes": 10},
      "random_faults": {"window_ms": 200, "action": {"chance_percent": 100, )" +
         keys + "}}";
}

constexpr const char* kAllProcedures = R"("count": 3,
    "procedures": ["absent_subject", "interruption", "catch_up", "long_learner", "replacement"])";

// The nodes that are up at the end of a run of four nodes, the last of which is a spare.
std::string up_after(Club& club, const std::string& faults) {
  const Testing testing = testing_of(club);
  const GuestKind kind(testing, "test");
  const Scenario scenario =
      scenario_with(kind, R"("cluster": {"nodes": 4, "spares": 1}, "faults": [)" + faults + "]");
  Runner runner(kind);
  const RunResult run = runner.run(scenario, 1);
  if (run.violated()) return run.violated()->sentence;
  std::string up;
  for (std::uint32_t n = 1; n <= 4; ++n)
    if (runner.world().is_up(NodeId(n))) up += std::to_string(n);
  return up;
}

}  // namespace

TEST_CASE("operator: drawn actions have suitable subjects, and only voters must agree") {
  Club club;
  CHECK(first_violation(testing_of(club), kSwarm, 60) == "");
  CHECK(club.names.size() == testing_of(club).actions.size());
}

TEST_CASE("operator: the actions of procedures have suitable subjects, too") {
  Club club;
  CHECK(first_violation(testing_of(club), swarm_with(kAllProcedures), 60) == "");
  CHECK(club.names.size() == testing_of(club).actions.size());
  CHECK_THROWS_WITH(first_violation(testing_of(club),
                                    swarm_with(R"("procedures": ["catch_up"], "after": ["sync"])")),
                    doctest::Contains("no effect together with `procedures`"));
}

TEST_CASE("operator: upkeep is every action that changes neither the members nor the leader") {
  Club club;
  CHECK(first_violation(testing_of(club), swarm_with(R"("count": 20, "names": ["upkeep"])")) == "");
  CHECK(club.names == std::set<std::string>{"own {one}", "snapshot"});
}

TEST_CASE("operator: subject_is narrows the subject, and a fault can wait for the subject") {
  // Node 2 is cut off, and node 4 is a learner. The subject of the last action restarts.
  const auto log_of = [](const std::string& wanted, int at_ms) {
    Club club;
    up_after(club, R"(
        {"fault": "action", "at_ms": 10, "node": "node-1", "name": "add"},
        {"fault": "partition", "at_ms": 10, "node": "node-2", "for_ms": 50},
        {"fault": "crash", "after": {"did": "subject", "from_ms": 20, "wait_us": 1000},
         "node": "actor", "restart_after_ms": 1},
        {"fault": "action", "node": "node-3", "name": "own {one}", "subject_is": ")" +
                       wanted + R"(", "at_ms": )" + std::to_string(at_ms) + '}');
    return club.log.substr(club.log.find("add"));
  };
  CHECK(log_of("away", 30) == "add 4;own {one} 2;start 2;");
  CHECK(log_of("away", 90) == "add 4;");
  CHECK(log_of("self", 30) == "add 4;own {one} 3;start 3;");
  CHECK(log_of("learner", 30) == "add 4;own {one} 4;start 4;");
}

TEST_CASE("operator: a long learner restarts before its promotion, or is never promoted") {
  Club club;
  const Testing testing = testing_of(club);
  const GuestKind kind(testing, "test");
  const Scenario swarm = scenario_with(kind, swarm_with(R"("procedures": ["long_learner"])"));
  int restarted = 0, promoted = 0;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    club.log.clear();
    REQUIRE(!Runner(kind).run(swarm, seed).violated());
    REQUIRE(club.learners.contains(4));
    restarted +=
        club.log.find("start 4", club.log.find("add 4")) < club.log.find("promote") ? 1 : 0;
    promoted += club.voters.contains(4) ? 1 : 0;
  }
  CHECK(restarted >= 8);
  CHECK((promoted >= 8 && promoted <= 22));
}

TEST_CASE("operator: nodes without actions get none, and are all founders") {
  Club club;
  Testing testing = testing_of(club);
  testing.actions.clear();
  CHECK(first_violation(testing, kSwarm) == "");
  CHECK((club.names.empty() && club.voters.size() == 5));
  CHECK(random_fault_kinds(scenario_with(GuestKind(testing, "test"), kSwarm)) == 0);
  CHECK_THROWS_WITH(
      first_violation(
          testing_of(club),
          R"("faults": [{"fault": "action", "at_ms": 1, "node": "leader", "name": "ad"}])"),
      doctest::Contains("no action \"ad\"; did you mean \"add\"?"));
}

TEST_CASE("operator: a pinned run with actions is the same run") {
  Club club;
  const Testing testing = testing_of(club);
  const GuestKind kind(testing, "test");
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    const Scenario swarm = scenario_with(kind, seed < 10 ? kSwarm : swarm_with(kAllProcedures));
    const Scenario written =
        read_scenario(kind.format(), write_scenario(kind.format(), pinned(kind, swarm, seed)), "");
    CHECK(Runner(kind).run(written, seed, {.records_events = true}).digest ==
          Runner(kind).run(swarm, seed).digest);
  }
}

TEST_CASE("operator: a node stays down only while the voters can do without it") {
  const auto crash = [](int node) {
    return R"({"fault": "crash", "at_ms": 50, "node": "node-)" + std::to_string(node) + "\"}";
  };
  const std::string remove =
      R"({"fault": "action", "at_ms": 1, "node": "leader", "name": "remove", "subject": "node-3")";
  Club club;
  CHECK(up_after(club, crash(2) + "," + crash(4)) == "13");
  CHECK(up_after(club, crash(2) + "," + crash(3)) == "134");
  CHECK(up_after(club, remove + "}," + crash(2)) == "1234");
  CHECK(up_after(club, remove + R"(, "shutdown_after_ms": 20})") == "124");
  club.halts_when_removed = true;
  CHECK(up_after(club, remove + "}," + crash(4)) == "12");
}

TEST_CASE("operator: shrink and explore find the one action that matters") {
  struct Touchy final : Single {
    void on_action(Host& host, const Action& action) override {
      if (action.name == "poke" && action.node == 2) host.broken("poked");
    }
  };
  Testing testing = Testing::of<Touchy>();
  testing.actions = {"snapshot", "poke"};
  const GuestKind kind(testing, "test");
  const auto is_the_poke = [](const Scenario& found) {
    return found.faults.size() == 1 && found.faults[0].name == "poke" &&
           found.faults[0].peer == "node-2";
  };
  ExploreOptions options;
  options.kinds = {FaultKind::action};
  const Explored explored = explore(kind, scenario_with(kind, R"("seed": 1)"), 1, options);
  CHECK((explored.broken && is_the_poke(explored.broken->scenario)));
  const auto shrunk = shrink(kind, scenario_with(kind, R"("cluster": {"nodes": 2},
      "random_faults": {"window_ms": 20, "action": {"chance_percent": 100, "count": 20}})"),
                             1, {});
  CHECK((shrunk && is_the_poke(shrunk->scenario)));
}

}  // namespace operator_test
