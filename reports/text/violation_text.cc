#include "reports/text/violation_text.h"

#include <algorithm>

#include "reports/text/differences_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

std::string percent_text(std::uint64_t failed, std::uint64_t runs) {
  return runs == 0 ? "" : std::to_string((100 * failed + runs / 2) / runs) + " %";
}

std::string chances_text(const Why& why) {
  if (why.chances.empty()) return {};
  Table table({Align::right, Align::left, Align::right, Align::left}, false);
  for (const Chance& chance : why.chances) {
    const std::string percent = percent_text(chance.failed, why.runs);
    if (chance.at_us < 0)
      table.row({percent, {"at"}, {"the start"}});
    else if (chance.is_rise)
      table.row(
          {percent, {chance.is_sudden ? "at" : "by"}, virtual_time(chance.at_us), chance.words});
  }
  return "\nThe chance of this failure, in " + counted(why.runs, "run") +
         " that go on from there with new random choices:\n" + table.text(2);
}

std::string needs_text(const Why& why) {
  if (why.faults.empty()) return why.is_cut_short ? "" : "\nIt needs no fault: none has struck.\n";
  Table table({Align::left, Align::right, Align::right, Align::right, Align::left}, false);
  table.row({{""}, {"with"}, {"without"}});
  for (const FaultNeed& fault : why.faults)
    table.row({{fault.is_needed    ? "needed"
                : fault.group > 0  ? "replaceable"
                : fault.is_unclear ? "unclear"
                                   : "not needed"},
               percent_text(fault.failed.with, fault.failed.runs),
               percent_text(fault.failed.without, fault.failed.runs),
               virtual_time(fault.at_us),
               fault.words});
  std::string text =
      "\nThe chance of this failure with and without each fault, from just before that fault:\n" +
      table.text(2);
  if (std::ranges::any_of(why.faults, &FaultNeed::is_unclear))
    text +=
        "  Unclear: this very run passes without it, but too few similar runs fail; raise "
        "--runs.\n";
  for (const FaultGroup& group : why.groups)
    text += '\n' + wrapped(group_sentences(group), 0, kTextColumns);
  if (why.fails_without_faults) text += "\nIt needs no fault: it also fails without all of them.\n";
  return text;
}

std::string clues_text(const std::string& title, const std::vector<Clue>& clues) {
  constexpr std::size_t kTimeColumns = 14;
  std::vector<std::string> lines;
  for (const Clue& clue : clues) {
    const std::string time = clue.at_us ? virtual_time(*clue.at_us) + "  " : "";
    const std::size_t pad =
        clue.at_us ? kTimeColumns + 2 - std::min(time.size(), kTimeColumns + 2) : 0;
    lines.push_back(std::string(pad, ' ') + time + clue.words);
    for (const std::string& frame : clue.stack) lines.push_back("    " + frame);
  }
  return listed(title, lines);
}

}  // namespace

std::string group_sentences(const FaultGroup& group) {
  std::string kinds;
  for (const std::string& kind : group.kinds) kinds += (kinds.empty() ? "" : " or ") + kind;
  std::string text = "It needs a fault of the kind " + kinds + ", but no particular one: " +
                     counted(group.struck + group.later, "fault") + " can replace each other";
  if (group.later > 0) text += ", including " + grouped(group.later) + " that had not struck yet";
  if (group.failed.with == 0) return text + ". This run does not fail without them.";
  return text + ". The chance is " + percent_text(group.failed.with, group.failed.runs) +
         " with them, and " + percent_text(group.failed.without, group.failed.runs) + " without.";
}

std::string why_text(const Why& why, bool is_full) {
  return (is_full || why.faults.empty() ? chances_text(why) : "") + needs_text(why) +
         (why.without_verdict == 0 ? ""
                                   : '\n' + counted(why.without_verdict, "run") +
                                         " had no verdict, and counted as not failing.\n") +
         (why.is_cut_short ? "\nThe search was cut short; --for gives it more time.\n" : "");
}

std::string waits_text(const std::vector<Clue>& waits) {
  return clues_text("What the threads wait for", waits);
}

std::string check_text(const Violation& violation) {
  if (violation.tier.empty()) return violation.check;
  return violation.check + " (" + violation.tier + ')';
}

std::string symbols_advice(const std::vector<std::string>& stack) {
  if (stack.empty()) return {};
  const std::string file = stack.front().substr(0, stack.front().find("+0x"));
  if (file == stack.front() || file.find(".so") == file.npos || file.find(' ') != file.npos)
    return {};
  return "(debug symbols for " + file + " would name its functions)";
}

std::string holds_text(const std::vector<Clue>& holds) {
  return clues_text("The holds of threads that matter", holds);
}

std::string violation_text(const ReplayResult& run) {
  if (run.violations.empty()) return {};
  const Violation& first = run.violations.front();

  std::string out = printable(first.sentence) + '\n';
  Table facts;
  facts.row("check", check_text(first));
  if (!first.clause.empty())
    facts.row("breaks", first.clause + " of the fault model: " + first.clause_says);
  facts.row("simulated time", virtual_time(first.at_us));
  if (first.stalled_at_us) facts.row("progress stops", virtual_time(*first.stalled_at_us));
  if (!first.needed_speed.empty()) facts.row("needs", first.needed_speed);
  if (!first.advice.empty()) facts.row("advice", first.advice);
  if (!run.page.empty()) facts.row("page", run.page);
  out += facts.text(2);

  if (!first.cycle.empty())
    out += "\nEach of these transactions must come before the next:\n" + cycle_text(first.cycle);
  out += listed("The stack", first.stack);
  out += holds_text(first.holds);
  if (first.followed.empty()) out += waits_text(first.waits);
  const std::string text = first.followed.empty() ? "The missing value" : printable(first.followed);
  out += clues_text(text + " on the disks", first.trail);
  if (run.why) out += why_text(*run.why, /*is_full=*/true);
  out += listed("What led to it", first.last_lines);
  if (!first.followed.empty()) out += waits_text(first.waits);
  out += listed("The states of the nodes", first.standings);
  out += differences_text(run.differences, may_need_faults(run));
  std::vector<std::string> others;
  for (std::size_t i = 1; i < run.violations.size(); ++i) {
    const Violation& also = run.violations[i];
    const char* comma = also.tier.empty() || also.clause.empty() ? "" : ", ";
    const std::string about = also.tier + comma + also.clause;
    others.push_back(also.check + (about.empty() ? "" : " (" + about + ')') + " at " +
                     virtual_time(also.at_us) + ": " + also.sentence);
  }
  out += listed("Also broken in this run", others);
  if (run.real) out += '\n' + confirmation_text(*run.real);
  if (!run.explain.empty() && !run.repro.empty() && !run.why)
    out += "\nTo see when it became likely, and to get a page of it:\n  " +
           shown_command(run.explain) + '\n';
  if (!run.repro.empty()) out += "\nTo see it again:\n  " + shown_command(run.repro) + '\n';
  if (!run.saved_repro.empty())
    out += "\nTo look for it after an edit:\n  " + shown_command(run.saved_repro) + '\n';
  if (!run.shrink.empty()) out += "\nTo make it smaller:\n  " + shown_command(run.shrink) + '\n';
  if (!run.history.empty())
    out += "\nTo check only what its clients saw:\n  " +
           shown_command(ShellCommand{{"quorate", "check", run.history}}) + '\n';
  return out;
}

}  // namespace quorate::reports
