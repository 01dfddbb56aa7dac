// A system of ordinary programs: what runs on each node, how clients ask, and what it promises.
//
// system_keys.h defines the keys of a system file. In a System, placeholders are already filled in,
// except where noted.
//
// If the machines share 127.0.0.1 (`shares_localhost`), a port there belongs to the machine that
// bound it last. But if clients reach each node at a different port, no other node can bind such a
// port while it is in use.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "sim/harness/spec/scenario.h"
#include "sim/harness/workload/catalogue.h"
#include "sim/linux/interface/container.h"
#include "sim/linux/interface/project.h"
#include "sim/linux/interface/system_command.h"
#include "sim/program/system/choices.h"
#include "sim/program/system/drill_keys.h"
#include "sim/program/system/first_data.h"
#include "sim/program/system/http.h"
#include "sim/program/system/log_pattern.h"
#include "sim/program/system/system_secrets.h"
#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// The longest value in most runs with large values.
inline constexpr std::int64_t kLargeValueBytes = 20'000;
// The default of `max_value_bytes`. Many buffers and fields of length end at 64 KiB.
inline constexpr std::int64_t kLongestValueBytes = 70'000;

// The host name of all machines of a project that share 127.0.0.1. It resolves to that address.
inline constexpr const char* kSharedHostName = "laptop";

// The promises that can be made with any workload.
inline constexpr std::array kSystemPromises{"survives_minority", "serves_without_minority",
                                            "survives_damage", "every_node_serves",
                                            "replicas_agree"};

// The key `log_lines` of a role. Its `files` are in System::Node.
struct DeclaredLines {
  std::map<LogKind, std::string> patterns;  // each is valid as a LogPattern
  std::string log;            // the logs of roles that have the same value here are compared
  bool is_inherited = false;  // the key is at the top of the file, not in the role
};

// The settings of a role that exist only for programs.
struct RoleSettings {
  std::string leader;    // a regular expression
  std::string refusals;  // a regular expression
  DeclaredLines log_lines;
  bool restarts = false;
  std::optional<std::vector<std::int64_t>> ok_exits;
  bool agrees_exactly = false;
  bool is_once = false;  // a one-time job: its `run` is in Node::init, and its machine then idles
  NodeSet after = 0;     // the nodes that must be ready before the role first starts
  std::set<DrillKind> drills{kDrillKinds.begin(), kDrillKinds.end()};

  // Whether that status, as wait() gives it, is an exit with one of `ok_exits`, by default with 0.
  bool is_ok_exit(int status) const;
  // Returns whether the role has a pattern for the log line that names the leader.
  bool announces_lead() const {
    return !leader.empty() || log_lines.patterns.contains(LogKind::leads);
  }
};

struct System {
  struct NoClient {};  // only `test`, `finally` or `agree` check the system
  struct RespClient {};
  struct HttpClient {
    HttpMeanings statuses;
    std::string value_path;  // the value's path in the JSON body of a read; empty: the whole body
  };
  struct ClientProgram {
    SystemCommand command;    // see client_command()
    bool takes_node = false;  // the command has {node} or {server}
  };

  struct Node {
    std::vector<SystemCommand> setup, run, init;
    std::size_t one_time_runs = 0;  // with `once`, `init` begins with the commands of `run`
    std::vector<SystemCommand> join, upgraded_run, upgraded_join;  // empty: not given
    std::optional<SystemCommand> agree, ready;
    TextsByName files;      // by absolute path
    std::string host_name;  // if empty, the host name is name_of()
    // The `files` of `log_lines`: absolute paths, which may have a shell's wildcards.
    std::vector<std::string> log_files;
    // By the action's name: one command for each node of the role that it can act on. A command
    // without a path is a request.
    std::map<std::string, std::vector<SystemCommand>, std::less<>> actions;
    Endpoint server;  // where clients reach it; for a client program, only with the key `server`
    HttpRequest http_write, http_read;
    std::optional<Container> container;  // nullopt: the node sees the host's files

    const SystemCommand& main() const { return (run.empty() ? init : run).front(); }
  };

  std::vector<Node> nodes;  // with the spares, which are the last of their role
  std::vector<Role> roles;  // a file without the key has the one role "node"
  std::map<std::string, RoleSettings> role_settings;  // by name
  // The file has the key `roles`. Then every run has all nodes, so `spares` and `most_spares` are
  // 0, and `sizes` is the total number of nodes.
  bool has_roles = false;
  std::int64_t spares = 0;
  // The numbers of founders (initial members) and spares that the file allows. read_system()
  // returns a system with the fewest founders, and no spares.
  Range sizes{3, 3};
  std::int64_t most_spares = 0;
  std::map<std::string, std::string, std::less<>> secrets;  // the values of {secret:NAME}
  SystemSecrets all_secrets;
  Choices choices;
  TextsByName chosen;  // the value of each choice; read_system() takes the first
  // See resized().
  std::function<System(std::int64_t founders, std::int64_t spares, const TextsByName& chosen)>
      read_again;
  // Reads the command of --exec as an action of each of these nodes. `self` is this system. Throws
  // ScenarioError.
  std::function<std::map<Party, SystemCommand>(const System& self, const std::string& line,
                                               NodeSet nodes)>
      read_command;
  // With roles: the top-level `init`, which runs on the first node that clients ask.
  std::vector<SystemCommand> last_init;
  std::string hosts, client_hosts;  // the text of /etc/hosts, unless a node's `files` replace it

  std::string follow;  // a regular expression
  std::variant<NoClient, RespClient, HttpClient, ClientProgram> client = RespClient();
  std::vector<SystemCommand> tests;  // these two need filled_late() for {id} and {node}
  std::optional<SystemCommand> finally;
  bool has_shared_folder = false;
  std::optional<Container> client_container;  // for all commands on clients' machines
  std::vector<std::string> folders;           // the host's folders that contain its programs
  std::optional<Project> project;             // see project_on()
  // All machines share 127.0.0.1. Set if the file has no roles, and either names no node's address
  // or has 127.0.0.1 in `server`; or if it has a project, and clients ask 127.0.0.1.
  bool shares_localhost = false;
  bool has_requests = false;  // some action is a request, not a command
  bool has_cas = false;
  bool has_deletes = false;
  bool corrupts = false;
  bool fails_opens = false;
  std::optional<bool> fsync_keeps_name;
  std::int64_t max_clients = 4;
  std::int64_t max_writes = 3000;
  std::int64_t max_value_bytes = 0;  // 0: not given; see longest_value()
  std::int64_t memory_mib = 2048;    // of each machine
  std::int64_t max_calls = kMostEvents;
  std::int64_t max_busy_ms = 20'000;
  std::int64_t failover_ms = 300;
  std::int64_t recover_within_ms = 0;  // 0: each scenario has its own
  std::int64_t start_apart_ms = 0;
  std::int64_t warm_up_ms = 0;
  std::string date = "2026-01-01";  // the day on which the machines start
  std::int64_t date_seconds = 0;    // the beginning of `date`, as time() gives it

  std::string workload = "registers";
  workload::Promises promises;  // including the implied promises
  bool is_linearizable = true;  // for registers; false: clients read only at the end
  bool survives_minority = false;
  bool serves_without_minority = false;
  bool survives_damage = false;
  std::int64_t answers_within_ms = 0;  // 0: no promise
  std::vector<std::string> allowed_warnings;
  Offers offers;  // the faults that the top-level `without` allows; used for client faults

  // The nodes start before time 0: the system has roles, an image, a warm-up, `init`, `ready` or
  // `start_apart_ms`.
  bool starts_early = false;
  // Why no run may skip the warm-up; empty if some may.
  std::string why_always_warm;
  bool skips_warm_up = false;               // this is a result of at_first_start()
  FirstData first_data;                     // without keys, unless this is a result of with_data()
  std::set<std::string> warnings;           // for the file's author, a sentence each
  std::set<std::string> hints;              // shown only if the system does not work
  std::set<std::string> hints_on_versions;  // see hints_for()
  std::string hint_on_reads;  // a hint that is shown only once a write has been confirmed

  // Returns this system with the given numbers of founders and spares, and with `values` for
  // `choose`. A name that `values` lacks gets its first value.
  System resized(std::int64_t founders, std::int64_t with_spares,
                 const TextsByName& values = {}) const;
  // Returns this system with HttpMeanings::harmless_signs, if it has the HTTP client.
  System with_harmless_signs(std::vector<std::uint64_t> signs) const;
  bool may_skip_warm_up() const { return starts_early && why_always_warm.empty(); }
  // Returns this system without its warm-up. Requires may_skip_warm_up().
  System at_first_start() const;
  // Returns why no run can begin with data, or an empty string.
  std::string why_no_data() const;
  // Returns this system with a warm-up that writes `data`.
  System with_data(FirstData data) const;
  std::string name_of(Party machine) const { return host_name_of(machine, roles); }
  // Returns the name by which the machine calls itself.
  std::string own_name_of(Party machine) const;
  const Role& asked_role() const { return role_of(roles, first_of(asked_nodes(roles))); }
  const RoleSettings& settings_of(NodeId node) const {
    return role_settings.at(role_of(roles, node).name);
  }
  bool may_lose_nodes() const { return std::ranges::any_of(roles, &Role::may_lose); }
  bool has_client() const { return !std::holds_alternative<NoClient>(client); }
  bool speaks_resp() const { return std::holds_alternative<RespClient>(client); }
  bool speaks_http() const { return std::holds_alternative<HttpClient>(client); }
  bool has_client_program() const { return std::holds_alternative<ClientProgram>(client); }
  // These two require a client of that kind.
  const HttpClient& http_client() const { return std::get<HttpClient>(client); }
  const ClientProgram& client_program() const { return std::get<ClientProgram>(client); }
  // Returns the client program's command for requests to `node`. Pass 0 unless client_takes_node().
  SystemCommand client_command(Party node) const;
  bool client_takes_node() const { return has_client_program() && client_program().takes_node; }
  // Whether quorate decides which node a request goes to.
  bool aims_clients() const { return !has_client_program() || client_takes_node(); }
  bool checks_deletes() const {
    return is_linearizable || (has_registers() && promises.contains("replicas_agree"));
  }
  bool has_registers() const { return workload == "registers"; }
  // Returns the length of the swarms' longest values, if a trial confirms it (value_sizes.h).
  std::int64_t longest_value() const {
    return max_value_bytes > 0 ? max_value_bytes : kLongestValueBytes;
  }
  bool has_jobs() const { return workload == "jobs"; }
  bool has_agree() const {
    return std::ranges::any_of(nodes, [](const Node& node) { return node.agree.has_value(); });
  }
  // Whether any role has that pattern of `log_lines`.
  bool has_log_lines(LogKind kind) const {
    return std::ranges::any_of(role_settings, [kind](const auto& role) {
      return role.second.log_lines.patterns.contains(kind);
    });
  }
  bool has_log_lines() const {
    return has_log_lines(LogKind::leads) || has_log_lines(LogKind::applied);
  }
  // Whether that absolute path is one of the node's `log_files`.
  bool is_log_file(Party node, const std::string& path) const;
  bool has_test() const { return !tests.empty(); }
  bool has_own_checks() const { return has_test() || finally || has_agree(); }
  // Returns null if the machine has no image, and so sees the host's files.
  const Container* container_of(Party machine) const {
    const auto& own = is_client(machine) ? client_container : nodes[machine - 1].container;
    return own ? &*own : nullptr;
  }
  // Returns null if the machine has an image, or if its commands start in /data.
  const Project* project_on(Party machine) const {
    return project && container_of(machine) == nullptr ? &*project : nullptr;
  }
  bool has_containers() const {
    return client_container ||
           std::ranges::any_of(nodes, [](const Node& node) { return node.container.has_value(); });
  }
  // Returns the machine's initial files by absolute path, except for kSettingsFiles.
  TextsByName files_of(Party machine) const;
  // Returns whether disks are stricter than ext4. `by_default` is the scenario's setting, which
  // `fsync_keeps_name` overrides.
  bool has_strict_disk(bool by_default) const { return !fsync_keeps_name.value_or(!by_default); }
};

// Parses a system file. `name` begins each error message, and paths such as "./x" are relative to
// `folder`. Throws ScenarioError.
System read_system(const reading::JsonValue& file, const std::string& name,
                   const std::string& folder);

// The names that leave_out() knows.
std::vector<std::string_view> faults_to_leave_out();

// Disables the named faults, and all faults that can lead to one of them. The first overload
// changes `offers`, the second the Offers of all roles and of the clients. Throws ScenarioError.
void leave_out(const std::vector<std::string>& names, const reading::Place& at, Offers& offers);
void leave_out(const std::vector<std::string>& names, const reading::Place& at, System& system);
// Applies only the name "first_start". Throws ScenarioError if the system has no warm-up to keep.
void leave_out_first_start(const std::vector<std::string>& names, const reading::Place& at,
                           System& system);

// Whether the keys of `network` may lose, repeat and reorder the role's datagrams.
inline bool has_lossy_udp(const Role& role) {
  return role.offers.has_fault(FaultKind::drop) && role.offers.has_fault(FaultKind::partition);
}

// Returns the hints to show after `report`, which says why the system does not work. Those on
// versions are included only if it quotes an error that another version of a runtime explains.
std::set<std::string> hints_for(const System& system, const std::string& report);

}  // namespace quorate::sim::program
