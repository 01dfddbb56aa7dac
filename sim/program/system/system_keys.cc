#include "sim/program/system/system_keys.h"

#include "sim/scenario/range_json.h"
#include "sim/scenario/scenario_keys.h"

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

Fields<System> keys_of_nodes() {
  return {
      described("run", some_texts(),
                {"Required: a [command](#commands), or a list of commands that share one machine.",
                 kOfNode}),
      field("nodes", &System::sizes, range(1, kMaxNodes),
            {R"(The number of nodes. With `{"min": 3, "max": 5}` each run has 3 to 5.)", kOfRole}),
      described(
          "files", map_of(some_texts()),
          {"Names with a text or a list of lines. They are on each node's disk before it starts.",
           kOfNode}),
      described("setup", some_texts(),
                {"Commands that run once on each node, before `run` and without faults.", kOfNode}),
      described(
          "init", some_texts(),
          {"Commands that run once, on node 1, when the servers have started: for example to form "
           "the cluster. Each is tried until it exits with 0, for a minute or 40 failovers.",
           kOfNode}),
      described("ready", a_text(),
                {"A command that is tried on each node until it exits with 0, after `init` and for "
                 "as long. Only then do clients and faults begin.",
                 kOfNode}),
      described("env", map_of(a_text()),
                {"Variables. The programs do not get those of your shell.", kOfNode}),
      of_role("restarts", &RoleSettings::restarts, a_flag(),
              {"`true`: a node that ends on purpose is started again. Otherwise that violates "
               "`always_alive`.",
               kOfRole}),
      of_role(
          "leader", &RoleSettings::leader, a_text(),
          {"A POSIX extended regular expression: the node that has printed it last is the leader. "
           "By default the leader is the node that has last confirmed a write. This only aims "
           "faults and clients.",
           kOfRole}),
      field("failover_ms", &System::failover_ms, whole(10, 60'000),
            "How long a failover takes. Faults and clients are in proportion to it. A sweep "
            "measures the failovers, and says so if this value is off by a factor of three."),
      field("warm_up_ms", &System::warm_up_ms, whole(0, kLongestSystemMs),
            "The nodes run this long after `init`, without faults or clients, and identically for "
            "every seed. Then their disks are synced."),
      field("date", &System::date, a_text(),
            "The day on which the machines start. Certificates must be valid on it."),
      field("memory_mib", &System::memory_mib, whole(16, 1 << 20),
            "The most memory of each node and client. Only touched pages count."),
      field("max_calls", &System::max_calls, whole(1000, 1'000'000'000'000),
            "The most system calls of all programs in a run, and likewise in the warm-up. See "
            "[Limits](#limits).")};
}

Fields<System> keys_of_clients() {
  Words workloads, promises(kSystemPromises.begin(), kSystemPromises.end());
  for (const workload::Entry& entry : workload::catalogue()) {
    workloads.push_back(entry.name);
    for (const std::string_view promise : entry.promises)
      if (std::ranges::count(promises, promise) == 0) promises.push_back(promise);
  }
  return {
      described(
          "client", either({a_text(), shape_of(http_client_keys())}),
          "`resp://HOST:PORT`, two [HTTP requests](#http), or the command of [your own "
          "client](#your-own-client). Required unless there is `test`, `finally` or `agree`."),
      described("test", a_text(),
                "[Your own test](workloads.md#your-own-test), which runs in place of clients."),
      described("finally", a_text(), "A command that must succeed after the faults."),
      described("agree", a_text(),
                {"A command that must print the same on every node after the faults.", kOfRole}),
      field("follow", &System::follow, a_text(),
            "A POSIX extended regular expression. If a failure's message matches it, the report "
            "[follows the matched text](failures.md#following-a-text)."),
      field("workload", &System::workload, a_text(workloads),
            {"[What the clients ask](workloads.md): `registers`, `transactions` or `log`.",
             kWithClient}),
      field("cas", &System::has_cas, a_flag(),
            {"`true`: clients of linearizable registers also compare and set.", kWithClient}),
      field("deletes", &System::has_deletes, a_flag(),
            {"`true`: they also delete keys.", kWithClient}),
      described("promises", some_texts(promises), "[What is checked](#promises)."),
      field("answers_within_ms", &System::answers_within_ms, whole(1, kLongestSystemMs),
            {"The [promise](#promises) that a healthy node answers in this time.", kWithClient}),
      field("max_clients", &System::max_clients, whole(1, reading::kMostClients),
            "The most clients of a run. For `transactions` the default is 16, and for `log` 8."),
      field("max_writes", &System::max_writes, whole(1, kMostWrites),
            {"The most writes of a run in the swarms.", kWithClient}),
      field("max_value_bytes", &System::max_value_bytes, whole(1, kLongestDrawnValue),
            {"The longest value in the swarms. By default quorate probes which size the system "
             "accepts: 16, 1,000 or 20,000 bytes.",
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
          {"[Faults that the system does not claim to survive](#leaving-out-faults).", kOfRole}),
      field("corrupts", &System::corrupts, a_flag(),
            "`true`: the swarms also flip bits between nodes."),
      field("fsync_keeps_name", &System::fsync_keeps_name, a_flag(),
            "`false`: [the strict disk](machine.md#disks), in place of ext4."),
      described("actions", map_of(either({a_text(), request})),
                {"[What an operator does](#actions), by name.", kOfRole}),
      field("spares", &System::most_spares, whole(0, kMaxNodes - 1),
            {"Further nodes, which the action `add` makes [members](#members).", kOfRole}),
      described("join", some_texts(),
                {"What a node runs in place of `run` when it joins the cluster.", kOfNode}),
      of_role("rejoins", &Offers::rejoins, a_flag(),
              {"`true`: a removed node may be added again, with a new disk.", kOfRole}),
      described("upgrade", upgrade, {"The commands of [the next version](#upgrades).", kOfNode})};
}

Fields<System> keys_of_roles() {
  return {described("clients_ask", a_text(), "The role that gets the clients' requests."),
          described("may_lose", whole(0, kMaxNodes),
                    {"How many machines of a [role](roles.md#faults) may be lost permanently.",
                     kOfRole})};
}

// Those of the table that have one of these bits.
std::vector<KeyShape> keys_within(Scope scope) {
  std::vector<KeyShape> keys;
  for (const Fields<System>& part :
       {keys_of_nodes(), keys_of_clients(), keys_of_faults(), keys_of_roles()})
    for (const AnyField& one : part.fields)
      if ((one.key.use.scope & scope) != 0) keys.push_back(one.key);
  return keys;
}

Field<System> first_node_key() {
  return described(
      "node-1", object_with(keys_within(kOfNode)),
      "This node's own `run`, `setup`, `ready`, `join` or `upgrade`, and further `files`, "
      "`env` or `init`. Likewise for the other nodes.");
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
         {keys_of_nodes(), keys_of_clients(), keys_of_faults(), keys_of_roles()})
      all.fields.insert(all.fields.end(), part.fields.begin(), part.fields.end());
    all.add(
        described("roles", map_of(role_shape()), "[Different kinds of nodes](roles.md), by name."));
    all.add(first_node_key());
    all.add(described("about", of_kind(ShapeKind::any), "A comment."));
    all.add(described(
        "$schema", a_text(),
        "For editors: the path of [the schema](../../scenarios/schema/system.schema.json)."));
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
                              "The path of the value in a JSON answer. Without it the value is the "
                              "whole body, less a final line feed."),
      described<HttpMeanings>(
          "headers", map_of(a_text()),
          R"(Sent with each request, such as `{"Authorization": "Bearer test"}`.)"),
      field("missing", &HttpMeanings::missing, statuses(200, 599),
            "The statuses of a read that mean that the key has no value."),
      field("refused", &HttpMeanings::refused, statuses(300, 599),
            "The statuses that mean that the request did not happen, and never will."),
      field("confirmed", &HttpMeanings::confirmed, statuses(200, 399),
            "Further statuses that mean that a write has happened, such as `[202]` or `[303]`.")};
  return table;
}

const Shape& role_shape() {
  static const Shape shape = [] {
    std::vector<KeyShape> keys = keys_within(kOfNode | kOfRole);
    *std::ranges::find(keys, "nodes", &KeyShape::key) = {
        "nodes", whole(1, kMaxNodes),
        "The number of its machines: 1, unless the top has this key."};
    keys.push_back({"after", some_texts(), "The roles that must be ready before its first start."});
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
