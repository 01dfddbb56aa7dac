#include "sim/cli/run.h"

#include <map>
#include <string_view>

#include "core/base/config/config.h"
#include "sim/cli/commands.h"
#include "sim/store/store_kind.h"
#include "sim/support/text/shell_command.h"
#if QUORATE_RUNS_PROGRAMS
#include "sim/linux/cpu/own_place.h"
#endif

namespace quorate::cli {

namespace {

void add_short_help(Program& program) {
  const std::map<std::string_view, ShortHelp> by_command{
      {"replay",
       {{"five_records --trace", "general_swarm --seed 42 --page run.html",
         "crashes --seed 3 --system system.json --logs logs"},
        {"--seed", "--mistake", "--trace", "--details", "--json", "--page", "--picture", "--logs",
         "--gdb", "--system", "--real"}}},
      {"sweep",
       {{"general_swarm --seeds 5000", "scenarios --for 5m --failures failures --junit quorate.xml",
         "system.json --without crash"},
        {"--seeds", "--for", "--jobs", "--keep-going", "--mistake", "--details", "--json",
         "--junit", "--failures", "--system", "--without"}}},
      {"demo", {{"--delay-ack follower-2=500ms", "--failover"}}},
      {"init", {{"-- ./server {id} {addresses}", "compose.yaml"}}},
      {"test",
       {{"-- go test ./...", "--for 5m --junit out.xml -- pytest -k cluster"},
        {"--seeds", "--for", "--jobs", "--fail-fast", "--time-limit", "--details", "--json",
         "--junit", "--failures"}}},
      {"run",
       {{"--seed 2 -- python3 race.py", "--test TestRejoin --seed 7 -- ./raft.test"},
        {"--seed", "--test", "--gdb"}}},
      {"shrink",
       {{"general_swarm --seed 3 --mistake skips_crc >smaller.json",
         "crashes --seed 3 --system system.json >smaller.json"},
        {"--seed", "--mistake", "--for", "--jobs", "--system"}}},
      {"why",
       {{"crc_failure_reship --mistake counts_crc_failure",
         "smaller.json --system system.json --page why.html"},
        {"--seed", "--mistake", "--for", "--page", "--details", "--json", "--system"}}},
      {"node", {{"--config cluster.json --id leader"}}},
      {"stress",
       {{"--kills 20 --elected"},
        {"--kills", "--followers", "--leader-too", "--elected", "--seed", "--json"}}},
      {"mistakes",
       {{"quorum", "--find --only skips_crc"}, {"--find", "--only", "--jobs", "--json"}}},
      {"scenarios", {{"snapshot", "--system system.json"}, {"--all", "--json", "--system"}}},
      {"checks", {{"--system system.json"}, {"--system"}}},
      {"explore",
       {{"five_records --only crash,partition"},
        {"--seed", "--mistake", "--faults", "--only", "--jobs", "--system"}}},
      {"merge",
       {{"results --failures failures --junit quorate.xml"},
        {"--failures", "--details", "--json", "--junit", "--system"}}},
      {"check", {{"history.edn --promise snapshot_isolation", "data/follower-1"}}},
      {"bench", {{"--real", "--system system.json"}, {"--json", "--real", "--system"}}},
      {"manual", {{"man >quorate.1"}}},
  };
  for (Command& command : program.commands) command.short_help = by_command.at(command.name);
}

}  // namespace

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
          "The same harness is a C++ library for testing replication code: see the manual's\n"
          "reference/library.md. Without a system file, commands test a built-in key-value\n"
          "store.\n"
          "\n" +
          place_of_manual(),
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
  add_short_help(program);
  return run_program(program, argc, argv);
}

}  // namespace quorate::cli
