#include "sim/store/nodes/foreign_member.h"

#include <utility>

#include "core/base/mix.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/founding.h"
#include "sim/store/nodes/log_damage.h"

namespace quorate::sim {

namespace {

Start after_clean_stop(const NodeConfig& config, ByteCount log_bytes) {
  return plan_start(config, {log_bytes, SyncMark{log_bytes}, config.cluster}, /*random=*/1);
}

}  // namespace

ClusterIdentity durable_identity(const SimDisk& disk, const NodeConfig& config) {
  Wal wal = recover_durable(disk, SyncMark::none());
  if (!ReplicatedLog::can_read(wal, config.max_sessions)) return {};
  const Founding founding = find_founding(
      ReplicatedLog(std::move(wal), StateMachine(sound_rules(), config.max_sessions)));
  return founding.is_committed ? founding.identity : ClusterIdentity();
}

Bytes foreign_log(ClusterIdentity ours, std::uint64_t noise) {
  // As in a short run, so that LSNs and generations often equal those of the node's own cluster.
  constexpr std::uint64_t kMostGenerations = 4;
  constexpr std::uint64_t kMostWrites = 20;
  const auto up_to = [&noise](std::uint64_t most) { return 1 + mix(++noise) % most; };
  ClusterIdentity theirs = ours;
  while (origin_of(theirs.value()) == origin_of(ours.value()))
    theirs = draw_identity(++noise, /*is_log_empty=*/true);

  ReplicatedLog log;
  for (std::uint64_t left = up_to(kMostGenerations); left > 0; --left) {
    log.enter(log.generation().next());
    append_first_entry(log, theirs);
    for (std::uint64_t writes = up_to(kMostWrites); writes > 0; --writes)
      log.append(ClientId(), 0, Op::set, "foreign", "value");
  }
  if (up_to(2) == 1) {
    while (log.applied() < log.last()) log.apply_next();
    log.take_snapshot(log.last(), log.last(), NodeConfig().ship_bytes);
  }
  const ByteSpan file = log.wal().bytes(ByteCount(), log.wal().end());
  return {file.begin(), file.end()};
}

ForeignMember::ForeignMember(const NodeConfig& config, const Rules& rules, ForeignFolder folder)
    : driver_(after_clean_stop(config, ByteCount(folder.log.size())), rules), lasts_(folder.lasts) {
  disk_.file = std::move(folder.log);
}

template <class... Arguments>
void ForeignMember::take_turn(Env& env, void (Driver::*call)(Env&, Arguments...),
                              Arguments... arguments) {
  Env own{env.clock, env.sockets, disk_};
  (driver_.*call)(own, arguments...);
  while (std::exchange(disk_.is_syncing, false)) driver_.synced(own, true);
  has_ended_ = env.clock.now() >= ends_at_;
}

void ForeignMember::start(Env& env) {
  ends_at_ = env.clock.now() + lasts_;
  take_turn(env, &Driver::start);
}

void ForeignMember::accepted_peer(Env& env, SocketId socket) {
  take_turn(env, &Driver::accepted_peer, socket);
}

void ForeignMember::dialed(Env& env, SocketId socket, bool established) {
  take_turn(env, &Driver::dialed, socket, established);
}

void ForeignMember::readable(Env& env, SocketId socket) {
  take_turn(env, &Driver::readable, socket);
}

void ForeignMember::writable(Env& env, SocketId socket) {
  take_turn(env, &Driver::writable, socket);
}

void ForeignMember::time_passed(Env& env) { take_turn(env, &Driver::time_passed); }

void ForeignMember::woken(Env& env) { take_turn(env, &Driver::woken); }

Status ForeignMember::MemoryDisk::append(ByteSpan bytes) {
  append_bytes(file, bytes);
  return Done{};
}

Status ForeignMember::MemoryDisk::cut(ByteCount size) {
  file.resize(size.value());
  return Done{};
}

}  // namespace quorate::sim
