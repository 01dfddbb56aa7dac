#include "sim/program/real/port_owners.h"

#include <cstdio>

#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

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

Party PortOwners::owner_of(std::uint16_t port, bool is_udp) {
  constexpr unsigned kListens = 10;
  if (doubted_.erase(port) > 0 || owners_[{port, is_udp}] == 0)
    for (const auto& [machine, table] : read_tables_(is_udp))
      for (const std::string& line : split_lines(table))
        if (unsigned bound = 0, state = 0;
            std::sscanf(line.c_str(), "%*d: %*[0-9A-F]:%x %*s %x", &bound, &state) == 2 &&
            (is_udp || state == kListens))
          owners_[{static_cast<std::uint16_t>(bound), is_udp}] = machine;
  return owners_[{port, is_udp}];
}

}  // namespace quorate::sim::program::real
