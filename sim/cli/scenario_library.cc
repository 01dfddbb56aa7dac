#include "sim/cli/scenario_library.h"

#include <algorithm>
#include <system_error>

#include "sim/check/probes.h"
#include "sim/commands/bad_input.h"
#include "sim/json/wording.h"
#include "sim/scenario/scenario_json.h"
#include "sim/sweep/failure_file.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;

bool is_folder(const fs::path& path) {
  std::error_code none;
  return fs::is_directory(path, none);
}

fs::path find_folder() {
  std::error_code none;
  const fs::path program = fs::read_symlink("/proc/self/exe", none);
  const fs::path installed =
      (program.parent_path().parent_path() / "share/quorate/scenarios").lexically_normal();
  const fs::path built_from = fs::path(QUORATE_SOURCE_ROOT) / "scenarios";
  return is_folder(installed)    ? installed
         : is_folder(built_from) ? built_from
                                 : fs::path(QUORATE_DATA_FOLDER) / "scenarios";
}

// "; did you mean X?", for a word that is neither a file nor a name.
std::string meant_by(const std::string& word) {
  if (!is_folder(find_folder())) return {};
  const std::vector<std::string> names = scenario_names();
  const std::string stem = fs::path(word).stem().string();
  if (std::find(names.begin(), names.end(), stem) != names.end())
    return "; the scenario that comes with quorate is called by its name alone: " + stem;
  const std::vector<std::string_view> known(names.begin(), names.end());
  return sim::reading::did_you_mean_one_of(stem, known);
}

bool is_name(const std::string& word) { return word.find_first_of("/.") == std::string::npos; }

sim::Scenario read_named(const std::string& name) {
  sim::Scenario scenario =
      sim::read_scenario_file((find_folder() / (name + ".json")).string(), sim::probe_names());
  scenario.file = name;
  return scenario;
}

}  // namespace

const fs::path& scenario_folder() {
  static const fs::path folder = find_folder();
  if (!is_folder(folder))
    throw BadInput("the scenarios that come with quorate are not here: there is no folder " +
                   folder.string());
  return folder;
}

std::vector<std::string> scenario_names() {
  std::vector<std::string> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(scenario_folder()))
    if (entry.path().extension() == ".json") names.push_back(entry.path().stem().string());
  std::sort(names.begin(), names.end());
  return names;
}

std::vector<sim::Scenario> read_library() {
  std::vector<sim::Scenario> scenarios;
  if (!is_folder(find_folder())) return scenarios;
  for (const std::string& name : scenario_names()) scenarios.push_back(read_named(name));
  return scenarios;
}

std::string scenario_path(const std::string& word) {
  std::error_code none;
  if (!is_name(word) || (fs::exists(word, none) && !is_folder(word))) return word;
  const fs::path named = find_folder() / (word + ".json");
  return fs::exists(named, none) ? named.string() : word;
}

sim::Scenario read_scenario(const std::string& word) {
  if (word == "-")
    throw sim::ScenarioError(
        "-: a scenario is read from a file, so that a run can be played again; save it first");
  if (scenario_path(word) != word) return read_named(word);
  std::error_code none;
  if (fs::status(word, none).type() == fs::file_type::not_found)
    throw sim::ScenarioError(
        word + ": there is no such file" + (is_name(word) ? ", and no scenario of that name" : "") +
        meant_by(word) + (is_name(word) ? " (`quorate scenarios` lists them)" : ""));
  if (const std::optional<std::string> shrunk = sim::shrunk_scenario_in(word))
    return sim::read_scenario_text(*shrunk, word, sim::probe_names());
  return sim::read_scenario_file(word, sim::probe_names());
}

}  // namespace quorate::cli
