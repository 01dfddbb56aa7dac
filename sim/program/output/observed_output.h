// The last lines of each command of each machine, and the words for a command's end.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/program/output/exit.h"
#include "sim/program/output/last_words.h"
#include "sim/world/pipe.h"

namespace quorate::sim::program {

// `command` is as in Exit.
class ObservedOutput {
 public:
  // An exit as a violation.
  struct Crash {
    std::string sentence;  // begins with the cause, if the program has printed one
    std::string group;     // see crash_group()
    std::vector<CodeAddress> stack;
  };

  void hear(Party machine, int command, std::string_view line);
  void forget(Party machine);
  // Forgets the command's lines, and returns their LastWords::text() if there were any.
  std::optional<std::string> take(Party machine, int command);

  // "redis-server on node-1 has exited with code 1; it has said: ..."
  std::string words_of(Party machine, const Exit& exit) const;
  Crash crash_of(Party machine, const Exit& exit) const;
  // Whether the program has chosen to end, as by exit(), abort() or a panic of its own.
  bool is_deliberate(Party machine, const Exit& exit) const;
  std::vector<Cause> causes_of_threads(Party machine) const;

 private:
  std::map<std::pair<Party, int>, LastWords> last_lines_;
};

// "kv on node-1 has exited with code 1"
std::string end_of(Party machine, const Exit& exit);

}  // namespace quorate::sim::program
