#include "sim/cli/init_server.h"

#include <unistd.h>

#include <iostream>

#include "sim/cli/client_skeleton.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/out_file.h"
#include "sim/program/preflight/node_keys.h"
#include "sim/program/preflight/survey.h"
#include "sim/program/system/date.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/weaker_promises.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/system/result_mark.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::cli {

namespace {

namespace fs = std::filesystem;
using sim::program::object_for;
using sim::program::Survey;
using sim::reading::JsonObject;

// A system file in the making.
class SystemDraft : public Survey {
 public:
  explicit SystemDraft(const std::string& path) : out_(output::kSystemFile, path) {
    constexpr std::size_t kMostErrors = 12, kLongestLine = 200;
    file = path;
    folder = fs::weakly_canonical(fs::absolute(file).parent_path());
    say = [](const std::string& sentence) {
      print(reports::wrapped(reports::printable(sentence), 0, text_columns(STDOUT_FILENO)));
    };
    quote = [](const std::string& line) {
      print("  " + sim::reading::shown(line, kLongestLine) + '\n');
    };
    on_error = [this](const std::string& line) {
      if (errors_.size() < kMostErrors && errors_.insert(sim::without_digits(line)).second)
        std::cerr << "  " << sim::reading::shown(line, kLongestLine) << '\n';
    };
  }

  bool save() {
    out_.text() << text();
    const bool is_saved = out_.close();
    sim::unmark_as_result(file);
    return is_saved;
  }

  // Measures with the client, or else leaves one for `port` to fill in. Returns the exit code.
  int finish(const std::optional<Port>& port) {
    std::string to_do;
    if (find(keys, "client") != nullptr) {
      if (port && !save()) return kNotWritten;
      to_do = measure();
      if (!save()) return kNotWritten;
      if (to_do.empty()) to_do = objection_of_sweep();
      if (!to_do.empty()) to_do += " Then:";
    } else if (!port) {
      throw BadInput("init: " + sim::program::host_name_of(sim::first_of(portless).value(), {}) +
                     " has no port, unlike other nodes; give it a role of its own");
    } else if (to_do = add_blank_client(*port); to_do.empty()) {
      return kNotWritten;
    }
    state_promise();
    promise_service();
    if (!save()) return kNotWritten;
    print("\nWrote " + reports::printable(file) + ":\n" + text() + '\n');
    say(to_do.empty() ? "Next:" : to_do);
    return exit_code(
        kFine, print((to_do.empty() ? "" : line_for({"init", "--measure"})) + line_for({"sweep"})));
  }

  std::string line_for(const std::vector<std::string>& words) const {
    return "  " + shown_command(reports::ShellCommand{{"quorate"}}.with(words).with({file})) + '\n';
  }

 private:
  std::string text() const { return json_in(sim::reading::JsonLayout::expanded, keys) + '\n'; }

  // It is the default, but nothing else would ask whether the store makes that promise.
  void state_promise() {
    if (find(keys, "promises") != nullptr || find(keys, "workload") != nullptr) return;
    keys.push_back({"promises", "linearizable"});
    say(std::string("The promise `linearizable` forbids stale reads; ") +
        sim::program::kIfReadsMayBeStale + '.');
  }

  // Without this promise, a cluster that elects nobody while a node is down would pass. A user's
  // own promises stay as they are.
  void promise_service() {
    const sim::reading::JsonValue* const promises = find(keys, "promises");
    if (!serves_without_minority || promises == nullptr || promises->text() == nullptr ||
        *promises->text() != "linearizable")
      return;
    sim::program::value_for(keys, "promises") =
        std::vector<std::string>{"linearizable", "serves_without_minority"};
    say("Writes went on without each minority of the nodes that was killed. The promise "
        "`serves_without_minority` requires that in each run.");
  }

  // Starts a sweep that has only the time to try the system out. This process can't, since it has
  // itself run programs. Returns an empty string if a longer sweep would go on.
  std::string objection_of_sweep() const {
    const sim::ToolResult sweep =
        sim::run_tool({fs::read_symlink("/proc/self/exe"), "sweep", "calm", "--system", file,
                       "--for", "1ms", "--first-seed", "1", "--jobs", "1", "--json"});
    if (sweep.output.empty()) {
      print("\nA sweep would end at its first run:\n" + sweep.errors);
      return "Correct the client or the server, as the message above says.";
    }
    const sim::reading::JsonValue result = sim::reading::parse_json(sweep.output, "the sweep");
    for (const sim::reading::JsonValue& warning : *find(*result.object(), "warnings")->list())
      if (*find(*warning.object(), "name")->text() == "idle_node")
        say(*find(*warning.object(), "text")->text() + '.');
    return {};
  }

  // Returns what the user must fill in, or an empty string after a complaint.
  std::string add_blank_client(const Port& port) {
    if (port.protocol == "HTTP") {
      const std::string url = "http://" + authority_for(port, keys) +
                              std::string(sim::program::kPathToFillIn) + "/{key}";
      keys.push_back(
          {"client", JsonObject{{"write", "PUT " + url + " {value}"}, {"read", "GET " + url}}});
      return "No usual HTTP request has written a value that was read back. Fill in the client's "
             "two requests, and check their port. If a read gets JSON, add a path such as "
             R"("value": "/value". Then:)";
    }
    std::string name = "client.py";
    for (int n = 2; is_taken(fs::path(folder) / name); ++n)
      name = "client" + std::to_string(n) + ".py";
    sim::program::set_for_nodes(sim::program::keys_of_servers(keys), "server", port.servers);
    keys.push_back(
        {"client", "python3 {here}/" + name + (port.is_tcp ? " tcp" : " udp") + " {server}"});
    const std::string path = fs::path(file).replace_filename(name);
    if (!write_file("--out", path, kClientSkeleton)) return {};
    sim::unmark_as_result(path);
    return "No built-in client fits, so fill in write() and read() of " + path + ". Then:";
  }

  OutFile out_;
  std::set<std::string> errors_;  // those that were shown, without their digits
};

void add_nodes(const GivenNodes& nodes, sim::NodeSet chosen, JsonObject& keys) {
  std::vector<std::string> runs;
  for (const NodeId id : sim::EachOf{chosen}) runs.push_back(nodes.all[id.value() - 1].run);
  keys.push_back({"nodes", runs.size()});
  sim::program::set_for_nodes(keys, "run", runs);
  for (int number = 0; const NodeId id : sim::EachOf{chosen})
    if (const std::string& port = nodes.all[id.value() - 1].port; !port.empty())
      object_for(keys, "node-" + std::to_string(++number))
          .push_back({"env", JsonObject{{"PORT", port}}});
}

// Clients ask every node of one role, so the nodes without a port get another.
JsonObject with_nodes(JsonObject keys, const GivenNodes& nodes, sim::NodeSet portless = 0) {
  const sim::NodeSet servers =
      sim::first_nodes(static_cast<std::uint32_t>(nodes.all.size())) & ~portless;
  if (portless != 0) keys.insert(keys.end(), {{"clients_ask", "node"}, {"roles", JsonObject()}});
  add_nodes(nodes, servers, sim::program::keys_of_servers(keys));
  if (portless != 0) add_nodes(nodes, portless, object_for(object_for(keys, "roles"), "worker"));
  return keys;
}

std::optional<Survey::Port> start_nodes(SystemDraft& draft, JsonObject common,
                                        const GivenNodes& nodes, bool is_in_order) {
  draft.keys = with_nodes(common, nodes);
  if (is_in_order)
    draft.keys.push_back(common.emplace_back(
        sim::reading::JsonMember{"start_apart_ms", draft.find_start_apart_ms()}));
  std::optional<Survey::Port> port = draft.find_client();
  // Roles would change the values of placeholders.
  if (port || sim::contains_any(nodes.all.front().run, {"{id}", "{address"})) return port;
  draft.say("Some nodes have no port, so they get the role `worker`. Clients ask all others.");
  draft.keys = with_nodes(common, nodes, draft.portless);
  if (is_in_order)
    object_for(object_for(draft.keys, "roles"), "worker").push_back({"after", "node"});
  return draft.find_client();
}

}  // namespace

bool is_taken(const fs::path& path) {
  std::error_code none;
  return fs::exists(fs::symlink_status(path, none));
}

int init_from_nodes(GivenNodes nodes, const std::string& file,
                    const std::set<std::string>& not_secret) {
  if (nodes.all.size() > sim::kMaxNodes)
    throw BadInput("init: a system has at most " + std::to_string(sim::kMaxNodes) + " nodes");
  SystemDraft draft(file);
  JsonObject common{{"project", fs::relative(nodes.folder, draft.folder).string()}};
  common.push_back({"date", sim::program::date_after_files_in(nodes.folder, std::time(nullptr))});
  if (nodes.has_env_file)
    common.push_back(
        {"env_file",
         (fs::relative(nodes.folder, draft.folder) / ".env").lexically_normal().string()});
  for (const std::string& name : not_secret)
    if (nodes.variables.contains(name))
      object_for(common, "env").push_back({name, nodes.variables.extract(name).mapped()});
    else if (!std::ranges::contains(
                 sim::program::values_around(fs::weakly_canonical(fs::absolute(nodes.folder))),
                 name, &sim::program::FoundValue::name))
      complain("warning: --not-secret: no value of .env has the name " +
               reports::printable(sim::reading::in_quotes(name)));
  // A Procfile has its own reference for such a value, and is committed.
  if (!nodes.has_env_file)
    for (const auto& [name, source] : take_ignored_values(nodes, draft.folder, not_secret)) {
      object_for(common, "secrets").push_back({name, source});
      draft.say(
          "The command has the value of " + name +
          ", from a file that git ignores, so each command will read it there. To write it into " +
          file + ", give --not-secret " + name + '.');
    }
  draft.keys = with_nodes(common, nodes);
  if (!draft.save()) return kNotWritten;
  if (!nodes.variables.empty())
    draft.say(
        "Each command will read .env again. Reports hide its secrets, but a pack has the whole "
        "file.");
  std::exception_ptr problem;
  for (const bool is_in_order : nodes.orders) {
    std::optional<Survey::Port> port;
    try {
      port = start_nodes(draft, common, nodes, is_in_order);
    } catch (const std::runtime_error&) {
      if (!problem) problem = std::current_exception();
      continue;
    }
    if (is_in_order)
      draft.say(
          "With `start_apart_ms`, no fault meets the first start. Remove that key if the nodes can "
          "start together.");
    return draft.finish(port);
  }
  draft.say("The start has failed. Remove " + file + " to begin again; or correct it, and then:");
  print(draft.line_for({"init", "--measure"}));
  std::rethrow_exception(problem);
}

int measure_system(const std::string& file) {
  const sim::reading::JsonValue keys =
      sim::reading::parse_json(sim::reading::read_text_file(file), file);
  if (keys.object() == nullptr) throw BadInput(file + ": a system file is a JSON object");
  SystemDraft draft(file);
  draft.keys = *keys.object();
  if (member_of(&keys, "client") != nullptr) return draft.finish({});
  for (const char* const check : {"test", "finally", "agree"})
    if (member_of(&keys, check) != nullptr)
      throw BadInput(file + R"(: only a system with a "client" of registers can be measured)");
  return draft.finish(draft.find_client());
}

}  // namespace quorate::cli
