#include "sim/program/real/port_owners.h"

#include <arpa/inet.h>

#include <cstdio>
#include <optional>

#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

namespace {

// Returns the place of the socket in a line of a table, if that takes connections or datagrams. An
// address of IPv6 ends with that of IPv4 which it maps.
std::optional<PortOwners::Place> receiver_in(const std::string& line, bool is_udp) {
  constexpr unsigned kListens = 10;
  constexpr std::size_t kDigitsOfIp = 8;
  const std::size_t port_at = line.find(':', line.find(':') + 1);
  unsigned ip = 0, port = 0, state = 0;
  if (port_at == line.npos || port_at < kDigitsOfIp ||
      std::sscanf(&line[port_at - kDigitsOfIp], "%x:%x %*s %x", &ip, &port, &state) != 3 ||
      (!is_udp && state != kListens))
    return {};
  return PortOwners::Place{Ip{ntohl(ip)}, static_cast<std::uint16_t>(port), is_udp};
}

}  // namespace

// The further machine is that of `finally`.
PortOwners::PortOwners(const System& system, ReadTables read_tables)
    : nodes_(static_cast<unsigned>(system.nodes.size())),
      ranges_(nodes_ + static_cast<unsigned>(system.max_clients) + 1),
      read_tables_(std::move(read_tables)) {}

std::string PortOwners::ephemeral_ports_of(Party machine) const {
  constexpr unsigned kFirst = 32'768, kCount = 32'768;
  const unsigned size = kCount / ranges_;
  const unsigned nth =
      std::min(is_client(machine) ? nodes_ + machine - kFirstClient : machine - 1, ranges_ - 1);
  return std::to_string(kFirst + nth * size) + ' ' + std::to_string(kFirst + (nth + 1) * size - 1);
}

Party PortOwners::owner_of(Place place) {
  Party& owner = owners_[place];
  if (doubted_.erase(place) == 0 && owner != 0) return owner;
  std::map<Place, Party> bound;
  for (const auto& [machine, table] : read_tables_(place.is_udp))
    for (const std::string& line : split_lines(table))
      if (const std::optional<Place> one = receiver_in(line, place.is_udp)) bound[*one] = machine;
  for (const Ip ip : {place.ip, Ip::any})
    if (const auto found = bound.find({ip, place.port, place.is_udp}); found != bound.end())
      return owner = found->second;
  return owner;
}

}  // namespace quorate::sim::program::real
