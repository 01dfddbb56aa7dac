// A byte stream between the test and a real program, over pipes or a TCP socket.
#pragma once

#include "sim/program/machines/machines.h"
#include "sim/program/real/host.h"

namespace quorate::sim::program::real {

// Its descriptors must not block.
struct Stream {
  // Reads what is available. Returns whether any bytes, or the end of the stream, arrived.
  bool receive();
  void flush();
  // Removes the complete lines from `received`, and returns them. A very long line is split.
  std::vector<std::string> take_lines();

  Party machine = 0;  // the machine that is notified when the stream changes
  Fd in, out = {};
  bool is_connecting = false;
  Party server = 0;  // for a socket: the machine that it connects to, or 0 if unknown
  Channel::State state = Channel::State::open, state_at_end = Channel::State::closed;
  std::string received = {}, unsent = {};
};

std::unique_ptr<Channel> channel_of(std::shared_ptr<Stream> stream, std::function<void()> close);

}  // namespace quorate::sim::program::real
