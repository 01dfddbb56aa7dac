#include "sim/harness/saved/failure_folder.h"

#include <strings.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/base/bad_input.h"
#include "reports/model/summary.h"
#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/saved/saved_contents.h"
#include "sim/harness/saved/saved_states.h"
#include "sim/support/json/scenario_error.h"

namespace quorate::sim {

namespace {

// If the files of a group pass while the group fails, that may be a second bug, and each bug should
// keep its run. But it may also be one bug that eludes its files in each new build.
constexpr std::ptrdiff_t kMostPermanentFiles = 3;
constexpr const char* kLatestEnding = "_latest.json";

bool is_latest_file(const reports::KeptFailure& kept) {
  return kept.file.ends_with(kLatestEnding) && !kept.is_known;
}

// A file whose own search has found its new run keeps its entry, which has the story.
void list_as_new(const std::string& path, const FailureFile& file, reports::SweepResult& result) {
  const auto before = std::ranges::find(result.kept, path, &reports::KeptFailure::file);
  if (before != result.kept.end() && !before->saved_as.empty()) return;
  if (before != result.kept.end()) result.kept.erase(before);
  reports::KeptFailure kept = kept_entry(path, file);
  kept.outcome = reports::KeptOutcome::just_saved;
  add_kept(result, kept);
}

// Returns nothing if the file is gone, or if somebody is in the middle of an edit.
std::optional<FailureFile> read_again(const std::string& path) try {
  return read_failure_file(path);
} catch (const ScenarioError&) {
  return {};
}

// Reading and writing may change a file's form, so only its text tells an edit.
bool is_unedited(const std::optional<FailureFile>& now, const FailureFile& before) {
  return now && failure_file_text(*now) == failure_file_text(before);
}

}  // namespace

FailureFolder::FailureFolder(std::string path) : path_(std::move(path)) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path_, error), end; entry != end;
       entry.increment(error)) {
    const std::filesystem::path file = entry->path().lexically_normal();
    if (::strcasecmp(file.extension().c_str(), ".json") == 0 &&
        !file.filename().string().starts_with('.'))
      files_[file.string()] = read_failure_file(file.string());
  }
  if (error && error != std::errc::no_such_file_or_directory)
    throw BadInput("--failures: can't read the folder " + path_ + ": " + error.message());
  on_disk_ = files_;
}

std::string FailureFolder::path_of(const std::string& name) const {
  return (std::filesystem::path(path_) / name).lexically_normal().string();
}

std::string FailureFolder::path_for(const FailureFile& file,
                                    const reports::SweepResult& result) const {
  const auto is_permanent = [&file](const reports::KeptFailure& kept) {
    return !kept.was_mended && !is_latest_file(kept) && are_one_group(kept, file);
  };
  const bool is_full = std::ranges::count_if(result.kept, is_permanent) >= kMostPermanentFiles;
  for (const reports::KeptFailure& kept : result.kept)
    if (is_full && is_latest_file(kept) && are_one_group(kept, file) && files_.contains(kept.file))
      return kept.file;
  const std::string id = reports::failure_id(file.check, file.place);
  const char* const ending = is_full ? kLatestEnding : ".json";
  std::string path = path_of(id + ending);
  const auto is_taken = [&] {
    std::error_code none;
    return files_.contains(path) || added_.contains(path) ||
           (!on_disk_.contains(path) && std::filesystem::exists(path, none));
  };
  for (int nth = 2; is_taken(); ++nth) path = path_of(id + '_' + std::to_string(nth) + ending);
  return path;
}

void FailureFolder::list_files(reports::SweepResult& result) const {
  // A shard may have had its copy of the folder in another place, or none at all.
  for (reports::KeptFailure& kept : std::exchange(result.kept, {})) {
    const std::string here = path_of(std::filesystem::path(kept.file).filename());
    if (files_.contains(here)) kept.file = here;
    if (kept.story || (files_.contains(here) && !added_.contains(here))) add_kept(result, kept);
  }
  for (const auto& [path, file] : files_) add_kept(result, kept_entry(path, file));

  for (reports::KeptFailure& kept : result.kept) {
    const auto before = files_.find(kept.file);
    if (before == files_.end()) continue;
    kept.is_known = before->second.is_known;
    kept.known_reason = before->second.reason;
    kept.listed_messages = before->second.listed_messages;
    if (kept.place == before->second.place || !kept.match.empty())
      kept.rates = rates_in(before->second);
  }
}

std::string FailureFolder::add(FailureFile file, const reports::SweepResult& result) {
  // A `match` may cover only a part of a group, so an accepted run does not cover the rest.
  const auto has_run_of_group = [&file](const reports::KeptFailure& kept) {
    return has_failing_run(kept) && !kept.is_known && !kept.is_accepted() &&
           are_one_group(kept, file);
  };
  const auto is_added_to_group = [&file](const auto& one) {
    return are_one_group(one.second, file);
  };
  if (std::ranges::any_of(result.kept, has_run_of_group) ||
      std::ranges::any_of(added_, is_added_to_group))
    return {};
  std::string path = path_for(file, result);
  if (files_.contains(path)) file.other_keys = files_.at(path).other_keys;
  added_[path] = std::move(file);
  return path;
}

void FailureFolder::add_similar_runs(bool of_other_failures, reports::SweepResult& result) {
  for (reports::KeptFailure& kept : result.kept) {
    if (kept.outcome != reports::KeptOutcome::fails_nearby || has_failing_run(kept) ||
        !kept.fails_sweep() || kept.shows_another != of_other_failures ||
        !files_.contains(kept.file))
      continue;
    if (std::optional<FailureFile> file = file_of_similar_run(files_.at(kept.file), kept, result))
      kept.saved_as = add(std::move(*file), result);
  }
}

void FailureFolder::add_failures_of_seeds(const reports::SweepResult& result) {
  for (const reports::FailureSummary& one : summarize_failures(result)) {
    if (one.failure == nullptr || one.shares_file || one.is_tolerated ||
        (one.kept != nullptr && one.kept->is_known))
      continue;
    FailureFile file = file_of(*one.failure, result);
    // Among very many failures, some have no story. They keep a file that they already have.
    if (const std::string path = path_for(file, result);
        one.failure->first || (on_disk_.contains(path) && !files_.contains(path)))
      add(std::move(file), result);
  }
}

bool FailureFolder::record(reports::SweepResult& result, const Writer& writer) {
  list_files(result);
  follow_moved_failures(files_, result);

  // In this order, each group saves the run that reports show.
  added_.clear();
  add_similar_runs(/*of_other_failures=*/false, result);
  add_failures_of_seeds(result);
  add_similar_runs(/*of_other_failures=*/true, result);

  bool is_written = true;
  for (const auto& [path, file] : added_) {
    is_written = write(path, file, writer) && is_written;
    if (on_disk_.contains(path)) list_as_new(path, file, result);
  }
  decide_states(result);
  for (const reports::KeptFailure& kept : result.kept)
    if (files_.contains(kept.file) && !added_.contains(kept.file))
      is_written =
          write(kept.file, updated(files_.at(kept.file), kept, result), writer) && is_written;

  // Earlier in this sweep, another form of a failure may have had a file.
  std::erase_if(on_disk_, [&](const auto& one) {
    std::error_code none;
    return is_written && !files_.contains(one.first) && !added_.contains(one.first) &&
           is_unedited(read_again(one.first), one.second) &&
           std::filesystem::remove(one.first, none);
  });
  return is_written;
}

bool FailureFolder::write(const std::string& path, const FailureFile& file, const Writer& writer) {
  FailureFile merged = file;
  if (const auto before = on_disk_.find(path); before != on_disk_.end()) {
    if (before->second == file) return true;
    const std::optional<FailureFile> now = read_again(path);
    if (!now) return true;
    if (!is_unedited(now, before->second)) merged = with_changes(before->second, file, *now);
  }
  if (!writer(path, failure_file_text(merged))) return false;
  on_disk_[path] = file;
  return true;
}

}  // namespace quorate::sim
