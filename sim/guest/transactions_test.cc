// The workload `transactions` on replicas: each planted bug is found and named.
#include <doctest/doctest.h>

#include "sim/guest/transactions_fixture.h"

namespace quorate::list_store {
namespace {

std::string report_on(std::string_view mistake, const std::string& promise,
                      std::uint64_t seeds = 60) {
  Testing planted = testing();
  const auto found = std::ranges::find(planted.mistakes, mistake, &Testing::Mistake::name);
  REQUIRE(found != planted.mistakes.end());
  found->switch_on(planted);
  planted.promises = {promise, "keeps_writes"};
  return sweep(planted, {.seeds = seeds, .jobs = 2});
}

TEST_CASE("transactions: a sound store passes") {
  CHECK(sweep(testing(), {.seeds = 60, .jobs = 2}) == "");
}

TEST_CASE("transactions: each planted bug breaks the weakest promise that it should, by name") {
  const struct {
    const char *mistake, *promise;
    std::vector<std::string> anomalies;  // any of them
  } expectations[] = {
      {"reads_on_followers", "strict_serializable", {"stale read"}},
      {"skips_validation", "serializable", {"write skew"}},
      {"trusts_late_locks", "snapshot_isolation", {"lost update"}},
      {"has_no_snapshots", "snapshot_isolation", {"read skew", "non-repeatable read"}},
      {"reads_uncommitted", "read_committed", {"(G1", "incompatible orders"}},
      {"hides_own_appends", "read_committed", {"unseen own write"}},
      {"replays_twice", "read_committed", {"duplicate append"}},
      {"logs_lazily", "read_committed", {"lost write", "incompatible orders"}},
  };
  for (const auto& [mistake, promise, anomalies] : expectations) {
    const std::string report = report_on(mistake, promise, 300);
    INFO(report);
    const auto is_named = [&](const std::string& name) { return report.find(name) != report.npos; };
    CHECK(std::ranges::any_of(anomalies, is_named));
  }
}

TEST_CASE("transactions: a bug is no violation of a promise that allows it") {
  CHECK(report_on("reads_on_followers", "serializable") == "");
  CHECK(report_on("skips_validation", "snapshot_isolation") == "");
  CHECK(report_on("trusts_late_locks", "read_committed") == "");
  CHECK(report_on("has_no_snapshots", "read_committed") == "");
}

}  // namespace
}  // namespace quorate::list_store
