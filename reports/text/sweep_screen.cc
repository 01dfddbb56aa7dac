#include "reports/text/sweep_screen.h"

#include <algorithm>
#include <set>
#include <utility>

#include "reports/text/failure_screen.h"
#include "reports/text/failure_text.h"
#include "reports/text/summary_text.h"
#include "reports/text/untested_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"

namespace quorate::reports {

namespace {

class SweepScreen {
 public:
  SweepScreen(const SweepResult& sweep, const Summary& summary, const TextOptions& options)
      : sweep_(sweep), summary_(summary), options_(options) {
    for (const FailureSummary& failure : summary.failures)
      if (failure.is_told()) failures_.push_back(failure);
  }

  std::string with_failures() const {
    const std::string ending = ending_of_failures();
    if (failures_.size() == 1 && has_story(failures_.front()))
      return story(failures_.front(), sim::split_lines(ending).size()) + ending;
    std::string text;
    std::set<std::string> told;  // one run may have several failures
    for (const FailureSummary& failure : failures_)
      if (has_story(failure) && told.size() < kMostStories &&
          told.insert(failure.run->repro).second)
        text += story(failure, 0) + '\n';
    return text + list_of_failures() + '\n' + ending;
  }

  std::string without_failures() const {
    constexpr std::string_view kLongestLabel = "not tested  ";
    Screen rows(options_.screen_columns, kLongestLabel.size());
    rows.wrap("injected", summary_.injected);
    rows.list("checked", summary_.checked);
    rows.list("tolerated", summary_.tolerated);
    add_aborts(rows);
    const char* label = "not checked";
    for (const Waiver& waiver : summary_.waivers)
      rows.wrap(std::exchange(label, ""), waiver.sentence());
    rows.list("not tested", summary_.not_tested);
    add_kept(rows);
    add_notes(rows);
    add_run_without_verdict(rows);
    const Shards& shards = sweep_.shards;
    rows.row("seeds", std::to_string(sweep_.first_seed) + ".." + std::to_string(sweep_.last_seed) +
                          (shards.count == 1 ? ""
                                             : ", " + grouped(shards.included.size()) + " of " +
                                                   counted(shards.count, "shard")) +
                          " (--details prints the full report)");
    if (const std::string longer = longer_sweep(sweep_);
        summary_.verdict == SweepVerdict::passed && !longer.empty())
      rows.verbatim("few runs", "for rarer bugs: " + shown_command(longer));
    rows.row("time", wall_time(sweep_.seconds));
    rows.wrap("", overrun_text(sweep_));
    if (sweep_.runs > 0) rows.row("digest", hex16(sweep_.digest));
    return rows.text() + untested_text(sweep_, options_.screen_columns) +
           objections_text(summary_, options_) + warnings_text(summary_, options_) + '\n' +
           last_line_of(summary_, options_);
  }

 private:
  static bool has_story(const FailureSummary& failure) {
    return failure.run != nullptr && !failure.run->violations.empty();
  }

  std::string story(const FailureSummary& failure, std::size_t lines_below) const {
    Screen rows(options_.screen_columns, kLabelColumns);
    add_next_steps(*failure.run, rows);
    add_other_forms(failure, rows);
    if (const KeptFailure* const kept = failure.kept) {
      const bool is_new = kept->state == KeptState::is_new;
      rows.verbatim("saved", kept->file + " (" + std::string(name_of(kept->state).words) +
                                 (is_new ? R"(; "known": true accepts it))" : ")"));
      rows.wrap("", kept->is_known ? known_text(*kept, sweep_) : nearby_text(*kept));
      if (!kept->saved_as.empty() && kept->saved_as != kept->file)
        rows.verbatim("", kept->saved_as + " (new, with this run)");
    }
    std::string advice;
    if (failure.failure != nullptr)
      advice = match_advice(failure.failure->proposed_match);
    else if (failure.kept != nullptr)
      advice = match_advice(failure.kept->proposed_match);
    for (const std::string& line : sim::split_lines(advice)) rows.verbatim("", line);
    const std::size_t used = std::min(kScreenLines, rows.size() + lines_below);
    return failure_screen(*failure.run, kScreenLines - used, options_) + rows.text();
  }

  void add_other_forms(const FailureSummary& told, Screen& rows) const {
    const char* label = "also as";
    for (const FailureSummary& one : summary_.failures) {
      if (!one.is_other_form || one.check != told.check || one.cause == told.cause) continue;
      const bool has_own_file = one.kept != nullptr && one.kept != told.kept;
      rows.wrap(std::exchange(label, ""),
                one.cause + " (" + one.rate + "): " +
                    (has_own_file ? one.kept->file
                                  : one.run->scenario + ", seed " + std::to_string(one.run->seed)));
    }
  }

  // Returns "fixed: passes, and so do 31 similar runs".
  static std::string state_text(const KeptFailure& kept) {
    const std::string nearby = nearby_text(kept);
    return std::string(name_of(kept.state).words) + (nearby.empty() ? "" : ": " + nearby);
  }

  std::string list_of_failures() const {
    Table table({Align::right, Align::left, Align::left}, false);
    for (const FailureSummary& one : failures_) {
      if (one.failure == nullptr) {
        table.row({one.rate, sim::without_folder(one.kept->file), {"|"}});
        continue;
      }
      const auto [scenario, seed] = told_run_of(*one.failure, sweep_);
      table.row({counted(runs_of(*one.failure), "run"),
                 sim::without_folder(scenario) + ", seed " + std::to_string(seed),
                 {"|"}});
    }
    // The causes take the place of the last column, so that a long one wraps within it.
    Screen lines(options_.screen_columns);
    auto failure = failures_.begin();
    for (const std::string& line : sim::split_lines(table.text(0)))
      lines.wrap(line.substr(0, line.size() - 1), failure++->cause);
    return lines.text();
  }

  std::string ending_of_failures() const {
    Screen rows(options_.screen_columns, kLabelColumns);
    std::vector<std::string> warnings;
    for (const KeptFailure& kept : sweep_.kept) {
      if (kept.state == KeptState::fixed || kept.state == KeptState::changed)
        rows.wrap("saved", kept.file + " (" + state_text(kept) + ')');
      if (const std::string names = migration_text(kept); !names.empty())
        rows.wrap("saved", kept.file + " (" + names + ')');
      if (const std::string advice = search_advice(kept); !advice.empty())
        rows.verbatim("", advice);
    }
    for (const KeptFailure& kept : sweep_.kept)
      if (kept.shows_another && !adds_failure(kept, sweep_))
        rows.verbatim("saved", kept.file + " (its run now fails in another way, as above)");
    for (const Objection& objection : summary_.objections) rows.wrap("besides", objection.text);
    for (const Warning& warning : summary_.warnings)
      if (!std::ranges::contains(warnings, to_text(warning.name)))
        warnings.emplace_back(to_text(warning.name));
    if (summary_.warnings.size() == 1)
      rows.wrap("warning", warnings.front() + ": " + summary_.warnings.front().text);
    else if (!warnings.empty())
      rows.wrap("warning", sim::join(warnings, ", ") + " (--details explains each)");
    rows.wrap("time", overrun_text(sweep_));
    if (sweep_.runs > 0) rows.row("digest", hex16(sweep_.digest));
    return rows.text() + '\n' + last_line_of(summary_, options_);
  }

  void add_kept(Screen& rows) const {
    std::uint64_t still_fixed = 0, similar_runs = 0;
    for (const KeptFailure& kept : sweep_.kept) {
      if (kept.state == KeptState::still_fixed && !kept.is_known) {
        ++still_fixed;
        similar_runs += kept.nearby_runs;
        continue;
      }
      const std::string known = known_text(kept, sweep_);
      rows.verbatim(
          "saved", kept.file + " (" +
                       (known.empty() ? state_text(kept) : std::string(name_of(kept.state).words)) +
                       ')');
      if (!known.empty()) rows.row("", kept.place + ": " + known, 3);
      rows.wrap("", migration_text(kept));
      if (const std::string advice = search_advice(kept); !advice.empty())
        rows.verbatim("", advice);
    }
    if (still_fixed > 0)
      rows.row("saved", counted(still_fixed, "failure") + " (still fixed, also in " +
                            counted(similar_runs, "similar run") + ')');
  }

  void add_aborts(Screen& rows) const {
    constexpr std::size_t kMostAborts = 8;
    const std::vector<std::string>& aborts = summary_.aborts;
    for (std::size_t nth = 0; nth < std::min(aborts.size(), kMostAborts); ++nth)
      rows.row(nth == 0 ? "aborted" : "", aborts[nth], 2);
    if (aborts.size() > kMostAborts)
      rows.row("", "--json lists " + counted(aborts.size() - kMostAborts, "more message"));
  }

  void add_notes(Screen& rows) const {
    constexpr std::size_t kMostNotes = 3;
    std::size_t notes = 0;
    for (const auto& [one, runs] : sweep_.observations)
      if (one.kind == Observation::Kind::remark && !one.is_minor &&
          !std::ranges::contains(summary_.warnings, one.text, &Warning::text) &&
          ++notes <= kMostNotes)
        rows.row("note", "in " + counted(runs, "run") + ": " + one.text, 3);
    if (notes > kMostNotes) rows.row("", "and " + counted(notes - kMostNotes, "more note"));
    if (const auto calls =
            texts_of(sweep_.observations, Observation::Kind::missing_call, /*with_minor=*/false);
        !calls.empty())
      rows.row("note", "these calls failed, as the simulator lacks them: " + sim::join(calls, ", "),
               2);
  }

  // The first one. The objection has its reason.
  void add_run_without_verdict(Screen& rows) const {
    constexpr std::size_t kMostThreadLines = 8;
    for (const SweptScenario& scenario : sweep_.scenarios) {
      if (scenario.given_up.named.empty()) continue;
      const GivenUp::Run& run = scenario.given_up.named.front();
      rows.verbatim("no verdict", shown_command(run.repro));
      const std::size_t most_lines = rows.size() + kMostThreadLines;
      for (const Clue& wait : run.waits) {
        rows.row("", wait.words, 2);
        for (const std::string& frame : wait.stack) rows.row("", "  " + frame);
      }
      rows.truncate(most_lines);
      return rows.append(node_lines(run.nodes, options_.screen_columns));
    }
  }

  const SweepResult& sweep_;
  const Summary& summary_;
  const TextOptions& options_;
  std::vector<FailureSummary> failures_;  // those that fail the sweep, each in one form
};

}  // namespace

std::string sweep_screen(const SweepResult& sweep, const Summary& summary,
                         const TextOptions& options) {
  const SweepScreen screen(sweep, summary, options);
  return summary.verdict == SweepVerdict::violated ? screen.with_failures()
                                                   : screen.without_failures();
}

}  // namespace quorate::reports
