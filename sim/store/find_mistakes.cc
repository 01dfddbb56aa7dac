#include "sim/store/find_mistakes.h"

#include <algorithm>
#include <ctime>
#include <map>
#include <span>
#include <utility>

#include "sim/run/kept_memory.h"
#include "sim/run/packing.h"
#include "sim/run/runner.h"
#include "sim/run/runs.h"
#include "sim/run/wall_clock.h"
#include "sim/store/general_swarm.h"
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/store/store_kind.h"
#include "sim/store/store_runner.h"

namespace quorate::sim {

namespace {

reports::MistakeResult described(const Mistake& mistake) {
  reports::MistakeResult result;
  result.name = mistake.name;
  result.rule = mistake.rule;
  result.profile = to_text(mistake.profile);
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
  std::uint64_t us = 0;  // of the processor

  friend void members(Packing& each, Search& of) {
    each(of.is_done, of.seeds, of.seed, of.check, of.sentence, of.us);
  }
};

std::uint64_t processor_us() {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return static_cast<std::uint64_t>(std::int64_t{used.tv_sec} * 1'000'000 + used.tv_nsec / 1000);
}

Search search(const Scenario& scenario, const Rules& rules, std::uint64_t first_seed,
              std::uint64_t max_seeds) {
  const std::uint64_t began_us = processor_us();
  StoreRunner runner;
  Search result;
  for (std::uint64_t n = 0; n < max_seeds && !result.seeds; ++n) {
    const std::uint64_t seed = first_seed + n;
    const RunResult outcome = runner.run(scenario, seed, rules);
    if (!outcome.violated) continue;
    result.seeds = n + 1;
    result.seed = seed;
    result.check = outcome.violated->check;
    result.sentence = outcome.violated->sentence;
  }
  result.is_done = true;
  result.us = processor_us() - began_us;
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
    result.repro =
        command_for(StoreKind(*find_mistake(result.name)), "replay", scenario.file, one.seed) +
        " --trace";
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
  std::map<Profile, Scenario> swarms;
  std::vector<Wanted> wanted;
  for (const Mistake& mistake : mistakes()) {
    const bool can_show = !scenario || mistake.profile == profile_of(*scenario);
    if (!(options.only.empty() ? can_show : is_asked_for(mistake, options))) continue;
    if (!swarms.contains(mistake.profile))
      swarms[mistake.profile] = scenario ? *scenario : swarm_for(mistake.profile);
    wanted.push_back({&mistake, swarms[mistake.profile]});
  }
  return wanted;
}

// By mistake and start.
std::vector<Search> search_all(const std::vector<Wanted>& wanted, const FindOptions& options) {
  keep_freed_memory();
  std::vector<Search> searches(wanted.size() * options.starts);
  const auto search_nth = [&](std::uint64_t nth) {
    const Wanted& one = wanted[nth / options.starts];
    return packed(search(one.scenario, *one.mistake->rules,
                         start_seed(options.first_seed, nth % options.starts), options.max_seeds));
  };
  const auto take = [&](JobResult&& played) {
    if (played.death)
      throw std::runtime_error(words(*played.death) + ", in the search for " +
                               std::string(wanted[played.item / options.starts].mistake->name));
    searches[played.item] = unpacked<Search>(played.answer);
    if (options.progress) options.progress(played.item + 1, searches.size());
    return true;
  };
  run_in_workers(searches.size(), search_nth, take,
                 worker_settings(StoreKind(), {options.jobs, options.interrupted}));
  return searches;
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

reports::MistakesResult find_mistakes(const std::optional<Scenario>& given,
                                      const FindOptions& options) {
  const std::vector<Wanted> wanted = wanted_in(given, options);
  const std::int64_t began = wall_us();
  const std::vector<Search> searches = search_all(wanted, options);
  reports::MistakesResult result;
  result.starts = options.starts;
  result.searched = true;
  result.max_seeds = options.max_seeds;
  result.first_seed = options.first_seed;
  result.interrupted = options.interrupted != nullptr && *options.interrupted;
  result.seconds = static_cast<decltype(result.seconds)>(wall_us() - began) / 1'000'000;
  for (std::size_t m = 0; m < wanted.size(); ++m) {
    const Scenario& scenario = wanted[m].scenario;
    gather(std::span(searches).subspan(m * options.starts, options.starts), scenario,
           result.mistakes.emplace_back(described(*wanted[m].mistake)));
    if (result.scenario.find(scenario.file) == std::string::npos)
      result.scenario += (result.scenario.empty() ? "" : ", ") + scenario.file;
  }
  return result;
}

std::optional<std::string> command_that_shows(const Mistake& mistake,
                                              std::span<const Scenario> scenarios) {
  constexpr std::uint64_t kMostSeeds = 5'000;
  const StoreKind kind(mistake);
  Runner runner(kind);
  const Scenario* shortest = nullptr;
  std::uint64_t happenings = Runner::kMostHappenings;
  for (const Scenario& scenario : scenarios) {
    if (profile_of(scenario) != mistake.profile) continue;
    const RunResult outcome = runner.run(scenario, scenario.seed);
    if (!outcome.violated || outcome.happenings >= happenings) continue;
    shortest = &scenario;
    happenings = outcome.happenings;
  }
  const auto command = [&kind](const Scenario& scenario, std::uint64_t seed) {
    return command_for(kind, "replay", scenario.file, seed) + " --trace";
  };
  if (shortest != nullptr) return command(*shortest, shortest->seed);
  const Scenario swarm = swarm_for(mistake.profile);
  for (std::uint64_t seed = 0; seed < kMostSeeds; ++seed)
    if (runner.run(swarm, seed).violated) return command(swarm, seed);
  return {};
}

}  // namespace quorate::sim
