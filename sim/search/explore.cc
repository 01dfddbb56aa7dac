#include "sim/search/explore.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <utility>

#include "core/protocol/rules.h"
#include "sim/fault/pinned.h"
#include "sim/search/about_found.h"
#include "sim/search/in_threads.h"
#include "sim/search/kept_memory.h"
#include "sim/search/openings.h"
#include "sim/search/run.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kNowhere = std::numeric_limits<std::size_t>::max();

// All runs with so many faults more. Threads take one opening for the first fault after the other,
// with all that can follow it.
struct Round {
  const Scenario& scenario;
  const Rules& rules;
  const ExploreOptions& options;
  const std::vector<Opening>& openings;
  int faults = 1;
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> broken{kNowhere};  // the first opening where something breaks
  std::atomic<std::uint64_t> runs{0};

  bool is_interrupted() const {
    return options.interrupted != nullptr && options.interrupted->load();
  }
};

Looked look_at(Runner& runner, const Scenario& scenario, const Rules& rules,
               const ExploreOptions& options, Time from) {
  return options.look ? options.look(scenario, from)
                      : look_for_openings(runner, scenario, rules, from);
}

// One thread's part of a round.
class Explorer {
 public:
  explicit Explorer(Round& round) : round_(round), scenario_(round.scenario) {}

  void work(std::uint64_t runs_before, bool reports_progress) {
    const std::size_t openings = round_.openings.size();
    for (;;) {
      nth_ = round_.next.fetch_add(1);
      if (nth_ >= openings || is_over()) return;
      if (reports_progress && round_.options.progress)
        round_.options.progress(runs_before + round_.runs, round_.faults, nth_, openings);
      if (!breaks_at(round_.openings[nth_], round_.faults)) continue;
      std::size_t first = round_.broken;
      while (nth_ < first && !round_.broken.compare_exchange_weak(first, nth_)) {
      }
      return;  // all that this thread would take next is behind it
    }
  }

  // What broke at that opening, if this thread has found it.
  std::optional<Explored::Broken> broken_at(std::size_t opening) const {
    return opening == nth_ ? broken_ : std::nullopt;
  }

 private:
  // Some fault there, and as many behind it as make `faults` in all.
  bool breaks_at(const Opening& opening, int faults) {
    for (const FaultEntry& fault : faults_at(opening, round_.options.kinds, scenario_)) {
      if (is_over()) return false;
      scenario_.faults.push_back(fault);
      const bool breaks = faults == 1 ? breaks_now() : breaks_behind(opening.at, faults - 1);
      scenario_.faults.pop_back();
      if (breaks) return true;
    }
    return false;
  }

  bool breaks_behind(Time at, int faults) {
    const Looked looked = look_at(runner_, scenario_, round_.rules, round_.options, at);
    return std::any_of(looked.openings.begin(), looked.openings.end(),
                       [&](const Opening& opening) { return breaks_at(opening, faults); });
  }

  // With a mistake in the core: what breaks without it, too, is not what is looked for.
  bool breaks_now() {
    ++round_.runs;
    const std::optional<Violated> violated = played(round_.rules);
    if (!violated || (&round_.rules != &sound_rules() && played(sound_rules()))) return false;
    broken_ = {scenario_, *violated};
    return true;
  }

  std::optional<Violated> played(const Rules& rules) {
    if (round_.options.play) return round_.options.play(scenario_);
    return runner_.run(scenario_, scenario_.seed, rules).violated;
  }

  // Nobody waits for what this thread may still find.
  bool is_over() const { return round_.is_interrupted() || nth_ > round_.broken; }

  Round& round_;
  Runner runner_;
  Scenario scenario_;  // with the faults of the present run
  std::size_t nth_ = 0;
  std::optional<Explored::Broken> broken_;
};

std::optional<Explored::Broken> play(Round& round, std::uint64_t runs_before) {
  std::vector<std::unique_ptr<Explorer>> explorers;
  for (int i = 0; i < std::max(round.options.jobs, 1); ++i)
    explorers.push_back(std::make_unique<Explorer>(round));
  in_threads(static_cast<int>(explorers.size()),
             [&](int i) { explorers[static_cast<std::size_t>(i)]->work(runs_before, i == 0); });
  for (const auto& explorer : explorers)
    if (auto broken = explorer->broken_at(round.broken)) return broken;
  return {};
}

}  // namespace

Explored explore(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                 const ExploreOptions& options) {
  keep_freed_memory();
  Scenario whole = pinned(scenario, seed);
  whole.expect = {};  // that was said of the run as it is
  Runner runner;
  const Looked looked = look_at(runner, whole, rules, options, Time());
  Explored explored;
  explored.openings = looked.openings.size();
  explored.runs.push_back(1);
  explored.is_whole = true;
  if (looked.violated) explored.broken = {whole, *looked.violated};
  std::uint64_t runs = 1;
  for (int faults = 1; faults <= options.faults && !explored.broken && explored.is_whole;
       ++faults) {
    Round round{whole, rules, options, looked.openings, faults};
    explored.broken = play(round, runs);
    explored.runs.push_back(round.runs);
    explored.is_whole = !round.is_interrupted();
    runs += round.runs;
  }
  if (explored.broken)
    explored.broken->scenario.about =
        about_found("Explored", scenario, seed, options.mistake, explored.broken->violated);
  return explored;
}

}  // namespace quorate::sim
