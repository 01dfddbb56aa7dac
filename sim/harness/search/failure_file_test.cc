#include "sim/harness/search/failure_file.h"

#include <doctest/doctest.h>

#include "sim/harness/search/scenario_source.h"

namespace quorate::sim::failure_file_test {

namespace {

// Whether a program's failure that this release has kept is replayed with segments.
bool has_segments(const std::string& version) {
  FailureFile file;
  file.version = version;
  file.build_ids = {"server 1f"};
  return with_hardware_of(file, Scenario()).network.segment_bytes > 0;
}

}  // namespace

TEST_CASE("failure file: a run stays on the network of its release") {
  for (const std::string version : {"", "0.2.0", "0.5.0"})
    CHECK_MESSAGE(!has_segments(version), version);
  for (const std::string version : {"0.6.0", "0.6.1", "0.10.0", "1.0.0"})
    CHECK_MESSAGE(has_segments(version), version);
}

TEST_CASE("failure file: a run stays on the machines of its release") {
  FailureFile file;
  file.build_ids = {"server 1f"};
  file.version = "0.6.0";
  const Scenario old = with_hardware_of(file, Scenario());
  CHECK(old.cluster.warm_up == 0);
  CHECK_FALSE(old.cluster.has_distinct_pids);
  CHECK(old.network.unreachable_percent == 0);
  file.version = "0.7.0";
  CHECK((with_hardware_of(file, Scenario()) == Scenario()));
}

}  // namespace quorate::sim::failure_file_test
