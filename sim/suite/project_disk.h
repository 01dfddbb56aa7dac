// The disk on which a user's tests run, and other facts about their project.
#pragma once

#include "sim/linux/interface/project.h"
#include "sim/linux/kernel/file_system.h"
#include "sim/suite/invocation.h"

namespace quorate::sim::program {

// Returns the file to which reports link a failure without a source line: the command's only
// script, or else the nearest build file. The path is relative to the command's folder.
std::optional<std::string> file_of_tests(const Invocation& given);

FileSystem project_disk(const Invocation& given, const SystemCommand& command);

}  // namespace quorate::sim::program
