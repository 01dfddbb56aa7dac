#include "sim/harness/search/find_mistakes.h"

#include <sys/resource.h>

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "core/base/add_once.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/support/workers/kept_memory.h"
#include "sim/support/workers/packing.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

reports::MistakeResult described(const KnownMistake& mistake) {
  reports::MistakeResult result;
  result.name = mistake.name;
  result.rule = mistake.rule;
  result.profile = mistake.profile;
  result.about = mistake.about;
  result.source = mistake.source;
  return result;
}

// It stays small, and so holds no kind: a large heap is not restored between runs, and each run
// would then cost a new process.
struct Wanted {
  KnownMistake mistake;
  std::shared_ptr<const std::vector<Scenario>> scenarios;
};

// What came of one search: one mistake, from one starting seed.
struct Search {
  bool is_done = false;  // it was found, or all seeds were played
  std::optional<std::uint64_t> seeds;
  std::string scenario;  // in which `seed` broke something
  std::uint64_t seed = 0;
  std::string check;
  std::string sentence;
  std::uint64_t us = 0;  // of the processor

  friend void members(Packing& each, Search& of) {
    each(of.is_done, of.seeds, of.scenario, of.seed, of.check, of.sentence, of.us);
  }
};

// Of this process, and of its workers that have ended.
std::uint64_t processor_us_with_workers() {
  std::int64_t us = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage used{};
    ::getrusage(who, &used);
    for (const timeval& part : {used.ru_utime, used.ru_stime})
      us += std::int64_t{part.tv_sec} * 1'000'000 + part.tv_usec;
  }
  return static_cast<std::uint64_t>(us);
}

Search search(const NodeKind& sound, const Wanted& wanted, std::uint64_t first_seed,
              std::uint64_t max_seeds, const Jobs& jobs) {
  const std::unique_ptr<NodeKind> kind = sound.with_mistake(wanted.mistake.name);
  const std::uint64_t began_us = processor_us_with_workers();
  const std::size_t runs_per_seed = wanted.scenarios->size();
  const auto order = [&](std::size_t nth) {
    return RunOrder{(*wanted.scenarios)[nth % runs_per_seed], first_seed + nth / runs_per_seed};
  };
  Search result;
  const auto take = [&](std::size_t nth, const RunResult& outcome) {
    if (!outcome.violated()) return true;
    result.seeds = nth / runs_per_seed + 1;
    result.scenario = order(nth).scenario.file;
    result.seed = order(nth).seed;
    result.check = outcome.violated()->check;
    result.sentence = outcome.violated()->sentence;
    return false;
  };
  run_all(*kind, max_seeds * runs_per_seed, order, jobs, take);
  result.is_done = result.seeds || !jobs.is_interrupted();
  result.us = processor_us_with_workers() - began_us;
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
void gather(std::span<const Search> searches, const NodeKind& kind,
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
    result.repro = command_for(kind, "replay", one.scenario, one.seed).with({"--trace"}).line();
  }
  if (!result.is_searched) return;
  result.median_seeds = median_of(result.seeds_by_start);
  result.median_us = median_us_of(searches);
}

std::vector<Wanted> wanted_in(const NodeKind& kind, const std::optional<Scenario>& given,
                              const FindOptions& options) {
  using Scenarios = const std::vector<Scenario>;
  std::shared_ptr<Scenarios> usual = given ? std::make_shared<Scenarios>(1, *given) : nullptr;
  std::vector<Wanted> wanted;
  for (const KnownMistake& mistake : kind.known_mistakes()) {
    const bool can_show = !given || mistake.profile == kind.profile_name(*given);
    const bool is_asked_for = std::ranges::count(options.only, mistake.name) > 0;
    if (!(options.only.empty() ? can_show : is_asked_for)) continue;
    const bool has_own = !given && mistake.swarm;
    if (!has_own && !usual) usual = std::make_shared<Scenarios>(default_scenarios(kind));
    wanted.push_back({mistake, has_own ? std::make_shared<Scenarios>(1, mistake.swarm()) : usual});
  }
  return wanted;
}

// By mistake and start. Trusted code needs no process for its runs, so each worker makes whole
// searches. Otherwise the workers share the runs of one search after the other.
std::vector<Search> search_all(const NodeKind& kind, const std::vector<Wanted>& wanted,
                               const FindOptions& options) {
  keep_freed_memory();
  const Jobs jobs{options.jobs, options.interrupted};
  std::vector<Search> searches(wanted.size() * options.starts);
  const auto search_nth = [&](std::uint64_t nth) {
    return search(kind, wanted[nth / options.starts],
                  start_seed(options.first_seed, nth % options.starts), options.max_seeds,
                  kind.is_trusted() ? Jobs() : jobs);
  };
  const auto keep = [&](std::uint64_t nth, Search done) {
    searches[nth] = std::move(done);
    if (options.progress) options.progress(nth + 1, searches.size());
  };
  if (!kind.is_trusted()) {
    for (std::size_t nth = 0; nth < searches.size() && !jobs.is_interrupted(); ++nth)
      keep(nth, search_nth(nth));
    return searches;
  }
  const auto take = [&](JobResult&& played) {
    if (played.death)
      throw std::runtime_error(words(*played.death) + ", in the search for " +
                               wanted[played.item / options.starts].mistake.name);
    keep(played.item, unpacked<Search>(played.answer));
    return true;
  };
  run_in_workers(
      searches.size(), [&](std::uint64_t nth) { return packed(search_nth(nth)); }, take,
      worker_settings(kind, jobs));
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

reports::MistakesResult list_mistakes(const NodeKind& kind) {
  reports::MistakesResult result;
  for (const KnownMistake& mistake : kind.known_mistakes())
    result.mistakes.push_back(described(mistake));
  return result;
}

reports::MistakesResult find_mistakes(const NodeKind& kind, const std::optional<Scenario>& given,
                                      const FindOptions& options) {
  const std::vector<Wanted> wanted = wanted_in(kind, given, options);
  const std::int64_t began = wall_us();
  const std::vector<Search> searches = search_all(kind, wanted, options);
  reports::MistakesResult result;
  result.starts = options.starts;
  result.searched = true;
  result.max_seeds = options.max_seeds;
  result.first_seed = options.first_seed;
  result.interrupted = options.interrupted != nullptr && *options.interrupted;
  result.seconds = static_cast<decltype(result.seconds)>(wall_us() - began) / 1'000'000;
  std::vector<std::string> named;
  for (std::size_t m = 0; m < wanted.size(); ++m) {
    gather(std::span(searches).subspan(m * options.starts, options.starts),
           *kind.with_mistake(wanted[m].mistake.name),
           result.mistakes.emplace_back(described(wanted[m].mistake)));
    for (const Scenario& scenario : *wanted[m].scenarios)
      add_once(named, scenario.file);
  }
  for (const std::string& file : named)
    result.scenario += (result.scenario.empty() ? "" : ", ") + file;
  return result;
}

}  // namespace quorate::sim
