// Finds the machine that has an address and a port of a shared loopback interface.
//
// They belong to the machine that was last seen to listen there, or to send from there. As in the
// simulator, a socket with that very address comes before one with the wildcard address. Each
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
  struct Place {
    Ip ip = Ip::any;
    std::uint16_t port = 0;
    bool is_udp = false;

    friend auto operator<=>(const Place&, const Place&) = default;
  };
  // Returns each machine's text of /proc/net/tcp and tcp6, or of udp and udp6.
  using ReadTables = std::function<std::map<Party, std::string>(bool of_udp)>;

  PortOwners(const System& system, ReadTables read_tables);

  // Returns the value for the machine's net.ipv4.ip_local_port_range.
  std::string ephemeral_ports_of(Party machine) const;
  // Returns 0 if nobody has bound the place.
  Party owner_of(Place place);
  void note_sender(Party machine, Place place) { owners_[place] = machine; }
  // Call it when a machine has reset a connection at that place, which another may have by now.
  void doubt(Place place) { doubted_.insert(place); }

 private:
  unsigned nodes_, ranges_;
  ReadTables read_tables_;
  std::map<Place, Party> owners_;
  std::set<Place> doubted_;
};

}  // namespace quorate::sim::program::real
