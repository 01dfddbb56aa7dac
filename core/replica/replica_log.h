// A replica's log in its file: records one after the other, and now and then all of them anew.
//
// What is appended is durable when a sync that began afterwards has succeeded. One sync is under
// way at a time. A crash leaves a beginning of the file, whose end may be torn: what is no whole
// record there is cut off at the next start.
#pragma once

#include <quorate/env.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/replica/replica_frame.h"

namespace quorate {

class ReplicaLog {
 public:
  using Records = std::vector<std::optional<std::string>>;

  // Reads what an earlier life has left. False: the disk has failed. Damage in what was durable
  // becomes a gap, and stays in the file: to truncate there would take back votes and acks.
  bool open(Disk& disk, Records& records);
  // Where the first gap of open() begins.
  std::optional<std::uint64_t> damaged_at() const { return damaged_at_; }

  // These two return false when the disk has refused. Nothing of the log is changed then.
  bool append(Disk& disk, std::string_view record);
  bool replace(Disk& disk, std::span<const std::string_view> records);

  // Begins a sync if anything is not durable and none is under way.
  void sync(Disk& disk);
  // One has ended well. Returns whether more is durable than before.
  bool synced(Disk& disk);
  // One has failed: gives up all that is not durable. False: the log can't be used any more.
  bool sync_failed();

  // In bytes, over all its life.
  std::uint64_t written() const { return written_; }
  std::uint64_t durable() const { return durable_; }
  // Appends of this life that are durable, and all of them.
  std::uint64_t durable_appends() const { return durable_appends_; }
  std::uint64_t appends() const { return appends_; }

 private:
  bool drop_tail(Disk& disk);
  bool write(Disk& disk, ReplicaFrameKind kind, ByteSpan body);

  std::uint64_t written_ = 0, durable_ = 0, sync_covers_ = 0;
  std::uint64_t appends_ = 0, durable_appends_ = 0, sync_covers_appends_ = 0;
  std::uint64_t begins_ = 0;   // the newest whole log: what is before it is not needed ...
  std::uint64_t dropped_ = 0;  // ... and given back up to there
  std::optional<std::uint64_t> damaged_at_;
  Buffer frame_;           // only for its storage
  bool has_tail_ = false;  // torn bytes follow `written_`
  bool syncing_ = false;
  bool may_fail_ = false;  // what earlier lives have left is durable, and the last sync succeeded
};

}  // namespace quorate
