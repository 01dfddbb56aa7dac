// What a kind of node brings to a run: its servers, its clients' manners, and what the checks need
// to know of it. The runner holds one, and knows no more of the nodes than this.
#pragma once

#include <quorate/server.h>

#include <functional>

#include "sim/check/checker.h"
#include "sim/client/script.h"
#include "sim/fault/plan.h"

namespace quorate::sim {

struct NodeKind {
  UnderTest under_test;
  Manners manners;

  // Of nodes that are not quorate's own:
  ServerMaker make_server = {};
  RequestMaker make_request = {};
  ClientListener* listener = nullptr;
  // A run begins: world and checker are new, and no node is started yet.
  std::function<void(World&, const Plan&, Checker&)> begin = {};
};

inline const NodeKind& own_nodes(Profile profile) {
  static const NodeKind kinds[] = {{{kFixedLeader}, kPlainManners},
                                   {{kElectedLeader}, kSessionManners}};
  return kinds[static_cast<std::size_t>(profile)];
}

}  // namespace quorate::sim
