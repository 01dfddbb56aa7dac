// The commands that only `quorate` has, each in a file of its own.
//
// Each function adds its command to the program.
#pragma once

#include "sim/commands/commands.h"

namespace quorate::cli {

void add_bench(Program& program);
void add_system_bench(Program& program, const sim::NodeKind& programs);
void add_node(Program& program);
void add_demo(Program& program);
void add_stress(Program& program);
void add_check(Program& program);
void add_manual(Program& program);
void add_init(Program& program);
void add_run(Program& program);
// Also adds --test to the command `run`.
void add_test(Program& program);
// Takes the words after -- for `init`, `run` and `test`, as the parser would split one like [a,b].
using CommandWords = std::vector<std::string>;
void take_lone_command(Program& program, std::vector<std::string>& words);
// Adds --real to the command `replay`.
void add_replay_for_real(Program& program);

}  // namespace quorate::cli
