// Channels on the sockets and pipes of the simulated kernel. The surroundings must outlive them.
#pragma once

#include "sim/program/simulated/run_surroundings.h"

namespace quorate::sim::program {

std::unique_ptr<Channel> socket_channel(RunSurroundings& around, Party client, const Endpoint& to);
std::unique_ptr<Channel> pipe_channel(RunSurroundings& around, Party machine,
                                      const Started& command);

}  // namespace quorate::sim::program
