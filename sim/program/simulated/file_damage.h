// Damages what a node has stored: the fault damage_disk.
#pragma once

#include <span>
#include <string>

#include "sim/harness/spec/scenario.h"
#include "sim/linux/kernel/file_system.h"
#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program {

// Damages one file, and returns what has changed. Half of the time it aims at one of `values`, if a
// file contains that value; otherwise at any byte that is not zero. Requires that no process runs
// on the disk.
FileDamage damage_file(FileSystem& disk, Damage how, std::span<const std::string> values,
                       std::uint64_t noise, Time now);

}  // namespace quorate::sim::program
