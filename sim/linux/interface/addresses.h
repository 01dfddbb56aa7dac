// The addresses and names of a system's machines.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "sim/harness/spec/roles.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

enum class Ip : std::uint32_t { any = 0, localhost = 0x7f00'0001 };

// IPv6 addresses are stored as IPv4 addresses: ::1 as 127.0.0.1, and fd00::x:y as 127.0.x.y.
enum class IpVersions : std::uint8_t { four = 1, six, both };

// Node n is 127.0.1.n, and client n is 127.0.2.n.
Ip address_of(Party machine);
// Returns the machine with the address `ip` in a system of `nodes` nodes, or 0 if there is none.
Party machine_at(Ip ip, std::uint32_t nodes);
// "client-1" or "db-2"; without roles, "node-2".
std::string host_name_of(Party machine, Roles roles);
// Returns the node called `name`, or the initial members (not the spares) of the role called
// `name`. Empty if there is neither.
NodeSet nodes_called(std::string_view name, Roles roles);
std::string to_text(Ip ip);
using Ipv6 = std::array<std::uint8_t, 16>;
Ipv6 ipv6_of(Ip ip);

struct Endpoint {
  Ip ip = Ip::any;
  std::uint16_t port = 0;
  std::string path = {};    // a Unix socket's path; an abstract one begins with a zero byte
  std::uint32_t inode = 0;  // the inode at `path`
  IpVersions versions = IpVersions::four;  // both: only with Ip::any

  bool is_set() const { return port != 0 || !path.empty(); }
  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};
std::string to_text(const Endpoint& endpoint);

}  // namespace quorate::sim::program
