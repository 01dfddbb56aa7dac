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
  // Tells the checker's verdict the first expectation that is not met. Requires that the run, which
  // had this seed, is over.
  void check(std::uint64_t seed);
  // Adds the warning of check(), and what it could not compare.
  void add_coverage(Coverage& to) const;

 private:
  // The figures that an added request can change.
  struct Totals {
    AnswerCounts answers;
    std::uint64_t last_lsn = 0;
    std::vector<std::uint64_t> probe_counts;
  };
  struct Miss {
    const char* check;
    std::string sentence;
    std::string correction;  // advice on how to correct the file
  };

  Totals totals_so_far() const;
  std::vector<Miss> misses_of(const Totals& totals) const;
  void check_totals();
  void check_write_times();
  void check_leader();
  void check_digest(const std::string& wanted);
  void violate(const char* name, std::string sentence);

  const NodeKind& kind_;
  const Scenario& scenario_;
  const Cluster& cluster_;
  Checker& checker_;
  std::optional<Totals> before_added_requests_;
  std::uint64_t given_up_ = 0;  // lost requests of the workload that no answer has ended
  std::string corrections_;     // for a file that fits only if the added requests count
  bool has_skipped_digest_ = false;
};

}  // namespace quorate::sim
