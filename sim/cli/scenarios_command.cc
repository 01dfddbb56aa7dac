// quorate scenarios [WORD...]
#include <algorithm>
#include <memory>

#include "sim/cli/commands.h"
#include "sim/cli/scenario_library.h"
#include "sim/commands/cli.h"
#include "sim/commands/print_result.h"
#include "sim/json/wording.h"

namespace quorate::cli {

namespace {

struct ScenariosArguments {
  std::vector<std::string> words;
  bool json = false;
};

int run(const ScenariosArguments& options) {
  reports::ScenariosResult result;
  result.folder = scenario_folder().string();
  const std::vector<std::string> names = scenario_names();
  for (const std::string& name : names) {
    const sim::Scenario scenario = read_scenario(name);
    const std::string profile(to_text(scenario.profile));
    const std::string told = name + '\n' + profile + '\n' + scenario.about;
    if (std::all_of(options.words.begin(), options.words.end(),
                    [&](const std::string& word) { return sim::reading::has_part(told, word); }))
      result.scenarios.push_back(
          {name, profile, scenario.about, (scenario_folder() / (name + ".json")).string()});
  }
  if (result.scenarios.empty()) {
    const std::string word = options.words.empty() ? "" : options.words.front();
    const std::vector<std::string_view> known(names.begin(), names.end());
    throw BadInput("no scenario has " + sim::reading::in_quotes(word) +
                   (options.words.size() > 1 ? " and the other words" : "") +
                   " in its name, profile or sentence" + sim::reading::did_you_mean(word, known));
  }
  return exit_code(kFine, print_result(result, options.json));
}

}  // namespace

Command add_scenarios(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("scenarios", "List the scenarios that any command finds by name");
  const auto options = std::make_shared<ScenariosArguments>();
  command->add_option("WORD", options->words,
                      "only those with this word (all of them, if several) in name, profile or "
                      "sentence");
  command->add_flag("--json", options->json, "print one JSON array");
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
