// Channels on the sockets and pipes of the simulated kernel. The kernel must outlive them.
#pragma once

#include "sim/linux/scheduler/launcher.h"
#include "sim/program/machines/client_access.h"

namespace quorate::sim::program {

// Returns the kernel, with its clock at the time of the caller.
using KernelNow = std::function<Kernel&()>;

std::unique_ptr<Channel> socket_channel(KernelNow kernel, Party client, const Endpoint& to);
std::unique_ptr<Channel> pipe_channel(KernelNow kernel, Party machine, const Started& command);

}  // namespace quorate::sim::program
