#include "reports/untested_text.h"

#include "reports/utf8.h"
#include "reports/words.h"

namespace quorate::reports {

namespace {

std::string unshown_text(const std::string& sentence, const UnshownMistake& unshown,
                         std::size_t columns) {
  std::string text = '\n' + wrapped(sentence, 0, columns);
  if (!unshown.shown_by.empty())
    text += "A run that shows it:\n  " + printable(unshown.shown_by) + '\n';
  return text;
}

}  // namespace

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

std::string untested_text(const ReplayResult& run, std::size_t columns) {
  std::string text =
      listed("Faults that did not strike, because their trigger never happened", run.never_struck) +
      listed("Faults that struck after the last answer, so that only the logs could show them",
             run.struck_late);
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
