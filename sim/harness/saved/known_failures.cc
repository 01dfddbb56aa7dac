#include "sim/harness/saved/known_failures.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "reports/model/warning.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

std::uint64_t failures_per_million(const reports::Rates& rates) {
  std::uint64_t failed = 0, runs = 0;
  for (const auto& [scenario, rate] : rates) failed += rate.failed, runs += rate.runs;
  return runs == 0 ? 0 : 1'000'000 * failed / runs;
}

// Returns "TABLE or USER" for the placeholders without a value. The place of a file with a `match`
// has that pattern.
std::string unset_names(std::string place, const Secrets& values) {
  std::erase(place, '\\');
  std::vector<std::string> names = endings::unset_placeholders(place, values);
  for (std::string& name : names)
    name = name.starts_with('$') ? name.substr(1) : between(name, ":", "}");
  return join(names, " or ");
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

std::pair<const KnownFailures::Known*, Cover> KnownFailures::best_cover(
    const Violated& failure, const Scenario& scenario) const {
  std::pair<const Known*, Cover> best{nullptr, Cover::none};
  if (records_.empty() || has(failure.check, place_text(signature_of(failure, scenario))))
    return best;
  for (const Known& known : records_)
    if (const Cover cover = known.record.cover_of(failure, scenario); cover > best.second)
      best = {&known, cover};
  return best;
}

std::string KnownFailures::place_of(const Violated& failure, const Scenario& scenario) const {
  const Known* const known = best_cover(failure, scenario).first;
  return known != nullptr ? known->place : place_text(signature_of(failure, scenario));
}

std::string KnownFailures::file_at(const std::string& check, const std::string& place) const {
  return has(check, place) ? file_by_group_.at({check, place}) : "";
}

bool KnownFailures::has(const std::string& check, const std::string& place) const {
  return file_by_group_.contains({check, place});
}

bool KnownFailures::has_group_of(const Violated& failure, const Scenario& scenario) const {
  return std::ranges::any_of(records_, [&](const Known& known) {
    const RecordedFailure& record = known.record;
    return !record.match && is_same_group(record.likeness_of(failure, scenario));
  });
}

std::optional<Violated> KnownFailures::first_new(const Violated& violated,
                                                 const Scenario& scenario) const {
  for (Violated& one : failures_in(violated))
    if (!has(one.check, place_of(one, scenario))) return std::move(one);
  return {};
}

void KnownFailures::warn_of_guesses(const Violated& violated, const Scenario& scenario,
                                    reports::Observations& to) const {
  for (const Violated& one : failures_in(violated)) {
    const auto [known, cover] = best_cover(one, scenario);
    if (cover != Cover::guessed) continue;
    const Signature seen = signature_of(one, scenario);
    const std::string names = unset_names(known->place, known->record.values);
    to[{.kind = reports::Observation::Kind::caveat,
        .text = '"' + place_text(seen) + "\" is the known failure of " +
                without_folder(file_at(one.check, known->place)) + " only if it has the value of " +
                names + ", which is not set",
        .warning = reports::WarningName::unset_placeholder,
        .reason = "Set " + names +
                  " for the sweep. Or, if this is the known bug and its words are not secret, "
                  "write into that file:\n\"match\": " +
                  reading::json_line(match_for(seen)) + ','}] = 1;
  }
}

}  // namespace quorate::sim
