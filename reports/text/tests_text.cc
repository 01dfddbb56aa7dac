#include "reports/text/tests_text.h"

#include <algorithm>
#include <set>
#include <utility>

#include "reports/model/test_outcome.h"
#include "reports/text/differences_text.h"
#include "reports/text/screen.h"
#include "reports/text/violation_text.h"
#include "sim/support/endings/groups.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

using TextLines = std::vector<std::string>;

std::string rate_in(const BrokenSeeds& broken, const SweepResult& sweep) {
  const std::uint64_t runs = sweep.scenarios[broken.scenario].runs;
  if (broken.runs == runs && runs > 1) return "fails with every seed (" + grouped(runs) + ')';
  return grouped(broken.runs) + " of " + counted(runs, "seed") +
         (broken.runs == 1 ? " fails" : " fail");
}

std::string hold_text(const NeededHold& hold) {
  return hold.thread + " is held for " + rough_time(hold.for_us) +
         (hold.place.empty() ? "" : " at " + hold.place) +
         (hold.function.empty() ? "" : " in `" + hold.function + '`') +
         (hold.moment.empty() ? "" : (hold.place.empty() ? " " : ", ") + hold.moment);
}

// What the others did is told for the last hold, which is the nearest to the failure.
std::vector<std::string> hold_lines(const Violation& violation, std::size_t most) {
  std::vector<std::string> lines;
  for (const NeededHold& hold : violation.needed_holds)
    lines.push_back((lines.empty() ? "fails if " : "and if ") + hold_text(hold));
  if (lines.empty())  // a stored result may have only these
    for (const Clue& hold : violation.holds) lines.push_back(hold.words);
  else
    for (const std::string& deeds : violation.needed_holds.back().meanwhile)
      lines.push_back("meanwhile " + deeds);
  lines.resize(std::min(lines.size(), most));
  return lines;
}

// At most one line, on whether the failure needs a delay that tests need not stand.
std::vector<std::string> verdict_on_delays(const Failure& failure, const Violation& first,
                                           bool has_passed_runs) {
  const bool is_extreme = failure.extreme_runs == runs_of(failure);
  const std::string& speed = first.needed_speed;
  if (!speed.empty() && !first.is_tolerated) return {"depends on speed: " + speed + " causes it"};
  if (!speed.empty())
    return {is_extreme ? "depends on speed: only " + speed + " shows it"
                       : speed + " causes it, but it also shows at the usual speed"};
  if (first.is_tolerated)
    return {is_extreme ? "--hold " + std::to_string((first.margin_us + 999) / 1000) +
                             "ms makes this fail the sweep"
                       : "other seeds fail without so long a hold"};
  constexpr std::uint64_t kFewestTellingRuns = 3;
  if (is_extreme && has_passed_runs && first.holds.empty() &&
      runs_of(failure) >= kFewestTellingRuns)
    return {"so far only a long hold, or a very fast or very slow machine, has shown it"};
  return {};
}

// Whether chance would put all `failures` into these `runs`, and none into the `other_runs`, less
// than once in a hundred times. This is Fisher's exact test.
bool is_beyond_chance(std::uint64_t failures, std::uint64_t runs, std::uint64_t other_runs) {
  double chance = 1;
  for (std::uint64_t nth = 0; nth < std::min(failures, runs) && chance >= 0.01; ++nth)
    chance *= static_cast<double>(runs - nth) / static_cast<double>(runs + other_runs - nth);
  return chance < 0.01;
}

// Empty if the test fails in this way both alone and with the others.
std::string alone_or_together(const Failure& failure, const SweepResult& sweep) {
  const BrokenSeeds& broken = failure.broken.front();
  const SweptScenario& first = sweep.scenarios[broken.scenario];
  if (first.together_of > 0) {
    const auto alone = std::ranges::find(sweep.scenarios, failure.test, &SweptScenario::file);
    if (alone == sweep.scenarios.end())
      return "it is not in the list of tests, so it never runs alone";
    if (&*alone == &first) return {};
    const std::uint64_t passed =
        alone->runs - alone->violations - alone->skipped - alone->given_up.runs;
    if (alone->violations > 0 || passed == 0)
      return "that is in runs together with the other tests";
    const std::uint64_t different = passed - std::min(passed, alone->repeated_imports);
    return std::string(is_beyond_chance(broken.runs, first.runs, different) ? "only"
                                                                            : "that is in runs") +
           " together with the other tests; alone it has passed " + counted(passed, "run") +
           (different == passed ? ""
                                : ", but with only " + counted(different, "set") +
                                      " of random data from its imports");
  }
  const SweptScenario* const together = together_with(first, sweep);
  if (together == nullptr || broken.runs < first.runs) return {};
  std::uint64_t others = together->given_up.runs;  // in which the test may not have run
  for (const Failure& one : sweep.failures)
    if (&sweep.scenarios[one.broken.back().scenario] == together &&
        (one.test == failure.test || one.test == together->file))
      others += one.broken.back().runs;
  if (others > 0 || !is_beyond_chance(broken.runs, first.runs, together->runs)) return {};
  return together->violations < together->runs
             ? "only alone: it passes together with the others, so it needs one of them"
             : "it has not failed together with the others, but others have";
}

bool has_source_line(const Clue& wait) {
  return std::ranges::any_of(
      wait.stack, [](const std::string& frame) { return sim::contains_any(frame, {" at "}); });
}

// Where it has crashed or hangs.
TextLines circumstances_of(const Violation& violation) {
  TextLines lines;
  for (const std::string& frame : violation.stack) lines.push_back("in " + frame);
  constexpr std::size_t kMostFrames = 4;
  lines.resize(std::min(lines.size(), kMostFrames));
  if (std::string advice = symbols_advice(violation.stack); !advice.empty())
    lines.push_back(std::move(advice));
  // Beside stacks with lines of source, those without are mostly of shells and build tools.
  const bool has_sources = std::ranges::any_of(violation.waits, has_source_line);
  // The first stack should reach the test's function. The others share the room that is left.
  constexpr std::size_t kFramesOfFirst = 5, kFramesOfOthers = 2;
  std::size_t frames = violation.stack.empty() ? kFramesOfFirst : kFramesOfOthers;
  // Go's goroutines come last, and say more than its threads.
  for (auto wait = violation.waits.rbegin(); wait != violation.waits.rend(); ++wait) {
    if (has_sources && !wait->stack.empty() && !has_source_line(*wait)) continue;
    lines.push_back(wait->words);
    for (std::size_t nth = 0; nth < std::min(wait->stack.size(), frames); ++nth)
      lines.push_back("  " + wait->stack[nth]);
    if (!wait->stack.empty()) frames = kFramesOfOthers;
  }
  return lines;
}

// The end of the output, for a failure that nothing else locates.
TextLines output_lines(const ReplayResult& run, std::size_t most) {
  const Violation& violation = run.violations.front();
  if (violation.finding.source || !violation.waits.empty() || run.violations.size() > 1) return {};
  TextLines lines;
  bool has_news = false;
  for (const std::string& line : violation.last_lines) {
    if (sim::trimmed(line).empty()) continue;
    has_news = has_news || !sim::contains_any(violation.sentence, {sim::trimmed(line)});
    lines.push_back("| " + line);
  }
  if (!has_news) return {};
  return {lines.end() - static_cast<std::ptrdiff_t>(std::min(most, lines.size())), lines.end()};
}

// Failures of different tests that have one message. The first is described in full.
using SameFailures = std::vector<const Failure*>;

// Empty if the failure needs an entry of its own.
std::string shared_message(const Failure& failure) {
  if (!failure.first || failure.first->violations.empty()) return {};
  const sim::endings::Finding& finding = failure.first->violations.front().finding;
  if (!finding.source) return {};
  return finding.source->file + ':' + std::to_string(finding.source->line) + '\n' +
         sim::endings::without_numbers(finding.message);
}

std::vector<SameFailures> entries_of_tests(const Summary& summary, bool names_all) {
  std::vector<SameFailures> entries;
  std::map<std::string, std::size_t> by_message;
  for (const Failure& failure : new_failures_of(summary)) {
    const std::string message = names_all ? "" : shared_message(failure);
    const auto [found, is_new] = by_message.try_emplace(message, entries.size());
    if (is_new || message.empty() ||
        std::ranges::contains(entries[found->second], failure.test, &Failure::test)) {
      entries.push_back({&failure});
      continue;
    }
    entries[found->second].push_back(&failure);
  }
  return entries;
}

std::string other_tests_line(const SameFailures& same, const SweepResult& sweep) {
  constexpr std::size_t kMostNames = 3;
  TextLines names;
  for (std::size_t nth = 1; nth < same.size() && nth <= kMostNames; ++nth)
    names.push_back(test_of(*same[nth], sweep));
  if (names.empty()) return {};
  return "    the same message in " + counted(same.size() - 1, "other test") +
         " (see --details): " + printable(sim::join(names, ", ")) +
         (same.size() - 1 > kMostNames ? ", ...\n" : "\n");
}

bool have_same_story(const Failure& one, const Failure& other) {
  return one.first && other.first && one.test == other.test &&
         one.first->repro == other.first->repro;
}

// For a failure with the same story as an earlier one. Its rate is given only if that differs.
std::string further_failure_line(const Failure& failure, const Failure& previous,
                                 const SweepResult& sweep) {
  const std::string rate = rate_in(failure.broken.front(), sweep);
  const bool has_sentence = failure.first && !failure.first->violations.empty();
  return "    also in that run: " +
         (rate == rate_in(previous.broken.front(), sweep) ? "" : rate + ": ") +
         printable(has_sentence ? failure.first->violations.front().sentence : failure.place) +
         '\n';
}

// Requires is_tolerated(failure).
std::string tolerated_test_line(const Failure& failure, const SweepResult& sweep) {
  const Violation& first = failure.first->violations.front();
  const std::string need = first.needed_speed.empty()
                               ? "if a thread is held for " + rough_time(first.margin_us)
                               : "on " + first.needed_speed;
  return "  " + printable(test_of(failure, sweep) + "   fails " + need + ": " + first.sentence) +
         '\n';
}

}  // namespace

std::string failed_test_text(const Failure& failure, const SweepResult& sweep) {
  const std::string head = "  " + printable(test_of(failure, sweep)) + "   " +
                           rate_in(failure.broken.front(), sweep) + ": ";
  if (!failure.first || failure.first->violations.empty())
    return head + printable(failure.place) + '\n';
  const Violation& first = failure.first->violations.front();
  constexpr std::size_t kMostLinesOfHolds = 5;
  const BrokenSeeds& broken = failure.broken.front();
  TextLines lines = hold_lines(first, kMostLinesOfHolds);
  for (std::string& line :
       verdict_on_delays(failure, first, broken.runs < sweep.scenarios[broken.scenario].runs))
    lines.push_back(std::move(line));
  if (std::string line = alone_or_together(failure, sweep); !line.empty())
    lines.insert(lines.begin(), std::move(line));
  for (std::string& line : circumstances_of(first)) lines.push_back(std::move(line));
  lines.resize(std::min(lines.size(), kMostLinesOfFailure - 2));
  for (std::string& line : output_lines(*failure.first, kMostLinesOfFailure - 2 - lines.size()))
    lines.push_back(std::move(line));
  for (std::string& line : difference_lines(failure.first->differences,
                                            broken.runs < sweep.scenarios[broken.scenario].runs))
    lines.push_back(std::move(line));
  lines.push_back(shown_command(failure.first->repro));
  if (const std::string& saved = failure.first->saved_repro; !saved.empty())
    lines.push_back("after an edit: " + shown_command(saved));

  std::string text = head + printable(first.sentence) + '\n';
  for (const std::string& line : lines) text += "    " + printable(line) + '\n';
  return text;
}

std::string failed_tests_text(const SweepResult& sweep, const Summary& summary, bool names_all) {
  std::vector<std::pair<const Failure*, std::string>> stories;  // each with its first failure
  for (const SameFailures& same : entries_of_tests(summary, names_all)) {
    const Failure& failure = *same.front();
    auto story = std::ranges::find_if(
        stories, [&](const auto& told) { return have_same_story(*told.first, failure); });
    if (story != stories.end())
      story->second += further_failure_line(failure, *story->first, sweep);
    else
      story = stories.emplace(story, &failure, '\n' + failed_test_text(failure, sweep));
    story->second += other_tests_line(same, sweep);
  }
  std::string failed;
  for (const auto& [first, text] : stories) failed += text;
  return failed.empty() ? "" : "\nFailed tests:\n" + failed;
}

std::string names_of_failed_tests(const SweepResult& sweep, const Summary& summary,
                                  std::size_t columns) {
  constexpr std::size_t kMostNames = kScreenLines / 2;
  std::set<std::string> names;
  Screen lines(columns);
  for (const FailureSummary& one : summary.failures) {
    if (one.is_known) continue;
    const std::string& name =
        one.failure != nullptr ? test_of(*one.failure, sweep) : one.run->scenario;
    const bool has_run = one.run != nullptr && !one.run->violations.empty();
    if (!names.insert(name).second || names.size() > kMostNames) continue;
    // The message gives way to a long name.
    const std::size_t room = std::max(columns - std::min(columns, name.size() + 5), columns / 3);
    lines.verbatim(
        "  ",
        name + "   " + fitted(has_run ? one.run->violations.front().sentence : one.cause, room));
  }
  if (names.size() > kMostNames)
    lines.row("  ", "and " + counted(names.size() - kMostNames, "other"));
  return names.empty() ? "" : "\nThe failed tests, in short:\n" + lines.text();
}

std::string tolerated_tests_text(const SweepResult& sweep, const Summary& summary, bool in_full) {
  std::vector<const Failure*> failures;
  for (const FailureSummary& one : summary.failures)
    if (one.is_tolerated) failures.push_back(one.failure);
  std::ranges::stable_sort(
      failures, {}, [](const Failure* one) { return one->first->violations.front().margin_us; });
  std::string text;
  std::set<std::string> named;
  for (const Failure* const failure : failures)
    if (in_full)
      text += '\n' + failed_test_text(*failure, sweep);
    else if (named.insert(test_of(*failure, sweep)).second)
      text += tolerated_test_line(*failure, sweep);
  if (text.empty()) return {};
  return std::string("\nTests that depend on speed, which does not fail the sweep (see ") +
         (in_full ? "" : "--details, ") + "--hold and --any-speed):\n" + text;
}

std::string skipped_tests_text(const SweepResult& sweep, bool names_all) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const SweptScenario& test : sweep.scenarios) {
    if (test.together_of > 0) continue;
    const TestOutcome outcome = outcome_of(test, sweep);
    if (outcome == TestOutcome::skipped)
      by_reason[test.runs > 0 ? test.skip_reason : test.together.skip_reason].push_back(test.file);
    if (outcome == TestOutcome::passed && test.skipped > 0)
      by_reason[test.skip_reason].push_back(test.file + " (in " + grouped(test.skipped) + " of " +
                                            counted(test.runs, "run") + ')');
  }
  TextLines lines;
  for (const auto& [reason, names] : by_reason) {
    const std::string why = reason.empty() ? "" : "   " + reason;
    if (names_all || names.size() <= 2)
      for (const std::string& name : names) lines.push_back(name + why);
    else
      lines.push_back(names.front() + " and " + counted(names.size() - 1, "other") + why);
  }
  return listed("Skipped", lines);
}

}  // namespace quorate::reports
