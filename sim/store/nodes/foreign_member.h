// The fault foreign_folder: a node of the store that runs on the data folder of another cluster.
//
// The real driver runs on the node's sockets and clock, but on a disk of its own, so the node's own
// log stays as it is. Clients get no answer. After ForeignFolder::lasts, the process halts, and the
// next one has the right folder again.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/env/driver.h"
#include "sim/harness/world/sim_disk.h"

namespace quorate::sim {

struct ForeignFolder {
  Bytes log;
  Duration lasts;
};

// Returns the cluster identity that a node would know to be committed after a power loss, or none.
ClusterIdentity durable_identity(const SimDisk& disk, const NodeConfig& config);

// Returns the log of a cluster whose origin (cluster_number.h) differs from that of `ours`. The
// random number `noise` determines the log's length, its generations, and whether a snapshot has
// replaced its founding record.
Bytes foreign_log(ClusterIdentity ours, std::uint64_t noise);

class ForeignMember final : public Server {
 public:
  ForeignMember(const NodeConfig& config, const Rules& rules, ForeignFolder folder);

  // The driver's decisions in its last turn.
  const Facts& facts() const { return driver_.facts(); }

  void start(Env& env) override;
  void accepted_peer(Env& env, SocketId socket) override;
  void accepted_client(Env& env, SocketId /*socket*/) override { woken(env); }
  void dialed(Env& env, SocketId socket, bool established) override;
  void readable(Env& env, SocketId socket) override;
  void writable(Env& env, SocketId socket) override;
  void synced(Env& /*env*/, bool /*succeeded*/) override {}  // It never syncs the world's disk.
  void time_passed(Env& env) override;
  void woken(Env& env) override;
  Time next_deadline() const override { return std::min(ends_at_, driver_.next_deadline()); }
  bool halted() const override { return has_ended_; }

 private:
  // A disk without faults, whose syncs take no time.
  struct MemoryDisk final : Disk {
    ByteCount begin() const override { return {}; }
    Result<Bytes> read() override { return file; }
    Status append(ByteSpan bytes) override;
    Status cut(ByteCount size) override;
    void drop(ByteCount /*before*/) override {}
    void start_sync() override { is_syncing = true; }

    Bytes file;
    bool is_syncing = false;
  };

  template <class... Arguments>
  void take_turn(Env& env, void (Driver::*call)(Env&, Arguments...), Arguments... arguments);

  Driver driver_;
  MemoryDisk disk_;
  Duration lasts_;
  Time ends_at_;
  bool has_ended_ = false;
};

}  // namespace quorate::sim
