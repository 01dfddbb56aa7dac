#include "sim/linux/calls/sockets.h"

#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <bit>
#include <cstring>

#include "sim/linux/calls/interfaces.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

// Of IPv4, as a socket of IPv6 shows it: ::ffff:127.0.0.1.
Ipv6 mapped(Ip ip) {
  return std::bit_cast<Ipv6>(
      std::array{0U, 0U, htonl(0xffff), htonl(static_cast<std::uint32_t>(ip))});
}

Endpoint ipv6_endpoint(const Ipv6& bytes, std::uint16_t port) {
  const auto words = std::bit_cast<std::array<std::uint32_t, 4>>(bytes);
  const Ip last{ntohl(words[3])};
  if (bytes == mapped(last)) return {last, port};
  if (bytes == ipv6_of(Ip::any)) return {.port = port, .versions = IpVersions::both};
  const Ip own{0x7f00'0000U | bytes[13] << 8 | bytes[15]};
  return {.ip = bytes == ipv6_of(own) ? own : Ip{INADDR_NONE},
          .port = port,
          .versions = IpVersions::six};
}

// Reports a destination that the simulated network can't serve. `at` is its socket address.
void tell_if_unreachable(const Call& call, const Socket& socket, const Endpoint& to, Address at) {
  const auto ip = static_cast<std::uint32_t>(to.ip);
  const bool is_ipv6 = to.versions == IpVersions::six;
  KernelObserver& observer = call.kernel.observer();
  if (!socket.is_stream && !is_ipv6 && (ip & 0xff) == 0xff &&
      socket.option(SOL_SOCKET, SO_BROADCAST) != 0)
    return observer.misses(kBroadcast);
  if (ip >> 24 == IN_LOOPBACKNET) return;
  const bool is_group = is_ipv6
                            ? call.get<std::uint8_t>(at + offsetof(sockaddr_in6, sin6_addr)) == 0xff
                            : IN_MULTICAST(ip);
  if (is_group && !socket.is_stream) return observer.misses(kMulticast);
  observer.leaves_network(to);
}

}  // namespace

Socket& socket_of(const Call& call, int descriptor) {
  return call.kernel.network[call.file_as<SocketEnd>(descriptor, ENOTSOCK).socket];
}

int peer_pid(const Call& call, const Socket& socket) {
  const bool has_peer = socket.is_unix && socket.is_stream && socket.peer != 0;
  return has_peer ? call.kernel.network[socket.peer].pid : socket.pid;
}

std::uint8_t tcp_state_of(const Socket& socket) {
  return socket.state == SocketState::listening    ? TCP_LISTEN
         : socket.state == SocketState::connecting ? TCP_SYN_SENT
         : socket.state != SocketState::open       ? TCP_CLOSE
         : socket.is_read_shut                     ? TCP_CLOSE_WAIT
                                                   : TCP_ESTABLISHED;
}

bool may_wait(const OpenFile& file, int flags) {
  return (file.flags & O_NONBLOCK) == 0 && (flags & MSG_DONTWAIT) == 0;
}

long wait_on(const Call& call, const OpenFile& file, const Socket& socket, int flags, int timeout,
             long would_wait) {
  if (!may_wait(file, flags)) return would_wait;
  timeval limit{};
  if (const auto set = socket.options.find({SOL_SOCKET, timeout}); set != socket.options.end())
    std::memcpy(&limit, set->second.data(), sizeof limit);
  if (limit.tv_sec <= 0 && limit.tv_usec == 0) return call.wait(Until::news);
  const Duration duration = call.duration_of({limit.tv_sec, 1000 * limit.tv_usec});
  return call.wait(Until::news_or_stop, call.after(duration), would_wait);
}

// ---- addresses

int get_family(const Call& call, Address at, unsigned size) {
  require(size >= sizeof(sa_family_t) && size <= sizeof(sockaddr_storage), EINVAL);
  return call.get<sa_family_t>(at);
}

Endpoint get_endpoint(const Call& call, const Socket& socket, Address at, unsigned size,
                      AddressUse use) {
  const int family = get_family(call, at, size);
  if (socket.is_netlink) return {};
  constexpr std::size_t kPathAt = offsetof(sockaddr_un, sun_path);
  std::string bytes(size, '\0');
  call.read(at, bytes);
  if (socket.is_unix) {
    require(family == AF_UNIX && size <= sizeof(sockaddr_un), EINVAL);
    if (size == kPathAt)  // bind() chooses an abstract name, of five digits
      return {.path = '\0' + reports::hex16(socket.number).substr(11)};
    bytes.erase(0, kPathAt);
    return {.path = bytes.front() == '\0' ? bytes : bytes.substr(0, bytes.find('\0'))};
  }
  // A socket of IPv6 takes addresses of IPv4 only as the destinations of datagrams.
  if (socket.is_ipv6 && (socket.is_stream || use == AddressUse::bind || family != AF_INET)) {
    require(size >= offsetof(sockaddr_in6, sin6_scope_id), EINVAL);
    require(family == AF_INET6, use == AddressUse::send ? EINVAL : EAFNOSUPPORT);
    return ipv6_endpoint(call.get<Ipv6>(at + offsetof(sockaddr_in6, sin6_addr)),
                         ntohs(call.get<in_port_t>(at + offsetof(sockaddr_in6, sin6_port))));
  }
  require(size >= sizeof(sockaddr_in), EINVAL);
  const auto address = call.get<sockaddr_in>(at);
  // For the sake of old programs, which leave the family at 0.
  const bool may_omit_family = use == AddressUse::send || address.sin_addr.s_addr == INADDR_ANY;
  require(family == AF_INET || (family == AF_UNSPEC && may_omit_family), EAFNOSUPPORT);
  return {Ip{ntohl(address.sin_addr.s_addr)}, ntohs(address.sin_port)};
}

bool has_file(const Endpoint& endpoint) {
  return !endpoint.path.empty() && endpoint.path[0] != '\0';
}

Endpoint get_destination(const Call& call, const Socket& socket, Address at, unsigned size,
                         AddressUse use) {
  Endpoint to = get_endpoint(call, socket, at, size, use);
  require(use != AddressUse::send || socket.is_unix || to.port != 0, EINVAL);
  if (!socket.is_unix && to.ip == Ip::any) to.ip = Ip::localhost;
  if (to.versions == IpVersions::both) to.versions = IpVersions::six;
  if (!socket.is_unix) tell_if_unreachable(call, socket, to, at);
  if (!has_file(to)) return to;
  const FileRef file = find_path(call.disk, call.viewpoint(), to.path, true).file;
  require(static_cast<bool>(file), ENOENT);
  if (call.disk.is_of_test()) call.require_permission(file, W_OK);
  require(S_ISSOCK(mode_of(call.disk, file)), ECONNREFUSED);
  to.inode = file.inode;
  return to;
}

long put_sized(const Call& call, Address to, Address size_at, std::string_view bytes) {
  if (to == 0) return 0;
  const int room = call.get<int>(size_at);
  require(room >= 0, EINVAL);
  call.write(to, bytes.substr(0, room));
  return call.put(size_at, static_cast<int>(bytes.size()));
}

std::string bytes_of_endpoint(const Socket& socket, const Endpoint& endpoint) {
  if (socket.is_netlink)
    return as_string(sockaddr_nl{AF_NETLINK, 0, &endpoint == &socket.local ? kNetlinkPort : 0, 0});
  if (socket.is_unix)
    return as_string(sa_family_t{AF_UNIX}) + endpoint.path +
           std::string(has_file(endpoint) ? 1 : 0, '\0');
  if (socket.is_ipv6) {
    const Ipv6 ip =
        endpoint.versions == IpVersions::four ? mapped(endpoint.ip) : ipv6_of(endpoint.ip);
    return as_string(
        sockaddr_in6{AF_INET6, htons(endpoint.port), 0, std::bit_cast<in6_addr>(ip), 0});
  }
  return as_string(sockaddr_in{
      AF_INET, htons(endpoint.port), {htonl(static_cast<std::uint32_t>(endpoint.ip))}, {}});
}

}  // namespace quorate::sim::program
