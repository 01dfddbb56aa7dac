#include "sim/harness/run/brancher.h"

#include <system_error>
#include <utility>

#include "sim/harness/fault/shared_prefix.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/workers/call_site.h"
#include "sim/support/workers/late_set_up.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

// Programs throw nothing into the simulator, so any exception but these is its own bug.
template <class Run>
RunResult result_or_exception(const NodeKind& kind, const RunOrder& order, Run run) {
  try {
    return run();
  } catch (const CannotRun& why) {
    return aborted_by(why, kind);
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::system_error&) {
    throw;
  } catch (const std::exception& bug) {
    return without_verdict(
        bug.what() + (", in " + order.scenario.file) + ", seed " + std::to_string(order.seed),
        RunResult::Aborted::Blame::own_bug);
  }
}

}  // namespace

RunResult Brancher::run(const RunOrder& order) {
  const RunOptions& options = order.options;
  const bool is_observed = options.goes_on || options.records_events || options.records_history ||
                           options.lists_openings;
  began_us_ = wall_us();
  const std::int64_t ordered_us = cpu_before_us_ = cpu_us();
  late_set_up_us() = 0;
  RunResult result = result_or_exception(kind_, order, [&] {
    if (options.branch && options.branch->after >= Time() && !is_observed) return run_branch(order);
    begin(order, options);
    return runner_->finish();
  });
  if (!result.is_of_copy) runner_.reset();
  result.took_us = wall_us() - began_us_;
  result.cpu_us = cpu_us() - cpu_before_us_ - late_set_up_us();
  result.warm_up_us = cpu_before_us_ - ordered_us + late_set_up_us();
  return result;
}

void Brancher::begin(const RunOrder& order, const RunOptions& options) {
  runner_.reset();
  scenario_ = order.scenario;
  seed_ = order.seed;
  prefix_us_ = 0;
  runner_.emplace(kind_).begin(scenario_, seed_, options);
  call_site->set_obstacle("");
  if (std::exchange(is_warm_, true)) return;
  began_us_ = wall_us();
  cpu_before_us_ = cpu_us();
}

RunResult Brancher::run_branch(const RunOrder& order) {
  const Time after = order.options.branch->after;
  if (!runner_ || seed_ != order.seed || after < paused_at_ ||
      after > shared_prefix_end(scenario_, order.scenario))
    begin(order, {.is_abandoned = order.options.is_abandoned});
  paused_at_ = after;
  if (!runner_->pause_at(after)) return without_verdict({});
  const auto finish = [&] { return runner_->finish_as(order.scenario, order.options); };
  prefix_us_ += cpu_us() - cpu_before_us_;
  if (prefix_us_ < least_prefix_us_ || !runner_->cluster().can_be_forked()) return finish();

  const auto in_copy = [&](std::uint64_t) {
    runner_->forked();
    return packed(result_or_exception(kind_, order, finish));
  };
  RunResult result = without_verdict({});
  const auto take = [&result](JobResult&& job) {
    result = result_or_no_verdict(job);
    return false;
  };
  run_in_workers(1, in_copy, take, worker_settings(kind_, {}));
  result.is_of_copy = true;
  if (auto* const aborted = std::get_if<RunResult::Aborted>(&result.outcome))
    aborted->spoils_all_runs = false;  // the trunk's set-up has not failed
  return result;
}

}  // namespace quorate::sim
