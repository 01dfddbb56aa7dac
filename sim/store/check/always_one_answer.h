// Matches the answers on a client's wire with its requests.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysOneAnswer : Guarantee {
  static constexpr About kAbout{
      "always_one_answer", "S6", kAnyLeader,
      "a request gets one answer, and a refusal means that nothing has happened (S5)"};

  void on(const event::StrayAnswer& stray) const { violate(stray.fault); }

  void on(const event::ClosedByNode& closed) const {
    if (!closed.line.node.is_none() && closed.line.answered < closed.line.reached)
      violate("{} closed a connection without answering its request {}", closed.line.node,
              closed.line.answered + 1);
  }

  void on(const event::Answered& answered) const {
    if (answered.outcome != Outcome::error || answered.exchange.lsn.is_none()) return;
    const char* sentence =
        "a client was told that its write was refused, but {} is in the leader's log";
    verdict().violate(kAbout.name, "S5", format(sentence, answered.exchange.lsn), now());
  }
};

}  // namespace quorate::sim
