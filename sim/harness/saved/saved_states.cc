#include "sim/harness/saved/saved_states.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "sim/harness/saved/links.h"
#include "sim/harness/saved/resemblance.h"

namespace quorate::sim {

namespace {

using reports::KeptFailure;
using reports::KeptOutcome;
using reports::KeptState;

bool reports_own_failure(const KeptFailure& kept) {
  return kept.shows_own_failure() && !kept.is_known;
}

std::string failing_file_beside(const KeptFailure& kept, const reports::SweepResult& result) {
  if (kept.story || kept.outcome == KeptOutcome::just_saved) return {};
  for (const KeptFailure& other : result.kept)
    if (reports_own_failure(other) && are_one_group(kept, other)) return other.file;
  return {};
}

// A known failure keeps occurring, so its rate tells how many runs would all but surely meet it.
std::uint64_t enough_runs_for(const KeptFailure& kept) {
  std::optional<std::uint64_t> least;
  for (const auto& [scenario, rate] : kept.rates)
    if (kept.is_known && rate.failed > 0)
      least = std::min(least.value_or(UINT64_MAX), 3 * rate.runs / rate.failed);
  return std::clamp(least.value_or(0), kEnoughSimilarRuns, kMostSimilarRuns);
}

// REQUIRES: `kept.failing_file` is set.
KeptState state_after(const KeptFailure& kept, const reports::SweepResult& result) {
  if (kept.outcome == KeptOutcome::just_saved) return KeptState::is_new;
  const bool is_met_by_seeds =
      failure_of(kept, result) != nullptr && (kept.is_known || kept.failing_file.empty());
  if (kept.story || is_met_by_seeds)
    return kept.was_mended ? KeptState::failing_again : KeptState::still_failing;
  if (kept.outcome != KeptOutcome::passes) return KeptState::not_run;
  if (!kept.failing_file.empty()) return KeptState::changed;
  if (kept.was_mended) return KeptState::still_fixed;
  const bool is_doubtful =
      kept.is_cut_short && kept.earlier_runs + kept.fresh_runs < enough_runs_for(kept);
  return kept.missing_parts > 0 || is_doubtful ? KeptState::changed : KeptState::fixed;
}

// Returns the signature with which this sweep has seen a file's failure in other runs, or null.
const endings::Signature* moved_signature(const KeptFailure& kept, const FailureFiles& files,
                                          const std::vector<const reports::Failure*>& unsaved,
                                          const reports::SweepResult& result) {
  for (const KeptFailure& other : result.kept)
    if (other.story && reports_own_failure(other) && other.signature &&
        files.contains(other.file) && are_one_group(files.at(kept.file), files.at(other.file)))
      return &*other.signature;
  if (!kept.signature || kept.outcome != KeptOutcome::passes) return nullptr;
  for (const reports::Failure* const failure : unsaved)
    if (failure->signature &&
        compare(*kept.signature, *failure->signature) == endings::Likeness::moved)
      return &*failure->signature;
  return nullptr;
}

}  // namespace

void follow_moved_failures(const FailureFiles& files, reports::SweepResult& result) {
  link_failures(result);
  std::vector<const reports::Failure*> unsaved;
  for (const reports::Failure& failure : result.failures)
    if (kept_of(failure, result) == nullptr && !is_tolerated(failure)) unsaved.push_back(&failure);

  for (KeptFailure& kept : result.kept) {
    const bool has_failed = kept.story || kept.outcome == KeptOutcome::just_saved;
    if (has_failed || kept.is_known || !files.contains(kept.file) ||
        failure_of(kept, result) != nullptr || !failing_file_beside(kept, result).empty())
      continue;
    const endings::Signature* const moved = moved_signature(kept, files, unsaved, result);
    if (moved == nullptr) continue;
    endings::Signature followed = *moved;
    // The files of a group may differ in their wording, by which each is recognised at a new line.
    if (kept.signature && kept.signature->line != moved->line)
      followed.wording = kept.signature->wording;
    kept.signature = std::move(followed);
    kept.place = place_text(*moved);
    kept.role = moved->role;
  }
  link_failures(result);
}

void decide_states(reports::SweepResult& result) {
  link_failures(result);
  note_resemblances(result);
  for (KeptFailure& kept : result.kept) {
    kept.failing_file = failing_file_beside(kept, result);
    kept.state = state_after(kept, result);
  }
}

}  // namespace quorate::sim
