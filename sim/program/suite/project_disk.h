// The disk on which a user's tests run, with a private copy of their project and home folder.
#pragma once

#include "sim/program/kernel/file_system.h"
#include "sim/program/suite/invocation.h"

namespace quorate::sim::program {

FileSystem project_disk(const Invocation& given, const SystemCommand& command);

}  // namespace quorate::sim::program
