// One real machine: a disk, and commands that share PID, mount, IPC and UTS namespaces.
//
// Each command has a user namespace, which identifies its processes. A command can be root in that
// namespace only if the machine has an image.
#pragma once

#include <list>

#include "sim/program/real/disk.h"
#include "sim/program/real/log_files.h"
#include "sim/program/real/root_folder.h"
#include "sim/program/real/stream.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class Machine {
 public:
  struct Command {
    pid_t pid = 0;  // its first process; 0 once that has ended
    std::string user_space;
    Fd listener;  // receives its trapped calls; closed when no process is left
    Fd input;     // keeps the standard input of a project's server open
    Stream log;
    std::shared_ptr<Stream> channel;  // set for a client or `agree`
    Exit exit;
    bool is_reported = false;
  };

  // `system` must outlive this object.
  Machine(const System& system, Party party, bool can_lose_power);

  // Starts `command` in the network namespace `network`, and traps the system calls in `trapped`.
  Command& start(const SystemCommand& command, CommandId id, const Fd& network,
                 const std::set<long>& trapped);
  // Returns the processes of all commands or, with `only_own`, of the node's own commands.
  std::vector<pid_t> processes(bool only_own = false) const;
  // Returns the command to which `process` belongs, or null.
  const Command* command_of(pid_t process) const;
  void signal(int number, bool only_own = false) const;
  // Sends the stop signal, as effects::Terminate describes.
  void ask_to_stop() const;
  // Returns whether any thread that is not in `held` computes or waits for a disk.
  bool is_busy(const std::set<pid_t>& held) const;
  // Lets the next commands get the pids of earlier ones, as after a reboot.
  void reuse_pids() { pids_ahead_.reset(); }

  const Party party;
  const std::string name;
  Disk disk;
  RootFolder root;
  // The init process of the machine's namespaces, or 0. When it dies, all others do. It and the
  // commands are children of this process, which must reap them.
  pid_t init = 0;
  std::list<Command> commands;
  Stream assertions;  // from kAssertionsFile
  LogFiles log_files;

 private:
  int skip_used_pids(bool starts_node);
  void boot(CommandId first);

  std::string host_name_;
  const Container* container_;
  const Project* project_;
  bool has_shared_folder_;
  int starts_ = 0;                 // of its node
  std::optional<int> pids_ahead_;  // its last pid minus the sandbox's, at the last boot()
};

}  // namespace quorate::sim::program::real
