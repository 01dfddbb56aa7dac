// When must this node act although nothing happens? Deadlines by name.
//
// A deadline may be set too early (the node looks, finds nothing due, and sets it anew), never too
// late. Nothing else in core knows of time to come.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <array>
#include <cstddef>

namespace quorate {

enum class DeadlineName : std::size_t {
  quorum_wait,
  heartbeat,
  peer_silence,
  redial,
  no_space,
  election,    // a leader must have been heard by then
  leadership,  // a majority must have been heard by then
  forwarded,   // the leader must have answered by then
  step,        // the next step of long work is due
  doubt,       // a node that is still in doubt then says whom it waits for
  count
};

class Deadlines {
 public:
  Deadlines() { at_.fill(Time::never()); }

  void set(DeadlineName name, Time at) {
    Time& before = at_[static_cast<std::size_t>(name)];
    const bool was_least = before == least_;
    before = at;
    if (at <= least_)
      least_ = at;
    else if (was_least)
      least_ = *std::min_element(at_.begin(), at_.end());
  }
  void clear(DeadlineName name) { set(name, Time::never()); }
  Time get(DeadlineName name) const { return at_[static_cast<std::size_t>(name)]; }
  // Sets it unless it is earlier already.
  void bring_forward(DeadlineName name, Time at) {
    if (at < get(name)) set(name, at);
  }
  bool due(DeadlineName name, Time now) const { return now >= get(name); }
  Time least() const { return least_; }

 private:
  std::array<Time, static_cast<std::size_t>(DeadlineName::count)> at_;
  Time least_ = Time::never();  // of them: asked for after each turn
};

}  // namespace quorate
