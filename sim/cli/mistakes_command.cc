// quorate mistakes [WORD...] [--find [--strategies]]
#include <algorithm>
#include <ctime>
#include <iostream>
#include <memory>
#include <optional>

#include "reports/mistakes_text.h"
#include "reports/strategies_text.h"
#include "reports/words.h"
#include "sim/cli/commands.h"
#include "sim/cli/scenario_arguments.h"
#include "sim/commands/cli.h"
#include "sim/commands/print_result.h"
#include "sim/json/wording.h"
#include "sim/search/find_mistakes.h"
#include "sim/sweep/schedule.h"
#include "sim/sweep/strategy_option.h"

namespace quorate::cli {

namespace {

struct MistakesArguments {
  std::vector<std::string> words;
  bool find = false;
  bool compares = false;
  std::string strategy;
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
reports::MistakesResult listed(const std::vector<std::string>& words) {
  reports::MistakesResult list = sim::list_mistakes();
  std::erase_if(list.mistakes, [&words](const reports::MistakeResult& mistake) {
    const std::string told = mistake.name + '\n' + mistake.profile + '\n' + mistake.rule + '\n' +
                             mistake.about + '\n' + mistake.source;
    return !std::all_of(words.begin(), words.end(), [&told](const std::string& word) {
      return sim::reading::has_part(told, word);
    });
  });
  if (list.mistakes.empty())
    throw BadInput("no known mistake has " + sim::reading::in_quotes(words.front()) +
                   (words.size() > 1 ? " and the other words" : "") +
                   " in its name, profile, rule, sentence or source");
  return list;
}

// The mistakes to search for; empty: all of the scenario's profile.
std::vector<std::string> names_asked_for(const MistakesArguments& options,
                                         const std::optional<sim::Scenario>& scenario) {
  if (!options.only.empty()) return {options.only};
  if (options.words.empty()) return {};
  std::vector<std::string> names;
  for (const reports::MistakeResult& mistake : listed(options.words).mistakes)
    if (!scenario || mistake.profile == to_text(scenario->profile)) names.push_back(mistake.name);
  if (names.empty())
    throw BadInput("none of the mistakes with that word can show in " + scenario->file +
                   ": they are not of its profile");
  return names;
}

std::uint64_t thread_processor_us() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return static_cast<std::uint64_t>(std::int64_t{used.tv_sec} * 1'000'000 + used.tv_nsec / 1000);
}

std::optional<sim::Scenario> scenario_to_search(const MistakesArguments& options) {
  if (options.scenario.empty()) return {};
  return read_scenarios({options.scenario}).front();
}

sim::FindOptions find_options(const MistakesArguments& options,
                              const std::optional<sim::Scenario>& scenario) {
  rules_of(options.only, "--only");  // says what was meant, if there is no such mistake
  sim::FindOptions find;
  find.first_seed = parse_seed("--first-seed", options.first_seed);
  find.max_seeds = options.max_seeds;
  find.starts = options.starts;
  find.jobs = options.jobs;
  const bool has_swarm = !scenario || sim::is_swarm(*scenario);
  if (options.compares && !has_swarm)
    throw BadInput("--strategies: " + scenario->file + " has no random_faults; name a swarm");
  find.strategy = parse_strategy(options.strategy, has_swarm, sim::kBestStrategy);
  find.wall_us = wall_us;
  find.processor_us = thread_processor_us;
  find.interrupted = &interrupted();
  find.progress = [](std::uint64_t done, std::uint64_t of) {
    show_progress("did " + std::to_string(done) + " of " + std::to_string(of) +
                  " searches for mistakes");
  };
  if (scenario) check_it_can_show("--only", options.only, {*scenario});
  find.only = names_asked_for(options, scenario);
  return find;
}

reports::MistakesResult result_of(const MistakesArguments& options) {
  if (!options.find) return listed(options.words);
  const std::optional<sim::Scenario> scenario = scenario_to_search(options);
  const sim::FindOptions find = find_options(options, scenario);
  reports::MistakesResult result =
      scenario ? sim::find_mistakes(*scenario, find) : sim::find_mistakes(find);
  end_progress();
  return result;
}

bool is_searched(const reports::MistakeResult& mistake) { return mistake.is_searched; }
bool is_missed(const reports::MistakeResult& mistake) {
  return mistake.is_searched && !mistake.median_seeds;
}

auto count(const reports::MistakesResult& result, bool (*which)(const reports::MistakeResult&)) {
  return std::count_if(result.mistakes.begin(), result.mistakes.end(), which);
}

// A strategy's defeat is a result. Only a mistake that all of them miss is a failure.
int run_strategies(const MistakesArguments& options) {
  const std::optional<sim::Scenario> scenario = scenario_to_search(options);
  const reports::StrategiesResult result =
      sim::compare_strategies(scenario, find_options(options, scenario));
  end_progress();
  const reports::MistakesResult& baseline = result.searches.front();
  if ((options.json || options.markdown) && baseline.interrupted)
    std::cerr << "quorate: interrupted: " << reports::counted(baseline.mistakes.size(), "mistake")
              << " searched for\n";
  bool has_gap = false;
  for (std::size_t i = 0; i < baseline.mistakes.size() && !has_gap; ++i)
    has_gap = std::all_of(result.searches.begin(), result.searches.end(),
                          [i](const auto& search) { return is_missed(search.mistakes[i]); });
  const bool is_written = options.markdown ? print(reports::strategies_markdown(result))
                                           : print_result(result, options.json);
  return exit_code(verdict_of(has_gap, baseline.interrupted), is_written);
}

int run(const MistakesArguments& options) {
  catch_interrupts();
  if (options.compares) return run_strategies(options);
  const reports::MistakesResult result = result_of(options);
  // Neither the array nor the table has a place for it.
  if ((options.json || options.markdown) && result.interrupted)
    std::cerr << "quorate: interrupted: " << count(result, &is_searched) << " of "
              << reports::counted(result.mistakes.size(), "mistake") << " searched for\n";
  const bool is_written = options.markdown ? print(reports::mistakes_markdown(result))
                                           : print_result(result, options.json);
  return exit_code(verdict_of(count(result, &is_missed) > 0, result.interrupted), is_written);
}

}  // namespace

Command add_mistakes(CLI::App& app) {
  CLI::App* command =
      app.add_subcommand("mistakes", "List the known mistakes, or test that each is caught");
  const auto options = std::make_shared<MistakesArguments>();
  CLI::Option* words = command->add_option(
      "WORD", options->words,
      "only those with this word (all of them, if several) in name, profile, rule, sentence or "
      "source");
  CLI::Option* find = command->add_flag("--find", options->find,
                                        "run scenarios with each mistake until a check catches it");
  command->add_option("--only", options->only, "search for this mistake only")
      ->needs(find)
      ->excludes(words);
  command
      ->add_option("--scenario", options->scenario,
                   "the scenario to search in (default: union_swarm, union_swarm_fixed)")
      ->needs(find);
  CLI::Option* strategy =
      command->add_option("--strategy", options->strategy, strategy_help())->needs(find);
  command
      ->add_flag("--strategies", options->compares,
                 "search with every strategy, and compare their processor seconds")
      ->needs(find)
      ->excludes(strategy);
  command->add_option("--first-seed", options->first_seed, "the first seed (default: 0)")
      ->needs(find);
  command
      ->add_option("--max-seeds", options->max_seeds,
                   "give up a mistake after this many seeds (default: 10000)")
      ->needs(find)
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000'000'000}));
  command
      ->add_option("--starts", options->starts,
                   "repeat the search this many times, with other seeds, and show the median "
                   "(default: 1)")
      ->needs(find)
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1'000}));
  command->add_option("--jobs", options->jobs, "number of threads (default: one per core)")
      ->check(CLI::Range(1, 1024));
  CLI::Option* json = command->add_flag("--json", options->json, "print one JSON array");
  command->add_flag("--markdown", options->markdown, "print only the table, as Markdown")
      ->needs(find)
      ->excludes(json);
  command->footer(
      "With --starts: the median of an even number is the greater of the two in the\n"
      "middle, and a mistake that half of the searches miss counts as not found.\n"
      "With --strategies: exit code 1 only for a mistake that no strategy finds.");
  return [options] { return run(*options); };
}

}  // namespace quorate::cli
