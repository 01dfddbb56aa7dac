#include "reports/text/mistakes_text.h"

#include <algorithm>
#include <vector>

#include "reports/text/name_list.h"
#include "reports/text/text_report.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {
namespace {

std::string list_of(const MistakesResult& mistakes, std::size_t columns) {
  if (mistakes.mistakes.empty()) return "no mistakes\n";
  // Only the store has profiles and rules.
  const bool has_rules = !mistakes.mistakes.front().rule.empty();
  Table table(std::vector(has_rules ? 4 : 2, Align::left), false);
  const auto row = [&](const Cell& name, const Cell& profile, const Cell& rule,
                       const Cell& source) {
    if (has_rules)
      table.row({name, profile, rule, source});
    else
      table.row({name, source});
  };
  row({"mistake"}, {"profile"}, {"rule"}, {"source"});
  for (const MistakeResult& mistake : mistakes.mistakes) {
    table.note("\n");
    row({mistake.name}, {mistake.profile}, {mistake.rule}, {mistake.source});
    table.note(wrapped(printable(mistake.about), 2, columns));
  }
  return table.text(0) + '\n' + counted(mistakes.mistakes.size(), "mistake") +
         ". Switch one on with --mistake NAME, in a replay or in a sweep" +
         (has_rules ? " of scenarios of its profile.\n" : ".\n");
}

// From how many of its starting seeds was it found?
std::size_t found_from(const MistakeResult& mistake) {
  std::size_t count = 0;
  for (const auto& seeds : mistake.seeds_by_start) count += seeds ? 1 : 0;
  return count;
}

// The most seeds that it took from any start; "-" where one of them found nothing.
std::string slowest(const MistakeResult& mistake) {
  std::uint64_t most = 0;
  for (const auto& seeds : mistake.seeds_by_start) {
    if (!seeds) return "-";
    most = std::max(most, *seeds);
  }
  return grouped(most);
}

// An interruption came before its search had an end: nothing can be said of it.
bool is_left_out(const MistakesResult& mistakes, const MistakeResult& mistake) {
  return mistakes.interrupted && !mistake.is_searched;
}

std::string rows_of(const MistakesResult& mistakes, bool colour) {
  if (mistakes.mistakes.empty()) return {};
  const bool one = mistakes.starts == 1;
  const Cell missing("NOT FOUND within " + counted(mistakes.max_seeds, "seed"), Paint::bad);
  std::vector<Align> columns(one ? 4 : 5, Align::right);
  columns.front() = columns.back() = Align::left;
  Table table(columns, colour);
  const auto row = [&](const std::string& name, const std::string& seeds, const std::string& most,
                       const std::string& seconds, const Cell& caught) {
    if (one)
      table.row({{name}, {seeds}, {seconds}, caught});
    else
      table.row({{name}, {seeds}, {most}, {seconds}, caught});
  };
  row("mistake", one ? "seeds" : "median", "slowest", "seconds", {"caught by"});
  for (const MistakeResult& mistake : mistakes.mistakes) {
    const std::string seconds = grouped(static_cast<double>(mistake.median_us) / 1e6, 3);
    if (mistake.median_seeds)
      row(mistake.name, grouped(*mistake.median_seeds), slowest(mistake), seconds, {mistake.check});
    else if (!is_left_out(mistakes, mistake))
      row(mistake.name, "-", "-", seconds, missing);
  }
  return table.text(0) + '\n';
}

// The names of those, as words in a line of their own; nothing if there are none.
std::string line_of(const std::string& title, const std::vector<std::string>& names) {
  std::string out;
  for (const std::string& name : names)
    out += (out.empty() ? title + ": " : ", ") + printable(name);
  return out.empty() ? out : out + '\n';
}

std::string verdict_on(const MistakesResult& mistakes, bool colour) {
  std::vector<std::string> missing;
  std::vector<std::string> now_and_then;
  std::size_t left_out = 0;
  for (const MistakeResult& mistake : mistakes.mistakes) {
    const std::size_t from = found_from(mistake);
    if (is_left_out(mistakes, mistake))
      ++left_out;
    else if (!mistake.median_seeds)
      missing.push_back(mistake.name);
    else if (from < mistake.seeds_by_start.size())
      now_and_then.push_back(mistake.name + " (" + grouped(from) + ")");
  }
  const std::size_t all = mistakes.mistakes.size() - left_out;
  const bool good = missing.empty() && left_out == 0 && all > 0;
  return painted("found", good ? Paint::good : Paint::plain, colour) + ": " +
         grouped(all - missing.size()) + " of " + counted(all, "mistake") +
         (mistakes.interrupted ? ", then interrupted with " + grouped(left_out) + " to go" : "") +
         '\n' +
         line_of("not from each of the " + grouped(mistakes.starts) + " starting seeds",
                 now_and_then) +
         line_of(painted("NOT FOUND", Paint::bad, colour), missing);
}

std::string search_of(const MistakesResult& mistakes) {
  Table table;
  if (!mistakes.scenario.empty()) table.row("scenario", mistakes.scenario);
  table.row("seeds", "at most " + grouped(mistakes.max_seeds) + " for each, from seed " +
                         std::to_string(mistakes.first_seed));
  if (mistakes.starts > 1)
    table.row("median", "of " + grouped(mistakes.starts) + " searches, begun at seeds far apart");
  table.row("time", wall_time(mistakes.seconds));
  return table.text(2);
}

std::string example_of(const MistakesResult& mistakes) {
  for (const MistakeResult& mistake : mistakes.mistakes)
    if (mistake.found_after_seeds && !mistake.repro.empty())
      return "\nTo see one of them, " + printable(mistake.name) + ":\n  " +
             shown_command(mistake.repro) + '\n';
  return {};
}

}  // namespace

std::string mistakes_text(const MistakesResult& mistakes, bool colour, std::size_t columns) {
  if (!mistakes.searched) return list_of(mistakes, columns);
  return rows_of(mistakes, colour) + verdict_on(mistakes, colour) + search_of(mistakes) +
         example_of(mistakes);
}

std::string mistakes_overview(const MistakesResult& mistakes, std::size_t columns) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const MistakeResult& mistake : mistakes.mistakes)
    rows.emplace_back(mistake.name, mistake.about);
  return name_list(rows, columns) + '\n' + counted(rows.size(), "mistake") +
         ". Switch one on with --mistake NAME.\n"
         "Add a name, or a word to search for, to see more.\n";
}

void write_text(std::ostream& out, const MistakesResult& mistakes, TextOptions options) {
  put(out, mistakes_text(mistakes, options.colour, options.columns));
}

std::string mistakes_markdown(const MistakesResult& mistakes) {
  std::string out = mistakes.starts == 1 ? "| mistake | seeds | caught by |\n"
                                         : "| mistake | median seeds | caught by |\n";
  out += "|---|---:|---|\n";
  for (const MistakeResult& mistake : mistakes.mistakes)
    out += "| `" + printable(mistake.name) + "` | " +
           (mistake.median_seeds
                ? grouped(*mistake.median_seeds) + " | `" + printable(mistake.check) + '`'
                : "- | not found") +
           " |\n";
  return out;
}

}  // namespace quorate::reports
