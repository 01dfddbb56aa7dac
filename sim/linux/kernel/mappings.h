// Finds the shared mappings of a file. Only they show whether it is mapped: its mirror outlives
// them.
#pragma once

#include <algorithm>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// The value of Region::shared for a mapped file is kSharedFile + its inode.
inline constexpr std::uint64_t kSharedFile = std::uint64_t{1} << 63;

// Returns whether a process maps a part of that range of the file, with at least that protection.
inline bool is_mapped(const Machine& machine, InodeId file, FileSystem::Scope range = {},
                      int protection = 0) {
  const auto maps_it = [&](const auto& entry) {
    const auto& [at, region] = entry;
    return region.shared == kSharedFile + file && (region.protection & protection) == protection &&
           region.offset < range.end && range.begin < region.offset + (region.end - at);
  };
  return machine.disk.at(file).mirror &&
         std::ranges::any_of(machine.processes, [&](const auto& entry) {
           return entry.second.space && std::ranges::any_of(entry.second.space->regions(), maps_it);
         });
}

}  // namespace quorate::sim::program
