// The file `durable` beside a log, which stores its SyncMark.
//
//   durable := mark:8 crc32:4        (little-endian; the top two bits of `mark` are the TailLoss,
//                                     the others the offset)
//
// Recovery uses the offset to distinguish bytes that never reached the disk before a power cut from
// synced bytes that the disk has lost. The mark is written after each sync of the log, but is not
// itself synced then, since an earlier value is still a valid lower bound. After a kill it lags by
// one sync at most, and after a power cut it is as old as the kernel's last writeback. A change of
// the TailLoss is synced at once.
//
// An old or missing mark only makes the node unsure whether it has lost the end of its log. So this
// class reports no errors: a mark that can't be updated stays as it is, and one that can't be
// created is removed.
#pragma once

#include <optional>
#include <string>

#include "core/base/fd.h"
#include "core/log/tail_loss.h"

namespace quorate {

class DurableMark {
 public:
  explicit DurableMark(const std::string& folder) : path_(folder + "/durable") {}

  // Returns nothing if the file is missing or damaged.
  std::optional<SyncMark> read() const;
  bool exists() const;
  // Opens or creates the file, then writes and syncs the mark. The caller syncs the folder.
  void open(ByteCount offset);
  void set(ByteCount offset);
  // Stores the loss. Before open(), only remembers it for open() to store.
  void set_loss(TailLoss loss);
  // Syncs the mark, unless the last synced mark is already beyond `offset`.
  void sync_beyond(ByteCount offset);
  // Syncs the mark if it has changed.
  void flush();
  // Removes the file. Nothing is written afterwards.
  void remove();

 private:
  void sync();

  std::string path_;
  Fd file_;
  ByteCount written_;
  ByteCount synced_;
  TailLoss loss_ = TailLoss::none;
};

}  // namespace quorate
