// The keys of a scenario: one row each, with its member, limits, sentence and scope. The default is
// the member's initial value in sim/spec/scenario.h.
//
// Reader and writer run on these tables. The JSON schema and scenarios/keys.md are generated from
// them (generated_fixture.h).
#pragma once

#include "sim/json/fields.h"
#include "sim/scenario/range_json.h"
#include "sim/scenario/scenario_names.h"

namespace quorate::sim::reading {

inline constexpr std::int64_t kLongestMs = 3'600'000;  // an hour of virtual time
inline constexpr std::int64_t kLongestUs = kLongestMs * 1000;
inline constexpr std::int64_t kMostFollowers = 6;
inline constexpr std::int64_t kMostClients = 64;
inline constexpr std::int64_t kMostWrites = 100'000;
inline constexpr std::int64_t kMostRequests = 10'000'000;  // what an expectation may count up to
inline constexpr std::int64_t kHighestLsn = 1'000'000;     // that a scenario may name

const Fields<Scenario>& scenario_keys();
Variants<FaultEntry> fault_keys();
Fields<RandomFaultsSpec> random_fault_keys();
Fields<Scenario> with_variations(Fields<Scenario> table);

// The whole tree of tables, without the members.
const Shape& scenario_shape();

}  // namespace quorate::sim::reading
