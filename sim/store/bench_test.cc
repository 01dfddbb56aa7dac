#include "sim/store/bench.h"

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("bench: every figure, is there and can be true") {
  const reports::BenchResult result = sim::bench({1, 2'000, 200});
  CHECK((result.us_per_committed_write > 0 && result.floor_us_per_committed_write > 0));
  CHECK(result.ratio_to_floor ==
        doctest::Approx(result.us_per_committed_write / result.floor_us_per_committed_write));
  CHECK((result.happenings_per_committed_write > 5 && result.happenings_per_committed_write < 30));
  CHECK(
      (result.allocations_per_committed_write >= 0 && result.allocations_per_committed_write < 3));
  CHECK((result.seeds_per_second_per_core > 0 && result.faults_per_seed > 1));
  CHECK((result.snapshot_us > 0 && result.crc_ns_per_record > 0 && result.record_bytes == 128));
  CHECK(result.replica_floor_us_per_committed_write > 0);
  CHECK(result.replica_us_per_committed_write > 0);
  CHECK((result.writes == 2'000 && result.seeds == 200));
}
