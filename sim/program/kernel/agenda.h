// The kernel's time, what is to happen, and which machines have news for their waiting threads.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <queue>
#include <vector>

#include "sim/world/pipe.h"

namespace quorate::sim::program {

struct Due {
  enum class Kind : std::uint8_t {
    turn,       // of a machine
    news,       // for a machine: one of its timers expires
    segment,    // of a socket: the oldest that it has sent arrives
    keepalive,  // of a socket
    datagram,
  };

  Time at;
  std::uint64_t order = 0;
  Kind kind = Kind::turn;
  std::uint64_t whose = 0;

  friend bool operator<(const Due& a, const Due& b) {  // the queue has the greatest on top
    return a.at != b.at ? a.at > b.at : a.order > b.order;
  }
};

class Agenda {
 public:
  // During a turn this is the time of that machine, which runs ahead of the others.
  Time now;

  void add(Time at, Due::Kind kind, std::uint64_t whose) {
    if (at != Time::never()) queue_.push({at, ++added_, kind, whose});
  }
  Time next_at() const { return queue_.empty() ? Time::never() : queue_.top().at; }
  Due take() {
    const Due due = queue_.top();
    queue_.pop();
    now = due.at;
    return due;
  }

  // Does nothing if the machine has a turn by then, or has one now.
  void give_turn(Party machine, Time at) {
    if (at >= slot(machine).turn_at) return;
    slot(machine).turn_at = at;
    add(at, Due::Kind::turn, machine);
  }
  // False: an earlier turn has taken the place of this one.
  bool is_turn(const Due& due) { return slot(static_cast<Party>(due.whose)).turn_at == due.at; }
  void end_turn(Party machine) { slot(machine).turn_at = Time::never(); }

  // Something has changed that a thread of that machine may be waiting for.
  void stir(Party machine) {
    slot(machine).has_news = true;
    give_turn(machine, now);
  }
  bool& has_news(Party machine) { return slot(machine).has_news; }

 private:
  struct Slot {
    Time turn_at = Time::never();
    bool has_news = false;
  };

  Slot& slot(Party machine) {
    if (machine >= slots_.size()) slots_.resize(machine + 1);
    return slots_[machine];
  }

  std::priority_queue<Due> queue_;
  std::uint64_t added_ = 0;
  std::vector<Slot> slots_;
};

}  // namespace quorate::sim::program
