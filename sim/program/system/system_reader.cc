// Reads a system file into a System: read_system() of system.h.
#include <algorithm>
#include <filesystem>
#include <span>
#include <sstream>

#include "core/base/bad_input.h"
#include "reports/model/sweep_warnings.h"
#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/workload/jobs.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/system/container_reader.h"
#include "sim/program/system/date.h"
#include "sim/program/system/placeholders.h"
#include "sim/program/system/role_files.h"
#include "sim/program/system/role_reader.h"
#include "sim/program/system/scaled_swarms.h"
#include "sim/program/system/secrets_reader.h"
#include "sim/program/system/shell_line.h"
#include "sim/program/system/system.h"
#include "sim/program/system/system_keys.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/place.h"
#include "sim/support/json/read_value.h"
#include "sim/support/json/retired.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

// A script may complete a name, as in node-$i. But --node-id and /opt/node-20 name no machine.
bool names_a_node(const std::string& text) {
  static const LinePattern address(R"(127\.0\.1\.|node-([^[:alnum:]]|$|[1-9]([^0-9]|$)))");
  return address.is_in(text);
}

// Checks the structure of the whole file, so that SystemReader can rely on it.
System settings_of(const JsonValue& whole, const Place& at) {
  System system;
  check_structure(whole, at, system_shape());
  read_object(whole, at, system_keys(), system_shape(), "", system);
  return system;
}

class SystemReader {
 public:
  // `founders`: 0 for the fewest that the file allows.
  SystemReader(const JsonValue& whole, const std::string& name, const std::string& folder,
               std::int64_t founders, std::int64_t spares, const TextsByName& chosen)
      : whole_(whole),
        at_(name),
        file_{&whole, at_},
        folder_(host::resolved(folder)),
        system_(settings_of(whole, at_)),
        founders_(static_cast<int>(founders > 0 ? founders : system_.sizes.min)),
        placeholders_(system_, folder_) {
    system_.spares = spares;
    system_.choices = read_choices(file_["choose"].value, at_.key("choose"));
    system_.chosen = with_first_values(system_.choices, chosen);
  }

  System read() {
    read_promises();
    default_variables_ = read_secrets(file_, folder_, system_);
    for (const auto& [name, value] : default_variables_)
      names_addresses_ = names_addresses_ || names_a_node(value);
    read_roles(file_, founders_, system_);
    add_with_linked_folders(folder_, system_.folders);
    read_project();
    for (int id = 1; id <= std::ssize(system_.nodes); ++id) read_node(id);
    add_unnamed_secrets(system_, folder_, json_line(whole_));
    read_client_side();
    for (Role& role : system_.roles) {
      read_actions(role);
      check_membership(role);
    }
    if (system_.promises.contains("every_node_serves")) require_each_node_can_be_asked();
    if (!system_.has_client()) refuse_what_needs_a_client();
    read_date();
    read_allowed_warnings();
    leave_out(file_["without"].texts(), at_.key("without"), system_.offers);
    check_settings();
    const bool asks_localhost = system_.nodes[first_asked() - 1].server.ip == Ip::localhost;
    system_.shares_localhost = (system_.project && asks_localhost) ||
                               (!system_.has_roles && (!names_addresses_ || serves_on_localhost_));
    if (!system_.shares_localhost && asks_localhost)
      system_.hints.insert(
          "The system names a node or its address, so each machine has its own 127.0.0.1. Let "
          "the server listen on {address} or 0.0.0.0, and the client ask {address}.");
    plan_first_start();
    system_.warnings.merge(placeholders_.near_misses);
    for (const fs::path& program : placeholders_.programs) add_folders_of(program, system_.folders);
    check_for_idle_keys();
    check_ok_exits();
    return system_;
  }

  // Requires read().
  std::map<Party, SystemCommand> read_command(const std::string& line, NodeSet nodes) {
    std::map<Party, SystemCommand> commands;
    for (const NodeId node : EachOf{nodes}) {
      const auto id = static_cast<int>(node.value());
      placeholders_.container = system_.container_of(node.value());
      commands[node.value()] = command_of(line, id, Place("--exec"), variables_[id]);
    }
    return commands;
  }

 private:
  const JsonValue* given(std::string_view key) const { return find(*whole_.object(), key); }
  std::string text(std::string_view key) const { return *given(key)->text(); }
  int first_asked() const { return static_cast<int>(first_of(asked_nodes(system_.roles)).value()); }
  int end_of_asked() const { return first_asked() + std::popcount(asked_nodes(system_.roles)); }

  void read_project() {
    const Given key = file_["project"], hide = file_["hide"];
    if (hide && !key) hide.at.complain(R"(this needs "project")");
    if (!key) return;
    if (!host::is_folder(folder_ / text("project")))
      key.at.complain("there is no folder " + in_quotes(text("project")) + " in " +
                      folder_.string());
    Project& project = system_.project.emplace(Project{host::resolved(folder_ / text("project"))});
    const std::string home = host::home_folder();
    for (const std::string& name : hide.texts())
      for (const std::string& path :
           files_matching(fs::path(project.folder) /
                          (name.starts_with("~/") ? home + name.substr(1) : name))) {
        if (path == "/" || (project.folder + '/').starts_with(path + '/'))
          hide.at.complain(in_quotes(name) + " would hide the project itself");
        project.hidden.insert(path);
      }
    for (const std::string& name : hide.texts())
      if (name.contains("{id}"))
        system_.warnings.insert("`hide` has no placeholders, so " + in_quotes(name) +
                                " hides nothing; write * for {id}");
    add_with_linked_folders(project.folder, system_.folders);
    system_.folders.push_back(project_of(project.folder, /*below=*/home));
    system_.hosts += std::string("127.0.0.1 ") + kSharedHostName + '\n';
  }

  // A run without the warm-up must have time for both the start and a recovery.
  void plan_first_start() {
    const bool has_steps =
        system_.starts_early || system_.start_apart_ms > 0 || !system_.last_init.empty();
    system_.starts_early = has_steps || system_.warm_up_ms > 0;
    std::string& why = system_.why_always_warm;
    if (has_steps)
      why = "it has an order, by `init`, `ready`, `start_apart_ms`, roles or images";
    else if (system_.answers_within_ms > 0)
      why = "nodes that are starting could break `answers_within_ms`";
    else if (system_.finally && !system_.has_client())
      why = "without a client, nothing shows that the nodes have started before `finally`";
    else if (2 * system_.warm_up_ms > recovery_ms_of_swarms(system_))
      why = "`warm_up_ms` is more than half of `recover_within_ms`";
    // `quorate init` sets `warm_up_ms` to 0 while it measures the start.
    if (system_.starts_early || !file_["warm_up_ms"])
      leave_out_first_start(file_["without"].texts(), at_.key("without"), system_);
  }

  void check_settings() const {
    if (const std::string problem = LinePattern(system_.follow).problem(); !problem.empty())
      at_.key("follow").complain("this is not a valid regular expression: " + problem);
    if (system_.has_cas) check_operation("cas");
    if (system_.has_deletes) check_operation("deletes");
    if (system_.speaks_http() && !system_.has_registers() && !system_.has_jobs())
      at_.key("workload").complain("this needs a client program");
  }

  void check_operation(const char* key) const {
    if (!system_.has_registers())
      at_.key(key).complain(R"(only the workload "registers" has this)");
    if (system_.speaks_http()) at_.key(key).complain("this needs a client program");
  }

  void refuse_choices_in_images() const {
    for (const System::Node& node : system_.nodes) {
      if (!node.container) continue;
      std::string paths = node.container->folder;
      for (const std::string& volume : node.container->volumes) paths += volume;
      for (const auto& [target, source] : node.container->mounts) paths += target;
      for (const auto& [name, values] : system_.choices)
        if (paths.contains('{' + name + '}'))
          at_.key("choose").key(name).complain(
              "a setting can't be in `workdir`, `volumes` or `mounts`");
    }
  }

  void check_for_idle_keys() {
    refuse_choices_in_images();
    for (const auto& [name, values] : system_.choices)
      if (!placeholders_.used_choices.contains(name))
        system_.warnings.insert("`choose` has no effect on " + in_quotes(name) +
                                ": no command, file or variable has {" + name + '}');
    const std::string idle = " has no effect: the system does not promise `linearizable`";
    if (system_.has_cas && !system_.is_linearizable) system_.warnings.insert("`cas`" + idle);
    if (system_.has_deletes && !system_.checks_deletes())
      system_.warnings.insert("`deletes`" + idle + " or `replicas_agree`");
    for (const Role& role : system_.roles)
      if (const Given exactly = file_["roles"][role.name]["agree_exactly"];
          exactly && !system_.nodes[first_of(role.nodes).value() - 1].agree)
        exactly.at.complain(R"(this needs "agree")");
    if (system_.client_container && !system_.has_client_program() && !system_.has_test() &&
        !system_.finally)
      at_.key("client_image").complain(R"(this needs a client program, "test" or "finally")");
    if (given("agree_exactly") != nullptr && !system_.has_agree())
      at_.key("agree_exactly").complain(R"(this needs "agree")");
    if (system_.max_value_bytes > 0 && !system_.has_registers())
      at_.key("max_value_bytes").complain(R"(only the workload "registers" has this)");
    const auto has_three = [](const Role& role) { return count_of(role.founders) >= 3; };
    if (system_.has_roles && system_.survives_minority && !system_.may_lose_nodes())
      at_.key("promises")
          .complain("no role has a minority to lose; that takes three nodes, or `may_lose`");
    if (system_.survives_damage &&
        (system_.has_roles ? std::ranges::none_of(system_.roles, has_three)
                           : system_.sizes.max < 3))
      system_.warnings.insert(
          "`survives_damage` has no effect: only three or more nodes have a minority");
  }

  // At the top of the file, the key is for those roles that restart.
  void check_ok_exits() const {
    const auto check = [](const Given& key, bool restarts) {
      if (key && !restarts) key.at.complain(R"(this needs "restarts": true)");
    };
    bool any_restarts = false;
    for (const auto& [name, settings] : system_.role_settings) {
      check(file_["roles"][name]["ok_exits"], settings.restarts);
      any_restarts = any_restarts || settings.restarts;
    }
    check(file_["ok_exits"], any_restarts);
  }

  void read_allowed_warnings() {
    Words known(std::begin(reports::kWarningNames), std::end(reports::kWarningNames));
    known.emplace_back(reports::kAllWarnings);
    system_.allowed_warnings = file_["allow"].texts();
    for (const std::string& name : system_.allowed_warnings)
      if (!std::ranges::contains(known, name))
        at_.key("allow").complain("there is no warning " + in_quotes(name) +
                                  did_you_mean_one_of(name, known));
  }

  // Without Placeholders::completed().
  std::string marked(std::string_view text, int id, const Place& at) {
    std::string result = placeholders_.filled(text, id, at);
    names_addresses_ = names_addresses_ || names_a_node(result);
    return result;
  }
  std::string filled(std::string_view text, int id, const Place& at) {
    return placeholders_.completed(marked(text, id, at));
  }
  std::vector<std::string> words_of(const std::string& line, int id, const Place& at,
                                    bool is_request) {
    return placeholders_.completed_words(split_command(marked(line, id, at), at, is_request), at);
  }

  SystemCommand command_of(const std::string& line, int id, const Place& at,
                           const TextsByName& variables) {
    const TextsByName& files = system_.nodes[id - 1].files;
    if (!placeholders_.has_shared_folder && line.contains("{shared}"))
      system_.warnings.insert(
          "only `test` and `finally` have {shared}; elsewhere it stays as it is");
    if (placeholders_.container != nullptr)
      return find_command(*placeholders_.container, words_of(line, id, at, false), variables, files,
                          at);
    if (system_.project) return command_in_project(line, id, at, variables);
    const std::vector<std::string> words = words_of(line, id, at, false);
    SystemCommand command = find_command(words, variables, files, folder_, at);
    note_program(command, words);
    for (std::string& word : std::span(command.words).subspan(1)) {
      if (files.contains((fs::path("/data") / word).lexically_normal())) continue;
      const fs::path real = (folder_ / word).lexically_normal();
      if (starts_with_any(word, {"./", "../", "/"}) && host::is_file(real))
        add_folders_of(word = real, system_.folders);
      else
        hint_at_hidden_files(word);
    }
    return command;
  }

  SystemCommand command_in_project(const std::string& line, int id, const Place& at,
                                   const TextsByName& variables) {
    const System::Node& node = system_.nodes[id - 1];
    const Terminal terminal{system_.project->folder, variables,
                            !node.files.empty() || !node.setup.empty(),
                            std::bind_front(&Placeholders::completed, &placeholders_)};
    SystemCommand command = command_in(terminal, marked(line, id, at), at);
    std::istringstream typed(line);  // any word may begin a command, as in `cd kv && go run .`
    for (std::string word, previous; typed >> word; previous = word)
      note_program(command, word == "run" ? std::vector{previous, word} : std::vector{word});
    // Machines have their own /tmp and /var, but must see the programs and files that are named.
    std::vector<std::string> listed;
    for (const std::string& variable : command.environment) {
      const std::size_t sign = variable.find('=');
      if (variable.starts_with("HOME=") || variable.substr(0, sign).ends_with("PATH"))
        add_listed_folders(variable.substr(sign + 1), listed);
    }
    for (const fs::path folder : listed) add_folders_of(folder / "program", system_.folders);
    std::istringstream words(join(command.words, " "));
    for (std::string word; words >> word;) {
      if (system_.project->hidden.contains(word)) continue;
      const fs::path file = fs::path(terminal.folder) / word;
      if (word.contains('/') && host::is_file(file))
        add_folders_of(file, system_.folders);
      else
        hint_at_hidden_files(word);
    }
    return command;
  }

  void note_program(const SystemCommand& command, const std::vector<std::string>& words) {
    const ProgramHints hints = hints_on_program(words);
    if (!hints.on_build.empty()) system_.hints.insert(hints.on_build);
    if (!hints.on_version.empty()) system_.hints_on_versions.insert(hints.on_version);
    if (command.path.starts_with('/')) add_folders_of(command.path, system_.folders);
  }

  // Only an argument that is a path and nothing else makes its folder visible.
  void hint_at_hidden_files(const std::string& text) {
    const std::string visible = (fs::absolute(folder_) / "").lexically_normal().string();
    for (std::size_t at = 0; (at = text.find("/tmp/", at)) != text.npos; ++at) {
      const std::string path = text.substr(at, text.find_first_of(" \t\"';:&|)", at) - at);
      if (host::exists(path) && !(path + '/').starts_with(visible))
        system_.hints.insert("A node has its own /tmp, which may hide " + in_quotes(path) +
                             ". Put that beside the system file, and name it with {here}.");
    }
  }

  void read_variables(const JsonValue* all, int id, const Place& at, TextsByName& to) {
    if (all == nullptr) return;
    for (const auto& [name, value] : *all->object()) {
      // A value without placeholders, such as /opt/node-20/bin, names no node's address.
      const std::string& text = *value.text();
      hint_at_hidden_files(text);
      to[name] = placeholders_.filled(text, id, at.key(name)) == text
                     ? text
                     : filled(text, id, at.key(name));
    }
  }

  static std::vector<std::string> lines_of(const Given& commands) {
    const Place& at = commands.at;
    const std::vector<std::string> lines = commands.texts();
    if (lines.size() > 1 && !lines.front().contains(' '))
      for (const std::string& line : lines)
        if (line.starts_with('-') || line.starts_with("{a") || line == "{id}" || line == "{node}")
          at.complain("a list is several commands, and " + in_quotes(line) +
                      " is none; write a command with its arguments as one text");
    return lines;
  }

  void read_commands(const Given& commands, int id, std::vector<SystemCommand>& to) {
    for (const std::string& line : lines_of(commands))
      to.push_back(command_of(line, id, commands.at, variables_[id]));
  }

  // Returns the absolute path of a file whose name may be relative to the working folder.
  fs::path path_on_node(const std::string& name, int id, const Place& at) {
    const Project* const project = system_.project_on(id);
    const fs::path folder = project != nullptr ? project->folder : filled("{data}", id, at);
    fs::path path = (folder / filled(name, id, at)).lexically_normal();
    if (!path.has_filename()) at.complain(in_quotes(name) + " is not the name of a file");
    return path;
  }

  void read_files(const Given& files, int id, TextsByName& to) {
    if (!files) return;
    for (const auto& [name, value] : *files.value->object()) {
      const fs::path path = path_on_node(name, id, files.at);
      std::string& text = to[path] = system_.has_roles && path == kHostsFile ? system_.hosts : "";
      for (const std::string& line : files[name].texts())
        text += filled(line, id, files[name].at) + (value.list() != nullptr ? "\n" : "");
    }
  }

  void read_upgrade(const Given& upgrade, int id) {
    System::Node& node = system_.nodes[id - 1];
    read_commands(upgrade["run"], id, node.upgraded_run);
    read_commands(upgrade["join"], id, node.upgraded_join);
    if (node.upgraded_run.empty()) upgrade.at.complain("the key \"run\" is missing");
    if (!node.upgraded_join.empty() && node.join.empty())
      upgrade["join"].at.complain(R"(this replaces "join", which the system lacks)");
  }

  void read_server(const Given& key, int id) {
    const std::optional<Endpoint> server =
        endpoint_of(filled(*key.value->text(), id, key.at), system_.hosts, address_of(id));
    if (!server) key.at.complain("write {address}:PORT, or a port of 127.0.0.1");
    if (system_.choices.contains("server"))
      key.at.complain("`choose` has a setting of the same name; rename that one");
    system_.nodes[id - 1].server = *server;
    serves_on_localhost_ = serves_on_localhost_ || server->ip == Ip::localhost;
  }

  // Makes {server} a placeholder, if the file has that key.
  void offer_servers() {
    for (int id = first_asked(); id < end_of_asked(); ++id)
      if (const Endpoint& server = system_.nodes[id - 1].server; server.is_set())
        placeholders_.servers[id] = to_text(server);
    for (int id = first_asked(); id < end_of_asked() && !placeholders_.servers.empty(); ++id)
      if (!placeholders_.servers.contains(id))
        at_.complain(system_.name_of(id) + R"( lacks the key "server", which other nodes have)");
  }

  void read_node(int id) {
    System::Node& node = system_.nodes[id - 1];
    const Role& role = role_of(system_.roles, NodeId(id));
    const Given of_role = file_["roles"][role.name], of_peers = of_role.or_else(file_);
    const Given own = of_peers["node-" + std::to_string(role.number_of(NodeId(id)))];
    const auto nearest = [&](const char* key) {
      return own[key].or_else(key_of_role(file_, role, key));
    };
    node.container = read_container(nearest, folder_, system_.warnings);
    placeholders_.container = system_.container_of(id);
    variables_[id] = default_variables_;
    if (node.container) variables_[id]["HOSTNAME"] = system_.own_name_of(id);
    if (!node.host_name.empty()) names_addresses_ = true;
    for (const Given& keys : {file_, of_role, own}) {
      read_files(keys["files"], id, node.files);
      read_variables(keys["env"].value, id, keys["env"].at, variables_[id]);
    }
    if (nearest("server") && role.is_asked) read_server(nearest("server"), id);
    const Given log_files = nearest("log_lines")["files"];
    for (const std::string& name : log_files.texts())
      node.log_files.push_back(path_on_node(name, id, log_files.at));
    read_commands(nearest("setup"), id, node.setup);
    read_commands(nearest("run"), id, node.run);
    read_commands(nearest("join"), id, node.join);
    if (nearest("upgrade")) read_upgrade(nearest("upgrade"), id);
    if (NodeId(id) == first_of(role.nodes)) read_commands(of_peers["init"], id, node.init);
    read_commands(own["init"], id, node.init);
    if (const Given ready = nearest("ready"))
      node.ready = command_of(*ready.value->text(), id, ready.at, variables_[id]);
    if (node.container) add_commands_of_image(id, nearest("image").at);
    placeholders_.lists_spares = true;
    if (const Given agree = nearest("agree"))
      node.agree = command_of(*agree.value->text(), id, agree.at, variables_[id]);
    placeholders_.lists_spares = false;
    system_.starts_early = system_.starts_early || !node.init.empty() || node.ready;
    if (node.run.empty())
      of_peers.at.complain(system_.name_of(id) + " has nothing to run: the key \"run\" is missing");
    if (of_role["agree"] && count_of(role.nodes) == 1)
      of_role["agree"].at.complain("this takes two or more nodes");
    if (!system_.settings_of(NodeId(id)).is_once) return;
    node.init.insert(node.init.begin(), node.run.begin(), node.run.end());
    node.one_time_runs = std::exchange(node.run, {}).size();
    node.ready = node.agree = std::nullopt;
  }

  void add_commands_of_image(int id, const Place& at) {
    System::Node& node = system_.nodes[id - 1];
    const Container& container = *system_.container_of(id);
    if (node.run.empty()) node.run = {command_of("{entrypoint} {cmd}", id, at, variables_[id])};
    if (!node.ready && !container.image->health_check.empty())
      node.ready =
          find_command(container, container.image->health_check, variables_[id], node.files, at);
    system_.starts_early = true;
  }

  // Reads all keys whose placeholders refer to the role that clients ask.
  void read_client_side() {
    const Given hosts = file_["files"][kHostsFile];
    system_.client_hosts = system_.hosts;
    for (const std::string& line : hosts.texts())
      system_.client_hosts += filled(line, first_asked(), hosts.at) + '\n';
    placeholders_.has_used_own_role = false;
    placeholders_.container = system_.container_of(first_asked());
    if (system_.has_roles) read_commands(file_["init"], first_asked(), system_.last_init);
    const auto key_of_client = [this](std::string_view key) {
      return key == "image" ? file_["client_image"] : Given{nullptr, at_};
    };
    system_.client_container = read_container(key_of_client, folder_, system_.warnings);
    placeholders_.container = system_.container_of(kFirstClient);
    placeholders_.lists_spares = true;
    read_own_checks();
    offer_servers();
    if (system_.has_client()) read_client();
    placeholders_.servers.clear();
    placeholders_.lists_spares = false;
    if (system_.roles.size() > 1 && !file_["clients_ask"] &&
        (placeholders_.has_used_own_role || system_.has_client()))
      at_.complain(R"(the key "clients_ask" is missing: the role that gets requests, and )"
                   R"(that {node} and {address} mean outside of a role)");
  }

  // For a client's machine. The placeholders `late` get their values at each start.
  SystemCommand client_command_of(const std::string& line, const Place& at, const Words& late) {
    placeholders_.late = late;
    TextsByName variables = default_variables_;
    read_variables(given("env"), first_asked(), at_.key("env"), variables);
    SystemCommand command = command_of(line, first_asked(), at, variables);
    placeholders_.late.clear();
    return command;
  }

  std::string header_text(const JsonMember& header, int id) {
    const Place at = at_.key("client").key("headers").key(header.key);
    const std::string name = header_name(header.key);
    if (name.empty() ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~") != name.npos)
      at.complain("this is not the name of a header, which has no blank and no colon");
    if (name == "content-length" || name == "transfer-encoding" || name == "connection")
      at.complain("the client frames its requests itself: omit this header");
    std::string line = filled(*header.value.text(), id, at);
    if (std::ranges::any_of(line, [](unsigned char one) { return one < ' ' && one != '\t'; }))
      at.complain("must be one line, without control characters");
    return line;
  }

  static void refuse_tls(const std::string& url, const Place& at) {
    if (starts_with_any(ascii_lower(url), {"https://", "rediss://"}))
      at.complain(
          R"(the built-in clients have no TLS. Use a port without TLS, or make "client" the )"
          R"(command of a program of your own: see "Your own client" in the manual's )"
          "reference/programs.md");
  }

  HttpRequest http_request_of(const JsonValue& client, const std::string& verb, int id) {
    const Place at = at_.key("client").key(verb);
    std::istringstream line(filled(*find(*client.object(), verb)->text(), id, at));
    HttpRequest request;
    request.server.ip = address_of(id);
    std::string url;
    std::getline(line >> request.method >> url >> std::ws, request.body, '\0');
    refuse_tls(request.method, at);
    refuse_tls(url, at);
    if (!std::ranges::all_of(request.method, [](char one) { return one >= 'A' && one <= 'Z'; }) ||
        !url.starts_with("http://") || !request.go_to(url, system_.client_hosts))
      at.complain("write METHOD http://{address}:PORT/PATH, and then the body if there is one");
    if (request.target.starts_with(kPathToFillIn))
      at.complain("fill in this request: your server's method, path and body");
    std::string all = request.target + request.body;
    if (const JsonValue* const headers = find(*client.object(), "headers"))
      for (const JsonMember& header : *headers->object())
        all += request.headers[header.key] = header_text(header, id);
    const bool has_key = filled_late(all, "key", "") != all, is_write = verb == "write";
    const bool has_value = filled_late(all, "value", "") != all;
    if (system_.has_jobs()) {
      if (has_value || has_key != is_write)
        at.complain(
            "for jobs, a write must have {key}, the job's name; a read lists all jobs, and neither "
            "has {value}");
    } else if (!has_key || has_value != is_write) {
      at.complain(has_key ? "a write must have {value}, and a read can't" : "{key} is missing");
    }
    return request;
  }

  void read_http_client(const JsonValue& client, const Place& at) {
    auto& [statuses, value_path] = system_.client.emplace<System::HttpClient>();
    read_object(client, at, http_client_keys(), shape_of(http_client_keys()), "", statuses);
    for (const std::int64_t status : statuses.refused)
      if (std::ranges::contains(statuses.confirmed, status))
        at.key("refused").complain(std::to_string(status) + R"( is also in "confirmed")");
    for (const auto& [key, pattern] : {std::pair{"confirmed_body", statuses.confirmed_body},
                                       {"missing_body", statuses.missing_body}})
      if (const std::string problem = LinePattern(pattern).problem(); !problem.empty())
        at.key(key).complain("this is not a valid regular expression: " + problem);
    if (system_.has_jobs()) statuses.confirmed.push_back(202);
    if (system_.has_jobs() && find(*client.object(), "missing") == nullptr)
      statuses.missing.clear();
    placeholders_.late = {"key", "value"};
    for (int id = first_asked(); id < end_of_asked(); ++id) {
      System::Node& node = system_.nodes[id - 1];
      node.http_write = http_request_of(client, "write", id);
      node.http_read = http_request_of(client, "read", id);
      node.server = node.http_write.server;
    }
    if (const JsonValue* const path = find(*client.object(), "value")) {
      value_path = filled(*path->text(), first_asked(), at.key("value"));
      if (!value_path.starts_with('/'))
        at.key("value").complain(R"(this must be a path in the answer, such as "/node/value")");
    }
    placeholders_.late.clear();
    if (system_.has_jobs()) return;
    system_.hint_on_reads =
        R"(A read must get 404 for a missing key, or a status that the client lists in "missing". )"
        R"(For a value within JSON, give the client a path such as "value": "/node/value".)";
  }

  void read_client_program(const std::string& line, const Place& at) {
    const bool has_servers = !placeholders_.servers.empty();
    Words late{"node"};
    if (has_servers) late.emplace_back("server");
    const SystemCommand command = client_command_of(line, at, late);
    const auto has = [&](const char* name) { return filled_late(command, name, "") != command; };
    if (has_servers && !has("server"))
      at.complain(R"(with the key "server", this command must have {server})");
    names_addresses_ = names_addresses_ || has("node");
    system_.client = System::ClientProgram{command, has("node") || has_servers};
    if (!has_servers && (line.contains("{server}") || (has("node") && line.contains("{id}"))))
      system_.hints.insert(
          R"(To aim a client at each node's own port, add a key such as "server": )"
          R"("127.0.0.1:700{id}", and put {server} into the client's command.)");
  }

  void read_client() {
    const Place at = at_.key("client");
    if (given("client") == nullptr)
      at_.complain(R"(the key "client" is missing; or add a "test" or "finally" of your own)");
    if (given("client")->object() != nullptr) return read_http_client(*given("client"), at);
    const std::string client = text("client");
    refuse_tls(client, at);
    if (!client.starts_with("resp://")) {
      if (client.substr(0, client.find(' ')).contains("://"))
        at.complain(R"(built in are resp:// and, for HTTP, {"write": "PUT URL {value}", "read": )"
                    R"("GET URL"}; other protocols need a client program)");
      return read_client_program(client, at);
    }
    for (int id = first_asked(); id < end_of_asked(); ++id) {
      const std::optional<Endpoint> server =
          endpoint_of(filled(client.substr(7), id, at), system_.client_hosts, address_of(id));
      if (!server) at.complain("write resp://{address}:PORT, or a port of 127.0.0.1");
      system_.nodes[id - 1].server = *server;
    }
  }

  void read_own_checks() {
    const auto check_of = [this](const std::string& line, const Place& at) {
      const SystemCommand command = client_command_of(line, at, {"id", "node"});
      if (filled_late(command, "node", "") != command)
        names_addresses_ = placeholders_.has_used_own_role = true;
      return command;
    };
    placeholders_.has_shared_folder = true;
    for (const std::string& line : lines_of(file_["test"]))
      system_.tests.push_back(check_of(line, at_.key("test")));
    if (file_["test"] && !system_.has_test()) at_.key("test").complain("the list is empty");
    if (file_["finally"]) system_.finally = check_of(text("finally"), at_.key("finally"));
    placeholders_.has_shared_folder = false;
    system_.has_shared_folder = placeholders_.has_used_shared_folder;
    if (given("client") == nullptr && system_.has_own_checks()) system_.client = System::NoClient();
    if (system_.has_client() && system_.has_test())
      at_.key("test").complain(R"(a system has either "test" or "client": remove one of them)");
  }

  void refuse_what_needs_a_client() {
    const std::string cause = R"( needs a "client", whose requests quorate can check)";
    for (const KeyShape& key : system_shape().keys)
      if ((key.use.scope & kWithClient) != 0 && given(key.key) != nullptr)
        at_.key(key.key).complain("this" + cause);
    for (const std::string& word : file_["promises"].texts())
      if (!word.ends_with("_minority") && word != "survives_damage")
        at_.key("promises").complain(in_quotes(word) + cause);
    system_.is_linearizable = false;
    system_.promises.erase("keeps_writes");
  }

  SystemCommand action_of(const JsonValue& value, int id, const Place& at) {
    if (value.text() != nullptr) return command_of(*value.text(), id, at, variables_[id]);
    const JsonValue* const request = find(*value.object(), "request");
    if (!system_.speaks_resp()) at.complain("a request needs a resp:// client");
    if (!role_of(system_.roles, NodeId(id)).is_asked)
      at.complain("only the role that clients ask takes requests; write a command");
    system_.has_requests = true;
    return {{}, words_of(*request->text(), id, at, true)};
  }

  void read_actions(Role& role) {
    const Given all = key_of_role(file_, role, "actions");
    if (!all || system_.role_settings.at(role.name).is_once) return;
    for (const auto& [name, value] : *all.value->object()) {
      const Place at = all[name].at;
      read_value(name, at, reading::text(1, kLongestAction, TextForm::sentence),
                 role.offers.actions.emplace_back());
      for (const NodeId node : EachOf{role.nodes})
        for (const NodeId subject : EachOf{role.nodes}) {
          const auto id = static_cast<int>(node.value());
          placeholders_.subject = static_cast<int>(subject.value());
          placeholders_.container = system_.container_of(id);
          system_.nodes[id - 1].actions[name].push_back(action_of(value, id, at));
        }
    }
    std::ranges::sort(role.offers.actions);
    placeholders_.subject = 0;
  }

  void check_membership(const Role& role) const {
    const auto require = [&](bool is_so, const char* key, const char* cause) {
      if (!is_so) key_of_role(file_, role, key).at.complain(cause);
    };
    const Offers& own = role.offers;
    const bool adds = own.has_action("add");
    const bool has_spares = system_.most_spares > 0 || role.nodes != role.founders;
    require(adds || !has_spares, "spares", R"(spares need the action "add")");
    require(adds || !own.has_action("promote"), "actions", R"("promote" needs the action "add")");
    require(!own.rejoins || (adds && own.has_action("remove")), "rejoins",
            R"(this needs the actions "remove" and "add")");
    require(!adds || has_spares || own.rejoins, "actions",
            R"(there is no node to add: give the system "spares", or "rejoins": true)");
    require(adds || system_.survives_damage || !key_of_role(file_, role, "join"), "join",
            R"(no node would run this: it needs the action "add", or `survives_damage`)");
  }

  void read_date() {
    const std::optional<std::int64_t> midnight = midnight_of(system_.date);
    if (!midnight) at_.key("date").complain(std::string("this ") + kDateRule);
    system_.date_seconds = *midnight;
  }

  void require_each_node_can_be_asked() const {
    const Place at = at_.key("promises");
    if (!system_.aims_clients())
      at.complain("to ask each node, quorate needs {node} or {server} in the client's command");
    if (!system_.has_client()) return;
    const auto reads_at = [this](const System::Node& node) {
      return system_.speaks_http() ? node.http_read.server : node.server;
    };
    for (const System::Node& node : system_.nodes)
      if (node.server.is_set() && std::ranges::count(system_.nodes, reads_at(node), reads_at) > 1)
        at.complain("to ask each node, the client needs a different address or port for each");
  }

  void read_promises() {
    workload::Promises& all = system_.promises;
    for (std::string& word : file_["promises"].texts()) all.insert(std::move(word));
    const char* key = "workload";
    try {
      const workload::Entry& entry = workload::entry_named(system_.workload);
      key = "promises";
      workload::check_promises(entry, all, {kSystemPromises.begin(), kSystemPromises.end()});
    } catch (const BadInput& problem) {
      at_.key(key).complain(problem.what());
    }
    if (system_.has_registers() && all.contains("survives_minority") &&
        !all.contains("linearizable"))
      all.insert("keeps_writes");
    if (system_.has_jobs()) {
      if (!all.contains(workload::Jobs::kAtMostOnce)) all.insert(workload::Jobs::kAtLeastOnce);
      if (system_.follow.empty()) system_.follow = workload::Jobs::kPattern;
    }
    system_.survives_damage = all.contains("survives_damage");
    system_.serves_without_minority = all.contains("serves_without_minority");
    system_.survives_minority =
        all.contains("survives_minority") || system_.serves_without_minority;
    system_.is_linearizable =
        system_.has_registers() && (all.contains("linearizable") || !all.contains("keeps_writes"));
    if (all.contains("replicas_agree")) all.insert("every_node_serves");
    if (given("max_clients") == nullptr)
      system_.max_clients = workload::entry_named(system_.workload).clients;
  }

  const JsonValue& whole_;
  const Place at_;
  const Given file_;
  const fs::path folder_;
  System system_;
  const int founders_;
  Placeholders placeholders_;
  TextsByName default_variables_;         // from `env_file`
  std::map<int, TextsByName> variables_;  // by node
  bool names_addresses_ = false;
  bool serves_on_localhost_ = false;  // by the key `server`
};

}  // namespace

System read_system(const JsonValue& file, const std::string& name, const std::string& folder) {
  const JsonValue whole =
      with_role_files(without_retired(UsersFile::system, file), Place(name), folder);
  System system = SystemReader(whole, name, folder, 0, 0, {}).read();
  system.read_again = [=](std::int64_t founders, std::int64_t spares, const TextsByName& chosen) {
    return SystemReader(whole, name, folder, founders, spares, chosen).read();
  };
  system.read_command = [=](const System& self, const std::string& line, NodeSet nodes) {
    SystemReader reader(whole, name, folder, std::ssize(self.nodes) - self.spares, self.spares,
                        self.chosen);
    reader.read();
    return reader.read_command(line, nodes);
  };
  // Finds the errors in the keys of the further nodes.
  if (system.sizes.max > system.sizes.min) system.read_again(system.sizes.max, 0, {});
  if (system.most_spares > 0) system.read_again(system.sizes.min, system.most_spares, {});
  for (const TextsByName& chosen : combinations_of(system.choices))
    if (chosen != system.chosen) system.read_again(0, 0, chosen);
  return system;
}

}  // namespace quorate::sim::program
