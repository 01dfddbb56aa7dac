#include "sim/search/find_mistakes.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "sim/scenario/general_swarm.h"
#include "sim/search/in_threads.h"
#include "sim/search/kept_memory.h"
#include "sim/search/run.h"
#include "sim/search/strategy/guide.h"
#include "sim/search/strategy/scout.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::sim {

namespace {

reports::MistakeResult described(const Mistake& mistake) {
  reports::MistakeResult result;
  result.name = mistake.name;
  result.rule = mistake.rule;
  result.profile = to_text(profile_of(mistake));
  result.about = mistake.about;
  result.source = mistake.source;
  return result;
}

// What came of one search: one mistake, from one starting seed.
struct Search {
  bool is_done = false;  // it was found, or all seeds were played
  std::optional<std::uint64_t> seeds;
  std::uint64_t seed = 0;  // that broke something
  std::string check;
  std::string sentence;
  std::uint64_t us = 0;  // of the processor, the strategy's own work included
};

Search search(Runner& runner, Guide guide, const Rules& rules, const FindOptions& options) {
  Search result;
  for (std::uint64_t n = 0; n < options.max_seeds && !result.seeds; ++n) {
    if (options.interrupted != nullptr && *options.interrupted) return result;
    const std::uint64_t seed = guide.ahead().front();
    std::optional<Scout> scout;
    if (guide.needs_trails()) scout.emplace(runner);
    const RunOutcome outcome =
        runner.run(guide.ground().swarm, seed, rules, scout ? &*scout : nullptr);
    guide.played(scout ? scout->finish() : Trail());
    if (!outcome.violated) continue;
    result.seeds = n + 1;
    result.seed = seed;
    result.check = outcome.violated->check;
    result.sentence = outcome.violated->sentence;
  }
  result.is_done = true;
  return result;
}

// As with seeds, a search that was in vain counts as longer than all others.
std::uint64_t median_us_of(std::span<const Search> searches) {
  std::vector<std::pair<bool, std::uint64_t>> times;
  for (const Search& one : searches) times.emplace_back(!one.seeds, one.us);
  std::sort(times.begin(), times.end());
  return times[times.size() / 2].second;
}

// All searches for one mistake together.
void gather(std::span<const Search> searches, const Scenario& scenario,
            reports::MistakeResult& result) {
  result.is_searched =
      std::all_of(searches.begin(), searches.end(), [](const Search& one) { return one.is_done; });
  for (const Search& one : searches) {
    if (!one.is_done) continue;
    result.seeds_by_start.push_back(one.seeds);
    result.us_by_start.push_back(one.us);
    if (!one.seeds || result.found_after_seeds) continue;
    result.found_after_seeds = one.seeds;
    result.check = one.check;
    result.sentence = one.sentence;
    result.seed = one.seed;
    result.repro = repro_command(scenario, one.seed, result.name);
  }
  if (!result.is_searched) return;
  result.median_seeds = median_of(result.seeds_by_start);
  result.median_us = median_us_of(searches);
}

bool is_asked_for(const Mistake& mistake, const FindOptions& options) {
  return std::find(options.only.begin(), options.only.end(), mistake.name) != options.only.end();
}

struct Wanted {
  const Mistake* mistake = nullptr;
  Scenario scenario;
};

std::vector<Wanted> wanted_in(const std::optional<Scenario>& scenario, const FindOptions& options) {
  std::map<Swarm, Scenario> swarms;
  std::vector<Wanted> wanted;
  for (const Mistake& mistake : mistakes()) {
    const bool can_show = !scenario || profile_of(mistake) == scenario->profile;
    if (!(options.only.empty() ? can_show : is_asked_for(mistake, options))) continue;
    if (!swarms.contains(mistake.swarm))
      swarms[mistake.swarm] = scenario ? *scenario : swarm_for(mistake.swarm);
    wanted.push_back({&mistake, swarms[mistake.swarm]});
  }
  return wanted;
}

// By mistake, strategy and start.
std::vector<Search> search_all(const std::vector<Wanted>& wanted,
                               const std::vector<std::string>& strategies,
                               const FindOptions& options) {
  keep_freed_memory();
  const std::size_t starts = options.starts;
  std::vector<Search> searches(wanted.size() * strategies.size() * starts);
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> done{0};
  in_threads(options.jobs, [&](int thread) {
    Runner runner;
    for (std::size_t i = next++; i < searches.size(); i = next++) {
      if (options.interrupted != nullptr && *options.interrupted) return;
      const Wanted& one = wanted[i / starts / strategies.size()];
      const std::uint64_t began_us = options.processor_us();
      Guide guide(strategy_named(strategies[i / starts % strategies.size()]),
                  {one.scenario, start_seed(options.first_seed, i % starts)});
      searches[i] = search(runner, std::move(guide), *one.mistake->rules, options);
      searches[i].us = options.processor_us() - began_us;
      ++done;
      if (thread == 0 && options.progress) options.progress(done, searches.size());
    }
  });
  return searches;
}

// By strategy.
std::vector<reports::MistakesResult> find_all(const std::vector<Wanted>& wanted,
                                              const std::vector<std::string>& strategies,
                                              const FindOptions& options) {
  const std::int64_t began = options.wall_us();
  const std::vector<Search> searches = search_all(wanted, strategies, options);
  reports::MistakesResult common;
  common.starts = options.starts;
  common.searched = true;
  common.max_seeds = options.max_seeds;
  common.first_seed = options.first_seed;
  common.interrupted = options.interrupted != nullptr && *options.interrupted;
  common.seconds = static_cast<decltype(common.seconds)>(options.wall_us() - began) / 1'000'000;
  for (const Wanted& one : wanted) {
    common.mistakes.push_back(described(*one.mistake));
    if (common.scenario.find(one.scenario.file) != std::string::npos) continue;
    common.scenario += (common.scenario.empty() ? "" : ", ") + one.scenario.file;
  }

  std::vector results(strategies.size(), common);
  for (std::size_t s = 0; s < strategies.size(); ++s) {
    results[s].strategy = strategies[s];
    for (std::size_t m = 0; m < wanted.size(); ++m) {
      const std::size_t first = (m * strategies.size() + s) * options.starts;
      gather(std::span(searches).subspan(first, options.starts), wanted[m].scenario,
             results[s].mistakes[m]);
    }
  }
  return results;
}

}  // namespace

std::uint64_t start_seed(std::uint64_t first_seed, std::uint64_t nth) {
  return first_seed + nth * kStartsApart;
}

std::optional<std::uint64_t> median_of(std::vector<std::optional<std::uint64_t>> seeds) {
  if (seeds.empty()) return {};
  std::sort(seeds.begin(), seeds.end(), [](const auto& a, const auto& b) {
    return a.has_value() && (!b.has_value() || *a < *b);
  });
  return seeds[seeds.size() / 2];
}

reports::MistakesResult list_mistakes() {
  reports::MistakesResult result;
  for (const Mistake& mistake : mistakes()) result.mistakes.push_back(described(mistake));
  return result;
}

reports::MistakesResult find_mistakes(const FindOptions& options) {
  return find_all(wanted_in({}, options), {options.strategy}, options).front();
}

reports::MistakesResult find_mistakes(const Scenario& scenario, const FindOptions& options) {
  return find_all(wanted_in(scenario, options), {options.strategy}, options).front();
}

reports::StrategiesResult compare_strategies(const std::optional<Scenario>& scenario,
                                             const FindOptions& options) {
  std::vector searches = find_all(wanted_in(scenario, options), strategy_names(), options);
  for (std::ptrdiff_t m = std::ssize(searches.front().mistakes) - 1; m >= 0; --m) {
    const auto has_searched = [m](const auto& one) { return one.mistakes.begin()[m].is_searched; };
    if (std::all_of(searches.begin(), searches.end(), has_searched)) continue;
    for (reports::MistakesResult& one : searches) one.mistakes.erase(one.mistakes.begin() + m);
  }
  return {std::move(searches)};
}

}  // namespace quorate::sim
