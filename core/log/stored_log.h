// A read-only view of a log file, so that a LogMirror need not keep its older bytes in memory.
//
// Written bytes never change, so no decision depends on whether they come from here or from memory.
// If the disk breaks that promise, an exception ends the node. Only one LogMirror may use a view.
#pragma once

#include "core/base/bytes.h"
#include "core/base/ids.h"

namespace quorate {

class StoredLog {
 public:
  virtual ~StoredLog() = default;

  // Sets the view to the range [begin, end) of the file, which invalidates earlier spans. Requires
  // that the file has these bytes. Throws on failure.
  virtual void cover(ByteCount begin, ByteCount end) = 0;
  // Returns the bytes from `offset` to the end of the view. Call it again after each record or
  // frame, so that the memory of the bytes already read can be freed.
  virtual ByteSpan from(ByteCount offset) = 0;
  // Throws: the record at `offset` is no longer what was written.
  [[noreturn]] virtual void fail(ByteCount offset) const = 0;
};

}  // namespace quorate
