// The driver's part for the disk: it recovers the log at the start, appends what each turn has
// added, and syncs it, one sync at a time.
#pragma once

#include <optional>
#include <utility>

#include "core/env/driver_state.h"

namespace quorate {

class DiskIo {
 public:
  explicit DiskIo(const SyncMark& mark) : mark_(mark) {}

  // Reads the log, truncates it at its break, and begins a sync if it needs one. Returns false if
  // the node must not start.
  bool recover(DriverState& state, Env& env, const NodeConfig& config, LogMirror file);
  // Makes the node from the recovered log. Requires that no sync is under way.
  void make_node(DriverState& state, Env& env, const NodeConfig& config);

  // Appends what the log has gained, and drops what it no longer needs. If the disk refuses the
  // append, the node takes those bytes back, or sets `effects.halt`.
  void write(DriverState& state, Env& env);
  [[gnu::cold, gnu::noinline]] static void check_room(DriverState& state, Env& env);

  // Begins a sync if the log or the mark needs one.
  void end_turn(const DriverState& state, Env& env);
  void sync_ended(const DriverState& state, bool succeeded);
  bool is_syncing() const { return syncing_; }
  ByteCount durable() const { return durable_; }
  SyncMark current_mark(const DriverState& state) const;
  const SyncMark& sync_mark() const { return mark_; }

 private:
  [[gnu::cold, gnu::noinline]] void append_refused(DriverState& state, ErrorKind why) const;
  void start_sync(const DriverState& state, Env& env);

  std::optional<std::pair<Wal, WalRecovery>> found_;  // read, not durable yet
  ByteCount written_;                                 // up to here the file has what the log has
  ByteCount durable_;                                 // up to here it is durable
  ByteCount sync_covers_;  // what the sync under way will have made durable
  bool syncing_ = false;
  SyncMark mark_;
  std::size_t facts_on_disk_ = 0;  // noted before the last append: the disk has what they speak of
};

}  // namespace quorate
