#include "sim/program/system/system_keys.h"

#include "core/base/add_once.h"
#include "sim/harness/scenario/range_json.h"
#include "sim/harness/scenario/scenario_keys.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

constexpr std::int64_t kLongestSystemMs = 600'000;

// A key that read_system() interprets.
template <class Owner = System>
Field<Owner> described(std::string_view key, Shape shape, KeyUse use) {
  return {{key, std::move(shape), use},
          [](const JsonValue&, const Place&, Owner&) {},
          [](const Owner&, bool) { return std::optional<JsonValue>(); }};
}

// Likewise, with the default of that member.
Field<System> of_role(std::string_view key, auto member, const Shape& shape, KeyUse use) {
  Field<System> result = described(key, shape, use);
  result.key = field(key, member, shape, use).key;
  return result;
}

Shape a_text(Words known = {}) {
  Shape shape = text(0, kUnlimited);
  shape.words = std::move(known);
  return shape;
}
Shape a_flag() { return of_kind(ShapeKind::flag); }
Shape some_texts(const Words& known = {}) {
  return either({a_text(known), list(a_text(known), 0, kUnlimited)});
}
Shape object_with(std::vector<KeyShape> keys) {
  Shape shape = of_kind(ShapeKind::object);
  shape.set_keys(std::move(keys));
  return shape;
}

Shape shape_of_log_lines() {
  return object_with(
      {{"leads", a_text(), "The line of a node that has become leader, with `{term}`."},
       {"applied", a_text(), "The line for an applied entry, with `{index}` and `{entry}`."},
       {"files", some_texts(), "Log files to read, besides standard output and error."},
       {"log", a_text(), "A name. Roles that have the same one are compared with each other."}});
}

Fields<System> keys_of_nodes() {
  return {
      described("run", some_texts(),
                {"The [command](#commands) that starts a node, or a list of commands that run side "
                 "by side on its machine. Required, unless `image` has one.",
                 kOfNode}),
      field("nodes", &System::sizes, range(1, kMaxNodes),
            {R"(The number of nodes. With `{"min": 3, "max": 5}` each run has 3 to 5.)", kOfRole}),
      described("files", map_of(some_texts()),
                {"Files to put on each node's disk before it starts: for each path a string, or a "
                 "list of lines.",
                 kOfNode}),
      described("setup", some_texts(),
                {"Commands that prepare each node's disk, such as `initdb`. They run once, before "
                 "`run`, and without faults.",
                 kOfNode}),
      described("init", some_texts(),
                {"Commands that run once on node 1 after the servers have started, for example to "
                 "form the cluster. Each is retried until it exits with 0, for up to max(60 s, 40 "
                 "× `failover_ms`).",
                 kOfNode}),
      described("ready", a_text(),
                {"A health check. After `init` it is retried on each node until it exits with 0, "
                 "with the same time limit as `init`. Only then do clients and faults begin. "
                 "After the faults it [must succeed again](verdicts.md).",
                 kOfNode}),
      described("env", map_of(a_text()),
                {"Environment variables. The programs do not inherit those of your shell, "
                 "except `PATH` and `HOME` with `project`.",
                 kOfNode}),
      described("env_file", a_text(),
                "A file such as `.env`, which must exist. Each command of quorate reads it again. "
                "Its variables are "
                "defaults for `env`. Results omit its [secrets](images.md#secrets)."),
      described("choose", map_of(list(of_kind(ShapeKind::any), 0, kUnlimited)),
                "[Settings that the seeds draw](#settings-that-vary): for each name a list of "
                "values, one of which replaces `{name}`."),
      of_role("restarts", &RoleSettings::restarts, a_flag(),
              {"`true`: a node that [exits or aborts](verdicts.md) is started again, as "
               "by a supervisor. Otherwise its end violates `always_alive`.",
               kOfRole}),
      described("ok_exits", list(whole(0, 255), 0, kUnlimited),
                {"With `restarts`: the [exit codes that are normal](verdicts.md#the-keys), such as "
                 "`[0, 124]`. All other ends must stop after the faults.",
                 kOfRole}),
      of_role("leader", &RoleSettings::leader, a_text(),
              {"A regular expression for the line that a node prints when it "
               "becomes leader. Without it or `log_lines.leads`, the leader is guessed: it "
               "is the node that keeps sending unasked to a majority. It tells faults and clients "
               "where to aim; no violation depends on it.",
               kOfRole}),
      described("log_lines", shape_of_log_lines(),
                {"[The lines](log_lines.md) in which a node says that it leads in a term, or has "
                 "applied an entry. quorate compares them between the nodes.",
                 kOfRole})};
}

Fields<System> keys_of_times() {
  return {
      field("failover_ms", &System::failover_ms, whole(10, 60'000),
            "How long the system takes to serve again after it loses its leader. The length of "
            "faults and the timeouts of clients [scale with it](#time-limits). A sweep measures "
            "the real time, and warns if this value is off by a factor of three."),
      field("recover_within_ms", &System::recover_within_ms, whole(1, kLongestMs),
            "[The limit](#time-limits) of all that must happen eventually, once the faults are "
            "over. By default it is 40 × `failover_ms`, but from 30 s to 600 s."),
      field("start_apart_ms", &System::start_apart_ms, whole(0, kLongestSystemMs),
            "If not 0, the nodes first start in the order of their numbers, and each has this long "
            "to come up before the next one starts. Use it if nodes join the first one."),
      field("warm_up_ms", &System::warm_up_ms, whole(0, kLongestSystemMs),
            "How long the nodes run after `init` before clients and faults begin. Many seeds share "
            "one [warm-up](machine.md#warm-ups), and the disks are synced at its end. "
            "[A few runs skip it](#the-first-start)."),
      field("date", &System::date, a_text(),
            "The day on which the machines start. Certificates must be valid on it.")};
}

Fields<System> keys_of_limits() {
  return {
      field("memory_mib", &System::memory_mib, whole(16, 1 << 20),
            "The memory limit of each node and each client. Only pages that were touched count."),
      field("max_calls", &System::max_calls, whole(1000, 1'000'000'000'000),
            "The [limit](limits.md#runs-without-a-verdict) on the system calls of one run, for all "
            "programs together. The warm-up has the same limit, and is counted separately."),
      field("max_busy_ms", &System::max_busy_ms, whole(100, 86'400'000),
            "The [limit](limits.md#runs-without-a-verdict) on the real CPU time for which a thread "
            "may compute without waiting. A machine may use ten times as much in one run."),
      described("allow", some_texts(),
                "The [warnings](warnings.md) of a sweep that you accept, as with `--allow`: one "
                "name, or a list.")};
}

Fields<System> keys_of_machines() {
  return {
      described("project", a_text(),
                "The folder in which all commands start, such as `.`, relative to this file. Each "
                "machine then has [a private view of your files](project.md), and a shell reads "
                "the commands. Without this key they start in an empty `/data`."),
      described("hide", some_texts(),
                "With `project`: files and folders that no machine sees, such as [the data of an "
                "earlier run](project.md#leftover-data). They may have wildcards."),
      described("hostname", a_text(),
                {"The name by which a machine calls itself, such as `kv{id}`. It also resolves to "
                 "that machine.",
                 kOfNode}),
      described("secrets", map_of(a_text()),
                "For each name a file, a variable such as `.env#NAME`, or [an expression of "
                "Compose](images.md#values-of-compose), whose value replaces "
                "`{secret:NAME}`. Results omit [secrets](images.md#secrets)."),
      described(
          "image", a_text(),
          {"A [container image](images.md), which is then the node's whole file system.", kOfNode}),
      described("user", a_text(),
                {"With `image`: `USER` or `USER:GROUP`, instead of the image's User.", kOfNode}),
      described("workdir", a_text(),
                {"With `image`: the folder in which commands start, instead of its WorkingDir.",
                 kOfNode}),
      described(
          "mounts", map_of(a_text()),
          {"With `image`: for each path, a file or folder of the host that shows there.", kOfNode}),
      described("volumes", some_texts(),
                {"With `image`: folders that are made if it lacks them.", kOfNode}),
      described("tmpfs", some_texts(),
                {"With `image`: folders in memory, which are empty at each start.", kOfNode}),
      described("client_image", a_text(),
                "The image for your own client, `test` and `finally`. By default these see the "
                "host's files.")};
}

Fields<System> keys_of_clients() {
  Words workloads, promises(kSystemPromises.begin(), kSystemPromises.end());
  for (const workload::Entry& entry : workload::catalogue()) {
    workloads.push_back(entry.name);
    for (const std::string_view promise : entry.promises) add_once(promises, promise);
  }
  return {
      described("client", either({a_text(), shape_of(http_client_keys())}),
                "How requests reach the system: [`resp://HOST:PORT`](#resp), two [HTTP "
                "requests](#http), or the command of [your own client](#your-own-client). Required "
                "unless there is `test`, `finally` or `agree`."),
      described(
          "server", a_text(),
          {"The `HOST:PORT` at which clients reach a node, such as `127.0.0.1:700{id}`, or one "
           "address for all, such as a router's. It replaces `{server}` in `client`.",
           kOfNode | kWithClient}),
      described("test", some_texts(),
                "The command of [your own test](workloads.md#your-own-test), or a list from which "
                "each start draws one. Several copies run during the faults, instead of clients."),
      described("finally", a_text(),
                "A command that runs after the faults, and must exit with 0. It is run again if "
                "a late fault occurs meanwhile, so it must be safe to repeat."),
      described("agree", a_text(),
                {"A command that runs on every node after the faults, and must print the same on "
                 "all of them.",
                 kOfRole}),
      of_role("agree_exactly", &RoleSettings::agrees_exactly, a_flag(),
              {"`true`: the outputs of `agree` may not even differ in each node's own address or "
               "name. Set it if the command prints which node leads.",
               kOfRole}),
      described("drills", some_texts({to_text(DrillKind::cut_off), to_text(DrillKind::data_loss)}),
                {"The [drills](verdicts.md#drills) of a role; by default both. `[]` says that no "
                 "check depends on the role.",
                 kOfRole}),
      field("follow", &System::follow, a_text(),
            "A regular expression for your ids, such as `order-[0-9]+`. If a "
            "failure's message has such an id, the report [follows "
            "it](failures.md#following-an-id) through messages, logs and disks."),
      field("workload", &System::workload, a_text(workloads),
            {"[What the clients ask](workloads.md): `registers`, `transactions`, `log` or `jobs`.",
             kWithClient}),
      field("cas", &System::has_cas, a_flag(),
            {"`true`: the clients also send compare-and-set requests. Only for linearizable "
             "registers.",
             kWithClient}),
      field("deletes", &System::has_deletes, a_flag(),
            {"`true`: the clients also delete keys. Only for registers with `linearizable` or "
             "`replicas_agree`.",
             kWithClient}),
      described("promises", some_texts(promises),
                "[The guarantees to check](#promises): one name, or a list. The default depends on "
                "the workload."),
      field("answers_within_ms", &System::answers_within_ms, whole(1, kLongestSystemMs),
            {"The [promise](#promises) that a healthy node answers in this time.", kWithClient}),
      field("max_clients", &System::max_clients, whole(1, reading::kMostClients),
            "The largest number of clients in a run. For `transactions` the default is 16, and for "
            "`log` 8."),
      field("max_writes", &System::max_writes, whole(1, kMostWrites),
            {"The largest number of writes in a run of the built-in swarms.", kWithClient}),
      field("max_value_bytes", &System::max_value_bytes, whole(1, kLongestDrawnValue),
            {"The longest value that the built-in swarms write; by default 70,000 bytes. A trial "
             "without faults must confirm a length first. If it is refused or gets no answer, they "
             "keep to 20,000, 1,000 or 16 bytes. A wrong answer or a crash in that trial is a "
             "violation. So is a confirmed value whose reads by a built-in client get an error for "
             "`recover_within_ms`; a timeout, a redirect or a closed connection only refuses the "
             "length.",
             kWithClient})};
}

Fields<System> keys_of_faults() {
  const Shape request =
      object_with({{"request", a_text(), {"The words of a request in RESP.", Need::required}}});
  const Shape upgrade =
      object_with({{"run", some_texts(), {"What replaces `run`.", Need::required}},
                   {"join", some_texts(), "What replaces `join`."}});
  return {
      described(
          "without", some_texts(faults_to_leave_out()),
          {"[Faults that the system does not claim to survive](#disabling-faults).", kOfRole}),
      field("corrupts", &System::corrupts, a_flag(),
            "`true`: the swarms also flip bits in messages between nodes."),
      field("fails_opens", &System::fails_opens, a_flag(),
            "`true`: the opening of a file that exists may [fail with EIO](faults.md#disks), too."),
      field("fsync_keeps_name", &System::fsync_keeps_name, a_flag(),
            "`false` selects [the strict disk](machine.md#disks), which guarantees only what POSIX "
            "does. By default disks behave like ext4."),
      described(
          "actions", map_of(either({a_text(), request})),
          {"[Commands of an operator](#actions), by name, which the swarms run amid the faults.",
           kOfRole}),
      of_role("refusals", &RoleSettings::refusals, a_text(),
              {"A regular expression for the messages with which an action [may be "
               "refused](#actions-that-fail), such as `already a member`.",
               kOfRole}),
      field("spares", &System::most_spares, whole(0, kMaxNodes - 1),
            {"The number of extra nodes that start outside the cluster. The action `add` makes "
             "them [members](#members).",
             kOfRole}),
      described("join", some_texts(),
                {"What a node runs instead of `run` when it joins the cluster.", kOfNode}),
      of_role("rejoins", &Offers::rejoins, a_flag(),
              {"`true`: a removed node may be added again, with a new disk.", kOfRole}),
      described("upgrade", upgrade, {"The commands of [the next version](#upgrades).", kOfNode})};
}

Fields<System> keys_of_roles() {
  return {
      described("clients_ask", a_text(), "The [role](roles.md) that gets the clients' requests."),
      described(
          "may_lose", whole(0, kMaxNodes),
          {"How many machines of a [role](roles.md#faults) may be lost permanently.", kOfRole})};
}

// Those of the table that have one of these bits.
std::vector<KeyShape> keys_within(Scope scope) {
  std::vector<KeyShape> keys;
  for (const Fields<System>& part :
       {keys_of_nodes(), keys_of_times(), keys_of_limits(), keys_of_machines(), keys_of_clients(),
        keys_of_faults(), keys_of_roles()})
    for (const AnyField& one : part.fields)
      if ((one.key.use.scope & scope) != 0) keys.push_back(one.key);
  return keys;
}

Field<System> first_node_key() {
  return described("node-1", object_with(keys_within(kOfNode)),
                   "Settings for node 1 alone; likewise `node-2` and so on. Its `run`, `setup`, "
                   "`ready`, `join`, `upgrade`, `hostname`, `server` and keys of images replace "
                   "the common ones. Its `files`, `env` and `init` are added to them.");
}

// Requires that the keys have "node-1".
Shape object_with_all_nodes(std::vector<KeyShape> keys) {
  static std::array<std::string, kMaxNodes> names;
  const KeyShape first = *std::ranges::find(keys, "node-1", &KeyShape::key);
  for (std::size_t n = 1; n < names.size(); ++n) {
    if (names[n].empty()) names[n] = "node-" + std::to_string(n + 1);
    keys.push_back({names[n], first.shape, first.use});
  }
  return object_with(std::move(keys));
}

}  // namespace

const Fields<System>& system_keys() {
  static const Fields<System> table = [] {
    Fields<System> all;
    for (const Fields<System>& part :
         {keys_of_nodes(), keys_of_times(), keys_of_limits(), keys_of_machines(), keys_of_clients(),
          keys_of_faults(), keys_of_roles()})
      all.fields.insert(all.fields.end(), part.fields.begin(), part.fields.end());
    all.add(
        described("roles", map_of(role_shape()), "[Different kinds of nodes](roles.md), by name."));
    all.add(first_node_key());
    all.add(described("about", of_kind(ShapeKind::any), "A comment."));
    all.add(described(
        "$schema", a_text(),
        "For editors: the path of [the schema](../../../scenarios/schema/system.schema.json)."));
    return all;
  }();
  return table;
}

const Fields<HttpMeanings>& http_client_keys() {
  const auto statuses = [](int least, int most) { return list(whole(least, most), 0, kUnlimited); };
  static const Fields<HttpMeanings> table{
      described<HttpMeanings>("write", a_text(),
                              {"The request that stores `{value}` under `{key}`.", Need::required}),
      described<HttpMeanings>("read", a_text(),
                              {"The request that reads `{key}`.", Need::required}),
      described<HttpMeanings>("value", a_text(),
                              "Where the value is in a JSON answer, such as `/node/value`. Without "
                              "this key the value is the whole body, without its final line feed."),
      described<HttpMeanings>(
          "headers", map_of(a_text()),
          R"(Sent with each request, such as `{"Authorization": "Bearer test"}`.)"),
      field("missing", &HttpMeanings::missing, statuses(200, 599),
            "The statuses of a read that mean that the key has no value."),
      field("missing_body", &HttpMeanings::missing_body, a_text(),
            "A regular expression, such as `not found`. A status in `missing` then counts only if "
            "the body contains it."),
      field("refused", &HttpMeanings::refused, statuses(300, 599),
            "The statuses that mean that the request did not happen, and never will."),
      field("confirmed", &HttpMeanings::confirmed, statuses(200, 399),
            "Further statuses that mean that a write has happened, such as `[202]` or `[303]`."),
      field("confirmed_body", &HttpMeanings::confirmed_body, a_text(),
            "A regular expression that the body of a confirmed write must contain, such as "
            "`success.: ?true`. With any other body, the outcome is unknown.")};
  return table;
}

const Shape& role_shape() {
  static const Shape shape = [] {
    std::vector<KeyShape> keys = keys_within(kOfNode | kOfRole);
    *std::ranges::find(keys, "nodes", &KeyShape::key) = {
        "nodes", whole(1, kMaxNodes),
        "The number of the role's machines. The default is the top-level `nodes`, or else 1."};
    keys.push_back(
        {"after", some_texts(), "The roles that must be ready before this role first starts."});
    keys.push_back(
        {"once", a_flag(),
         "`true`: `run` is a one-time job, and the role is ready when that has succeeded."});
    keys.push_back(
        {"from", a_text(), "`postgresql`, `redis`, or a file with further keys of the role."});
    keys.push_back({"about", of_kind(ShapeKind::any), "A comment."});
    keys.push_back(first_node_key().key);
    return object_with_all_nodes(std::move(keys));
  }();
  return shape;
}

const Shape& system_shape() {
  static const Shape shape = [] {
    const Shape top = shape_of(system_keys());
    return object_with_all_nodes({top.keys.begin(), top.keys.end()});
  }();
  return shape;
}

}  // namespace quorate::sim::program
