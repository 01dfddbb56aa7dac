// The keys of a scenario: one row each, with its member, limits, sentence and scope. The default is
// the member's initial value in sim/harness/spec/scenario.h.
//
// Reader and writer run on these tables. The JSON schema and sim/docs/reference/keys.md are
// generated from them (generated_fixture.h).
//
// To add a key: add its field to sim/harness/spec/scenario.h, and its row to
// sim/harness/scenario/scenario_keys.cc, or for the store alone to sim/store/store_format.cc. A key
// that ends in `_ms` or `_us` is automatically accepted in the other unit. Names that users may try
// by mistake belong in sim/harness/scenario/guesses.cc. Programs refuse the key until it is in
// sim/program/system/program_format.cc. A key of the system file is a row in
// sim/program/system/system_keys.cc. It must also have a column in the table of sabotage
// (sim/program/tests/sabotage_test.cc), and be drawn by the generated systems
// (sim/program/tests/generated_system_fixture.h), which try keys in combination.
#pragma once

#include "sim/harness/scenario/range_json.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/support/json/fields.h"

namespace quorate::sim::reading {

inline constexpr std::int64_t kLongestMs = 3'600'000;  // an hour of virtual time
inline constexpr std::int64_t kLongestUs = kLongestMs * 1000;
inline constexpr std::int64_t kMostFollowers = 6;
inline constexpr std::int64_t kMostClients = 64;
inline constexpr std::int64_t kLongestAction = 40;  // bytes of its name
inline constexpr std::int64_t kLongestDrawnValue = 131'072;
inline constexpr std::int64_t kMostWrites = 100'000;
inline constexpr std::int64_t kMostRequests = 10'000'000;  // what an expectation may count up to
inline constexpr std::int64_t kHighestLsn = 1'000'000'000'000'000;  // that a scenario may name

// A field of a part of Owner, as a field of Owner itself. `part_of` takes an Owner, const or not.
template <class Owner, class Part, class PartOf>
Field<Owner> inside(const Field<Part>& field, PartOf part_of) {
  return {field.key,
          [=](const JsonValue& value, const Place& at, Owner& into) {
            field.read(value, at, &part_of(into));
          },
          [=](const Owner& from, bool always) { return field.write(&part_of(from), always); },
          [=](const JsonValue& given, const Owner& from, Owner& into) {
            field.copy(given, &part_of(from), &part_of(into));
          }};
}

// followers, nodes, names and write_timeout_ms.
Fields<ClusterSpec> common_cluster_keys(std::int64_t most_nodes = kMaxPeers);
// With a kind's own keys at the top, and with its table of the cluster.
Fields<Scenario> scenario_keys(std::vector<Field<Scenario>> own,
                               const Fields<ClusterSpec>& cluster);
Variants<FaultEntry> fault_keys();
Fields<RandomFaultsSpec> random_fault_keys();
Fields<Scenario> with_variations(Fields<Scenario> table);

inline Shape node_name() { return text(1, 40, TextForm::node); }

}  // namespace quorate::sim::reading
