#include "sim/harness/commands/failure_folder.h"

#include <strings.h>
#include <algorithm>

#include <filesystem>
#include <utility>

#include "reports/model/summary.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/search/kept_runs.h"
#include "sim/harness/search/sums.h"

namespace quorate::sim {

namespace {

constexpr const char* kFailuresOption = "--failures";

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

void set_known_assertions(FailureFile& file, const reports::SweepResult& result) {
  file.known_assertions = KnownFailures(result.kept).assertions();
  std::erase(file.known_assertions, file.place);
}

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

// Gives a known file, whose own run passes, the group that its failure has in `met`.
void regroup(FailureFile& file, const reports::KeptFailure& kept, FailureFile met) {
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

// Returns whether the failure gets a file. If those of its group pass, it may be a second bug. But
// it may also be their own, which eludes them in each new build, so their number is limited.
bool needs_file(const reports::Failure& failure, const reports::SweepResult& result) {
  constexpr std::ptrdiff_t kMostUnfixedFiles = 3;
  const reports::KeptFailure* const kept = kept_of(failure, result);
  if (kept == nullptr) return !is_tolerated(failure);
  const auto is_unfixed = [&](const reports::KeptFailure& one) {
    return !one.was_mended && are_one_group(one, failure);
  };
  return !kept->is_known && !kept->is_new && !kept->story && !is_tolerated(failure) &&
         std::ranges::count_if(result.kept, is_unfixed) < kMostUnfixedFiles;
}

// What a file that is there already should hold after this sweep. It keeps its run.
FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result) {
  if (failure_of(kept, result) != nullptr) file.is_mended = false;
  if (kept.shows_another) return file;
  if (kept.story) {
    const bool stays_old =
        file.rates.empty() && !file.is_known && (kept.shrunk.empty() || kept.nearby_runs > 0);
    const bool has_moved = kept.place != file.place && kept.place != kept.check;
    if (kept.match.empty() && (has_moved || (!kept.message.empty() && !stays_old))) {
      set_identity(file, kept, result);
      if (kept.is_released)
        file.grouping = std::min(file.grouping, FailureFile::kGroupingBySignature);
      file.released_place = kept.released_place;
      file.role = kept.role;
      file.functions = kept.functions;
      file.former_place = kept.former_place;
    }
    set_known_assertions(file, result);
    file.is_mended = false;
    if (kept.story->real) file.real = kept.story->real;
    file.rates = updated_rates(file, kept, result);
    file.rates_match = kept.match;
    if (kept.nearby_runs == 0) set_run(file, kept, result);
  } else if (const reports::Failure* const failure = failure_of(kept, result)) {
    if (file.is_known && kept.match.empty()) regroup(file, kept, file_of(*failure, result));
    file.rates = updated_rates(file, kept, result);
    file.rates_match = kept.match;
  } else if (!result.interrupted && result.shards.missing.empty()) {
    file.is_mended = file.is_mended || state_of(kept, result) == reports::KeptState::mended;
  }
  return file;
}

}  // namespace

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

FailureFolder::FailureFolder(std::string path) : path_(std::move(path)) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path_, error), end; entry != end;
       entry.increment(error)) {
    const std::filesystem::path file = entry->path().lexically_normal();
    if (::strcasecmp(file.extension().c_str(), ".json") == 0 &&
        !file.filename().string().starts_with('.'))
      files_[file.string()] = read_failure_file(file.string());
  }
  if (error && error != std::errc::no_such_file_or_directory)
    throw BadInput(kFailuresOption + (": can't read the folder " + path_) + ": " + error.message());
  on_disk_ = files_;
}

std::string FailureFolder::path_of(const std::string& name) const {
  return (std::filesystem::path(path_) / name).lexically_normal().string();
}

bool FailureFolder::record(reports::SweepResult& result) {
  // A shard may have had its copy of the folder in another place, or none at all.
  for (reports::KeptFailure& kept : std::exchange(result.kept, {})) {
    const std::string here = path_of(std::filesystem::path(kept.file).filename());
    if (files_.contains(here)) kept.file = here;
    if (files_.contains(here) || kept.story) add_kept(result, kept);
  }
  for (const auto& [path, file] : files_) add_kept(result, kept_entry(path, file));

  for (reports::KeptFailure& kept : result.kept) {
    const auto before = files_.find(kept.file);
    if (before == files_.end()) continue;
    kept.is_known = before->second.is_known;
    kept.known_reason = before->second.reason;
    kept.listed_messages = before->second.listed_messages;
    if (kept.place == before->second.place || !kept.match.empty())
      kept.rates = rates_in(before->second);
  }
  bool is_written = add_new_files(result);
  for (const reports::KeptFailure& kept : result.kept)
    if (files_.contains(kept.file))
      is_written = write(kept.file, updated(files_.at(kept.file), kept, result)) && is_written;
  return is_written;
}

bool FailureFolder::add_new_files(reports::SweepResult& result) {
  bool is_written = true;
  for (const reports::FailureSummary& one : summarize_failures(result)) {
    if (one.failure == nullptr || one.shares_file || !needs_file(*one.failure, result)) continue;
    const std::string id = reports::failure_id(one.check, one.failure->place);
    std::string path = path_of(id + ".json");
    for (int nth = 2; files_.contains(path); ++nth)
      path = path_of(id + '_' + std::to_string(nth) + ".json");
    if (!one.failure->first && !on_disk_.contains(path)) continue;
    const FailureFile file = file_of(*one.failure, result);
    reports::KeptFailure kept = kept_entry(path, file);
    kept.is_new = true;
    is_written = write(path, file) && is_written;
    if (on_disk_.contains(path)) add_kept(result, kept);
  }
  // Earlier in this sweep, another form of a failure may have had the file.
  std::erase_if(on_disk_, [&](const auto& one) {
    std::error_code none;
    return is_written &&
           std::ranges::count(result.kept, one.first, &reports::KeptFailure::file) == 0 &&
           std::filesystem::remove(one.first, none);
  });
  return is_written;
}

bool FailureFolder::write(const std::string& path, const FailureFile& file) {
  if (const auto there = on_disk_.find(path); there != on_disk_.end() && there->second == file)
    return true;
  if (!cli::write_file(kFailuresOption, path, failure_file_text(file))) return false;
  on_disk_[path] = file;
  return true;
}

}  // namespace quorate::sim
