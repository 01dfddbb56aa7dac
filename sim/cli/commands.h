// The commands of `quorate`. Each function adds one to the program.
#pragma once

#include "sim/harness/commands/commands.h"

namespace quorate::cli {

// The commands that work on any Subject. They are defined in subject_commands.cc.
void add_replay(Program& program);
void add_sweep(Program& program);
void add_shrink(Program& program);
void add_why(Program& program);
void add_explore(Program& program);
void add_merge(Program& program);
void add_scenarios(Program& program);
void add_checks(Program& program);

// Each of these has a file of its own.
void add_bench(Program& program);
void add_check(Program& program);
void add_demo(Program& program);
void add_init(Program& program);
void add_manual(Program& program);

// Returns two lines that say where the manual is, without a final line feed.
std::string place_of_manual();
void add_node(Program& program);
void add_run(Program& program);
void add_stress(Program& program);
void add_test(Program& program);

}  // namespace quorate::cli
