#include "sim/harness/saved/recorded_failure.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/harness/explain/repository_path.h"

namespace quorate::sim {

namespace {

// The least rank is the best. If lines have shifted, the recorded message says more than its line.
int rank_of(Likeness likeness) {
  if (likeness == Likeness::identical) return 0;
  return likeness == Likeness::moved ? 1 : 1 + static_cast<int>(likeness);
}

std::optional<Signature> name_in(const RecordedFailure& record) {
  return record.old_name ? as_signature(*record.old_name) : record.signature;
}

}  // namespace

Likeness RecordedFailure::likeness_of(const Violated& failure, const Scenario& scenario) const {
  if (failure.check != check || (!signature && !old_name)) return Likeness::different;
  const Signature seen = signature_of(failure, scenario);
  const Likeness likeness =
      compare(old_name ? renamed(*old_name, failure, scenario) : *signature, seen, &values);
  return likeness == Likeness::moved && std::ranges::contains(places_of_twins, place_text(seen))
             ? Likeness::related
             : likeness;
}

std::optional<Violated> RecordedFailure::find_in(const Violated& violated,
                                                 const Scenario& scenario) const {
  if (violated.check != check) return {};
  const std::int64_t line = name_in(*this).value_or(Signature()).line;
  std::optional<Violated> best;
  std::pair<int, std::int64_t> best_rank;  // and the distance of the lines
  for (Violated& one : failures_in(violated)) {
    if (match && !match->fits(one, scenario)) continue;
    const Likeness likeness = match ? Likeness::identical : likeness_of(one, scenario);
    const std::pair rank{rank_of(likeness), std::abs(signature_of(one, scenario).line - line)};
    if (likeness > Likeness::guessed || (best && rank >= best_rank)) continue;
    best_rank = rank;
    best = std::move(one);
  }
  return best;
}

Cover RecordedFailure::cover_of(const Violated& failure, const Scenario& scenario) const {
  if (match) {
    if (failure.check != check || !match->fits(failure, scenario)) return Cover::none;
    return match->fits_surely(failure, scenario) ? Cover::sure : Cover::guessed;
  }
  const Likeness likeness = likeness_of(failure, scenario);
  if (likeness == Likeness::guessed) return Cover::guessed;
  return is_same_group(likeness) || (likeness == Likeness::moved && !is_current) ? Cover::sure
                                                                                 : Cover::none;
}

bool RecordedFailure::is_twin_of(const RecordedFailure& other) const {
  const std::optional<Signature> own = name_in(*this), others = name_in(other);
  return own && others && compare(*own, *others) == Likeness::moved;
}

RecordedFailure record_of(const reports::KeptFailure& kept, const Secrets& values) {
  RecordedFailure record{.check = kept.check,
                         .signature = kept.signature,
                         .is_current = !kept.message.empty(),
                         .values = values};
  if (!kept.match.empty()) record.match.emplace(kept.match, kept.role, values);
  if (kept.signature && kept.signature->line == 0 && !record.is_current &&
      !repository_path(kept.signature->file))
    record.signature->file.clear();  // its functions may have moved to another file
  return record;
}

}  // namespace quorate::sim
