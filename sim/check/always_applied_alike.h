// Compares what users' replicas report through applied().
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysAppliedAlike : Check {
  static constexpr About kAbout{"always_applied_alike", "", kGuests,
                                "no two nodes carry out different commands with the same number"};

  void on(const event::CarriedOut& done) const {
    if (done.index == 0 || done.index > evidence().commands.size())
      return violate("{} calls applied() with the index {}; the first command has the index 1",
                     done.node, done.index);
    const Evidence::Command& first = evidence().commands[done.index - 1];
    if (first.text != done.command)
      violate("command {} is {} on {} and {} on {}", done.index, shown(done.command), done.node,
              shown(first.text), first.by);
  }
};

}  // namespace quorate::sim
