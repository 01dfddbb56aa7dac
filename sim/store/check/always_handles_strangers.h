// Checks how a node responds to unusual input from the Stranger (nodes/stranger.h). A connection is
// checked only if the node ran the whole time that the connection was open.
//
// S21: A node answers `PING`, `INFO` and unknown commands at once and in order. It closes a
// connection after a malformed request, and that of a peer that is no member.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysHandlesStrangers : Diagnostic {
  static constexpr About kAbout{
      "always_handles_strangers", "S21", kAnyLeader,
      "a node answers small talk and bad requests, and hangs up on a peer that is no member"};

  void on(const event::Visited& visited) const {
    const auto& [visit, node, began_at, heard, was_closed] = visited.report;
    if (health().running_since(node) >= began_at) return;
    if (!was_closed)
      violate("{} has not hung up on a stranger that sent {}", node, visit.about);
    else if (!visit.is_answered_by(as_text(heard.bytes())))
      violate(R"({} answered "{}" to a stranger that sent {}, instead of "{}")", node,
              shown(as_text(heard.bytes())), visit.about, shown(visit.answer));
  }
};

}  // namespace quorate::sim
