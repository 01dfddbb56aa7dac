#include "sim/cli/man_page.h"

#include "core/base/config/config.h"
#include "sim/harness/commands/help_text.h"
#include "sim/support/system/installation.h"

namespace quorate::cli {

namespace {

// So that troff prints the text as it is: `\` and `-` mean something to it everywhere, `.` and `'`
// at the beginning of a line.
std::string troff(const std::string& text) {
  std::string escaped;
  bool line_begins = true;
  for (const char c : text) {
    if (line_begins && (c == '.' || c == '\'')) escaped += "\\&";
    if (c == '\\')
      escaped += "\\e";
    else if (c == '-')
      escaped += "\\-";
    else
      escaped += c;
    line_begins = c == '\n';
  }
  return escaped;
}

// "\fB--page\fR \fIFILE\fR"
std::string troff_name(const Option& option) {
  std::string text = (option.is_positional() ? "\\fI" : "\\fB") + troff(option.name) + "\\fR";
  if (!option.value_name.empty()) text += " \\fI" + troff(option.value_name) + "\\fR";
  if (option.repeats()) text += "...";
  return text;
}

std::string section_of(const Program& program, const Command& command) {
  std::string text =
      ".SS " + troff(program.name + ' ' + usage_of(command)) + "\n" + troff(command.help);
  if (!text.ends_with('.') && !text.ends_with('?')) text += ".";
  text += "\n";
  for (const Option& option : shown_options(command))
    text += ".TP\n" + troff_name(option) + "\n" + troff(option.help) + "\n";
  text += ".PP\n.nf\n";
  for (const std::string& example : command.short_help.examples)
    text += troff(program.name + ' ' + command.name + ' ' + example) + '\n';
  text += ".fi\n";
  if (!command.footer.empty()) text += ".PP\n.nf\n" + troff(command.footer) + "\n.fi\n";
  return text;
}

}  // namespace

std::string man_page(const Program& program) {
  std::string page = ".TH QUORATE 1 \"\" \"quorate " QUORATE_VERSION "\" \"User Commands\"\n";
  page += ".SH NAME\nquorate \\- deterministic simulation testing for distributed systems\n";
  page += ".SH SYNOPSIS\n\\fBquorate\\fR \\fICOMMAND\\fR [\\fIOPTIONS\\fR] [\\fIFILE\\fR...]\n";
  page += ".SH DESCRIPTION\n" + troff(program.help) + "\n";
  page += "Each command takes \\fB\\-\\-help\\fR and \\fB\\-\\-help\\-all\\fR.\n";
  page += ".SH EXAMPLES\n.nf\n";
  for (const std::string& example : program.examples)
    page += troff(program.name + ' ' + example) + '\n';
  page += ".fi\n.SH COMMANDS\n";
  for (const Command& command : program.commands) page += section_of(program, command);
  page +=
      ".SH EXIT STATUS\n"
      ".TP\n0\nPassed, or done.\n"
      ".TP\n1\nA check was violated.\n"
      ".TP\n2\nBad input, or the output could not be written.\n"
      ".TP\n3\nA bug in quorate.\n"
      ".TP\n4\nUndecided: no check was violated, but something could not be run or checked.\n"
      ".TP\n130\nInterrupted.\n"
      ".PP\nA command with other exit codes lists them above.\n"
      ".SH FILES\n.TP\n" +
      troff(sim::scenario_folder(/*only_installed=*/true)) +
      "\nThe scenarios, and their JSON schema.\n"
      ".TP\n" +
      troff(sim::manual_folder()) + "\nThe manual. Its index is sim/docs/README.md.\n";
  return page;
}

}  // namespace quorate::cli
