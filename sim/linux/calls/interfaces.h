// A machine's network interfaces, as netlink and ioctl() list them: `lo`, and `eth0` with the
// machine's own address.
#pragma once

#include <optional>
#include <string>

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// The port of every netlink socket.
inline constexpr std::uint32_t kNetlinkPort = 1;

// The datagram that answers a request of NETLINK_ROUTE or NETLINK_SOCK_DIAG.
std::string answer_to_netlink(const Call& call, std::string_view request);
// Performs SIOCGIFCONF or a related ioctl(). Returns nullopt for any other request.
std::optional<long> ask_about_interface(const Call& call, unsigned request, Address argument);

}  // namespace quorate::sim::program
