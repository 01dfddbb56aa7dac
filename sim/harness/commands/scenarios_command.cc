// scenarios [WORD...]
#include <algorithm>
#include <filesystem>

#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::cli {

namespace {

// Puts the newcomer's scenarios first. Returns how many there are.
std::size_t put_first_ones_first(const sim::NodeKind& kind,
                                 std::vector<reports::ListedScenario>& all) {
  auto rest = all.begin();
  for (const std::string_view name : kind.traits().first_scenarios)
    if (const auto one = std::ranges::find(all, name, &reports::ListedScenario::name);
        one != all.end())
      std::rotate(rest++, one, one + 1);
  return static_cast<std::size_t>(rest - all.begin());
}

// Gives each scenario one line. A terminal gets what fits on a screen of 24 lines.
void make_overview(const sim::NodeKind& kind, reports::ScenariosResult& result) {
  constexpr std::size_t kMostRows = 16;
  std::vector<reports::ListedScenario>& all = result.scenarios;
  const std::size_t first_ones = put_first_ones_first(kind, all);
  const bool is_screen = is_terminal(STDOUT_FILENO);
  if (first_ones > 0 || is_screen) result.excerpt_of = all.size();
  if (!is_screen) return;
  if (first_ones == 0)
    std::ranges::stable_sort(all, std::greater(), &reports::ListedScenario::is_default);
  all.resize(first_ones > 0 ? first_ones : std::min(all.size(), kMostRows));
}

}  // namespace

int run_scenarios(const sim::NodeKind& kind, const ScenariosRequest& request) {
  const std::vector<sim::NamedScenario> all = kind.scenarios();
  if (all.empty()) throw BadInput("the scenarios that come with quorate are not installed");
  reports::ScenariosResult result;
  result.folder = std::filesystem::path(all.front().file).parent_path().string();
  sim::reading::Words known;
  const bool is_overview = request.words.empty() && !request.all && !request.json;
  for (const auto& [name, text, file, is_default] : all) {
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
  if (is_overview) make_overview(kind, result);
  result.first_replay = sim::command_of(kind, {"replay", result.scenarios.front().name}).line();
  return exit_code(kFine, print_result(result, request.json));
}

void declare(Command& command, ScenariosRequest& request, const sim::NodeKind& /*kind*/) {
  command.help = "List the scenarios that come with quorate";
  command.add("WORD", &request.words,
              "list only the scenarios that have all these words in their name, profile or "
              "description; the exact name of a built-in one prints its JSON");
  command.add("--all", &request.all, "list every scenario with its whole description");
  command.add("--json", &request.json, "print one JSON array");
}

}  // namespace quorate::cli
