// Finds the machine that has a port of a shared 127.0.0.1.
//
// A port belongs to the machine that was last seen to listen at it, or to send from it. Each
// machine has its own range of ephemeral ports, so that those do not collide.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "sim/program/system/system.h"

namespace quorate::sim::program::real {

class PortOwners {
 public:
  // Returns each machine's text of /proc/net/tcp and tcp6, or of udp and udp6.
  using ReadTables = std::function<std::map<Party, std::string>(bool of_udp)>;

  PortOwners(const System& system, ReadTables read_tables);

  // Returns the value for the machine's net.ipv4.ip_local_port_range.
  std::string ephemeral_ports_of(Party machine) const;
  // Returns 0 if nobody has bound the port.
  Party owner_of(std::uint16_t port, bool is_udp);
  void note_sender(Party machine, std::uint16_t port, bool is_udp) {
    owners_[{port, is_udp}] = machine;
  }
  // Call it when a machine has reset a connection at that port, which another may have by now.
  void doubt(std::uint16_t port) { doubted_.insert(port); }

 private:
  unsigned nodes_, ranges_;
  ReadTables read_tables_;
  std::map<std::pair<std::uint16_t, bool>, Party> owners_;
  std::set<std::uint16_t> doubted_;
};

}  // namespace quorate::sim::program::real
