// A scenario's `expect`, with a user's replicas.
#include <doctest/doctest.h>

#include "sim/guest/runs_fixture.h"

namespace guest_expectations_test {
namespace {

using namespace quorate;
using namespace quorate::sim;

struct Unannounced : Single {
  std::uint64_t leads() const override { return 0; }
};

// The partition outlasts the five writes, so checks add requests.
template <class Design>
std::string violation_of(const std::string& expect) {
  Testing testing;
  testing.make = [] { return std::make_unique<Design>(); };
  return first_violation(testing, R"("faults": [{"fault": "partition", "for_ms": 2000,
      "sides": [["node-2"], ["node-3"]]}], "expect": {)" +
                                      expect + '}');
}

}  // namespace

TEST_CASE("expectations of replicas: only the workload's requests count") {
  CHECK(violation_of<Single>(R"("ok": 5, "timeout": 0)").empty());
  CHECK(violation_of<Single>(R"("ok": 4)").ends_with("but it was 5"));
}

TEST_CASE("expectations of replicas: the leader is the node whose leads() says so") {
  CHECK(violation_of<Single>(R"("leader": "node-1")").empty());
  CHECK(violation_of<Single>(R"("leader": "node-2")").starts_with("expect_leader"));
  CHECK(violation_of<Unannounced>(R"("leader": "node-1")").starts_with("expect_leader"));
}

}  // namespace guest_expectations_test
