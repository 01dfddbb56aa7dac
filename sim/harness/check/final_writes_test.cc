// Which nodes must take a write after the faults, and which may refuse. Each case first lets a
// NodeSurvey try the cluster, as a sweep does.
#include "sim/harness/check/final_writes.h"

#include <doctest/doctest.h>

#include "sim/harness/check/node_survey.h"
#include "sim/harness/workload/registers.h"
#include "sim/harness/world/quiet_world.h"

namespace quorate::sim::final_writes_test {

// Returns what each node does with a write of that key, at that time: the digit of the node that
// confirms it, '-' for a refusal, or '?' for no answer.
using Nodes = std::function<std::string(int key, std::int64_t ms)>;

Nodes always(const std::string& answers) {
  return [=](int, std::int64_t) { return answers; };
}
Nodes changing(std::int64_t at_ms, const std::string& early, const std::string& late) {
  return [=](int, std::int64_t ms) { return ms < at_ms ? early : late; };
}
Nodes by_key(const std::string& even, const std::string& odd) {
  return [=](int key, std::int64_t) { return key % 2 == 0 ? even : odd; };
}

// One run of nodes with a failover of 100 ms, which have a second to recover.
class Run : SilentNodes {
 public:
  template <class Kind>
  Run(Kind& check, const Nodes& nodes, bool had_faults, int spare_key = 1) {
    world_.reset({}, servers, 1);
    evidence_.begin(world_, kWithElections, registers_);
    evidence_.must_succeed_from = Time() + kWithin;
    check.attach(kAbout, evidence_, verdict);
    while (verdict.sound()) {
      const event::Settling settling{0, had_faults, true, Time(), Time(), kWithin};
      check.on(settling);
      if (settling.next == event::Settling::Next::end) return;
      wait_until(std::max(settling.not_before, world_.now() + milliseconds(1)));
      const int key =
          settling.key.empty() ? spare_key : std::stoi(std::string(settling.key.substr(1)));
      Request probe = write_at(settling.node, key, world_.now());
      probe.is_probe = true;
      const char by = nodes(key, world_.now().us() / 1000).at(settling.node.value() - 1);
      if (by == '?') wait_until(world_.now() + milliseconds(100));
      const Answer answer = by == '-' ? Answer{Outcome::error}
                            : by == '?'
                                ? Answer{Outcome::lost}
                                : Answer{.by = NodeId(static_cast<std::uint32_t>(by - '0'))};
      check.on(event::RequestEnded{probe, answer});
      ++writes;
    }
  }

  static Request write_at(NodeId node, int key, Time at) {
    return {.op = OperationKind::set,
            .key = 'k' + std::to_string(key),
            .pinned = node,
            .began_at = at,
            .node = node};
  }

  Verdict verdict;
  int writes = 0;

 private:
  static constexpr About kAbout{"", "", kAnyLeader, ""};
  static constexpr Duration kWithin = milliseconds(1000);

  void wait_until(Time at) {
    world_.set_alarm(at, 0);
    world_.step(observer_);
  }

  World world_;
  Observer observer_;
  workload::Registers registers_;
  Evidence evidence_;
};

struct Sweep {
  Nodes calm;
  bool has_registers = true;
  bool every_node_serves = false;
  NodeSet excused = 0;
  std::vector<std::pair<std::uint32_t, int>> written = {};  // before the faults: node and key
  int spare_key = 1;

  NodeSurvey survey(std::int64_t most_writes = 3000) const {
    return NodeSurvey({.nodes = nodes_of(calm),
                       .has_registers = has_registers,
                       .most_writes = most_writes,
                       .failover = milliseconds(100)});
  }
  static NodeSet nodes_of(const Nodes& nodes) {
    return first_nodes(static_cast<std::uint32_t>(nodes(0, 0).size()));
  }

  // Returns the name of the node that is a violation, "undecided", or nothing.
  std::string after(const Nodes& later) const {
    NodeSurvey trial = survey();
    const Run without_faults(trial, calm, /*had_faults=*/false);
    FinalWrites check({.healthy_nodes = [&] { return nodes_of(later) & ~excused; },
                       .serving = trial.result().value(),
                       .every_node_serves = every_node_serves,
                       .has_registers = has_registers,
                       .failover = milliseconds(100)});
    for (const auto& [node, key] : written)
      check.on(event::RequestEnded{Run::write_at(NodeId(node), key, Time(-1)), {}});
    const Run run(check, later, /*had_faults=*/true, spare_key);
    if (const auto& violated = run.verdict.violated())
      return violated->sentence.substr(0, violated->sentence.find(' '));
    reports::Observations warnings;
    check.add_to(warnings);
    return warnings.empty() ? "" : "undecided";
  }
  std::string after(const std::string& answers) const { return after(always(answers)); }
};

TEST_CASE("final writes: each node that serves without faults must do so again in time") {
  const Sweep sweep{always("123")};
  CHECK(sweep.after("123").empty());
  CHECK(sweep.after("12-") == "node-3");
  CHECK(sweep.after("1??") == "node-2");
  CHECK(sweep.after(changing(900, "1--", "123")).empty());
  CHECK(Sweep{always("12345")}.after("123-?") == "node-4");
}

TEST_CASE("final writes: a node that is slow to join serves, and a witness need not") {
  CHECK(Sweep{changing(300, "12-", "123")}.after("12-") == "node-3");
  for (const char* const calm : {"12-", "12?"}) {
    CHECK(Sweep{always(calm)}.after("12-").empty());
    CHECK(Sweep{always(calm)}.after("1--") == "node-2");
  }
}

TEST_CASE("final writes: a former leader may refuse, also if the trial has seen several") {
  CHECK(Sweep{always("1--")}.after("-2-").empty());
  CHECK(Sweep{.calm = always("1?"), .every_node_serves = true}.after("?2").empty());
  for (std::int64_t ms = 1; ms < 500; ++ms)
    CHECK(Sweep{changing(ms, "1--", "-2-")}.after("--3").empty());
}

TEST_CASE("final writes: a redirect is a success, but does not show that followers take writes") {
  CHECK(Sweep{always("123")}.after("111").empty());
  CHECK(Sweep{always("111")}.after("-2-").empty());
}

TEST_CASE("final writes: a shard is asked for its own key, and may have lost it") {
  Sweep shards{.calm = by_key("1--", "-2-"), .written = {{1, 0}, {2, 1}}};
  CHECK(shards.after(shards.calm).empty());
  CHECK(shards.after("1--").empty());
  CHECK(shards.after("1??") == "undecided");
  CHECK(shards.after(by_key("1??", "???")) == "undecided");
  shards.every_node_serves = true;
  CHECK(shards.after("1--") == "node-2");
}

TEST_CASE("final writes: two nodes of one shard both serve it") {
  const Sweep shards{.calm = by_key("12--", "--34"), .written = {{2, 0}, {3, 1}}};
  CHECK(shards.after(shards.calm).empty());
  CHECK(shards.after(by_key("1?--", "--34")) == "node-2");
  CHECK(shards.after("--34").empty());
}

TEST_CASE("final writes: a node that has taken all keys of the trial may still be a shard") {
  const Nodes ranges = [](int key, std::int64_t) { return key < 16 ? "123-" : "1-34"; };
  CHECK(Sweep{.calm = ranges, .spare_key = 18}.after(ranges).empty());
}

TEST_CASE("final writes: a node is stuck if two other replicas take its key") {
  const auto replicas = [](char second) -> Nodes {
    return [=](int key, std::int64_t) {
      std::string answers = "-----";
      for (int nth = key; nth < key + 3; ++nth) answers[nth % 5] = static_cast<char>('1' + nth % 5);
      if (second != '2') answers[1] = second;
      return answers;
    };
  };
  const Sweep sweep{.calm = replicas('2'), .written = {{2, 0}}};
  CHECK(sweep.after(sweep.calm).empty());
  CHECK(sweep.after(replicas('?')) == "node-2");
}

TEST_CASE("final writes: a router does not make the leader of a shard stuck") {
  for (const auto& [later, result] : {std::pair{"12-", ""}, {"12?", "undecided"}}) {
    CHECK(Sweep{always("1-3")}.after(later) == result);
    CHECK(Sweep{.calm = by_key("12-", "1-3"), .written = {{3, 1}}}.after(later) == result);
  }
  CHECK(Sweep{.calm = always("1-3"), .excused = bit(NodeId(2))}.after("12-") == "undecided");
}

TEST_CASE("final writes: without keys a stuck node may be a shard") {
  CHECK(Sweep{.calm = always("123"), .has_registers = false}.after("1--") == "undecided");
}

TEST_CASE("final writes: a new member must serve once it has") {
  CHECK(Sweep{always("123")}.after("123?").empty());
  CHECK(Sweep{.calm = always("123"), .written = {{4, 0}}}.after("123?") == "node-4");
  CHECK(Sweep{.calm = always("123"), .written = {{4, 0}}}.after("123-") == "undecided");
}

TEST_CASE("final writes: a node with an excuse is not asked") {
  CHECK(Sweep{.calm = always("123"), .excused = bit(NodeId(3))}.after("12-").empty());
}

TEST_CASE("final writes: the survey keeps to max_writes, and seldom waits for a silent node") {
  NodeSurvey limited = Sweep{always("123")}.survey(20);
  CHECK(Run(limited, always("123"), false).writes < 20);
  CHECK(limited.result().value().have_twin == first_nodes(3));
  NodeSurvey waiting = Sweep{always("???")}.survey();
  CHECK(Run(waiting, always("???"), false).writes == 9);
}

}  // namespace quorate::sim::final_writes_test
