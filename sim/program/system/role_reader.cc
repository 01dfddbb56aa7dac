#include "sim/program/system/role_reader.h"

#include "sim/program/system/system_keys.h"
#include "sim/support/json/line_pattern.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

constexpr std::size_t kLongestRoleName = 30;

class RoleReader {
 public:
  RoleReader(const Given& file, System& system) : file_(file), system_(system) {}

  void read_peers(std::int64_t founders) {
    if (file_["clients_ask"]) file_["clients_ask"].at.complain(R"(this needs "roles")");
    if (file_["may_lose"])
      file_["may_lose"].at.complain(
          R"(this needs "roles"; without them, promise "serves_without_minority")");
    const std::int64_t most = std::max(system_.sizes.max, system_.sizes.min + system_.most_spares);
    if (most > kMaxNodes)
      file_["spares"].at.complain("must be " + from_to({0, kMaxNodes - system_.sizes.min}) +
                                  ", not " + std::to_string(system_.most_spares));
    refuse_nodes_after(most, file_);
    add({.name = "node", .is_asked = true}, founders, system_.spares);
  }

  void read_named() {
    const Given all = file_["roles"];
    if (all.value->object()->empty()) all.at.complain("there must be at least one role");
    if (system_.sizes.min < system_.sizes.max)
      file_["nodes"].at.complain("with roles, this must be one number");
    refuse_nodes_after(0, file_);
    for (const auto& [name, keys] : *all.value->object()) {
      check_name(name, all[name].at);
      const Role role{name};
      std::int64_t founders = file_["nodes"] ? system_.sizes.min : 1, spares = 0;
      if (all[name]["nodes"]) read(role, "nodes", founders);
      read(role, "spares", spares);
      if (const std::int64_t sum = std::ssize(system_.nodes) + founders + spares; sum > kMaxNodes)
        all[name].at.complain("this makes " + std::to_string(sum) +
                              " machines, but a system has at most " + std::to_string(kMaxNodes));
      refuse_nodes_after(founders + spares, all[name]);
      add(role, founders, spares);
    }
    system_.sizes = {std::ssize(system_.nodes), std::ssize(system_.nodes)};
    system_.most_spares = 0;
    const Given ask = file_["clients_ask"];
    const auto serves = [&](const Role& role) {
      return !system_.role_settings.at(role.name).is_once;
    };
    const auto last = std::find_if(system_.roles.rbegin(), system_.roles.rend(), serves);
    if (last == system_.roles.rend()) all.at.complain(R"(at least one role must not be "once")");
    const Role& asked = ask ? role_called(*ask.value->text(), system_.roles, ask.at) : *last;
    if (!serves(asked)) ask.at.complain(R"(a role that is "once" takes no requests)");
    for (Role& role : system_.roles) {
      role.is_asked = &role == &asked;
      read_budget(role);
      read_after(role, {});
    }
    refuse_unused_defaults();
  }

 private:
  // Leaves `to` as it is if the key is missing.
  void read(const Role& role, std::string_view key, auto& to) const {
    if (const Given given = key_of_role(file_, role, key))
      read_value(*given.value, given.at,
                 std::ranges::find(role_shape().keys, key, &KeyShape::key)->shape, to);
  }

  void read_pattern(const Role& role, std::string_view key, std::string& to) const {
    read(role, key, to);
    if (const std::string problem = LinePattern(to).problem(); !problem.empty())
      key_of_role(file_, role, key)
          .at.complain("this is not a valid regular expression: " + problem);
  }

  static void check_name(const std::string& name, const Place& at) {
    if (!is_role_name(name))
      at.complain("a role's name is a host name: up to " + std::to_string(kLongestRoleName) +
                  " small letters, digits, - and _, the first a letter");
    if (!can_name_role(name))
      at.complain("this name would be ambiguous in scenarios or addresses; choose another");
  }

  static void refuse_nodes_after(std::int64_t last, const Given& keys) {
    for (std::int64_t id = last + 1; id <= kMaxNodes; ++id)
      if (const Given node = keys["node-" + std::to_string(id)])
        node.at.complain(last == 0
                             ? R"(this belongs within a role, whose first machine is "node-1")"
                             : "there is no such node: the last is node-" + std::to_string(last));
  }

  void add(Role role, std::int64_t founders, std::int64_t spares) {
    const std::size_t before = system_.nodes.size();
    system_.nodes.resize(before + founders + spares);
    role.nodes = first_nodes(static_cast<std::uint32_t>(founders + spares)) << before;
    role.founders = first_nodes(static_cast<std::uint32_t>(founders)) << before;
    RoleSettings& settings = system_.role_settings[role.name];
    read(role, "restarts", settings.restarts);
    if (key_of_role(file_, role, "ok_exits")) read(role, "ok_exits", settings.ok_exits.emplace());
    if (!settings.restarts) settings.ok_exits.reset();
    read(role, "agree_exactly", settings.agrees_exactly);
    if (const Given drills = key_of_role(file_, role, "drills")) read_drills(drills, settings);
    read(role, "rejoins", role.offers.rejoins);
    read_pattern(role, "leader", settings.leader);
    read_pattern(role, "refusals", settings.refusals);
    if (const Given own = file_["roles"][role.name].or_else(file_)["refusals"];
        own && !key_of_role(file_, role, "actions"))
      own.at.complain(R"(this needs "actions")");
    read_log_lines(role, settings.log_lines);
    const Given without = key_of_role(file_, role, "without");
    leave_out(without.texts(), without.at, role.offers);
    for (const std::string& fault : file_["roles"][role.name]["without"].texts())
      if (fault.starts_with("client_"))
        without.at.complain(in_quotes(fault) + " applies to no role; disable it at the top");
    warn_of_replaced_faults(role);
    read(role, "once", settings.is_once);
    if (settings.is_once) make_one_time_job(role, settings);
    system_.roles.push_back(std::move(role));
  }

  // A role's empty object turns off the key at the top.
  void read_log_lines(const Role& role, DeclaredLines& to) const {
    const Given given = key_of_role(file_, role, "log_lines");
    for (const LogKind kind : kLogKinds) {
      const Given pattern = given[key_of(kind)];
      if (!pattern) continue;
      const LogPattern compiled(kind, to.patterns[kind] = *pattern.value->text());
      if (!compiled.problem().empty()) pattern.at.complain(compiled.problem());
    }
    if (to.patterns.empty() && (given["files"] || given["log"]))
      given.at.complain(R"(this needs "leads" or "applied")");
    if (given["log"] && !system_.has_roles)
      given["log"].at.complain(R"(this needs "roles"; log files belong in "files")");
    to.log = given["log"] ? *given["log"].value->text() : role.name;
    to.is_inherited = !file_["roles"][role.name]["log_lines"];
  }

  // An empty list is clearly meant to replace the one at the top.
  void warn_of_replaced_faults(const Role& role) {
    const std::vector<std::string> own = file_["roles"][role.name]["without"].texts();
    for (const std::string& fault : file_["without"].texts()) {
      Offers more = role.offers;
      leave_out({fault}, file_["without"].at, more);
      if (!own.empty() && !fault.starts_with("client_") && more != role.offers)
        system_.warnings.insert(
            "the role " + role.name +
            " has a `without` of its own, which replaces that at the top, so it still gets `" +
            fault + '`');
    }
  }

  // Its work is done before the faults begin.
  void make_one_time_job(Role& role, RoleSettings& settings) const {
    const Given own = file_["roles"][role.name];
    for (const char* const key :
         {"restarts", "ok_exits", "ready", "agree", "actions", "upgrade", "drills"})
      if (own[key]) own[key].at.complain(R"(a role that is "once" can't have this)");
    if (count_of(role.nodes) > 1) own["once"].at.complain(R"(this needs "nodes": 1)");
    const Words faults = faults_to_leave_out();
    leave_out({faults.begin(), faults.end()}, own.at, role.offers);
    settings.drills.clear();
  }

  void read_drills(const Given& drills, RoleSettings& to) const {
    to.drills.clear();
    for (const std::string& name : drills.texts()) {
      const auto* const kind = std::ranges::find_if(
          kDrillKinds, [&](DrillKind one) { return reports::to_text(one) == name; });
      if (kind == kDrillKinds.end())
        drills.at.complain("there is no drill " + in_quotes(name) +
                           " (drills: cut_off, data_loss)");
      to.drills.insert(*kind);
    }
    if (!system_.has_roles && !to.drills.contains(DrillKind::cut_off))
      drills.at.complain(
          R"(a check must notice that the whole system is gone, so "cut_off" must stay)");
  }

  void read_budget(Role& role) const {
    const std::int64_t size = count_of(role.founders), most = role.is_asked ? size - 1 : size;
    const bool crashes = role.offers.has_fault(FaultKind::crash);
    const Given given = key_of_role(file_, role, "may_lose");
    std::int64_t count = system_.survives_minority && crashes ? (size - 1) / 2 : 0;
    read(role, "may_lose", count);
    if (count > most)
      given.at.complain("must be at most " + std::to_string(most) + " for the role " +
                        in_quotes(role.name) + (role.is_asked ? ", which clients ask" : ""));
    if (count > 0 && !crashes)
      given.at.complain("this has no effect: the role " + in_quotes(role.name) +
                        " is tested without crashes");
    role.may_lose = static_cast<std::uint32_t>(count);
    role.serves_without = given || system_.serves_without_minority ? role.may_lose : 0;
  }

  // `waiting`: the roles that wait for this one, each for the next.
  void read_after(const Role& role, Words waiting) {
    const Given after = file_["roles"][role.name]["after"];
    NodeSet& all = system_.role_settings.at(role.name).after;
    if (const auto first = std::ranges::find(waiting, role.name); first != waiting.end()) {
      std::string circle;
      for (const std::string_view name : std::span(first, waiting.end()))
        circle.append(name) += " after ";
      after.at.complain("this is a circle, in which no role can start: " + circle + role.name);
    }
    if (all != 0) return;  // it has been read for another role
    waiting.push_back(role.name);
    for (const std::string& name : after.texts()) {
      const Role& earlier = role_called(name, system_.roles, after.at);
      read_after(earlier, waiting);
      all |= earlier.founders;
    }
  }

  void refuse_unused_defaults() const {
    const Words never_replaced{"about", "env", "files", "init", "without"};
    for (const KeyShape& key : role_shape().keys) {
      const auto has_own = [&](const Role& role) {
        return static_cast<bool>(file_["roles"][role.name][key.key]);
      };
      if (file_[key.key] && !std::ranges::contains(never_replaced, key.key) &&
          std::ranges::all_of(system_.roles, has_own))
        file_[key.key].at.complain("this has no effect: every role has its own");
    }
  }

  const Given& file_;
  System& system_;
};

// Returns an empty string if the node has no `hostname`.
std::string read_host_name(const Given& file, const Role& role, NodeId node) {
  static const LinePattern valid("^[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}$");
  const std::string id = std::to_string(role.number_of(node));
  const Given own = file["roles"][role.name].or_else(file)["node-" + id];
  const Given given = own["hostname"].or_else(key_of_role(file, role, "hostname"));
  if (!given) return {};
  std::string name = *given.value->text();
  if (const std::size_t at = name.find("{id}"); at != name.npos) name.replace(at, 4, id);
  if (!valid.is_in(name))
    given.at.complain("a host name has up to 64 letters, digits, dots, - and _");
  return name;
}

}  // namespace

std::vector<std::string> Given::texts() const {
  std::vector<std::string> all;
  if (value == nullptr) return all;
  for (const JsonValue& one : value->list() != nullptr ? *value->list() : JsonList{*value})
    all.push_back(*one.text());
  return all;
}

Given key_of_role(const Given& file, const Role& role, std::string_view key) {
  return file["roles"][role.name][key].or_else(file[key]);
}

void read_roles(const Given& file, std::int64_t founders, System& system) {
  system.starts_early = system.has_roles = static_cast<bool>(file["roles"]);
  RoleReader reader(file, system);
  system.has_roles ? reader.read_named() : reader.read_peers(founders);
  system.hosts = "127.0.0.1 localhost\n";
  for (Role& role : system.roles) {
    role.has_leader =
        system.role_settings.at(role.name).announces_lead() || (role.is_asked && file["client"]);
    for (const NodeId node : EachOf{role.nodes}) {
      const std::string own = system.nodes[node.value() - 1].host_name =
          read_host_name(file, role, node);
      system.hosts += to_text(address_of(node.value())) + (own.empty() ? "" : ' ' + own) + ' ' +
                      role.name_of(node) +
                      (system.has_roles && contains(role.founders, node) ? ' ' + role.name : "") +
                      '\n';
    }
  }
}

bool is_role_name(std::string_view name) {
  return !name.empty() && name.size() <= kLongestRoleName && name[0] >= 'a' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == name.npos;
}

bool can_name_role(const std::string& name) {
  static const LinePattern taken(
      "-([0-9]*|leader)$|^(leader|actor|writer|subject|client|localhost)$");
  return is_role_name(name) && !taken.is_in(name);
}

const Role& role_called(std::string_view name, Roles roles, const Place& at) {
  Words known;
  for (const Role& role : roles) {
    if (role.name == name) return role;
    known.push_back(role.name);
  }
  at.complain("there is no role " + in_quotes(name) + did_you_mean(name, known) +
              " (roles: " + joined(known) + ')');
}

}  // namespace quorate::sim::program
