#include "sim/harness/commands/sweep_outputs.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <functional>
#include <set>
#include <sstream>
#include <utility>

#include "reports/formats/junit_report.h"
#include "reports/formats/sarif_report.h"
#include "reports/page/index_page.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/saved/saved_states.h"

namespace quorate::cli {

namespace {

int exit_code_of(reports::SweepVerdict verdict) {
  switch (verdict) {
    case reports::SweepVerdict::violated:
    case reports::SweepVerdict::worthless: return kViolated;
    case reports::SweepVerdict::incomplete:
    case reports::SweepVerdict::undecided: return kUndecided;
    case reports::SweepVerdict::interrupted: return kInterrupted;
    case reports::SweepVerdict::warnings_denied:
    case reports::SweepVerdict::drills_missed:
    case reports::SweepVerdict::probes_missed: return kProbesMissed;
    case reports::SweepVerdict::passed: return kFine;
  }
  return kOurBug;
}

void add_names(std::vector<std::string>& to, const std::vector<std::string>& more) {
  std::set<std::string> all(to.begin(), to.end());
  all.insert(more.begin(), more.end());
  to.assign(all.begin(), all.end());
}

// Records the options that decide the verdict, in addition to those that shards have recorded.
void add_demands(const ReportArguments& arguments, reports::SweepResult& result) {
  if (arguments.needs_all_probes)
    for (const reports::Probe& probe : all_probes(result.probes, result.observations))
      result.needed_probes.push_back(probe.name);
  add_names(result.needed_probes, arguments.needed_probes);
  add_names(result.allowed_warnings, arguments.allowed_warnings);
  add_names(result.denied_warnings, arguments.denied_warnings);
  result.needs_drills = result.needs_drills || arguments.needs_drills;
}

std::string index_in(const std::string& folder) {
  return (std::filesystem::path(folder) / "index.html").string();
}

std::set<std::string> file_names_in(const std::string& folder) {
  std::set<std::string> names;
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::directory_iterator(folder, unreadable))
    names.insert(entry.path().filename().string());
  return names;
}

// The commands have no --seed, so that they stay valid when a later sweep shrinks the file's run.
void name_saved_file(const sim::NodeKind& kind, const std::string& file,
                     reports::ReplayResult& story) {
  const auto line = [&](const char* verb) {
    const reports::ShellCommand command = command_of(kind, {verb, file});
    return (story.mistake.empty() ? command : command.with({"--mistake", story.mistake})).line();
  };
  story.saved_repro = line("replay");
  if (!story.shrink.empty()) story.shrink = line("shrink") + " >smaller.json";
  if (story.short_story && !story.short_story->scenario.empty()) {
    story.short_story->scenario = file;
    story.short_story->replay = story.saved_repro;
  }
}

}  // namespace

void remove_old_reports(const ReportArguments& arguments, const std::vector<std::string>& inputs) {
  remove_old_output(output::kJunit, arguments.junit, inputs);
  remove_old_output(output::kSarif, arguments.sarif, inputs);
  if (!arguments.pages.empty())
    remove_old_output(output::kPages, index_in(arguments.pages), inputs);
}

SweepOutputs::SweepOutputs(ReportArguments arguments, const sim::NodeKind& kind,
                           std::vector<std::string> inputs, bool is_shard)
    : arguments_(std::move(arguments)),
      kind_(kind),
      report_(report_as(arguments_.json, takes_standard_output(arguments_.junit) ||
                                             takes_standard_output(arguments_.sarif))) {
  if (!arguments_.junit.empty()) junit_.emplace(output::kJunit, arguments_.junit, inputs);
  inputs.push_back(arguments_.junit);
  if (!arguments_.sarif.empty()) sarif_.emplace(output::kSarif, arguments_.sarif, inputs);
  if (!arguments_.pages.empty()) {
    inputs.push_back(arguments_.sarif);
    make_folder("--pages", arguments_.pages);
    index_.emplace(output::kPages, index_in(arguments_.pages), inputs);
  }
  if (arguments_.failures.empty()) return;
  failures_.emplace(arguments_.failures);
  if (is_shard) return;
  saves_failures_ = failures_->files().empty() || ::access(arguments_.failures.c_str(), W_OK) == 0;
  if (saves_failures_)
    make_folder("--failures", arguments_.failures);
  else
    complain("--failures: " + arguments_.failures + " is read-only, so nothing is saved there");
}

const sim::FailureFiles& SweepOutputs::failure_files() const {
  static const sim::FailureFiles kNone;
  return failures_ ? failures_->files() : kNone;
}

reports::SweepResult SweepOutputs::save(reports::SweepResult result,
                                        const std::string& result_file) {
  write_files(result, result_file);
  write_reports(result, /*to_streams=*/false);
  return result;
}

int SweepOutputs::write(reports::SweepResult& result, const std::string& result_file) {
  // Files come first: a stream may block for ever.
  bool is_written = write_files(result, result_file);
  is_written = write_reports(result, /*to_streams=*/false) && is_written;
  if (!arguments_.is_for_caller)
    is_written = print_result(result, report_, arguments_.details) && is_written;
  is_written = write_reports(result, /*to_streams=*/true) && is_written;
  return exit_code(exit_code_of(reports::verdict_of(result)), is_written);
}

bool SweepOutputs::save_failures(reports::SweepResult& result) {
  if (!failures_ || !saves_failures_) {
    sim::follow_moved_failures(failure_files(), result);
    sim::decide_states(result);
    return true;
  }
  if (!failures_->record(result, std::bind_front(write_file, "--failures"))) return false;
  // A merge that is not given the shards' nodes can't write their commands.
  const reports::SystemId id = kind_.system_id();
  if (id.fingerprint != result.system.fingerprint || id.arguments != result.system.arguments ||
      std::filesystem::path(kind_.program()).filename() != result.program)
    return true;
  for (reports::KeptFailure& kept : result.kept)
    if (kept.story && sim::has_failing_run(kept)) name_saved_file(kind_, kept.file, *kept.story);
  for (reports::Failure& failure : result.failures)
    if (const reports::KeptFailure* const kept = kept_of(failure, result);
        failure.first && kept != nullptr &&
        ((kept->state == reports::KeptState::is_new && kept->place == failure.place) ||
         is_told_by_file(failure, result)))
      name_saved_file(kind_, kept->file, *failure.first);
  return true;
}

bool SweepOutputs::write_files(reports::SweepResult& result, const std::string& result_file) {
  add_demands(arguments_, result);
  const bool is_recorded = save_failures(result);
  if (result_file.empty()) return is_recorded;
  std::ostringstream json;
  reports::write_json(json, result);
  return write_output(output::kResult, result_file, json.str()) && is_recorded;
}

bool SweepOutputs::write_reports(const reports::SweepResult& result, bool to_streams) {
  bool is_written = true;
  if (junit_ && junit_->is_stream() == to_streams) {
    const bool is_jenkins = std::getenv("JENKINS_URL") != nullptr;
    reports::write_junit(
        junit_->text(), result,
        is_jenkins ? reports::JunitDialect::strict : reports::JunitDialect::common);
    is_written = junit_->close();
  }
  if (sarif_ && sarif_->is_stream() == to_streams) {
    reports::write_sarif(sarif_->text(), result, sim::repository_path);
    is_written = sarif_->close() && is_written;
  }
  if (index_ && index_->is_stream() == to_streams) {
    reports::write_index(index_->text(), result, kind_.arguments(),
                         file_names_in(arguments_.pages));
    is_written = index_->close() && is_written;
  }
  return is_written;
}

}  // namespace quorate::cli
