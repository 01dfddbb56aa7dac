#include "reports/strategies_text.h"

#include <algorithm>
#include <vector>

#include "reports/mistakes_text.h"
#include "reports/table.h"
#include "reports/words.h"

namespace quorate::reports {

namespace {

using CellRows = std::vector<std::vector<Cell>>;

Cell time_cell(std::uint64_t us, bool is_found) {
  if (is_found) return {processor_seconds(us)};
  return {"> " + processor_seconds(us), Paint::bad};
}

bool is_quicker(const MistakeResult& one, const MistakeResult& other) {
  return one.median_seeds && (!other.median_seeds || one.median_us < other.median_us);
}

// The heading, a row for each mistake with its name between `quote`s, and the totals.
CellRows strategy_rows(const StrategiesResult& result, const std::string& quote) {
  const MistakesResult& baseline = result.searches.front();
  CellRows rows{{{"mistake"}}};
  for (const MistakeResult& mistake : baseline.mistakes)
    rows.push_back({{quote + mistake.name + quote}});
  for (const char* total : {"sum", "slowest", "not found"}) rows.push_back({{total}});
  rows.push_back({{"slower than " + baseline.strategy}});

  for (const MistakesResult& search : result.searches) {
    auto row = rows.begin();
    const auto put_cell = [&row](const Cell& cell) { (row++)->push_back(cell); };
    put_cell({search.strategy});
    std::uint64_t sum_us = 0, most_us = 0, missed = 0, defeats = 0;
    for (std::size_t i = 0; i < search.mistakes.size(); ++i) {
      const MistakeResult& mistake = search.mistakes[i];
      put_cell(time_cell(mistake.median_us, mistake.median_seeds.has_value()));
      sum_us += mistake.median_us;
      most_us = std::max(most_us, mistake.median_us);
      if (!mistake.median_seeds) ++missed;
      if (is_quicker(baseline.mistakes[i], mistake)) ++defeats;
    }
    put_cell(time_cell(sum_us, missed == 0));
    put_cell(time_cell(most_us, missed == 0));
    put_cell({grouped(missed)});
    put_cell({grouped(defeats)});
  }
  return rows;
}

}  // namespace

std::string strategies_text(const StrategiesResult& result, bool colour) {
  const MistakesResult& baseline = result.searches.front();
  std::vector<Align> columns(result.searches.size() + 1, Align::right);
  columns.front() = Align::left;
  Table table(columns, colour);
  const CellRows rows = strategy_rows(result, "");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    table.row(rows[i]);
    if (i == baseline.mistakes.size()) table.note("\n");
  }
  return table.text(0) + "\nprocessor seconds until a check fails; >: not found in that time\n" +
         (baseline.interrupted ? "interrupted: only the mistakes that all had searched for\n"
                               : "") +
         search_settings(baseline).text(2);
}

std::string strategies_markdown(const StrategiesResult& result) {
  std::string out;
  for (const std::vector<Cell>& row : strategy_rows(result, "`")) {
    const bool is_heading = out.empty();
    for (const Cell& cell : row) out += "| " + cell.text + ' ';
    out += "|\n";
    if (!is_heading) continue;
    out += "|---|";
    for (std::size_t i = 1; i < row.size(); ++i) out += "---:|";
    out += '\n';
  }
  return out;
}

}  // namespace quorate::reports
