// Identifies a command among those of its machine, and says how its processes are to be treated.
//
// A backend gets the id when it starts the command, and returns it with each line of output and
// each exit of the command's processes.
#pragma once

#include <compare>
#include <cstdint>

namespace quorate::sim::program {

// The purpose of a command. The code that starts commands defines the values (command_kinds.h); the
// simulated kernel only compares them.
enum class CommandKind : std::uint8_t;

// All that the simulated kernel knows about a command. The defaults describe a node's server.
struct CommandTraits {
  // The kernel notes whether the processes serve a socket, and keeps the end of their error output.
  bool is_server = true;
  // After an exit with 0, the command lasts as long as the processes that it has left behind.
  bool may_be_daemon = true;
  // The caller gets the other end of the standard input, or of the standard output.
  bool has_input_channel = false, has_output_channel = false;
  // The faults `stall` and `preemption` may pause the command's threads.
  bool may_be_held = true;
  // An exit with an error records the stack of the exiting thread.
  bool records_exit_stack = true;
  // The command starts so often in the same way that a snapshot of the loaded process pays off.
  bool starts_from_image = true;
  // Each lookup of a file that does not exist calls KernelObserver::file_not_found().
  bool notes_missing_files = false;

  friend auto operator<=>(const CommandTraits&, const CommandTraits&) = default;
};

struct CommandId {
  // The first command of a node.
  constexpr CommandId() = default;
  constexpr CommandId(CommandKind its_kind, int its_number, CommandTraits its_traits)
      : kind(its_kind), number(its_number), traits(its_traits) {}

  bool is_of_node() const { return traits.is_server; }

  friend auto operator<=>(const CommandId&, const CommandId&) = default;

  CommandKind kind{};
  int number = 0;  // among the commands of its kind
  CommandTraits traits;
};

}  // namespace quorate::sim::program
