// scenarios [WORD...]
#include <algorithm>
#include <filesystem>
#include <utility>

#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

// Leaves what fits on a screen of 24 lines.
void keep_first_screen(const sim::NodeKind& kind, reports::ScenariosResult& result) {
  constexpr std::size_t kMostRows = 16;
  std::vector<reports::ListedScenario> all = std::exchange(result.scenarios, {});
  result.excerpt_of = all.size();
  for (const std::string_view name : kind.traits().first_scenarios)
    if (const auto one = std::ranges::find(all, name, &reports::ListedScenario::name);
        one != all.end())
      result.scenarios.push_back(*one);
  if (!result.scenarios.empty()) return;
  std::ranges::stable_sort(all, std::greater(), &reports::ListedScenario::is_default);
  all.resize(std::min(all.size(), kMostRows));
  result.scenarios = std::move(all);
}

}  // namespace

int run_scenarios(const sim::NodeKind& kind, const ScenariosRequest& request) {
  const std::vector<sim::NamedScenario> all = kind.scenarios();
  if (all.empty()) throw BadInput("the scenarios that come with quorate are not installed");
  reports::ScenariosResult result;
  result.folder = std::filesystem::path(all.front().file).parent_path().string();
  sim::reading::Words known;
  const bool is_overview = request.words.empty() && !request.all && !request.json;
  for (const auto& [name, text, file, is_default, is_retired] : all) {
    if (is_retired && is_overview) continue;
    // It has no file that one could open.
    if (file.empty() && request.words == std::vector{name})
      return exit_code(kFine, print(std::string(text)));
    known.emplace_back(name);
    const sim::Scenario scenario = sim::read_scenario(
        kind.format(), file.empty() ? std::string(text) : sim::reading::read_text_file(file), name);
    const std::string profile = kind.profile_name(scenario);
    const std::string told = name + '\n' + profile + '\n' + scenario.about;
    if (std::all_of(request.words.begin(), request.words.end(), [&](const std::string& word) {
          return sim::contains_ignoring_case(told, word);
        }))
      result.scenarios.push_back(
          {name, profile, scenario.about, file, is_default && request.marks_defaults});
  }
  if (result.scenarios.empty()) {
    const std::string word = request.words.empty() ? "" : request.words.front();
    throw BadInput("no scenario has " + sim::reading::in_quotes(word) +
                   (request.words.size() > 1 ? " and the other words" : "") +
                   " in its name, profile or sentence" + sim::reading::did_you_mean(word, known));
  }
  if (is_overview && is_terminal(STDOUT_FILENO)) keep_first_screen(kind, result);
  result.first_replay = sim::command_of(kind, {"replay", result.scenarios.front().name}).line();
  return exit_code(kFine, print_result(result, request.json));
}

void declare(Command& command, ScenariosRequest& request, const sim::NodeKind& /*kind*/) {
  command.help = "List the scenarios that come with quorate";
  command.add("WORD", &request.words,
              "list only the scenarios that have all these words in their name, profile or "
              "description; the exact name of a built-in one prints its JSON");
  command.add("--all", &request.all,
              "also list retired swarms, and more than one screen on a terminal");
  command.add("--json", &request.json, "print one JSON array");
}

}  // namespace quorate::cli
