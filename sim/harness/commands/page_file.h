// Writes HTML pages, for one run or for each run that a sweep reports.
#pragma once

#include <optional>
#include <string>

#include "reports/model/sweep_result.h"
#include "reports/page/page.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/search/why.h"

namespace quorate::cli {

// Returns the file for --page, or nothing if `path` is empty. Throws BadInput.
std::optional<OutFile> page_file(const std::string& path, const std::vector<std::string>& others);
// Writes `page` as HTML. On failure, prints an error and returns false.
bool write_page(OutFile& file, reports::Page page);

// Adds `why` to a result with a violation, and shows its progress as SweepProgress does.
void add_why_to(reports::ReplayResult& result, const sim::NodeKind& kind,
                const sim::Scenario& scenario, bool is_reticent, sim::WhyOptions options);
// A quicker version, for the pages of commands other than `why`. Unless the kind is trusted, it
// finds only the needed faults.
void add_why_to(reports::ReplayResult& result, const sim::NodeKind& kind,
                const sim::Scenario& scenario, bool is_reticent, const sim::Deadline& deadline);

// For --pages: writes CHECK-PLACE.html for each failure, new or kept, and records the paths in
// `result`. `folder` must exist, or be "" for no pages. After an interrupt, prints the commands
// that write the missing pages. If a write fails, prints an error and returns false. Pages that are
// written after the deadline do not say which faults are needed.
bool write_pages(const std::string& folder, const sim::NodeKind& kind, reports::SweepResult& result,
                 bool is_reticent, const sim::Deadline& deadline);

}  // namespace quorate::cli
