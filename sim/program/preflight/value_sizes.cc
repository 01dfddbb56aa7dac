#include "sim/program/preflight/value_sizes.h"

#include <algorithm>
#include <utility>

#include "sim/harness/check/always_alive.h"
#include "sim/harness/check/read_backs.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/output/assertions.h"
#include "sim/program/system/value_costs.h"

namespace quorate::sim::program {

namespace {

// judge_end() has not excused the end of a process, or a program's own assertion has failed.
bool has_crashed(const RunResult& run) {
  return run.has_ended_by_failure() && (run.violated()->check == AlwaysAlive::kAbout.name ||
                                        run.violated()->check == kAssertionsHold.name);
}

// A crash is no limit on the size of values, even if `restarts` excuses it.
bool has_further_excuse(const RunResult& run, const RunResult& other) {
  return std::ranges::any_of(run.coverage.excused_errors, [&](const std::string& one) {
    return !std::ranges::contains(other.coverage.excused_errors, one);
  });
}

// To refuse the writes, or to be slow with them, makes only a check of time fail.
bool fails_beyond_refusal(const RunResult& run) {
  return run.has_ended_by_failure() && (!run.violated()->is_overdue() || run.violated()->is_loss ||
                                        run.violated()->anomaly == ReadBacks::kUnreadable);
}

// A timeout, a redirect, a closed connection or a limit of the user's client refuses the length.
bool is_read_back(const RunResult& run) {
  return run.added_answers.ok > 0 || run.added_answers.total() == 0;
}

class ValueTrials {
 public:
  ValueTrials(const NodeKind& kind, const System& system, Scenario calm)
      : kind_(kind), system_(system), calm_(std::move(calm)) {
    calm_.file = "a trial of large values";  // for the line of progress
  }

  ValueSizes make(Trials trials) try {
    sizes_.longest = std::min(sizes_.longest, system_.longest_value());
    if (sizes_.longest == system_.longest_value()) return sizes_;
    const std::int64_t shortest = sizes_.longest;
    plain_ = run_with(1);
    ValueCosts costs(calm_.workload.writes.max, plain_.cost());
    bool has_untried = false;
    for (const std::int64_t step : {ValueSizes::kFirstTrialBytes, kLargeValueBytes, INT64_MAX}) {
      const std::int64_t bytes = std::min(step, system_.longest_value());
      if (bytes == sizes_.longest) break;
      const std::int64_t tried = with_margin(bytes);
      has_untried = trials == Trials::quick && !costs.is_trial_quick(tried);
      if (has_untried) break;
      const RunResult run = run_with(tried);
      if (!works(run)) {
        judge(run, tried);
        break;
      }
      if (bytes > kLargeValueBytes && !is_read_back(run)) break;
      sizes_.longest = bytes;
      costs.add(tried, run.cost());
    }
    // After a crash the swarms have to show it, whatever that costs.
    const bool has_crash = sizes_.failure && sizes_.failure->working < sizes_.longest;
    if (has_untried || (!costs.are_cheap() && !has_crash))
      sizes_.limit = {
          std::max(shortest, costs.cheap_bytes()),
          costs.work_of_late_start(has_untried ? system_.longest_value() : sizes_.longest),
          has_untried};
    return sizes_;
  } catch (const CannotRun&) {
    sizes_.have_verdicts = false;  // the next run says why
    return sizes_;
  }

 private:
  // The keys and the headers of later requests may be a little longer. But what the user has
  // declared is never exceeded.
  std::int64_t with_margin(std::int64_t bytes) const {
    const std::int64_t more = bytes + bytes / 10;
    return system_.max_value_bytes > 0 ? std::min(more, system_.max_value_bytes) : more;
  }

  RunResult run_with(std::int64_t bytes) {
    set_trial_values(system_, bytes, calm_);
    RunResult run =
        run_one(kind_, calm_, calm_.seed, {.checks_repeats = false, .finds_cause_of_loss = false});
    sizes_.have_verdicts = sizes_.have_verdicts && !run.is_given_up();
    return run;
  }

  bool works(const RunResult& run) const {
    const auto cas = run.coverage.evidence.find("linearizable (cas)");
    const bool refuses_cas = cas != run.coverage.evidence.end() && cas->second.judged == 0;
    return !run.has_ended_by_failure() && !run.is_given_up() && !refuses_cas &&
           std::cmp_greater_equal(run.answers.ok + run.added_answers.ok, calm_.workload.writes.max);
  }

  // After a wrong answer the swarms keep to shorter values, so that it hides no other bug.
  void judge(const RunResult& run, std::int64_t bytes) {
    const bool crashes =
        (has_crashed(run) && !has_crashed(plain_)) || has_further_excuse(run, plain_);
    if (crashes) sizes_.longest = system_.longest_value();
    if (crashes || (fails_beyond_refusal(run) && !plain_.has_ended_by_failure()))
      sizes_.failure = {bytes, working_size_below(bytes), calm_.seed, fails_beyond_refusal(run)};
  }

  std::int64_t working_size_below(std::int64_t failing) {
    std::int64_t working = 1;
    while (working + 1 < failing) {
      const std::int64_t middle = (working + failing) / 2;
      (works(run_with(middle)) ? working : failing) = middle;
    }
    return working;
  }

  const NodeKind& kind_;
  const System& system_;
  Scenario calm_;
  RunResult plain_;  // with values of one byte
  ValueSizes sizes_;
};

}  // namespace

void ValueSizes::add(const ValueSizes& other) {
  longest = std::min(longest, other.longest);
  if (!failure) failure = other.failure;
  have_verdicts = have_verdicts && other.have_verdicts;
  if (limit && other.limit)
    limit = {std::min(limit->bytes, other.limit->bytes), limit->late_work + other.limit->late_work,
             limit->has_untried || other.limit->has_untried};
  if (!limit) limit = other.limit;
}

ValueSizes try_value_sizes(const NodeKind& kind, const System& system, Scenario calm,
                           Trials trials) {
  return ValueTrials(kind, system, std::move(calm)).make(trials);
}

void set_trial_values(const System& system, std::int64_t bytes, Scenario& calm) {
  calm.workload.value_bytes = {bytes, bytes};
  if (!system.has_cas) return;
  calm.workload.keys = {1, 1};  // so each write but the first knows a value to compare with
  calm.workload.cas_percent = 100;
}

}  // namespace quorate::sim::program
