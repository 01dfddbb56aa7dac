#include "core/env/client_numbers.h"

#include <algorithm>
#include <cstdint>

namespace quorate {

namespace {

// A client's number is its start time in microseconds, followed by two digits.
constexpr std::uint64_t kNumbersPerMicrosecond = 100;
// How far a client's clock may be ahead of the node's, as in Kerberos. No client can lock the
// others out for longer.
constexpr Duration kClockSkew = milliseconds(300'000);

std::uint64_t highest_client(const Sessions& sessions) {
  const ClientId live = sessions.all().empty() ? ClientId() : sessions.all().rbegin()->first;
  return std::max(live, sessions.dropped_up_to()).value();
}

bool knows_sessions(const Node& node) {
  if (node.leads()) return node.is_serving();
  const Lsn applied = node.log().applied();
  return !node.leader().is_none() && !applied.is_none() && applied >= node.high_water_mark();
}

}  // namespace

std::string refusal_of_client(ClientId client, Duration wall_clock, const Node& node) {
  const auto now_us = static_cast<std::uint64_t>(std::max(wall_clock, Duration()).us());
  const std::uint64_t limit = (now_us + kClockSkew.us()) * kNumbersPerMicrosecond;
  if (client.value() <= limit) return {};
  // The cluster may have taken such numbers before there was a limit, or this node's clock may be
  // behind. New sessions must then be able to begin above those numbers.
  const std::uint64_t highest = highest_client(node.log().sessions());
  if (highest > limit && client.value() / 2 <= highest) return {};
  if (!knows_sessions(node)) return "TRYAGAIN this member is not up to date yet; nothing was done";
  return "ERR this client number would lock other clients out: take the time in microseconds, and "
         "append two digits. By this member's clock, the limit is " +
         std::to_string(limit);
}

}  // namespace quorate
