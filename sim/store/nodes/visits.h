// What the Stranger (stranger.h) sends to a node, and what it must get back (clause S21).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/protocol/config.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim {

// The script for one connection. No visit changes a key or waits for a quorum.
struct Visit {
  const char* about = "";  // completes "a stranger that sent ..."
  Port port = Port::clients;
  std::string says = {};
  std::string answer = {};      // all that the node must send; '~' matches one or more bytes
  bool is_turned_away = false;  // the node hangs up; otherwise the stranger shuts its side first
  bool reads_late = false;      // the stranger reads only when the node has stopped sending

  bool is_answered_by(std::string_view heard) const;
};

// Returns one of the visits that apply to `node`, chosen by the random number `drawn`.
Visit visit_to(const NodeConfig& node, std::uint64_t drawn);

}  // namespace quorate::sim
