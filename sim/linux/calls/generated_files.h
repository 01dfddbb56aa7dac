// Generates the contents of the dynamic files in /proc. fresh_disk.cc lists their paths.
#pragma once

#include <string>

#include "sim/linux/calls/call.h"

namespace quorate::sim::program {

// Returns the file's current text. Fails with ENOENT if its process is gone.
std::string generated_text(Call& call, FileRef file);

}  // namespace quorate::sim::program
