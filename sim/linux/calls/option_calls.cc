// The options of sockets. They are kept here, and read where they change anything.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/socket.h>

#include <climits>

#include "sim/linux/calls/control_messages.h"
#include "sim/linux/calls/sockets.h"
#include "sim/linux/calls/table.h"

namespace quorate::sim::program {

namespace {

// An option that is not simulated, and on whose effect a program would rely. To refuse it lets the
// program fall back, as on an older kernel. Those that only tune, such as TCP_NODELAY, are taken.
struct MissingOption {
  int level, name;
  const char* word;
  int by_default = 0;      // this value is taken
  bool is_probed = false;  // programs ask for its value to learn whether it exists
};

constexpr MissingOption kMissingOptions[] = {
    {SOL_SOCKET, SO_RCVLOWAT, "SO_RCVLOWAT", 1},
    {SOL_SOCKET, SO_ATTACH_FILTER, "SO_ATTACH_FILTER"},
    {SOL_SOCKET, SO_PEEK_OFF, "SO_PEEK_OFF", -1},
    {SOL_SOCKET, SO_ATTACH_BPF, "SO_ATTACH_BPF"},
    {SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, "SO_ATTACH_REUSEPORT_CBPF"},
    {SOL_SOCKET, SO_ATTACH_REUSEPORT_EBPF, "SO_ATTACH_REUSEPORT_EBPF"},
    {SOL_SOCKET, SO_TIMESTAMPING, "SO_TIMESTAMPING"},
    {SOL_SOCKET, SO_ZEROCOPY, "SO_ZEROCOPY"},
    {SOL_SOCKET, SO_TXTIME, "SO_TXTIME"},
    {IPPROTO_IP, IP_HDRINCL, "IP_HDRINCL"},
    {IPPROTO_IP, IP_TRANSPARENT, "IP_TRANSPARENT"},
    {IPPROTO_IP, IP_RECVORIGDSTADDR, "IP_RECVORIGDSTADDR"},
    {IPPROTO_IPV6, IPV6_TRANSPARENT, "IPV6_TRANSPARENT"},
    {IPPROTO_IPV6, IPV6_RECVORIGDSTADDR, "IPV6_RECVORIGDSTADDR"},
    {IPPROTO_TCP, TCP_REPAIR, "TCP_REPAIR"},
    {IPPROTO_TCP, TCP_ULP, "TCP_ULP"},
    {IPPROTO_UDP, UDP_CORK, "UDP_CORK"},
    {IPPROTO_UDP, UDP_SEGMENT, "UDP_SEGMENT", -1, true}};

const MissingOption* missing_option(int level, int name) {
  const auto* const found = std::ranges::find_if(kMissingOptions, [&](const MissingOption& one) {
    return one.level == level && one.name == name;
  });
  return found == std::end(kMissingOptions) ? nullptr : found;
}

[[noreturn]] void refuse(const Call& call, const MissingOption& option) {
  call.lacks(std::string("the socket option ") + option.word, ENOPROTOOPT);
}

// No level of Linux has an option beyond this.
void require_known(int name) {
  constexpr int kLastOption = 255;
  require(name > 0 && name <= kLastOption, ENOPROTOOPT);
}

void require_level(const Socket& socket, int level, int error) {
  if (level == SOL_NETLINK && socket.is_netlink) return;
  require(level == SOL_SOCKET || !socket.is_unix, EOPNOTSUPP);
  require(level == SOL_SOCKET || level == IPPROTO_IP || (level == IPPROTO_IPV6 && socket.is_ipv6) ||
              level == (socket.is_stream ? +IPPROTO_TCP : +IPPROTO_UDP),
          error);
}

std::size_t size_of_option(int level, int name) {
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) return sizeof(timeval);
  if (level == IPPROTO_TCP && name == TCP_INFO) return sizeof(tcp_info);
  return level == SOL_SOCKET && name == SO_LINGER ? sizeof(linger) : sizeof(int);
}

long sys_setsockopt(Call& call, int descriptor, int level, int name, Address from, int size) {
  Socket& socket = socket_of(call, descriptor);
  require_level(socket, level, ENOPROTOOPT);
  require_known(name);
  if ((level == IPPROTO_IP && name == IP_ADD_MEMBERSHIP) ||
      (level == IPPROTO_IPV6 && name == IPV6_JOIN_GROUP))
    call.lacks(kMulticast, ENODEV);
  require(level != IPPROTO_IPV6 || name != IPV6_V6ONLY || !socket.local.is_set(), EINVAL);
  std::string value(size_of_option(level, name), '\0');
  require(size >= (level == IPPROTO_IP ? 1 : std::ssize(value)), EINVAL);
  call.read(from, std::span(value).first(std::min<std::size_t>(size, value.size())));
  if (level == IPPROTO_TCP && name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT)
    require(call.get<int>(from) >= 1 && call.get<int>(from) <= SHRT_MAX, EINVAL);
  if (value.size() == sizeof(timeval))
    require(static_cast<std::uint64_t>(call.get<timeval>(from).tv_usec) < 1'000'000, EDOM);
  const MissingOption* const missing = missing_option(level, name);
  const bool is_default = missing != nullptr && value == as_string(missing->by_default);
  if (missing != nullptr && !is_default) refuse(call, *missing);
  socket.options[{level, name}] = std::move(value);
  call.kernel.network.options_changed(socket);
  return 0;
}

std::string value_of_option(const Call& call, Socket& socket, int level, int name) {
  if (level == SOL_SOCKET) {
    switch (name) {
      case SO_ERROR: return as_string(std::exchange(socket.error, 0));
      case SO_TYPE:
        return as_string<int>(socket.keeps_records ? SOCK_SEQPACKET
                              : socket.is_stream   ? SOCK_STREAM
                                                   : SOCK_DGRAM);
      case SO_DOMAIN:
        return as_string(socket.is_unix ? AF_UNIX : socket.is_ipv6 ? AF_INET6 : AF_INET);
      case SO_PROTOCOL:
        return as_string<int>(socket.is_unix ? 0 : socket.is_stream ? +IPPROTO_TCP : +IPPROTO_UDP);
      case SO_ACCEPTCONN: return as_string(socket.state == SocketState::listening ? 1 : 0);
      case SO_PEERCRED: return as_string(credentials_of(call, peer_pid(call, socket)));
      case SO_SNDBUF:
      case SO_RCVBUF: return as_string(static_cast<int>(socket.buffer_size(name)));
      default: break;
    }
  }
  if (const auto set = socket.options.find({level, name}); set != socket.options.end())
    return set->second;
  if (const MissingOption* const missing = missing_option(level, name))
    return as_string(missing->by_default);
  std::string value(size_of_option(level, name), '\0');
  if (level == IPPROTO_TCP && name == TCP_INFO) value[0] = static_cast<char>(tcp_state_of(socket));
  return level == IPPROTO_TCP && name != TCP_INFO ? as_string(socket.tcp_option(name)) : value;
}

long sys_getsockopt(Call& call, int descriptor, int level, int name, Address to, Address size_at) {
  Socket& socket = socket_of(call, descriptor);
  require_level(socket, level, EOPNOTSUPP);
  require_known(name);
  const MissingOption* const missing = missing_option(level, name);
  if (missing != nullptr && missing->is_probed) refuse(call, *missing);
  const int room = call.get<int>(size_at);
  return put_sized(call, to, size_at, value_of_option(call, socket, level, name).substr(0, room));
}

}  // namespace

CallRows option_calls() {
  return {
      partial(row<sys_setsockopt>(SYS_setsockopt),
              "options that only tune or mark are kept without an effect; a few others, such as "
              "UDP_SEGMENT and SO_ZEROCOPY, fail with ENOPROTOOPT"),
      row<sys_getsockopt>(SYS_getsockopt)};
}

}  // namespace quorate::sim::program
