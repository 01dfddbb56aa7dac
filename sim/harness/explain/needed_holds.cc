#include "sim/harness/explain/needed_holds.h"

#include "sim/harness/explain/hold_words.h"
#include "sim/harness/explain/stack_lines.h"
#include "sim/harness/run/runs.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

reports::Clue clue_of(const HeldThread& held, const Hold& listed) {
  constexpr std::size_t kMostOthers = 6;
  reports::Clue clue{held.words, held.event};
  const endings::Frames frames = endings::symbolize(held.stack), own = users_frames(frames);
  clue.words = "needs " + clue.words;
  if (!own.empty() && own.front().function != listed.code)
    clue.words += ", in " + own.front().function;
  if (listed.count > 1) clue.words += " (the first of up to " + std::to_string(listed.count) + ')';
  clue.stack = stack_lines(frames);
  std::size_t others = 0;
  for (const auto& [thread, calls] : held.calls_of_others)
    if (++others <= kMostOthers)
      clue.stack.push_back("meanwhile " + thread + " calls " +
                           reading::joined(reading::Words(calls.begin(), calls.end())));
  if (others > kMostOthers)
    clue.stack.push_back("and " + reports::counted(others - kMostOthers, "more thread"));
  return clue;
}

using OnNeeded = std::function<void(const HeldThread&, const Hold& listed)>;

std::vector<reports::Clue> find_needed_holds(const NodeKind& kind, const Scenario& scenario,
                                             std::uint64_t seed, const ShowsFailure& shows_failure,
                                             const OnNeeded& on_needed) {
  if (std::ranges::none_of(scenario.faults, [](auto& fault) { return fault.holds.has_value(); }))
    return {};
  const Scenario whole = pinned(kind, scenario, seed);  // whose faults are numbered as in the plan
  std::vector<Time> times{Time()};                      // by event
  RunOptions options{
      .records_events = true, .checks_repeats = false, .wants_failure_details = true};
  options.on_event = [&times](const RunEvent& event) { times.push_back(event.at); };
  options.lists_holds = true;
  const RunResult run = run_one(kind, whole, whole.seed, options);
  if (!shows_failure(run)) return {};
  const std::size_t tried = std::min(run.failure_details.holds.size(), HeldThread::kMostNamed);
  std::vector<reports::Clue> clues;
  for (const HeldThread& held : std::span(run.failure_details.holds).last(tried)) {
    Scenario without = whole;
    std::vector<Hold>& list = without.faults.at(held.fault).holds.value();
    const Hold listed = list.at(held.nth);
    list.erase(list.begin() + held.nth);
    const RunResult other = run_one(kind, without, whole.seed, {.checks_repeats = false});
    if (shows_failure(other) || other.is_given_up()) continue;
    reports::Clue& clue = clues.emplace_back(clue_of(held, listed));
    if (clue.event > 0) clue.at_us = times.at(clue.event).us();
    on_needed(held, listed);
  }
  if (!clues.empty() && run.holds.size() > tried)
    clues.push_back({"The run has " + reports::counted(run.holds.size() - tried, "more hold") +
                     ", which may only decide its timing."});
  return clues;
}

}  // namespace

std::vector<reports::Clue> needed_holds(const NodeKind& kind, const Scenario& scenario,
                                        std::uint64_t seed) {
  const auto fails = [](const RunResult& run) { return run.has_failed(); };
  return find_needed_holds(kind, scenario, seed, fails, [](const auto&, const auto&) {});
}

void add_needed_holds(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                      const ShowsFailure& shows_failure, reports::Violation& to) {
  to.holds = find_needed_holds(kind, scenario, seed, shows_failure,
                               [&to](const auto& held, const auto& listed) {
                                 to.needed_holds.push_back(in_users_words(held, listed));
                               });
}

}  // namespace quorate::sim
