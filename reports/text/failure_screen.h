// A failing run in a few lines: what went wrong, and the events that led to it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "reports/model/result.h"
#include "reports/text/screen.h"
#include "reports/text/text_report.h"

namespace quorate::reports {

// The width of the labels below a story, such as "replay".
inline constexpr std::size_t kLabelColumns = 9;

// Returns " (shrunk to 1 write and 1 fault, with seed 3)", or nothing for an original run.
std::string remark_on_shrinking(const ShortStory& story, std::uint64_t original_seed);

// Returns the table of nodes. A last line that does not fit beside its node is wrapped below it.
Screen node_lines(const std::vector<ShortStory::Node>& nodes, std::size_t columns);

// Returns the headline, the violation, its story (the events that led to it), a line for each node,
// and an empty line. The story drops its last-ranked rows until all this fits `most_lines`, but
// always keeps a few. Requires a violation.
std::string failure_screen(const ReplayResult& run, std::size_t most_lines,
                           const TextOptions& options);

// Adds the rows that go below the story: conditions, advice, the check, the commands, and the files
// that were written.
void add_next_steps(const ReplayResult& run, Screen& to);

}  // namespace quorate::reports
