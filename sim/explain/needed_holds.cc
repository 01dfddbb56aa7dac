#include "sim/explain/needed_holds.h"

#include "reports/words.h"
#include "sim/explain/crash_stack.h"
#include "sim/explain/source_frames.h"
#include "sim/json/wording.h"
#include "sim/run/runs.h"

namespace quorate::sim {

namespace {

reports::Clue clue_of(const FailureDetails::Held& held, const Hold& listed) {
  constexpr std::size_t kMostOthers = 6;
  reports::Clue clue = held.clue;
  const std::optional<OwnFrame> own = own_frame_of(held.stack);
  clue.words = "needs " + clue.words;
  if (own && own->is_users && own->function != listed.code) clue.words += ", in " + own->function;
  if (listed.count > 1) clue.words += " (the first of up to " + std::to_string(listed.count) + ')';
  clue.stack = stack_lines(held.stack);
  std::size_t others = 0;
  for (const auto& [thread, calls] : held.calls_of_others)
    if (++others <= kMostOthers)
      clue.stack.push_back("meanwhile " + thread + " calls " +
                           reading::joined(reading::Words(calls.begin(), calls.end())));
  if (others > kMostOthers)
    clue.stack.push_back("and " + reports::counted(others - kMostOthers, "more thread"));
  return clue;
}

}  // namespace

std::vector<reports::Clue> needed_holds(const NodeKind& kind, const Scenario& scenario,
                                        std::uint64_t seed) {
  if (std::ranges::none_of(scenario.faults, [](auto& fault) { return fault.holds.has_value(); }))
    return {};
  const Scenario whole = pinned(kind, scenario, seed);  // whose faults are numbered as in the plan
  std::vector<Time> times{Time()};                      // by event
  RunOptions options{
      .records_events = true, .checks_repeats = false, .wants_failure_details = true};
  options.on_event = [&times](const RunEvent& event) { times.push_back(event.at); };
  options.lists_holds = true;
  const RunResult run = run_one(kind, whole, whole.seed, options);
  const std::size_t tried = std::min(run.failure_details.holds.size(), FailureDetails::kMostHolds);
  std::vector<reports::Clue> clues;
  for (const FailureDetails::Held& held : std::span(run.failure_details.holds).last(tried)) {
    Scenario without = whole;
    std::vector<Hold>& list = without.faults.at(held.fault).holds.value();
    reports::Clue clue = clue_of(held, list.at(held.nth));
    if (clue.event > 0) clue.at_us = times.at(clue.event).us();
    list.erase(list.begin() + held.nth);
    const RunResult other = run_one(kind, without, whole.seed, {.checks_repeats = false});
    if (!other.violated && !other.is_given_up()) clues.push_back(std::move(clue));
  }
  if (!clues.empty() && run.holds.size() > tried)
    clues.push_back({"The run has " + reports::counted(run.holds.size() - tried, "more hold") +
                     ", which may only decide its timing."});
  return clues;
}

}  // namespace quorate::sim
