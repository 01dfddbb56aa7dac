// The addresses in a member's cluster file, by which members without data know their cluster.
//
// A log shows its cluster by its origin (protocol/cluster_number.h), but an empty folder does not.
// So unless both sides of a connection have such a log, their files must agree on the addresses of
// a majority of the members. A copied file with one overlooked address does not. Nothing is stored,
// so a cluster can move, and a member with a new disk may be at a new address.
//
// The roster follows each hello, in the same write. It travels as the answer to a forwarded request
// with ticket 0, which no request has: a release without rosters ignores that, whereas it would
// hang up on a longer hello or a new kind of message. A peer that sends no roster is not refused.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/bytes.h"
#include "core/wire/frame.h"

namespace quorate {

// One address, condensed. The default is an address that is not compared.
struct RosterAddress {
  enum class Host : std::uint8_t { wildcard, name, ipv4, ipv6 };

  std::uint16_t port = 0;
  Host host = Host::wildcard;
  std::uint16_t host_hash = 0;

  // Only hosts that are written in the same way can be told apart: a name may mean any number.
  bool may_be(const RosterAddress& other) const;
};

// Two files agree on a member if either address may be the same. Behind relays only `clients` is.
struct RosterEntry {
  RosterAddress peers;
  RosterAddress clients;
};

// Node n is at n - 1. It is empty for a simulated node, which has no addresses.
using Roster = std::vector<RosterEntry>;

// Appends the frame that follows `hello`, which must be a Hello.
void encode_roster(const Roster& roster, const Message& hello, Bytes& to);

inline bool is_roster(const Message& message) {
  const auto* const answer = std::get_if<Forwarded>(&message.body);
  return answer != nullptr && answer->ticket == 0;
}

enum class RosterVerdict : std::uint8_t { fits, differs, corrupted };

// Compares a peer's roster with this node's. Requires is_roster(frame.message).
RosterVerdict compare_roster(const FrameScan& frame, const Roster& own, const Hello& own_hello);

}  // namespace quorate
