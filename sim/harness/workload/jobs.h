// The workload `jobs`, for queues and their workers.
//
//   submit job-7   is answered once the system has accepted that job
//   list           is answered by the jobs that were done, each as often as it was done
//
// Under either promise, a job may be listed only if it was submitted, and that has not failed.
#pragma once

#include "sim/harness/workload/text_workload.h"

namespace quorate::sim::workload {

class Jobs final : public TextWorkload {
 public:
  static constexpr const char* kAtLeastOnce = "at_least_once";
  static constexpr const char* kAtMostOnce = "at_most_once";
  static constexpr const char* kPattern = "job-[0-9]+";  // matches the names of jobs

  Jobs(bool at_least_once, bool at_most_once)
      : at_least_once_(at_least_once), at_most_once_(at_most_once) {}

  // Returns the job's name if `request` is a submit, and otherwise "".
  static std::string_view submitted_by(std::string_view request);
  // Returns the jobs in the answer to `list`.
  static std::vector<std::string> listed_in(std::string_view answer);

  void start(const Draw& draw, std::uint32_t clients) override;
  std::string next(const Draw& draw, std::uint32_t client, bool must_write) override;
  bool is_write(std::string_view request) const override { return request != "list"; }
  std::string expected(std::string_view request, std::string_view answer) const override;
  std::vector<std::string> final_requests(const History& history) const override;
  std::string follow_up(const History& history, const Operation& last) const override;
  // A job whose worker has crashed is done again when some timer runs out.
  bool may_fail_later() const override { return at_most_once_; }
  // Requires that no job is submitted twice. Under at_least_once a whole history is undecided if no
  // final list follows its other requests.
  Finding check(const History& history, bool is_whole) const override;
  std::vector<Promise> promises() const override;
  bool tests(const Promise& promise, const Request& request, const Answer& answer) const override;

 private:
  bool at_least_once_, at_most_once_;
  std::uint64_t last_job_ = 0;
};

}  // namespace quorate::sim::workload
