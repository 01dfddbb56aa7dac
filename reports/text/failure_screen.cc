#include "reports/text/failure_screen.h"

#include <algorithm>
#include <set>

#include "reports/model/summary.h"
#include "reports/text/differences_text.h"
#include "reports/text/violation_text.h"
#include "sim/support/endings/symbolizer.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::reports {

namespace {

constexpr std::size_t kLeastStoryLines = 10, kFewestFurtherRows = 4, kLongestName = 20;

// A stored result, or that of an interrupted sweep, may have no short story.
ShortStory story_to_show(const ReplayResult& run) {
  if (run.short_story) return *run.short_story;
  const Violation& first = run.violations.front();
  ShortStory story;
  story.sentence = first.sentence;
  story.replay = run.repro;
  story.cycle = first.cycle;
  story.stack = first.stack;
  story.waits = first.waits;
  story.holds = first.holds;
  story.finding = first.finding;
  story.advice = first.advice;
  story.differences = run.differences;
  return story;
}

std::vector<std::string> own_frame_lines(const sim::endings::Finding& finding) {
  std::vector<std::string> lines;
  for (const sim::endings::Frame& frame : finding.frames)
    if (frame.origin == sim::endings::Origin::user && frame.source)
      lines.push_back(frame.function + " at " + sim::without_folder(frame.source->file) + ':' +
                      std::to_string(frame.source->line));
  return lines;
}

// Returns "trim at log.cc:12 < compact at log.cc:40 < run < main". The innermost frames are often
// mere wrappers, so many short names say more than a few whole frames.
std::string chain_of(const std::vector<std::string>& stack) {
  constexpr std::size_t kFramesWithLines = 3;
  std::vector<std::string> names;
  for (const std::string& frame : stack) {
    if (frame.starts_with("(compile ")) return sim::join(names, " < ") + ' ' + frame;
    const std::size_t end = std::min(frame.rfind(" at "), frame.size());
    std::string name = frame.substr(0, end);
    if ((name.ends_with(')') || name.ends_with(") const")) && !name.contains(" ("))
      name = sim::endings::bare_function(name);
    names.push_back(name + (names.size() < kFramesWithLines ? frame.substr(end) : ""));
  }
  return sim::join(names, " < ");
}

// Returns the clue with its innermost frame. If both do not fit, the words are cut first.
std::string brief_words(const Clue& clue, std::size_t columns) {
  const std::string frame = clue.stack.empty() ? "" : ": " + clue.stack.front();
  return fitted(clue.words, columns - std::min(columns_of(frame), columns / 2)) + frame;
}

// Returns where the run has crashed, hangs or races, or the transactions that have no order.
Screen clue_lines(const ShortStory& story, std::size_t columns) {
  constexpr std::size_t kLinesOfCrash = 4, kLinesOfThread = 3, kEnoughLines = 5,
                        kMostClueLines = 12;
  // Each further clue gets one line, since the first may be mere victims.
  constexpr std::size_t kBriefLines = 4;
  Screen lines(columns);
  // The innermost frames are often those of a library, and would take all the room.
  const std::vector<std::string> own = own_frame_lines(story.finding);
  lines.row("  in ", chain_of(own.empty() ? story.stack : own), kLinesOfCrash);
  lines.wrap("  ", symbols_advice(story.stack));
  for (const std::vector<Clue>* const threads : {&story.holds, &story.waits})
    for (const Clue& thread : *threads) {
      if (lines.size() >= kEnoughLines) {
        // Any of the threads that wait for a lock may be the one that also holds it.
        if (thread.waits_for_lock && !thread.stack.empty() && lines.size() < kMostClueLines)
          lines.row("  another waits in ", chain_of(thread.stack));
        else if (lines.size() < kEnoughLines + kBriefLines)
          lines.row("  ", brief_words(thread, columns - 2));
        continue;
      }
      lines.wrap("  ", thread.words);
      lines.row("    ", chain_of(thread.stack), kLinesOfThread);
    }
  for (std::size_t i = 0; i < story.cycle.size() && lines.size() < kMostClueLines; ++i) {
    const CycleStep& step = story.cycle[i];
    lines.wrap("  " + step.name + ": ", step.words);
    lines.wrap("      before " + story.cycle[(i + 1) % story.cycle.size()].name + ", as ",
               step.reason);
  }
  return lines;
}

// `faults` is the number of faults in the whole run.
Screen event_lines(const std::vector<ShortStory::Row>& rows, std::uint64_t faults,
                   std::size_t columns) {
  const auto time_of = [](const ShortStory::Row& row) {
    return grouped(static_cast<double>(row.at_us) / 1000, 1) + " ms";
  };
  std::size_t time_columns = 0, name_columns = 0;
  for (const ShortStory::Row& row : rows) {
    time_columns = std::max(time_columns, 2 + time_of(row).size());
    name_columns = std::max(name_columns, 2 + columns_of(fitted(row.who, kLongestName)));
  }
  Screen lines(columns, time_columns + name_columns + 2);
  std::set<std::uint64_t> shown_faults;
  for (const ShortStory::Row& row : rows) {
    const std::string time = time_of(row);
    lines.wrap(
        std::string(time_columns - time.size(), ' ') + time + "  " + fitted(row.who, kLongestName),
        (row.is_fault ? "FAULT: " : "") + row.what);
    if (row.fault > 0) shown_faults.insert(row.fault);
  }
  if (faults > shown_faults.size())
    lines.row("", "(and " + counted(faults - shown_faults.size(), "more fault") +
                      ": replay with --trace --show faults)");
  return lines;
}

Screen events_that_fit(const ShortStory& story, std::size_t most_lines, std::size_t columns) {
  std::vector<ShortStory::Row> rows = story.rows;
  const std::size_t fewest = story.named_rows + kFewestFurtherRows;
  while (rows.size() > fewest && event_lines(rows, story.faults, columns).size() > most_lines)
    rows.erase(std::ranges::max_element(rows, {}, &ShortStory::Row::rank));
  return event_lines(rows, story.faults, columns);
}

Screen last_lines_of(const Violation& violation, std::size_t most_lines, std::size_t columns) {
  const std::vector<std::string>& all = violation.last_lines;
  Screen lines(columns);
  for (std::size_t i = all.size() - std::min(all.size(), most_lines); i < all.size(); ++i)
    lines.row("  ", all[i]);
  return lines;
}

}  // namespace

std::string remark_on_shrinking(const ShortStory& story, std::uint64_t original_seed) {
  if (story.shrunk_to.empty()) return story.is_partly_shrunk ? " (not shrunk)" : "";
  return (story.is_partly_shrunk ? " (partly shrunk to " : " (shrunk to ") +
         printable(story.shrunk_to) +
         (story.seed == original_seed ? "" : ", with seed " + std::to_string(story.seed)) + ')';
}

// The cause is often the difference between the nodes, so their columns are aligned.
Screen node_lines(const std::vector<ShortStory::Node>& nodes, std::size_t columns) {
  using Node = ShortStory::Node;
  const auto cell = [&](const Node& node, std::string Node::*column) {
    std::size_t width = 0;
    for (const Node& other : nodes) width = std::max(width, columns_of(printable(other.*column)));
    const std::string text = printable(node.*column);
    return width == 0 ? "" : text + std::string(width + 2 - columns_of(text), ' ');
  };
  Screen lines(columns);
  for (const Node& node : nodes) {
    const std::string name = "  " + cell(node, &Node::name);
    const std::string facts =
        cell(node, &Node::state) + cell(node, &Node::status) + cell(node, &Node::value);
    const std::size_t indent = std::min(columns_of(name), columns), room = columns - indent;
    const std::string last =
        node.last_line.empty() ? "" : "last: " + sim::reading::both_ends(node.last_line, 2 * room);
    const bool fits_beside = columns_of(facts + last) <= room;
    lines.wrap(name, sim::trimmed(fits_beside ? facts + last : facts));
    if (!fits_beside) lines.wrap(std::string(indent, ' '), last);
  }
  return lines;
}

std::string failure_screen(const ReplayResult& run, std::size_t most_lines,
                           const TextOptions& options) {
  constexpr std::size_t kFrameLines = 4;  // the headline, and the empty lines
  const std::size_t columns = options.screen_columns;
  const ShortStory story = story_to_show(run);
  Screen what(columns);
  what.wrap("", obstacle_in(run));
  what.wrap("", story.sentence + (story.cause.empty() ? "" : " (" + story.cause + ')'));
  const Screen clues = clue_lines(story, columns),
               nodes = story.nodes.size() > 1 ? node_lines(story.nodes, columns) : Screen(columns);
  const std::string differences = differences_text(
      story.differences, run.short_story ? story.faults > 0 : may_need_faults(run), columns);
  const std::size_t used = kFrameLines + what.size() + clues.size() + nodes.size() +
                           sim::split_lines(differences).size();
  const std::size_t room = std::max(most_lines, used + kLeastStoryLines) - used;
  const Screen events = story.rows.empty() ? last_lines_of(run.violations.front(), room, columns)
                                           : events_that_fit(story, room, columns);
  const auto paragraph = [](const Screen& lines) {
    return lines.size() == 0 ? "" : '\n' + lines.text();
  };
  return painted("VIOLATED", Paint::bad, options.colour) + ": " + printable(run.scenario) +
         ", seed " + std::to_string(run.seed) + remark_on_shrinking(story, run.seed) + '\n' +
         what.text() + clues.text() + paragraph(events) + paragraph(nodes) + differences + '\n';
}

void add_next_steps(const ReplayResult& run, Screen& to) {
  const ShortStory story = story_to_show(run);
  to.wrap(story.shrunk_to.empty() ? "run has" : "with", sim::join(story.conditions, ", "));
  to.wrap("advice", story.advice);
  if (const std::size_t others = run.violations.size() - 1; others > 0)
    to.wrap("also",
            (others == 1 ? "" : grouped(others) + " more, such as: ") + run.violations[1].sentence);
  if (run.real) to.wrap("real", headline_of(*run.real));
  to.row("tested", run.subject);
  to.row("check", run.violations.front().check + " (--details prints the full report)");
  to.verbatim("replay", shown_command(run.saved_repro.empty() ? story.replay : run.saved_repro));
  to.verbatim("shrink", shown_command(run.shrink));
  to.verbatim("page", run.page);
  if (!run.history.empty())
    to.verbatim("history", shown_command(ShellCommand{{"quorate", "check", run.history}}));
}

}  // namespace quorate::reports
