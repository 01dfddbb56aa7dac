#include "reports/text/failure_screen.h"

#include <algorithm>

#include "reports/model/summary.h"
#include "reports/text/violation_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/utf8.h"

namespace quorate::reports {

namespace {

constexpr std::size_t kFewestEvents = 5;

// A result of an earlier release, or of an interrupted sweep, has no short story.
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

// Waits without a frame say less than the story. Of those, only the first and the last one stay: a
// main thread, and any remark that follows the threads.
void add_waits(const std::vector<Clue>& waits, Screen& to) {
  for (const Clue& wait : waits) {
    if (!wait.stack.empty()) {
      to.row("  ", wait.words, 2);
      to.row("    ", wait.stack.front());
    } else if (&wait == &waits.front() || &wait == &waits.back()) {
      to.row("  ", wait.words, waits.size() == 1 ? 2 : 1);
    }
  }
}

// Returns where the run has crashed, hangs or races, or the transactions that have no order.
Screen clue_lines(const ShortStory& story, const sim::endings::Finding& finding,
                  std::size_t columns) {
  constexpr std::size_t kMostFrames = 4, kMostLines = 6;
  Screen lines(columns);
  // The innermost frames are often those of a library, and would take all the room.
  const std::vector<std::string> own = own_frame_lines(finding);
  for (const std::string& frame : own.empty() ? story.stack : own)
    lines.row(frame.starts_with("(compile ") ? "  " : "  in ", frame);
  lines.truncate(kMostFrames);
  lines.row("  ", symbols_advice(story.stack));
  for (const Clue& hold : story.holds) {
    lines.row("  ", hold.words, 2);
    if (!hold.stack.empty()) lines.row("    ", hold.stack.front());
  }
  add_waits(story.waits, lines);
  lines.truncate(kMostLines);
  for (std::size_t i = 0; i < story.cycle.size(); ++i) {
    const CycleStep& step = story.cycle[i];
    lines.row("  " + step.name + ": ", step.words);
    lines.row("      before " + story.cycle[(i + 1) % story.cycle.size()].name + ", as ",
              step.reason);
  }
  return lines;
}

// The beginning sets the scene and the end is the failure, so rows go from between; faults last.
void thin_out(std::vector<ShortStory::Row>& rows, std::size_t most) {
  while (rows.size() > most) {
    const auto begin = rows.begin() + kFewestEvents / 2, end = rows.end() - kFewestEvents / 2;
    const auto plain = std::ranges::find(begin, end, false, &ShortStory::Row::is_fault);
    rows.erase(plain == end ? begin : plain);
  }
}

// Requires most_lines >= kFewestEvents.
Screen event_lines(std::vector<ShortStory::Row> rows, std::size_t most_lines, std::size_t columns) {
  constexpr std::size_t kLongestName = 20;
  thin_out(rows, most_lines);
  const auto time_of = [](const ShortStory::Row& row) {
    return grouped(static_cast<double>(row.at_us) / 1000, 1) + " ms";
  };
  std::size_t time_columns = 0, name_columns = 0;
  for (ShortStory::Row& row : rows) {
    if (row.is_fault) row.what.insert(0, "FAULT: ");
    row.who = fitted(row.who, kLongestName);
    time_columns = std::max(time_columns, 2 + time_of(row).size());
    name_columns = std::max(name_columns, 2 + columns_of(row.who));
  }
  const std::size_t label_columns = time_columns + name_columns + 2;
  // Spare lines go to the long rows that are nearest to the failure.
  std::size_t first_wrapped = rows.size();
  for (std::size_t used = rows.size(); first_wrapped > 0 && used < most_lines;)
    if (label_columns + columns_of(fitted(rows[--first_wrapped].what, SIZE_MAX)) > columns) ++used;
  Screen lines(columns, label_columns);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::string time = time_of(rows[i]);
    lines.row(std::string(time_columns - time.size(), ' ') + time + "  " + rows[i].who,
              rows[i].what, i >= first_wrapped ? 2 : 1);
  }
  return lines;
}

Screen last_lines_of(const Violation& violation, std::size_t most_lines, std::size_t columns) {
  const std::vector<std::string>& all = violation.last_lines;
  Screen lines(columns);
  for (std::size_t i = all.size() - std::min(all.size(), most_lines); i < all.size(); ++i)
    lines.row("  ", all[i]);
  return lines;
}

std::string remark_on_shrinking(const ShortStory& story, std::uint64_t original_seed) {
  if (story.shrunk_to.empty()) return {};
  return " (shrunk to " + printable(story.shrunk_to) +
         (story.seed == original_seed ? "" : ", with seed " + std::to_string(story.seed)) + ')';
}

}  // namespace

std::string failure_screen(const ReplayResult& run, std::size_t most_lines,
                           const TextOptions& options) {
  constexpr std::size_t kSentenceLines = 4;
  constexpr std::size_t kFrameLines = 3;  // the headline, and the empty lines around the story
  const std::size_t columns = options.screen_columns;
  const ShortStory story = story_to_show(run);
  Screen what(columns);
  what.row("", obstacle_in(run), 2);
  what.row("", story.sentence + (story.cause.empty() ? "" : " (" + story.cause + ')'),
           kSentenceLines);

  const std::size_t used = kFrameLines + what.size();
  const std::size_t room = std::max(most_lines, used + kFewestEvents) - used;
  Screen clues = clue_lines(story, run.violations.front().finding, columns);
  clues.truncate(room - kFewestEvents);
  const Screen events = story.rows.empty()
                            ? last_lines_of(run.violations.front(), room - clues.size(), columns)
                            : event_lines(story.rows, room - clues.size(), columns);
  return painted("VIOLATED", Paint::bad, options.colour) + ": " + printable(run.scenario) +
         ", seed " + std::to_string(run.seed) + remark_on_shrinking(story, run.seed) + '\n' +
         what.text() + clues.text() + (events.size() == 0 ? "" : '\n' + events.text()) + '\n';
}

void add_next_steps(const ReplayResult& run, Screen& to) {
  if (const std::size_t others = run.violations.size() - 1; others > 0)
    to.row("also",
           (others == 1 ? "" : grouped(others) + " more, such as: ") + run.violations[1].sentence);
  if (run.real) to.row("real", headline_of(*run.real));
  to.row("check", run.violations.front().check + " (--details prints the full report)");
  to.verbatim("replay", shown_command(story_to_show(run).replay));
  to.verbatim("shrink", shown_command(run.shrink));
  to.verbatim("page", run.page);
  if (!run.history.empty())
    to.verbatim("history", shown_command(ShellCommand{{"quorate", "check", run.history}}));
}

}  // namespace quorate::reports
