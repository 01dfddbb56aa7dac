#include "reports/text/untested_text.h"

#include <algorithm>

#include "reports/model/warning.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

std::string unshown_text(const std::string& sentence, const UnshownMistake& unshown,
                         std::size_t columns) {
  std::string text = '\n' + wrapped(sentence, 0, columns);
  if (!unshown.shown_by.empty())
    text += "A run that shows it:\n  " + shown_command(unshown.shown_by) + '\n';
  return text;
}

// The lines are not filled, so that a search finds their words and keys can be copied.
std::string notices_text(const std::string& file, const std::vector<FaultNotice>& notices) {
  constexpr std::size_t kMostShown = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(notices.size(), kMostShown); ++i)
    text += printable(file + ": " + notices[i].sentence()) + "\n  " +
            printable(notices[i].correction) + '\n';
  if (notices.size() > kMostShown)
    text += "--json lists " + grouped(notices.size() - kMostShown) + " more.\n";
  return text.empty() ? text : '\n' + text;
}

}  // namespace

std::vector<std::string> without_notice(std::vector<std::string> faults,
                                        const std::vector<FaultNotice>& notices) {
  for (const FaultNotice& notice : notices) std::erase(faults, notice.fault);
  return faults;
}

std::string evidence_text(const EvidenceByPromise& all, std::uint64_t runs) {
  std::vector<std::string> lines;
  for (const auto& [promise, one] : all) {
    const std::string in_runs =
        runs == 1 ? "" : ", in " + grouped(one.runs) + " of " + counted(runs, "run");
    lines.push_back(promise + ": " +
                    (one.judged == 0
                         ? "nothing; " + one.reason()
                         : counted(one.judged, one.unit) + ", " + grouped(one.after_fault) +
                               (one.faults_are_holds ? " of them with a held thread"
                                                     : " of them after a fault") +
                               in_runs));
  }
  return listed("Evidence", lines);
}

std::string waivers_text(const std::vector<Waiver>& waivers) {
  std::string text;
  for (const Waiver& waiver : waivers) {
    text += "\nNot checked: " + printable(waiver.subject) + ", in " + counted(waiver.runs, "run") +
            ":\n";
    for (const Waiver::Reason& one : waiver.reasons)
      text += "  " + counted(one.runs, "run") + ": " + printable(one.text) + "\n    " +
              shown_command(one.command) + '\n';
  }
  return text;
}

std::string untested_text(const ReplayResult& run, std::size_t columns) {
  std::string text =
      listed("Faults that did not strike, because their trigger never happened",
             without_notice(run.never_struck, run.notices)) +
      listed("Faults that struck after the last answer, so that only the logs could show them",
             without_notice(run.struck_late, run.notices)) +
      notices_text(run.scenario, run.notices);
  for (const std::string& warning : warning_lines(run.observations)) {
    text += '\n';
    for (const std::string& line : sim::split_lines(warning)) text += printable(line) + '\n';
  }
  if (!run.mistake.empty() && run.violations.empty())
    text += unshown_text(
        "The mistake " + run.mistake + " does not show here: " +
            (run.unshown.changes_nothing ? "the run is the same without it."
                                         : "it changes what happens, but breaks no check."),
        run.unshown, columns);
  return text;
}

std::string untested_text(const SweepResult& sweep, std::size_t columns) {
  if (sweep.mistake.empty() || sweep.violations > 0 || sweep.runs == 0) return {};
  return unshown_text("The mistake " + sweep.mistake + " breaks no check in any of these runs.",
                      sweep.unshown, columns);
}

}  // namespace quorate::reports
