#include "sim/harness/scenario/scenario_keys.h"

namespace quorate::sim::reading {

namespace {

constexpr std::int64_t kLongestAbout = 500;
constexpr std::int64_t kLongestName = 20;        // of a node
constexpr std::int64_t kLongestText = 1000;      // of a text that is only looked at
constexpr std::int64_t kLongestKey = 65'535;     // as the record format has it
constexpr std::int64_t kLongestValue = 1 << 20;  // the same
constexpr std::int64_t kMostOperations = 100'000;
constexpr std::int64_t kMostFaults = 10'000;
constexpr std::int64_t kMostKeys = 1000;
constexpr std::int64_t kMostUnderWay = 512;  // of one client
constexpr std::int64_t kMostProbes = 100;
constexpr std::int64_t kLargestAmount = 1'000'000'000;
constexpr std::int64_t kFastestDriftPpm = 200'000;

constexpr Scope kElectedClients = kElectedLeader | kCommonClients;
constexpr std::int64_t kLargestSegment = 65'535;

Shape percent() { return whole(0, 100); }
Shape count() { return range(0, kMostRequests); }

Fields<NetworkSpec> network_keys() {
  return {{
      field("delay", &NetworkSpec::delay, delay(0, kLongestUs),
            "how long each message takes, one way, in microseconds"),
      field("split_percent", &NetworkSpec::split_percent, percent(),
            "how often a write arrives in two pieces"),
      field("join_percent", &NetworkSpec::join_percent, percent(),
            "how often a write waits for the next one and arrives with it"),
      field("short_write_percent", &NetworkSpec::short_write_percent, percent(),
            "how often a socket takes only a part of a write; for programs, only beyond "
            "4,096 unacknowledged bytes"),
      field("segment_bytes", &NetworkSpec::segment_bytes, whole(0, kLargestSegment),
            {"the size of a TCP segment: a larger write arrives in pieces, and a fault lets some "
             "of the segments in flight through; 0: no segments, and any write may be short",
             kProcesses}),
      field("unreachable_percent", &NetworkSpec::unreachable_percent, percent(),
            {"percentage of the links between nodes on which TCP reports EHOSTUNREACH while the "
             "other machine has no power; on the others it only times out",
             kProcesses}),
      field("batch_us", &NetworkSpec::batch_us, whole(0, kLongestUs),
            {"messages arrive, and syncs end, at multiples of this time where their ranges allow "
             "it, so that a node that gathers (`gathers_percent`) learns of many things in one "
             "turn; 0: at any time",
             kRawSockets}),
      field("early_error_percent", &NetworkSpec::early_error_percent, percent(),
            {"how often a write to a closed connection, or a dial to a node that is down, fails at "
             "once; otherwise the node learns of it later",
             kRawSockets}),
      field("late_percent", &NetworkSpec::late_percent, percent(),
            {"how often a message arrives after later ones; for programs, only UDP between nodes",
             kDatagrams}),
      field(
          "twice_percent", &NetworkSpec::twice_percent, percent(),
          {"how often a message arrives a second time, later; for programs, only UDP between nodes",
           kDatagrams}),
      field("lost_percent", &NetworkSpec::lost_percent, percent(),
            {"how often a UDP datagram between nodes is lost", kProcesses}),
      field("stale_percent", &NetworkSpec::stale_percent, percent(),
            {"how often a copy of a message is kept, and is delivered just after its receiver next "
             "wins an election or restarts; up to 16 are kept for each node",
             kLooseMessages}),
  }};
}

Fields<DiskSpec> disk_keys() {
  return {{
      field("sync", &DiskSpec::sync, delay(0, kLongestUs),
            "how long a sync takes, in microseconds"),
      field("page_sectors", &DiskSpec::page_sectors, whole(0, 128),
            "the size of a page in sectors of 512 bytes: after a power loss each unsynced page is "
            "there or reads as zeros, in any order; 0: bytes reach the disk in order"),
      field("strict", &DiskSpec::is_strict, of_kind(ShapeKind::flag),
            {"whether the disk keeps only what POSIX promises, so that a file's fsync leaves its "
             "name unsynced; `fsync_keeps_name` in the system file overrides this",
             kNamedFiles}),
  }};
}

// A default that a file states is written back, too.
Field<ClockSpec> skew_key() {
  const Field<ClockSpec> plain =
      field("skew_us", &ClockSpec::skew_us, whole(0, ClockSpec().skew_us),
            "how far apart the nodes' clocks are at the beginning, at most; for programs the "
            "default is 5000");
  return {plain.key,
          [plain](const JsonValue& value, const Place& at, ClockSpec& into) {
            plain.read(value, at, &into);
            into.states_default_skew = into.skew_us == ClockSpec().skew_us;
          },
          [plain](const ClockSpec& from, bool always) {
            return plain.write(&from, always || from.states_default_skew);
          },
          [](const JsonValue& /*given*/, const ClockSpec& from, ClockSpec& into) {
            into.skew_us = from.skew_us;
            into.states_default_skew = from.states_default_skew;
          }};
}

Fields<ClockSpec> clock_keys() {
  return {{field("drift_ppm", &ClockSpec::drift_ppm, range(-kFastestDriftPpm, kFastestDriftPpm),
                 "how many millionths each node's clock runs too fast, or too slow if negative"),
           skew_key(),
           field("call_us", &ClockSpec::call_us, range(1, 1000),
                 {"how long each system call of a node takes; each seed draws one value, on a "
                  "logarithmic scale",
                  kProcesses})}};
}

void add_answer_keys(OperationKind kind, Fields<Operation>& table) {
  const auto add = [&table](const Field<ExpectedAnswer>& key) {
    table.add(inside<Operation>(
        key, [](auto& operation) -> auto& { return operation.expected; }));
  };
  add(field("expect", &ExpectedAnswer::outcome, words(words_of<ExpectedOutcome>()),
            "how the request must end, with every seed; `not_found` is only for `get`"));
  if (kind == OperationKind::get)
    add(field("returns", &ExpectedAnswer::value, text(0, kLongestValue),
              "for `get`: the value that it must return"));
  else if (kind != OperationKind::set)
    add(field("returns", &ExpectedAnswer::number, whole(INT64_MIN, INT64_MAX),
              "the number that it must return: for `del` and `cas` 1 if the key has changed and "
              "otherwise 0, for `incr` the sum, for `append` the length"));
}

Fields<Operation> operation_keys(OperationKind kind, std::string_view about, Scope scope = 0) {
  Fields<Operation> table{{
      field("op", &Operation::op, words({to_text(kind)}),
            {about, kind == OperationKind::set ? Need::optional : Need::required, scope}),
      field("at_ms", &Operation::at_ms, whole(0, kLongestMs),
            "the earliest time at which it is sent; a client first waits for its previous answer, "
            "unless `pipeline` allows more requests"),
      field("client", &Operation::client, whole(1, kMostClients), "which client asks: 1, 2, ..."),
      field("key", &Operation::key, text(1, kLongestKey), {"the key", Need::required}),
      field("node", &Operation::node, text(1, kLongestText),
            {"send the request once, to this node; without it, the client tries any nodes until "
             "one answers",
             kElectedClients}),
  }};
  if (kind == OperationKind::cas)
    table.add(field("from", &Operation::from, text(0, kLongestValue),
                    {"the expected old value", Need::required}));
  if (row_of(kind).argument == OperationRow::Argument::amount)
    table.add(
        field("by", &Operation::by, whole(-kLargestAmount, kLargestAmount), "the amount to add"));
  if (has_value(kind))
    table.add(field("value", &Operation::value, text(0, kLongestValue),
                    {"the value to write", Need::required}));
  add_answer_keys(kind, table);
  return table;
}

Variants<Operation> operations() {
  return {
      "op",
      "set",
      {operation_keys(OperationKind::set, "write `value`"),
       operation_keys(OperationKind::get, "read the key"),
       operation_keys(OperationKind::del, "delete the key"),
       operation_keys(OperationKind::cas, "write `value` if the key's value is `from`",
                      kElectedClients),
       operation_keys(OperationKind::incr, "add `by` to the key's integer", kFullClients),
       operation_keys(OperationKind::append, "append `value` to the key's value", kFullClients)}};
}

// How clients use their connections.
Fields<WorkloadSpec> connection_keys() {
  return {{
      field("pipeline", &WorkloadSpec::pipeline, range(1, kMostUnderWay),
            {"how many requests a client may have in flight on its connection: it sends the next "
             "ones before the first is answered",
             kCommonClients}),
      field("pipelined_percent", &WorkloadSpec::pipelined_percent, percent(),
            {"percentage of clients that pipeline; the others have one request at a time",
             kCommonClients}),
      field("asks_leader_percent", &WorkloadSpec::asks_leader_percent, percent(),
            {"percentage of clients that know the leader and ask it; the others stay with any node "
             "as long as it answers",
             kElectedLeader}),
      field("stays_percent", &WorkloadSpec::stays_percent, percent(),
            {"percentage of clients that stay with their node as long as they can connect; a "
             "client of replicas also leaves when it is redirected, and a program's client after "
             "four refusals",
             kElectedLeader}),
      field("tests_old_leader_percent", &WorkloadSpec::tests_old_leader_percent, percent(),
            {"percentage of seeds in which client 2 only looks for stale reads: it reads each "
             "confirmed write at an old leader or at a node that is cut off, and writes while two "
             "nodes claim to lead",
             kUsersCode}),
      field(
          "gives_up_percent", &WorkloadSpec::gives_up_percent, percent(),
          {"percentage of clients that do not retry a write which a node has redirected only after "
           "a wait; if the node has carried the write out all the same, a retry would hide that",
           kCalledCode}),
      field("half_close_percent", &WorkloadSpec::half_close_percent, percent(),
            {"how often a client shuts its sending side after it has sent; it reads the answers "
             "and then connects again",
             kFullClients}),
      field("hang_up_percent", &WorkloadSpec::hang_up_percent, percent(),
            {"how often a client closes its connection while it still waits for answers",
             kCommonClients}),
      field(
          "visit_every_ms", &WorkloadSpec::visit_every_ms, whole(0, kLongestMs),
          {"the mean pause between connections of a stranger, who sends what no client or member "
           "would: small talk, malformed requests, the hello of another cluster; 0: there is none",
           kFullClients}),
  }};
}

Fields<WorkloadSpec> workload_keys() {
  Fields<WorkloadSpec> table{{
      field("clients", &WorkloadSpec::clients, range(1, kMostClients), "how many clients"),
      field("keys", &WorkloadSpec::keys, range(1, kMostKeys), "how many keys they write to"),
      field(
          "active_keys", &WorkloadSpec::active_keys, whole(0, kMostKeys),
          {"how many keys are written at a time, from the first to the last; 0: all", kUsersCode}),
      field(
          "first_key", &WorkloadSpec::first_key, range(0, WorkloadSpec::kRotatedKeys - 1),
          {"the number of the first key: with 18, the keys are k18, k19, k0, k1, ...", kProcesses}),
      field(
          "writes", &WorkloadSpec::writes, range(0, kMostWrites),
          "how many writes all clients make together, or how many reads if `reads_percent` is 100; "
          "checks may add requests, which `expect` does not count"),
      field("value_bytes", &WorkloadSpec::value_bytes, range(0, kLongestDrawnValue),
            "length of a value; all values differ if they are long enough"),
      field("key_bytes", &WorkloadSpec::key_bytes, range(0, kLongestKey),
            {"the length to which a key is padded; each key draws its own", kFullClients}),
      field("repeats_percent", &WorkloadSpec::repeats_percent, percent(),
            {"percentage of values that are drawn from only two, so that a write often leaves its "
             "key unchanged",
             kFullClients}),
      field("varied_lengths_percent", &WorkloadSpec::varied_lengths_percent, percent(),
            {"percentage of values that draw their own length up to `value_bytes`, often 0 or next "
             "to a power of two; an eighth of this percentage of the requests has the empty key",
             kFullClients}),
      field("records_percent", &WorkloadSpec::records_percent, percent(),
            {"percentage of values that also contain a whole, valid log record", kFullClients}),
      field("limits_percent", &WorkloadSpec::limits_percent, percent(),
            {"percentage of requests with an empty key, the longest key (65,535 bytes), the "
             "longest value (1 MiB), or one byte too many, which must be refused",
             kFullClients}),
      field("think_us", &WorkloadSpec::think_us, range(0, kLongestUs),
            "a client's pause between an answer and its next request"),
      field("burst", &WorkloadSpec::burst, range(1, kMostWrites),
            {"how many writes each client makes in one `period_us`", kUsersCode}),
      field("period_us", &WorkloadSpec::period_us, whole(0, kLongestUs),
            {"a client begins its N-th burst no earlier than N * `period_us`", kUsersCode}),
      field("overdue_writes", &WorkloadSpec::overdue_writes, whole(0, kMostWrites),
            {"with `period_us`: once the last burst is due and the faults are over, the clients "
             "stop after this many confirmed writes; 0: they make up for all that they have missed",
             kUsersCode}),
      field("reads_percent", &WorkloadSpec::reads_percent, percent(),
            "percentage of reads among the requests"),
      field("deletes_percent", &WorkloadSpec::deletes_percent, percent(),
            "percentage of deletions among the writes"),
      field(
          "cas_percent", &WorkloadSpec::cas_percent, percent(),
          {"percentage of compare-and-set among the writes that are no deletions", kElectedLeader}),
      field("incr_percent", &WorkloadSpec::incr_percent, percent(),
            {"percentage of INCR among the writes that are no DEL or CAS; most values are integers "
             "then, some of them about to overflow",
             kFullClients}),
      field("append_percent", &WorkloadSpec::append_percent, percent(),
            {"percentage of APPEND among the writes that are no DEL, CAS or INCR", kFullClients}),
      field("setnx_percent", &WorkloadSpec::setnx_percent, percent(),
            {"percentage of SETNX among the writes that are no DEL, CAS, INCR or APPEND",
             kElectedLeader | kFullClients}),
  }};
  const Fields<WorkloadSpec> connection = connection_keys();
  table.fields.insert(table.fields.end(), connection.fields.begin(), connection.fields.end());
  table.add(items("operations", &WorkloadSpec::operations, {1, kMostOperations}, operations(),
                  {"a list of the requests, instead of drawn ones", kCommonClients}));
  table.alone = "operations";
  table.beside = {"pipeline"};
  return table;
}

// One name stands for a list with that name.
Field<ExpectSpec> leader_key() {
  const Shape one = node_name(), several = list(one, 1, kMaxNodes);
  const Shape shape = either({one, several});
  return {{"leader", shape, "the node that leads at the end, or a list of those that may"},
          [=](const JsonValue& value, const Place& at, ExpectSpec& into) {
            check_structure(value, at, shape);
            if (value.list() != nullptr) return read_value(value, at, several, into.leader);
            read_value(value, at, one, into.leader.emplace_back());
          },
          [](const ExpectSpec& from, bool) -> std::optional<JsonValue> {
            if (from.leader.empty()) return {};
            return from.leader.size() == 1 ? write_value(from.leader[0]) : write_value(from.leader);
          }};
}

Fields<ExpectSpec> expect_keys() {
  return {{
      field("ok", &ExpectSpec::ok, count(), "requests answered OK or with a value"),
      field("timeout", &ExpectSpec::timeout, count(),
            "requests whose outcome is unknown; those that a retrying client gives up are `lost`"),
      field("error", &ExpectSpec::error, count(), "requests refused: nothing has happened"),
      field("lost", &ExpectSpec::lost, count(),
            "requests without an answer: the connection broke, or the client gave up"),
      field("write_ms", &ExpectSpec::write_ms, range(0, kLongestMs),
            "how long each successful write took, as its client saw it, rounded down; at least "
            "one write must succeed"),
      leader_key(),
      field("last_lsn", &ExpectSpec::last_lsn, range(0, kHighestLsn),
            {"the leader's last LSN at the end, before any write that a check adds", kRecords}),
      field("reached", &ExpectSpec::reached,
            list(text(1, kLongestText, TextForm::probe), 0, kMostProbes),
            {"probes that must have been seen at least once", kListedProbes}),
      field("digest", &ExpectSpec::digest, text(16, 16, TextForm::digest),
            "the digest of the run with the scenario's own seed"),
  }};
}

}  // namespace

Fields<ClusterSpec> common_cluster_keys(std::int64_t most_nodes) {
  return {{
      field("followers", &ClusterSpec::followers, range(1, kMostFollowers),
            {"F, the number of followers", kFixedLeader}),
      field("nodes", &ClusterSpec::nodes, range(1, most_nodes),
            {"how many nodes: up to 7, or for programs up to 16", kElectedLeader}),
      field("names", &ClusterSpec::names,
            list(text(1, kLongestName, TextForm::name), 1, most_nodes),
            {"other names for node-1, node-2, ..., in this file and in its trace; each is a "
             "capital letter, followed by letters and digits",
             kElectedLeader}),
      field("spares", &ClusterSpec::spares, range(0, most_nodes - 1),
            {"how many of the last nodes begin outside the cluster, and wait for the action `add`; "
             "it needs nodes that offer this action, and at least one node begins as a member",
             kActions}),
      field("distinct_pids", &ClusterSpec::has_distinct_pids, of_kind(ShapeKind::flag),
            {"whether each node begins with a different process id", kProcesses}),
      field("warm_up", &ClusterSpec::warm_up, whole(0, kWarmUpWithData),
            {"which warm-up the run continues; 0 to 3 differ in their random bytes, and without "
             "this key the seed picks one of them; 4 also writes data",
             kProcesses}),
      field("write_timeout_ms", &ClusterSpec::write_timeout_ms, whole(1, kLongestMs),
            "how long a write waits for its quorum before its client gets a timeout"),
  }};
}

Fields<Scenario> scenario_keys(std::vector<Field<Scenario>> own,
                               const Fields<ClusterSpec>& cluster) {
  Fields<Scenario> table{{
      unused_field<Scenario>("$schema", text(0, kLongestText), "where the schema is; for editors"),
      field("about", &Scenario::about, text(1, kLongestAbout, TextForm::sentence),
            "one sentence on one line: what this scenario shows"),
      field("seed", &Scenario::seed, of_kind(ShapeKind::seed),
            "the seed of `quorate replay`, unless one is given"),
      field("salt", &Scenario::salt, whole(0, kLargestAmount),
            {"a number that is added to each seed, so that similar scenarios draw different runs",
             kUsersCode}),
      field("shares", &Scenario::shares, whole(0, 1000),
            {"the scenario's weight when a sweep divides its time; 0 means 1 + (number of "
             "variations) / 5",
             kUsersCode}),
      part("cluster", &Scenario::cluster, cluster, "the nodes and their settings"),
      part("network", &Scenario::network, network_keys(), "the links between the nodes"),
      part("disk", &Scenario::disk, disk_keys(), "each node's disk"),
      part("clock", &Scenario::clock, clock_keys(), "each node's clock"),
      part("workload", &Scenario::workload, workload_keys(), "what the clients do"),
      items("faults", &Scenario::faults, {0, kMostFaults}, fault_keys(),
            "faults given one by one, the same for every seed"),
      part("random_faults", &Scenario::random_faults, random_fault_keys(),
           "faults drawn by the seed"),
      field("recover_within_ms", &Scenario::recover_within_ms, whole(1, kLongestMs),
            "how soon the cluster must have recovered after the last fault has ended"),
      field("tests_recovery", &Scenario::tests_recovery, of_kind(ShapeKind::flag),
            "whether faults come after the workload on purpose, so that they get no notice"),
      field("restart_all_after_ms", &Scenario::restart_all_after_ms, whole(0, kLongestMs),
            "if given, no node stays down permanently: it starts again after this long; for "
            "protocols that can't serve with just any majority"),
      field("time_scale_ms", &Scenario::time_scale_ms, whole(0, kLongestMs),
            {"the election timeout for which the durations of this file are written; the nodes' "
             "clocks run faster by the factor (their own timeout) / `time_scale_ms`; 0: at normal "
             "speed",
             kCalledCode}),
      field("node_time_scale_ms", &Scenario::node_time_scale_ms, whole(0, kLongestMs),
            {"the nodes' own election timeout, for `time_scale_ms`; 0: it is "
             "`Testing::election_timeout`, or else measured",
             kCalledCode}),
      field("sometimes_percent", &Scenario::sometimes_percent, percent(),
            {"percentage of the names given to `sometimes()` that a seed turns on", kCalledCode}),
      part("expect", &Scenario::expect, expect_keys(),
           "the result that every seed must have, in addition to passing the checks"),
  }};
  table.fields.insert(table.fields.begin() + 2, own.begin(), own.end());
  return with_variations(table);
}

}  // namespace quorate::sim::reading
