#include "sim/program/reproduce/confirm.h"

#include "core/base/add_once.h"
#include "sim/harness/check/overtime.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/search/same_failure.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/reproduce/real_means.h"
#include "sim/program/reproduce/real_run.h"
#include "sim/program/reproduce/real_steps.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// The first tries aim in each way once. While none confirms the failure, all of the table in
// real_plan.cc are made, and their fallbacks.
constexpr unsigned kUsualTries = 3, kMostTries = 12;
// After this time only the usual tries begin.
constexpr Duration kTimeForTries = milliseconds(100'000);
// After this time no try begins, unless the failure is yet to be confirmed.
constexpr Duration kTimeToRepeat = milliseconds(50'000);
constexpr Duration kLongestTry = milliseconds(180'000);  // beyond twice the simulated time

std::multiset<std::string> edges_of(const reports::Cycle& cycle) {
  std::multiset<std::string> edges;
  for (const reports::CycleStep& step : cycle) edges.insert(step.edge);
  return edges;
}

// Returns the likeness of the two failures in what a real run can show. Nothing unwinds its stacks.
Likeness real_likeness(const Violated& seen, const Violated& wanted, const Scenario& scenario) {
  Signature real = signature_of(seen, scenario), simulated = signature_of(wanted, scenario);
  simulated.waiting.clear();
  simulated.waits_for_lock = false;
  if (real.functions.empty()) simulated.functions.clear();
  // Only its last words tell such a crash from another, since they name its group without a stack.
  const auto last_words = [](const Signature& whole) {
    return Signature{.role = whole.role, .wording = whole.wording};
  };
  if (wanted.finding.is_native_crash &&
      compare(last_words(real), last_words(simulated)) <= Likeness::same)
    return Likeness::same;
  return compare(real, simulated);
}

// Only the logs can tell two outages apart. The last words of a real crash may have a warning less.
bool confirms_failure(const RealRun& real, const PlainRun& simulated) {
  const Violated* const seen = real.result.violated();
  const Violated* const wanted = simulated.result.violated();
  if (!seen || !wanted || seen->check != wanted->check) return false;
  // A real run ends at the limit, so it can't tell whether the nodes would agree later.
  if (const Signature late = signature_of(*wanted, simulated.scenario);
      late.kind == Overtime::kLateAgreement)
    return seen->finding.signature.role == late.role;
  const LogLines alarms = alarms_of(simulated);
  const bool has_same_alarm = std::ranges::any_of(
      real.logs, [&alarms](const auto& one) { return has_alarm(one.second, alarms); });
  if (is_outage(*wanted)) return alarms.empty() || has_same_alarm;
  if (const RecordedRun::End* const end = fatal_end_of(simulated)) {
    if (seen->finding.termination != wanted->finding.termination) return false;
    if (has_same_alarm || (end->has_hidden_words && alarms.empty())) return true;
  }
  return edges_of(seen->cycle) == edges_of(wanted->cycle) &&
         real_likeness(*seen, *wanted, simulated.scenario) <= Likeness::moved;
}

// The plans of the tries, one after the other.
class TryPlans {
 public:
  explicit TryPlans(const PlainRun& simulated) : simulated_(simulated) {}

  const RealPlan& current() const { return current_; }
  // The current plan as it was before any fallback.
  const RealPlan& original() const { return original_; }
  // The number of plans so far, without their fallbacks.
  unsigned count() const { return count_; }
  bool has_fallen_back() const { return first_unmoved_ > 0; }

  void advance() {
    current_ = original_ = plan_real_run(simulated_.system, simulated_.scenario,
                                         simulated_.recorded, simulated_.result.events, count_++);
    first_unmoved_ = 0;
  }

  // Moves the first anchor that a node has run past to the nearest call that it has made. Later
  // anchors stay, as they may have been missed for that reason. Returns false if there is none.
  bool fall_back(const real::Course& course) {
    const auto arrival = std::ranges::find_if(course.arrivals, &real::Arrival::has_overrun);
    if (arrival == course.arrivals.end() || arrival->anchor < first_unmoved_) return false;
    FileCalls& calls = current_.anchors[arrival->anchor].calls;
    calls = arrival->calls;
    calls.resize(arrival->nearest);
    first_unmoved_ = arrival->anchor + 1;
    return true;
  }

 private:
  const PlainRun& simulated_;
  RealPlan original_, current_;
  unsigned count_ = 0;
  std::size_t first_unmoved_ = 0;  // of the anchors
};

// A try that was cut off has left no record, so its steps are those that it was to take.
PlainRun shown_run(const PlainRun& simulated, const RealRun& real) {
  if (!real.recorded) return simulated;
  PlainRun run{simulated.scenario, simulated.system, real.result, *real.recorded};
  run.recorded.failed_calls = simulated.recorded.failed_calls;  // the plan has repeated them
  return run;
}

// Returns the plan without the faults that a run has not reached. Only for its words: the numbers
// of the faults change.
RealPlan part_until(RealPlan plan, Time end) {
  std::erase_if(plan.scenario.faults,
                [end](const FaultEntry& one) { return Time(one.time_us()) > end; });
  std::erase_if(plan.failed_calls, [end](const auto& one) { return one.second.at > end; });
  std::erase_if(plan.holds, [end](const RecordedRun::HeldCall& one) { return one.at > end; });
  return plan;
}

void show_try(const PlainRun& simulated, const TryPlans& plans, const RealRun& run,
              reports::Confirmation& to) {
  const RealPlan& plan = plans.current();
  const Violated seen = run.result.has_failed() ? *run.result.violated() : Violated();
  to.seen = seen.sentence;
  to.cycle = reports::cycle_text(seen.cycle);
  to.steps = steps_of(shown_run(simulated, run), plan);
  const RealPlan done = run.recorded ? part_until(plan, run.result.ended_at) : plan;
  to.by_kernel = done_by_kernel(done);
  to.injected = done_by_quorate(done);
  to.fallbacks.clear();
  if (run.result.has_failed() || !run.course.miss)
    to.fallbacks = fallbacks_of(simulated.system, plans.original(), run.course);
  to.logs.clear();
  for (const auto& [machine, logs] : run.logs)
    if (LogLines lines = telling_lines(logs, alarms_of(simulated)); !lines.empty())
      to.logs[machine] = std::move(lines);
  to.trace.clear();
  for (const RunEvent& event : run.result.events)
    if (!event.text.empty()) to.trace.push_back(trace_line(event, simulated.scenario));
}

// A rare failure would pass a single run without the faults, whatever its cause.
void try_without_faults(const ProgramKind& kind, const PlainRun& simulated, const RealPlan& plan,
                        Duration limit, const ConfirmOptions& options, reports::Confirmation& to) {
  RealPlan calm{.recorded = plan.recorded,
                .paces_clients = false,
                .scenario = plan.scenario,
                .has_links = plan.has_links};
  calm.scenario.faults.clear();
  for (unsigned nth = 1; nth <= to.tries - to.undecided && !options.is_interrupted(); ++nth) {
    options.doing("try " + std::to_string(nth) + " without the faults");
    const RealRun run = make_real_run(kind, calm, limit, options.interrupted);
    to.tries_without_faults += run.result.is_given_up() ? 0 : 1;
    to.confirmed_without_faults += confirms_failure(run, simulated) ? 1 : 0;
  }
  if (to.tries_without_faults > 0) to.fails_without_faults = to.confirmed_without_faults > 0;
}

// Returns why no try could confirm the failure, or an empty string. A real kernel delays and
// preempts threads by itself, so a failure that needs only that is worth trying.
std::string why_futile(const ProgramKind& kind, const PlainRun& simulated) {
  const Violated* const failure = simulated.result.violated();
  Scenario possible = simulated.scenario;
  std::vector<std::string> words;
  std::erase_if(possible.faults, [&](const FaultEntry& one) {
    if (row_of(one.fault).applies_to_real_programs || one.fault == FaultKind::preemption ||
        one.fault == FaultKind::slow_node)
      return false;
    add_once(words, std::string(row_of(one.fault).word));
    return true;
  });
  if (failure == nullptr || words.empty()) return {};
  const RunResult run = run_one(kind, possible, possible.seed, {.checks_repeats = false});
  if (run.violated() && is_same_failure(kind, possible, *run.violated(), *failure)) return {};
  return "the failure needs " + join(words, " and ") +
         ", which a real run can't inject; look for another failure, with --without " +
         join(words, ",");
}

// These texts come from commands, paths and logs, and not from the result of a run.
void hide_secrets(const Secrets& secrets, reports::Confirmation& real) {
  std::vector lists{&real.steps, &real.by_kernel, &real.injected, &real.fallbacks};
  for (auto& [machine, lines] : real.logs) lists.push_back(&lines);
  for (std::vector<std::string>* const lines : lists)
    for (std::string& line : *lines) line = secrets.hidden_in(line);
  real.missed = secrets.hidden_in(real.missed);
}

}  // namespace

reports::Confirmation confirm(const ProgramKind& kind, const PlainRun& simulated,
                              const ConfirmOptions& options) {
  if (std::string why = why_futile(kind, simulated); !why.empty())
    return {.reason = std::move(why)};
  const Duration limit = kLongestTry + microseconds(2 * simulated.result.ended_at.us());
  const Time begin = real::real_now();
  reports::Confirmation all{.has_failure = simulated.result.has_failed()};
  TryPlans plans(simulated);
  const RealPlan& plan = plans.current();
  const auto is_within = [&](Duration time) {
    return options.tries > 0 || real::real_now() - begin < time;
  };
  const auto goes_on = [&] {
    if (options.tries > 0) return all.tries < options.tries;
    if (all.tries > 0 && options.deadline.has_passed()) return false;
    if (!all.has_failure || all.confirmed > 0)
      return all.tries < kUsualTries && is_within(kTimeToRepeat);
    if (is_within(kTimeForTries)) return plans.count() < kMostTries;
    return plans.count() < kUsualTries && all.undecided == 0;
  };
  RealRun run;
  bool has_started = false, was_reached = false;
  while (goes_on() && !options.is_interrupted()) {
    options.doing("try " + std::to_string(all.tries + 1) + " with real processes");
    if (all.confirmed == 0 && !(is_within(kTimeForTries) && plans.fall_back(run.course)))
      plans.advance();
    run = make_real_run(kind, plan, limit, options.interrupted);
    has_started = has_started || run.has_started;
    if (!has_started && (all.tries > 0 || options.tries == 1))
      throw CannotRun(run.result.cannot_run());
    const bool confirms = confirms_failure(run, simulated);
    const std::optional<real::Miss>& miss = run.course.miss;
    const bool tells_more =
        run.result.violated() || (plans.has_fallen_back() && !miss && !run.result.is_given_up());
    if (all.tries++ == all.undecided || confirms || (tells_more && all.seen.empty()))
      show_try(simulated, plans, run, all);
    all.confirmed += confirms ? 1 : 0;
    all.failed_otherwise += run.result.violated() && !confirms ? 1 : 0;
    if (run.result.is_given_up()) {
      ++all.undecided;
      all.reason = run.result.cannot_run();
      continue;
    }
    if (miss && all.missed.empty()) all.missed = words_of(simulated.system, *miss);
    was_reached =
        was_reached || confirms || (plan.aiming == Aiming::loose ? !plan.paces_clients : !miss);
  }
  if (was_reached) all.missed.clear();
  for (const std::string& what : plan.left_out) add_once(all.left_out, what);
  if (all.confirmed > 0 && plan.scenario.faults.empty())
    all.fails_without_faults = true;
  else if (all.confirmed > 0)
    try_without_faults(kind, simulated, plan, limit, options, all);
  hide_secrets(kind.traits().secrets, all);
  return all;
}

}  // namespace quorate::sim::program
