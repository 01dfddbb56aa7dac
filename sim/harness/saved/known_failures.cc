#include "sim/harness/saved/known_failures.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/harness/saved/failure_signature.h"

namespace quorate::sim {

namespace {

std::uint64_t failures_per_million(const reports::Rates& rates) {
  std::uint64_t failed = 0, runs = 0;
  for (const auto& [scenario, rate] : rates) failed += rate.failed, runs += rate.runs;
  return runs == 0 ? 0 : 1'000'000 * failed / runs;
}

}  // namespace

KnownFailures::KnownFailures(const std::vector<reports::KeptFailure>& kept, const Secrets& values) {
  std::multimap<std::uint64_t, std::string> assertions_by_rate;
  for (const reports::KeptFailure& one : kept) {
    if (!one.is_known) continue;
    file_by_group_.emplace(Group{one.check, one.place}, one.file);
    records_.emplace_back(record_of(one, values), one.place);
    files_.push_back(std::filesystem::path(one.file).filename().string());
    if (!one.match.empty())
      files_.back() += " with the match " + one.match;
    else if (one.check == reports::kAssertionCheck)
      assertions_by_rate.emplace(failures_per_million(one.rates), one.place);
  }
  std::ranges::sort(files_);
  for (const auto& [rate, message] : assertions_by_rate) assertions_.push_back(message);
}

void KnownFailures::add(const std::string& check, const std::string& place) {
  file_by_group_.emplace(Group{check, place}, "");
}

std::string KnownFailures::place_of(const Violated& failure, const Scenario& scenario) const {
  std::string place = place_text(signature_of(failure, scenario));
  if (has(failure.check, place)) return place;
  for (const auto& [record, its_place] : records_)
    if (record.covers(failure, scenario)) return its_place;
  return place;
}

std::string KnownFailures::file_at(const std::string& check, const std::string& place) const {
  return has(check, place) ? file_by_group_.at({check, place}) : "";
}

bool KnownFailures::has(const std::string& check, const std::string& place) const {
  return file_by_group_.contains({check, place});
}

bool KnownFailures::has_group_of(const Violated& failure, const Scenario& scenario) const {
  return std::ranges::any_of(records_, [&](const auto& entry) {
    const RecordedFailure& record = entry.first;
    return !record.match && is_same_group(record.likeness_of(failure, scenario));
  });
}

std::optional<Violated> KnownFailures::first_new(const Violated& violated,
                                                 const Scenario& scenario) const {
  for (Violated& one : failures_in(violated))
    if (!has(one.check, place_of(one, scenario))) return std::move(one);
  return {};
}

}  // namespace quorate::sim
