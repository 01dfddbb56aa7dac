// mistakes [WORD...] [--find]
#include <algorithm>
#include <iostream>
#include <optional>

#include "reports/text/mistakes_text.h"
#include "sim/harness/commands/commands.h"
#include "sim/harness/commands/print_result.h"
#include "sim/harness/search/find_mistakes.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

struct MistakesArguments {
  std::vector<std::string> words;
  bool find = false;
  std::string only;
  std::string scenario;
  std::string first_seed = "0";
  std::uint64_t max_seeds = 10'000;
  std::uint64_t starts = 1;
  int jobs = default_jobs();
  bool markdown = false;
  bool json = false;
};

// Those that have each of the words. Throws BadInput where there is none.
reports::MistakesResult listed(const sim::NodeKind& kind, const std::vector<std::string>& words) {
  reports::MistakesResult list = sim::list_mistakes(kind);
  std::erase_if(list.mistakes, [&words](const reports::MistakeResult& mistake) {
    const std::string told = mistake.name + '\n' + mistake.profile + '\n' + mistake.rule + '\n' +
                             mistake.about + '\n' + mistake.source;
    return !std::all_of(words.begin(), words.end(), [&told](const std::string& word) {
      return sim::contains_ignoring_case(told, word);
    });
  });
  if (list.mistakes.empty())
    throw BadInput("no known mistake has " + sim::reading::in_quotes(words.front()) +
                   (words.size() > 1 ? " and the other words" : "") +
                   " in its name, profile, rule, sentence or source");
  return list;
}

// The mistakes to search for; empty: all of the scenario's profile.
std::vector<std::string> names_asked_for(const sim::NodeKind& kind,
                                         const MistakesArguments& options,
                                         const std::optional<sim::Scenario>& scenario) {
  if (!options.only.empty()) return {options.only};
  if (options.words.empty()) return {};
  std::vector<std::string> names;
  for (const reports::MistakeResult& mistake : listed(kind, options.words).mistakes)
    if (!scenario || mistake.profile == kind.profile_name(*scenario)) names.push_back(mistake.name);
  if (names.empty())
    throw BadInput("none of the mistakes with that word can show in " + scenario->file +
                   ": they are not of its profile");
  return names;
}

std::optional<sim::Scenario> scenario_to_search(const sim::NodeKind& kind,
                                                const MistakesArguments& options) {
  if (options.scenario.empty()) return {};
  return sim::find_scenario(kind, options.scenario);
}

sim::FindOptions find_options(const sim::NodeKind& kind, const MistakesArguments& options,
                              const std::optional<sim::Scenario>& scenario) {
  if (!options.only.empty())
    sim::check_mistake_can_show(*sim::mistaken_kind(kind, "--only", options.only), "--only",
                                scenario ? std::vector{*scenario} : std::vector<sim::Scenario>());
  sim::FindOptions find;
  find.first_seed = parse_seed("--first-seed", options.first_seed);
  find.max_seeds = options.max_seeds;
  find.starts = options.starts;
  find.jobs = options.jobs;
  find.interrupted = &interrupted();
  find.progress = [](std::uint64_t done, std::uint64_t of) {
    show_progress("did " + std::to_string(done) + " of " + std::to_string(of) +
                  " searches for mistakes");
  };
  find.only = names_asked_for(kind, options, scenario);
  return find;
}

reports::MistakesResult result_of(const sim::NodeKind& kind, const MistakesArguments& options) {
  if (!options.find) return listed(kind, options.words);
  const std::optional<sim::Scenario> scenario = scenario_to_search(kind, options);
  const sim::FindOptions find = find_options(kind, options, scenario);
  reports::MistakesResult result = sim::find_mistakes(kind, scenario, find);
  end_progress();
  return result;
}

bool is_missed(const reports::MistakeResult& mistake) {
  return mistake.is_searched && !mistake.median_seeds;
}

int run_mistakes(const sim::NodeKind& kind, const MistakesArguments& options) {
  catch_interrupts();
  const reports::MistakesResult result = result_of(kind, options);
  // Neither the array nor the table has a place for it.
  if ((options.json || options.markdown) && result.interrupted)
    std::cerr << "quorate: interrupted: "
              << std::ranges::count(result.mistakes, true, &reports::MistakeResult::is_searched)
              << " of " << reports::counted(result.mistakes.size(), "mistake") << " searched for\n";
  const bool is_overview = options.words.empty() && !options.find && !options.json;
  const bool is_written = options.markdown ? print(reports::mistakes_markdown(result))
                          : is_overview    ? print(reports::mistakes_overview(result))
                                           : print_result(result, options.json);
  return exit_code(verdict_of(std::ranges::any_of(result.mistakes, is_missed), result.interrupted),
                   is_written);
}

}  // namespace

void add_mistakes(Program& program, const sim::NodeKind& kind) {
  Command& command = program.add("mistakes", "List the planted bugs, or test that each is caught");
  auto& options = command.calls<MistakesArguments>(std::bind_front(run_mistakes, std::cref(kind)));
  command.add("WORD", &options.words,
              "list only the mistakes that have all these words in their name, profile, rule, "
              "description or source");
  command.add("--find", &options.find, "run scenarios with each mistake until a check catches it");
  command.add("--only NAME", &options.only, "search for this mistake only")
      .needs("--find")
      .excludes("WORD");
  command
      .add("--scenario FILE", &options.scenario,
           "the scenario to search in (default: the built-in swarms)")
      .needs("--find");
  command.add("--first-seed N", &options.first_seed, "the first seed (default: 0)").needs("--find");
  command
      .add("--max-seeds", &options.max_seeds,
           "give up a mistake after this many seeds (default: 10000)")
      .needs("--find")
      .within(1, 1'000'000'000);
  command
      .add("--starts", &options.starts,
           "repeat the search this many times, with different seeds, and show the median "
           "(default: 1)")
      .needs("--find")
      .within(1, 1'000);
  add_jobs_option(command, options.jobs);
  command.add("--json", &options.json, "print one JSON array");
  command.add("--markdown", &options.markdown, "print only the table, as Markdown")
      .needs("--find")
      .excludes("--json");
  command.footer =
      "With --starts, a mistake counts as not found if half of the searches miss it.\n"
      "For an even number of searches, the median is the greater of the middle two.";
}

}  // namespace quorate::cli
