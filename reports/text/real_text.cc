// A replay in both worlds, in text.
#include "reports/text/text_report.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/table.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

namespace {

struct Verdict {
  const char* words;
  Paint paint;
};

Verdict verdict_on(const RealReplayResult& replay) {
  if (replay.outcome == "agrees") return {"the real and the simulated run agree", Paint::good};
  if (replay.outcome == "differs") return {"THE REAL AND THE SIMULATED RUN DIFFER", Paint::bad};
  if (replay.outcome == "holds")
    return {"the runs differ, but every guarantee is kept", Paint::good};
  if (replay.outcome == "broken" && replay.plays == 0)
    return {"THE SIMULATED RUN VIOLATES A CHECK", Paint::bad};
  if (replay.is_only_unexpected)
    return {replay.parting
                ? "AN EXPECTATION IS NOT MET; the runs differ, but every guarantee is kept"
                : "AN EXPECTATION IS NOT MET; the real and the simulated run agree",
            Paint::bad};
  if (replay.outcome == "broken") return {"A GUARANTEE IS BROKEN", Paint::bad};
  if (replay.plays > 0) return {"the runs differ by chance, and can't be compared", Paint::plain};
  return {"can't be run with real processes: nothing was compared", Paint::plain};
}

std::string where_they_part(const Parting& parting) {
  Table table({Align::left, Align::left}, false);
  table.row({{"simulated"}, {parting.simulated}});
  table.row({{"real"}, {parting.real}});
  return "\nThe first difference: " + parting.about + "\n" + table.text(2);
}

std::string faults_of(const RealReplayResult& replay) {
  std::string made, not_made;
  for (const RealFaultResult& fault : replay.faults) {
    if (fault.why_not.empty())
      made += "  " + fault.fault + "\n    by " + fault.made_by + "\n";
    else
      not_made += "  " + fault.fault + "\n    " + fault.why_not + "\n";
  }
  const bool played = replay.plays > 0;
  std::string text;
  if (!not_made.empty())
    text += "\nFaults that can't be produced with real processes, and why:\n" + not_made;
  if (!made.empty())
    text += std::string(played ? "\nFaults that were produced:\n"
                               : "\nFaults that could be produced:\n") +
            made;
  return text;
}

std::string guarantees_of(const RealReplayResult& replay) {
  if (!replay.broken.empty()) return "\n" + replay.broken + "\n";
  return listed("Holds in the real run", replay.owed);
}

std::string compared(const RealReplayResult& replay) {
  Table table({Align::left, Align::right, Align::left}, false);
  table.row(
      {{"records"}, {grouped(replay.records)}, {"with their LSNs, in the logs of all nodes"}});
  table.row({{"answers"}, {grouped(replay.answers)}, {"to the clients, each one's in order"}});
  if (replay.owed.empty())
    table.row({{"acks"}, {grouped(replay.acks)}, {"their statuses, by follower and LSN"}});
  return "\nCompared:\n" + table.text(2);
}

}  // namespace

void write_text(std::ostream& out, const RealReplayResult& replay, TextOptions options) {
  const Verdict verdict = verdict_on(replay);
  std::string text = replay.scenario + ", seed " + std::to_string(replay.seed) + ": " +
                     painted(verdict.words, verdict.paint, options.colour) + "\n";
  text += replay.about + "\n";
  if (!replay.cluster.empty()) text += replay.cluster + "\n";
  for (const std::string& reason : replay.why_not)
    text += "\nNot with real processes: " + reason + "\n";
  text += guarantees_of(replay);
  if (replay.parting) text += where_they_part(*replay.parting);
  if (!replay.waited_for.empty())
    text += "\nThe real run was stopped, since it waited too long for this: " + replay.waited_for +
            "\n";
  text += faults_of(replay);
  if (replay.plays > 0) text += compared(replay);
  for (const std::string& note : replay.notes) text += "\n" + note + "\n";
  text += "\nthe same run in the simulator: " + shown_command(replay.simulated) + "\n";
  put(out, text);
}

}  // namespace quorate::reports
