// Compares what nodes report through applied().
#pragma once

#include <vector>

#include "sim/check/check.h"

namespace quorate::sim {

class AlwaysAppliedAlike : public Check {
 public:
  static constexpr About kAbout{"always_applied_alike", "", kAnyLeader,
                                "no two nodes carry out different commands with the same number"};

  static constexpr std::uint64_t kMostCommands = 1'000'000;

  void on(const event::CarriedOut& done) {
    if (done.index == 0 || done.index > kMostCommands)
      return violate("{} calls applied() with the index {}; the first command has the index 1",
                     done.node, done.index);
    if (done.index > commands_.size()) commands_.resize(done.index);
    Command& first = commands_[done.index - 1];
    if (first.by.is_none()) first = {done.node, std::string(done.command)};
    if (first.text != done.command)
      violate("command {} is {} on {} and {} on {}", done.index, shown(done.command), done.node,
              shown(first.text), first.by);
  }

 private:
  struct Command {
    NodeId by;  // the first node that carried it out; none: nobody has
    std::string text;
  };
  std::vector<Command> commands_;  // by index - 1
};

}  // namespace quorate::sim
