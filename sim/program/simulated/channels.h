// Channels on the sockets and pipes of the simulated kernel. The run must outlive them.
#pragma once

#include "sim/linux/scheduler/launcher.h"
#include "sim/program/simulated/kernel_run.h"

namespace quorate::sim::program {

std::unique_ptr<Channel> socket_channel(KernelRun& run, Party client, const Endpoint& to);
std::unique_ptr<Channel> pipe_channel(KernelRun& run, Party machine, const Started& command);

}  // namespace quorate::sim::program
