#include "sim/harness/commands/history_folder.h"

#include <algorithm>
#include <filesystem>
#include <optional>

#include "sim/harness/commands/out_file.h"

namespace quorate::cli {

namespace {

std::string stem_of(const std::string& file) { return std::filesystem::path(file).stem().string(); }

// "elected_swarm"; where another scenario of the sweep is called so, too, with its folders.
std::string name_of(const reports::SweepResult& result, const std::string& file) {
  const std::string stem = stem_of(file);
  const bool is_alone = std::none_of(
      result.scenarios.begin(), result.scenarios.end(),
      [&](const auto& other) { return other.file != file && stem_of(other.file) == stem; });
  if (is_alone) return stem;
  std::string name = std::filesystem::path(file).replace_extension().string();
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
}

}  // namespace

HistoryFolder::HistoryFolder(const std::string& path) : path_(path) {
  if (!path_.empty()) make_folder(output::kHistory.option, path_);
}

bool HistoryFolder::write(reports::SweepResult& result) const {
  if (path_.empty()) return true;
  bool is_whole = true;
  const auto write_one = [&](std::optional<reports::ReplayResult>& run) {
    if (!run) return;
    const std::string name =
        name_of(result, run->scenario) + "-" + std::to_string(run->seed) + ".jsonl";
    const std::string path = (std::filesystem::path(path_) / name).string();
    if (write_output(output::kHistory, path, run->history_lines))
      run->history = path;
    else
      is_whole = false;
  };
  for (reports::SweptScenario& scenario : result.scenarios) write_one(scenario.first);
  for (reports::Failure& failure : result.failures) write_one(failure.first);
  for (reports::KeptFailure& kept : result.kept) write_one(kept.story);
  return is_whole;
}

}  // namespace quorate::cli
