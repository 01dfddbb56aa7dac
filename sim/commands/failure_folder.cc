#include "sim/commands/failure_folder.h"

#include <filesystem>
#include <utility>

#include "sim/commands/cli.h"
#include "sim/commands/out_file.h"
#include "sim/json/scenario_error.h"
#include "sim/scenario/scenario_json.h"
#include "sim/search/failure_place.h"
#include "sim/search/scenario_source.h"
#include "sim/search/shrink.h"
#include "sim/search/sums.h"
#include "sim/search/tally.h"

namespace quorate::sim {

namespace {

constexpr const char* kFailuresOption = "--failures";

// Any change to the code may change the run of a seed, and a run may then miss a bug that is still
// there. So a shrunk scenario has to pass with other seeds, too.
constexpr std::uint64_t kOtherSeeds = 32;

reports::KeptFailure entry_of(const std::string& path, const FailureFile& file) {
  return {.file = path,
          .check = file.check,
          .place = file.place,
          .commit = file.commit,
          .was_mended = file.is_mended};
}

// The shrunk scenario and the original one, each with the seed that failed.
std::vector<Scenario> scenarios_of(const NodeKind& kind, const std::string& path,
                                   const FailureFile& file) {
  std::vector<Scenario> scenarios;
  if (!file.shrunk.empty()) scenarios.push_back(read_scenario(kind.format(), file.shrunk, path));
  try {
    scenarios.push_back(find_scenario(kind, file.scenario));
    scenarios.back().seed = file.seed;
  } catch (const ScenarioError&) {  // renamed or removed since then
  }
  return scenarios;
}

reports::KeptFailure play_kept(const NodeKind& kind, const std::string& path,
                               const FailureFile& file, const SweepOptions& options) {
  const std::vector<Scenario> scenarios = scenarios_of(kind, path, file);
  std::vector<PlannedRun> runs;
  for (std::size_t i = 0; i < scenarios.size(); ++i) runs.push_back({i, scenarios[i].seed});
  if (!file.shrunk.empty())
    for (std::uint64_t seed = 0; seed < kOtherSeeds; ++seed) runs.push_back({0, seed});

  reports::KeptFailure kept = entry_of(path, file);
  if (runs.empty() || options.jobs.is_interrupted()) return kept;
  const auto order = [&](std::size_t nth) {
    return RunOrder{scenarios[runs[nth].scenario], runs[nth].seed};
  };
  std::size_t last = 0;
  std::optional<Violated> violated;
  run_all(kind, runs.size(), order, options.jobs, [&](std::size_t nth, const RunResult& result) {
    const bool is_recorded = order(nth).seed == order(nth).scenario.seed;
    if (result.violated && (is_recorded || result.violated->check == file.check))
      violated = result.violated;
    last = nth;
    return !violated;
  });
  if (violated)
    kept.story = story_of(kind, order(last).scenario, order(last).seed, *violated, options.history);
  kept.is_played = violated || !options.jobs.is_interrupted();
  return kept;
}

FailureFile file_of(const reports::Failure& failure, const reports::SweepResult& result) {
  return {.check = failure.check,
          .place = failure.place,
          .scenario = result.scenarios[failure.quickest.scenario].file,
          .seed = failure.quickest.seed,
          .mistake = result.mistake,
          .commit = result.commit,
          .shrunk = failure.shrunk};
}

// What a file that is there already should hold after this sweep.
FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result) {
  const reports::Failure* failure = failure_of(kept, result);
  if (failure != nullptr && !kept.story && (file.shrunk.empty() || !failure->shrunk.empty()))
    return file_of(*failure, result);
  if (failure != nullptr || kept.story)
    file.is_mended = false;
  else if (kept.is_played && !result.interrupted && result.shards.missing.empty())
    file.is_mended = true;
  return file;
}

}  // namespace

FailureFolder::FailureFolder(std::string path) : path_(std::move(path)) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path_, error), end; entry != end;
       entry.increment(error)) {
    const std::filesystem::path file = entry->path().lexically_normal();
    if (file.extension() == ".json" && !file.filename().string().starts_with('.'))
      files_[file.string()] = read_failure_file(file.string());
  }
  if (error && error != std::errc::no_such_file_or_directory)
    throw BadInput(kFailuresOption + (": can't read the folder " + path_) + ": " + error.message());
}

std::vector<reports::KeptFailure> FailureFolder::play(const NodeKind& kind,
                                                      const SweepOptions& options) const {
  std::vector<reports::KeptFailure> kept;
  for (const auto& [path, file] : files_) kept.push_back(play_kept(kind, path, file, options));
  return kept;
}

bool FailureFolder::record(reports::SweepResult& result) const {
  const auto path_of = [this](const std::filesystem::path& name) {
    return (path_ / name).lexically_normal().string();
  };
  // A shard may have had its copy of the folder in another place, or none at all.
  for (reports::KeptFailure& kept : std::exchange(result.kept, {})) {
    const std::string here = path_of(std::filesystem::path(kept.file).filename());
    if (files_.contains(here)) kept.file = here;
    if (files_.contains(here) || kept.story) add_kept(result, kept);
  }
  for (const auto& [path, file] : files_) add_kept(result, entry_of(path, file));

  bool is_written = true;
  const auto write = [&is_written](const std::string& path, const FailureFile& file) {
    is_written = cli::write_file(kFailuresOption, path, failure_file_text(file)) && is_written;
  };
  for (const reports::KeptFailure& kept : result.kept) {
    const auto before = files_.find(kept.file);
    if (before == files_.end()) continue;
    const FailureFile after = updated(before->second, kept, result);
    if (after != before->second) write(kept.file, after);
  }
  for (const reports::Failure& failure : result.failures) {
    if (!failure.first || kept_of(failure, result) != nullptr) continue;
    const FailureFile file = file_of(failure, result);
    std::string name = reports::failure_id(failure.check, failure.place);
    while (files_.contains(path_of(name + ".json"))) name += '_';  // somebody has edited that one
    reports::KeptFailure kept = entry_of(path_of(name + ".json"), file);
    kept.is_new = true;
    write(kept.file, file);
    add_kept(result, kept);
  }
  return is_written;
}

void shrink_failures(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                     reports::SweepResult& result) {
  for (reports::Failure& failure : result.failures) {
    const reports::KeptFailure* kept = kept_of(failure, result);
    // A copy of a wrong expectation would go on failing after the scenario has been corrected.
    if (!failure.first || is_expectation(failure.check) || (kept != nullptr && kept->story))
      continue;
    const std::optional<Shrunk> least =
        shrink(kind, scenarios[failure.quickest.scenario], failure.quickest.seed,
               {.interrupted = &cli::interrupted(), .progress = {}});
    if (least) failure.shrunk = write_scenario(kind.format(), least->scenario);
  }
}

}  // namespace quorate::sim
