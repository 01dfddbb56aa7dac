#include "sim/harness/search/result_file.h"

#include <algorithm>
#include <filesystem>

#include "core/base/bad_input.h"
#include "reports/formats/json_report.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/saved/links.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLargestResult = std::size_t{256} << 20;  // bytes

// The file has only the number of a clause.
void add_clause_titles(const NodeKind& kind, reports::SweepResult& sweep) {
  const auto add = [&kind](std::optional<reports::ReplayResult>& story) {
    if (!story) return;
    for (reports::Violation& violation : story->violations)
      violation.clause_says = violation_of(kind, {{}, violation.clause, {}, {}}).clause_says;
  };
  for (reports::SweptScenario& scenario : sweep.scenarios) add(scenario.first);
  for (reports::Failure& failure : sweep.failures) add(failure.first);
  for (reports::KeptFailure& kept : sweep.kept) add(kept.story);
}

std::vector<std::string> result_files_at(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return {path};
  std::vector<std::string> files;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (name.starts_with("shard-") && name.ends_with(".json"))
      files.push_back(entry->path().string());
  }
  if (error) throw BadInput(path + ": can't read the folder: " + error.message());
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

std::string result_file_name(Shard shard) {
  const std::string count = std::to_string(shard.count);
  const std::string number = std::to_string(shard.number);
  return "shard-" + std::string(count.size() - number.size(), '0') + number + "-of-" + count +
         ".json";
}

reports::SweepResult parse_result(const NodeKind& kind, std::string_view text,
                                  const std::string& name) {
  const reading::JsonValue whole = reading::parse_json(text, name, kLargestResult);
  const JsonMapping json(whole, reading::Place(name));
  json.require(json.has("shards"),
               "this is not the result of a shard; `sweep --results FOLDER` writes those");
  reports::SweepResult sweep = reports::read_sweep(json);
  add_clause_titles(kind, sweep);
  link_failures(sweep);
  return sweep;
}

bool is_finished_result(const std::string& file) {
  std::error_code none;
  if (!std::filesystem::is_regular_file(file, none)) return false;
  try {
    const reading::JsonValue whole =
        reading::parse_json(reading::read_text_file(file, kLargestResult), file, kLargestResult);
    bool is_interrupted = false;
    JsonMapping(whole, reading::Place(file))["interrupted"].flag(is_interrupted);
    return !is_interrupted;
  } catch (const ScenarioError&) {
    return false;
  }
}

std::vector<ShardResult> read_results(const NodeKind& kind, const std::vector<std::string>& paths) {
  std::vector<ShardResult> results;
  for (const std::string& path : paths) {
    for (const std::string& file : result_files_at(path)) {
      const std::string text = reading::read_text_file(file, kLargestResult);
      if (!text.empty()) results.push_back({file, parse_result(kind, text, file)});
    }
  }
  if (results.empty())
    throw BadInput(paths.front() + ": no shard has left a result (shard-N-of-M.json) here");
  return results;
}

}  // namespace quorate::sim
