// Finds out whether a member's own host name resolves to loopback while a peer's does not.
//
// Debian and Ubuntu map a machine's name to 127.0.1.1. A member then listens where no other machine
// can reach it. The names are looked up in the background, and a peer's may become known late.
#pragma once

#include <quorate/units.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/posix/peer_address.h"

namespace quorate {

class LoopbackWatch {
 public:
  // Watches nothing.
  LoopbackWatch() = default;
  // `addresses` has the `peers` of all members, and this member's is at the index `own`. Throws
  // PosixError if one is malformed.
  LoopbackWatch(const std::vector<std::string>& addresses, std::size_t own,
                const PeerAddress::LookUp& look_up = quorate::look_up);

  // When look() should be called next; Time::never() once the answer is known.
  Time due() const { return due_; }
  // Returns a sentence for the operator at most once, and otherwise an empty string.
  std::string look(Time now);

 private:
  std::optional<PeerAddress> own_;
  std::vector<PeerAddress> peers_;
  Time due_ = Time::never();
};

}  // namespace quorate
