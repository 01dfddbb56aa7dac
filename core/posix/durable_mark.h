// The file `durable` beside a log: an offset up to which the log is known to have been synced.
//
//   durable := offset:8 crc32:4        (little-endian)
//
// Recovery needs it to tell pages that a power cut has kept from the disk from synced ones that the
// disk has lost (Wal::recover). It is written after each sync of the log and is not synced with it:
// every earlier value is a true lower bound, too. After a kill it lags by one sync at most, and
// after a power cut it is as old as the kernel's last writeback.
//
// Without the file all of the log counts as synced, which never loses data. So no error is
// reported here: a mark that can't be kept is removed.
#pragma once

#include <optional>
#include <string>

#include "core/base/fd.h"
#include "core/base/ids.h"

namespace quorate {

class DurableMark {
 public:
  explicit DurableMark(const std::string& folder) : path_(folder + "/durable") {}

  // Nothing if the file is missing or damaged.
  std::optional<ByteCount> read() const;
  // Begins to keep the mark, and syncs it. The caller syncs the folder.
  void open(ByteCount offset);
  void set(ByteCount offset);
  // Syncs the mark, unless the disk has one beyond `offset` already.
  void sync_beyond(ByteCount offset);
  // The two calls above do nothing afterwards.
  void remove();

 private:
  void sync();

  std::string path_;
  Fd file_;
  ByteCount written_;
  ByteCount synced_;
};

}  // namespace quorate
