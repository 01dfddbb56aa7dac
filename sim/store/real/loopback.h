// Sockets on loopback: a port that stays reserved, and a blocking connect.
#pragma once

#include <string>

#include "core/base/fd.h"
#include "core/posix/address.h"

namespace quorate::cli {

// A port that is bound and never listened on. As long as this object lives the kernel gives the
// port to nobody else, neither to who binds port 0 nor to who dials; and a child may listen on it,
// again and again, because both ends say SO_REUSEADDR. Who dials it while no child listens is
// refused at once.
class OwnPort {
 public:
  // On 127.0.0.1. Throws PosixError.
  OwnPort();

  const std::string& address() const { return address_; }  // "127.0.0.1:port"

 private:
  std::string address_;
  Fd fd_;
};

// A blocking socket; or none, and errno says why. On loopback the kernel accepts or refuses at
// once; a listener with a full backlog is given up after kVanishedMs.
Fd dial_loopback(const Address& address);

}  // namespace quorate::cli
