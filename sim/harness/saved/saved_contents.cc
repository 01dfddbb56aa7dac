#include "sim/harness/saved/saved_contents.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "reports/model/summary.h"
#include "sim/harness/search/known_failures.h"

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
  if (kept.rates.empty() && !kept.is_known) return {};  // an older file stays as it is
  const bool has_jumped = jump_of(kept, result).has_value();
  if (!is_whole(result) || (has_jumped && kept.is_known)) return kept.rates;
  const reports::Rates now = rates_to_keep(file, failure_of(kept, result), result);
  reports::Rates rates = named_as_in(now, kept.rates);
  for (const auto& [scenario, rate] : now)
    if (has_jumped || rate.runs / kMuchMore >= rates[scenario].runs) rates[scenario] = rate;
  return rates;
}

// Earlier results do not state theirs. The programs' results of 0.3.0 name no system.
int grouping_of(const reports::SweepResult& result) {
  if (result.grouping > 0) return result.grouping;
  return result.system.fingerprint.empty() ? 1 : FailureFile::kNamedGrouping;
}

// `of` is a Failure or a KeptFailure. It has no signature if it is from a released result.
template <class Named>
void set_identity(FailureFile& file, const Named& of, const reports::SweepResult& result) {
  file.signature = of.signature;
  file.place = of.signature ? place_text(*of.signature) : of.place;
  if (of.signature)  // the whole message may have a path of this checkout
    file.message = of.signature->line != 0 ? of.signature->wording : "";
  else
    file.message = names_line(of.place) ? of.message : "";
  file.grouping = of.signature ? std::max(grouping_of(result), FailureFile::kGroupingBySignature)
                               : std::min(grouping_of(result), FailureFile::kGroupingByFunctions);
}

// Gives the file the group in which this sweep has seen its failure.
void set_group(FailureFile& file, const reports::KeptFailure& kept,
               const reports::SweepResult& result) {
  set_identity(file, kept, result);
  if (kept.is_released) file.grouping = std::min(file.grouping, FailureFile::kGroupingBySignature);
  file.released_place = kept.released_place;
  file.role = kept.role;
  file.functions = kept.functions;
  file.former_place = kept.former_place;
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
  file.is_rare = kept.is_rare;
  file.version = result.version;
}

// A file covers a crash in another function only if it names the handler of that panic.
bool names_handler_of(const FailureFile& file, const FailureFile& met) {
  return !file.functions.empty() && !met.functions.empty() &&
         endings::compare({.functions = {file.functions.front()}},
                          {.functions = {met.functions.front()}}) > Likeness::moved;
}

// Gives a known file, whose own run passes, the group that its failure has in `met`.
void regroup(FailureFile& file, const reports::KeptFailure& kept, FailureFile met) {
  if (names_handler_of(file, met)) return;
  if (!met.role.empty()) met.former_place = kept.former_place;
  if (met.signature && met.signature->line == 0) {
    if (kept.is_released && file.signature && file.signature->functions.empty()) return;
    met.released_place = file.signature ? file.released_place : file.place;
    if (file.signature) met.signature->wording = file.signature->wording;
  }
  const auto group_of = [](FailureFile& of) {
    return std::tie(of.place, of.signature, of.grouping, of.role, of.functions, of.former_place,
                    of.released_place);
  };
  group_of(file) = group_of(met);
}

// The file's own run, or a similar one, has shown its failure.
void update_from_story(FailureFile& file, const reports::KeptFailure& kept,
                       const reports::ReplayResult& story, const reports::SweepResult& result) {
  const bool has_new_run = kept.outcome == reports::KeptOutcome::fails && !kept.shrunk.empty();
  const bool stays_old = file.rates.empty() && !file.is_known && !has_new_run;
  const bool has_moved = kept.place != file.place && kept.place != kept.check;
  if (kept.match.empty() && (has_moved || (!kept.message.empty() && !stays_old)))
    set_group(file, kept, result);
  set_known_assertions(file, result);
  if (story.real) file.real = story.real;
  if (has_new_run) set_run(file, kept, result);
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
  if (const reports::Violation* const first = first_violation(failure.first)) {
    file.role = first->finding.signature.role;
    file.functions = first->finding.signature.functions;
  }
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
    found.role = kept.other_signature->role;
    found.functions = kept.other_signature->functions;
    found.signature = kept.other_signature;
    found.former_place = found.released_place = "";
    found.is_known = found.is_released = found.shows_another = false;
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
  set_group(file, found, result);
  set_run(file, found, result);
  set_known_assertions(file, result);
  file.rates = rates_to_keep(file, failure_of(found, result), result);
  return file;
}

FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result) {
  const reports::Failure* const failure = failure_of(kept, result);
  if (kept.shows_another) {
    if (failure != nullptr) file.is_mended = false;
    return file;
  }
  if (kept.story)
    update_from_story(file, kept, *kept.story, result);
  else if (file.is_known && kept.match.empty() && failure != nullptr)
    regroup(file, kept, file_of(*failure, result));
  else if (!file.is_known && kept.signature && kept.place != file.place)
    set_group(file, kept, result);  // see follow_moved_failures()

  if (kept.is_failing() && kept.state != reports::KeptState::is_new) {
    file.is_mended = false;
    file.rates = updated_rates(file, kept, result);
    file.rates_match = kept.match;
  } else if (kept.is_fixed() && !result.interrupted && result.shards.missing.empty()) {
    file.is_mended = true;
  }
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
