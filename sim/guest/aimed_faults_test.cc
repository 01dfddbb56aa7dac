// The faults that lose or repeat single messages, and those that follow what the nodes do.
#include <doctest/doctest.h>

#include <map>
#include <set>

#include "core/base/instrumented.h"
#include "sim/guest/runs_fixture.h"
#include "sim/harness/fault/pinned.h"

namespace aimed_faults_test {
namespace {

using namespace quorate;
using namespace quorate::sim;
using namespace std::chrono_literals;

struct Heard {
  Host::Node from = 0, to = 0;
  std::int64_t sent_ms = 0, at_ms = 0;
};
std::vector<Heard> heard;

// Tells all others the time, every millisecond. Node 2 leads from 300 ms on.
struct Chatter final : Single {
  void start(Host& host, std::span<const Text> records) override {
    Single::start(host, records);
    on_timer(host);
  }
  void on_timer(Host& host) override {
    now_ms = host.now() / 1ms;
    host.send_others(std::to_string(now_ms));
    host.wake_after(1ms);
  }
  void on_message(Host& host, Node from, Text message) override {
    heard.push_back({from, self, std::stoll(std::string(message)), host.now() / 1ms});
  }
  std::uint64_t leads() const override { return self == 2 && now_ms >= 300 ? 1 : 0; }

  std::int64_t now_ms = 0;
};

// The run lasts at least a second.
RunResult chat(const std::string& keys, std::uint64_t seed = 0) {
  heard.clear();
  const GuestKind kind(Testing::of<Chatter>(), "test");
  const Scenario scenario = scenario_with(
      kind, keys + R"(, "clock": {"skew_us": 0}, "workload": {"writes": 2, "think_us": 1000000})");
  const RunResult run = Runner(kind).run(scenario, seed, {.records_events = true});
  REQUIRE(!run.violated());
  const std::vector<Heard> of_run = heard;
  CHECK(Runner(kind).run(pinned(scenario, seed), seed).digest == run.digest);
  heard = of_run;
  return run;
}

std::ptrdiff_t count(Host::Node from, Host::Node to, std::int64_t begin_ms, std::int64_t end_ms) {
  return std::ranges::count_if(heard, [&](const Heard& one) {
    return one.from == from && one.to == to && one.at_ms >= begin_ms && one.at_ms < end_ms;
  });
}

}  // namespace

TEST_CASE("aimed faults: a lossy link loses a third of its messages, one way and for a while") {
  chat(R"("faults": [{"fault": "drop", "at_ms": 100, "node": "node-1", "peer": "node-3",
                      "for_ms": 600}])");
  CHECK(count(1, 3, 100, 700) > 360);
  CHECK(count(1, 3, 100, 700) < 440);
  CHECK(count(1, 3, 700, 1000) >= 299);
  CHECK(count(3, 1, 100, 700) >= 599);
  CHECK(count(1, 2, 100, 700) >= 599);
}

TEST_CASE("aimed faults: a frozen node's last message is repeated, and it hears no leader") {
  chat(R"("network": {"delay": 500, "split_percent": 0, "short_write_percent": 0},
      "faults": [{"fault": "freeze", "at_us": 360100, "node": "node-1", "for_ms": 600}])");
  CHECK(count(1, 3, 361, 460) == 0);
  CHECK(count(1, 3, 460, 960) >= 8);
  for (const Heard& one : heard) {
    if (one.from == 1 && one.at_ms >= 460 && one.at_ms < 960) CHECK(one.sent_ms == 360);
    if (one.to != 1 || one.sent_ms <= 360 || one.sent_ms >= 960) continue;
    CHECK((one.from == 3 && one.sent_ms >= 460 && one.at_ms == 960));
  }
  CHECK(count(3, 1, 960, 961) >= 499);
}

TEST_CASE("aimed faults: a leader is seen although the next late message deposes it") {
  struct Brief final : Single {
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      host.wake_after(300ms);
    }
    void on_timer(Host& host) override {
      if (self != 3) return;
      host.send(2, "win");
      host.send(2, "lose");
    }
    void on_message(Host& /*host*/, Node /*from*/, Text text) override { has_won = text == "win"; }
    std::uint64_t leads() const override { return self == 1 || has_won ? 1 : 0; }
    bool has_won = false;
  };
  CHECK(first_violation(Testing::of<Brief>(), R"("workload": {"writes": 2, "think_us": 1000000},
      "faults": [{"fault": "freeze", "at_ms": 100, "node": "node-2", "for_ms": 600}])")
            .starts_with("always_one_leader"));
}

TEST_CASE("aimed faults: one link resumes after the others") {
  for (const std::string first : {"partition", "black_hole", "pause"}) {
    INFO(first);
    chat(R"("faults": [{"at_ms": 100, "node": "node-3", "for_ms": 200, "fault": ")" + first + R"("},
        {"fault": "partition", "after": {"did": "recovery"}, "node": "actor", "peer": "node-3",
         "for_ms": 400}])");
    CHECK(count(3, 1, 101, 700) == 0);
    CHECK(count(3, 2, 500, 700) >= 199);
    CHECK(count(3, 1, 900, 1000) >= 99);
  }
}

TEST_CASE("aimed faults: one counts the steps of the node that another event has named") {
  const auto second_fault = [](const std::string& after) {
    const RunResult run = chat(R"("network": {"short_write_percent": 0}, "faults": [
        {"fault": "pause", "at_ms": 400, "node": "node-3", "for_ms": 100},
        {"fault": "pause", "node": "actor", "for_ms": 1, "after": {)" +
                               after + "}}]");
    const auto event = std::ranges::find(run.events, 1U, &RunEvent::fault);
    REQUIRE(event != run.events.end());
    return std::to_string(event->peer) + " at " + std::to_string(event->at.us() / 1000);
  };
  CHECK(second_fault(R"("since": "recovery", "did": "ship", "nth": 21)") == "3 at 510");
  CHECK(second_fault(R"("did": "fault", "wait_us": 7000)") == "3 at 407");
  CHECK(second_fault(R"("node": "leader", "did": "ship", "from_ms": 350)") == "2 at 350");
}

TEST_CASE("aimed faults: drawn chains strike, and the load lasts as long as the faults") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  Scenario swarm = scenario_with(kind, R"("salt": 7,
      "workload": {"writes": 40, "burst": {"min": 1, "max": 5}},
      "random_faults": {"window_ms": 600, "chained_percent": 60, "spreads_load": true,
                        "pause": {"chance_percent": 100, "count": 8, "for_ms": 5}})");
  int chains = 0;
  for (std::uint64_t seed = 0; seed < 8; ++seed) {
    const RunResult run = Runner(kind).run(swarm, seed);
    const Scenario drawn =
        read_scenario(kind.format(), write_scenario(kind.format(), pinned(swarm, seed)), "");
    CHECK(Runner(kind).run(drawn, drawn.seed).digest == run.digest);
    for (std::size_t i = 0; i < drawn.faults.size(); ++i)
      chains +=
          drawn.faults[i].after && run.fault_fates[i].injection == FaultFate::Injection::in_time
              ? 1
              : 0;
    const RunResult told = Runner(kind).run(swarm, seed, {.records_events = true});
    const auto last = std::ranges::find(told.events, 40U, &RunEvent::request);
    REQUIRE(last != told.events.end());
    CHECK(last->at.us() >= std::ranges::max(drawn.faults, {}, &FaultEntry::at_us).at_us);
  }
  CHECK(chains >= 10);
  const std::uint64_t salted = Runner(kind).run(swarm, 0).digest;
  swarm.salt = 0;
  CHECK(Runner(kind).run(swarm, 7).digest == salted);
}

TEST_CASE("aimed faults: clients that an outage has delayed stop soon after it") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  Scenario scenario = scenario_with(kind, R"("cluster": {"nodes": 1, "write_timeout_ms": 900},
      "workload": {"writes": 50, "period_ms": 10, "overdue_writes": 5},
      "faults": [{"fault": "pause", "node": "node-1", "at_ms": 95, "for_ms": 600}])");
  const auto confirmed = [&] { return Runner(kind).run(scenario, 1).answers.ok; };
  CHECK(confirmed() == 15);
  SUBCASE("but not before their schedule ends") { scenario.faults[0].for_ms = 100; }
  SUBCASE("and only on request") { scenario.workload.overdue_writes = 0; }
  CHECK(confirmed() == 50);
}

TEST_CASE("aimed faults: the final ones come last, whatever kinds the scenario draws") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  const auto final_targets = [&](const std::string& fault) {
    const Scenario swarm =
        scenario_with(kind, R"("random_faults": {
        "final_restart_percent": 100, "final_failovers": 2, ")" +
                                fault + R"(": {"chance_percent": 100, "for_ms": 50}})");
    const Scenario drawn =
        read_scenario(kind.format(), write_scenario(kind.format(), pinned(swarm, 1)), "");
    CHECK(Runner(kind).run(drawn, drawn.seed).digest == Runner(kind).run(swarm, 1).digest);
    std::string targets;
    for (const FaultEntry& entry : drawn.faults)
      if (entry.at_ms > 50) targets += entry.node + ' ';
    return targets;
  };
  for (const char* fault : {"crash", "partition", "pause"})
    CHECK(final_targets(fault) == "node-1 node-2 node-3 leader leader ");
}

TEST_CASE("aimed faults: writes come between the final cuts and the restart, if that is offered") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  Scenario swarm = scenario_with(kind, R"("workload": {"writes": 11}, "random_faults": {
      "spreads_load": true, "final_cut_percent": 100, "final_restart_percent": 100})");
  const Scenario drawn = pinned(swarm, 1);
  REQUIRE(drawn.faults.size() == 5);
  const std::int64_t last_write_us = 10 * drawn.workload.period_us;
  for (const FaultEntry& entry : drawn.faults)
    CHECK(entry.fault == (entry.time_us() < last_write_us ? FaultKind::cut : FaultKind::crash));
  swarm.offers.without[FaultKind::crash] = "it has no disk";
  CHECK(pinned(swarm, 1).faults.size() == 2);
}

TEST_CASE("aimed faults: an event of one node can take the leader down") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  const Scenario swarm = scenario_with(kind, R"("random_faults": {"crash":
      {"chance_percent": 100, "count": 8, "after": ["start"], "leader_percent": 100}})");
  CHECK(std::ranges::count(pinned(swarm, 1).faults, "leader", &FaultEntry::node) == 8);
}

TEST_CASE("aimed faults: each seed has one victim, and a kind can have chains of its own") {
  const GuestKind kind(Testing::of<Chatter>(), "test");
  const Scenario swarm = scenario_with(kind, R"("random_faults": {
      "window_ms": 600, "victim_percent": 100,
      "black_hole": {"chance_percent": 100, "count": 3, "for_ms": 5},
      "pause": {"chance_percent": 100, "count": 3, "for_ms": 5, "chained_percent": 100}})");
  std::set<std::string> victims;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const std::vector<FaultEntry> faults = pinned(swarm, seed).faults;
    const std::string& victim = *victims.insert(faults.at(0).node).first;
    for (const FaultEntry& fault : faults) {
      CHECK(fault.node + fault.peer == victim);
      CHECK(fault.after.value_or(After()).node == (fault.fault == FaultKind::pause ? victim : ""));
    }
  }
  CHECK(victims.size() >= 3);
}

TEST_CASE("aimed faults: a crash ends a freeze") {
  chat(R"("faults": [{"fault": "freeze", "at_ms": 100, "node": "node-1", "for_ms": 800},
      {"fault": "crash", "at_ms": 200, "node": "node-1", "restart_after_ms": 1}])");
  CHECK(count(3, 1, 300, 800) >= 499);
}

TEST_CASE("aimed faults: a Server can't suffer the faults of single messages") {
  Testing testing;
  testing.make_server = [](const ServerSettings&) { return std::unique_ptr<Server>(); };
  CHECK_THROWS_WITH(first_violation(testing, R"("faults": [
                        {"fault": "freeze", "at_ms": 1, "node": "node-1", "for_ms": 1}])"),
                    doctest::Contains("this needs a Replica"));
}

TEST_CASE("aimed faults: a promote follows an add only if it is among the names") {
  Testing testing = Testing::of<Single>();
  testing.actions = {"add", "promote"};
  const GuestKind kind(testing, "test");
  const auto promotions_with = [&kind](const std::string& names) {
    const Scenario swarm = scenario_with(kind, R"("random_faults": {"window_ms": 100,
        "action": {"chance_percent": 100, "count": 20)" +
                                                   names + "}}");
    return std::ranges::count(pinned(swarm, 0).faults, "promote", &FaultEntry::name);
  };
  CHECK(promotions_with("") == 20);
  CHECK(promotions_with(R"(, "names": ["add"])") == 0);
}

TEST_CASE("aimed faults: a candidacy is a record and then a message to all, by no leader") {
  static bool stores, tells_all;
  struct Stands final : Single {
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      host.wake_after(50ms);
    }
    void on_timer(Host& host) override {
      if (stores) host.append("term");
      tells_all ? host.send_others("vote?") : host.send(self % 3 + 1, "ack");
    }
  };
  const auto faults_after = [](const std::string& node, bool store, bool tell_all) {
    stores = store;
    tells_all = tell_all;
    const GuestKind kind(Testing::of<Stands>(), "test");
    const Scenario scenario = scenario_with(kind, R"("workload": {"writes": 2, "think_us": 99000},
        "faults": [{"fault": "pause", "node": "actor", "for_ms": 1,
                    "after": {"did": "candidacy", "node": ")" +
                                                      node + R"("}}])");
    return Runner(kind).run(scenario, 0).faults;
  };
  CHECK(faults_after("node-2", true, true) == 1);
  CHECK(faults_after("node-2", false, true) == 0);
  CHECK(faults_after("node-2", true, false) == 0);
  CHECK(faults_after("node-1", true, true) == 0);
}

TEST_CASE("aimed faults: answering each copy of a message is a storm, if copies are common") {
  struct Answers final : Single {
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      if (self == 1) host.wake_after(10ms);
    }
    void on_timer(Host& host) override { host.send(2, "ping"); }
    void on_message(Host& host, Node from, Text message) override { host.send(from, message); }
  };
  const std::string slow = R"("workload": {"writes": 2, "think_us": 1000000})";
  CHECK(first_violation(Testing::of<Answers>(), slow) == "");
  if (kInstrumented) {
    MESSAGE("skipped: a storm takes too long with sanitizers");
    return;
  }
  CHECK(first_violation(Testing::of<Answers>(), slow + R"(, "network": {"twice_percent": 50})")
            .ends_with("reacts with 1 more each time it comes"));
}

TEST_CASE("aimed faults: reads that wait for a write after a restart are an outage") {
  struct Waits final : Single {
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      knows_commit = records.empty();
    }
    void on_request(Host& host, const RequestId& id, Text command) override {
      knows_commit = knows_commit || !command.starts_with("GET");
      if (knows_commit) Single::on_request(host, id, command);
    }
    bool knows_commit = false;
  };
  const auto verdict_with = [](const std::string& reads_percent) {
    return first_violation(Testing::of<Waits>(), R"("cluster": {"nodes": 1},
        "faults": [{"fault": "crash", "node": "node-1", "at_ms": 500, "restart_after_ms": 1}],
        "workload": {"reads_percent": )" + reads_percent +
                                                     "}");
  };
  CHECK(verdict_with("0") == "");
  CHECK(verdict_with("20").starts_with("eventually_serves: no read succeeds"));
}

TEST_CASE("aimed faults: old messages come again when their receiver leads or restarts") {
  chat(R"("network": {"stale_percent": 100},
      "faults": [{"fault": "crash", "at_ms": 600, "node": "node-3", "restart_after_ms": 100}])");
  std::set<std::tuple<Host::Node, Host::Node, std::int64_t>> seen;
  std::map<Host::Node, int> again;
  for (const Heard& one : heard) {
    if (seen.emplace(one.from, one.to, one.sent_ms).second) continue;
    ++again[one.to];
    const std::int64_t since_ms = one.at_ms - (one.to == 2 ? 300 : 700);
    CHECK(since_ms >= 0);
    CHECK(since_ms <= 50);
  }
  CHECK(again == std::map<Host::Node, int>{{2, 16}, {3, 16}});
}

TEST_CASE("aimed faults: a seesaw keeps some nodes apart, restarts others, and ends on time") {
  for (const Host::Node nodes : {2u, 3u, 4u, 5u}) {
    const RunResult run = chat(R"("cluster": {"nodes": )" + std::to_string(nodes) + R"(},
        "faults": [{"fault": "seesaw", "at_ms": 100, "node": "node-1", "for_ms": 700,
                    "by_us": 50000}])");
    CHECK(std::ranges::count(run.events, RunEvent::Type::down, &RunEvent::type) >= 5);
    for (std::int64_t ms = 101; ms < 800 && nodes > 2; ++ms) {
      std::set<std::pair<Host::Node, Host::Node>> linked;
      for (const Heard& one : heard)
        if (one.sent_ms == ms && one.at_ms <= ms + 1) linked.emplace(one.from, one.to);
      CHECK(linked.size() < nodes * (nodes - 1));
    }
    for (Host::Node to = 2; to <= nodes; ++to) CHECK(count(1, to, 900, 1000) >= 99);
  }
}

TEST_CASE("aimed faults: a minority crashes permanently, but never node 1") {
  for (const int nodes : {2, 3, 4, 5}) {
    const GuestKind kind(Testing::of<Single>(), "test");
    const Scenario swarm = scenario_with(kind, R"("cluster": {"nodes": )" + std::to_string(nodes) +
                                                   R"(}, "random_faults": {"window_ms": 100,
        "crash": {"chance_percent": 100, "count": 4, "minority_gone_percent": 100}})");
    for (std::uint64_t seed = 0; seed < 20; ++seed) {
      std::set<std::string> gone;
      for (const FaultEntry& crash : pinned(swarm, seed).faults)
        if (!crash.restart_after_ms) gone.insert(crash.node);
      CHECK(std::ssize(gone) == (nodes - 1) / 2);
      CHECK(!gone.contains("node-1"));
    }
  }
}

TEST_CASE("aimed faults: a write is stranded when the snapshots of a majority leave it out") {
  static bool forgets;
  // All store the write at once, apply it after 5 ms, and followers take a snapshot after 10.
  struct Compacts final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      if (self != 1) return Single::on_request(host, id, command);
      asker = id;
      host.send_others(command);
      on_message(host, self, command);
    }
    void on_message(Host& host, Node /*from*/, Text command) override {
      host.append(write = command);
      host.wake_after(5ms);
    }
    void on_timer(Host& host) override {
      if (write.empty()) {
        const std::string snapshot = forgets ? "nothing" : registers.save();
        if (self != 1) host.replace_log(std::vector<Text>{snapshot});
        return;
      }
      registers.apply(host, ++done, std::exchange(write, {}), std::exchange(asker, {}));
      host.wake_after(5ms);
    }
    std::string write;
    RequestId asker;
    std::uint64_t done = 0;
  };
  const GuestKind kind(Testing::of<Compacts>(), "test");
  const Scenario scenario = scenario_with(kind, R"("workload": {"operations": [
      {"at_ms": 50, "op": "set", "key": "k", "value": "precious", "node": "node-1"}]},
      "faults": [{"fault": "strand", "at_ms": 0, "for_ms": 10},
                 {"fault": "clock_step", "at_ms": 100, "node": "node-1", "by_us": 1}])");
  forgets = false;
  CHECK(Runner(kind).run(scenario, 0).faults == 1);
  forgets = true;
  CHECK(Runner(kind).run(scenario, 0).faults == 2);
}

TEST_CASE("aimed faults: a crash can wait for a snapshot") {
  struct Compacts final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      if (++requests == 3) host.replace_log(std::vector<Text>{});
      Single::on_request(host, id, command);
    }
    int requests = 0;
  };
  const GuestKind kind(Testing::of<Compacts>(), "test");
  const auto faults_with = [&kind](const std::string& writes) {
    const Scenario scenario = scenario_with(kind, R"("cluster": {"nodes": 1}, "faults": [
        {"fault": "crash", "after": {"did": "snapshot"}, "node": "actor", "restart_after_ms": 1}],
        "workload": {"writes": )" + writes + "}");
    return Runner(kind).run(scenario, 0).faults;
  };
  CHECK(faults_with("2") == 0);
  CHECK(faults_with("3") == 1);
}

}  // namespace aimed_faults_test
