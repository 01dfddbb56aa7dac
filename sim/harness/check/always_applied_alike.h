// Compares the commands that nodes have applied. Indexes may begin anywhere and have gaps.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/harness/check/check.h"

namespace quorate::sim {

class AlwaysAppliedAlike : public Check {
 public:
  static constexpr About kAbout{"always_applied_alike", "", kAnyLeader,
                                "no two nodes apply different commands with the same number"};

  void on(const event::CarriedOut& done) {
    const auto [log, line] = done.source;
    std::vector<Command>& commands = log.empty() ? commands_ : named_logs_[std::string(log)];
    // If the indexes have no gaps, the position in `commands` follows from the index.
    const std::uint64_t guess = commands.empty() ? 0 : done.index - commands.front().index;
    auto place = guess < commands.size() && commands[guess].index == done.index
                     ? commands.begin() + static_cast<std::ptrdiff_t>(guess)
                     : std::ranges::lower_bound(commands, done.index, {}, &Command::index);
    if (place == commands.end() || place->index != done.index)
      place = commands.insert(
          place, {done.index, done.node, std::string(done.command), std::string(line)});
    const Command& first = *place;
    if (first.text == done.command) return;
    if (!line.empty())
      return violate_by_lines("different entries at one index",
                              format("different entries were applied at index {}", done.index),
                              first.by, first.line, done.node, line);
    Violated differs = violation("command {} is {} on {} and {} on {}", done.index,
                                 shown(done.command), done.node, shown(first.text), first.by);
    differs.subject = first.text;
    differs.events = {{first.by, shown(first.text)}, {done.node, shown(done.command)}};
    verdict().violate(std::move(differs));
  }

 private:
  struct Command {
    std::uint64_t index = 0;
    NodeId by;  // the first node that carried it out
    std::string text;
    std::string line;
  };
  // Each log is sorted by index. Linked code uses only `commands_`, which avoids a map lookup.
  std::vector<Command> commands_;
  std::map<std::string, std::vector<Command>> named_logs_;
};

}  // namespace quorate::sim
