// The servers of a world: how they are made, and the faults that only their kind can carry out.
#pragma once

#include <quorate/server.h>

#include <string_view>

#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/effect.h"
#include "sim/harness/world/held_server.h"
#include "sim/harness/world/tap.h"

namespace quorate::sim {

class Servers {
 public:
  enum class Copy : std::uint8_t { none, unsynced, durable };

  virtual ~Servers() = default;

  // A process of that node begins.
  virtual HeldServer make(const ServerSettings& settings) = 0;
  virtual Tap& tap() = 0;

  // The node's process ends, for any reason.
  virtual void stops(NodeId /*node*/) {}
  // Servers that use only the world's disks, links and clocks have nothing to do.
  virtual void apply(const Effect& /*effect*/) {}

  // For a kind with kWatchedDisks: whether these bytes are anywhere on the node's disk. What it
  // has dropped counts, too, since a snapshot may stand for it; but not for Triggers::newest().
  virtual Copy holds(const World& world, NodeId node, std::string_view bytes) const;

  // For a kind with kActions. The node is up and not paused, and this is a turn of it.
  virtual void act(NodeId /*node*/, Server& server, Env& env, const Action& action) {
    server.on_action(env, action);
  }
  // The voters that a node reports, which is up; empty: it doesn't say.
  virtual NodeSet voters(NodeId /*node*/) { return 0; }
  // For a kind with roles: whether the node has ever changed its disk.
  virtual bool has_written(NodeId /*node*/) const { return true; }
  // For a kind with kProcesses: whether the node is up, and runs more than one process.
  virtual bool has_several_processes(NodeId /*node*/) const { return false; }
  // The nodes with which the node has exchanged bytes.
  virtual NodeSet partners(NodeId /*node*/) const { return 0; }
};

}  // namespace quorate::sim
