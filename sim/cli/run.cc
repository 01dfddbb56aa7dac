#include "sim/cli/run.h"

#include "core/base/config/config.h"
#include "sim/cli/commands.h"
#include "sim/store/store_kind.h"
#include "sim/support/text/shell_command.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/linux/cpu/own_place.h"
#endif

namespace quorate::cli {

int run(int argc, char** argv) {
#if QUORATE_RUNS_PROGRAMS
  sim::program::leave_room_for_programs(argv);
#endif
  if (argc > 0) reports::set_typed_program(argv[0]);
  const sim::StoreKind store;
  Program program{
      .name = "quorate",
      .help =
          "Deterministic simulation testing for distributed systems. quorate runs unchanged\n"
          "Linux programs as a cluster, with crashes, power losses, partitions and delays,\n"
          "and checks what their clients are told. Each failure has a seed that replays it.\n"
          "\n"
          "The same harness is a C++ library for testing replication code: see library.md\n"
          "in the manual. Without a system file, commands test a built-in key-value store.",
      .examples = {"replay five_records --trace", "sweep general_swarm", "test -- ./raft.test",
                   "init -- ./server {id} {addresses}", "sweep system.json"}};
  program.group("Main commands");
  for (const auto add : {add_replay, add_sweep, add_demo}) add(program);
  program.group("Test your own programs");
  for (const auto add : {add_init, add_test, add_run}) add(program);
  program.group("Understand a failure");
  for (const auto add : {add_shrink, add_why}) add(program);
  program.group("The built-in store");
  for (const auto add : {add_node, add_stress}) add(program);
  add_mistakes(program, store);
  program.group("More commands");
  for (const auto add :
       {add_scenarios, add_checks, add_explore, add_merge, add_check, add_bench, add_manual})
    add(program);
  return run_program(program, argc, argv);
}

}  // namespace quorate::cli
