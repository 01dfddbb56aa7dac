#include "sim/harness/saved/kept_entries.h"

#include <algorithm>
#include <tuple>

#include "sim/harness/saved/nearby_seeds.h"

namespace quorate::sim {

namespace {

// Of the shards that have found a kept failure, the one with the earliest similar run counts.
auto rank_of_kept(const reports::KeptFailure& kept) {
  return std::tuple(!kept.story, !kept.has_run(), kept.outcome == reports::KeptOutcome::not_run,
                    kept.shrunk.empty(), kept.is_cut_short, kept.nearby_runs);
}

}  // namespace

std::string place_of_match(const std::string& match, const std::string& role) {
  return (role.empty() ? "" : role + ": ") + "match /" + match + '/';
}

reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file) {
  const std::string match = file.effective_match();
  return {.file = path,
          .check = file.check,
          .place = match.empty() ? file.place : place_of_match(match, file.role),
          .commit = file.commit,
          .version = file.version,
          .was_mended = file.is_mended,
          .is_known = file.is_known,
          .known_reason = file.reason,
          .rates = rates_in(file),
          .match = match,
          .role = file.role,
          .listed_messages = file.listed_messages,
          .signature = file.signature,
          .earlier_runs = file.similar_runs};
}

std::vector<reports::KeptFailure> kept_entries(const FailureFiles& folder) {
  std::vector<reports::KeptFailure> kept;
  for (const auto& [path, file] : folder) kept.push_back(kept_entry(path, file));
  return kept;
}

void add_kept(reports::SweepResult& sum, const reports::KeptFailure& part) {
  const auto to = std::ranges::lower_bound(sum.kept, part.file, {}, &reports::KeptFailure::file);
  if (to == sum.kept.end() || to->file != part.file) {
    sum.kept.insert(to, part);
    return;
  }
  if (to->missing_parts > 0 && part.missing_parts > 0) {
    to->missing_parts -= std::min(to->missing_parts, sum.shards.count - part.missing_parts);
    to->nearby_runs += part.nearby_runs;
    to->fresh_runs += part.fresh_runs;
    to->is_cut_short = to->is_cut_short || part.is_cut_short;
  } else if (rank_of_kept(part) < rank_of_kept(*to)) {
    *to = part;
  }
  if (!to->has_run() && to->reason.empty()) to->reason = part.reason;
}

bool has_failing_run(const reports::KeptFailure& kept) {
  using reports::KeptOutcome;
  // A search begins with the unshrunk run, and makes all others with seeds of its own.
  if (kept.outcome == KeptOutcome::fails_nearby) return !is_nearby_seed(kept.story.value().seed);
  return kept.outcome == KeptOutcome::fails || kept.outcome == KeptOutcome::just_saved;
}

}  // namespace quorate::sim
