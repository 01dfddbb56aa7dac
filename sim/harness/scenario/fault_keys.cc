// The keys of `faults` and `random_faults`. A kind has those that its FaultRow names.
#include <algorithm>

#include "sim/harness/scenario/scenario_keys.h"

namespace quorate::sim::reading {

namespace {

constexpr std::int64_t kMostRandomFaults = 1000;  // of one kind
constexpr std::int64_t kLongestSite = 2000;
constexpr std::int64_t kMostRoomBytes = 1'000'000'000;

Shape action_name() { return text(1, kLongestAction, TextForm::sentence); }

template <class Enum>
Shape some_of() {
  return list(words(words_of<Enum>()), 1, 32);
}

Fields<After> after_keys() {
  return {{
      field("node", &After::node, node_name(),
            "the node whose event counts; `leader` is the node that leads at `from_ms`; without "
            "it, any node"),
      field("did", &After::did, words(words_of<Moment>()),
            {"the event; the fault model defines each word", Need::required}),
      field("lsn", &After::lsn, whole(0, kHighestLsn),
            {"the LSN of the record that the event is about; 0 for any", kRecords}),
      field("from_ms", &After::from_ms, whole(0, kLongestMs), "earlier events do not count"),
      field("wait_us", &After::wait_us, whole(0, kLongestUs),
            "how long after the event the fault is injected"),
      field("since", &After::since, words(words_of<Moment>()),
            {"an event that must come first; `did` must then happen at the same node", kUsersCode}),
      field("nth", &After::nth, whole(1, kMostEvents),
            {"the fault waits for this many events of the kind `did`", kUsersCode}),
  }};
}

Fields<NextLeader> next_leader_keys() {
  return {{
      field("within_ms", &NextLeader::within_ms, whole(1, kLongestMs),
            {"how long to wait for the next leader; after that nothing happens", Need::required}),
      field("after_us", &NextLeader::after_us, whole(0, kLongestUs),
            "how long after the election the fault is injected"),
  }};
}

Fields<Hold> hold_keys() {
  Fields<Hold> table{{
      field("wait_us", &Hold::wait_us, whole(0, kLongestUs),
            "the hold happens at the first chance that comes at least this long after its fault "
            "has begun"),
      field("thread", &Hold::thread, whole(0, INT32_MAX),
            "the id that the thread would have on node-1; 0 for any"),
      field("call", &Hold::call, text(1, 40),
            "for `stall`: the system call after which the thread is held"),
      field("code", &Hold::code, text(1, 1000),
            "for `preemption`: the name of a function, or an instruction as reports print it, such "
            "as `vote+0x1240`; `NAME+*` is an instruction of that function, which the seed draws"),
      field("function", &Hold::function, text(1, Hold::kLongestFunction),
            "the function of `code`; in another build, the search for a saved failure tries its "
            "other instructions"),
      field("for_us", &Hold::for_us, whole(1, kLongestUs),
            {"how long the thread is held; at most the fault's `by_us`", Need::required}),
      field("count", &Hold::count, whole(1, kMostHolds), "how many times"),
      field("whole_process", &Hold::is_whole, of_kind(ShapeKind::flag),
            "whether all threads of the process are held"),
  }};
  table.exactly_one_of = {"call", "code"};
  return table;
}

// An empty list differs from none.
Field<FaultEntry> holds_key() {
  struct List {
    std::vector<Hold> holds;
  };
  const Field<List> plain = items("holds", &List::holds, {0, kMostHolds}, hold_keys(),
                                  "a list of thread holds, instead of drawn ones");
  return {plain.key,
          [plain](const JsonValue& value, const Place& at, FaultEntry& into) {
            List list;
            plain.read(value, at, &list);
            into.holds = std::move(list.holds);
          },
          [plain](const FaultEntry& from, bool) {
            const List list{from.holds.value_or(List().holds)};
            return plain.write(&list, from.holds.has_value());
          }};
}

// Every key that some kind has.
const Fields<FaultEntry>& all_keys() {
  static const Fields<FaultEntry> table{
      field("node", &FaultEntry::node, node_name(),
            "the node that gets the fault, or the sending side of a link; `actor` is the "
            "node whose event (`after`) or call (`site`) set the fault off"),
      field("peer", &FaultEntry::peer, node_name(),
            "the other side of the link; without it, all other nodes"),
      field("sides", &FaultEntry::sides, list(list(node_name(), 1, kMaxNodes), 2, kMaxNodes),
            "instead of `node`: groups of nodes that are cut off from each other; a node that is "
            "on no side keeps all its links"),
      field("for_ms", &FaultEntry::for_ms, whole(1, kLongestMs), "how long it lasts"),
      field("by_us", &FaultEntry::by_us, whole(1, kLongestUs),
            "a delay or an interval; the fault model says which for each kind"),
      field("restart_after_ms", &FaultEntry::restart_after_ms, whole(0, kLongestMs),
            "how long the node stays down; without it, permanently"),
      field("survives_percent", &FaultEntry::survives_percent, whole(0, 100),
            "how much of the unsynced bytes survives"),
      field("torn", &FaultEntry::torn, of_kind(ShapeKind::flag),
            "whether the last surviving bytes are corrupted; if a program is killed, whether it "
            "ends a write between two pages"),
      field("kills", &FaultEntry::kills, of_kind(ShapeKind::flag),
            "whether only the process ends: its machine keeps everything that was written, synced "
            "or not"),
      field("at_next_append", &FaultEntry::at_next_append, of_kind(ShapeKind::flag),
            "whether the crash comes in the middle of the node's next append"),
      part("next_leader", &FaultEntry::next_leader, next_leader_keys(),
           "with an elected `leader` as the node: wait for the next election, and crash its "
           "winner"),
      field("direction", &FaultEntry::direction, words(words_of<Direction>()),
            "the direction that is blocked"),
      field("part", &FaultEntry::part, words(words_of<CorruptPart>()),
            {"where a bit changes: in a record, in a frame's head, in an ack, in a forwarded "
             "request or its answer, in records sent to repair or adopt a log",
             kRecords}),
      field("ack", &FaultEntry::ack, words(words_of<InjectedAck>()),
            "which ack appears: a second one, an old one, a stranger's, one ahead of the log"),
      field("lsn", &FaultEntry::lsn, whole(0, kHighestLsn),
            {"the LSN of the record meant; 0 for any", kRecords}),
      field("count", &FaultEntry::count, whole(1, kMostRandomFaults), "how many times"),
      field("room_bytes", &FaultEntry::room_bytes, whole(0, kMostRoomBytes),
            "how much the node's files may still grow; 0: nothing fits; an append that doesn't "
            "fit is refused whole, but for programs the part that fits is written"),
      field("group", &FaultEntry::group, whole(1, kMaxNodes - 1),
            "how many nodes are cut off together, including `node`; the seed picks the others"),
      field("among_last", &FaultEntry::among_last, whole(0, kHighestLsn),
            "the corruption hits one of the last N records that can be corrupted, including "
            "snapshots and internal records; 0: any record; not for programs"),
      field("name", &FaultEntry::name, action_name(), "the action, one that the nodes offer"),
      field("subject", &FaultEntry::peer, node_name(),
            "the node that the action is about; without it, a suitable one is drawn"),
      field("subject_is", &FaultEntry::subject_is, words(words_of<SubjectIs>()),
            "narrows the nodes from which the subject is drawn; see the fault model"),
      field("shutdown_after_ms", &FaultEntry::for_ms, whole(0, kLongestMs),
            "for the action `remove`: this much later the subject is shut down permanently, if it "
            "is no longer a voter; 0: never"),
      field("back", &FaultEntry::back, of_kind(ShapeKind::flag), "whether the clock is set back"),
      field("how", &FaultEntry::how, words(words_of<Damage>()),
            {"whether a bit of a file flips, a block turns to zeros, or the file loses its tail; "
             "in the store, `bit` spares the last record unless `lsn` names it, and `last_record` "
             "flips a bit there",
             kCoarseDamage}),
      field("client", &FaultEntry::client, whole(1, kMostClients), "the client with the fault"),
      field("sites", &FaultEntry::sites, words(words_of<Sites>()),
            "over how many calls or instructions the thread holds are spread; see the fault model"),
      holds_key(),
      field("site", &FaultEntry::site, text(1, kLongestSite),
            {"the call that triggers the fault, or the first words of its name, such as `fsync "
             "wal/*.log`; see the fault model",
             kProcesses}),
      field("nth", &FaultEntry::nth, whole(1, kMostEvents),
            {"which call at the `site` triggers the fault, counted from `at_ms`", kProcesses}),
      field("error", &FaultEntry::error, words(words_of<CallError>()), "what the call returns"),
      field("keeps_cache", &FaultEntry::keeps_cache, of_kind(ShapeKind::flag),
            {"whether the node restarts without a reboot after the failed sync, and so still reads "
             "the lost bytes",
             kProcesses}),
  };
  return table;
}

Field<FaultEntry> key_named(std::string_view key, Need need) {
  Field<FaultEntry> found = all_keys()[key];
  found.key.use.need = need;
  return found;
}

Fields<FaultEntry> keys_of(const FaultRow& kind) {
  Fields<FaultEntry> table{{
      field("fault", &FaultEntry::fault, words({kind.word}),
            {kind.about, Need::required, kind.features}),
      field("at_ms", &FaultEntry::at_ms, whole(0, kLongestMs), "when the fault begins"),
      field("at_us", &FaultEntry::at_us, whole(0, kLongestUs),
            "when the fault begins, to the microsecond"),
      part("after", &FaultEntry::after, after_keys(),
           "the event after which the fault begins, instead of a fixed time"),
  }};
  if (kind.takes("sides")) {
    table.exactly_one_of = {"node", "sides"};
    for (const auto key : table.exactly_one_of) table.add(key_named(key, Need::optional));
  } else if (kind.names_node()) {
    table.add(key_named("node", Need::required));
  }
  for (const std::string_view key : kind.required)
    if (!key.empty()) table.add(key_named(key, Need::required));
  for (const std::string_view key : kind.optional)
    if (!key.empty() && table.find(key) == nullptr) table.add(key_named(key, Need::optional));
  if (kind.takes("subject")) table.add(key_named("subject_is", Need::optional));
  table.at_most_one_of = {"at_ms", "at_us", "after"};
  return table;
}

void add_action_keys(Fields<RandomFault>& table) {
  table.add(field("names", &RandomFault::names, list(action_name(), 1, 32),
                  "for `action`: the actions to draw from, as far as the nodes offer them; "
                  "`upkeep` means all but `add`, `promote`, `remove` and `transfer`; "
                  "without it, all that they offer"));
  table.add(field("procedures", &RandomFault::procedures, some_of<Procedure>(),
                  "for `action`: instead of single actions, a seed draws `count` of these "
                  "sequences of actions and faults; the fault model describes each"));
}

Fields<RandomFault> random_keys_of(const FaultRow& kind) {
  Fields<RandomFault> table{{
      field("chance_percent", &RandomFault::chance_percent, whole(0, 100),
            {"percentage of seeds in which this kind of fault occurs", Need::required}),
      field("count", &RandomFault::count, range(1, kMostRandomFaults),
            "how many faults such a seed draws"),
  }};
  if (kind.needs("for_ms"))
    table.add(field("for_ms", &RandomFault::for_ms, range(1, kLongestMs),
                    {"how long each lasts", Need::required}));
  else if (kind.takes("restart_after_ms") || kind.shows_at_start)
    table.add(field("for_ms", &RandomFault::for_ms, range(0, kLongestMs),
                    "for a fault after which the node restarts: how long it stays down"));
  if (kind.needs("by_us"))
    table.add(field("by_us", &RandomFault::by_us, range(1, kLongestUs),
                    {"as in `faults`", Need::required}));
  if (kind.takes("room_bytes"))
    table.add(field("room_bytes", &RandomFault::room_bytes, range(0, kMostRoomBytes),
                    "as in `faults`; each fault draws its own"));
  if (kind.takes("among_last"))
    table.add(field("among_last", &RandomFault::among_last, range(0, kHighestLsn),
                    "as in `faults`; each fault draws its own"));
  if (kind.kind == FaultKind::damage_disk || kind.kind == FaultKind::wipe_disk)
    table.add(field("elsewhere_percent", &RandomFault::elsewhere_percent, whole(0, 100),
                    "for `damage_disk` and `wipe_disk`: percentage of the faults that draw their "
                    "own node, which may exceed the budget (B3); all others hit the same node"));
  if (kind.takes("how"))
    table.add(field("how", &RandomFault::how, some_of<Damage>(),
                    {"each fault draws one of these; without it, `bit` in the store, and for "
                     "programs a seed draws one for all its faults",
                     kCoarseDamage}));
  if (kind.takes("part"))
    table.add(
        field("parts", &RandomFault::parts, some_of<CorruptPart>(),
              {"each fault draws its `part` from these; without it, from record, head and ack",
               kRecords}));
  if (kind.takes("sites"))
    table.add(field("sites", &RandomFault::sites, some_of<Sites>(),
                    "a seed draws one of these for all its faults; without it, `many`"));
  if (kind.needs("name")) add_action_keys(table);
  if (kind.kind == FaultKind::crash)
    table.add(field("leader_gone_percent", &RandomFault::leader_gone_percent, whole(0, 100),
                    {"for `crash`: percentage of seeds in which one crash takes the leader down "
                     "permanently, if a majority is left",
                     kElectedLeader}));
  if (kind.kind == FaultKind::crash)
    table.add(field("minority_gone_percent", &RandomFault::minority_gone_percent, whole(0, 100),
                    {"for `crash`: percentage of seeds in which the first (nodes - 1) / 2 crashes "
                     "are permanent, so that only a majority is left; they spare node-1, which may "
                     "be a fixed leader",
                     kElectedLeader}));
  if (kind.takes("site"))
    table.add(field("site_percent", &RandomFault::site_percent, whole(0, 100),
                    {"percentage of the faults that aim at a site, each site equally often",
                     kProcesses}));
  if (kind.takes("torn") || kind.takes("keeps_cache"))
    table.add(field("relapses", &RandomFault::then_loses_power, of_kind(ShapeKind::flag),
                    {"for `crash`: the node is killed, restarts, answers 1 to 6 requests, and then "
                     "loses power; for `fail_sync`: the node is killed 5 to 80 ms later; at a "
                     "site: it crashes a few steps later",
                     kUsersCode}));
  if (kind.kind != FaultKind::inject_ack && !kind.needs_cause)
    table.add(field("after", &RandomFault::after, some_of<Moment>(),
                    "events, as in `did`; each fault draws one, and begins at the first such "
                    "event after its drawn time"));
  if (kind.kind != FaultKind::inject_ack && kind.names_node())
    table.add(
        field("chained_percent", &RandomFault::chained_percent, whole(0, 100),
              {"a higher `chained_percent` for this kind than `random_faults` has", kUsersCode}));
  if (kind.may_aim_at_leader)
    table.add(field("leader_percent", &RandomFault::leader_percent, whole(0, 100),
                    {"percentage of the faults that aim at the leader, even if they wait for an "
                     "event of another node",
                     kUsersCode}));
  return table;
}

// Keeps the entries in the order of the kinds, so that the order of the keys means nothing.
void set_entry(RandomFaultsSpec& spec, const RandomFault& entry) {
  std::erase_if(spec.faults, [&](const RandomFault& old) { return old.fault == entry.fault; });
  const auto place = std::find_if(spec.faults.begin(), spec.faults.end(),
                                  [&](const RandomFault& old) { return old.fault > entry.fault; });
  spec.faults.insert(place, entry);
}

Field<RandomFaultsSpec> random_fault(const FaultRow& kind) {
  const Fields<RandomFault> table = random_keys_of(kind);
  Shape shape = shape_of(table);
  shape.family = "random_fault";
  const std::string whose = "random fault " + in_quotes(kind.word);
  return {
      {kind.word, shape, {kind.about, kind.features}},
      [kind = kind.kind, table, shape, whose](const JsonValue& value, const Place& at,
                                              RandomFaultsSpec& into) {
        RandomFault fault;
        fault.fault = kind;
        read_object(value, at, table, shape, whose, fault);
        set_entry(into, fault);
      },
      [kind = kind.kind, table](const RandomFaultsSpec& from, bool) -> std::optional<JsonValue> {
        for (const RandomFault& fault : from.faults)
          if (fault.fault == kind) return JsonValue{write_object(fault, table)};
        return {};
      },
      [kind = kind.kind](const JsonValue&, const RandomFaultsSpec& from, RandomFaultsSpec& into) {
        for (const RandomFault& fault : from.faults)
          if (fault.fault == kind) set_entry(into, fault);
      }};
}

}  // namespace

Variants<FaultEntry> fault_keys() {
  Variants<FaultEntry> variants{"fault", "", {}};
  for (const FaultRow& kind : kFaultRows) variants.tables.push_back(keys_of(kind));
  return variants;
}

Fields<RandomFaultsSpec> random_fault_keys() {
  Fields<RandomFaultsSpec> table{
      {field("window_ms", &RandomFaultsSpec::window_ms, range(0, kLongestMs),
             "the faults begin within this time from the start"),
       field("aimed_percent", &RandomFaultsSpec::aimed_percent, whole(0, 100),
             {"percentage of the faults without `after` that wait for a randomly chosen event",
              kRecords}),
       field("bunched_percent", &RandomFaultsSpec::bunched_percent, whole(0, 100),
             "percentage of the faults that begin within 0.4 to 400 ms of one instant that the "
             "seed draws, so that they overlap"),
       field("chained_percent", &RandomFaultsSpec::chained_percent, whole(0, 100),
             {"percentage of the faults that wait for an event of `chained_to`, and then for a "
              "short time or a few steps of its node",
              kUsersCode}),
       field("chained_to", &RandomFaultsSpec::chained_to, some_of<Moment>(),
             {"the events for `chained_percent`; by default `recovery`, `election`, `fault` and "
              "`action`",
              kUsersCode}),
       field("victim_percent", &RandomFaultsSpec::victim_percent, whole(0, 100),
             {"percentage of the faults that aim at one victim, the same node for the whole run, "
              "and wait for its events; so that node can fall far behind",
              kUsersCode}),
       field("final_cut_percent", &RandomFaultsSpec::final_cut_percent, whole(0, 100),
             {"percentage of seeds in which all connections between nodes break after the other "
              "faults; with `spreads_load`, writes follow",
              kUsersCode}),
       field("final_restart_percent", &RandomFaultsSpec::final_restart_percent, whole(0, 100),
             {"percentage of seeds in which every node is killed and restarted after the other "
              "faults, if the nodes are tested with `crash`",
              kUsersCode}),
       field("final_failovers", &RandomFaultsSpec::final_failovers, range(0, 10),
             {"how often the leader is taken away at the very end, by `black_hole`, "
              "`partition` or `crash`; a kind that has an entry here is preferred",
              kUsersCode}),
       field("provokes_events", &RandomFaultsSpec::provokes_events, of_kind(ShapeKind::flag),
             {"whether a fault that waits for the result of another fault, such as a `recovery`, "
              "begins to wait in time for one",
              kProcesses}),
       field("follows_tours", &RandomFaultsSpec::follows_tours, of_kind(ShapeKind::flag),
             {"whether a run that aims at a rare site takes over the faults, the requests and the "
              "spare nodes that have led a tour there",
              kProcesses}),
       field("episode", &RandomFaultsSpec::episode, words(words_of<Episode>()),
             {"a fixed sequence of faults within `window_ms`, in which a node catches up, the "
              "leader is deposed, a member joins, or a minority is away",
              kProcesses}),
       field("spreads_load", &RandomFaultsSpec::spreads_load, of_kind(ShapeKind::flag),
             {"whether each seed sets `workload.period_us`, and shortens `think_us`, so that the "
              "requests last as long as its faults",
              kUsersCode})}};
  for (const FaultRow& kind : kFaultRows) table.add(random_fault(kind));
  return table;
}

}  // namespace quorate::sim::reading
