// What a replica meets beside messages: clocks, slow calls, failing disks, awkward clients.
#include <doctest/doctest.h>
#include <quorate/memory.h>
#include <quorate/words.h>

#include <map>
#include <set>

#include "sim/guest/runs_fixture.h"

namespace surroundings_test {
namespace {

using namespace quorate;
using namespace quorate::sim;
using namespace std::chrono_literals;

// Calls `tick` every millisecond.
Testing ticking(const std::function<void(Host&)>& tick) {
  struct Ticking final : Single {
    explicit Ticking(std::function<void(Host&)> given) : tick(std::move(given)) {}
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      on_timer(host);
    }
    void on_timer(Host& host) override {
      tick(host);
      host.wake_after(1ms);
    }
    std::function<void(Host&)> tick;
  };
  return {.make = [tick] { return std::make_unique<Ticking>(tick); }};
}

// Node n leads from n timeouts after its start on, or when it has not heard a leader for that long.
struct Heir final : Single {
  explicit Heir(Duration given) : timeout(given) {}
  void start(Host& host, std::span<const Text> /*records*/) override {
    self = host.self();
    host.wake_after(timeout * (9 + self) / 10);
  }
  void on_timer(Host& host) override {
    is_leader = true;
    host.send_others("alive");
    host.wake_after(timeout / 10);
  }
  void on_message(Host& host, Node /*from*/, Text /*message*/) override {
    host.wake_after(timeout * (9 + self) / 10);
  }
  std::uint64_t leads() const override { return is_leader ? self : 0; }

  Duration timeout;
  bool is_leader = false;
};

}  // namespace

TEST_CASE("surroundings: a wall clock steps, and the monotonic one does not") {
  std::vector<Host::Duration> gaps;
  const Testing testing = ticking([&gaps](Host& host) {
    const Host::Duration gap = host.wall_clock() - host.now();
    if (gaps.empty() || gaps.back() != gap) gaps.push_back(gap);
  });
  CHECK(first_violation(testing, R"("cluster": {"nodes": 1}, "faults": [
    {"fault": "clock_step", "at_ms": 2, "node": "node-1", "by_us": 5000},
    {"fault": "clock_step", "at_ms": 4, "node": "node-1", "by_us": 7000, "back": true},
    {"fault": "pause", "at_ms": 8, "node": "node-1", "for_ms": 1}])") == "");
  REQUIRE(gaps.size() == 3);
  CHECK((gaps[1] - gaps[0] == 5ms && gaps[2] - gaps[1] == -7ms));
}

TEST_CASE("surroundings: without skew all nodes start with the same clock") {
  std::map<Host::Node, Host::Duration> first;
  const Testing testing = ticking([&first](Host& host) { first.emplace(host.self(), host.now()); });
  CHECK(first_violation(testing, R"("clock": {"skew_us": 0})") == "");
  CHECK((first[1] == first[2] && first[2] == first[3]));
}

TEST_CASE("surroundings: the timers of a slow node fire late, but within the limit") {
  Host::Duration last{}, longest{};
  const Testing testing = ticking([&](Host& host) {
    if (last.count() > 0) longest = std::max(longest, host.now() - last);
    last = host.now();
  });
  CHECK(first_violation(testing, R"("cluster": {"nodes": 1}, "workload": {"writes": 0}, "faults": [
    {"fault": "slow_node", "at_ms": 0, "node": "node-1", "for_ms": 300, "by_us": 20000}])") == "");
  CHECK((longest > 10ms && longest <= 20ms));
}

TEST_CASE("surroundings: each seed draws which of the names of sometimes() are on") {
  std::set<std::string> on;
  const Testing testing = ticking([&on](Host& host) {
    for (const char* name : {"a", "b"})
      if (host.sometimes(name)) on.insert(name);
  });
  const GuestKind kind(testing, "test");
  const std::string keys = R"("cluster": {"nodes": 1}, "workload": {"think_us": 100000})";
  const Scenario scenario = scenario_with(kind, keys);
  std::set<std::set<std::string>> seen;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Runner(kind).run(scenario, seed);
    seen.insert(std::exchange(on, {}));
  }
  CHECK(seen.size() == 4);
  CHECK(first_violation(testing, keys + R"(, "sometimes_percent": 0)", 5) == "");
  CHECK(on.empty());
}

TEST_CASE("surroundings: a scenario with a time scale is fitted to the nodes' timeout") {
  const auto fitted = [](std::chrono::milliseconds timeout, std::chrono::milliseconds declared) {
    const Testing testing{.make = [timeout] { return std::make_unique<Heir>(timeout); },
                          .election_timeout = declared};
    const GuestKind kind(testing, "test");
    Scenario scenario = scenario_with(kind, R"("time_scale_ms": 150, "workload": {"writes": 0},
        "faults": [{"fault": "cut", "at_ms": 250, "node": "node-1"}])");
    kind.fit(scenario);
    Runner runner(kind);
    for (runner.begin(scenario, 1); runner.world().who_leads().is_none();)
      REQUIRE(runner.advance());
    return std::pair(scenario.node_time_scale_ms, runner.world().now().us() / 10'000 * 10);
  };
  using Result = std::pair<std::int64_t, std::int64_t>;  // its scale, and the first election
  CHECK(fitted(120ms, 0ms) == Result(150, 120));
  CHECK(fitted(2000ms, 0ms) == Result(2000, 150));
  CHECK(fitted(30ms, 0ms) == Result(30, 160));
  CHECK(fitted(2000ms, 3000ms) == Result(3000, 100));
}

TEST_CASE("surroundings: clients with sessions repeat a write, which must take effect once") {
  struct Forgetful final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      Single::on_request(host, id, split_once(command).command);
    }
  };
  const std::string keys = R"("cluster": {"nodes": 1, "write_timeout_ms": 5},
    "disk": {"sync": {"min": 100, "max": 4000}},
    "workload": {"clients": 3, "writes": 30, "reads_percent": 30, "cas_percent": 50, "pipeline": 3,
                 "stays_percent": 50, "hang_up_percent": 2})";
  Testing sound = Testing::of<Single>(), forgetful = Testing::of<Forgetful>();
  CHECK(first_violation(forgetful, keys, 10) == "");
  sound.has_sessions = forgetful.has_sessions = true;
  CHECK(first_violation(sound, keys, 10) == "");
  CHECK(first_violation(forgetful, keys, 10).starts_with("always_linearizable"));
}

TEST_CASE("surroundings: a session's write must get an answer, which may be that nobody knows") {
  static bool is_silent;
  struct Stuck final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      if (split_once(command).serial != 2) return Single::on_request(host, id, command);
      if (!is_silent) host.answer_unknown(id);
    }
  };
  Testing stuck = Testing::of<Stuck>();
  stuck.has_sessions = true;
  const std::string keys = R"("cluster": {"nodes": 1}, "workload": {"writes": 5})";
  is_silent = true;
  CHECK(first_violation(stuck, keys).starts_with("eventually_serves"));
  is_silent = false;
  CHECK(first_violation(stuck, keys) == "");
}

TEST_CASE("surroundings: a client that gives up shows that a refused write has happened") {
  // It carries out each first try of a write, but says after 5 ms that it has not.
  struct Denies final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      const std::uint64_t serial = split_once(command).serial;
      if (serial == 0 || std::exchange(last, serial) == serial)
        return Single::on_request(host, id, command);
      registers.apply(command);
      held = id;
      host.wake_after(5ms);
    }
    void on_timer(Host& host) override { host.answer_elsewhere(held); }
    std::uint64_t last = 0;
    RequestId held;
  };
  Testing denies = Testing::of<Denies>();
  denies.has_sessions = true;
  const std::string keys = R"("cluster": {"nodes": 1},
      "workload": {"writes": 10, "reads_percent": 50, "gives_up_percent": )";
  CHECK(first_violation(denies, keys + "0}") == "");
  CHECK(first_violation(denies, keys + "100}").starts_with("always_linearizable"));
}

TEST_CASE("surroundings: a node that has lost its state differs, but a witness does not") {
  static bool is_witness;
  struct Forgets final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      Single::on_request(host, id, command);
      if (self == 1) host.send(2, command);
    }
    void on_message(Host& host, Node /*from*/, Text command) override {
      if (!is_witness) host.applied(++done, command);
    }
    std::string state() const override { return registers.save(); }
    std::uint64_t done = 0;
  };
  const std::string keys = R"("cluster": {"nodes": 2}, "workload": {"writes": 5})";
  is_witness = true;
  CHECK(first_violation(Testing::of<Forgets>(), keys) == "");
  is_witness = false;
  CHECK(first_violation(Testing::of<Forgets>(), keys)
            .find("node-2 has the state (empty), and node-1 k0 ") != std::string::npos);

  const GuestKind kind(Testing::of<Forgets>(), "test");
  const Scenario listed = scenario_with(kind, R"("cluster": {"nodes": 2},
      "workload": {"operations": [{"at_ms": 0, "op": "set", "key": "k", "value": "v"}]})");
  CHECK(std::ranges::count(
            Runner(kind).run(listed, 0).coverage.not_looked_at,
            "whether all nodes come to the same state: that takes drawn writes, and a majority") ==
        1);
}

TEST_CASE("surroundings: a claim to lead is forgotten if it was not synced, whatever is left") {
  // Node 1 leads until its first crash, which comes before its sync. Node 2 leads from 20 ms on.
  static bool has_led;
  struct Claims final : Single {
    void start(Host& host, std::span<const Text> /*records*/) override {
      self = host.self();
      is_leader = self == 1 && !std::exchange(has_led, true);
      if (is_leader) host.append("term 1");
      if (self == 2) host.wake_after(20ms);
    }
    void on_timer(Host& /*host*/) override { is_leader = true; }
    std::uint64_t leads() const override { return is_leader ? 1 : 0; }
    bool is_leader = false;
  };
  const auto with_crash_at = [](const std::string& ms) {
    has_led = false;
    return first_violation(Testing::of<Claims>(), R"("disk": {"sync": 5000}, "faults": [
        {"fault": "cut", "node": "node-1", "at_ms": 30},
        {"fault": "crash", "node": "node-1", "survives_percent": 100, "restart_after_ms": 1,
         "at_ms": )" + ms + "}]");
  };
  CHECK(with_crash_at("2") == "");
  CHECK(with_crash_at("9").starts_with("always_one_leader"));
}

TEST_CASE("surroundings: clients that stay leave a node that sends them elsewhere") {
  CHECK(first_violation(Testing::of<Single>(), R"("recover_within_ms": 100,
    "workload": {"clients": 4, "writes": 20, "stays_percent": 100})",
                        5) == "");
}

TEST_CASE("surroundings: listed operations reach the node that they name") {
  CHECK(first_violation(Testing::of<Single>(), R"("expect": {"ok": 2, "error": 1},
    "workload": {"operations": [{"key": "k", "value": "1"},
                                {"op": "get", "key": "k", "node": "node-2"},
                                {"op": "cas", "key": "k", "from": "1", "value": "2"}]})") == "");
}

TEST_CASE("surroundings: a replica that goes on after a disk error must forget what is lost") {
  struct Careful : Single {
    void start(Host& host, std::span<const Text> records) override {
      Single::start(host, records);
      saved = {registers.save()};
    }
    void on_request(Host& host, const RequestId& id, Text command) override {
      Single::on_request(host, id, command);
      saved.push_back(registers.save());
    }
    bool on_disk_error(Host& /*host*/, std::uint64_t appends) override {
      saved.resize(appends + 1);
      registers.load(saved.back());
      return true;
    }
    std::vector<std::string> saved;  // after each append
  };
  struct Careless final : Single {
    bool on_disk_error(Host& /*host*/, std::uint64_t /*appends*/) override { return true; }
  };
  for (const std::string fault : {"fail_sync", "fail_write"}) {
    const std::string keys = R"("cluster": {"nodes": 1},
      "workload": {"clients": 2, "keys": 3, "writes": 6, "reads_percent": 90, "think_us": 100},
      "random_faults": {"window_ms": 30, "crash": {"chance_percent": 100, "for_ms": 1}, ")" +
                             fault + R"(": {"chance_percent": 100, "count": 10}})";
    CHECK(first_violation(Testing::of<Careful>(), keys, 40) == "");
    CHECK(first_violation(Testing::of<Careless>(), keys, 40).starts_with("always_linearizable"));
  }
}

TEST_CASE("surroundings: damage is a gap in the log, and only for replicas that have asked") {
  struct Skipping final : Single {
    bool start_damaged(Host& host, std::span<const std::optional<Text>> records) override {
      host.broken(std::to_string(std::count(records.begin(), records.end(), std::nullopt)) +
                  " of " + std::to_string(records.size()));
      return true;
    }
  };
  const std::string listed = R"("faults": [{"fault": "damage_disk", "node": "node-1", "at_ms": 90},
    {"fault": "crash", "node": "node-1", "at_ms": 90, "restart_after_ms": 1}])";
  Testing testing = Testing::of<Skipping>();
  CHECK_THROWS_WITH(first_violation(testing, listed), doctest::Contains("survives_damage"));
  CHECK(first_violation(testing, R"("random_faults": {"window_ms": 50,
    "damage_disk": {"chance_percent": 100, "count": 3, "for_ms": 1}})",
                        10) == "");
  testing.survives_damage = true;
  CHECK(first_violation(testing, listed) == "always_invariant: node-1: 1 of 5");
  CHECK(first_violation(testing, listed + R"(, "cluster": {"nodes": 2})") == "");
}

TEST_CASE("surroundings: memory that is left after an orderly exit is a leak") {
  struct Leaking final : Single {
    void on_request(Host& host, const RequestId& id, Text command) override {
      memory.use();
      void* const copy = Memory::allocate(7);
      if (!command.starts_with("GET")) Memory::free(copy);
      Single::on_request(host, id, command);
    }
    void on_orderly_exit(Host& host) override { memory.expect_empty(host); }
    Memory memory;
  };
  const Testing testing = Testing::of<Leaking>();
  CHECK(first_violation(testing, R"("cluster": {"nodes": 1})") == "");
  CHECK(first_violation(testing, R"("cluster": {"nodes": 1},
    "workload": {"writes": 2, "reads_percent": 100})") ==
        "always_invariant: node-1: a leak of 14 bytes in 2 blocks; the oldest has 7 bytes and was "
        "allocated in on_request");
}

TEST_CASE("surroundings: a size from a damaged record gets no memory, as from malloc") {
  const volatile std::size_t size = SIZE_MAX;  // or the compiler would refuse it
  CHECK(Memory::allocate(size) == nullptr);
  CHECK(Memory::allocate_zeroed(2, size) == nullptr);
  CHECK(Memory::reallocate(nullptr, size) == nullptr);
}

}  // namespace surroundings_test
