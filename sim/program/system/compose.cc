#include "sim/program/system/compose.h"

#include "core/base/add_once.h"
#include "sim/program/system/compose_services.h"
#include "sim/program/system/placeholders.h"
#include "sim/program/system/role_reader.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

constexpr const char* kHasNoEquivalent = "quorate has nothing like it";
// Why a key is not carried over, for those where there is more to say.
constexpr std::pair<std::string_view, const char*> kReasonsByKey[] = {
    {"ports", "tests reach each service by its name, at its container's own port"},
    {"expose", "every port can be reached"},
    {"networks", "all machines are on one network"},
    {"build", "quorate builds no images"},
    {"extra_hosts", "nothing outside of the system can be reached"},
    {"network_mode", "each machine has a network of its own, so use names instead of localhost"},
    {"logging", "the trace has all output"},
    {"stop_signal", "the image's own StopSignal is sent"},
    {"stop_grace_period", "a node has 10 × `failover_ms` to stop"},
    {"healthcheck.disable", R"(the image's own check still runs, unless you add "ready": "true")"},
    {"volumes_from", "machines share no disks"}};

// Images whose own durability is seldom what a compose file is tested for. The names are whole, as
// "postgrest" and "redis-worker" are no stores.
constexpr std::string_view kImagesOfPostgres[] = {"postgres", "postgresql",  "postgis",
                                                  "pgvector", "timescaledb", "timescaledb-ha"};
constexpr std::string_view kImagesOfStores[] = {"redis",
                                                "redis-stack",
                                                "redis-stack-server",
                                                "valkey",
                                                "mysql",
                                                "mysql-server",
                                                "mariadb",
                                                "mongo",
                                                "mongodb",
                                                "rabbitmq",
                                                "mosquitto",
                                                "eclipse-mosquitto",
                                                "nats",
                                                "kafka",
                                                "cp-kafka",
                                                "zookeeper",
                                                "cp-zookeeper",
                                                "etcd",
                                                "minio",
                                                "elasticsearch",
                                                "opensearch",
                                                "clickhouse",
                                                "clickhouse-server",
                                                "memcached"};
// Images that publish a port, but only for an administrator.
constexpr std::string_view kImagesOfConsoles[] = {
    "adminer", "pgadmin", "phpmyadmin", "mongo-express", "kafka-ui", "ui", "grafana", "kibana"};
// A kill can leave these files empty, and then PostgreSQL refuses to start.
constexpr const char* kBeforePostgres =
    R"(sh -c 'rm -f "$PGDATA/postmaster.pid" /var/run/postgresql/.s.PGSQL.*.lock; exec "$@"' sh )";

std::string literal_of(const std::string& text) {
  return without_placeholders(with_single_dollars(text));
}

std::string line_of_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words)
    line += (line.empty() ? "" : " ") + reports::shell_word(literal_of(word));
  return line;
}

// `image` may be the path of an archive, such as images/postgres-17.tar.
bool is_among_images(const std::string& image, std::span<const std::string_view> names) {
  const std::string last = without_folder(image);
  const std::string name = last.substr(0, last.find_first_of(":@."));
  return std::ranges::contains(names, name.substr(0, name.find_last_not_of("0123456789-_") + 1));
}

bool names_a_store(const std::string& name) {
  return is_among_images(name, kImagesOfPostgres) || is_among_images(name, kImagesOfStores);
}

// Removes the keys that have the same value in all objects, and returns them.
JsonObject take_common(std::vector<JsonObject>& objects) {
  JsonObject common;
  for (const JsonMember& member : JsonObject(objects.front())) {
    const auto is_same = [&](const JsonMember& one) {
      return one.key == member.key && json_line(one.value) == json_line(member.value);
    };
    const auto has_it = [&](const JsonObject& object) {
      return std::ranges::any_of(object, is_same);
    };
    if (!std::ranges::all_of(objects, has_it)) continue;
    for (JsonObject& object : objects) std::erase_if(object, is_same);
    common.push_back(member);
  }
  return common;
}

// Returns one role with a node for each of `members`, which may differ only in keys of nodes.
JsonObject merged_role(std::vector<JsonObject> members) {
  JsonObject role = take_common(members);
  if (members.size() == 1) return role;
  role.push_back({"nodes", members.size()});
  std::vector<JsonObject> variables;
  for (JsonObject& member : members) {
    variables.push_back(members_of(find(member, "env")));
    std::erase_if(member, [](const JsonMember& one) { return one.key == "env"; });
  }
  if (const JsonObject common = take_common(variables); !common.empty())
    role.push_back({"env", common});
  for (std::size_t nth = 0; nth < members.size(); ++nth) {
    if (!variables[nth].empty()) members[nth].push_back({"env", variables[nth]});
    role.push_back({"node-" + std::to_string(nth + 1), members[nth]});
  }
  return role;
}

class ComposeTranslator {
 public:
  ComposeTranslator(const JsonValue& project, const Place& at, fs::path folder, JsonObject secrets)
      : project_(project),
        services_{members_of(member_of(&project, "services"))},
        at_(at),
        folder_(std::move(folder)),
        secrets_(std::move(secrets)) {}

  Translation translate() {
    for (const auto& [name, service] : services_.all)
      if (replicas_in(&service) == 0) leave_out("every key", name, "the service has no replicas");
    std::erase_if(services_.all,
                  [](const JsonMember& one) { return replicas_in(&one.value) == 0; });
    if (services_.all.empty())
      at_.complain(
          "there are no services; if they have profiles, set COMPOSE_PROFILES when you run "
          "`docker compose config`");
    for (const auto& [stem, members] : services_.clusters()) add_cluster(stem, members);
    for (const auto& [name, service] : services_.all)
      if (!roles_.contains(name)) add_single(name);
    JsonObject roles;
    for (const auto& [name, service] : services_.all) {
      if (name != peers_of(name).front()) continue;
      std::vector<JsonObject> members;
      for (const std::string& member : peers_of(name)) members.push_back(role_for(member));
      roles.push_back({roles_.at(name), merged_role(members)});
    }
    if (machines_ > kMaxNodes)
      made_.notes.push_back("That makes " + std::to_string(machines_) +
                            " machines, but a system has at most " + std::to_string(kMaxNodes) +
                            ". Remove the roles that your test does not need.");
    made_.system = {{"roles", std::move(roles)}, {"clients_ask", roles_.at(front_service())}};
    if (!hosts_.empty()) made_.system.push_back({"files", JsonObject{{"/etc/hosts", hosts_}}});
    if (!secrets_.empty()) made_.system.push_back({"secrets", secrets_});
    for (const auto& [source, services] : users_)
      if (written_.contains(source) && (services.size() > 1 || replicas_of(*services.begin()) > 1))
        for (const std::string& service : services)
          leave_out("the volume " + source, service,
                    "machines share no disks, so each has its own copy");
    for (const auto& [what, services] : left_out_)
      made_.left_out.push_back(what.first + " of " + names_of(services) + ": " + what.second);
    add_guesses();
    add_notes();
    return made_;
  }

 private:
  static std::string names_of(const std::set<std::string>& names) {
    return joined(Words(names.begin(), names.end()));
  }

  void leave_out(const std::string& key, const std::string& service, std::string reason = {}) {
    for (const auto& [known, its_reason] : kReasonsByKey)
      if (reason.empty() && known == key) reason = its_reason;
    left_out_[{key, reason.empty() ? kHasNoEquivalent : reason}].insert(service);
  }

  // Returns the role's name, which is `wanted` if that is valid and free.
  std::string add_role(const std::string& wanted, const std::vector<std::string>& members) {
    std::string name;
    for (const unsigned char letter : wanted.substr(0, 20))
      name += std::isalnum(letter) != 0 ? static_cast<char>(std::tolower(letter)) : '_';
    if (name.empty() || name[0] < 'a') name.insert(0, "s_");
    if (can_name_role(wanted)) name = wanted;
    const auto is_taken = [&] {
      return members_.contains(name) ||
             (name != members.front() && find(services_.all, name) != nullptr);
    };
    const std::string stem = name.substr(0, 22) + '_';
    for (int nth = 1; !can_name_role(name) || is_taken(); ++nth)
      name = stem + (nth == 1 ? "" : std::to_string(nth));
    members_[name] = members;
    for (const std::string& member : members) roles_[member] = name;
    for (const std::string& member : members) add_host_name(member, member);
    return name;
  }

  void add_single(const std::string& service) {
    if (const std::string name = add_role(service, {service}); name != service)
      made_.notes.push_back("The service " + service + " is the role " + name +
                            "; its old name still leads to it.");
  }

  // Machines count from 1, so the role of kafka-0 and kafka-1 can't be called kafka.
  void add_cluster(const std::string& stem, const std::vector<std::string>& members) {
    const bool counts_alike = number_of_service(members.front()) == 1 &&
                              number_of_service(members.back()) == std::ssize(members);
    const std::string name = add_role(counts_alike ? stem : stem + "_node", members);
    made_.guesses.push_back(
        joined(Words(members.begin(), members.end())) + " are one cluster, the role " + name +
        ", and get all faults. If they are independent, give each a role of its own.");
  }

  // Returns all services of that service's role.
  const std::vector<std::string>& peers_of(const std::string& service) const {
    return members_.at(roles_.at(service));
  }

  // That is so for a member, and for a `master` beside `replica1` and `replica2`.
  bool has_image_of_cluster() const {
    return std::ranges::any_of(members_, [this](const auto& role) {
      return role.second.size() > 1 && text_member(find(services_.all, role.second.front()),
                                                   "image") == text_member(service_, "image");
    });
  }

  std::int64_t replicas_of(const std::string& service) const {
    return replicas_in(find(services_.all, service));
  }

  // Returns an empty string if the machine keeps the name that quorate gives it.
  std::string own_name_of(const std::string& service) const {
    const std::string given = text_member(find(services_.all, service), "hostname");
    return given.empty() && peers_of(service).size() > 1 ? service : given;
  }

  void add_host_name(const std::string& service, const std::string& name) {
    if (name.empty() || !roles_.contains(service) || name == roles_.at(service) ||
        name == own_name_of(service))
      return;
    const std::int64_t before =
        std::ranges::find(peers_of(service), service) - peers_of(service).begin();
    for (std::int64_t nth = 1; nth <= replicas_of(service); ++nth) {
      const std::string line =
          "{address:" + roles_.at(service) + '-' + std::to_string(before + nth) + "} " + name;
      add_once(hosts_, line);
    }
  }

  // The one that the outside world most likely asks.
  std::string front_service() const {
    const auto rank = [this](const JsonMember& one) {
      return std::tuple(!services_.is_one_time(one.key),
                        !is_among_images(text_member(&one.value, "image"), kImagesOfConsoles),
                        !stores_.contains(one.key), member_of(&one.value, "ports") != nullptr,
                        services_.conditions_on(one.key).empty());
    };
    return std::ranges::max_element(services_.all, {}, rank)->key;
  }

  // Marks the key as carried over. Null: it is missing.
  const JsonValue* take(std::string_view key) {
    taken_.emplace(key);
    const JsonValue* const value = member_of(service_, key);
    return value == nullptr || value->is_null() ? nullptr : value;
  }
  std::string take_text(std::string_view key) {
    take(key);
    return text_member(service_, key);
  }
  void add(const char* key, JsonValue value) {
    const bool is_empty = (value.text() != nullptr && value.text()->empty()) ||
                          (value.list() != nullptr && value.list()->empty()) ||
                          (value.object() != nullptr && value.object()->empty());
    if (!is_empty) role_.push_back({key, std::move(value)});
  }

  JsonObject role_for(const std::string& name) {
    name_ = name;
    service_ = find(services_.all, name);
    role_.clear();
    taken_.clear();
    refuse_raw_forms();
    take("profiles");  // Compose has chosen the services by them
    std::string image = take_text("image");
    const bool is_built = member_of(service_, "build") != nullptr;
    if (image.empty()) image = text_member(&project_, "name") + '-' + name;
    std::error_code none;
    if (!fs::exists(folder_ / image, none) || !contains_ignoring_case(image, "."))
      (is_built ? built_ : pulled_).insert(image);
    // With another entry point, such an image is only used for its tools.
    const bool is_stock =
        !is_built && !services_.is_one_time(name) && take("entrypoint") == nullptr;
    const bool is_postgres = is_stock && is_among_images(image, kImagesOfPostgres);
    // A store has many images, but its service is mostly named after it.
    if (is_stock && (names_a_store(image) || names_a_store(name))) stores_.insert(name);
    add("image", image);
    add_command(is_postgres);
    JsonObject variables;
    for (const auto& [variable, value] : members_of(take("environment")))
      if (value.text() != nullptr) variables.push_back({variable, literal_of(*value.text())});
    add("env", variables);
    add("user", take_text("user"));
    add("workdir", take_text("working_dir"));
    add_storage();
    add_order();
    add_life();
    add_host_names();
    for (const auto& [key, value] : members_of(service_))
      if (!taken_.contains(key) && !value.is_null()) leave_out(key, name);
    return role_;
  }

  // A compose file in JSON that a person has written has short forms, which would be misread.
  void refuse_raw_forms() const {
    const Place at = at_.key("services").key(name_);
    const auto require = [&](const char* key, bool is_so) {
      if (!is_so)
        at.key(key).complain("this is not as `docker compose config --format json` writes it");
    };
    const auto is_a = [&](const char* key, const auto type) {
      const JsonValue* const value = member_of(service_, key);
      return value == nullptr || value->is_null() || (value->*type)() != nullptr;
    };
    for (const char* const key : {"command", "entrypoint"})
      require(key, is_a(key, &JsonValue::list));
    for (const char* const key : {"environment", "depends_on"})
      require(key, is_a(key, &JsonValue::object));
    for (const char* const key : {"volumes", "configs", "secrets"})
      require(key, texts_in(member_of(service_, key)).empty());
    require("healthcheck", text_member(member_of(service_, "healthcheck"), "test").empty());
  }

  // An `entrypoint` also drops the image's Cmd.
  void add_command(bool is_postgres) {
    const JsonValue *const entrypoint = take("entrypoint"), *const command = take("command");
    const std::string first =
        entrypoint == nullptr ? "{entrypoint}" : line_of_words(texts_in(entrypoint));
    const std::string rest = command != nullptr      ? line_of_words(texts_in(command))
                             : entrypoint == nullptr ? "{cmd}"
                                                     : "";
    if (entrypoint != nullptr || command != nullptr || is_postgres)
      add("run", (is_postgres ? kBeforePostgres : "") + first +
                     (first.empty() || rest.empty() ? "" : " ") + rest);
  }

  // What lies outside of the project keeps its absolute path.
  std::string source_of(const std::string& path) const {
    const std::string relative = fs::path(path).lexically_relative(folder_);
    return relative.empty() || relative.starts_with("../../") ? path : relative;
  }

  // Adds the service's `configs` or `secrets`.
  void add_single_files(const std::string& kind, JsonObject& mounts, JsonObject& files) {
    for (const JsonValue& use : elements_of(take(kind))) {
      const std::string source = text_member(&use, "source"), target = text_member(&use, "target");
      const fs::path place =
          fs::path(kind == "secrets" ? "/run/secrets" : "/") / (target.empty() ? source : target);
      const JsonValue* const definition = member_of(member_of(&project_, kind), source);
      if (const std::string file = text_member(definition, "file"); !file.empty()) {
        mounts.push_back({place, source_of(file)});
        // Reports know the usual folder of secrets.
        if (kind == "secrets" && place.parent_path() != "/run/secrets" &&
            find(secrets_, place.string()) == nullptr)
          secrets_.push_back({place, source_of(file)});
      } else if (member_of(definition, "content") != nullptr) {
        files.push_back({place, literal_of(text_member(definition, "content"))});
      } else {
        leave_out(kind + '.' + source, name_,
                  "it is not in a file; put it in one, and add that to `mounts`");
      }
    }
  }

  // Returns whether another mount of the service hides the image's files at that path.
  bool is_covered(const std::string& path) const {
    return std::ranges::any_of(
        elements_of(member_of(service_, "volumes")), [&](const JsonValue& outer) {
          return text_member(&outer, "type") != "volume" &&
                 path.starts_with((fs::path(text_member(&outer, "target")) / "").string());
        });
  }

  void add_storage() {
    JsonObject mounts, files;
    std::vector<std::string> volumes, in_memory;
    std::error_code none;
    for (const JsonValue& volume : elements_of(take("volumes"))) {
      const std::string source = text_member(&volume, "source"),
                        target = text_member(&volume, "target");
      const bool is_bind = text_member(&volume, "type") == "bind";
      const std::string shown_source = is_bind ? source_of(source) : source;
      const fs::file_status status =
          is_bind ? fs::status(source, none) : fs::file_status(fs::file_type::not_found);
      if (is_machines_own(target) || source.ends_with(".sock") ||
          (fs::exists(status) && fs::is_other(status)))
        leave_out("the volume " + target, name_,
                  "it is a part of the host, or of the machine itself");
      else if (fs::exists(status))
        mounts.push_back({target, shown_source});
      else if (text_member(&volume, "type") == "tmpfs")
        in_memory.push_back(target);
      else if (!is_bind && is_covered(target))
        mounts.push_back({target, "{image}"});
      else
        volumes.push_back(target);
      if (is_bind && !fs::exists(status)) empty_folders_.insert(shown_source);
      if (member_of(member_of(&volume, "volume"), "nocopy") != nullptr)
        leave_out("volumes.nocopy", name_, "a volume begins with the image's files");
      if (!source.empty() && !fs::is_regular_file(status)) users_[shown_source].insert(name_);
      if (member_of(&volume, "read_only") == nullptr)
        written_.insert(shown_source);
      else
        leave_out("volumes.read_only", name_, "the machine may change its own copy");
    }
    for (const char* const kind : {"configs", "secrets"}) add_single_files(kind, mounts, files);
    for (const std::string& folder : texts_in(take("tmpfs")))
      if (!is_machines_own(folder)) in_memory.push_back(folder.substr(0, folder.find(':')));
    add("mounts", mounts);
    add("volumes", volumes);
    add("tmpfs", in_memory);
    add("files", files);
  }

  void add_order() {
    std::set<std::string> after;
    for (const std::string& peer : peers_of(name_))
      for (const std::string& other : services_.awaited_by(peer)) after.insert(roles_.at(other));
    if (after.erase(roles_.at(name_)) > 0)
      leave_out("depends_on", name_, "the members of a cluster start together");
    for (const auto& [other, need] : members_of(take("depends_on")))
      if (roles_.contains(other) && roles_.at(other) != roles_.at(name_) &&
          !after.contains(roles_.at(other)))
        not_waiting_.insert(name_);
    add("after", JsonList(after.begin(), after.end()));
  }

  void add_life() {
    const JsonValue *const deploy = take("deploy"), *const health = take("healthcheck");
    take("restart");
    take("scale");
    for (const auto& [key, value] : members_of(deploy))
      if (key != "replicas" && key != "restart_policy" &&
          (value.object() == nullptr || !value.object()->empty()))
        leave_out("deploy." + key, name_);
    if (services_.is_one_time(name_)) {
      ++machines_;
      if (health != nullptr)
        leave_out("healthcheck", name_, "a one-time job is ready when it has succeeded");
      return add("once", true);
    }
    machines_ += replicas_of(name_);
    if (replicas_of(name_) > 1) add("nodes", replicas_of(name_));
    add("ready", line_of_words(health_check_of(member_of(health, "test"))));
    if (texts_in(member_of(health, "test")) == std::vector<std::string>{"NONE"})
      leave_out("healthcheck.disable", name_);
    for (const auto& [key, value] : members_of(health))
      if (key != "test")
        leave_out("healthcheck." + key, name_,
                  key == "disable" ? "" : "`ready` is tried until it succeeds");
    if (restart_policy_of(service_) != "no")
      add("restarts", true);
    else if (!stores_.contains(name_))
      unsupervised_.insert(name_);
    if (restart_policy_of(service_) == "on-failure")
      leave_out("on-failure", name_,
                R"(`restarts` also follows exit code 0; for a one-time job, write "once" instead)");
    if (!stores_.contains(name_) || has_image_of_cluster()) return;
    dependencies_.insert(name_);
    add("without", JsonList{"power_loss", "disk_full"});
  }

  void add_host_names() {
    add_host_name(name_, take_text("container_name"));
    take("hostname");
    add("hostname", own_name_of(name_));
    for (const std::string& link : texts_in(take("links")))
      add_host_name(link.substr(0, link.find(':')), link.substr(link.find(':') + 1));
    for (const auto& [network, settings] : members_of(take("networks"))) {
      for (const std::string& alias : texts_in(member_of(&settings, "aliases")))
        add_host_name(name_, alias);
      if (network != "default") leave_out("networks", name_);
      if (member_of(&settings, "ipv4_address") != nullptr)
        leave_out("ipv4_address", name_, "quorate gives the addresses, so use names");
    }
  }

  void add_guesses() {
    for (const auto& [name, service] : services_.all)
      if (services_.looks_like_job(name))
        made_.guesses.push_back(name +
                                " is a one-time job. If it keeps running, remove its `once`.");
    if (!dependencies_.empty())
      made_.guesses.push_back(
          "These are dependencies, whose disks get no faults: " + names_of(dependencies_) +
          ". Remove their `without` to test that, too.");
    made_.guesses.push_back("Requests go to " + roles_.at(front_service()) +
                            ". If that is wrong, change `clients_ask`.");
  }

  void add_notes() {
    const auto note = [&](const std::set<std::string>& names, const char* before,
                          const char* after) {
      if (!names.empty()) made_.notes.push_back(before + names_of(names) + after);
    };
    std::erase_if(pulled_, [this](const std::string& image) { return built_.contains(image); });
    note(pulled_, "quorate never pulls. Have docker or podman pull ",
         ", or put the path of an archive into each `image`.");
    note(built_, "Build ",
         " with `docker compose build`, or put the path of an archive into each `image`.");
    note(not_waiting_,
         "As with Compose, a plain `depends_on` does not wait until the other service is ready: ",
         ". If one can't cope with that, give it an `after`.");
    note(
        unsupervised_,
        "These have no restart policy, so it is a violation if one ends, even when its database is "
        "away: ",
        R"(. If something restarts them in production, add "restarts": true. )"
        R"(If one is a one-time job, add "once": true.)");
    note(empty_folders_, "These are missing here, and become empty folders: ", ".");
  }

  const JsonValue& project_;
  ComposeServices services_;
  const Place& at_;
  const fs::path folder_;
  JsonObject secrets_;
  Translation made_;
  std::map<std::string, std::vector<std::string>> members_;  // services, by role
  std::map<std::string, std::string> roles_;                 // by service
  std::vector<std::string> hosts_;                           // lines of /etc/hosts
  std::int64_t machines_ = 0;
  std::map<std::pair<std::string, std::string>, std::set<std::string>>
      left_out_;                                        // by key and reason
  std::map<std::string, std::set<std::string>> users_;  // by volume
  std::set<std::string> written_;  // those volumes that some service may change
  std::set<std::string> pulled_, built_, stores_, dependencies_, not_waiting_, unsupervised_,
      empty_folders_;
  // Of the present service:
  std::string name_;
  const JsonValue* service_ = nullptr;
  std::set<std::string, std::less<>> taken_;
  JsonObject role_;
};

}  // namespace

Translation translate_compose(const JsonValue& project, const Place& at, const fs::path& folder,
                              JsonObject secrets) {
  return ComposeTranslator(project, at, folder, std::move(secrets)).translate();
}

}  // namespace quorate::sim::program
