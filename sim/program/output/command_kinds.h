// The kinds of command in a system file, and how a backend is to treat each of them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "sim/linux/interface/command_id.h"

namespace quorate::sim::program {

enum class CommandKind : std::uint8_t {
  node,    // `run`, `join`, or their upgrades
  client,  // reads requests, and writes answers
  step,    // `setup`, `init` or `ready`
  action,
  test,   // a copy of `test`, or `finally`
  agree,  // its standard output is compared
};

// The commands in the list `test` are numbered from 0.
inline constexpr int kNumberOfFinally = -1;

constexpr CommandId command_id(CommandKind kind, int number = 0) {
  using enum CommandKind;
  const CommandTraits traits{
      .is_server = kind == node,
      .may_be_daemon = kind == node || kind == client,
      .has_input_channel = kind == client,
      .has_output_channel = kind == client || kind == agree,
      .may_be_held = kind != step,
      .records_exit_stack = kind != client,
      // The other kinds start with varying pids, so their process images would rarely be reused.
      .starts_from_image = kind == node || kind == client || kind == test,
      // A test may have written the file on another machine, and the report then says so.
      .notes_missing_files = kind == test && number == kNumberOfFinally};
  return {kind, number, traits};
}
static_assert(command_id(CommandKind::node) == CommandId());

inline constexpr CommandId kFinally = command_id(CommandKind::test, kNumberOfFinally);

constexpr CommandId id_of_test(std::size_t nth) {
  return command_id(CommandKind::test, static_cast<int>(nth));
}

}  // namespace quorate::sim::program
