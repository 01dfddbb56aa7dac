// Starts a machine's commands from *images*: snapshots of their processes after start-up.
//
// The start-up of a program is the same each time: it is loaded, its libraries are linked, and
// Python imports its modules. That part runs once, takes no virtual time and is not traced. It ends
// at the first use of the clock, of random bytes, of other machines or of a node's disk, since
// these differ between starts; python_start.h describes the exceptions. A client has several
// images, which differ in their addresses and in the seed of Python's hash(). A node in a container
// or a project has one image for each state of the files that its start-up accesses.
//
// A node in Python has its imports in the image only when it restarts (import_view.h). Its first
// start is mostly part of a warm-up, and draws its own seed of hash().
//
// An image is made for one pid, except after a node's restart, whose pids do not recur
// (pid_places.h).
#pragma once

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "sim/linux/kernel/loader.h"
#include "sim/linux/scheduler/import_view.h"
#include "sim/linux/scheduler/lookups.h"
#include "sim/linux/scheduler/pid_places.h"
#include "sim/linux/scheduler/python_start.h"

namespace quorate::sim::program {

struct Started {
  int pid = 0;
  // The pipes of the standard input and output, if the CommandTraits ask for them. The caller holds
  // their other ends.
  std::uint64_t input = 0, output = 0;
};

// Returns whether the node has restarted a Python whose image ends before its imports, or has none.
bool restarts_python_slowly(const Machine& machine);

// Kernels may share a Launcher if their machines begin with the same disks, and they have the same
// Mechanics.
class Launcher {
 public:
  // `id` comes back in the Exit. `aim`: the node that a client's command names, or 0. Throws
  // CannotRun, also if the command can't be executed.
  Started start(Kernel& kernel, Machine& machine, const Command& command, CommandId id,
                Party aim = 0);
  // Adds the paths of the files whose code is mapped in any image.
  void list_code(std::set<std::string>& to) const;

 private:
  struct Prepared {
    Process process;  // without its space
    Thread thread;
    std::map<FileNumber, OpenFile> files;
    Image image;
    Renewables renewables = {};
    bool knows_host_name = false;
    Lookups lookups = {};     // only for a node in a container or a project
    ImportView imports = {};  // takes the place of `lookups` for the restart of a Python node
    std::optional<PidPlaces> pid_places = {};  // set if the image can start with any pid
    bool ends_at_getpid = false;               // with a known pid, it could end later
  };
  struct Recipe {
    const Kernel& kernel;
    const Machine& machine;
    const Command& command;
    CommandId id;
    Window window;
    std::uint64_t seed = 0;
    int pid = 0;
    bool with_sockets = true, with_getpid = true;  // false: such a call ends the image

    bool is_for_any_pid() const { return std::ranges::contains(kTrialPids, pid); }
  };
  // What such a node's start depends on, besides its look-ups: the working folder, and the files
  // of the program.
  using Origin = std::tuple<const Container*, std::string, std::vector<const InstalledFile*>>;
  // The command's words, environment and id, the pid, the address window, the
  // image's seed, the machine whose host name the process has read (or 0), and the Origin.
  using Key = std::tuple<std::vector<std::string>, std::vector<std::string>, CommandId, int,
                         unsigned, std::uint64_t, Party, Origin>;

  // Returns nothing if the command must start without an image.
  static std::optional<Origin> origin_of(const Machine& machine, const Command& command,
                                         CommandId id);
  // Returns null if the command must start without an image.
  const Prepared* choose_image(Kernel& kernel, Machine& machine, const Command& command,
                               CommandId id, Party aim);
  const Prepared& image_for(const Recipe& recipe, const Origin& origin);
  static Prepared prepare(Recipe recipe);
  // Runs the beginning of the program. It makes no image if `python` is the later execution.
  // Sets `contents`, unless that is null.
  static Prepared attempt(const Recipe& recipe, PythonStart& python, ImportView& imports,
                          std::optional<ProcessContents>* contents = nullptr);
  // Repeats the attempt that has left `contents`, with another pid.
  static std::optional<PidPlaces> find_pid(Recipe recipe, std::size_t readings, ImportView imports,
                                           const ProcessContents& contents);

  std::map<Key, std::list<Prepared>> prepared_;
};

}  // namespace quorate::sim::program
