// The kernel's clock and its queue of future events. It also records which machines have news: a
// change that a waiting thread may be waiting for.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <cstdint>
#include <queue>
#include <vector>

#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

struct Due {
  enum class Kind : std::uint8_t {
    turn,       // the machine `whose` runs its threads
    news,       // a timer of the machine `whose` expires
    segment,    // the oldest segment that the socket `whose` has sent is due
    keepalive,  // a keepalive or timeout of the socket `whose` is due
    datagram,
  };

  Time at = Time::never();
  std::uint64_t order = 0;
  Kind kind = Kind::turn;
  std::uint64_t whose = 0;

  friend bool operator<(const Due& a, const Due& b) {  // the queue has the greatest on top
    return a.at != b.at ? a.at > b.at : a.order > b.order;
  }
};

class Agenda {
 public:
  // While a machine runs its threads, this is that machine's time, which may be ahead of others'.
  Time now;

  void add(Time at, Due::Kind kind, std::uint64_t whose) {
    if (at != Time::never()) queue_.push({at, ++added_, kind, whose});
  }
  Time next_at() const { return next().at; }
  // Removes and returns the next event, and sets `now` to its time. A turn is removed only by
  // end_turn().
  Due take() {
    const Due due = next();
    if (due.kind != Due::Kind::turn) queue_.pop();
    now = due.at;
    return due;
  }

  // Schedules a turn at `at`, unless the machine has one by then or is taking one now.
  void give_turn(Party machine, Time at) {
    Due& turn = slot(machine).turn;
    if (at >= turn.at) return;
    turn = {at, ++added_, Due::Kind::turn, machine};
    first_turn_ = std::max(first_turn_, turn);
  }
  void end_turn(Party machine) {
    first_turn_ = slot(machine).turn = {};
    for (const Slot& one : slots_) first_turn_ = std::max(first_turn_, one.turn);
  }

  // Notes a change that a thread of `machine` may be waiting for, and schedules a turn for it now.
  void stir(Party machine) {
    slot(machine).has_news = true;
    give_turn(machine, now);
  }
  bool& has_news(Party machine) { return slot(machine).has_news; }

 private:
  struct Slot {
    Due turn;
    bool has_news = false;
  };

  const Due& next() const {
    return queue_.empty() ? first_turn_ : std::max(first_turn_, queue_.top());
  }
  Slot& slot(Party machine) {
    if (machine >= slots_.size()) slots_.resize(machine + 1);
    return slots_[machine];
  }

  // All events except turns. Those are in `slots_`, since most are scheduled for a timeout and then
  // replaced by an earlier turn.
  std::priority_queue<Due> queue_;
  Due first_turn_;
  std::uint64_t added_ = 0;
  std::vector<Slot> slots_;
};

}  // namespace quorate::sim::program
