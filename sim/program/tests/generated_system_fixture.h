// Generates from a seed a system file for saboteur.c that has no bug, a scenario for it, and the
// same system with one blatant bug.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/harness/world/choice.h"

namespace quorate::sim::program {

class GeneratedSystem {
 public:
  using Json = nlohmann::json;

  explicit GeneratedSystem(std::uint64_t seed)
      : choice_(seed), ping_(seed % kSystemsPerScript == 0 ? "./ping" : "./saboteur ping") {
    draw_machines();
    draw_checks();
    draw_changes_of_peers();
    draw_harmless_keys();
    if (Json& keys = keys_of(sound, peers_); keys.contains("restarts") && seed % 2 == 0)
      keys["ok_exits"] = {124};
    plant_bug();
    is_sharded = is_drawn(25);
    for (Json* const system : {&sound, &buggy}) {
      if (seed % 3 == 2) add(*system, R"("project": ".", "hide": "log")");
      if (seed % 5 == 3) add(*system, R"("env_file": ".env")");
      if (seed % 4 == 1) add(*system, R"("start_apart_ms": 20)");
      // Only in a system with roles can clients reach the store through every node they ask.
      if (seed % 2 == 0 && has_roles() &&
          system->value("client", Json()) == "resp://{address:1}:7000")
        add(*system, R"("server": "{address}:7000", "client": "resp://{server}")");
    }
  }

  Json sound, buggy;
  Json scenario = Json::parse(R"({"about": "A stop, two crashes, and a long tail.",
      "recover_within_ms": 6000, "reads_at_end": true, "faults": [],
      "workload": {"clients": 2, "keys": 6, "writes": 12, "reads_percent": 50,
                   "think_us": 40000}})");
  std::string store;       // the machine that has the data
  std::string buggy_role;  // empty without roles
  bool has_failed_removal = false;
  bool has_known_failure = false;
  bool is_sharded = false;

 private:
  // Only one system in this many pings with a shell script, whose processes dominate a run's cost.
  static constexpr std::uint64_t kSystemsPerScript = 20;

  struct Machine {
    std::string role;
    int number = 1;
    bool may_decline = false;  // its disk is wiped or it may be removed, so it need not come back

    std::string name() const { return role + '-' + std::to_string(number); }
  };

  std::uint64_t draw(std::uint64_t bound) {
    return choice_.below(bound, Purpose::program_test, 0, draws_++);
  }
  bool is_drawn(std::uint64_t percent) { return draw(100) < percent; }
  template <class One>
  One one_of(const std::vector<One>& all) {
    return all[draw(all.size())];
  }
  static void add(Json& to, const std::string& keys) {
    to.merge_patch(Json::parse('{' + keys + '}'));
  }
  bool has_roles() const { return sound.contains("roles"); }
  Json& keys_of(Json& system, const std::string& role) const {
    return has_roles() ? system["roles"][role] : system;
  }
  void add_fault(int at_ms, const std::string& kind, const std::string& node,
                 const std::string& keys = "") {
    Json fault{{"at_ms", at_ms}, {"fault", kind}, {"node", node}};
    add(fault, keys);
    scenario["faults"].push_back(fault);
  }

  // Clients reach only the first machine of their role. The three peers keep no data.
  void draw_machines() {
    add(sound, R"("run": "./saboteur serve none", "nodes": 3)");
    machines_ = {{"node", 1}};
    if (is_drawn(60)) {
      peers_ = "worker";
      add(sound, R"("nodes": null, "clients_ask": "db",
          "roles": {"db": {}, "worker": {"nodes": 3}})");
      if (is_drawn(50)) sound["roles"]["worker"]["drills"] = Json::array();
      machines_ = {{"db", 1}, {"worker", 1}};
    }
    if (has_roles() && is_drawn(60)) {
      add(sound, R"("clients_ask": "api",
          "roles": {"api": {"run": "./saboteur forward {address:db}"}})");
      if (is_drawn(50)) sound["roles"]["api"]["after"] = "db";
      machines_.push_back({"api", 1});
    }
    store = machines_.front().name();
    add_fault(200, "stop", store, R"("restart_after_ms": 5)");
    add_fault(500, "crash", store, R"("restart_after_ms": 5)");
    add_fault(900, "slow_disk", store, R"("for_ms": 2500, "by_us": 10)");
    for (const Machine& machine : machines_)
      if (is_drawn(40)) keys_of(sound, machine.role)["restarts"] = true;
  }

  void draw_checks() {
    const std::string http =
        R"("client": {"write": "PUT http://{address:1}:7000/text/{key}/{value}",
                                           "read": "GET http://{address:1}:7000/text/{key}/-"})";
    const std::string resp = R"("client": "resp://{address:1}:7000")";
    const std::string test = R"("test": "./saboteur test {address:1} {id}")";
    const std::string ping = R"("finally": ")" + ping_ + R"( {address:1}")";
    add(sound, one_of<std::string>(
                   {http, resp, resp + R"(, "cas": true, "deletes": true)",
                    resp + R"(, "workload": "log")", resp + R"(, "promises": ["keeps_writes"])",
                    resp + R"(, "answers_within_ms": 500)",
                    R"("client": "./saboteur client {address:1}")", test, test, ping}));
    if (is_drawn(30)) add(sound, ping);
    if (is_drawn(30)) add(keys_of(sound, peers_), R"("agree": "echo same", "agree_exactly": true)");
    if (is_drawn(30)) add(sound, R"("ready": ")" + ping_ + R"( {address}")");
    if (sound.contains("client") && is_drawn(30)) add(sound, R"("max_writes": 30)");
    if (sound.contains("client") && !sound.contains("workload") && is_drawn(70))
      add(sound, R"("max_value_bytes": 20)");
  }

  // Draws a reason to tolerate a peer's exit, such as its removal, and the event that ends that
  // reason.
  void draw_changes_of_peers() {
    Json& keys = keys_of(sound, peers_);
    Machine second{peers_, 2};
    const Machine third{peers_, 3};
    const auto add_action = [&](int at_ms, const std::string& name) {
      add_fault(at_ms, "action", peers_ + "-1",
                R"("name": ")" + name + R"(", "subject": ")" + third.name() + '"');
    };
    const auto promise = [&](const char* name) { sound["promises"].push_back(name); };
    machines_.push_back(third);
    switch (draw(6)) {
      case 0:
        add(keys, R"("nodes": 2, "spares": 1, "join": "./saboteur serve none",
                     "actions": {"add": "true"})");
        if (!has_roles()) scenario["cluster"] = {{"nodes", 3}, {"spares", 1}};
        add_action(10, "add");
        break;
      case 1:
        add(keys, R"("rejoins": true, "actions": {"add": "true", "remove": "true"})");
        add(keys, R"("refusals": "already a member")");
        add_action(10, "remove");
        add_action(100, "add");
        break;
      case 2:
        has_roles() ? add(keys, R"("may_lose": 1)") : promise("serves_without_minority");
        add_fault(50, "crash", second.name());
        return;
      case 3:
        promise("survives_damage");
        promise("serves_without_minority");
        add_fault(50, "wipe_disk", second.name());
        add_fault(50, "crash", second.name(), R"("restart_after_ms": 5)");
        second.may_decline = true;
        break;
      case 4:
        add(keys, R"("upgrade": {"run": "./saboteur serve none"})");
        add_fault(100, "upgrade", third.name(), R"("restart_after_ms": 5)");
        break;
      default: draw_failed_removal();
    }
    machines_.push_back(second);
  }

  // The removal fails or never ends. If possible, it is of the only node that serves.
  void draw_failed_removal() {
    const bool has_followers =
        !has_roles() && sound.value("client", Json()) == "resp://{address:1}:7000";
    if (has_followers)
      add(sound, R"("client": "resp://{address}:7000",
          "node-2": {"env": {"FOLLOWS": "1"}}, "node-3": {"env": {"FOLLOWS": "1"}})");
    Machine& subject = has_followers ? machines_.front() : machines_.back();
    has_failed_removal = subject.may_decline = true;
    keys_of(sound, peers_)["actions"]["remove"] = one_of<std::string>({"false", "sleep 9999"});
    add_fault(10, "action", peers_ + "-2",
              R"("name": "remove", "subject": ")" + subject.name() + '"');
  }

  void draw_harmless_keys() {
    for (const char* keys : {R"("about": "Drawn.", "$schema": "system.schema.json")",
                             R"("files": {"log": ""})",
                             R"("setup": "touch log")",
                             R"("init": "true")",
                             R"("warm_up_ms": 100)",
                             R"("leader": "serves")",
                             R"("failover_ms": 200)",
                             R"("date": "2030-01-01")",
                             R"("memory_mib": 64)",
                             R"("max_calls": 5000000, "max_busy_ms": 60000)",
                             R"("follow": "k[0-9]+")",
                             R"("max_clients": 2, "allow": "unobserved_role")",
                             R"("without": "pause")",
                             R"("corrupts": true)",
                             R"("fsync_keeps_name": false)",
                             R"("env": {"TIMER": "1"})",
                             R"("recover_within_ms": 7000)",
                             R"("fails_opens": true)",
                             R"("log_lines": {"leads": "serves {term}", "files": "*"})",
                             R"("choose": {"name": [1, 2]}, "env": {"NAME": "{name}"})"})
      if (is_drawn(12)) add(sound, keys);
    if (sound.contains("test") && is_drawn(30))
      sound["test"] = {sound["test"], "touch {shared}/{id}"};
    if (is_drawn(12))
      add(sound, R"("image": "./root", "workdir": "/data", "user": "root", "volumes": "/store",
          "tmpfs": "/run", "hostname": "box{id}", "secrets": {"script": "ping"},
          "mounts": {"/usr": "/usr", "/data/saboteur": "saboteur", "/data/ping": "ping"})");
    if (is_drawn(40)) sound["env"]["NOISY"] = "1";
    has_known_failure = is_drawn(30);
    if (has_known_failure) sound["env"]["OLD_BUG"] = one_of<std::string>({"assertion", "crash"});
  }

  void plant_bug() {
    const bool is_of_data = is_drawn(30);
    const Machine victim = is_of_data ? machines_.front() : one_of(machines_);
    add_fault(700, "crash", victim.name(), R"("kills": true, "restart_after_ms": 5)");
    buggy_role = has_roles() ? victim.role : "";
    buggy = sound;
    Json& keys = keys_of(buggy, victim.role)["node-" + std::to_string(victim.number)];
    if (is_of_data) {
      keys["run"] = "./saboteur serve " + one_of<std::string>({"forgets", "skips_sync", "stale",
                                                               "garbles", "never_serves_again"});
      return;
    }
    std::vector<std::string> bugs{"segfaults", "child_segfaults", "fails_assertion"};
    if (!victim.may_decline) bugs.insert(bugs.end(), {"aborts", "exits"});
    if (victim.number == 1 && victim.role != "worker") bugs.emplace_back("freezes");
    keys["env"] = {{"PLANTED", one_of(bugs)}, {"PLANTED_MS", std::to_string(draw(1500))}};
    if (is_drawn(50)) keys["env"]["LATER"] = "1";
  }

  Choice choice_;
  std::string ping_;  // a command that exits once the store answers
  std::uint64_t draws_ = 0;
  std::string peers_ = "node";     // the role that has three nodes
  std::vector<Machine> machines_;  // the machines that are not lost; the store comes first
};

}  // namespace quorate::sim::program
