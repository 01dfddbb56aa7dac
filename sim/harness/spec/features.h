// What a cluster offers to a scenario. A key, a fault or a check names the features that it needs,
// and each kind of node says which it has.
#pragma once

namespace quorate::sim {

using Features = unsigned;

// A scenario has exactly one of these two.
inline constexpr Features kFixedLeader = 1;
inline constexpr Features kElectedLeader = 2;
inline constexpr Features kAnyLeader = 0;

// The harness can read the nodes' records and frames, so faults can aim at an LSN.
inline constexpr Features kRecords = 4;
// The nodes accept everything that clients can do: updates, odd lengths, half-closed connections.
inline constexpr Features kFullClients = 8;
// The nodes handle their sockets themselves, with errors and batches of events.
inline constexpr Features kRawSockets = 16;
// The harness delivers each message individually, so it can hold some back.
inline constexpr Features kLooseMessages = 32;
// The names of all coverage probes are known before a run.
inline constexpr Features kListedProbes = 64;
// Marks the keys that one kind of node adds to the common ones.
inline constexpr Features kOwnKeys = 128;
// What a node has stored can be damaged, and its reads and writes can fail.
inline constexpr Features kDamage = 256;
// The clients use the world's pipes, so they can pipeline, hang up, and send listed `operations`.
inline constexpr Features kCommonClients = 512;
// The harness makes each call of the user's code, and so controls its clocks and its sometimes().
inline constexpr Features kCalledCode = 1024;
// The nodes read a wall clock, which follows SimClock::wall_step().
inline constexpr Features kWallClock = 2048;
// Servers::act() gives actions to the nodes.
inline constexpr Features kActions = 4096;
// Faults can be timed by watching the disks, without parsing the records: see Servers::holds().
inline constexpr Features kWatchedDisks = 8192;
// A node has files with names, so the harness sees it rename, remove and shorten them.
inline constexpr Features kNamedFiles = 1U << 16;
// Nodes and clients are processes on machines of their own, with threads and signals.
inline constexpr Features kProcesses = 1U << 17;
// The nodes run a user's code, either linked in or as separate programs.
inline constexpr Features kUsersCode = 1U << 18;
// Messages, or at least those of UDP, can be lost, reordered and repeated one by one.
inline constexpr Features kDatagrams = 1U << 19;
// A disk can also lose a whole block, the tail of a file, or all of its contents.
inline constexpr Features kCoarseDamage = 1U << 20;
// A node can be asked to end in good order, with SIGTERM.
inline constexpr Features kCleanStop = 1U << 24;

constexpr bool has_all(Features offered, Features needed) { return (needed & ~offered) == 0; }

}  // namespace quorate::sim
