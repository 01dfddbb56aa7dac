// Prints the progress of a sweep, or of another long search, to standard error.
//
// A terminal gets one live line. Anything else is a log, which may be all that is left of a job: it
// gets each failure when it is found, and a line of progress now and then.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "reports/model/sweep_result.h"
#include "sim/harness/search/deadline.h"
#include "sim/harness/search/pace.h"
#include "sim/support/workers/supervisor.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::cli {

class SweepProgress {
 public:
  // With `is_reticent`, prints only to a terminal, as a script may parse both streams as JSON.
  explicit SweepProgress(bool is_reticent, std::function<std::int64_t()> wall_us = sim::wall_us);

  // These two may be called often. `total` is 0 where it is not known.
  void ran(std::uint64_t runs, std::uint64_t total, std::uint64_t violations);
  void doing(const std::string& what);

  // Prints the failures of `result` that have not been printed yet.
  void found(const reports::SweepResult& result);
  // Lets each line end with the time that is left. `deadline` must outlive this object.
  void count_down(const sim::Deadline& deadline) { deadline_ = &deadline; }
  // Makes the first progress line after a failure say that Ctrl-C ends the sweep.
  void keep_going() { owes_hint_ = true; }

 private:
  static constexpr std::int64_t kFirstLineUs = 5'000'000;

  bool is_due(std::int64_t now_us);
  std::string time_left() const;
  void show(const std::string& line) const;

  std::function<std::int64_t()> wall_us_;
  const sim::Deadline* deadline_ = nullptr;
  bool is_reticent_;
  bool is_live_;
  bool owes_hint_ = false;
  std::int64_t began_us_;
  std::int64_t first_run_us_ = 0;
  std::int64_t shown_us_ = 0;
  sim::Pace log_lines_{kFirstLineUs};
  std::set<std::string> named_;  // by failure_id()
};

// Shows the progress of warm-ups and of long runs, for as long as it lives.
class WaitProgress : public SweepProgress {
 public:
  explicit WaitProgress(bool is_reticent) : SweepProgress(is_reticent) {}
  ~WaitProgress();

 private:
  sim::Supervisor supervisor_{[] { return false; },
                              [this](const std::string& what) { doing(what); }};
};

}  // namespace quorate::cli
