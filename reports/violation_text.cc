#include "reports/violation_text.h"

#include "reports/table.h"
#include "reports/utf8.h"
#include "reports/words.h"

namespace quorate::reports {

std::string check_text(const Violation& violation) {
  if (violation.tier.empty()) return violation.check;
  return violation.check + " (" + violation.tier + ')';
}

std::string violation_text(const ReplayResult& run) {
  if (run.violations.empty()) return {};
  const Violation& first = run.violations.front();

  std::string out = printable(first.sentence) + '\n';
  Table facts;
  facts.row("check", check_text(first));
  if (!first.clause.empty())
    facts.row("breaks", first.clause + " of the fault model: " + first.clause_says);
  facts.row("virtual time", virtual_time(first.at_us));
  out += facts.text(2);

  out += listed("The last events before it", first.last_lines);
  std::vector<std::string> others;
  for (std::size_t i = 1; i < run.violations.size(); ++i) {
    const Violation& also = run.violations[i];
    const char* comma = also.tier.empty() || also.clause.empty() ? "" : ", ";
    const std::string about = also.tier + comma + also.clause;
    others.push_back(also.check + (about.empty() ? "" : " (" + about + ')') + " at " +
                     virtual_time(also.at_us) + ": " + also.sentence);
  }
  out += listed("Also broken in this run", others);
  if (!run.repro.empty()) out += "\nTo see it again:\n  " + printable(run.repro) + '\n';
  if (!run.shrink.empty()) out += "\nTo make it smaller:\n  " + printable(run.shrink) + '\n';
  if (!run.history.empty())
    out += "\nTo check only what its clients saw:\n  quorate check " +
           printable(shell_word(run.history)) + '\n';
  return out;
}

}  // namespace quorate::reports
