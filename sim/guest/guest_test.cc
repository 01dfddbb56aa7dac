// Small replicas with planted mistakes, each found and named; and a sound one that passes.
#include <doctest/doctest.h>
#include <quorate/registers.h>
#include <quorate/test.h>
#include <unistd.h>
#include <filesystem>
#include <fstream>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <sstream>

#include "reports/page/run_diagram.h"
#include "reports/text/text_report.h"
#include "sim/guest/guest_format.h"
#include "sim/guest/guest_kind.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/run_page.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/explore.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink.h"
#include "sim/harness/search/sweep.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/system/temp_folder.h"
#include "sim/support/text/strings.h"

using namespace quorate;

namespace {

// Node 1 takes all requests, and answers when a majority has them. What `Mistake` says goes wrong.
enum class Mistake {
  none,
  reads_memory,     // a restarted node 1 answers GET from an empty memory
  aborts,           // at a certain message
  throws,           //
  never_deletes,    // DEL is taken, and never answered
  knows_no_cas,     //
  waits_for_all,    // though a majority has to be enough
  own_order,        // node 2 carries out something else
  passes_on,        // each node names the next one as its leader
  all_lead,         // in one term
  reads_real_clock  // and decides by it
};

template <Mistake kMistake>
class Primary final : public Replica {
 public:
  void start(Host& host, std::span<const Text> records) override {
    log_.assign(records.begin(), records.end());
    on_timer(host);
  }
  void on_request(Host& host, const RequestId& id, Text command) override {
    if (kMistake == Mistake::passes_on)
      return host.answer_elsewhere(id, host.self() % host.members() + 1);
    if (host.self() != 1) return host.answer_elsewhere(id, 1);
    if (kMistake == Mistake::reads_memory && command.starts_with("GET"))
      return registers_.read(host, command, id);
    if (kMistake == Mistake::never_deletes && command.starts_with("DEL")) return;
    if (kMistake == Mistake::knows_no_cas && command.starts_with("CAS"))
      return host.answer_not_understood(id, "no CAS here");
    waiting_[log_.size()] = id;
    host.append(log_.emplace_back(command));
    on_timer(host);
  }
  void on_timer(Host& host) override {
    if (host.self() == 1)
      for (Node to = 2; to <= host.members(); ++to)
        for (std::size_t at = has_[to]; at < log_.size(); ++at)
          host.send(to, std::to_string(at) + ' ' + log_[at]);
    host.wake_after(std::chrono::milliseconds(50));
  }
  void on_message(Host& host, Node from, Text message) override {
    const std::size_t at = std::stoul(std::string(message));
    if (kMistake == Mistake::aborts && at == 2) {
      std::fputs("last words\n", stderr);
      std::abort();
    }
    if (kMistake == Mistake::throws && at == 2) throw std::runtime_error("no room for a third");
    if (host.self() != 1) {
      if (at == log_.size()) host.append(log_.emplace_back(message.substr(message.find(' ') + 1)));
      if (kMistake == Mistake::own_order && at == 1) host.applied(2, "SET k0 other");
      return host.send(1, std::to_string(log_.size()));
    }
    has_[from] = at;
    if (kMistake == Mistake::reads_real_clock)
      host.note(std::to_string(std::chrono::steady_clock::now().time_since_epoch().count() % 1000 +
                               std::random_device()() % 1000 + std::rand() % 1000));
    while (done_ < log_.size() && is_on_majority(host)) {
      registers_.apply(host, done_ + 1, log_[done_], waiting_[done_]);
      ++done_;
    }
  }
  std::uint64_t leads() const override { return kMistake == Mistake::all_lead ? 7 : 0; }

 private:
  bool is_on_majority(Host& host) const {
    std::size_t count = 1;
    for (const auto& [node, size] : has_) count += size > done_ ? 1 : 0;
    if (kMistake == Mistake::waits_for_all) return count == host.members();
    return 2 * count > host.members();
  }

  std::vector<std::string> log_;
  std::map<Node, std::size_t> has_;
  std::map<std::size_t, RequestId> waiting_;
  std::size_t done_ = 0;
  Registers registers_;
};

template <Mistake kMistake>
Testing testing() {
  return {[] { return std::make_unique<Primary<kMistake>>(); }};
}

sim::GuestKind kind_of(const Testing& of) { return {of, "./test"}; }

sim::Scenario built_in(const char* name) { return sim::find_scenario(kind_of({}), name); }
sim::Scenario scenario_of(std::string_view text, const char* name) {
  return sim::read_scenario(sim::GuestFormat(), text, name);
}

reports::SweepResult swept(const Testing& of, const char* scenario, int jobs = 2,
                           std::uint64_t seeds = 30) {
  sim::SweepOptions options;
  options.plan.last_seed = seeds - 1;
  options.jobs.count = jobs;
  return sim::sweep(kind_of(of), {built_in(scenario)}, options);
}

sim::Explored explored_with(const Testing& of, const sim::Scenario& scenario) {
  sim::ExploreOptions options;
  options.kinds = sim::fault_kinds_of(kind_of(of));
  return sim::explore(kind_of(of), scenario, 1, options);
}

// The first violation that a sweep finds, in words.
template <Mistake kMistake>
std::string found(const char* scenario = "small") {
  for (const reports::SweptScenario& one : swept(testing<kMistake>(), scenario).scenarios)
    if (one.first)
      return one.first->violations.at(0).check + ": " + one.first->violations[0].sentence;
  return {};
}

bool has(const std::string& text, std::string_view part) {
  INFO(text);
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("guests: a sound replica passes, and the sweep says what it has not looked at") {
  const reports::SweepResult result = swept(testing<Mistake::none>(), "power_cuts");
  CHECK((result.runs == 30 && result.violations == 0));
  REQUIRE(result.not_looked_at.size() == 2);
  CHECK(has(result.not_looked_at[1], "a change of leader"));
  CHECK(has(result.not_looked_at[0], "no replica has a state()"));
  std::ostringstream text;
  reports::write_text(text, result, {.details = true});
  CHECK(has(text.str(), "Not checked in any run:\n  whether all nodes come to the same state"));
}

TEST_CASE("guests: hints that go round in a circle end, even if messages take no time") {
  sim::Scenario scenario = built_in("small");
  scenario.network.delay.us = {0, 0};
  scenario.recover_within_ms = 100;
  const auto run = sim::replay(kind_of(testing<Mistake::passes_on>()), scenario, 1);
  CHECK(run.violations.at(0).check == "eventually_serves");
}

TEST_CASE("guests: a sweep knows the probes that were listed, and the faults that met") {
  Testing subject = testing<Mistake::none>();
  subject.probes = {"a snapshot"};
  const reports::SweepResult result = swept(subject, "union_swarm");
  REQUIRE(result.probes.size() == 1);
  CHECK((result.probes[0].name == "a snapshot" && result.probes[0].count == 0));
  std::uint64_t met = 0;
  for (const reports::FaultPair& pair : result.fault_pairs) met += pair.runs;
  CHECK(met > 0);
}

TEST_CASE("guests: a sweep has one result, whatever the number of processes") {
  const reports::SweepResult one = swept(testing<Mistake::reads_memory>(), "small", 1);
  const reports::SweepResult three = swept(testing<Mistake::reads_memory>(), "small", 3);
  CHECK((one.violations == 1 && one.digest == three.digest && one.runs == three.runs));
}

TEST_CASE("guests: a read of lost memory is found, with the lines that lead to it") {
  const reports::SweepResult result = swept(testing<Mistake::reads_memory>(), "small");
  REQUIRE(result.scenarios[0].first.has_value());
  const reports::ReplayResult& run = *result.scenarios[0].first;
  CHECK(run.violations.at(0).check == "always_linearizable");
  CHECK(has(run.violations[0].last_lines.back(), "GET k0: gets nothing"));
  CHECK(run.repro == "./test replay small --seed " + std::to_string(run.seed) + " --trace");
}

TEST_CASE("guests: what a replica does wrong has a check that names it") {
  CHECK(has(found<Mistake::aborts>(), "always_alive: node-"));
  CHECK(has(found<Mistake::aborts>(), "on_message(\"2 "));
  CHECK(has(found<Mistake::throws>(), "has thrown an exception: no room for a third"));
  CHECK(has(found<Mistake::all_lead>(), "always_one_leader: node-2 leads term 7, but"));
  CHECK(has(found<Mistake::own_order>(), "always_applied_alike: command 2 is "));
  CHECK(has(found<Mistake::knows_no_cas>("power_cuts"), "does not understand CAS k"));
  CHECK(found<Mistake::reads_real_clock>().empty());  // it gets the simulated one, and repeats
}

TEST_CASE("guests: no run sees what an earlier one has left, in a static or in a captured local") {
  Testing subject = testing<Mistake::none>();
  int captured = 0;
  subject.invariant = [&captured](std::span<const Replica* const>) {
    static int turns = 0;
    return std::string(++turns == 3000 || ++captured == 3000 ? "more turns than a run has" : "");
  };
  CHECK(swept(subject, "small", 1, 100).violations == 0);
}

TEST_CASE("guests: a sweep within a test makes runs twice, also later ones") {
  struct Rare final : Replica {
    void start(Host& host, std::span<const Text>) override {
      if (host.members() == 5) host.append(std::to_string(::getpid()));
    }
    void on_message(Host&, Node, Text) override {}
    void on_request(Host& host, const RequestId& id, Text) override { host.answer_ok(id); }
  };
  const sim::Scenario scenario =
      scenario_of(R"({"about": "x", "cluster": {"nodes": {"min": 1, "max": 5}}})", "sizes.json");
  constexpr std::uint64_t kFirst = 742;  // a seed of the sample with five nodes follows soon
  const auto first_broken_seed = [&](int jobs) {
    sim::SweepOptions options;
    options.plan = {kFirst, 10'000};
    options.jobs.count = jobs;
    const auto first =
        sim::sweep(kind_of(Testing::of<Rare>()), {scenario}, options).scenarios[0].first;
    CHECK(first.value().violations.at(0).check == "always_repeats");
    return first.value().seed;
  };
  const std::uint64_t seed = first_broken_seed(1);
  CHECK((seed > kFirst && first_broken_seed(3) == seed));
}

TEST_CASE("guests: a replica that waits for all nodes learns how many were up") {
  const reports::SweepResult result = swept(testing<Mistake::waits_for_all>(), "small", 2, 300);
  REQUIRE(result.violations == 1);
  const reports::Violation& first = result.scenarios[0].first->violations.at(0);
  CHECK(first.check == "eventually_serves");
  CHECK(has(first.sentence, " nodes up: a majority has to be enough"));
}

TEST_CASE("guests: requests that are never answered make a sweep worthless, and it says so") {
  const reports::SweepResult result = swept(testing<Mistake::never_deletes>(), "power_cuts");
  CHECK(result.violations == 0);
  CHECK(has(never_answered(result), "DEL was asked "));
}

TEST_CASE("guests: a failing run shrinks to the faults that matter, and still fails") {
  const Testing subject = testing<Mistake::reads_memory>();
  const sim::Scenario small = built_in("small");
  const std::uint64_t seed = swept(subject, "small").scenarios[0].first->seed;
  const std::optional<sim::Shrunk> shrunk = sim::shrink(kind_of(subject), small, seed);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->scenario.faults.size() == 1);
  CHECK(shrunk->scenario.workload.writes.max <= 2);
  // As a person would save and play it.
  const sim::Scenario read =
      scenario_of(sim::write_scenario(sim::GuestFormat(), shrunk->scenario), "smaller.json");
  CHECK(sim::replay(kind_of(subject), read, read.seed).violations.size() == 1);
  CHECK_FALSE(sim::shrink(kind_of(testing<Mistake::none>()), small, 1).has_value());
}

TEST_CASE("guests: explore finds the one crash that matters, and outlives a replica that aborts") {
  const sim::Scenario quiet = scenario_of(
      R"({"about": "x", "workload": {"writes": 3, "reads_percent": 60, "think_us": 3000}})",
      "quiet.json");
  const sim::Explored explored = explored_with(testing<Mistake::aborts>(), quiet);
  REQUIRE(explored.broken.has_value());
  CHECK(explored.broken->violated.check == "always_alive");
  Testing subject = testing<Mistake::none>();
  subject.invariant = [](std::span<const Replica* const> all) {
    if (all[2] != nullptr && all[0] == nullptr) std::abort();
    return std::string();
  };
  const sim::Explored crashed = explored_with(subject, quiet);
  REQUIRE(crashed.broken.has_value());
  REQUIRE(crashed.broken->scenario.faults.size() == 1);
  CHECK(crashed.broken->scenario.faults[0].node == "node-1");
}

TEST_CASE("guests: what a seed of any swarm has drawn can be written down and read again") {
  const auto subject = testing<Mistake::aborts>();
  const auto& kind = kind_of(subject);
  for (const sim::NamedScenario& swarm : kind.scenarios())
    for (std::uint64_t seed = 0; seed < 8; ++seed) {
      const sim::Scenario drawn = sim::pinned(kind, sim::find_scenario(kind, swarm.name), seed);
      CHECK_NOTHROW(
          sim::read_scenario(kind.format(), sim::write_scenario(kind.format(), drawn), swarm.name));
    }
}

TEST_CASE("guests: the report of a crash has the replica's stack, and not the simulator's") {
  const sim::Scenario quiet = scenario_of(R"({"about": "x"})", "quiet.json");
  const reports::Violation crash =
      sim::replay(kind_of(testing<Mistake::aborts>()), quiet, 1).violations.at(0);
  REQUIRE(!crash.stack.empty());
  CHECK(has(crash.stack.front(), "(anonymous namespace)::"));
  CHECK(std::ranges::none_of(crash.stack, [](auto& frame) { return has(frame, "Runner"); }));
  CHECK(has(crash.last_lines.back(), "prints: last words"));
  CHECK(crash.story_events.back() == crash.event);
  CHECK(has(crash.last_lines.end()[-2], "gets from node-"));
}

TEST_CASE("guests: the picture of a run whose process dies ends with that death") {
  const sim::Scenario quiet = scenario_of(R"({"about": "x"})", "quiet.json");
  const auto kind = kind_of(testing<Mistake::aborts>());
  const reports::Page page = sim::page_of(kind, quiet, sim::replay(kind, quiet, 1));
  std::ostringstream out;
  reports::write_svg(out, reports::diagram_of(page));
  const std::string svg = out.str();
  CHECK(has(svg, "0 SET k0"));
  CHECK(has(svg, "(always_alive)"));
}

TEST_CASE("guests: within a test a sweep is a text, empty when all is well") {
  CHECK(sweep<Primary<Mistake::none>>({.seeds = 5, .scenario = "small"}) == "");
  const std::string broken =
      sweep<Primary<Mistake::reads_memory>>({.seeds = 30, .scenario = "small"});
  CHECK(has(broken, "small, seed "));
  CHECK(has(broken, "QUORATE_REPLAY=small"));
  CHECK(has(sweep<Primary<Mistake::none>>({.scenario = "smal"}), "did you mean \"small\"?"));
  CHECK(has(sweep<Primary<Mistake::none>>({.seeds = 0}), "tests nothing"));
}

TEST_CASE("guests: within a test a sweep has the verdict and the shrunk story of the command") {
  const auto with = [](const char* name, const std::string& value, const Sweep& options) {
    ::setenv(name, value.c_str(), 1);
    std::string text = sweep<Primary<Mistake::reads_memory>>(options);
    ::unsetenv(name);
    return text;
  };
  const std::string broken = with("QUORATE_SEEDS", "30", {.seeds = 0, .scenario = "small"});
  CHECK(has(broken, "(shrunk to "));
  CHECK_FALSE(has(broken, "PROGRAM"));
  std::string run = sim::between(broken, "QUORATE_REPLAY=");
  std::erase(run, '\'');
  const std::string replayed = with("QUORATE_REPLAY", run, {});
  CHECK((has(run, "small@") && has(replayed, "VIOLATED") && replayed.size() < 4000));
  CHECK(with("QUORATE_SEEDS", "many", {}).starts_with("QUORATE_SEEDS: "));

  const sim::TempFolder folder("quorate_guest");
  const std::string only_writes = std::filesystem::path(folder.path()) / "only_writes.json";
  std::ofstream(only_writes) << R"({"about": "No read.", "workload": {"reads_percent": 0}})";
  Testing promising = testing<Mistake::none>();
  promising.promises = {"linearizable"};
  Testing slow = testing<Mistake::reads_memory>();
  slow.election_timeout = std::chrono::milliseconds(300);
  CHECK(has(sweep(slow, {.seeds = 200, .scenario = "union_swarm"}), "3 times as fast"));
  CHECK(has(sweep(promising, {.seeds = 5, .scenario = only_writes}), "UNDECIDED"));
}

TEST_CASE("guest: QUORATE_REPLAY never makes a test pass") {
  const auto with = [](const char* run) {
    ::setenv("QUORATE_REPLAY", run, 1);
    const std::string text = sweep<Primary<Mistake::none>>({.seeds = 1, .scenario = "small"});
    ::unsetenv("QUORATE_REPLAY");
    return text;
  };
  CHECK(with("small:4").starts_with(
      "QUORATE_REPLAY=small:4: one run was made instead of the sweep, and it passed."));
  CHECK(with("").empty());
}

namespace {

// Node 1 counts by itself, one record for each INCR; the wrong one forgets each fifth record.
template <bool kIsRight>
class Counter final : public Replica {
 public:
  void start(Host& host, std::span<const Text> records) override {
    count_ = static_cast<std::int64_t>(records.size());
    host.wake_after(std::chrono::seconds(1));
  }
  void on_message(Host&, Node, Text) override {}
  void on_request(Host& host, const RequestId& id, Text command) override {
    if (host.self() != 1) return host.answer_elsewhere(id, 1);
    if (command == "INCR") {
      if (kIsRight || count_ % 5 != 4) host.append("+");
      ++count_;
    }
    host.answer_count(id, count_);
  }

 private:
  std::int64_t count_ = 0;
};

struct Counting final : Workload {
  std::string ask(const Dice& dice, std::uint32_t, std::uint64_t) const override {
    return dice() % 2 == 0 ? "INCR" : "READ";
  }
  std::string begins() const override { return "0"; }
  bool allows(std::string& state, const std::string& request,
              const std::string* answer) const override {
    if (request == "INCR") state = std::to_string(std::stoi(state) + 1);
    return answer == nullptr || *answer == state;
  }
};

}  // namespace

TEST_CASE("guests: a workload of the user's own is judged by its model") {
  Testing subject{[] { return std::make_unique<Counter<true>>(); }};
  subject.workload = std::make_shared<Counting>();
  CHECK(swept(subject, "power_cuts").violations == 0);
  subject.make = [] { return std::make_unique<Counter<false>>(); };
  const reports::SweepResult result = swept(subject, "power_cuts");
  REQUIRE(result.violations == 1);
  CHECK(result.scenarios[0].first->violations.at(0).check == "always_linearizable");
  CHECK(has(result.scenarios[0].first->violations[0].sentence, "READ"));
}

TEST_CASE("guests: an invariant of the user's sees all replicas, and null for one that is down") {
  Testing subject = testing<Mistake::none>();
  bool was_down = false;
  subject.invariant = [&was_down](std::span<const Replica* const> all) {
    for (const Replica* replica : all) was_down = was_down || replica == nullptr;
    return std::string(was_down ? "a node is down" : "");
  };
  const reports::SweepResult result = swept(subject, "power_cuts");
  REQUIRE(result.violations == 1);
  CHECK(result.scenarios[0].first->violations.at(0).sentence == "a node is down");
}

TEST_CASE("guests: keys that only quorate's own nodes have are refused with the reason") {
  const auto refusal = [](const std::string& json) {
    try {
      scenario_of(json, "mine.json");
    } catch (const sim::ScenarioError& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  CHECK(refusal(R"({"about": "x", "cluster": {"nodes": 3}})").empty());
  CHECK(has(refusal(R"({"about": "x", "cluster": {"snapshot_bytes": 100}})"),
            "mine.json: /cluster/snapshot_bytes"));
  CHECK(refusal(R"({"about": "x", "profile": "replicated_log",
      "cluster": {"heartbeat_ms": 50, "max_waits": {"min": 4096, "max": 4096}}})")
            .empty());
  CHECK(has(refusal(R"({"about": "x", "profile": "ack_quorum"})"), "omit it"));
  CHECK(has(
      refusal(
          R"({"about": "x", "faults": [{"fault": "damage_disk", "at_ms": 1, "node": "node-1"}]})"),
      "/faults/0/fault"));
  const std::string crash = R"({"about": "x", "random_faults": {"crash": {"chance_percent": 1, )";
  CHECK(refusal(crash + R"("after": ["election"]}}})").empty());
  CHECK(has(refusal(crash + R"("after": ["vote"]}}})"), "can't be seen in these nodes"));
}

TEST_CASE("guests: with a clock speed of 10 a replica's second passes in 100 ms") {
  struct Sleeper final : Replica {
    void start(Host& host, std::span<const Text>) override {
      began = host.now();
      host.wake_after(std::chrono::seconds(1));
    }
    void on_timer(Host& host) override {
      host.broken(std::to_string((host.now() - began).count()));
    }
    void on_message(Host&, Node, Text) override {}
    void on_request(Host&, const RequestId&, Text) override {}
    Duration began{};
  };
  Testing subject = Testing::of<Sleeper>();
  subject.clock_speed = 10;
  const sim::Scenario quiet = scenario_of(R"({"about": "x"})", "quiet.json");
  const reports::Violation woken = sim::replay(kind_of(subject), quiet, 1).violations.at(0);
  CHECK(woken.sentence.ends_with(": 1000000"));
  CHECK(woken.at_us == 100'000);
}

TEST_CASE("guests: the story ends with the violation, not with the rest of its turn") {
  struct Talker final : Replica {
    void start(Host& host, std::span<const Text>) override {
      host.note("the cause");
      host.broken("it broke");
      host.note("what follows");
    }
    void on_message(Host&, Node, Text) override {}
    void on_request(Host&, const RequestId&, Text) override {}
  };
  const std::string story = sweep<Talker>({.seeds = 1});
  CHECK(has(story, "the cause"));
  CHECK_FALSE(has(story, "what follows"));
}
