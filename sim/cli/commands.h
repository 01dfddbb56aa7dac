// The commands of quorate, each in a file of its own.
//
// Each function adds its subcommand to the command line, and returns what runs it.
#pragma once

#include <CLI/CLI.hpp>

#include "sim/commands/cli.h"

namespace quorate::cli {

Command add_replay(CLI::App& app);
Command add_shrink(CLI::App& app);
Command add_explore(CLI::App& app);
Command add_sweep(CLI::App& app);
Command add_merge(CLI::App& app);
Command add_mistakes(CLI::App& app);
Command add_bench(CLI::App& app);
Command add_node(CLI::App& app);
Command add_demo(CLI::App& app);
Command add_stress(CLI::App& app);
Command add_check(CLI::App& app);
Command add_checks(CLI::App& app);
Command add_manual(CLI::App& app);
Command add_scenarios(CLI::App& app);

inline constexpr const char* kScenarioHelp =
    "a scenario: a file, or a name that `quorate scenarios` lists";
inline constexpr const char* kMistakeHelp =
    "switch on a known mistake in the core (`quorate mistakes` lists them)";

}  // namespace quorate::cli
