// quorate init: for a COMMAND, several --node, a Procfile or a compose file; and with --measure
#include "core/base/config/config.h"
#include "sim/cli/commands.h"
#include "sim/cli/init_compose.h"
#include "sim/cli/init_nodes.h"
#include "sim/cli/init_server.h"
#include "sim/cli/subject.h"
#include "sim/harness/commands/cli.h"
#include "sim/support/text/strings.h"

namespace quorate::cli {

namespace {

struct InitArguments {
  std::vector<std::string> words;
  std::string file = "system.json";
  std::int64_t nodes = 0;
  std::vector<std::string> not_secret;
  std::vector<std::string> node_commands;
  std::string measured;
};

#if QUORATE_RUNS_PROGRAMS

int init(const InitArguments& given) {
  const std::vector<std::string>& words = given.words;
  const bool needs_words = given.node_commands.empty() && given.measured.empty();
  if (needs_words && words.empty())
    throw BadInput("init: a command must follow --; or use --node, a Procfile or a compose file");
  if (!needs_words && !words.empty())
    throw BadInput("init: --node and --measure take one word each; put a command in quotes");
  if (!given.measured.empty()) return measure_system(given.measured);
  if (given.file == "-") throw BadInput("init: --out must name a file");
  if (is_taken(given.file))
    throw BadInput("init: " + given.file + " is there already; --out names another file");
  const std::set<std::string> not_secret(given.not_secret.begin(), given.not_secret.end());
  if (words.size() == 1 && is_compose_file(words.front())) {
    if (given.nodes != 0)
      throw BadInput("init: a compose file says itself how many nodes there are");
    return init_from_compose(words.front(), given.file, not_secret);
  }
  const bool is_procfile = words.size() == 1 && sim::contains_ignoring_case(
                                                    sim::without_folder(words.front()), "procfile");
  if (given.nodes != 0 && is_procfile)
    throw BadInput("init: a Procfile says itself how many nodes there are");
  return init_from_nodes(is_procfile ? nodes_of_procfile(words.front())
                         : words.empty()
                             ? pasted_nodes(given.node_commands)
                             : nodes_of_command(words, static_cast<std::size_t>(given.nodes)),
                         given.file, not_secret);
}

#endif

}  // namespace

void add_init(Program& program) {
  Command& command =
      program.add("init", "Write a system file, for a server's command or a compose file");
  auto& given = command.calls<InitArguments>([]([[maybe_unused]] const InitArguments& request) {
#if QUORATE_RUNS_PROGRAMS
    return init(request);
#else
    return refuse_programs();
#endif
  });
  command.after_dashes = &given.words;
  command.add("COMMAND", &given.words,
              "the server and its arguments, after --; or a Procfile or a compose file");
  command.add("--out FILE", &given.file,
              "the file to write, which must be new (default: system.json)");
  command
      .add("--nodes", &given.nodes,
           "the number of nodes (default: 3 if the command has {id}, {address} or {addresses}, "
           "otherwise 1)")
      .within(1, sim::kMaxNodes);
  command
      .add("--not-secret NAME", &given.not_secret,
           "write these values of .env or your shell into the system file, such as PORT,DB_USER")
      .comma_separated();
  command
      .add("--node COMMAND", &given.node_commands,
           "the command of one node, in quotes; repeat it for each node")
      .excludes("--nodes");
  command
      .add("--measure FILE", &given.measured,
           "measure failover, warm-up and storage with the client of this system file, and update "
           "the file; if it has no client, look for one")
      .excludes("--node", "--nodes", "--out", "--not-secret");
  command.footer =
      "The command runs only in the simulator, where each node has a private view of\n"
      "the current folder. quorate sees where the server listens, and tries\n"
      "a write and a read in RESP and HTTP. If neither works, it leaves you two HTTP\n"
      "requests or a client in Python to fill in; --measure then does the rest.\n"
      "To pass the nodes a list HOST:PORT,..., write '{each:{address}:8000}', or\n"
      "'{others:{address}:8000}' for one without the node itself.\n"
      "A compose file (.yaml or .yml) is read by `docker compose`, and nothing is run.\n"
      "The output of `docker compose config --format json` (.json) needs no docker.";
}

}  // namespace quorate::cli
