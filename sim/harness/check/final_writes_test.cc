// Which nodes must take a write after the faults, and which may refuse.
#include "sim/harness/check/final_writes.h"

#include <doctest/doctest.h>

#include "sim/harness/workload/registers.h"
#include "sim/harness/world/quiet_world.h"

namespace quorate::sim::final_writes_test {

// Three nodes with a failover of 100 ms, which have a second to recover.
class Trial : SilentNodes {
 public:
  Trial() {
    world_.reset({}, servers, 1);
    evidence_.begin(world_, kWithElections, registers_);
    writes_.attach(kAbout, evidence_, verdict_);
  }

  // These nodes confirm a write, one after the other.
  Trial& write(std::initializer_list<std::uint32_t> nodes, std::int64_t apart_ms = 1) {
    for (const std::uint32_t node : nodes) {
      wait_until(world_.now() + milliseconds(apart_ms));
      writes_.on(event::RequestEnded{write_at(NodeId(node)), {}});
    }
    return *this;
  }
  Trial& fault() {
    wait_until(world_.now() + milliseconds(1));
    evidence_.faults_from = world_.now();
    return *this;
  }
  Trial& excuse(std::uint32_t node) {
    healthy_ &= ~bit(NodeId(node));
    return *this;
  }

  // Ends the run, and returns the name of the stuck node, if any. For each node, `early` has the
  // node that confirms a write sent there, or '-' for a refusal. `late` applies from 900 ms on.
  std::string stuck(std::string_view early, std::string_view late = {}) {
    const Time over_at = world_.now();
    const Duration within = milliseconds(1000);
    evidence_.must_succeed_from = over_at + within;
    while (verdict_.sound()) {
      const event::Settling settling{0, true, true, over_at, over_at, within};
      writes_.on(settling);
      if (settling.next == event::Settling::Next::end) return {};
      wait_until(std::max(settling.not_before, world_.now() + milliseconds(1)));
      const bool is_late = !late.empty() && world_.now() >= over_at + milliseconds(900);
      const char by = (is_late ? late : early)[settling.node.value() - 1];
      Request probe = write_at(settling.node);
      probe.is_probe = true;
      const Answer confirmed{.by = NodeId(static_cast<std::uint32_t>(by - '0'))};
      writes_.on(event::RequestEnded{probe, by == '-' ? Answer{Outcome::error} : confirmed});
    }
    const std::string& sentence = verdict_.violated()->sentence;
    return sentence.substr(0, sentence.find(' '));
  }

 private:
  static constexpr About kAbout{"", "", kAnyLeader, ""};

  Request write_at(NodeId node) const {
    return {.op = OperationKind::set, .pinned = node, .began_at = world_.now(), .node = node};
  }
  void wait_until(Time at) {
    world_.set_alarm(at, 0);
    world_.step(observer_);
  }

  World world_;
  Observer observer_;
  workload::Registers registers_;
  Evidence evidence_;
  Verdict verdict_;
  NodeSet healthy_ = bit(NodeId(1)) | bit(NodeId(2)) | bit(NodeId(3));
  FinalWrites writes_{{.healthy_nodes = [this] { return healthy_; },
                       .every_node_serves = true,
                       .failover = milliseconds(100)}};
};

TEST_CASE("final writes: a node that took turns with another must take a write in time") {
  CHECK(Trial().write({1, 2, 1}).fault().stuck("1--") == "node-2");
  CHECK(Trial().write({1, 2, 1}).fault().stuck("1--", "12-").empty());
}

TEST_CASE("final writes: so must a node that has taken any, while two others do") {
  CHECK(Trial().fault().write({3}).stuck("12-") == "node-3");
  CHECK(Trial().fault().write({1}).stuck("12-").empty());
}

TEST_CASE("final writes: a former leader may refuse") {
  CHECK(Trial().write({1, 2}).fault().stuck("-2-").empty());
  CHECK(Trial().write({1, 2, 1}, 100).fault().stuck("1--").empty());
  CHECK(Trial().fault().write({1, 2, 1}).stuck("1--").empty());
  CHECK(Trial().write({3}).fault().stuck("12-", "-2-").empty());
  CHECK(Trial().write({1}).fault().excuse(2).stuck("-2-").empty());
}

TEST_CASE("final writes: a redirect is a success, but does not show that followers take writes") {
  CHECK(Trial().write({1, 2, 1}).fault().stuck("111").empty());
  CHECK(Trial().write({3}).fault().stuck("11-").empty());
}

TEST_CASE("final writes: a node with an excuse is not asked") {
  CHECK(Trial().write({1, 3, 1}).fault().excuse(3).stuck("12-").empty());
}

}  // namespace quorate::sim::final_writes_test
