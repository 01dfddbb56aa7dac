#include "sim/harness/commands/kept_replay.h"

#include <algorithm>
#include <filesystem>

#include "core/base/config/config.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/sweep_progress.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/search/kept_runs.h"

namespace quorate::cli {

namespace {

using Outcome = reports::OtherRun::Outcome;

// A person waits for it, often after a fix.
constexpr std::int64_t kSearchOfReplayUs = 10'000'000;

// Each entry is "ID PATH". Another machine may have the same file in another folder.
std::vector<std::string> other_builds(const std::vector<std::string>& kept,
                                      const std::vector<std::string>& now) {
  const auto id_in = [](const std::string& entry) { return entry.substr(0, entry.find(' ')); };
  const auto name_in = [](const std::string& entry) {
    return std::filesystem::path(entry.substr(entry.find(' ') + 1)).filename().string();
  };
  std::vector<std::string> names;
  for (const std::string& entry : now)
    if (std::ranges::count(kept, name_in(entry), name_in) > 0 &&
        std::ranges::count(kept, id_in(entry), id_in) == 0)
      names.push_back(name_in(entry));
  return names;
}

}  // namespace

KeptReplay::KeptReplay(const sim::NodeKind& kind, const sim::Scenario& given,
                       std::uint64_t given_seed)
    : scenario(given), seed(given_seed), kind_(kind), file_(given.file), kept_seed_(given_seed) {
  const std::optional<sim::FailureFile> kept = sim::read_if_failure_file(file_);
  if (!kept || seed != given.seed) return;
  const sim::RunResult run =
      sim::run_one(kind, given, seed, {.checks_repeats = false, .lists_build_ids = true});
  reports::OtherRun other{Outcome::fails, other_builds(kept->build_ids, run.coverage.build_ids),
                          kept->version == QUORATE_VERSION ? "" : kept->version};
  if (run.is_given_up() || run.coverage.skip_reason ||
      (kept->digest != 0 && run.digest == kept->digest) ||
      (run.violated() && other.other_builds.empty()))
    return;
  if (!run.violated()) {
    sim::SoughtFailure sought = sim::sought_by(kind, file_, *kept);
    sought.search_us = kSearchOfReplayUs;
    WaitProgress progress(/*is_reticent=*/true);
    sim::NearbySearch search = sim::search_nearby(
        kind, sought, sim::kNearbyRuns, {}, [&](const std::string& what) { progress.doing(what); });
    other.similar_runs = search.runs;
    other.outcome = search.found ? Outcome::fails_nearby : Outcome::passes;
    if (search.found) {
      scenario = std::move(search.found->scenario);
      seed = scenario.seed;
      is_in_file_ = search.found->is_in_file;
    }
  }
  if (other.outcome != Outcome::passes) complain(reports::other_run_text(other));
  other_ = std::move(other);
}

void KeptReplay::add_to(reports::ReplayResult& result) const {
  result.other_run = other_;
  // The same search leads to it again.
  if (!is_in_file_) sim::set_commands(kind_, file_, kept_seed_, result);
}

std::string KeptReplay::caveat() const {
  return other_ && other_->outcome == Outcome::passes ? reports::other_run_text(*other_) : "";
}

}  // namespace quorate::cli
