#include "sim/harness/search/known_failures.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "sim/harness/search/failure_place.h"

namespace quorate::sim {

namespace {

std::uint64_t failures_per_million(const reports::Rates& rates) {
  std::uint64_t failed = 0, runs = 0;
  for (const auto& [scenario, rate] : rates) failed += rate.failed, runs += rate.runs;
  return runs == 0 ? 0 : 1'000'000 * failed / runs;
}

}  // namespace

KnownFailures::KnownFailures(const std::vector<reports::KeptFailure>& kept) {
  std::multimap<std::uint64_t, std::string> assertions_by_rate;
  for (const reports::KeptFailure& one : kept) {
    if (!one.is_known) continue;
    by_id_.emplace(reports::failure_id(one.check, one.place), Entry{one.place, one.file});
    files_.push_back(std::filesystem::path(one.file).filename().string());
    if (!one.match.empty()) {
      files_.back() += " with the match " + one.match;
      patterns_.push_back(
          {.check = one.check, .place = one.place, .match = FailureMatch(one.match, one.role)});
      continue;
    }
    if (!one.former_place.empty())
      patterns_.push_back({.check = one.check,
                           .place = one.place,
                           .functions = one.functions,
                           .former_place = one.former_place});
    if (one.check == reports::kAssertionCheck)
      assertions_by_rate.emplace(failures_per_million(one.rates), one.place);
  }
  std::ranges::sort(files_);
  for (const auto& [rate, message] : assertions_by_rate) assertions_.push_back(message);
}

void KnownFailures::add(const std::string& check, const std::string& place) {
  by_id_.emplace(reports::failure_id(check, place), Entry{place, ""});
}

const std::string* KnownFailures::known_place(const Violated& failure,
                                              const std::string& place) const {
  if (const auto same = by_id_.find(reports::failure_id(failure.check, place));
      same != by_id_.end())
    return &same->second.place;
  if (reports::shown_place(place) != place)  // a hidden value may have changed, and with it the id
    for (const auto& [id, entry] : by_id_)
      if (reports::shown_place(entry.place) == reports::shown_place(place)) return &entry.place;
  for (const RecordedFailure& one : patterns_)
    if (one.check == failure.check &&
        (one.match ? one.match->fits(failure, place) : one.has_formerly_covered(failure, place)))
      return &one.place;
  return nullptr;
}

std::string KnownFailures::place_of(const Violated& failure, const Scenario& scenario) const {
  const std::string place = failure_place(failure, scenario);
  const std::string* known = known_place(failure, place);
  if (const std::optional<Violated> former = as_formerly_kept(failure); former && known == nullptr)
    known = known_place(*former, failure_place(*former, scenario));
  return known != nullptr ? *known : place;
}

std::string KnownFailures::file_at(const std::string& check, const std::string& place) const {
  return has(check, place) ? by_id_.at(reports::failure_id(check, place)).file : "";
}

bool KnownFailures::has(const std::string& check, const std::string& place) const {
  return by_id_.contains(reports::failure_id(check, place));
}

std::optional<Violated> KnownFailures::first_new(const Violated& violated,
                                                 const Scenario& scenario) const {
  for (Violated& one : failures_in(violated))
    if (!has(one.check, place_of(one, scenario))) return std::move(one);
  return {};
}

}  // namespace quorate::sim
