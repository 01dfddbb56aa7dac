#include "sim/cli/run.h"

#include "reports/utf8.h"
#include "sim/cli/commands.h"
#include "sim/cli/system_options.h"
#include "sim/commands/as_typed.h"
#include "sim/store/store_kind.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/program/cpu/own_place.h"
#endif

namespace quorate::cli {

namespace {

// A scenario's file may follow --, too.
bool is_program(const std::string& word) {
  return word.starts_with("pytest") || word.starts_with("python") ||
         (!word.ends_with(".json") && ::access(word.c_str(), X_OK) == 0);
}

}  // namespace

int run(int argc, char** argv) {
#if QUORATE_RUNS_PROGRAMS
  sim::program::leave_room_for_programs(argv);
#endif
  const Program bare{
      .name = "quorate",
      .help =
          "Deterministic simulation testing for distributed systems. quorate runs unchanged\n"
          "Linux programs as a cluster, with crashes, power losses, partitions and delays,\n"
          "and checks what their clients are told. Each failure has a seed that replays it.\n"
          "\n"
          "The same harness is a C++ library for testing replication code: see library.md\n"
          "in the manual. Without a system file, commands test a built-in key-value store.",
      .footer =
          "To begin:\n"
          "  quorate test -- ./raft.test\n"
          "  quorate init -- ./server {id} {addresses}\n"
          "  quorate sweep system.json\n"
          "\n"
          "Or, with the built-in store:\n"
          "  quorate replay five_records --trace\n"
          "  quorate sweep general_swarm"};
  Program program = bare;
  const sim::StoreKind store;
  add_init(program);
  add_run(program);
  add_test(program);
  for (const auto add : {add_sweep, add_replay, add_why, add_shrink, add_explore, add_merge,
                         add_scenarios, add_checks})
    add(program, store);
  for (const auto add : {add_check, add_bench, add_manual, add_demo})
    add(program);
  add_mistakes(program, store);
  for (const auto add : {add_node, add_stress}) add(program);
  program.command("init").heading = "Test a program";
  program.command("replay").heading = "Understand a failure";
  program.command("explore").heading = "More commands";
  program.command("demo").heading = "The built-in store";
  add_system_options(program);
  add_real_options(program);
  run_store_for_real(program);
  std::vector<std::string> names;
  for (const Command& command : program.commands) names.push_back(command.name);
  if (argc > 0) set_program(argv[0], names);
  std::vector<std::string> words(argv, argv + argc);
  take_lone_command(program, words);
  const bool names_programs = take_programs(program, words);
  if (const auto rest = std::ranges::find(words, "--");
      rest < words.end() - 1 && words[1] == "sweep" && is_program(rest[1])) {
    program.command("sweep").action = [line = command_line_of({rest, words.end()})]() -> int {
      throw BadInput(
          "sweep takes scenarios or a system file. To sweep a test program:\n  quorate test " +
          reports::printable(line));
    };
  }
  std::vector<char*> changed;
  for (std::string& word : words) changed.push_back(word.data());
  const auto count = static_cast<int>(changed.size());
  return names_programs ? run_with_programs(bare, count, changed.data())
                        : run_program(program, count, changed.data());
}

}  // namespace quorate::cli
