// Saves the bytes behind a break of a log, before the log is truncated there.
//
// They may contain the last copies of records, so they are left for an operator to inspect. No node
// reads them again.
#pragma once

#include <string>

#include "core/base/ids.h"

namespace quorate {

// Copies the range [begin, end) of the log `log_fd` to a new file `discarded-BEGIN` in `folder`,
// and syncs that. Returns a sentence that says where the bytes are, or why they could not be saved.
std::string save_discarded(const std::string& folder, int log_fd, ByteCount begin, ByteCount end);

}  // namespace quorate
