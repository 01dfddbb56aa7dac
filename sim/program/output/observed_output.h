// The last lines of each command of each machine, and the words for a command's end.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/program/output/ending.h"
#include "sim/spec/roles.h"
#include "sim/world/pipe.h"

namespace quorate::sim::program {

class ObservedOutput {
 public:
  // An exit as a violation.
  struct Failure {
    std::string sentence;  // begins with the cause, if the program has printed one
    std::string group;     // see crash_group()
    std::vector<CodeAddress> stack = {};
  };

  // The roles name the machines, and must outlive it.
  explicit ObservedOutput(Roles roles = {}) : roles_(roles) {}

  void hear(Party machine, CommandId command, std::string_view process, std::string_view line);
  void forget(Party machine);
  // Forgets the command's lines, and returns their LastWords::text() if there were any.
  std::optional<std::string> take(Party machine, CommandId command);

  // "redis-server on node-1 has exited with code 1; it has said: ..."
  std::string words_of(Party machine, const Exit& exit) const;
  // The same without the machine and the numbers, so that a sweep counts like ends together.
  std::string summary_of(Party machine, const Exit& exit) const;
  Failure crash_of(Party machine, const Exit& exit) const;
  // Of one of the user's checks. `whose` precedes the name of its process.
  Failure failed_check(Party machine, const Exit& exit, const std::string& whose) const;
  ProcessEnd process_end(Party machine, const Exit& exit) const;
  std::optional<Cause> cause_of(Party machine, const Exit& exit) const;
  std::vector<Cause> causes_of_threads(Party machine) const;

 private:
  // Null: it has printed nothing, or is a child, and the last line is not its own.
  const LastWords* last_words(Party machine, const Exit& exit) const;

  Roles roles_;
  std::map<std::pair<Party, CommandId>, LastWords> last_lines_;
};

// "kv on node-1 has exited with code 1"
std::string end_of(Party machine, const Exit& exit, Roles roles);

}  // namespace quorate::sim::program
