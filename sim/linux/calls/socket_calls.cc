// The calls that make and connect sockets. sim/linux/kernel/network.h has what happens
// between sockets.
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/sockets.h"
#include "sim/linux/calls/table.h"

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
  if (family != AF_UNIX) call.machine.has_used_network = call.machine.has_new_socket = true;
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
  Endpoint to = get_endpoint(call, socket, at, size, AddressUse::bind);
  if (has_file(to)) {
    const Found found = find_path(call.disk, call.viewpoint(), to.path, false);
    require(!found.file, EADDRINUSE);
    require(!socket.local.is_set(), EINVAL);
    to.inode = create_on_disk(call, found, S_IFSOCK | 0777);
  }
  const std::uint16_t port = to.port;
  call.kernel.network.bind(socket, std::move(to));
  if (port != 0 && port < IPPORT_RESERVED) call.kernel.observer().bound_low_port(port);
  return 0;
}

void note_serving(Call& call, Serving serving) {
  if (call.process.command.is_of_node())
    call.machine.serving = std::max(call.machine.serving, serving);
}

long sys_listen(Call& call, int descriptor, int backlog) {
  Socket& socket = socket_of(call, descriptor);
  call.kernel.network.listen(socket, backlog);
  call.process.has_listened = true;
  note_serving(call, Serving::listens);
  socket.pid = call.process.pid;
  return 0;
}

// A TCP connection is reset.
void disconnect(Call& call, int descriptor, Socket& socket) {
  if (!socket.is_stream) socket.state = SocketState::fresh;
  if (socket.state == SocketState::fresh) return;
  const auto options = socket.options;
  socket.options[{SOL_SOCKET, SO_LINGER}] = as_string(linger{1, 0});
  Socket& renewed = call.kernel.network.renew(socket);
  renewed.options = options;
  call.file(descriptor).as<SocketEnd>()->socket = renewed.number;
}

long sys_connect(Call& call, int descriptor, Address at, unsigned size) {
  Socket& socket = socket_of(call, descriptor);
  const OpenFile& file = call.file(descriptor);
  if (get_family(call, at, size) == AF_UNSPEC && !(socket.is_unix && socket.is_stream)) {
    disconnect(call, descriptor, socket);
    return 0;
  }
  const bool begins = socket.state == SocketState::fresh || !socket.is_stream;
  require(begins || !(socket.has_told_connection || socket.state == SocketState::listening),
          EISCONN);
  socket.pid = call.process.pid;
  if (begins && !call.kernel.network.connect(
                    socket, get_destination(call, socket, at, size, AddressUse::connect)))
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
  note_serving(call, Serving::accepts);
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

}  // namespace

CallRows socket_calls() {
  return {with_gaps(row<sys_socket>(SYS_socket),
                    "only TCP, UDP, Unix sockets, NETLINK_ROUTE and NETLINK_SOCK_DIAG"),
          row<sys_socketpair>(SYS_socketpair),
          row<sys_bind>(SYS_bind),
          row<sys_listen>(SYS_listen),
          row<sys_connect>(SYS_connect),
          row<sys_accept>(SYS_accept),
          row<sys_accept4>(SYS_accept4),
          row<sys_shutdown>(SYS_shutdown),
          row<sys_getsockname>(SYS_getsockname),
          row<sys_getpeername>(SYS_getpeername)};
}

}  // namespace quorate::sim::program
