// A pack: one archive with a failure, and with all that its run has needed of its host.
//
// The archive's first member is a kept failure. A container image of one layer follows, in the
// format of `docker save`. The layer has pack.json, and below host/ the contents of the files that
// were read.
#pragma once

#include <string>

#include "sim/linux/host/host_files.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// Writes the files that were seen, and what is known of the images that are open. `failure`: the
// text of a kept failure. `subject`: whatever else its replay needs. Throws BadInput and CannotRun.
void write_pack(const std::string& file, const std::string& failure,
                const reading::JsonValue& subject, const host::SeenFiles& seen);

// Makes the pack's files and images replace the host's, and returns the `subject` that write_pack()
// was given. Throws BadInput and ScenarioError.
reading::JsonValue open_pack(const std::string& file);

}  // namespace quorate::sim::program
