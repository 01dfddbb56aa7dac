// The scenario keys that only the store has, and the settings that a seed draws from them.
#pragma once

#include <cstdint>
#include <vector>

#include "core/protocol/config.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// The keys in a scenario's "cluster" object; sim/store/store_format.cc has their meanings and
// limits.
struct StoreKeys {
  QuorumRule quorum = QuorumRule::followers_majority;
  std::int64_t heartbeat_ms = 50;
  Range peer_silence_ms{200, 200};
  Range ship_bytes{65'536, 65'536};
  std::int64_t gathers_percent = 0;
  ElectionRule election = ElectionRule::most_up_to_date;
  Range election_timeout_ms{150, 150};
  std::int64_t eager_percent = 0;
  std::vector<std::int64_t> stands_after_ms = {};
  Range snapshot_bytes{0, 0};
  Range log_kept_bytes{0, 0};
  Range max_sessions{1024, 1024};
  Range step_bytes{1 << 20, 1 << 20};
  Range max_waits{4096, 4096};
  Range first_lsn{1, 1};
  bool hides_damage = false;
  friend bool operator==(const StoreKeys&, const StoreKeys&) = default;
};

inline const StoreKeys& store_keys(const Scenario& of) { return of.cluster.own.get<StoreKeys>(); }
inline StoreKeys& store_keys(Scenario& of) { return of.cluster.own.get<StoreKeys>(); }

inline Profile profile_of(const Scenario& scenario) {
  return scenario.elects ? Profile::replicated_log : Profile::ack_quorum;
}

struct StoreSettings {
  NodeConfig node;  // the same for all nodes, except for the id and the next two fields
  std::vector<Duration> stands_after;   // by node; a node without an entry draws its own
  Range election_timeout_ms{300, 300};  // each node draws its own
  bool gathers = false;
  bool hides_damage = false;
  // A node survives a failed assertion, and StoreServers::failed_assertion() has it. Otherwise it
  // throws under the sound rules, and is ignored under all others.
  bool defers_assertions = false;
  Lsn base;  // every log begins after this LSN
};

StoreSettings draw_store_settings(const Scenario& scenario, std::uint32_t nodes,
                                  std::uint64_t seed);
// Returns the initial file of a node whose first record follows `base`, which must not be 0. The
// file is a snapshot of the empty state. Its generation equals `base`, so that large generations
// are tested too.
Bytes first_file(Lsn base);

// Writes `drawn` into `scenario` as fixed values, so that every seed gets the same settings.
void pin(const StoreSettings& drawn, Scenario& scenario);

}  // namespace quorate::sim
