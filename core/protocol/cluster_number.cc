#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

constexpr int kMembersAt = 32;
constexpr int kProfileAt = 40;
constexpr int kQuorumAt = 44;
constexpr int kElectionAt = 48;

// What a cluster number says of one thing.
std::uint64_t part(std::uint64_t number, int at, int bits) {
  return (number >> at) & ((std::uint64_t{1} << bits) - 1);
}

}  // namespace

std::uint64_t cluster_number(const NodeConfig& config) {
  // A rule that does not count in the profile may be anything.
  const std::uint64_t rule = config.elects()
                                 ? static_cast<std::uint64_t>(config.election) << kElectionAt
                                 : static_cast<std::uint64_t>(config.quorum) << kQuorumAt;
  return part(config.cluster, 0, kMembersAt) | (std::uint64_t{config.members} << kMembersAt) |
         (static_cast<std::uint64_t>(config.profile) << kProfileAt) | rule;
}

NodeConfig rules_of(std::uint64_t number) {
  NodeConfig config;
  config.cluster = part(number, 0, kMembersAt);
  config.members = static_cast<std::uint32_t>(part(number, kMembersAt, kProfileAt - kMembersAt));
  config.profile = static_cast<Profile>(part(number, kProfileAt, 4));
  config.quorum = static_cast<QuorumRule>(part(number, kQuorumAt, 4));
  config.election = static_cast<ElectionRule>(part(number, kElectionAt, 4));
  return config;
}

std::string difference(std::uint64_t theirs, std::uint64_t ours) {
  std::string text;
  const auto compare = [&text, theirs, ours](int at, int bits, const auto& told) {
    const std::uint64_t there = part(theirs, at, bits);
    const std::uint64_t here = part(ours, at, bits);
    if (there == here) return false;
    text += (text.empty() ? "" : ", and ") + told(there, here);
    return true;
  };
  const auto words = [](const char* what, auto value) {
    using Value = decltype(value);
    return [what](std::uint64_t there, std::uint64_t here) {
      return std::string(what) + std::string(to_text(static_cast<Value>(there))) + ", not " +
             std::string(to_text(static_cast<Value>(here)));
    };
  };
  compare(0, kMembersAt, [](std::uint64_t there, std::uint64_t here) {
    return "cluster " + std::to_string(there) + ", not " + std::to_string(here);
  });
  compare(kMembersAt, kProfileAt - kMembersAt, [](std::uint64_t there, std::uint64_t here) {
    return std::to_string(there) + " members, not " + std::to_string(here);
  });
  if (compare(kProfileAt, 4, words("profile ", Profile()))) return text;
  compare(kQuorumAt, 4, words("quorum ", QuorumRule()));
  compare(kElectionAt, 4, words("election ", ElectionRule()));
  return text;
}

}  // namespace quorate
