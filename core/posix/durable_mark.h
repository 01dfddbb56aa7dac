// The file `durable` beside a log, which stores its SyncMark.
//
//   durable := mark:8 crc32:4        (little-endian; the top two bits of `mark` are the TailLoss,
//                                     the others the offset)
//
// Recovery needs the offset to tell bytes that a power cut has kept from the disk from synced ones
// that the disk has lost. It is written after each sync of the log and is not synced with it:
// every earlier value is a true lower bound, too. After a kill it lags by one sync at most, and
// after a power cut it is as old as the kernel's last writeback. A change of the loss is synced.
//
// A mark that is old or missing only puts the tail in doubt. So no error is reported here: one that
// can't be updated stays as it is, and one that can't be created is removed.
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
  // Begins to keep the mark, and syncs it. The caller syncs the folder.
  void open(ByteCount offset);
  void set(ByteCount offset);
  // Stores the loss. Before open(), only remembers it for open() to store.
  void set_loss(TailLoss loss);
  // Syncs the mark, unless the disk has one beyond `offset` already.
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
