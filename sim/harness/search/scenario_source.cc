#include "sim/harness/search/scenario_source.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include "sim/harness/explain/repository_path.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/shrink_steps.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

namespace fs = std::filesystem;

bool is_name(const std::string& word) { return word.find_first_of("/.") == std::string::npos; }

// A file of that name hides one that is installed, but not one that is compiled in.
bool is_hidden(const NamedScenario& scenario) {
  std::error_code none;
  return !scenario.file.empty() && fs::exists(scenario.name, none) &&
         !fs::is_directory(scenario.name, none);
}

std::optional<NamedScenario> named(const NodeKind& kind, const std::string& word) {
  for (NamedScenario& scenario : kind.scenarios())
    if (scenario.name == word && !is_hidden(scenario)) return std::move(scenario);
  return {};
}

[[noreturn]] void complain_of_unknown(const NodeKind& kind, const std::string& word) {
  const std::vector<NamedScenario> all = kind.scenarios();
  reading::Words names;
  for (const NamedScenario& scenario : all) names.emplace_back(scenario.name);
  const std::string stem = fs::path(word).stem().string();
  const std::string meant =
      std::ranges::contains(names, stem)
          ? "; the scenario that comes with quorate is called by its name alone: " + stem
          : reading::did_you_mean_one_of(stem, names);
  if (!is_name(word)) throw ScenarioError(word + ": there is no such file" + meant);
  throw ScenarioError(word + ": there is no such file, and no scenario of that name" + meant +
                      " (`" + shown_command(command_of(kind, {"scenarios"})) + "` lists them)");
}

// `depth`: how many kept failures and shrunk scenarios have led to this word.
Scenario scenario_called(const NodeKind& kind, const std::string& word, int depth) {
  constexpr int kDeepest = 4;
  if (word == "-")
    throw ScenarioError(
        "-: a scenario is read from a file, so that a run can be repeated; save it first");
  if (const std::optional<NamedScenario> known = named(kind, word)) {
    if (known->file.empty()) return read_scenario(kind.format(), known->text, word);
    Scenario scenario =
        read_scenario(kind.format(), reading::read_text_file(known->file), known->file);
    scenario.file = word;
    return scenario;
  }
  std::error_code none;
  if (fs::status(word, none).type() == fs::file_type::not_found) {
    const std::optional<ShrunkName> shrunk = ShrunkName::parse(word);
    if (!shrunk || depth == kDeepest) complain_of_unknown(kind, word);
    Scenario original = scenario_called(kind, shrunk->original, depth + 1);
    kind.fit(original);
    return retrace(kind, original, *shrunk);
  }
  const std::optional<FailureFile> kept = read_if_failure_file(word);
  if (!kept) return read_users_scenario(kind.format(), reading::read_text_file(word), word);
  if (!kept->shrunk.empty()) return read_scenario(kind.format(), kept->shrunk, word);
  if (depth == kDeepest) throw ScenarioError(word + ": saved failures name each other in a circle");
  try {
    Scenario original = with_seed(scenario_called(kind, kept->scenario, depth + 1), kept->seed);
    kind.fit(original);  // while it has its own name, which may be that of a test
    original.file = word;
    return original;
  } catch (const ScenarioError& error) {
    if (depth > 0) throw;
    throw ScenarioError(word + ": this failure is not shrunk, so it needs its scenario: " +
                        reports::printable(error.what()));
  }
}

std::vector<std::string> scenario_files_in(const NodeKind& kind, const std::string& folder) {
  const std::string system = kind.source().value_or(reports::SourceLine()).file;
  std::vector<std::string> files;
  std::error_code error, none;
  for (fs::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
    const fs::path& path = entry->path();
    if (path.extension() == ".json" && !path.filename().string().starts_with('.') &&
        !entry->is_directory(none) && !fs::equivalent(path, system, none))
      files.push_back(path.string());
  }
  const std::string name = reports::printable(folder);
  if (error) throw ScenarioError(name + ": can't read the folder: " + error.message());
  if (files.empty()) throw ScenarioError(name + ": this folder has no scenario files (*.json)");
  std::ranges::sort(files);
  return files;
}

}  // namespace

std::vector<std::string> with_folders_expanded(const NodeKind& kind,
                                               const std::vector<std::string>& words) {
  std::vector<std::string> expanded;
  for (const std::string& word : words) {
    if (std::error_code none; fs::is_directory(word, none) && !named(kind, word))
      std::ranges::move(scenario_files_in(kind, word), std::back_inserter(expanded));
    else
      expanded.push_back(word);
  }
  return expanded;
}

Scenario unfitted_scenario(const NodeKind& kind, const std::string& word) {
  return scenario_called(kind, word, 0);
}

Scenario find_scenario(const NodeKind& kind, const std::string& word) {
  Scenario scenario = unfitted_scenario(kind, word);
  kind.fit(scenario);
  return scenario;
}

// The thousands of tests of a suite have one text, which is read once.
std::vector<Scenario> unfitted_default_scenarios(const NodeKind& kind) {
  const std::vector<NamedScenario> all = kind.scenarios();
  std::vector<Scenario> scenarios;
  scenarios.reserve(all.size());
  std::string_view last_text;
  for (const NamedScenario& one : all) {
    if (!one.is_default) continue;
    if (!one.file.empty())
      scenarios.push_back(unfitted_scenario(kind, one.name));
    else if (!scenarios.empty() && one.text == last_text)
      scenarios.emplace_back(scenarios.back()).file = one.name;
    else
      scenarios.push_back(read_scenario(kind.format(), one.text, one.name));
    last_text = one.text;
  }
  return scenarios;
}

std::vector<Scenario> default_scenarios(const NodeKind& kind) {
  std::vector<Scenario> scenarios = unfitted_default_scenarios(kind);
  for (Scenario& scenario : scenarios) kind.fit(scenario);
  return scenarios;
}

Scenario with_seed(Scenario scenario, std::uint64_t seed) {
  if (scenario.seed != seed) scenario.expect.digest.reset();  // it belongs to the old one
  scenario.seed = seed;
  return scenario;
}

std::vector<std::string> scenario_paths(const NodeKind& kind,
                                        const std::vector<Scenario>& scenarios) {
  const std::optional<reports::SourceLine> source = source_in_repository(kind);
  const std::string own = source && !source->file.empty() ? plain_path(source->file) : "";
  std::map<std::string, std::string> by_name;
  for (const NamedScenario& one : kind.scenarios())
    if (!is_hidden(one)) by_name.emplace(one.name, one.file.empty() ? own : plain_path(one.file));
  std::vector<std::string> paths;
  for (const Scenario& scenario : scenarios) {
    const auto known = by_name.find(scenario.file);
    paths.push_back(known != by_name.end()  ? known->second
                    : scenario.file.empty() ? ""
                                            : plain_path(scenario.file));
  }
  return paths;
}

}  // namespace quorate::sim
