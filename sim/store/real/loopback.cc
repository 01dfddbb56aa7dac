#include "sim/store/real/loopback.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>

#include "core/posix/listener.h"
#include "core/posix/posix_error.h"
#include "core/posix/signals_blocked.h"

namespace quorate::cli {

OwnPort::OwnPort() : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(place);
  auto* const at = reinterpret_cast<sockaddr*>(&place);
  const int yes = 1;
  // The option comes after the bind: with it, the kernel might choose a port that is another's.
  if (!fd_ || ::bind(fd_.get(), at, size) != 0 ||
      ::setsockopt(fd_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) != 0 ||
      ::getsockname(fd_.get(), at, &size) != 0)
    throw_errno("a free port on 127.0.0.1");
  address_ = "127.0.0.1:" + std::to_string(ntohs(place.sin_port));
}

Fd dial_loopback(const Address& address) {
  Fd fd(::socket(address.family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!fd) return {};
  set_tcp_options(fd.get());
  const SignalsBlocked blocked;  // Ctrl-C must not look like a node that is down
  if (::connect(fd.get(), address.get(), address.size) != 0) return {};
  if (!is_self_connected(fd.get())) return fd;
  errno = ECONNREFUSED;
  return {};
}

}  // namespace quorate::cli
