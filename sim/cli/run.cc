#include "sim/cli/run.h"

#include "sim/cli/commands.h"
#include "sim/cli/system_options.h"
#include "sim/commands/as_typed.h"
#include "sim/store/store_kind.h"

namespace quorate::cli {

int run(int argc, char** argv) {
  const Program bare{
      .name = "quorate",
      .help =
          "A replicated key-value store, and a simulator that tests it: thousands of runs\n"
          "per second, each with different delays, crashes and damage, and all repeatable.",
      .footer =
          "To begin:\n"
          "  quorate scenarios                     list the scenarios\n"
          "  quorate replay five_records --trace   one run, event by event\n"
          "  quorate sweep general_swarm           a thousand runs with random faults"};
  Program program = bare;
  const sim::StoreKind store;
  for (const auto add : {add_replay, add_sweep, add_merge, add_shrink, add_why, add_explore,
                         add_scenarios, add_checks})
    add(program, store);
  for (const auto add : {add_replay_for_real, add_run, add_check, add_demo}) add(program);
  add_mistakes(program, store);
  for (const auto add : {add_bench, add_node, add_stress, add_manual}) add(program);
  add_system_options(program);
  std::vector<std::string> names;
  for (const Command& command : program.commands) names.push_back(command.name);
  if (argc > 0) set_program(argv[0], names);
  std::vector<std::string> words(argv, argv + argc);
  take_lone_command(program, words);
  const bool names_programs = take_programs(program, words);
  std::vector<char*> changed;
  for (std::string& word : words) changed.push_back(word.data());
  const auto count = static_cast<int>(changed.size());
  return names_programs ? run_with_programs(bare, count, changed.data())
                        : run_program(program, count, changed.data());
}

}  // namespace quorate::cli
