// The interface through which a World creates servers, and injects faults specific to their kind.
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

  // Called before make(), for servers whose start depends on their disk.
  virtual void will_start(const World& /*world*/, NodeId /*node*/) {}
  // Creates the server for a new process of the node `settings.id`.
  virtual HeldServer make(const ServerSettings& settings) = 0;
  virtual Tap& tap() = 0;

  // Called when a sync of the node's disk has succeeded, before anybody learns of that.
  virtual void synced(const World& /*world*/, NodeId /*node*/) {}
  // Called when the node's process ends, for any reason.
  virtual void stops(NodeId /*node*/) {}
  // Applies a fault's effect. Servers that use only the world's disks, links and clocks ignore it.
  virtual void apply(const Effect& /*effect*/) {}

  // For a kind with kWatchedDisks: returns whether `bytes` are anywhere on the node's disk, and
  // whether they are durable. The dropped part of the file counts too, since a snapshot may cover
  // it, unless `bytes` is Triggers::newest().
  virtual Copy holds(const World& world, NodeId node, std::string_view bytes) const;

  // For a kind with kActions: delivers `action` to the node, which is up and not paused.
  virtual void act(NodeId /*node*/, Server& server, Env& env, const Action& action) {
    server.on_action(env, action);
  }
  // Returns the voters that the node reports, or an empty set. Requires that the node is up.
  virtual NodeSet voters(NodeId /*node*/) { return 0; }
  // For a kind with roles: whether the node has ever changed its disk.
  virtual bool has_written(NodeId /*node*/) const { return true; }
  // For a kind with kProcesses: whether the node is up, and runs more than one process.
  virtual bool has_several_processes(NodeId /*node*/) const { return false; }
  // The nodes with which the node has exchanged bytes.
  virtual NodeSet partners(NodeId /*node*/) const { return 0; }
};

}  // namespace quorate::sim
