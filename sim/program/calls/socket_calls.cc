// The calls that make, connect and set up sockets. sim/program/kernel/network.h has what happens
// between sockets.
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <climits>

#include "sim/program/calls/control_messages.h"
#include "sim/program/calls/disk_changes.h"
#include "sim/program/calls/sockets.h"
#include "sim/program/calls/table.h"

namespace quorate::sim::program {

namespace {

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

// ---- connections

Socket& open_socket(const Call& call, int family, int type, int protocol) {
  require((type & ~(kSocketFlags | 0xf)) == 0, EINVAL);
  type &= ~kSocketFlags;
  if (family == AF_NETLINK && (protocol == NETLINK_ROUTE || protocol == NETLINK_SOCK_DIAG)) {
    Socket& socket = call.kernel.network.open(call.machine.party, true, false);
    socket.is_netlink = true;
    return socket;
  }
  if (family != AF_INET && family != AF_INET6 && family != AF_UNIX)
    call.lacks("socket() of family " + std::to_string(family), EAFNOSUPPORT);
  if (type != SOCK_STREAM && type != SOCK_DGRAM && (type != SOCK_SEQPACKET || family != AF_UNIX))
    call.lacks("socket() of type " + std::to_string(type), ESOCKTNOSUPPORT);
  const int usual = family == AF_UNIX ? PF_UNIX : type == SOCK_STREAM ? +IPPROTO_TCP : +IPPROTO_UDP;
  require(protocol == 0 || protocol == usual, EPROTONOSUPPORT);
  Socket& socket =
      call.kernel.network.open(call.machine.party, family == AF_UNIX, type != SOCK_DGRAM);
  socket.pid = call.process.pid;
  socket.keeps_records = type == SOCK_SEQPACKET;
  if (family == AF_INET6) socket.use_ipv6();
  return socket;
}

long sys_socket(Call& call, int family, int type, int protocol) {
  if (family != AF_UNIX) call.machine.has_used_network = true;
  return call.install(SocketEnd{open_socket(call, family, type, protocol).number},
                      O_RDWR | (type & kSocketFlags));
}

long sys_socketpair(Call& call, int family, int type, int protocol, Address to) {
  require(family == AF_UNIX, EOPNOTSUPP);
  call.put(to, std::array{-1, -1});
  const auto one = static_cast<int>(sys_socket(call, family, type, protocol));
  const auto other = static_cast<int>(sys_socket(call, family, type, protocol));
  call.kernel.network.pair(socket_of(call, one), socket_of(call, other));
  return call.put(to, std::array{one, other});
}

long sys_bind(Call& call, int descriptor, Address at, unsigned size) {
  Socket& socket = socket_of(call, descriptor);
  require(!socket.is_ipv6 || size >= offsetof(sockaddr_in6, sin6_scope_id), EINVAL);
  Endpoint to = get_endpoint(call, socket, at, size);
  if (has_file(to)) {
    const Found found = find_path(call.disk, call.viewpoint(), to.path, false);
    require(!found.file, EADDRINUSE);
    require(!socket.local.is_set(), EINVAL);
    to.inode = create_on_disk(call, found, S_IFSOCK | 0777);
  }
  call.kernel.network.bind(socket, std::move(to));
  return 0;
}

long sys_listen(Call& call, int descriptor, int backlog) {
  Socket& socket = socket_of(call, descriptor);
  call.kernel.network.listen(socket, backlog);
  socket.pid = call.process.pid;
  return 0;
}

long sys_connect(Call& call, int descriptor, Address at, unsigned size) {
  Socket& socket = socket_of(call, descriptor);
  const OpenFile& file = call.file(descriptor);
  if (!socket.is_stream && call.get<sa_family_t>(at) == AF_UNSPEC) {
    socket.state = SocketState::fresh;
    return 0;
  }
  const bool begins = socket.state == SocketState::fresh || !socket.is_stream;
  require(begins || !(socket.has_told_connection || socket.state == SocketState::listening),
          EISCONN);
  socket.pid = call.process.pid;
  if (begins && !call.kernel.network.connect(socket, get_destination(call, socket, at, size)))
    return wait_on(call, file, socket, 0, SO_SNDTIMEO);
  // Even a connection within the machine is never complete at once.
  if (begins && socket.is_stream && !socket.is_unix && (file.flags & O_NONBLOCK) != 0)
    return -EINPROGRESS;
  if (socket.state == SocketState::connecting)
    return wait_on(call, file, socket, 0, SO_SNDTIMEO,
                   begins || call.thread.wait.has_begun ? -EINPROGRESS : -EALREADY);
  if (socket.state == SocketState::broken) {
    const int error = socket.error != 0 ? socket.error : ECONNABORTED;
    call.file(descriptor).as<SocketEnd>()->socket = call.kernel.network.renew(socket).number;
    return -error;
  }
  socket.has_told_connection = true;
  return 0;
}

long sys_accept4(Call& call, int descriptor, Address to, Address size_at, int flags) {
  require((flags & ~kSocketFlags) == 0, EINVAL);
  Socket& listener = socket_of(call, descriptor);
  const Socket* const accepted = call.kernel.network.accept(listener);
  if (accepted == nullptr) return wait_on(call, call.file(descriptor), listener, 0, SO_RCVTIMEO);
  const int installed = call.install(SocketEnd{accepted->number}, O_RDWR | flags);
  put_sized(call, to, size_at, bytes_of_endpoint(*accepted, accepted->remote));
  return installed;
}
long sys_accept(Call& call, int descriptor, Address to, Address size_at) {
  return sys_accept4(call, descriptor, to, size_at, 0);
}

long sys_shutdown(Call& call, int descriptor, int how) {
  Socket& socket = socket_of(call, descriptor);
  require(how >= SHUT_RD && how <= SHUT_RDWR, EINVAL);
  call.kernel.network.shut_down(socket, how != SHUT_WR, how != SHUT_RD);
  return 0;
}

long sys_getsockname(Call& call, int descriptor, Address to, Address size_at) {
  const Socket& socket = socket_of(call, descriptor);
  return put_sized(call, to, size_at, bytes_of_endpoint(socket, socket.local));
}

long sys_getpeername(Call& call, int descriptor, Address to, Address size_at) {
  const Socket& socket = socket_of(call, descriptor);
  require(socket.state == SocketState::open, ENOTCONN);
  return put_sized(call, to, size_at, bytes_of_endpoint(socket, socket.remote));
}

// ---- options. All are kept; those that change anything are read where they do.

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
  if ((level == IPPROTO_IP && name == IP_ADD_MEMBERSHIP) ||
      (level == IPPROTO_IPV6 && name == IPV6_JOIN_GROUP))
    call.lacks("multicast", ENODEV);
  require(level != IPPROTO_IPV6 || name != IPV6_V6ONLY || !socket.local.is_set(), EINVAL);
  std::string value(size_of_option(level, name), '\0');
  require(size >= (level == IPPROTO_IP ? 1 : std::ssize(value)), EINVAL);
  call.read(from, std::span(value).first(std::min<std::size_t>(size, value.size())));
  if (level == IPPROTO_TCP && name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT)
    require(call.get<int>(from) >= 1 && call.get<int>(from) <= SHRT_MAX, EINVAL);
  if (value.size() == sizeof(timeval))
    require(static_cast<std::uint64_t>(call.get<timeval>(from).tv_usec) < 1'000'000, EDOM);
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
  std::string value(size_of_option(level, name), '\0');
  if (level == IPPROTO_TCP && name == TCP_INFO) value[0] = static_cast<char>(tcp_state_of(socket));
  return level == IPPROTO_TCP && name != TCP_INFO ? as_string(socket.tcp_option(name)) : value;
}

long sys_getsockopt(Call& call, int descriptor, int level, int name, Address to, Address size_at) {
  Socket& socket = socket_of(call, descriptor);
  require_level(socket, level, EOPNOTSUPP);
  const int room = call.get<int>(size_at);
  return put_sized(call, to, size_at, value_of_option(call, socket, level, name).substr(0, room));
}

}  // namespace

CallRows socket_calls() {
  return {row<sys_socket>(SYS_socket),
          row<sys_socketpair>(SYS_socketpair),
          row<sys_bind>(SYS_bind),
          row<sys_listen>(SYS_listen),
          row<sys_connect>(SYS_connect),
          row<sys_accept>(SYS_accept),
          row<sys_accept4>(SYS_accept4),
          row<sys_shutdown>(SYS_shutdown),
          row<sys_getsockname>(SYS_getsockname),
          row<sys_getpeername>(SYS_getpeername),
          partial(row<sys_setsockopt>(SYS_setsockopt),
                  "only options for addresses, buffers, timeouts, keepalives, lingering and "
                  "urgent data act"),
          row<sys_getsockopt>(SYS_getsockopt)};
}

}  // namespace quorate::sim::program
