#include "sim/harness/saved/links.h"

#include <tuple>

namespace quorate::sim {

namespace {

// A sweep has already given the failures that a known file covers its place.
bool file_covers(const reports::KeptFailure& kept, const reports::Failure& failure) {
  return kept.is_known ? kept.check == failure.check && kept.place == failure.place
                       : are_one_group(kept, failure);
}

void link_file(reports::KeptFailure& kept, const reports::SweepResult& sweep) {
  const reports::Failure* const failure = covered_failure(kept, sweep);
  kept.met_as = failure == nullptr ? std::nullopt : std::optional(failure->place);
  kept.jump.reset();
  if (failure != nullptr && is_whole(sweep)) {
    const reports::Rates now = rates_of(failure, sweep);
    kept.jump = jump_between(named_as_in(now, kept.rates), now);
  }
  kept.relatives.clear();
  for (const reports::KeptFailure& other : sweep.kept)
    if (kept.story && &other != &kept && are_one_group(kept, other))
      kept.relatives.insert(other.file);
}

// REQUIRES: the files are linked.
void link_failure(reports::Failure& failure, const reports::SweepResult& sweep) {
  const auto rank = [&failure](const reports::KeptFailure& one) {
    return std::tuple(one.is_known, one.shows_own_failure(), one.story.has_value(),
                      one.outcome != reports::KeptOutcome::fails_nearby,
                      one.place == failure.place);
  };
  const reports::KeptFailure* best = nullptr;
  failure.is_known = false;
  for (const reports::KeptFailure& kept : sweep.kept) {
    if (!file_covers(kept, failure)) continue;
    if (best == nullptr || rank(kept) > rank(*best)) best = &kept;
    failure.is_known = failure.is_known || (kept.is_known && !kept.jump);
  }
  failure.file = best == nullptr ? "" : best->file;
  failure.relatives.clear();
  if (!failure.first && best == nullptr) return;  // no report tells it, and there may be thousands
  for (const reports::Failure& other : sweep.failures)
    if (&other != &failure && are_one_group(failure, other)) failure.relatives.insert(other.place);
}

}  // namespace

const reports::Failure* covered_failure(const reports::KeptFailure& kept,
                                        const reports::SweepResult& sweep) {
  const reports::Failure* found = nullptr;
  for (const reports::Failure& failure : sweep.failures)
    if (file_covers(kept, failure) && (found == nullptr || failure.place == kept.place))
      found = &failure;
  return found;
}

void link_failures(reports::SweepResult& sweep) {
  for (reports::KeptFailure& kept : sweep.kept) link_file(kept, sweep);
  for (reports::Failure& failure : sweep.failures) link_failure(failure, sweep);
}

}  // namespace quorate::sim
