// Watches the messages of a node that runs on another cluster's folder (the fault foreign_folder).
//
// S31: A node whose log is from another cluster exchanges nothing but hellos with the members.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysRefusesForeignLog : Guarantee {
  static constexpr About kAbout{"always_refuses_foreign_log", "S31", kElectedLeader,
                                "a node with another cluster's log gets no further than a hello"};

  void on(const event::ForeignerSaid& said) const {
    if (said.kind != TappedKind::hello)
      violate("{} has accepted {} as its peer, although their logs are from different clusters",
              said.node, said.peer);
  }
};

}  // namespace quorate::sim
