#include "sim/run/replay.h"

#include <deque>

#include "sim/fault/variations.h"
#include "sim/run/picture.h"
#include "sim/run/repeats.h"
#include "sim/run/runs.h"
#include "sim/run/trace.h"
#include "sim/scenario/scenario_names.h"

namespace quorate::sim {

namespace {

// The lines of the trace that lead up to a violation, which a check may find much later.
class LastLines {
 public:
  explicit LastLines(Time until) : until_(until) {}

  void add(const RunEvent& event) {
    constexpr std::size_t kLines = 24;
    is_over_ = is_over_ || event.type == RunEvent::Type::violation || event.at > until_;
    if (is_over_ || event.text.empty()) return;
    if (events_.size() == kLines) events_.pop_front();
    events_.push_back(event);
  }

  std::vector<std::string> lines(const Scenario& scenario) const {
    std::vector<std::string> lines;
    for (const RunEvent& event : events_) lines.push_back(trace_line(event, scenario));
    return lines;
  }

 private:
  Time until_;
  bool is_over_ = false;
  std::deque<RunEvent> events_;
};

// Makes the run again, now that the time of its violation is known.
void add_violations(const NodeKind& kind, const Scenario& scenario, const RunResult& run,
                    bool goes_on, reports::ReplayResult& result) {
  LastLines last(run.violated->at);
  RunOptions options{.goes_on = goes_on, .records_events = true};
  options.on_event = [&last](const RunEvent& event) { last.add(event); };
  run_one(kind, scenario, result.seed, options);
  result.violations.push_back(violation_of(kind, *run.violated));
  for (const Violated& further : run.further_violations)
    result.violations.push_back(violation_of(kind, further));
  result.violations.front().last_lines = last.lines(scenario);
  // What is shrunk must not be what is written.
  const bool is_taken = ('/' + scenario.file).ends_with("/smaller.json");
  result.shrink = command_for(kind, "shrink", scenario.file, result.seed) +
                  (is_taken ? " >smallest.json" : " >smaller.json");
}

void add_figures(const NodeKind& kind, const Scenario& scenario, const RunResult& run,
                 reports::ReplayResult& result) {
  result.digest = run.digest;
  result.virtual_us = run.ended_at.us();
  result.happenings = run.happenings;
  result.faults = run.faults;
  result.committed = run.committed.value();
  result.answers = {run.answers.ok, run.answers.timeout, run.answers.error, run.answers.lost};
  result.not_judged = run.not_judged;
  result.history_lines = run.history;
  for (std::size_t i = 0; i < run.coverage.probe_counts.size(); ++i)
    if (const std::uint64_t count = run.coverage.probe_counts[i]; count > 0)
      result.probes.push_back({std::string(kind.counted_probes()[i]), count});
  for (const auto& [probe, count] : run.coverage.reached) result.probes.push_back({probe, count});
  for (std::size_t i = 0; i < run.fault_fates.size() && !run.violated; ++i) {
    const auto [fault, struck] = run.fault_fates[i];
    if (struck == FaultFate::Struck::in_time) continue;
    (struck == FaultFate::Struck::never ? result.never_struck : result.struck_late)
        .push_back(place_of_fault(scenario, i, fault));
  }
}

// A check may find a violation long after it happened; the picture ends at `until`.
reports::Diagram draw(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                      const Plan& plan, bool goes_on, Time until) {
  Painter painter(scenario, plan);
  RunOptions options{.goes_on = goes_on, .records_events = true, .explains_messages = true};
  std::size_t drawn = 0;  // violations
  options.on_event = [&](const RunEvent& event) {
    drawn += event.type == RunEvent::Type::violation ? 1 : 0;
    if (event.at <= until) painter.add(event);
  };
  const RunResult run = run_one(kind, scenario, seed, options);
  std::optional<Violated> last;  // one that the run did not survive has no event
  if (run.violated && drawn <= run.further_violations.size())
    last = drawn == 0 ? *run.violated : run.further_violations.back();
  reports::Diagram diagram = painter.finish(last);
  diagram.title = scenario.file + ", seed " + std::to_string(seed) +
                  (kind.mistake().empty() ? "" : ", with the mistake " + kind.mistake());
  diagram.about = scenario.about;
  return diagram;
}

}  // namespace

reports::Violation violation_of(const NodeKind& kind, const Violated& violated) {
  reports::Violation violation;
  violation.check = violated.check;
  violation.clause = violated.clause;
  violation.sentence = violated.sentence;
  violation.at_us = violated.at.us();
  for (const Clause& clause : kind.clauses())
    if (clause.number == violated.clause) violation.clause_says = clause.says;
  for (const About& check : kind.checks())
    if (check.name == violated.check) violation.tier = to_text(check.tier);
  return violation;
}

std::string place_of_fault(const Scenario& scenario, std::size_t index, FaultKind kind) {
  const bool is_drawn = index >= scenario.faults.size();
  return (is_drawn ? "/random_faults" : "/faults/" + std::to_string(index)) + ": " +
         std::string(to_text(kind));
}

reports::ReplayResult replay(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ReplayOptions& options) {
  const auto add_line = [&](const RunEvent& event) {
    if (options.on_line && !event.text.empty()) options.on_line(trace_line(event, scenario));
  };
  RunResult run = run_one(kind, scenario, seed,
                          {.goes_on = options.goes_on,
                           .records_events = static_cast<bool>(options.on_line),
                           .on_event = add_line,
                           .records_history = options.history,
                           .checks_repeats = false});
  std::optional<Violated> differs;
  if (!kind.is_trusted() && run.happenings > 0)  // a run that has died has no digest
    differs = check_repeats(kind, scenario, seed, run,
                            {.times = run.violated ? 1 : 4, .goes_on = options.goes_on});
  Plan plan;
  reports::ReplayResult result;
  result.scenario = scenario.file;
  result.about = scenario.about;
  result.seed = seed;
  result.mistake = kind.mistake();
  const Scenario& varied = draw_plan(scenario, seed, plan);
  result.cluster = kind.describe(varied, plan.world.nodes);
  result.variations = variation_names(scenario, plan.variations);
  result.repro = command_for(kind, "replay", scenario.file, seed) + " --trace";
  add_figures(kind, scenario, run, result);
  if (differs)
    (run.violated ? run.further_violations.emplace_back() : run.violated.emplace()) = *differs;
  if (run.violated) add_violations(kind, scenario, run, options.goes_on, result);
  if (options.picture != nullptr)
    *options.picture = draw(kind, scenario, seed, plan, options.goes_on,
                            run.violated && !options.goes_on ? run.violated->at : Time::never());
  return result;
}

}  // namespace quorate::sim
