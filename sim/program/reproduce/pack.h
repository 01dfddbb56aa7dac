// A pack: one archive with a failure and all host files that its run needed.
//
// The archive's first member is a failure file, as a sweep saves it. A container image of one layer
// follows, in the format of `docker save`. The layer contains pack.json and, below host/, the files
// that were read.
//
// The first member is named quorate-failure.json, and the layer layer.tar.zst. pack.json has the
// system or the command, and the metadata of each file.
#pragma once

#include <string>

#include "sim/linux/host/host_files.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// Writes a pack with the `seen` files and what is known about the open container images. `failure`
// is the text of a failure file, and `subject` is whatever else a replay needs. Throws BadInput and
// CannotRun.
void write_pack(const std::string& file, const std::string& failure,
                const reading::JsonValue& subject, const host::SeenFiles& seen);

// Makes the pack's files and images replace the host's, and returns the `subject` that write_pack()
// was given. Throws BadInput and ScenarioError.
reading::JsonValue open_pack(const std::string& file);

}  // namespace quorate::sim::program
