// The events of inotify, F_NOTIFY and O_ASYNC. Masks are inotify's IN_ constants.
#pragma once

#include <sys/inotify.h>

#include <string_view>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Sends an event to the watchers of `watched`. For a directory, `name` is the affected entry.
void notify(Kernel& kernel, Machine& machine, InodeId watched, std::uint32_t mask,
            std::string_view name = {}, std::uint32_t cookie = 0);
// Sends an event to the watchers of the file, and of the directory that has its latest name.
void notify_of_file(Kernel& kernel, Machine& machine, InodeId file, std::uint32_t mask);
void end_watch(Watcher& watcher, int number);

// Sends SIGIO for each file with O_ASYNC that has new input or buffer space since the last call.
void send_io_signals(Kernel& kernel, Machine& machine);

}  // namespace quorate::sim::program
