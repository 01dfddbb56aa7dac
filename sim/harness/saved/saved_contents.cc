#include "sim/harness/saved/saved_contents.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "reports/model/summary.h"
#include "reports/model/warning.h"
#include "sim/harness/saved/known_failures.h"
#include "sim/harness/saved/links.h"

namespace quorate::sim {

namespace {

// A run that something else has ended might have shown the failure, too, so it does not count.
reports::Rates rates_to_keep(const FailureFile& file, const reports::Failure* failure,
                             const reports::SweepResult& result) {
  reports::Failure forms{file.check, file.place};  // all that the file covers once it is known
  for (const reports::Failure& one : result.failures)
    if (&one == failure || (failure != nullptr && !file.is_known && are_one_group(one, *failure)))
      forms.broken.insert(forms.broken.end(), one.broken.begin(), one.broken.end());
  reports::Rates rates = rates_of(failure == nullptr ? nullptr : &forms, result);
  if (file.check == reports::kTestCheck)
    std::erase_if(rates, [&file](const auto& one) { return one.first != file.scenario; });
  const bool ends_runs = failure != nullptr && !is_passed_over(*failure, result);
  std::map<std::string, std::uint64_t> cut_short;
  for (std::size_t i = 0; i < result.scenarios.size(); ++i)
    if (const std::string& name = rate_name(result.scenarios[i]); rates.contains(name))
      cut_short[name] += result.scenarios[i].given_up.runs + ended_runs(result, i);
  for (auto& [name, rate] : rates) {
    const std::uint64_t by_others =
        cut_short[name] - std::min(cut_short[name], ends_runs ? rate.failed : 0);
    rate.runs -= std::min(by_others, rate.runs - rate.failed);
  }
  std::erase_if(rates, [](const auto& one) { return one.second.runs == 0; });
  return rates;
}

// A rate gives way only to a much better measured one, so that it can't creep up.
reports::Rates updated_rates(const FailureFile& file, const reports::KeptFailure& kept,
                             const reports::SweepResult& result) {
  constexpr std::uint64_t kMuchMore = 4;
  const bool has_jumped = kept.jump.has_value();
  if (!is_whole(result) || (has_jumped && kept.is_known)) return kept.rates;
  const reports::Rates now = rates_to_keep(file, failure_of(kept, result), result);
  reports::Rates rates = named_as_in(now, kept.rates);
  for (const auto& [scenario, rate] : now)
    if (has_jumped || rate.runs / kMuchMore >= rates[scenario].runs) rates[scenario] = rate;
  return rates;
}

// `of` is a Failure or a KeptFailure. A stored result may give it no signature.
template <class Named>
void set_identity(FailureFile& file, const Named& of, const reports::SweepResult& result) {
  if (result.grouping < file.grouping) return;  // a file is never migrated backward
  file.grouping = result.grouping;
  file.signature = of.signature;
  file.place = of.signature ? place_text(*of.signature) : of.place;
  file.message = of.signature ? "" : of.message;
  if (of.signature && file.effective_match().empty()) file.role = of.signature->role;
}

void set_known_assertions(FailureFile& file, const reports::SweepResult& result) {
  file.known_assertions = KnownFailures(result.kept).assertions();
  std::erase(file.known_assertions, file.place);
}

// Gives the file the run of `kept.story`.
void set_run(FailureFile& file, const reports::KeptFailure& kept,
             const reports::SweepResult& result) {
  if (kept.shrunk.empty() || kept.shows_another) return;
  file.shrunk = kept.shrunk;
  if (!kept.unshrunk.empty()) file.unshrunk = kept.unshrunk;
  file.digest = kept.story->digest;
  file.build_ids = kept.story->build_ids;
  file.version = result.version;
}

// Gives a known file, whose own run passes, the group in which the seeds have met its failure.
void regroup(FailureFile& file, const reports::Failure& failure,
             const reports::SweepResult& result) {
  // That group may be another bug.
  if (std::ranges::contains(result.observations | std::views::keys,
                            reports::WarningName::unset_placeholder,
                            &reports::Observation::warning))
    return;
  const std::optional<endings::Signature> before = file.signature;
  set_identity(file, failure, result);
  if (before && file.signature && file.signature->line == 0)
    file.signature->wording = before->wording;
}

// The file's own run, or a similar one, has shown its failure.
void update_from_story(FailureFile& file, const reports::KeptFailure& kept,
                       const reports::ReplayResult& story, const reports::SweepResult& result) {
  if (!kept.migrated_from.empty() || (kept.match.empty() && file.grouping == result.grouping))
    set_identity(file, kept, result);
  set_known_assertions(file, result);
  if (story.real) file.real = story.real;
  if (kept.outcome == reports::KeptOutcome::fails) set_run(file, kept, result);
}

}  // namespace

FailureFile file_of(const reports::Failure& failure, const reports::SweepResult& result) {
  const auto [scenario, seed] = told_run_of(failure, result);
  FailureFile file{
      .check = failure.check,
      .place = failure.place,
      .scenario = scenario,
      .seed = seed,
      .mistake = result.mistake,
      .commit = result.commit,
      .version = result.version,
      .shrunk = failure.shrunk,
      .build_ids = failure.first ? failure.first->build_ids : std::vector<std::string>(),
      .real = failure.first ? failure.first->real : std::nullopt};
  file.unshrunk = failure.unshrunk;
  file.digest = failure.shrunk.empty() ? 0 : failure.shrunk_digest;
  set_identity(file, failure, result);
  set_known_assertions(file, result);
  file.rates = rates_to_keep(file, &failure, result);
  return file;
}

std::optional<FailureFile> file_of_similar_run(const FailureFile& searched,
                                               const reports::KeptFailure& kept,
                                               const reports::SweepResult& result) {
  reports::KeptFailure found = kept;
  if (kept.shows_another) {
    if (!kept.other_signature) return {};
    found.check = kept.other_signature->check;
    found.place = kept.other_place;
    found.signature = kept.other_signature;
    found.is_known = found.shows_another = false;
  }
  // A later search begins with the same unshrunk run, from which this one descends.
  FailureFile file{.check = found.check,
                   .place = found.place,
                   .scenario = searched.scenario,
                   .seed = searched.seed,
                   .mistake = result.mistake,
                   .commit = result.commit,
                   .version = result.version,
                   .shrunk = {},
                   .real = kept.story.value().real,
                   .unshrunk = searched.unshrunk};
  set_identity(file, found, result);
  set_run(file, found, result);
  set_known_assertions(file, result);
  file.rates = rates_to_keep(file, covered_failure(found, result), result);
  return file;
}

FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result) {
  const reports::Failure* const failure = failure_of(kept, result);
  if (!kept.migrated_from.empty() && !kept.match.empty()) file.match = kept.match;
  if (kept.shows_another) {
    if (!kept.migrated_from.empty()) set_identity(file, kept, result);
    if (failure != nullptr) file.is_mended = false;
    return file;
  }
  if (kept.story)
    update_from_story(file, kept, *kept.story, result);
  else if (file.is_known && kept.match.empty() && failure != nullptr)
    regroup(file, *failure, result);
  else if (!file.is_known && kept.signature && kept.place != file.place)
    set_identity(file, kept, result);  // see follow_moved_failures()

  const bool is_complete = !result.interrupted && result.shards.missing.empty();
  if (kept.is_failing() && kept.state != reports::KeptState::is_new) {
    file.is_mended = false;
    file.rates = updated_rates(file, kept, result);
    file.rates_match = kept.match;
  } else if (kept.is_fixed() && is_complete) {
    file.is_mended = true;
  }
  if (file.is_mended || kept.is_failing() || !kept.failing_file.empty())
    file.similar_runs = 0;
  else if (kept.state == reports::KeptState::changed && is_complete)
    file.similar_runs += kept.fresh_runs;
  return file;
}

std::optional<FirstFailure> first_failure_of(const reports::SweepResult& result,
                                             const FailureFiles& files) {
  for (const reports::FailureSummary& one : summarize_failures(result)) {
    if (!one.is_told() || one.run == nullptr) continue;
    if (one.failure != nullptr && !is_told_by_file(*one.failure, result))
      return FirstFailure{file_of(*one.failure, result), one.run};
    if (!files.contains(one.kept->file)) continue;
    FailureFile file = updated(files.at(one.kept->file), *one.kept, result);
    set_run(file, *one.kept, result);
    return FirstFailure{file, one.run};
  }
  return {};
}

}  // namespace quorate::sim
