#include "reports/text/text_report.h"

#include <algorithm>
#include <string>

#include "reports/model/summary.h"
#include "reports/text/differences_text.h"
#include "reports/text/failure_screen.h"
#include "reports/text/name_list.h"
#include "reports/text/untested_text.h"
#include "reports/text/violation_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {
namespace {

void add_gaps_of_pass(const ReplayResult& run, Table& table) {
  if (const std::vector<std::string> exits = tolerated_exits(run.observations); !exits.empty())
    table.row("tolerated", sim::join(exits, "; "));
  for (const auto& [one, count] : run.observations)
    if (one.kind == Observation::Kind::waiver)
      table.row("not checked", one.text + " was not required, because " + one.reason);
  std::vector<std::string> promises;
  for (const auto& [promise, evidence] : run.evidence)
    if (evidence.is_needed && evidence.judged == 0) promises.push_back(promise);
  if (!promises.empty()) table.row("no evidence", sim::join(promises, ", "));
  if (const std::string nodes = unasked_nodes(run.observations); !nodes.empty())
    table.row("never asked", nodes);
}

std::string figures_of(const ReplayResult& run) {
  Table table;
  if (!run.subject.empty()) table.row("tested", run.subject);
  if (!run.cluster.empty()) table.row("cluster", run.cluster);
  for (std::size_t n = 0; n < run.variations.size(); ++n)
    table.row(n == 0 ? "variations" : "", run.variations[n]);
  if (!run.mistake.empty()) table.row("mistake", run.mistake + ", switched on");
  table.row("simulated time", virtual_time(run.virtual_us));
  table.row("events", grouped(run.happenings));
  table.row("faults", grouped(run.faults));
  if (run.committed > 0 || run.answers.ok == 0)  // programs do not say what they have committed
    table.row("committed", counted(run.committed, "record"));
  table.row("answers", grouped(run.answers.ok) + " ok, " + grouped(run.answers.timeout) +
                           " timeout, " + grouped(run.answers.error) + " error, " +
                           grouped(run.answers.lost) + " lost");
  if (run.added_requests > 0)
    table.row("not counted", counted(run.added_requests, "request") + " that checks have added");
  if (!run.reason.empty())
    table.row(run.not_judged == kTooLong ? "no verdict" : "no second run", run.reason);
  else if (run.not_judged == kTooLong)
    table.row("given up", std::string("at ") + kAtLimit);
  else if (!run.not_judged.empty())
    table.row("not judged", run.not_judged + ": too many possible orders, or no final reads");
  if (run.violations.empty() && !run.is_given_up()) add_gaps_of_pass(run, table);
  table.row("digest", hex16(run.digest));
  if (!run.build_ids.empty() && !run.violations.empty())
    table.row("build ids", "of " + counted(run.build_ids.size(), "file") + "; --json lists them");
  if (!run.history.empty()) table.row("history", run.history);
  if (!run.page.empty() && run.violations.empty()) table.row("page", run.page);
  return table.text(2);
}

std::string reached_by(const ReplayResult& run) {
  const std::vector<Probe> probes = all_probes(run.probes, run.observations);
  if (probes.empty()) return {};
  Table table({Align::left, Align::right}, false);
  for (const Probe& probe : probes) table.row(probe.name, grouped(probe.count));
  return "\nProbes reached, and how often:\n" + table.text(2);
}

// What the user has asked for, such as the result of `why`, follows the screen.
std::string short_report_of(const ReplayResult& run, const TextOptions& options) {
  Screen rows(options.screen_columns, kLabelColumns);
  add_next_steps(run, rows);
  if (!run.why) rows.verbatim("why", shown_command(run.explain));
  rows.row("digest", hex16(run.digest));
  return failure_screen(run, kScreenLines - rows.size(), options) + rows.text() +
         untested_text(run, options.columns) +
         (run.why ? why_text(*run.why, /*is_full=*/false) : "") +
         (run.real ? '\n' + confirmation_text(*run.real) : "");
}

std::string excerpt_text(const ScenariosResult& listed, std::size_t columns) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const ListedScenario& one : listed.scenarios) rows.emplace_back(one.name, one.about);
  const bool is_whole = rows.size() == listed.excerpt_of;
  return name_list(rows, columns) + '\n' + (is_whole ? "" : grouped(rows.size()) + " of ") +
         counted(listed.excerpt_of, "scenario") + ". Add --all for " +
         (is_whole ? "more on each" : "all") + ", or a word to search for.\n";
}

std::string full_list_text(const ScenariosResult& listed, std::size_t columns) {
  std::string text;
  for (const ListedScenario& scenario : listed.scenarios)
    text += printable(scenario.name) + (scenario.is_default ? " (default)\n" : "\n") +
            wrapped(printable(scenario.about), 2, columns) + '\n';
  text += counted(listed.scenarios.size(), "scenario") +
          (listed.folder.empty() ? ", built in" : " in " + printable(listed.folder)) + '\n';
  if (std::ranges::any_of(listed.scenarios, &ListedScenario::is_default))
    text += "A sweep that names no scenario runs the default ones.\n";
  return text;
}

}  // namespace

void write_text(std::ostream& out, const ReplayResult& run, TextOptions options) {
  if (!run.violations.empty() && !options.details) return put(out, short_report_of(run, options));
  std::string text = run.violations.empty() ? painted("passed", Paint::good, options.colour)
                                            : painted("VIOLATED", Paint::bad, options.colour);
  if (run.is_given_up()) text = painted("UNDECIDED", Paint::bad, options.colour);
  text += ": " + printable(run.scenario) + ", seed " + std::to_string(run.seed) + '\n';
  text += wrapped(printable(run.about), 2, options.columns) + '\n' + figures_of(run);
  if (!run.nodes.empty()) text += '\n' + node_lines(run.nodes, options.screen_columns).text();
  if (run.violations.empty())
    text += differences_text(run.differences, may_need_faults(run), options.screen_columns);
  if (options.details)
    text += reached_by(run) + evidence_text(run.evidence, 1) + ends_text(run.observations);
  else
    text += listed("Worth knowing", texts_of(run.observations, Observation::Kind::remark)) +
            listed("Aborts that were excused", excused_aborts(run.observations));
  for (const std::string& pattern : texts_of(run.observations, Observation::Kind::nearest_line))
    text += '\n' + wrapped(printable("In this run, " + unmatched_text(run.observations, pattern)),
                           0, options.columns);
  text += untested_text(run, options.columns);
  if (!run.violations.empty()) text += '\n' + violation_text(run);
  if (run.other_run && run.other_run->outcome == OtherRun::Outcome::passes)
    text += '\n' + other_run_text(*run.other_run) + '\n';
  put(out, text);
}

void write_text(std::ostream& out, const ScenariosResult& listed, TextOptions options) {
  std::string text = listed.excerpt_of > 0 ? excerpt_text(listed, options.columns)
                                           : full_list_text(listed, options.columns);
  if (!listed.scenarios.empty())
    text += "Run one by its name:\n  " + shown_command(listed.first_replay) + '\n';
  put(out, text);
}

}  // namespace quorate::reports
