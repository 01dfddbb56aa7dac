#include "reports/text/differences_text.h"

#include <algorithm>

#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

bool may_need_faults(const ReplayResult& run) {
  if (!run.violations.empty() && run.violations.front().check == kTestCheck)
    return !run.violations.front().holds.empty();
  return run.faults > 0;
}

std::vector<std::string> difference_lines(const Differences& all, bool needs_faults,
                                          std::size_t columns) {
  constexpr std::size_t kMostShown = 4;  // a true bug must stay in view
  Differences listed = all;
  std::erase_if(listed, [=](const Difference& one) { return needs_faults && !one.is_open; });
  if (listed.empty()) return {};
  const std::size_t shown = std::min(listed.size(), kMostShown);
  Screen lines(columns);
  lines.wrap("", "Differences from your machine that may be the cause:");
  for (std::size_t nth = 0; nth < shown; ++nth) {
    lines.wrap("  ", listed[nth].text);
    if (nth + 1 == shown || listed[nth + 1].remedy != listed[nth].remedy)
      lines.wrap("    ", listed[nth].remedy);
  }
  if (listed.size() > shown)
    lines.row("  ", "(and " + counted(listed.size() - shown, "less likely one") + ')');
  const auto split = sim::split_lines(lines.text());
  return {split.begin(), split.end()};
}

std::string differences_text(const Differences& all, bool needs_faults, std::size_t columns) {
  const std::vector<std::string> lines = difference_lines(all, needs_faults, columns);
  return lines.empty() ? "" : '\n' + sim::join(lines, "\n") + '\n';
}

std::string with_differences(std::string message, const Differences& all) {
  if (all.empty()) return message;
  const bool ends_line = message.ends_with('\n');
  message += (ends_line ? "" : "\n") + differences_text(all, /*needs_faults=*/false);
  if (!ends_line) message.pop_back();
  return message;
}

}  // namespace quorate::reports
