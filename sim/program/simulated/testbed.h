// The machines of a system in one worker process: it sets them up once, and gives each run a copy.
//
// Set-up and warm-up do not depend on a run's seed, and have no faults. A run's time 0 is their
// end.
#pragma once

#include <optional>

#include "sim/linux/scheduler/launcher.h"
#include "sim/program/machines/machines.h"
#include "sim/program/simulated/gaps.h"
#include "sim/program/simulated/kept_snapshot.h"

namespace quorate::sim::program {

// Returns the programs' work in this kernel: their system calls, plus a charge for the bytes that
// they read from installed files. Messages and starts are not counted.
std::uint64_t work_in(const Kernel& kernel);

// A line that a program has printed before time 0.
struct EarlyLine {
  Time at;  // by the kernel's clock
  Party machine = 0;
  CommandId command;
  std::string process, text;
};

// All functions throw CannotRun.
class Testbed {
 public:
  // The system and the launcher must outlive this object. Each value of `warm_up` gives the
  // programs different random bytes before time 0.
  Testbed(const System& of, Launcher& launcher, Mechanics mechanics, bool has_distinct_pids = true,
          std::uint64_t warm_up = 0);

  // Runs the set-up and the warm-up on the first call, and returns their cost, as work_in() counts
  // it. Requires that no kernel of a run exists.
  std::uint64_t prepare();
  // Throws if the data of the warm-up leaves no room for the requests of a run. An exit or a wrong
  // answer amid such requests becomes a part of warm_up(). Requires the same.
  void check_room_for_run();

  // Returns the kernel at time 0, which still needs Kernel::attach(). Its nodes run if the system
  // starts early. Repeats the warm-up if its snapshot was dropped, which gives the same kernel.
  // Requires that the previous run's kernel is gone.
  Kernel begin_run();
  // These three describe the time before 0. They require a call of begin_run().
  const WarmUp& warm_up() const { return checked_warm_up_ ? *checked_warm_up_ : warm_up_; }
  const Gaps& gaps() const { return gaps_; }
  const std::vector<EarlyLine>& early_lines() const { return early_lines_; }
  void start_node(Kernel& kernel, Party node, const std::vector<SystemCommand>& commands);
  // Returns the node's disk as its set-up has left it.
  const FileSystem& blank_disk(Party node) const { return blank_disks_.at(node); }
  // Returns the id of the first file that a program can have made or changed on the machine.
  InodeId first_new_file(Party machine) const {
    return is_client(machine) ? client_disk_.end() : first_new_files_.at(machine);
  }
  // These two are as in ClientAccess. `node` is the value of {node}, or 0.
  Started start_client(Kernel& kernel, Party client, Party node);
  bool has_room_for_client(Kernel& kernel, Party client) const;
  // Starts any other command. On a client's machine, the processes and the disk are reset first.
  Started start_own(Kernel& kernel, Party party, const SystemCommand& command, CommandId id);
  // Returns "ID PATH" for each program that was started or runs now, and for each of their
  // libraries.
  std::vector<std::string> build_ids(const Kernel& kernel) const;

  const System& system;

 private:
  Kernel make_warm_kernel();
  void set_up(Kernel& kernel);
  Machine& fresh_client(Kernel& kernel, Party client) const;

  Mechanics mechanics_;
  bool has_distinct_pids_;
  Choice choice_;  // the source of random numbers until time 0
  std::uint64_t work_ = 0;
  FileSystem client_disk_;
  std::map<Party, FileSystem> blank_disks_;
  std::map<Party, InodeId> first_new_files_;
  std::shared_ptr<FileSystem::SharedFiles> shared_files_;  // the present run's {shared}
  Launcher& launcher_;
  bool is_prepared_ = false;
  KeptSnapshot warm_;
  WarmUp warm_up_;
  std::optional<WarmUp> checked_warm_up_;  // with what check_room_for_run() has added
  Gaps gaps_;
  std::vector<EarlyLine> early_lines_;
};

}  // namespace quorate::sim::program
