#include "sim/harness/commands/kept_replay.h"

#include <algorithm>
#include <filesystem>

#include "core/base/config/config.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/saved_runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shrink_steps.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

using Outcome = reports::OtherRun::Outcome;

// Each entry is "ID PATH". Another machine may have the same file in another folder.
std::vector<std::string> other_builds(const std::vector<std::string>& kept,
                                      const std::vector<std::string>& now) {
  const auto id_in = [](const std::string& entry) { return entry.substr(0, entry.find(' ')); };
  const auto name_in = [](const std::string& entry) {
    return std::filesystem::path(entry.substr(entry.find(' ') + 1)).filename().string();
  };
  std::vector<std::string> names;
  for (const std::string& entry : now)
    if (std::ranges::contains(kept, name_in(entry), name_in) &&
        !std::ranges::contains(kept, id_in(entry), id_in))
      names.push_back(name_in(entry));
  return names;
}

// `shrunk` is the original scenario if the name can't be rebuilt.
sim::SoughtFailure sought_by_name(const sim::NodeKind& kind, const sim::ShrunkName& name,
                                  const sim::Scenario& shrunk) {
  return {.record = {},
          .shrunk = shrunk.file == name.original ? std::nullopt : std::optional(shrunk),
          .original = sim::with_seed(sim::find_scenario(kind, name.original), name.seed),
          .check_mark = name.check_mark};
}

}  // namespace

KeptReplay::KeptReplay(const sim::NodeKind& kind, const sim::Scenario& given,
                       const RunArguments& run)
    : scenario(given), seed(run.seed_of(given)), kind_(kind), file_(run.file) {
  std::error_code none;
  const std::optional<sim::FailureFile> kept = sim::read_if_failure_file(file_);
  const std::optional<sim::ShrunkName> name =
      std::filesystem::exists(file_, none) ? std::nullopt : sim::ShrunkName::parse(file_);
  if (!kept && !name) return;
  const auto sought = [&] {
    return kept ? sim::sought_by(kind, file_, *kept)
                : sought_by_name(kind, *name, sim::with_seed(given, seed));
  };
  if (const std::uint64_t typed = run.seed.empty() ? seed : parse_seed("--seed", run.seed);
      typed != given.seed && sim::is_nearby_seed(typed)) {
    scenario = sim::nearby_scenario(kind, sought(), typed).value_or(given);
    named_seed_ = seed = typed;
  } else if (kept && seed != given.seed) {
    complain("the saved run has the seed " + std::to_string(given.seed) +
             "; omit --seed to look for its failure");
    return;
  }
  WaitProgress progress(/*is_reticent=*/true);
  const sim::RunResult own =
      sim::run_one(kind, scenario, seed, {.checks_repeats = false, .lists_build_ids = true});
  reports::OtherRun other{Outcome::fails, {}, {}};
  if (kept) other.other_builds = other_builds(kept->build_ids, own.coverage.build_ids);
  if (kept && kept->version != QUORATE_VERSION) other.other_version = kept->version;
  if (own.is_given_up() || own.coverage.skip_reason ||
      (own.violated() && (other.other_builds.empty() || own.digest == kept->digest)))
    return;
  if (!own.violated()) {
    end_progress();
    if (!kept || !reports::is_expectation(kept->check))
      complain("the failure's own run passes now; trying some similar runs");
    sim::NearbySearch search = sim::search_nearby(
        kind, sought(), {jobs_for(kind)}, [&](const std::string& what) { progress.doing(what); });
    other.similar_runs = search.runs;
    other.outcome = search.found ? Outcome::fails_nearby : Outcome::passes;
    if (search.found) {
      scenario = std::move(search.found->scenario);
      // The unshrunk run needs no name, since each search begins with it.
      named_seed_ = sim::is_nearby_seed(scenario.seed) ? scenario.seed : seed;
      seed = scenario.seed;
    }
  }
  end_progress();
  if (other.outcome != Outcome::passes) complain(reports::other_run_text(other));
  other_ = std::move(other);
}

void KeptReplay::add_to(reports::ReplayResult& result) const {
  result.other_run = other_;
  // A search has chosen these faults, so advice on placing them would spoil the test.
  if (other_ || sim::is_shrunk(scenario)) result.notices.clear();
  if (sim::is_shrunk(scenario) && !other_ && result.violations.empty() && !result.is_given_up())
    complain(
        "this is only one run of a shrunk scenario, and any edit may make it miss its failure; `" +
        shown_command(command_of(kind_, {"sweep", file_})) + "` tries other seeds");
  // Unlike a plain scenario, the failure's name can't pass in silence after the next edit.
  if (named_seed_) sim::set_commands(kind_, file_, *named_seed_, result);
}

std::string KeptReplay::caveat() const {
  return other_ && other_->outcome == Outcome::passes ? reports::other_run_text(*other_) : "";
}

}  // namespace quorate::cli
