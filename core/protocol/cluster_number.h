// Do two members mean the same cluster? One number holds all that must be equal among them.
//
//   number := cluster:32 members:8 profile:4 quorum:4 election:4 origin:12  (from the lowest bit
//   on)
//
// It goes out with each hello, and who has another one is turned away: two members that count
// another quorum would each be right by its own file, and lose writes together. What may differ
// (times, addresses, when snapshots are taken) is not in it.
//
// The origin is drawn when the log of a fixed leader begins, and its followers take it over, as a
// leader does from them whose log is empty or a copy of theirs. So a leader with the log of another
// cluster is not obeyed: it would have them cut what they hold. 0 is of a log that has none (yet),
// and fits with any. With elections, the origin is a part of the identity (identity_guard.h).
#pragma once

#include <cstdint>
#include <string>

#include "core/protocol/config.h"

namespace quorate {

// Requires config.cluster < 2^32.
std::uint64_t cluster_number(const NodeConfig& config);
// Returns a default configuration with the cluster, members, profile and rules of that number.
NodeConfig rules_of(std::uint64_t number);

constexpr int kOriginAt = 52;
constexpr std::uint64_t origin_of(std::uint64_t number) { return number >> kOriginAt; }
constexpr std::uint64_t without_origin(std::uint64_t number) {
  return number & ((std::uint64_t{1} << kOriginAt) - 1);
}
constexpr bool is_one_cluster(std::uint64_t one, std::uint64_t other) {
  return without_origin(one) == without_origin(other) &&
         (one == other || origin_of(one) == 0 || origin_of(other) == 0);
}

// What does the other's cluster file have that ours has not? "5 members, not 3". Empty: nothing.
std::string difference(std::uint64_t theirs, std::uint64_t ours);

}  // namespace quorate
