#include "sim/commands/failure_folder.h"

#include <filesystem>
#include <utility>

#include "sim/commands/cli.h"
#include "sim/commands/out_file.h"
#include "sim/search/kept_runs.h"
#include "sim/search/nearby.h"
#include "sim/search/sums.h"

namespace quorate::sim {

namespace {

constexpr const char* kFailuresOption = "--failures";

bool was_rare(const reports::Failure& failure, const reports::SweepResult& result) {
  if (!failure.shrunk.empty() || reports::is_expectation(failure.check)) return failure.is_rare;
  for (const reports::BrokenSeeds& broken : failure.broken)
    if (broken.scenario == failure.quickest.scenario)
      return is_rare(broken.runs, result.scenarios[broken.scenario].runs);
  return false;
}

// A run that something else has ended might have shown the failure, too, so it does not count.
reports::Rates rates_to_keep(const reports::Failure* failure, const reports::SweepResult& result) {
  reports::Rates rates = rates_of(failure, result);
  const auto leave_out = [&rates](const std::string& scenario, std::uint64_t runs) {
    reports::Rate& rate = rates[scenario];
    rate.runs -= std::min(runs, rate.runs - rate.failed);
  };
  for (const reports::SweptScenario& one : result.scenarios) leave_out(one.file, one.given_up.runs);
  for (const reports::Failure& other : result.failures)
    if (&other != failure && !is_passed_over(other, result))
      for (const reports::BrokenSeeds& broken : other.broken)
        leave_out(result.scenarios[broken.scenario].file, broken.runs);
  std::erase_if(rates, [](const auto& one) { return one.second.runs == 0; });
  return rates;
}

// A rate gives way only to a much better measured one, so that it can't creep up.
reports::Rates updated_rates(const reports::KeptFailure& kept, const reports::SweepResult& result) {
  constexpr std::uint64_t kMuchMore = 4;
  reports::Rates rates = kept.rates;
  if (rates.empty() && !kept.is_known) return rates;  // an older file stays as it is
  const bool has_jumped = jump_of(kept, result).has_value();
  if (!is_whole(result) || (has_jumped && kept.is_known)) return rates;
  for (const auto& [scenario, rate] : rates_to_keep(failure_of(kept, result), result))
    if (has_jumped || rate.runs / kMuchMore >= rates[scenario].runs) rates[scenario] = rate;
  return rates;
}

// For a file whose place is of this sweep. The programs' results of 0.3.0 name no system.
FailureFile with_grouping(FailureFile file, const reports::SweepResult& result) {
  file.grouping = result.system.fingerprint.empty() ? 1 : FailureFile::kPresentGrouping;
  file.known_assertions = known_assertions_in(result.kept);
  std::erase(file.known_assertions, file.place);
  return file;
}

FailureFile file_of(const reports::Failure& failure, const reports::SweepResult& result) {
  const FailureFile file{
      .check = failure.check,
      .place = failure.place,
      .scenario = result.scenarios[failure.quickest.scenario].file,
      .seed = failure.quickest.seed,
      .mistake = result.mistake,
      .commit = result.commit,
      .version = result.version,
      .is_rare = was_rare(failure, result),
      .shrunk = failure.shrunk,
      .build_ids = failure.first ? failure.first->build_ids : std::vector<std::string>(),
      .rates = rates_to_keep(&failure, result),
      .real = failure.first ? failure.first->real : std::nullopt};
  return with_grouping(file, result);
}

// What a file that is there already should hold after this sweep.
FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result) {
  if (kept.story) {
    file.is_mended = false;
    file.place = kept.place;
    if (kept.story->real) file.real = kept.story->real;
    file.rates = updated_rates(kept, result);
    if (!kept.shows_another) file = with_grouping(file, result);
    if (kept.shrunk.empty()) return file;
    file.shrunk = kept.shrunk;
    file.is_rare = kept.is_rare;
    file.version = result.version;
  } else if (const reports::Failure* failure = failure_of(kept, result)) {
    FailureFile renewed = file_of(*failure, result);
    if (renewed.shrunk.empty()) renewed.shrunk = file.shrunk;
    renewed.is_known = file.is_known;
    renewed.reason = file.reason;
    renewed.rates = updated_rates(kept, result);
    return renewed;
  } else if (!result.interrupted && result.shards.missing.empty()) {
    file.is_mended = file.is_mended || state_of(kept, result) == reports::KeptState::mended;
  }
  return file;
}

}  // namespace

FailureFolder::FailureFolder(std::string path) : path_(std::move(path)) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path_, error), end; entry != end;
       entry.increment(error)) {
    const std::filesystem::path file = entry->path().lexically_normal();
    if (file.extension() == ".json" && !file.filename().string().starts_with('.'))
      files_[file.string()] = read_failure_file(file.string());
  }
  if (error && error != std::errc::no_such_file_or_directory)
    throw BadInput(kFailuresOption + (": can't read the folder " + path_) + ": " + error.message());
  on_disk_ = files_;
}

bool FailureFolder::record(reports::SweepResult& result) {
  const auto path_of = [this](const std::filesystem::path& name) {
    return (path_ / name).lexically_normal().string();
  };
  // A shard may have had its copy of the folder in another place, or none at all.
  for (reports::KeptFailure& kept : std::exchange(result.kept, {})) {
    const std::string here = path_of(std::filesystem::path(kept.file).filename());
    if (files_.contains(here)) kept.file = here;
    if (files_.contains(here) || kept.story) add_kept(result, kept);
  }
  for (const auto& [path, file] : files_) add_kept(result, kept_entry(path, file));

  bool is_written = true;
  for (reports::KeptFailure& kept : result.kept) {
    const auto before = files_.find(kept.file);
    if (before == files_.end()) continue;
    kept.is_known = before->second.is_known;
    kept.known_reason = before->second.reason;
    kept.rates = before->second.rates;
    is_written = write(kept.file, updated(before->second, kept, result)) && is_written;
  }
  for (const reports::Failure& failure : result.failures) {
    if (kept_of(failure, result) != nullptr || is_tolerated(failure)) continue;
    std::string name = reports::failure_id(failure.check, failure.place);
    while (files_.contains(path_of(name + ".json"))) name += '_';  // somebody has edited that one
    const std::string path = path_of(name + ".json");
    if (!failure.first && !on_disk_.contains(path)) continue;
    const FailureFile file = file_of(failure, result);
    reports::KeptFailure kept = kept_entry(path, file);
    kept.is_new = true;
    is_written = write(path, file) && is_written;
    add_kept(result, kept);
  }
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
