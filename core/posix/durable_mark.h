// The file `durable` beside a log, which stores its SyncMark.
//
//   durable := head [rest]                                                    (little-endian)
//   head    := offset:8 crc32:4               (the top two bits of `offset` are the TailLoss)
//   rest    := generation:8 vote:4 lost_promises:4 start:8 search_below:8 covered_below:8 crc32:4
//
// With an unknown loss the promises are always lost, and lost_promises = 0 means Loss::is_behind.
// Each CRC covers all bytes before it, with zeros for the head's CRC. The file lies within one
// sector, and is overwritten in place, so a power loss leaves the old mark or the new one.
//
// A member of the store writes both parts, and syncs them as the second step of each sync. A head
// alone is only a lower bound, which is written after a sync, but is not synced then. Programs that
// call serve() keep such a head, as do the store's folder formats 2 to 4.
//
// There are no two alternating copies: corruption of the newer one would silently take back an ack.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/fd.h"
#include "core/log/sync_mark.h"

namespace quorate {

struct StoredMark {
  enum class State : std::uint8_t {
    missing,
    damaged,
    lagging,  // A head alone, and the log may have been synced beyond it.
    exact,
  };
  State state = State::missing;
  SyncMark mark = {};  // As much as the file tells.

  bool is_intact() const { return state >= State::lagging; }
  // Returns what a member of the store may rely on, or nothing if the file is missing.
  std::optional<SyncMark> trusted() const;
};

class DurableMark {
 public:
  explicit DurableMark(const std::string& folder) : path_(folder + "/durable") {}

  // `log_bytes` is the size of the log.
  StoredMark read(ByteCount log_bytes) const;
  // Writes and syncs the whole mark. Returns 0 or an errno. If that creates the file, the caller
  // syncs the folder.
  int store(const SyncMark& mark);
  // Removes the file. No head is written afterwards.
  void remove();

  // ---- a head alone
  // These report no errors: a head that can't be updated stays as it is, and one that can't be
  // created is removed. Before open(), the others do nothing.

  // Opens or creates the file, then writes and syncs the head. The caller syncs the folder.
  void open(ByteCount offset);
  void set(ByteCount offset);
  // Syncs the head, unless the last synced one is already beyond `offset`.
  void sync_beyond(ByteCount offset);
  // Syncs the head if it has changed.
  void flush();

 private:
  void sync();

  std::string path_;
  Fd whole_file_;
  Fd file_;  // of a head alone
  ByteCount written_;
  ByteCount synced_;
};

}  // namespace quorate
