#include "reports/text/drill_text.h"

#include "sim/support/text/shell_command.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

std::string struck_by(const Drill& drill) { return drill.role.empty() ? "the system" : drill.role; }

// "db lost its data"
std::string supposition_of(const Drill& drill) {
  return struck_by(drill) +
         (drill.kind == Drill::Kind::cut_off ? " were cut off for good" : " lost its data");
}

void add_clause(std::string& to, const char* separator, const std::string& clause) {
  if (!clause.empty()) to += (to.empty() ? "" : separator) + clause;
}

}  // namespace

std::string event_of(const Drill& drill) {
  return struck_by(drill) +
         (drill.kind == Drill::Kind::cut_off ? " is cut off for good" : " loses its data");
}

std::string outcome_of(const Drill& drill) {
  switch (drill.outcome) {
    case Drill::Outcome::noticed: return "noticed by " + drill.detail;
    case Drill::Outcome::unnoticed: return "NOT NOTICED; " + drill.detail;
    case Drill::Outcome::no_data: return "left out, as it has written nothing to its disks";
    case Drill::Outcome::not_made: break;
  }
  return "NOT MADE; " + drill.detail;
}

std::string drills_text(const SweepResult& sweep, bool has_all_commands) {
  std::string text;
  for (const Drill& drill : sweep.drills) {
    text += (text.empty() ? "\ndrills  " : "        ") +
            printable(event_of(drill) + ": " + outcome_of(drill)) + '\n';
    if (drill.is_missed() || has_all_commands)
      text += "          " + shown_command(drill.repro) + '\n';
  }
  return text;
}

std::string needed_drills_text(const SweepResult& sweep) {
  if (!misses_needed_drill(sweep)) return {};
  std::string text;
  for (const Drill& drill : sweep.drills) {
    if (!drill.is_needed || !drill.is_missed()) continue;
    add_clause(text, "; ",
               drill.outcome == Drill::Outcome::not_made
                   ? "the drill in which " + event_of(drill) + " could not be made"
                   : (drill.promise.empty() ? "no check would" : drill.promise + " would not") +
                         " notice if " + supposition_of(drill));
  }
  return printable(text);
}

std::string missed_drills_text(const SweepResult& sweep) {
  std::string unnoticed, not_made;
  for (const Drill& drill : sweep.drills)
    if (drill.is_missed())
      add_clause(drill.outcome == Drill::Outcome::unnoticed ? unnoticed : not_made, ", or ",
                 "if " + supposition_of(drill));
  std::string text = unnoticed.empty() ? "" : "the checks would not notice " + unnoticed;
  if (!not_made.empty()) add_clause(text, "; ", "no drill has shown what happens " + not_made);
  return printable(text);
}

std::string demanded_drills_text(const SweepResult& sweep) {
  if (!fails_need_drills(sweep)) return {};
  return sweep.drills.empty() ? "no drill was made" : missed_drills_text(sweep);
}

}  // namespace quorate::reports
