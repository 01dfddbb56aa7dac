// The differences between the simulated machines and the user's own that a run has met.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::reports {

struct Difference {
  // With equal evidence, an earlier kind is the likelier cause of a failure.
  enum class Kind : std::uint8_t {
    group_traffic,     // subject: "multicast" or "broadcast"
    low_port,          // subject: the number of a port below 1024 that a test has bound
    unserved_port,     // subject: the number of a refused port on which nothing has ever listened
    read_only_folder,  // subject: a path that a program was not allowed to change
    empty_folder,      // subject: a missing path in a system folder that starts empty
    refused_call,      // subject: a system call, or a form of one
    limit,             // subject: the amount that a program was denied
    outside_address,   // subject: an address beyond the simulated network
    missing_file,      // subject: a path in /proc or /sys
    missing_user,      // subject: the name of a user of the host
  };
  static constexpr std::array<std::string_view, 10> kKindWords{
      "group_traffic", "low_port", "unserved_port",   "read_only_folder", "empty_folder",
      "refused_call",  "limit",    "outside_address", "missing_file",     "missing_user"};

  Kind kind = Kind::refused_call;
  std::string subject;
  std::string text = {};    // one sentence
  std::string remedy = {};  // one sentence
  // The program was refused this shortly before the end, and was not seen to go on without it. So
  // it may explain even a failure that has needed faults.
  bool is_open = false;
};

// The likeliest cause of the failure comes first.
using Differences = std::vector<Difference>;

// Unlike most refused calls, multicast and broadcast have no substitute that a runtime could use.
inline bool lacks_group_traffic(const Differences& all) {
  return std::ranges::contains(all, Difference::Kind::group_traffic, &Difference::kind);
}

}  // namespace quorate::reports
