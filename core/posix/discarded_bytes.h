// The copies `discarded-OFFSET` of the bytes behind a break, saved before a log is truncated there.
//
// They may contain the last copies of records, so they are left for an operator to inspect. No node
// reads them again. A copy is *spare* if the member has saved it for a repair from other members:
// it may go once a leader's log replaces its records. The file `discarded.spare` lists those.
#pragma once

#include <string>
#include <vector>

#include "core/base/ids.h"

namespace quorate {

// Copies the range [begin, end) of the log `log_fd` to a new file `discarded-BEGIN` in `folder`,
// and syncs that. Returns a sentence that says where the bytes are, or why they could not be saved.
std::string save_discarded(const std::string& folder, int log_fd, ByteCount begin, ByteCount end,
                           bool is_spare);

// Returns the paths of all copies, sorted.
std::vector<std::string> list_discarded(const std::string& folder);
// Removes the spare copies, and returns their paths.
std::vector<std::string> remove_spare_discarded(const std::string& folder);
// From now on none of the copies is spare. The caller syncs the folder.
void keep_all_discarded(const std::string& folder);

}  // namespace quorate
