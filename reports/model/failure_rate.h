// How often a failure occurs, and a statistical test of whether that rate has jumped.
//
// A known file records a rate for each scenario. The first sweep records it, and a later sweep
// replaces it only if that sweep has four times as many runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace quorate::reports {

struct Rate {
  std::uint64_t failed = 0;
  std::uint64_t runs = 0;
  std::uint64_t fingerprint = 0;  // identifies the scenario even under another path; 0 if unknown
  friend bool operator==(const Rate&, const Rate&) = default;
};

using Rates = std::map<std::string, Rate>;  // by scenario

// Returns `before` with its scenarios renamed as in `now`, where a scenario has a different path
// but the same fingerprint.
Rates named_as_in(const Rates& now, Rates before);

struct Jump {
  std::string scenario;  // empty for the sum of all scenarios that both sweeps have
  Rate before, now;
};

// Returns a rate that has at least doubled, overall or in one scenario, by more than chance
// explains. This is Fisher's exact test, stratified: a scenario is compared only with itself, so
// the mix of scenarios does not matter. The chance of a false alarm is below 1 in 500.
std::optional<Jump> jump_between(const Rates& before, const Rates& now);

}  // namespace quorate::reports
