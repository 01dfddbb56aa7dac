// A blocking connect, for loopback: there the kernel accepts or refuses at once.
#pragma once

#include <cerrno>

#include "core/posix/listener.h"
#include "core/posix/signals_blocked.h"

namespace quorate::cli {

// A blocking socket; or none, and errno says why. A listener with a full backlog is given up after
// kVanishedMs.
inline Fd dial_loopback(const Address& address) {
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
