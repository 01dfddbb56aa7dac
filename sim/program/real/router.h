// The network of real machines: each has a namespace, whose only link ends in this process.
//
// The router copies frames from link to link, so it can delay or drop any of them, and there is no
// way to another network.
//
// If the machines share 127.0.0.1, their packets for it take the links, too, and go to the owner of
// their address and port. Linux does not allow that for ::1. So a run that needs no links has none,
// and all its machines share one namespace.
#pragma once

#include <deque>
#include <map>

#include "sim/program/real/deadline.h"
#include "sim/program/real/port_owners.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class Router {
 public:
  class Links {
   public:
    virtual ~Links() = default;
    // Returns when a packet may arrive, or nullopt if it is lost.
    virtual std::optional<Deadline> admit(Party from, Party to, bool has_data, bool is_udp) = 0;
    virtual bool is_blocked(Party from, Party to) const = 0;
  };

  // `system` and `links` must outlive the router.
  Router(const System& system, Links& links, bool has_links);

  // Returns the machine's network namespace, and creates it on first use.
  const Fd& namespace_of(Party machine);
  // Returns a TCP socket on `machine` whose connect() to `to` is in progress or has failed.
  Fd connect(Party machine, const Endpoint& to);
  // Drops the machine's link and namespace, so its connections vanish without notice to the peers.
  void unplug(Party machine);

  // Like peer_of_socket(), but also for a shared 127.0.0.1.
  Party peer_of(const Fd& socket, Party own);

  void watch(Poller& poller);
  // Forwards the packets that are due. Returns the time until the next one may be due.
  Duration forward(Time now);

 private:
  struct Port {
    Fd space, socket;
  };
  struct Packet {
    std::string frame;
    Deadline due;
  };

  void plug(Party machine, Port& port);
  void receive(Party from);
  Party local_destination(Party from, const std::uint8_t* ip);
  std::map<Party, std::string> socket_tables(bool of_udp);

  const System& system_;
  Links& links_;
  const bool has_links_;
  PortOwners owners_{system_, [this](bool of_udp) { return socket_tables(of_udp); }};
  Fd own_space_;
  std::map<Party, Port> ports_;
  std::map<std::pair<Party, Party>, std::deque<Packet>> queues_;
  int links_made_ = 0;
};

// The other machine to which a socket is connected, or 0.
Party peer_of_socket(const Fd& socket, Party own);

}  // namespace quorate::sim::program::real
