// What is one connection through a relay? Two sockets, and a stream each way between them.
//
// Side 0 is the dialer, who is there from the beginning; side 1 the target, which is dialed as soon
// as to_peer is open. Not thread-safe; blocks only to dial, on loopback.
#pragma once

#include <poll.h>

#include <vector>

#include "core/base/fd.h"
#include "core/posix/address.h"
#include "sim/store/real/relay_stream.h"

namespace quorate::cli {

class RelayLink {
 public:
  explicit RelayLink(Fd dialer) { fds_[0] = std::move(dialer); }

  // Appends two entries: what is to be waited for.
  void gather(const RelayFaults& faults, Time now, std::vector<pollfd>& to);
  // When there is something to do even if poll finds nothing.
  Time next_at(const RelayFaults& faults) const;
  // Poll has found that (two entries): dials, reads, writes, ends.
  void act(const pollfd* found, const Address& target, Time now, RelayFaults& faults);
  // Both sides learn of it at once.
  void reset();
  bool over() const { return stage_ == Stage::over; }

 private:
  enum class Stage { held, open, over };

  void dial(const Address& target);
  void read_from(int side, Time now, RelayFaults& faults);
  void write_to(int side, Time now);
  void pass_end(int side);
  void lose(int side);

  Stage stage_ = Stage::held;
  Fd fds_[2];
  // to_[s] goes to side s.
  RelayStream to_[2] = {RelayStream(sim::Direction::from_peer),
                        RelayStream(sim::Direction::to_peer)};
  bool full_[2] = {false, false};  // that side had no room
  bool done_[2] = {false, false};  // nothing goes to that side any more
};

}  // namespace quorate::cli
