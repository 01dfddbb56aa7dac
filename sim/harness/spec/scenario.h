// A scenario as plain data: the cluster, its environment, the workload, the faults and the expected
// results.
//
// A scenario is parsed by scenario_json or built in code. draw_plan() (sim/harness/fault/plan.h)
// derives one plan per seed from it. Suffixes give the units: _us, _ms and _percent. A Range is
// inclusive, and each seed draws a value from it; equal bounds fix the value. Member names match
// the JSON keys, enumerators match the JSON strings, and initializers are the defaults. Each key's
// meaning and limits are defined in scenario_keys.cc or fault_keys.cc (sim/harness/scenario), and
// listed in sim/docs/reference/keys.md.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/operations.h"
#include "sim/harness/spec/fault_kinds.h"
#include "sim/harness/spec/holds.h"
#include "sim/harness/spec/own_keys.h"
#include "sim/harness/spec/roles.h"

namespace quorate::sim {

inline constexpr std::int64_t kMostEvents = 20'000'000;  // the limit for one run
inline constexpr std::int64_t kMostVariations = 64;      // one bit each
inline constexpr std::int64_t kMostWarmUps = 4;  // each costs time and memory in each worker
inline constexpr std::int64_t kWarmUpWithData = kMostWarmUps;  // a scenario must ask for this one

struct Range {
  std::int64_t min = 0;
  std::int64_t max = 0;
  friend bool operator==(const Range&, const Range&) = default;
};

// `uniform` draws every value of the range equally often. `long_tail` mostly draws near min: each
// doubling of the distance to min is half as likely, up to max.
enum class Distribution { uniform, long_tail };

struct Delay {
  Range us;
  Distribution distribution = Distribution::uniform;
  friend bool operator==(const Delay&, const Delay&) = default;
};

struct ClusterSpec {
  Range followers{2, 2};
  Range nodes{3, 3};
  std::vector<std::string> names = {};
  std::int64_t write_timeout_ms = 300;
  OwnKeys own = {};
  Range spares{0, 0};
  bool has_distinct_pids = true;
  std::optional<std::int64_t> warm_up = {};  // nothing: the seed decides
  friend bool operator==(const ClusterSpec&, const ClusterSpec&) = default;
};

struct NetworkSpec {
  Delay delay{{100, 400}, Distribution::uniform};
  std::int64_t split_percent = 5;
  std::int64_t join_percent = 5;
  std::int64_t short_write_percent = 1;
  std::int64_t late_percent = 0;
  std::int64_t twice_percent = 0;
  std::int64_t batch_us = 0;
  std::int64_t early_error_percent = 0;
  std::int64_t stale_percent = 0;
  std::int64_t lost_percent = 0;
  std::int64_t segment_bytes = 1448;  // as for TCP over Ethernet
  std::int64_t unreachable_percent = 50;
  friend bool operator==(const NetworkSpec&, const NetworkSpec&) = default;
};

struct DiskSpec {
  Delay sync{{50, 300}, Distribution::uniform};
  std::int64_t page_sectors = 0;
  bool is_strict = false;
  friend bool operator==(const DiskSpec&, const DiskSpec&) = default;
};

struct ClockSpec {
  Range drift_ppm{0, 0};
  std::int64_t skew_us = 1'000'000'000;
  // `skew_us` was explicitly set to the default above. Programs otherwise use a different default.
  bool states_default_skew = false;
  Range call_us{1, 1};
  friend bool operator==(const ClockSpec&, const ClockSpec&) = default;
};

// How a request ends. `not_found` is the `ok` of a read that finds no value.
enum class ExpectedOutcome { ok, not_found, timeout, error, lost };

struct ExpectedAnswer {
  std::optional<ExpectedOutcome> outcome = {};
  std::optional<std::string> value = {};    // the value that a read returns
  std::optional<std::int64_t> number = {};  // the number that any other operation returns
  friend bool operator==(const ExpectedAnswer&, const ExpectedAnswer&) = default;
};

// One request of one client. It may start later than its stated time, since a client has no more
// open requests than its pipeline has room for.
struct Operation {
  std::int64_t at_ms = 0;
  std::int64_t client = 1;
  OperationKind op = OperationKind::set;
  std::string key;
  std::string value;
  std::string from = {};
  std::string node = {};
  std::int64_t by = 1;
  ExpectedAnswer expected = {};
  friend bool operator==(const Operation&, const Operation&) = default;
};

struct WorkloadSpec {
  // `first_key` rotates the key numbers modulo this value. The swarms use this many keys, so
  // rotation never overflows a server that stores its values in an array.
  static constexpr std::int64_t kRotatedKeys = 20;

  Range clients{1, 1};
  Range keys{1, 1};
  Range first_key{0, 0};
  Range writes{5, 5};
  Range value_bytes{16, 16};
  Range think_us{0, 0};
  std::int64_t reads_percent = 0;
  std::int64_t deletes_percent = 0;
  Range pipeline{1, 1};
  std::int64_t pipelined_percent = 100;
  std::vector<Operation> operations;
  std::int64_t cas_percent = 0;
  std::int64_t asks_leader_percent = 0;
  std::int64_t stays_percent = 0;
  std::int64_t tests_old_leader_percent = 0;
  std::int64_t half_close_percent = 0;
  Range key_bytes{0, 0};
  std::int64_t repeats_percent = 0;
  std::int64_t varied_lengths_percent = 0;
  std::int64_t records_percent = 0;
  std::int64_t limits_percent = 0;
  std::int64_t incr_percent = 0;
  std::int64_t append_percent = 0;
  std::int64_t setnx_percent = 0;
  std::int64_t hang_up_percent = 0;
  std::int64_t visit_every_ms = 0;
  std::int64_t gives_up_percent = 0;
  Range burst{1, 1};
  std::int64_t period_us = 0;
  std::int64_t active_keys = 0;
  std::int64_t overdue_writes = 0;
  friend bool operator==(const WorkloadSpec&, const WorkloadSpec&) = default;
};

enum class Direction { both, to_peer, from_peer };              // the links that a partition blocks
enum class CorruptPart { record, head, ack, forward, repair };  // where the byte changes
enum class InjectedAck { duplicate, stale, foreign, beyond };
enum class Damage { bit, zeros, tail, last_record };  // how a file is damaged
// Narrows the nodes from which the subject of an action is drawn.
enum class SubjectIs { any, self, other, away, learner };
// A sequence of actions and faults: see sim/harness/fault/procedures.h.
enum class Procedure { absent_subject, interruption, catch_up, long_learner, replacement };
// What a node has just done. The moments up to `commit` concern a record.
enum class Moment {
  append,
  sync,
  ship,
  ack,
  reply,
  commit,
  vote,
  election,
  truncation,
  snapshot,
  transfer,
  install,
  start,
  repair,
  action,
  probe,
  candidacy,
  syncing,
  fault,
  recovery,
  error,
  subject,
  sending,
  receiving,
  receiving_bulk,
  site,  // the node made the call that a fault's `site` names
};

// Returns whether a part of a message has arrived at that moment, and the rest has not.
constexpr bool is_within_message(Moment moment) {
  return moment == Moment::sending || moment == Moment::receiving ||
         moment == Moment::receiving_bulk;
}

// Injects a fault right after `node` performs `did` on `lsn`, while the node is still handling the
// same event. A crash discards whatever else the node does for that event.
struct After {
  std::string node;
  Moment did = Moment::append;
  std::int64_t lsn = 0;
  std::int64_t from_ms = 0;
  std::int64_t wait_us = 0;
  std::optional<Moment> since = {};
  std::int64_t nth = 1;
  friend bool operator==(const After&, const After&) = default;
};

// Injects a fault at the next leader, some time after its election. Nothing is injected if no node
// is elected within the time limit.
struct NextLeader {
  std::int64_t within_ms = 0;
  std::int64_t after_us = 0;
  friend bool operator==(const NextLeader&, const NextLeader&) = default;
};

// One explicit fault. Nodes are named leader, follower-1, follower-2, ...
struct FaultEntry {
  std::int64_t at_ms = 0;
  std::int64_t at_us = 0;
  std::optional<After> after;
  FaultKind fault = FaultKind::crash;
  std::string node;
  std::string peer;
  std::int64_t for_ms = 0;
  std::int64_t by_us = 0;
  std::optional<std::int64_t> restart_after_ms;
  std::int64_t survives_percent = 0;
  bool torn = false;
  bool kills = false;
  bool at_next_append = false;
  std::optional<NextLeader> next_leader;
  Direction direction = Direction::both;
  CorruptPart part = CorruptPart::record;
  InjectedAck ack = InjectedAck::duplicate;
  std::int64_t lsn = 0;
  std::int64_t count = 1;
  std::int64_t room_bytes = 0;
  std::int64_t group = 1;
  std::int64_t among_last = 0;
  std::string name = {};  // the name of an action, whose `subject` is `peer`
  SubjectIs subject_is = SubjectIs::any;
  bool back = false;
  Damage how = Damage::bit;
  std::int64_t client = 0;
  Sites sites = Sites::many;
  std::optional<std::vector<Hold>> holds = {};  // nothing: they are drawn
  std::string site = {};
  std::int64_t nth = 1;
  CallError error = CallError::eio;
  bool keeps_cache = false;
  std::vector<std::vector<std::string>> sides = {};  // a partition's sides, in place of `node`

  std::int64_t time_us() const { return at_ms * 1000 + at_us; }
  friend bool operator==(const FaultEntry&, const FaultEntry&) = default;
};

// How a seed draws faults of one kind: their probability, number, duration and severity.
struct RandomFault {
  FaultKind fault = FaultKind::crash;
  std::int64_t chance_percent = 0;
  Range count{1, 1};
  Range for_ms{0, 0};
  Range by_us{0, 0};
  Range room_bytes{0, 0};
  Range among_last{0, 0};
  std::int64_t leader_gone_percent = 0;
  std::int64_t elsewhere_percent = 0;
  std::vector<CorruptPart> parts = {};
  std::vector<Damage> how = {};
  std::vector<Moment> after = {};
  std::vector<std::string> names = {};
  std::vector<Procedure> procedures = {};
  std::int64_t minority_gone_percent = 0;
  std::vector<Sites> sites = {};
  std::int64_t chained_percent = 0;
  bool then_loses_power = false;
  std::int64_t site_percent = 0;
  std::int64_t leader_percent = 0;
  friend bool operator==(const RandomFault&, const RandomFault&) = default;
};

// A fixed sequence of faults that exercises one replication task (sim/harness/fault/episodes.h).
enum class Episode { none, catch_up, failover, new_member, bare_quorum, rival };

struct RandomFaultsSpec {
  Range window_ms{0, 0};
  std::vector<RandomFault> faults;  // at most one entry for each kind
  std::int64_t aimed_percent = 0;
  std::int64_t bunched_percent = 0;
  std::int64_t chained_percent = 0;
  std::vector<Moment> chained_to = {};
  std::int64_t victim_percent = 0;
  bool spreads_load = false;
  std::int64_t final_cut_percent = 0;
  std::int64_t final_restart_percent = 0;
  Range final_failovers{0, 0};
  bool provokes_events = false;
  bool follows_tours = false;
  Episode episode = Episode::none;
  friend bool operator==(const RandomFaultsSpec&, const RandomFaultsSpec&) = default;
};

// The outcome that every seed must have. The digest applies only to the scenario's own seed.
struct ExpectSpec {
  std::optional<Range> ok;
  std::optional<Range> timeout;
  std::optional<Range> error;
  std::optional<Range> lost;
  std::optional<Range> write_ms;
  std::optional<Range> last_lsn;
  std::vector<std::string> reached;
  std::optional<std::string> digest;
  std::vector<std::string> leader = {};  // any one of these
  friend bool operator==(const ExpectSpec&, const ExpectSpec&) = default;
};

struct Scenario;

// A change to the scenario that some of its seeds apply (sim/harness/fault/variations.h).
struct Variation {
  std::string name;
  std::int64_t chance_percent = 0;
  std::string json;                      // the whole entry, as it was read
  std::function<void(Scenario&)> apply;  // overwrites the keys that the entry gives
  bool alone = false;
  friend bool operator==(const Variation& a, const Variation& b) { return a.json == b.json; }
};

struct Scenario {
  std::string file;  // the scenario's source; not a JSON key
  std::string about;
  bool elects = false;  // any node may lead; otherwise node 1 does
  std::uint64_t seed = 1;
  ClusterSpec cluster;
  NetworkSpec network;
  DiskSpec disk;
  ClockSpec clock;
  WorkloadSpec workload;
  std::vector<FaultEntry> faults;
  RandomFaultsSpec random_faults;
  std::int64_t recover_within_ms = 5000;
  std::optional<std::int64_t> restart_all_after_ms;
  ExpectSpec expect;
  std::int64_t time_scale_ms = 0;
  std::int64_t node_time_scale_ms = 0;
  std::int64_t sometimes_percent = 50;
  bool reads_at_end = false;
  bool tests_recovery = false;
  std::int64_t salt = 0;
  std::int64_t shares = 0;
  Offers offers;  // `offers` and `roles` come from the ScenarioFormat, not from JSON keys
  std::vector<Role> roles;
  std::vector<Variation> variations;
  friend bool operator==(const Scenario&, const Scenario&) = default;
};

inline void drop_expectations(Scenario& scenario) {
  scenario.expect = {};
  for (Operation& operation : scenario.workload.operations) operation.expected = {};
}

}  // namespace quorate::sim
