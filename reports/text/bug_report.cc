#include "reports/text/bug_report.h"

#include <algorithm>
#include <cctype>
#include <sstream>

#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

using Texts = std::vector<std::string>;

// What a program does that fails a check.
constexpr std::pair<std::string_view, const char*> kDeeds[] = {
    {"always_alive", "crashes, or does not start"},
    {"eventually_up", "keeps crashing"},
    {"eventually_serves", "does not serve again"},
    {"always_keeps_writes", "loses or changes a confirmed write"},
    {"always_linearizable", "gives answers that contradict each other"},
    {"always_isolated", "breaks the isolation of transactions"},
    {"always_one_log", "shows its clients different logs"},
    {"always_assertions_hold", "fails an assertion"},
    {"always_test_passes", "fails a test"},
    {"always_finally_passes", "fails a test"}};

std::string title_of(const BugReport& report) {
  std::string subject = report.subject;
  std::ranges::replace_if(
      subject, [](unsigned char one) { return std::isalnum(one) == 0 && one != '.' && one != '_'; },
      '-');
  if (!report.violation) return '`' + subject + "` with real processes: " + verdict_of(report.real);
  for (const auto& [check, deed] : kDeeds)
    if (check == report.violation->check) return '`' + subject + "` " + deed;
  return '`' + subject + "` fails the check `" + report.violation->check + '`';
}

// Indented, so that nothing in it can end it. Tabs stay, as a file may need them.
std::string code_block(const std::string& text) {
  std::string block = "\n";
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line); block += '\n') {
    block += line.empty() ? "" : "    ";
    for (std::size_t at = 0, tab = 0; tab != line.npos; at = tab + 1) {
      tab = line.find('\t', at);
      block += printable(line.substr(at, tab - at)) + (tab == line.npos ? "" : "\t");
    }
  }
  return block;
}

std::string as_lines(const Texts& lines) {
  std::string text;
  for (const std::string& line : lines) text += printable(line) + '\n';
  return text;
}

// Nothing without a text.
std::string exhibit(const std::string& introduction, const std::string& text) {
  return text.empty() ? "" : '\n' + wrapped(introduction + ':', 0, kTextColumns) + code_block(text);
}

std::string logs_text(const std::map<std::string, Texts>& logs) {
  std::string text;
  for (const auto& [machine, lines] : logs) text += "==> " + machine + " <==\n" + as_lines(lines);
  return text;
}

// Of a confirmed failure, the real run's evidence goes before the simulation's.
std::string damage_text(const BugReport& report) {
  const Confirmation& real = report.real;
  if (!report.violation)
    return exhibit("Seen with real processes, although the simulation has passed", real.seen) +
           exhibit("From the real logs", logs_text(real.logs));
  const Violation& simulated = *report.violation;
  const bool is_real = real.confirmed > 0;
  // Contradicting answers speak for themselves, and a log is only noise beside them.
  const bool shows_logs = report.has_alarm || (report.requests.empty() && simulated.cycle.empty());
  Texts trail;
  for (const Clue& clue : simulated.trail) trail.push_back(clue.words);
  return exhibit(is_real ? "Seen with real processes"
                 : report.script.text.empty()
                     ? "Seen in a simulation of Linux"
                     : "Seen in a simulation of Linux, and by the script below",
                 printable(is_real ? real.seen : simulated.sentence)) +
         exhibit("Expected", report.promise) +
         exhibit("These answers contradict each other; they are from the steps below",
                 as_lines(report.requests)) +
         exhibit("Each of these transactions must come before the next, which no order allows",
                 is_real ? real.cycle : cycle_text(simulated.cycle)) +
         exhibit("The value on the simulated disks", as_lines(trail)) +
         exhibit("In the simulation, the programs remove these files after the first fault",
                 as_lines(report.removed_files)) +
         exhibit("The stack, in the simulation", as_lines(simulated.stack)) +
         exhibit(is_real ? "From the real logs" : "From the simulated logs",
                 shows_logs ? logs_text(is_real ? real.logs : report.simulated_logs) : "");
}

std::string script_section(const Script& script) {
  if (script.text.empty()) return {};
  return "\n## Reproduce it\n" +
         exhibit(std::string("This script needs bash, the programs, and Debian's packages ") +
                     script.packages +
                     (script.needs_root ? ". Run it as root" : ". It needs no root") +
                     ". Exit code 1 shows the failure",
                 script.file.empty() ? script.text : "bash " + shell_word(script.file)) +
         '\n' + wrapped(script_sentences(script), 0, kTextColumns);
}

// Its introduction explains only what the steps have.
std::string steps_section(const BugReport& report) {
  constexpr std::pair<const char*, const char*> kHints[] = {
      {"time 0", "Time 0 is the start of the clients"},
      {" ms on", "Times count from the start of the clients"},
      {"NODE", "`NODE` is the address of a node"},
      {" dots]", "`[+9 dots]` means nine dots"},
      {"()", "`strace -f -P FILE -e inject=` can fail a call, or hold a program after one"},
      {"power",
       "To cut the power, keep the data on an ext4 image on a loop device, copy the image while it "
       "is mounted, kill the programs, and mount the copy"}};
  const std::string steps = steps_text(report.real);
  std::string introduction =
      report.starts_in_project
          ? "Each node has a machine of its own"
          : "Each machine starts with an empty `/data` as its working and home folder";
  for (const auto& [word, hint] : kHints)
    if (steps.contains(word)) (introduction += ". ") += hint;
  return "\n## Steps\n" + exhibit(introduction, steps);
}

// Or else its end.
Texts around_last_fault(const Texts& trace) {
  constexpr std::ptrdiff_t kEachSide = 12;
  const auto last = std::find_if(trace.rbegin(), trace.rend(), [](const std::string& line) {
    return line.contains(" ms  FAULT: ");
  });
  const auto middle = last == trace.rend() ? trace.end() : last.base();
  return {middle - std::min(kEachSide, middle - trace.begin()),
          middle + std::min(kEachSide, trace.end() - middle)};
}

std::string evidence_section(const BugReport& report) {
  const bool lacks_script = report.violation && report.script.text.empty();
  return "\n## How it was tested\n" +
         exhibit(
             "quorate has found this in a simulation of Linux, and has then followed the steps "
             "with real processes. These are all of those tries",
             evidence_text(report.real) + (lacks_script ? script_sentences(report.script) : "")) +
         exhibit(
             "From one of those tries. The times are of the test's own clock, which waits while "
             "programs start, and until they reach a fault",
             as_lines(around_last_fault(report.real.trace)));
}

}  // namespace

std::string script_sentences(const Script& script) {
  if (script.text.empty()) return "There is no script: " + printable(script.why_none) + '.';
  const std::string tries = " of " + counted(script.tries, "run");
  return "The script has shown the failure in " + std::to_string(script.shown) + tries +
         ", and takes about " + std::to_string(script.seconds) + " s. " +
         (script.tried_wait_s == script.wait_s
              ? ""
              : "That was with WAIT=" + std::to_string(script.tried_wait_s) +
                    " in its environment; otherwise it waits up to " +
                    std::to_string(script.wait_s) + " s for a recovery. ") +
         (script.has_control ? "Without its faults (the argument `control`) it has passed in " +
                                   std::to_string(script.tries) + tries + '.'
                             : "It needs no fault.") +
         (script.others == 0
              ? ""
              : " Before it, " + counted(script.others, "other script") + " did not work.");
}

std::string bug_report_text(const BugReport& report) {
  std::string files, versions;
  for (const auto& [title, text] : report.files)
    files += (files.empty() ? "==> " : "\n==> ") + printable(title) + " <==\n" + text +
             (text.ends_with('\n') ? "" : "\n");
  for (const std::string& version : report.versions)
    versions += (versions.empty() ? "" : "; ") + printable(version);
  return "# " + title_of(report) + '\n' + damage_text(report) + script_section(report.script) +
         steps_section(report) + evidence_section(report) + "\n## Configuration\n" +
         exhibit("The files", files) + exhibit("The variables", logs_text(report.variables)) +
         exhibit("The programs also read these, which are binary, large or private",
                 as_lines(report.files_left_out)) +
         exhibit("The versions", versions);
}

}  // namespace quorate::reports
