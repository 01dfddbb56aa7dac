// Sockets on loopback: a port that stays reserved, and a blocking connect.
#pragma once

#include <string>

#include "core/base/fd.h"
#include "core/posix/address.h"

namespace quorate::cli {

// A port that is bound and never listened on. While this object lives, the kernel does not choose
// the port for a bind() to port 0 or for a connect(). A child may listen on it repeatedly, because
// both sockets set SO_REUSEADDR. While no child listens, connections are refused at once.
class OwnPort {
 public:
  // Reserves a port on 127.0.0.1. Throws PosixError.
  OwnPort();

  const std::string& address() const { return address_; }  // "127.0.0.1:port"

 private:
  std::string address_;
  Fd fd_;
};

// Returns a connected, blocking socket. On failure, returns none and sets errno. On loopback the
// kernel accepts or refuses at once; if the backlog is full, the attempt ends after kVanishedMs.
Fd dial_loopback(const Address& address);

}  // namespace quorate::cli
