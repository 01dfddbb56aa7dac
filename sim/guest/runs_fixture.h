// Helpers for tests that run small replicas in the test's process, and inspect what they saw.
#pragma once

#include <quorate/registers.h>
#include <quorate/test.h>

#include <functional>
#include <string>
#include <vector>

#include "sim/guest/guest_kind.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/scenario/scenario_json.h"

namespace quorate::sim {

// Node 1 keeps the registers in its log, and the other nodes send clients there.
struct Single : Replica {
  void start(Host& host, std::span<const Text> records) override {
    self = host.self();
    for (const Text record : records) registers.apply(record);
  }
  void on_message(Host& /*host*/, Node /*from*/, Text /*message*/) override {}
  void on_request(Host& host, const RequestId& id, Text command) override {
    if (self != 1) return host.answer_elsewhere(id, 1);
    host.append(command);
    registers.apply(command).send(host, id);
  }
  std::uint64_t leads() const override { return self == 1 ? 1 : 0; }

  Node self = 0;
  Registers registers;
};

// Parses a scenario. `keys` is its JSON text, without the outer braces and the key `about`.
inline Scenario scenario_with(const NodeKind& kind, const std::string& keys) {
  return read_scenario(kind.format(), R"({"about": "A test.", )" + keys + "}", "test.json");
}

// The first violation in the runs of the seeds 0 to `seeds` - 1, as "check: sentence"; or "".
inline std::string first_violation(const Testing& testing, const std::string& keys,
                                   std::uint64_t seeds = 1) {
  const GuestKind kind(testing, "test");
  const Scenario scenario = scenario_with(kind, keys);
  Runner runner(kind);
  for (std::uint64_t seed = 0; seed < seeds; ++seed)
    if (const RunResult run = runner.run(scenario, seed); run.violated())
      return run.violated()->check + ": " + run.violated()->sentence;
  return {};
}

}  // namespace quorate::sim
