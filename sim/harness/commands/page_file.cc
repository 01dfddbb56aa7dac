#include "sim/harness/commands/page_file.h"

#include <filesystem>
#include <map>

#include "reports/page/failed_test_page.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/run_page.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/supervisor.h"

namespace quorate::cli {

namespace {

std::string html_of(reports::Page page) {
  page.command = reports::shown_command(page.command);
  page.debugger = reports::shown_command(page.debugger);
  std::ostringstream html;
  reports::write_html(html, page);
  return std::move(html).str();
}

}  // namespace

std::optional<OutFile> page_file(const std::string& path, const std::vector<std::string>& others) {
  if (path.empty()) return {};
  if (path == "-") throw BadInput("--page: a browser needs a file; name one, like run.html");
  return OutFile(output::kPage, path, others);
}

bool write_page(OutFile& file, reports::Page page) {
  file.text() << html_of(std::move(page));
  return file.close();
}

void add_why_to(reports::ReplayResult& result, const sim::NodeKind& kind,
                const sim::Scenario& scenario, bool is_reticent, sim::WhyOptions options) {
  if (result.violations.empty()) return;
  options.jobs.interrupted = &interrupted();
  SweepProgress progress(is_reticent);
  options.progress = [&progress](std::uint64_t runs) {
    progress.doing("continuing the run with new random choices: " + reports::counted(runs, "run"));
  };
  result.why = sim::why(kind, scenario, result.seed, options);
  end_progress();
}

void add_why_to(reports::ReplayResult& result, const sim::NodeKind& kind,
                const sim::Scenario& scenario, bool is_reticent, const sim::Deadline& deadline) {
  if (deadline.has_passed()) return;
  // The store's runs are so quick that nobody waits for the chances.
  add_why_to(result, kind, scenario, is_reticent,
             {.runs = 24,
              .lasts_us = 10'000'000,
              .only_faults = !kind.is_trusted(),
              .deadline = deadline});
}

namespace {

// `shrunk` is the text of the scenario to show, or empty for that of `run`.
// Returns nothing if an interrupt has called off the runs.
std::optional<reports::Page> page_of_reported(const sim::NodeKind& kind,
                                              const reports::ReplayResult& run,
                                              const std::string& shrunk, bool is_reticent,
                                              const sim::Deadline& deadline) {
  // A replay would not find again which holds the test needs.
  if (reports::is_failed_test(run)) return reports::page_of_failed_test(run);
  if (sim::Supervisor::calls_off()) return {};
  const reports::ShortStory story = run.short_story.value_or(reports::ShortStory());
  const sim::Scenario scenario =
      shrunk.empty() ? sim::with_seed(sim::find_scenario(kind, run.scenario), run.seed)
                     : sim::read_scenario(kind.format(), shrunk,
                                          story.scenario.empty() ? run.scenario : story.scenario);
  reports::ReplayResult shown = sim::replay(kind, scenario, scenario.seed);
  add_why_to(shown, kind, scenario, is_reticent, deadline.share(2));
  reports::Page page = sim::page_of(kind, scenario, shown);
  if (!story.shrunk_to.empty())
    page.facts.push_back((story.is_partly_shrunk ? "partly shrunk to " : "shrunk to ") +
                         story.shrunk_to);
  if (sim::Supervisor::calls_off()) return {};
  return page;
}

}  // namespace

bool write_pages(const std::string& folder, const sim::NodeKind& kind, reports::SweepResult& result,
                 bool is_reticent, const sim::Deadline& deadline) {
  if (folder.empty()) return true;
  end_progress();
  bool is_whole = true;
  std::map<std::string, bool> is_written;  // by path
  const auto write_one = [&](std::optional<reports::ReplayResult>& run, const std::string& name,
                             const std::string& shrunk) {
    if (!run || run->repro.empty()) return;
    const std::string path = (std::filesystem::path(folder) / (name + ".html")).string();
    if (is_written.emplace(path, false).second) {
      if (auto page = page_of_reported(kind, *run, shrunk, is_reticent, deadline)) {
        is_written[path] = write_output(output::kPages, path, html_of(std::move(*page)));
        is_whole = is_whole && is_written[path];
      } else {
        const bool is_named = run->short_story && !run->short_story->scenario.empty();
        complain("interrupted before a page was written; this writes it:\n  " +
                 shown_command(command_for(kind, "replay",
                                           is_named ? run->short_story->scenario : run->scenario,
                                           is_named ? run->short_story->seed : run->seed)
                                   .with({"--page", path})));
      }
    }
    if (is_written[path]) run->page = path;
  };
  for (reports::KeptFailure& kept : result.kept)
    write_one(kept.story, reports::failure_id(kept.check, kept.place), kept.shrunk);
  for (reports::Failure& failure : result.failures) {
    const bool is_named = failure.first && failure.first->short_story &&
                          !failure.first->short_story->scenario.empty();
    write_one(failure.first, reports::failure_id(failure.check, failure.place),
              is_named ? failure.shrunk : "");
  }
  return is_whole;
}

}  // namespace quorate::cli
