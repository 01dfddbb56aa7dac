// A replica's log file: a sequence of records, and of frames that replace the whole log.
//
// An append is durable once a sync that began after it has succeeded. One sync runs at a time. A
// crash leaves a prefix of the file, whose end may be torn. The next start truncates the torn part.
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

  // Reads the file into `records`. Returns false if the disk fails. Damage in the durable part
  // becomes a gap (nullopt) and stays in the file, since truncating would take back votes and acks.
  bool open(Disk& disk, Records& records);
  // Returns the file offset of the first gap that open() found.
  std::optional<std::uint64_t> damaged_at() const { return damaged_at_; }

  // These two return false if the disk refuses the write, and then leave the log unchanged.
  bool append(Disk& disk, std::string_view record);
  bool replace(Disk& disk, std::span<const std::string_view> records);

  // Begins a sync if anything is not durable and none is under way.
  void sync(Disk& disk);
  // Called when a sync has succeeded. Returns whether more is durable than before.
  bool synced(Disk& disk);
  // Called when a sync has failed. Discards everything that is not durable. Returns false if the
  // log can't be used any more.
  bool sync_failed();

  // Return the file offsets up to which the log is written, and durable.
  std::uint64_t written() const { return written_; }
  std::uint64_t durable() const { return durable_; }
  // Return how many appends since open() are durable, and how many there are in all.
  std::uint64_t durable_appends() const { return durable_appends_; }
  std::uint64_t appends() const { return appends_; }

 private:
  bool drop_tail(Disk& disk);
  bool write(Disk& disk, ReplicaFrameKind kind, ByteSpan body);

  std::uint64_t written_ = 0, durable_ = 0, sync_covers_ = 0;
  std::uint64_t appends_ = 0, durable_appends_ = 0, sync_covers_appends_ = 0;
  std::uint64_t begins_ = 0;   // the offset of the last replace(); earlier bytes are obsolete
  std::uint64_t dropped_ = 0;  // the disk space before this offset has been freed
  std::optional<std::uint64_t> damaged_at_;
  Buffer frame_;           // scratch space
  bool has_tail_ = false;  // torn bytes follow `written_`
  bool syncing_ = false;
  // Whether the log can survive a failed sync: the records of earlier processes are durable, and
  // the last sync succeeded.
  bool may_fail_ = false;
};

}  // namespace quorate
