#include "sim/cli/init_server.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <span>

#include "reports/text/screen.h"
#include "sim/cli/client_skeleton.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/preflight/node_keys.h"
#include "sim/program/preflight/survey.h"
#include "sim/program/system/system.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;
using sim::program::Survey;
using sim::program::value_for;
using sim::reading::JsonObject;

std::string words_of(const Survey::Port& port) {
  std::string text = "It listens on " + port.place;
  if (port.authority.empty()) return text + ", which clients can't reach.";
  if (!port.is_tcp) return text + ", for UDP.";
  if (!port.protocol.empty()) return text + ", and speaks " + port.protocol + " there.";
  if (port.is_for_peers) return text + ", for the other nodes.";
  return text + (port.answer.empty() ? "." : ", and says " + sim::reading::in_quotes(port.answer));
}

std::string words_on_unclear_status(const Survey& found) {
  const std::string status = std::to_string(found.unclear_status);
  const std::string text = "A read of a key without a value gets the status " + status;
  if (found.node_with_unclear_status.empty())
    return text + R"(. If no other error has that status, give the client "missing": [)" + status +
           "].";
  return text + ", but so does a read of a written key at " + found.node_with_unclear_status +
         R"(. Give the client "missing": [)" + status +
         R"(], and in "missing_body" some words that only the first answer has. It was: )" +
         sim::reading::in_quotes(found.unclear_body) + '.';
}

// What the user should check in the file.
std::vector<std::string> assumptions_of(const Survey& found) {
  std::vector<std::string> all;
  if (const sim::reading::JsonObject* const http = found.client.object()) {
    if (find(*http, "confirmed") != nullptr)
      all.emplace_back(R"(The status in "confirmed" is taken to mean that a write has happened.)");
    if (find(*http, "missing") != nullptr)
      all.emplace_back(R"(The status in "missing" is taken to mean that a key has no value, so )"
                       "no other error may have that status.");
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

// A system file in the making, and the report on it.
class SystemDraft {
 public:
  SystemDraft(const std::string& file, JsonObject keys)
      : file_(file), out_("--out", file), keys_(std::move(keys)) {}

  void say(const std::string& sentence) {
    text_ += reports::wrapped(reports::printable(sentence), 0, text_columns(STDOUT_FILENO));
  }

  void add_client(const Survey& found) {
    for (const Survey::Port& port : found.ports) say(words_of(port));
    const Survey::Port& port = found.ports.front();
    if (port.needs_servers()) sim::program::set_for_nodes(keys_, "server", port.servers);
    if (!found.client.is_null()) {
      keys_.push_back({"client", found.client});
      say("A write was confirmed, and read back.");
      if (found.unclear_status != 0) to_do_ = words_on_unclear_status(found) + " Then:";
    } else if (port.protocol == "HTTP") {
      add_blank_requests(port);
      for (const Survey::Port& other : std::span(found.ports).subspan(1))
        if (other.protocol == "HTTP")
          say("The requests go to " + port.place + "; change that if " + other.place +
              " is the port for clients.");
    } else {
      add_skeleton(port);
    }
  }

  // Keeps a longer warm-up, and any `without`, since the user may have reasons for them.
  void add_measurements(const Survey& found) {
    constexpr std::uint64_t kCallsOfSlowStart = 400;  // less than Python, Node and Java make
    constexpr std::int64_t kSlowStartMs = 200, kLeastFailoverMs = 100, kMostFailoverMs = 60'000;
    if (found.ready_ms >= kSlowStartMs || found.start_calls >= kCallsOfSlowStart) {
      sim::reading::JsonValue& warm_up = value_for(keys_, "warm_up_ms");
      const std::int64_t stated =
          warm_up.number() != nullptr ? warm_up.number()->as_int64().value_or(0) : 0;
      warm_up = std::max(stated, (found.ready_ms * 3 / 2 / 1000 + 1) * 1000);
      say("It is ready after " + std::to_string(found.ready_ms) + " simulated ms and " +
          reports::grouped(found.start_calls) + " system calls, so runs begin after a warm-up.");
    }
    if (found.failover_ms >= kLeastFailoverMs) {
      value_for(keys_, "failover_ms") =
          std::min((found.failover_ms + 99) / 100 * 100, kMostFailoverMs);
      say("With one node killed, a write took up to " + std::to_string(found.failover_ms) + " ms.");
      show_failover(found);
    }
    if (!found.leads.empty() && find(keys_, "log_lines") == nullptr) {
      say("If only a node that has itself become leader prints such a line, add this key. "
          "quorate then checks that no term has two leaders:");
      text_ += R"(  "log_lines": )" +
               reports::printable(json_line(JsonObject{{"leads", found.leads}})) + '\n';
    }
    if (find(keys_, "without") != nullptr) return;
    if (found.storage == Survey::Storage::memory) keys_.push_back({"without", "crash"});
    for (const std::string& assumption : assumptions_of(found)) say(assumption);
  }

  int write() {
    const std::string system = json_in(sim::reading::JsonLayout::expanded, keys_) + '\n';
    out_.text() << system;
    if (!out_.close() || (!skeleton_.empty() && !write_file("--out", skeleton_, kClientSkeleton)))
      return kNotWritten;
    text_ += "\nWrote " + reports::printable(file_) + ":\n" + system + '\n';
    say(to_do_.empty() ? "Next:" : to_do_);
    if (!to_do_.empty()) show_command({{"quorate", "init", "--measure", file_}});
    show_command({{"quorate", "sweep", file_}});
    return exit_code(kFine, print(text_));
  }

 private:
  void show_command(const reports::ShellCommand& command) {
    text_ += "  " + shown_command(command) + '\n';
  }

  void show_failover(const Survey& found) {
    if (found.failover_lines.empty()) return;
    say("Meanwhile the others printed:");
    const sim::program::System system =
        sim::program::read_system(keys_, file_, folder_around(file_));
    reports::Screen lines(text_columns(STDOUT_FILENO));
    for (const auto& [node, line] : found.failover_lines)
      lines.row("  " + system.name_of(node) + "  ", line, 2);
    text_ += lines.text();
  }

  void add_blank_requests(const Survey::Port& port) {
    const std::string url =
        "http://" + port.authority + std::string(sim::program::kPathToFillIn) + "/{key}";
    keys_.push_back(
        {"client", JsonObject{{"write", "PUT " + url + " {value}"}, {"read", "GET " + url}}});
    say("No usual HTTP request has written a value that was read back.");
    to_do_ =
        R"(Fill in the client's two requests. If a read gets JSON, add a path such as "value": )"
        R"("/value". If a refused write gets the status 200, add "confirmed_body". Then:)";
  }

  void add_skeleton(const Survey::Port& port) {
    std::string name = "client.py", server = port.authority;
    for (int n = 2; is_taken(folder_around(file_) / name); ++n)
      name = "client" + std::to_string(n) + ".py";
    if (!port.servers.empty()) {
      sim::program::set_for_nodes(keys_, "server", port.servers);
      server = "{server}";
    } else if (server.starts_with('{')) {
      server.replace(0, server.find(':'), "{node}");
    }
    keys_.push_back({"client", "python3 ./" + name + (port.is_tcp ? " tcp " : " udp ") + server});
    say(port.protocol == "RESP"
            ? "No SET was read back; the first got: " + sim::reading::shown(port.answer, 99)
            : "It speaks neither RESP nor HTTP, so it needs its own client.");
    skeleton_ = fs::path(file_).replace_filename(name);
    to_do_ = "Wrote " + skeleton_ + ". Fill in its write() and read(), then:";
  }

  const std::string file_;
  OutFile out_;
  JsonObject keys_;
  std::string text_;
  std::string skeleton_;  // the path of the client to write; empty: none
  std::string to_do_;     // what the user must fill in; empty: nothing
};

// Returns whether the nodes speak a built-in protocol, but no write was read back.
bool has_failed_to_write(const Survey& found) {
  return found.client.is_null() &&
         std::ranges::any_of(found.ports, [](const auto& port) { return !port.protocol.empty(); });
}

// Nodes with commands of the same form start together if they can, since faults can then meet
// their first start. Others start in order if they can, and `keys` then says so. The second way is
// also taken if a write works only with it.
Survey survey_nodes(JsonObject& keys, const std::string& folder, bool are_alike) {
  const JsonObject given = keys;
  std::optional<Survey> best;
  std::exception_ptr problem;
  for (const bool is_in_order : {!are_alike, are_alike}) {
    try {
      JsonObject tried = given;
      if (is_in_order)
        tried.push_back({"start_apart_ms", sim::program::find_start_apart_ms(given, folder)});
      Survey found = sim::program::survey(tried, folder, /*is_for_one_host=*/true);
      if (best && found.client.is_null()) break;
      keys = std::move(tried);
      best = std::move(found);
      if (!has_failed_to_write(*best)) break;
    } catch (const BadInput&) {
      if (!problem) problem = std::current_exception();
    } catch (const sim::CannotRun&) {
      if (!problem) problem = std::current_exception();
    }
  }
  if (!best) std::rethrow_exception(problem);
  return *best;
}

}  // namespace

fs::path folder_around(const std::string& file) {
  return fs::weakly_canonical(fs::absolute(file).parent_path());
}

bool is_taken(const fs::path& path) {
  std::error_code none;
  return fs::exists(fs::symlink_status(path, none));
}

int init_from_command(const std::string& run, std::int64_t nodes, const std::string& file) {
  const bool is_cluster = sim::contains_any(run, {"{id}", "{address", "{each:", "{others"});
  if (nodes == 0) nodes = is_cluster ? 3 : 1;
  const JsonObject keys{{"nodes", nodes}, {"run", run}};
  SystemDraft draft(file, keys);
  const Survey found = sim::program::survey(keys, folder_around(file), /*is_for_one_host=*/false);
  draft.say(
      "The command ran in the simulator, on " +
      reports::counted(static_cast<std::uint64_t>(nodes), "node") +
      (is_cluster || nodes > 1 ? "." : ". For a cluster, give each node's command with --node."));
  draft.add_client(found);
  draft.add_measurements(found);
  return draft.write();
}

int init_from_nodes(const std::vector<std::string>& runs, const std::string& file) {
  if (runs.size() > sim::kMaxNodes)
    throw BadInput("init: a system has at most " + std::to_string(sim::kMaxNodes) + " nodes");
  JsonObject keys{{"nodes", runs.size()}};
  sim::program::set_for_nodes(keys, "run", runs);
  const Survey found = survey_nodes(keys, folder_around(file), find(keys, "node-1") == nullptr);
  SystemDraft draft(file, keys);
  draft.say("The cluster ran in the simulator, on " + reports::counted(runs.size(), "node") +
            (find(keys, "start_apart_ms") != nullptr ? " that started one after the other." : "."));
  draft.add_client(found);
  draft.add_measurements(found);
  return draft.write();
}

int measure_system(const std::string& file) {
  const sim::reading::JsonValue keys =
      sim::reading::parse_json(sim::reading::bytes_of_json_file(file), file);
  if (keys.object() == nullptr) throw BadInput(file + ": a system file is a JSON object");
  SystemDraft draft(file, *keys.object());
  draft.say("A write was confirmed.");
  draft.add_measurements(sim::program::measure(*keys.object(), file, folder_around(file)));
  return draft.write();
}

}  // namespace quorate::cli
