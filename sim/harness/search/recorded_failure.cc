#include "sim/harness/search/recorded_failure.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/harness/search/released_signature.h"
#include "sim/harness/search/repository_path.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim {

namespace {

// Up to release 0.9.0, the exit of a Go program that is built as PIE had no stack, or only the
// runtime's last frame.
bool lacks_go_stack(const Signature& recorded, const Signature& seen) {
  return seen.file.ends_with(".go") && seen.line == 0 &&
         (recorded.functions.empty() || recorded.functions == std::vector<std::string>{"runtime"});
}

// `seen` is the failure's signature. If the record names the handlers of a panic, or lacks Go's
// stack, so does the result.
Signature at_recorded_frames(const RecordedFailure& record, const Violated& failure, Signature seen,
                             const Scenario& scenario) {
  if (!record.signature) return seen;
  if (lacks_go_stack(*record.signature, seen)) {
    seen.file = record.signature->file;
    seen.functions = record.signature->functions;
    return seen;
  }
  if (failure.finding.frames_with_handlers.empty()) return seen;
  Signature whole = signature_of(with_handlers(failure), scenario);
  const auto likeness = [&record](const Signature& one) {
    return endings::compare({.functions = record.signature->functions},
                            {.functions = one.functions});
  };
  return likeness(whole) < likeness(seen) ? whole : seen;
}

// A file that has got a signature still covers its old group, but no crash in another function.
bool is_in_old_group(const RecordedFailure& record, const Violated& failure, const Signature& seen,
                     const Scenario& scenario) {
  if (record.signature && !record.signature->functions.empty() &&
      (seen.functions.empty() || seen.functions.front() != record.signature->functions.front()))
    return false;
  return record.released.covers(failure, scenario);
}

// A file of release 0.9.0 may quote a secret of the project's .env, even one of several words.
bool has_same_secrets(const Signature& recorded, const Violated& failure, const Signature& seen) {
  const std::optional<Signature>& raw = failure.finding.former_signature;
  if (!raw) return false;
  Signature revealed = seen;
  for (const auto field : {&Signature::subtest, &Signature::kind, &Signature::message,
                           &Signature::origin, &Signature::ending})
    if ((seen.*field).find("{secret:") != std::string::npos) revealed.*field = (*raw).*field;
  return compare(recorded, revealed) <= Likeness::moved;
}

// A URL or phrase that is a secret in this run shows as its placeholder, so other words in its
// place make another message. But a former password may have been one of its words by chance.
bool lacks_secret(const Signature& recorded, const Violated& failure, const Signature& seen) {
  return std::ranges::any_of(failure.finding.placeholders, [&](const std::string& placeholder) {
    return recorded.message.find(placeholder) != std::string::npos &&
           seen.message.find(placeholder) == std::string::npos;
  });
}

// Where .env is absent, a message may show the default of a hidden value, even one of a few words.
// A longer value would pass for almost any message.
bool shows_secrets(const Signature& recorded, const Signature& seen) {
  constexpr std::ptrdiff_t kMostFurtherWords = 3;
  if (!reveals(seen.message, recorded.message) ||
      std::ranges::count(seen.message, ' ') >
          std::ranges::count(recorded.message, ' ') + kMostFurtherWords)
    return false;
  Signature hidden = seen;
  hidden.message = recorded.message;
  return compare(recorded, hidden) <= Likeness::moved;
}

Likeness likeness_of(const RecordedFailure& record, const Violated& failure, const Signature& seen,
                     const Scenario& scenario) {
  if (record.match)
    return record.match->fits(failure, scenario) ? Likeness::identical : Likeness::different;
  if (!record.signature)
    return record.released.likeness_of(failure, scenario, record.places_of_twins);
  const Likeness likeness = compare(
      *record.signature, record.is_released ? released_signature_of(failure, scenario) : seen);
  if (is_same_group(likeness)) return likeness;
  if (std::ranges::count(record.places_of_twins, place_text(seen)) > 0) return Likeness::related;
  if (lacks_secret(*record.signature, failure, seen)) return std::max(likeness, Likeness::related);
  if (likeness == Likeness::related && (has_same_secrets(*record.signature, failure, seen) ||
                                        shows_secrets(*record.signature, seen)))
    return Likeness::moved;
  return likeness != Likeness::moved && is_in_old_group(record, failure, seen, scenario)
             ? Likeness::reworded
             : likeness;
}

// The least rank is the best. If lines have shifted, the recorded message says more than its line.
int rank_of(Likeness likeness) {
  if (likeness == Likeness::identical) return 0;
  return likeness == Likeness::moved ? 1 : 1 + static_cast<int>(likeness);
}

}  // namespace

Signature RecordedFailure::name_for(const Violated& failure, const Scenario& scenario) const {
  if (is_released) return released_signature_of(failure, scenario);
  return at_recorded_frames(*this, failure, signature_of(failure, scenario), scenario);
}

std::optional<Violated> RecordedFailure::find_in(const Violated& violated,
                                                 const Scenario& scenario) const {
  if (violated.check != check) return {};
  const std::optional<reports::SourceLine> source = reports::source_line_in(released.place);
  const std::int64_t line = signature ? signature->line : source ? source->line : 0;
  std::optional<Violated> best;
  std::pair<int, std::int64_t> best_rank;  // and the distance of the lines
  for (Violated& one : failures_in(violated)) {
    const Signature seen = at_recorded_frames(*this, one, signature_of(one, scenario), scenario);
    const Likeness likeness = likeness_of(*this, one, seen, scenario);
    const std::pair rank{rank_of(likeness), std::abs(seen.line - line)};
    if (likeness > Likeness::moved || (best && rank >= best_rank)) continue;
    best_rank = rank;
    best = std::move(one);
  }
  return best;
}

bool RecordedFailure::covers(const Violated& failure, const Signature& seen,
                             const Scenario& scenario) const {
  if (failure.check != check) return false;
  if (!match && !signature) return released.covers(failure, scenario);
  const Signature named = at_recorded_frames(*this, failure, seen, scenario);
  const Likeness likeness = likeness_of(*this, failure, named, scenario);
  if (likeness != Likeness::moved) return is_same_group(likeness);
  return !is_current || is_in_old_group(*this, failure, named, scenario);
}

bool RecordedFailure::is_twin_of(const RecordedFailure& other) const {
  if (signature && other.signature) return compare(*signature, *other.signature) == Likeness::moved;
  return !signature && !other.signature && released.is_twin_of(other.released);
}

RecordedFailure record_of(const reports::KeptFailure& kept) {
  RecordedFailure record{.check = kept.check,
                         .signature = kept.signature,
                         .released = {.check = kept.check,
                                      .place = kept.signature ? kept.released_place : kept.place,
                                      .former_place = kept.former_place},
                         .is_current = !kept.message.empty(),
                         .is_released = kept.is_released};
  if (!kept.match.empty()) record.match.emplace(kept.match, kept.role);
  if (!kept.signature)
    record.released.functions = kept.functions;
  else if (kept.signature->line == 0 && !record.is_current &&
           !repository_path(kept.signature->file))
    record.signature->file.clear();  // its functions may have moved to another file
  return record;
}

}  // namespace quorate::sim
