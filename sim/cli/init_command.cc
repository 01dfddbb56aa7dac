// quorate init [--out FILE] [--nodes N] -- COMMAND, and quorate init [--out FILE] COMPOSE-FILE
#include <algorithm>
#include <filesystem>

#include "core/base/config/config.h"
#include "sim/cli/client_skeleton.h"
#include "sim/cli/commands.h"
#include "sim/cli/init_compose.h"
#include "sim/cli/subject.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/program/preflight/survey.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;
using sim::program::Survey;

struct InitArguments {
  std::vector<std::string> words;
  std::string file = "system.json";
  std::int64_t nodes = 0;
  std::vector<std::string> not_secret;
};

#if QUORATE_RUNS_PROGRAMS

bool is_taken(const fs::path& path) {
  std::error_code none;
  return fs::exists(fs::symlink_status(path, none));
}

// Commands start in /data, so the files of the current folder are named from the system file's.
// Folders stay as they are, except in Java's class path: most are for the node's data.
std::string run_line(std::vector<std::string> words, const fs::path& folder) {
  std::error_code none;
  bool is_argument = false;
  for (std::size_t n = 0; n < words.size(); ++n) {
    std::string& word = words[n];
    const std::size_t start = word.find('=') + 1;
    const fs::path file = word.substr(start);
    const std::string path = fs::absolute(file, none).lexically_normal().lexically_relative(folder);
    const bool is_classes = n > 0 && (words[n - 1] == "-cp" || words[n - 1] == "-classpath");
    const bool may_be_file = is_argument || start > 0 || file.has_parent_path();
    is_argument = is_argument || start == 0;
    if (!may_be_file || file.is_absolute()) continue;
    if (fs::is_regular_file(file, none) || (is_classes && fs::exists(file, none)))
      word = word.substr(0, start) + (start > 0 || is_classes ? "{here}/" : "./") + path;
  }
  return command_line_of(words);
}

std::string words_of(const Survey::Port& port) {
  std::string text = "It listens on " + port.place;
  if (port.authority.empty()) return text + ", which clients can't reach.";
  if (!port.is_tcp) return text + ", for UDP.";
  if (!port.protocol.empty()) return text + ", and speaks " + port.protocol + " there.";
  if (port.is_for_peers) return text + ", for the other nodes.";
  return text + (port.answer.empty() ? "." : ", and says " + sim::reading::in_quotes(port.answer));
}

// The key `client` for the skeleton.
std::string client_line(const std::string& file, const Survey::Port& port) {
  std::string server = port.authority;
  if (server.find("{id}") != server.npos)
    server = "{each:" + server + '}';
  else if (server.starts_with('{'))
    server.replace(0, server.find(':'), "{node}");
  return "python3 ./" + file + (port.is_tcp ? " tcp " : " udp ") + server;
}

// What the user should check in the file.
std::vector<std::string> assumptions_of(const Survey& found) {
  std::vector<std::string> all;
  if (const sim::reading::JsonObject* const http = found.client.object()) {
    if (find(*http, "confirmed") != nullptr)
      all.emplace_back(R"(The status in "confirmed" is taken to mean that a write has happened.)");
    if (find(*http, "missing") != nullptr)
      all.emplace_back(R"(The status in "missing" is taken to mean that a key has no value, so )"
                       "it must not stand for other errors, too.");
  }
  if (found.storage == Survey::Storage::memory)
    all.emplace_back(
        "It wrote nothing to its disk for that write, so no node will crash. Remove "
        R"("without" if it must survive crashes.)");
  if (found.storage == Survey::Storage::buffered)
    all.push_back("It holds " + sim::reading::shown(found.data_file, 100) +
                  " open, but that write was not seen to reach it, so a crash may lose the write. "
                  R"(If that is intended, add "without": "crash".)");
  if (found.storage == Survey::Storage::unsynced)
    all.emplace_back(
        "It confirmed that write before any sync, so a power loss may lose it. If "
        R"(that is intended, add "without": "power_loss".)");
  return all;
}

int init(const InitArguments& given) {
  const std::vector<std::string>& words = given.words;
  using namespace sim::reading;
  constexpr std::uint64_t kCallsOfSlowStart = 400;  // less than Python, Node and Java make
  constexpr std::int64_t kSlowStartMs = 200, kLeastFailoverMs = 100;
  if (words.empty()) throw BadInput("init: a command must follow --, or name a compose file");
  if (given.file == "-") throw BadInput("init: --out must name a file");
  if (is_taken(given.file))
    throw BadInput("init: " + given.file + " is there already; --out names another file");
  if (words.size() == 1 && is_compose_file(words.front())) {
    if (given.nodes != 0)
      throw BadInput("init: a compose file says itself how many nodes there are");
    return init_from_compose(words.front(), given.file, given.not_secret);
  }
  if (!given.not_secret.empty()) throw BadInput("init: --not-secret needs a compose file");
  OutFile out("--out", given.file);
  const fs::path folder = fs::weakly_canonical(fs::absolute(given.file)).parent_path();
  const std::string run = run_line(words, folder);
  const bool is_cluster = std::ranges::any_of(
      Words{"{id}", "{address", "{each:"}, [&](auto part) { return run.find(part) != run.npos; });
  const std::int64_t nodes = given.nodes != 0 ? given.nodes : is_cluster ? 3 : 1;
  JsonObject keys{{"nodes", nodes}, {"run", run}};
  const Survey found = sim::program::survey(keys, folder);

  std::string text, skeleton;
  const auto say = [&](const std::string& sentence) {
    text += reports::wrapped(reports::printable(sentence), 0, text_columns(STDOUT_FILENO));
  };
  say("The command ran in the simulator, on " +
      reports::counted(static_cast<std::uint64_t>(nodes), "node") +
      (is_cluster || nodes > 1 ? "." : ". One with {id}, {address} or {addresses} gets three."));
  for (const Survey::Port& port : found.ports) say(words_of(port));
  if (found.client.is_null()) {
    skeleton = "client.py";
    for (int n = 2; is_taken(folder / skeleton); ++n)
      skeleton = "client" + std::to_string(n) + ".py";
    const Survey::Port& port = found.ports.front();
    keys.push_back({"client", client_line(skeleton, port)});
    say(port.protocol == "HTTP"   ? "No usual HTTP request has written a value that was read back."
        : port.protocol == "RESP" ? "No SET was read back; the first got: " + shown(port.answer, 99)
                                  : "It speaks neither RESP nor HTTP, so it needs its own client.");
  } else {
    keys.push_back({"client", found.client});
    say("A write was confirmed, and read back.");
  }
  if (found.ready_ms >= kSlowStartMs || found.start_calls >= kCallsOfSlowStart) {
    keys.push_back({"warm_up_ms", (found.ready_ms * 3 / 2 / 1000 + 1) * 1000});
    say("It is ready after " + std::to_string(found.ready_ms) + " simulated ms and " +
        reports::grouped(found.start_calls) + " system calls, so runs begin after a warm-up.");
  }
  if (found.failover_ms >= kLeastFailoverMs) {
    keys.push_back({"failover_ms", (found.failover_ms + 99) / 100 * 100});
    say("With one node killed, a write took up to " + std::to_string(found.failover_ms) + " ms.");
  }
  if (found.storage == Survey::Storage::memory) keys.push_back({"without", "crash"});
  std::ranges::for_each(assumptions_of(found), say);

  const std::string system = json_in(JsonLayout::expanded, keys) + '\n';
  skeleton = skeleton.empty() ? "" : fs::path(given.file).replace_filename(skeleton);
  out.text() << system;
  if (!out.close() || (!skeleton.empty() && !write_file("--out", skeleton, kClientSkeleton)))
    return kNotWritten;
  text += "\nWrote " + reports::printable(given.file) + ":\n" + system + '\n';
  say(skeleton.empty() ? "Next:" : "Wrote " + skeleton + ". Fill in its write() and read(), then:");
  const reports::ShellCommand next{{"quorate", "sweep", given.file}};
  return exit_code(kFine, print(text + "  " + shown_command(next) + '\n'));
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
  command.add("COMMAND", &given.words, "the server and its arguments, after --; or a compose file");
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
  command.footer =
      "The command runs only in the simulator, in an empty folder; {here} stands for\n"
      "the folder of the system file. quorate sees where the server listens, and tries\n"
      "a write and a read in RESP and HTTP. If neither works, it also writes a client\n"
      "in Python for you to fill in.\n"
      "A compose file (.yaml or .yml) is read by `docker compose`, and nothing is run.\n"
      "The output of `docker compose config --format json` (.json) needs no docker.";
}

}  // namespace quorate::cli
