// What a fault or a drill does to a machine at one moment.
//
// The World applies faults to its own links and disks. Nodes that have machines of their own get an
// Effect through Servers::apply(). A condition that lasts, such as a partition or a slow disk, is
// instead part of the World's state, which such machines read for each message and each call.
//
// A `noise` is a random number, from which the receiver draws the details. References are valid
// only while the effect is being applied.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <variant>

#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim {

struct PlannedFault;  // sim/harness/fault/fault.h

namespace effects {

// ---- power and disks

struct PowerOff {
  NodeId node;
  std::int64_t survives_percent = 0;  // the chance that unsynced data survives
  bool is_torn = false;
  std::uint64_t noise = 0;
};

struct PowerOn {
  NodeId node;
};

// Resets the disk to its state after the set-up. Requires that the node has no processes.
struct WipeDisk {
  NodeId node;
};

// Damages a file, often where one of `values` is stored. Requires that the node has no processes.
struct DamageFile {
  NodeId node;
  Damage how = Damage::bit;
  std::span<const std::string> values;
  std::uint64_t noise = 0;
};

// Precedes a kill. If the node is in the middle of a write, undoes the later pages of that write.
struct TearWrite {
  NodeId node;
  std::uint64_t noise = 0;
};

// ---- the network

// Breaks the connections between two nodes.
struct Disconnect {
  NodeId node, peer;
};

// From now on no byte passes between this node and any other machine.
struct Isolate {
  NodeId node;
};

// Follows a Pause: the node's last messages are held back and repeated.
struct Freeze {
  NodeId node;
  Duration lasts;
};

// Pauses, cuts off or kills a client, at one of its next messages.
struct DisturbClient {
  Party client = 0;
  FaultKind how = FaultKind::client_pause;
  Duration lasts;
};

// ---- processes and clocks

// A pause begins. It lasts until World::paused_until().
struct Pause {
  NodeId node;
};

struct StepClock {
  NodeId node;
  Duration by;
};

// Sends SIGTERM to all processes of the node's own commands, as systemd does. A container's stop
// signal goes only to the first process of each command.
struct Terminate {
  NodeId node;
  bool upgrades = false;  // the node's later starts run the commands of `upgrade`
};

// Sends SIGKILL to one process of the node's own commands.
struct KillProcess {
  NodeId node;
  bool is_at_site = false;  // the victim is the process that has just reached a watched site
  bool tears_write = false;
  Duration replace_within;
  std::uint64_t noise = 0;
};

// ---- future calls of the node, which `fault` selects

// The fault `stall` or `preemption`.
struct HoldThreads {
  const PlannedFault& fault;
};

struct FailCall {
  const PlannedFault& fault;
};

// Asks the backend to report moment_of_site() to the World once the node has made the call.
struct WatchSite {
  const PlannedFault& fault;
};

}  // namespace effects

using Effect =
    std::variant<effects::PowerOff, effects::PowerOn, effects::WipeDisk, effects::DamageFile,
                 effects::TearWrite, effects::Disconnect, effects::Isolate, effects::Freeze,
                 effects::DisturbClient, effects::Pause, effects::StepClock, effects::Terminate,
                 effects::KillProcess, effects::HoldThreads, effects::FailCall, effects::WatchSite>;

}  // namespace quorate::sim
