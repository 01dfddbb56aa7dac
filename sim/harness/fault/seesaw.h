// The fault `seesaw`: two majorities that overlap in as few nodes as possible take turns.
//
// Two sides never reach each other. Each forms a majority with the pivot, which is connected to one
// side at a time, and is their only source of each other's votes, promises and entries. So the
// seesaw tips (the pivot changes sides) right after the pivot stores or sends something, and the
// pivot often loses power at that moment. Under other faults, a second node usually has the same
// information.
#pragma once

#include <cstdint>

#include "sim/harness/fault/barrier.h"
#include "sim/harness/fault/draws.h"

namespace quorate::sim {

class Seesaw {
 public:
  // Begins now, with `first` on the side that is cut off. It tips at least every `longest_stay`.
  // Its alarms have the number `alarm`, and its triggers have the id `what`.
  Seesaw(World& world, NodeId first, Time until, Duration longest_stay, std::uint32_t alarm,
         std::uint32_t what);

  std::uint32_t alarm() const { return alarm_; }
  const Sides& sides() const { return barrier_.sides(); }

  // Called when the seesaw's trigger has fired.
  void saw_cue(World& world);

  struct Tip {
    bool has_moved = false;    // sides() was updated
    NodeSet crashing = 0;      // the nodes that the caller must crash and restart
    std::uint64_t number = 0;  // differs from tip to tip, for the caller's draws
  };
  // Called when alarm() goes off.
  Tip wake(World& world);

 private:
  void deal_sides(const World& world);
  void await_cue(World& world);
  void tip_by(World& world, Time at);

  Time until_;
  Duration longest_stay_;
  std::uint32_t alarm_;
  NodeSet peers_;      // the peers of `first`; all other nodes reach both sides
  NodeId first_;       // reset to none once the initial sides are chosen
  NodeSet pivot_ = 0;  // one node, or two if the number of peers is even
  NodeSet near_ = 0;   // the side that the pivot is connected to
  NodeSet far_ = 0;
  Barrier barrier_;
  Time tip_at_;
  ArmedMoment cue_;
  std::uint32_t cues_left_ = 0;
  Draws draws_;
};

}  // namespace quorate::sim
