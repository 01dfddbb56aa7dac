// Channels on the sockets and pipes of the simulated kernel. The hooks must outlive them.
#pragma once

#include "sim/program/simulated/run_hooks.h"

namespace quorate::sim::program {

std::unique_ptr<Channel> socket_channel(RunHooks& hooks, Party client, const Endpoint& to);
std::unique_ptr<Channel> pipe_channel(RunHooks& hooks, Party machine, const Started& command);

}  // namespace quorate::sim::program
