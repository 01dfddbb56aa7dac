// Bytes between the test and a real program, over pipes or a TCP socket.
#pragma once

#include "sim/program/machines/machines.h"
#include "sim/program/real/host.h"

namespace quorate::sim::program::real {

// Its descriptors must not block.
struct Stream {
  // Returns whether bytes or the end have arrived.
  bool receive();
  void flush();
  // Takes the whole lines out of `received`; a very long one in parts.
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
