// The calls on sockets. What happens between sockets is in sim/program/kernel/network.h.
//
// There is no IPv6, as on a Linux that was started without it.
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <climits>
#include <cstring>

#include "reports/words.h"
#include "sim/program/calls/disk_changes.h"
#include "sim/program/calls/interfaces.h"
#include "sim/program/calls/table.h"
#include "sim/program/calls/transfer.h"
#include "sim/program/kernel/fresh_disk.h"

namespace quorate::sim::program {

namespace {

using SocketState = Socket::State;

constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
constexpr std::size_t kPathAt = offsetof(sockaddr_un, sun_path);

Socket& socket_of(const Call& call, int descriptor) {
  return call.kernel.network[call.file_as<SocketEnd>(descriptor, ENOTSOCK).socket];
}

// `timeout` is SO_RCVTIMEO or SO_SNDTIMEO.
long wait_on(const Call& call, const OpenFile& file, const Socket& socket, int flags, int timeout,
             long would_wait = -EAGAIN) {
  if ((file.flags & O_NONBLOCK) != 0 || (flags & MSG_DONTWAIT) != 0) return would_wait;
  timeval limit{};
  if (const auto set = socket.options.find({SOL_SOCKET, timeout}); set != socket.options.end())
    std::memcpy(&limit, set->second.data(), sizeof limit);
  if (limit.tv_sec <= 0 && limit.tv_usec == 0) return call.wait(Until::news);
  const Duration duration = call.duration_of({limit.tv_sec, 1000 * limit.tv_usec});
  return call.wait(Until::news_or_signal, call.after(duration), would_wait);
}

// ---- addresses

// Of a path, it leaves the inode to the caller.
Endpoint get_endpoint(const Call& call, const Socket& socket, Address at, unsigned size) {
  require(size >= sizeof(sa_family_t) && size <= sizeof(sockaddr_storage), EINVAL);
  if (socket.is_netlink) return {};
  std::string bytes(size, '\0');
  call.read(at, bytes);
  if (socket.is_unix) {
    require(call.get<sa_family_t>(at) == AF_UNIX && size <= sizeof(sockaddr_un), EINVAL);
    if (size == kPathAt)  // bind() chooses an abstract name, of five digits
      return {.path = '\0' + reports::hex16(socket.number).substr(11)};
    bytes.erase(0, kPathAt);
    return {.path = bytes.front() == '\0' ? bytes : bytes.substr(0, bytes.find('\0'))};
  }
  require(size >= sizeof(sockaddr_in), EINVAL);
  const auto address = call.get<sockaddr_in>(at);
  require(address.sin_family == AF_INET, EAFNOSUPPORT);
  return {Ip{ntohl(address.sin_addr.s_addr)}, ntohs(address.sin_port)};
}

bool has_file(const Endpoint& endpoint) {
  return !endpoint.path.empty() && endpoint.path[0] != '\0';
}

Endpoint get_destination(const Call& call, const Socket& socket, Address at, unsigned size) {
  Endpoint to = get_endpoint(call, socket, at, size);
  if (!socket.is_unix && to.ip == Ip::any) to.ip = Ip::localhost;
  if (!has_file(to)) return to;
  const FileRef file = find_path(call.disk, call.viewpoint(), to.path, true).file;
  require(static_cast<bool>(file), ENOENT);
  require(S_ISSOCK(mode_of(call.disk, file)), ECONNREFUSED);
  to.inode = file.inode;
  return to;
}

// Gives as much as the int at `size_at` allows, and sets that to the whole size.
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
  return as_string(sockaddr_in{
      AF_INET, htons(endpoint.port), {htonl(static_cast<std::uint32_t>(endpoint.ip))}, {}});
}

// ---- connections

Socket& open_socket(const Call& call, int family, int type, int protocol) {
  require((type & ~(kSocketFlags | 0xf)) == 0, EINVAL);
  type &= ~kSocketFlags;
  require(family != AF_INET6, EAFNOSUPPORT);
  if (family == AF_NETLINK && protocol == NETLINK_ROUTE) {
    Socket& socket = call.kernel.network.open(call.machine.party, true, false);
    socket.is_netlink = true;
    return socket;
  }
  if (family != AF_INET && family != AF_UNIX)
    call.lacks("socket() of family " + std::to_string(family), EAFNOSUPPORT);
  if (type != SOCK_STREAM && type != SOCK_DGRAM)
    call.lacks("socket() of type " + std::to_string(type), ESOCKTNOSUPPORT);
  const int usual = family == AF_UNIX ? PF_UNIX : type == SOCK_STREAM ? +IPPROTO_TCP : +IPPROTO_UDP;
  require(protocol == 0 || protocol == usual, EPROTONOSUPPORT);
  return call.kernel.network.open(call.machine.party, family == AF_UNIX, type == SOCK_STREAM);
}

long sys_socket(Call& call, int family, int type, int protocol) {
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
  call.kernel.network.listen(socket_of(call, descriptor), backlog);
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
  require(level == SOL_SOCKET || level == IPPROTO_IP ||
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
  if (level == IPPROTO_IP && name == IP_ADD_MEMBERSHIP) call.lacks("multicast", ENODEV);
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
      case SO_TYPE: return as_string<int>(socket.is_stream ? SOCK_STREAM : SOCK_DGRAM);
      case SO_DOMAIN: return as_string(socket.is_unix ? AF_UNIX : AF_INET);
      case SO_PROTOCOL:
        return as_string<int>(socket.is_unix ? 0 : socket.is_stream ? +IPPROTO_TCP : +IPPROTO_UDP);
      case SO_ACCEPTCONN: return as_string(socket.state == SocketState::listening ? 1 : 0);
      case SO_PEERCRED: return as_string(ucred{call.process.pid, kUser, kUser});
      case SO_SNDBUF:
      case SO_RCVBUF: return as_string(static_cast<int>(socket.buffer_size(name)));
      default: break;
    }
  }
  if (const auto set = socket.options.find({level, name}); set != socket.options.end())
    return set->second;
  std::string value(size_of_option(level, name), '\0');
  if (level == IPPROTO_TCP && name == TCP_INFO)
    value[0] = socket.state == SocketState::listening ? TCP_LISTEN
               : socket.state != SocketState::open    ? TCP_CLOSE
               : socket.is_read_shut                  ? TCP_CLOSE_WAIT
                                                      : TCP_ESTABLISHED;
  return level == IPPROTO_TCP && name != TCP_INFO ? as_string(socket.tcp_option(name)) : value;
}

long sys_getsockopt(Call& call, int descriptor, int level, int name, Address to, Address size_at) {
  Socket& socket = socket_of(call, descriptor);
  require_level(socket, level, EOPNOTSUPP);
  const int room = call.get<int>(size_at);
  return put_sized(call, to, size_at, value_of_option(call, socket, level, name).substr(0, room));
}

// ---- sending and receiving

long receive_stream(Call& call, const OpenFile& file, Socket& socket, const Buffers& to,
                    int flags) {
  require(socket.state != SocketState::fresh && socket.state != SocketState::listening,
          socket.is_unix ? EINVAL : ENOTCONN);
  const bool peeks = (flags & MSG_PEEK) != 0;
  std::uint64_t& done = call.thread.wait.progress;
  if (peeks) done = 0;
  const std::size_t count = std::min(to.size() - done, socket.in.size());
  to.scatter(done, as_text(socket.in.bytes().first(count)));
  if (count > 0 && !peeks) call.kernel.network.consume(socket, count);
  done += count;
  if (done == to.size() || (done > 0 && ((flags & MSG_WAITALL) == 0 || socket.is_read_shut)))
    return static_cast<long>(done);
  // EPIPE stands for a reset after the end of the stream, and that end is what a reader gets.
  if (socket.error != 0 && socket.error != EPIPE) return -std::exchange(socket.error, 0);
  if (socket.is_read_shut) return 0;
  const long waits = wait_on(call, file, socket, flags, SO_RCVTIMEO);
  return waits == kWaits || done == 0 ? waits : static_cast<long>(done);
}

long send_stream(Call& call, const OpenFile& file, Socket& socket, const Buffers& from, int flags) {
  std::uint64_t& done = call.thread.wait.progress;
  const bool is_open = socket.state == SocketState::open && !socket.is_write_shut;
  if (!is_open && socket.state != SocketState::connecting) {
    if (done > 0) return static_cast<long>(done);
    require(!socket.is_unix || socket.state == SocketState::open, ENOTCONN);
    const int error = socket.is_unix ? 0 : std::exchange(socket.error, 0);
    if (error != 0 && error != EPIPE) return -error;
    return (flags & MSG_NOSIGNAL) != 0 ? -EPIPE : broken_pipe(call);
  }
  const std::size_t count = std::min(from.size() - done, call.kernel.network.room(socket));
  if (is_open && count > 0) {
    call.kernel.network.send(socket, from.gather(done, count));
    done += count;
  }
  const long waits = done == from.size() ? 0 : wait_on(call, file, socket, flags, SO_SNDTIMEO);
  return waits == kWaits || done == 0 ? waits : static_cast<long>(done);
}

long sys_recvfrom(Call& call, int descriptor, Address to, std::size_t size, int flags,
                  Address sender, Address sender_size) {
  const Socket& socket = socket_of(call, descriptor);
  Endpoint from;
  const long count = receive(call, call.file(descriptor), {call, to, size}, flags, &from);
  if (count >= 0)
    put_sized(call, sender, sender_size, from.is_set() ? bytes_of_endpoint(socket, from) : "");
  return count;
}

long sys_recvmsg(Call& call, int descriptor, Address at, int flags) {
  const Socket& socket = socket_of(call, descriptor);
  const auto message = call.get<msghdr>(at);
  const Buffers to = Buffers::of_vector(call, reinterpret_cast<Address>(message.msg_iov),
                                        static_cast<long>(message.msg_iovlen));
  Endpoint from;
  std::size_t whole_size = 0;
  const long count = receive(call, call.file(descriptor), to, flags, &from, &whole_size);
  if (count < 0) return count;
  put_sized(call, reinterpret_cast<Address>(message.msg_name), at + offsetof(msghdr, msg_namelen),
            from.is_set() ? bytes_of_endpoint(socket, from) : "");
  call.put(at + offsetof(msghdr, msg_controllen), std::size_t{0});
  call.put(at + offsetof(msghdr, msg_flags), whole_size > to.size() ? int{MSG_TRUNC} : 0);
  return count;
}

long send_to(Call& call, int descriptor, const Buffers& from, int flags, Address to,
             unsigned size) {
  const Socket& socket = socket_of(call, descriptor);
  const bool names = to != 0 && !socket.is_stream;
  return send(call, call.file(descriptor), from, flags,
              names ? get_destination(call, socket, to, size) : Endpoint());
}

long sys_sendto(Call& call, int descriptor, Address from, std::size_t size, int flags, Address to,
                unsigned to_size) {
  return send_to(call, descriptor, {call, from, size}, flags, to, to_size);
}

long sys_sendmsg(Call& call, int descriptor, Address at, int flags) {
  const auto message = call.get<msghdr>(at);
  if (message.msg_controllen > 0 && socket_of(call, descriptor).is_unix)
    call.lacks("sendmsg() with descriptors or credentials", EINVAL);
  const Buffers from = Buffers::of_vector(call, reinterpret_cast<Address>(message.msg_iov),
                                          static_cast<long>(message.msg_iovlen));
  return send_to(call, descriptor, from, flags, reinterpret_cast<Address>(message.msg_name),
                 message.msg_namelen);
}

// Only the first message may wait.
template <long (*kOne)(Call&, int, Address, int)>
long each_message(Call& call, int descriptor, Address at, unsigned count, int flags) {
  unsigned done = 0;
  for (; done < std::min<unsigned>(count, IOV_MAX); ++done, at += sizeof(mmsghdr)) {
    const long size = kOne(call, descriptor, at, flags | (done > 0 ? MSG_DONTWAIT : 0));
    if (size < 0) return done > 0 ? done : size;
    call.put(at + offsetof(mmsghdr, msg_len), static_cast<unsigned>(size));
    call.thread.wait.progress = 0;
  }
  return done;
}

}  // namespace

long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Endpoint* from,
             std::size_t* whole_size) {
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  require((flags & MSG_OOB) == 0, EINVAL);
  Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
  if (socket.is_stream) return receive_stream(call, file, socket, to, flags);
  if (socket.error != 0) return -std::exchange(socket.error, 0);
  if (socket.datagrams.empty())
    return socket.is_read_shut ? 0 : wait_on(call, file, socket, flags, SO_RCVTIMEO);
  const Datagram& datagram = socket.datagrams.front();
  const std::size_t size = datagram.bytes.size();
  to.scatter(0, std::string_view(datagram.bytes).substr(0, to.size()));
  if (from != nullptr) *from = datagram.from;
  if (whole_size != nullptr) *whole_size = size;
  if ((flags & MSG_PEEK) == 0) call.kernel.network.consume(socket, size);
  return static_cast<long>((flags & MSG_TRUNC) != 0 ? size : std::min(size, to.size()));
}

long send(Call& call, OpenFile& file, const Buffers& from, int flags, const Endpoint& to) {
  if ((flags & MSG_OOB) != 0) call.lacks("send(MSG_OOB)", EOPNOTSUPP);
  Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
  if (socket.is_stream) return send_stream(call, file, socket, from, flags);
  if (socket.is_netlink) {
    socket.datagrams.push_back(
        {{.path = "kernel"}, answer_to_netlink(call, from.gather(0, from.size()))});
    ++socket.news;
    return static_cast<long>(from.size());
  }
  require(to.is_set() || socket.state == SocketState::open,
          socket.is_unix ? ENOTCONN : EDESTADDRREQ);
  if (socket.error != 0) return -std::exchange(socket.error, 0);
  require(!socket.is_write_shut, EPIPE);
  if (call.kernel.network.send_datagram(socket, to.is_set() ? to : socket.remote,
                                        from.gather(0, from.size())))
    return static_cast<long>(from.size());
  return wait_on(call, file, socket, flags, SO_SNDTIMEO);
}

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
          row<sys_setsockopt>(SYS_setsockopt),
          row<sys_getsockopt>(SYS_getsockopt),
          row<sys_recvfrom>(SYS_recvfrom),
          row<sys_recvmsg>(SYS_recvmsg),
          row<each_message<sys_recvmsg>>(SYS_recvmmsg),
          row<sys_sendto>(SYS_sendto),
          row<sys_sendmsg>(SYS_sendmsg),
          row<each_message<sys_sendmsg>>(SYS_sendmmsg)};
}

}  // namespace quorate::sim::program
