#include "sim/program/preflight/node_errors.h"

#include <set>

#include "reports/text/screen.h"
#include "sim/support/endings/formats.h"
#include "sim/support/endings/groups.h"
#include "sim/support/endings/symbolizer.h"

namespace quorate::sim::program {

void NodeErrors::see(const RunEvent& event) {
  if (!event.is_logged || !event.is_of_node()) return;
  constexpr std::size_t kMostLines = 20'000;  // bounds the memory; the cause is mostly early
  Printed& own = nodes_[event.party];
  if (own.lines.size() == kMostLines) return;
  if (event.is_alarming && !event.detail.empty()) own.alarms[own.lines.size()] = event.detail;
  own.lines.push_back(event.printed.substr(event.printed.find("| ") + 2));
}

std::vector<std::string> NodeErrors::errors_in(const Printed& printed) {
  std::vector<std::string> errors;
  std::map<std::size_t, std::string> alarms = printed.alarms;
  for (const endings::Cause& cause : endings::causes_in(endings::Output(printed.lines))) {
    std::string& error = errors.emplace_back(cause.headline);
    const endings::Frames own = endings::users_frames(endings::symbolize(cause.frames));
    if (!own.empty() && own.front().source)
      error += ", in " + own.front().function + " at " + endings::place_of(own.front());
    alarms.erase(alarms.lower_bound(cause.line),
                 alarms.lower_bound(std::max(cause.end, cause.line + 1)));
  }
  for (const auto& [index, line] : alarms) errors.push_back(line);
  return errors;
}

std::string NodeErrors::text(const System& system) const {
  constexpr std::size_t kErrorsPerNode = 2, kLinesPerError = 3;
  reports::Screen screen(reports::kScreenColumns);
  for (const auto& [node, printed] : nodes_) {
    std::set<std::string> shown;
    for (const std::string& error : errors_in(printed))
      if (shown.size() < kErrorsPerNode && shown.insert(endings::without_numbers(error)).second)
        screen.row("  " + system.name_of(node) + "  ", error, kLinesPerError);
  }
  return screen.size() == 0 ? "" : "The first errors of each node:\n" + screen.text() + '\n';
}

}  // namespace quorate::sim::program
