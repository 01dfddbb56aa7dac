// Starts a machine's commands, from images of their processes.
//
// The beginning of a program is the same at each start: it is loaded, its libraries are linked, a
// Python client imports its modules. That part runs once, takes no virtual time and is in no trace.
// For a node it ends at the first call that has to do with time, chance, its disk or other
// machines, or where it reads the bytes of AT_RANDOM. A client may use time, chance and its disk,
// so it has several images, with different dice.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "sim/program/kernel/loader.h"

namespace quorate::sim::program {

struct Started {
  int pid = 0;
  // Of a client: the pipes of its standard input and output; of `agree`, the latter. The caller
  // holds their other ends.
  std::uint64_t input = 0, output = 0;
};

// For kernels whose machines all begin with the same disks, and that have the same Mechanics.
class Launcher {
 public:
  // `number` comes back in the Exit. `aim`: the node that a client's command names, or 0. Throws
  // CannotRun, also if the command can't be executed.
  Started start(Kernel& kernel, Machine& machine, const Command& command, int number,
                Party aim = 0);
  // Adds the paths of the files that have code in one of its images.
  void list_code(std::set<std::string>& to) const;

 private:
  struct Prepared {
    Process process;  // without its space
    Thread thread;
    std::map<FileNumber, OpenFile> files;
    Image image;
  };
  // Words, environment, pid, window, and a client's dice.
  using Key =
      std::tuple<std::vector<std::string>, std::vector<std::string>, int, unsigned, std::uint64_t>;

  static Prepared prepare(const Kernel& kernel, const Machine& machine, const Command& command,
                          Window window, std::uint64_t dice, bool with_sockets = true);

  std::map<Key, Prepared> prepared_;
};

}  // namespace quorate::sim::program
