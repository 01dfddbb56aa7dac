// Compares one run with its scenario's `expect`.
//
// Only the workload counts, and not the requests that checks add. An expectation about something
// that the run has not shown, such as the time of a write when none has succeeded, is not met.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/run/cluster.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

class Expectations final : public ClientListener {
 public:
  // All four arguments must outlive this object.
  Expectations(const NodeKind& kind, const Scenario& scenario, const Cluster& cluster,
               Checker& checker)
      : kind_(kind), scenario_(scenario), cluster_(cluster), checker_(checker) {}

  void began(const Request& request) override;
  void ended(const Request& request, const Answer& answer) override;
  // Reports the first unmet expectation to the checker's verdict. Requires that the run is over.
  // `seed` is the run's seed.
  void check(std::uint64_t seed);
  // Adds the expectations that check() had to skip.
  void add_coverage(Coverage& to) const;

 private:
  // The totals that are affected when a check adds a request.
  struct Totals {
    std::uint64_t last_lsn = 0;
    std::vector<std::uint64_t> probe_counts;
  };
  // A request of the workload.
  struct Ended {
    std::uint32_t number = 0;
    Outcome outcome = Outcome::ok;
    bool is_write = false;
    bool is_given_up = false;  // lost, without a reply
    Time at;
    Duration took;
    Duration handshake;  // a part of `took`
  };

  Totals totals_so_far() const;
  template <class Predicate>
  const Ended* culprit_of(const Range& wanted, Predicate counts) const;
  void check_totals();
  void check_write_times();
  void check_leader();
  void check_digest(const std::string& wanted);
  void violate(const char* name, std::string sentence, const Ended* culprit = nullptr);

  const NodeKind& kind_;
  const Scenario& scenario_;
  const Cluster& cluster_;
  Checker& checker_;
  std::optional<Totals> before_added_requests_;
  std::vector<Ended> ended_;
  bool has_skipped_digest_ = false;
};

}  // namespace quorate::sim
