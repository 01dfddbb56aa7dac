#include "reports/text/summary_text.h"

#include <map>

#include "reports/text/screen.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {

std::string warnings_text(const Summary& summary, const TextOptions& options) {
  constexpr std::size_t kMostOfOneName = 3, kMostLines = 4;
  Screen lines(options.details ? SIZE_MAX : options.screen_columns);
  std::map<WarningName, std::size_t> counts;
  std::uint64_t omitted = 0;
  for (const Warning& warning : summary.warnings) {
    if (is_told_with_test(warning)) continue;
    if (++counts[warning.name] > kMostOfOneName && !options.details) {
      ++omitted;
      continue;
    }
    lines.row("warning[" + std::string(to_text(warning.name)) + "]: ", warning.text, kMostLines);
    for (const std::string& line : sim::split_lines(warning.advice))  // a key is there to be pasted
      line.starts_with('"') ? lines.verbatim("  ", line) : lines.wrap("  ", line);
    lines.verbatim("  ", shown_command(warning.command));
  }
  if (omitted > 0) lines.row("", "--details lists " + counted(omitted, "more warning") + '.');
  return lines.size() == 0 ? "" : '\n' + lines.text();
}

std::string objections_text(const Summary& summary, const TextOptions& options) {
  std::string text;
  for (const Objection& objection : summary.objections) {
    if (objection.verdict == SweepVerdict::interrupted) continue;
    const std::string word = word_for(objection.verdict);
    Screen lines(options.details ? SIZE_MAX : options.screen_columns);
    lines.row(word + ": ", objection.text, kScreenLines);
    text += '\n' + painted(word, Paint::bad, options.colour) + lines.text().substr(word.size());
  }
  return text;
}

std::string last_line_of(const Summary& summary, const TextOptions& options) {
  return painted(summary.word, summary.has_passed_so_far() ? Paint::good : Paint::bad,
                 options.colour) +
         ": " +
         (options.details ? printable(summary.conclusion) : fitted(summary.conclusion, SIZE_MAX)) +
         '\n';
}

}  // namespace quorate::reports
