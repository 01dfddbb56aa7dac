// What tells the commands of one machine apart. A backend gets it at a start, and gives it back
// with each line and each exit of that command's processes.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>

namespace quorate::sim::program {

enum class CommandKind : std::uint8_t {
  node,    // one of those that make up a node: `run`, `join`, or their upgrades
  client,  // reads requests, and writes answers
  step,    // `setup`, `init` or `ready`
  action,
  test,   // a copy of `test`, or `finally`
  agree,  // its standard output is compared
};

struct CommandId {
  CommandKind kind = CommandKind::node;
  int number = 0;  // among those of its kind

  bool is_of_node() const { return kind == CommandKind::node; }
  // Whether it lasts, after an exit with 0, for as long as the processes that it has left behind.
  bool may_be_daemon() const { return is_of_node() || kind == CommandKind::client; }
  // Whether the test has the other end of its standard input, and of its standard output.
  bool has_input_channel() const { return kind == CommandKind::client; }
  bool has_output_channel() const { return has_input_channel() || kind == CommandKind::agree; }
  // It runs on a node's machine on behalf of an operator, and is not under test.
  bool is_operators() const { return kind == CommandKind::step || kind == CommandKind::action; }

  friend auto operator<=>(const CommandId&, const CommandId&) = default;
};

inline constexpr CommandId kFinally{CommandKind::test, -1};
// `nth` in the list `test`, from 0.
constexpr CommandId id_of_test(std::size_t nth) {
  return {CommandKind::test, static_cast<int>(nth)};
}

}  // namespace quorate::sim::program
