#include "sim/program/system/scaled_swarms.h"

#include <algorithm>

#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/spec/action_names.h"
#include "sim/support/json/json_text.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

// The swarms are written for registers, with this many requests and clients.
constexpr std::int64_t kUsualRequests = 50, kUsualClients = 4;
// The default of the time in which a cluster must recover, in failovers and within these limits.
constexpr std::int64_t kFailoversToRecover = 40;
constexpr std::int64_t kLeastRecoveryMs = 30'000, kMostRecoveryMs = 600'000;
// The delays of network and disk never end, so they grow with failover_ms only up to here, and stay
// as short as real ones.
constexpr std::int64_t kFailoverOfFullDelaysMs = 600;
constexpr std::int64_t kSectorsPerPage = 8;  // Linux writes pages of 4 KiB, not sectors
constexpr std::int64_t kMostDriftPpm = 500;
constexpr std::int64_t kLongestWriteTimeoutMs = 60'000;

// Replaces a number, or both ends of a range.
void change(JsonValue& value, const std::function<std::int64_t(std::int64_t)>& by) {
  if (value.number() != nullptr) value = by(value.number()->as_int64().value_or(0));
  if (auto* const ends = std::get_if<JsonObject>(&value.held))
    for (JsonMember& end : *ends) change(end.value, by);
}

class Scaler {
 public:
  Scaler(const System& system, const ProgramFormat& format)
      : system_(system),
        format_(format),
        offers_(format.offers()),
        entry_(workload::entry_named(system.workload)) {}

  // A key, a fault or an action, as in trimmed_swarms().
  bool uses(std::string_view word) const {
    const bool has_sizes = system_.sizes.min < system_.sizes.max || system_.most_spares > 0;
    if (word == "cluster.nodes") return has_sizes;
    if (word == "network.lost_percent" || word == "network.late_percent" ||
        word == "network.twice_percent")
      return format_.reads(word) && system_.sizes.max > 1 && system_.answers_within_ms == 0;
    if (word.contains('.')) return format_.reads(word);
    if (word == "survives_minority")
      return system_.has_roles ? system_.may_lose_nodes()
                               : system_.survives_minority && system_.sizes.max > 2;
    if (word == "peers")
      return !system_.has_roles || std::ranges::any_of(system_.roles, [](const Role& role) {
        return count_of(role.founders) > 1 && role.offers.has_fault(FaultKind::partition);
      });
    // Most programs send no datagrams. Unlike this fault, `lost_percent` leaves their runs alone.
    if (word == "drop") return false;
    if (word == "first_data") return system_.why_no_data().empty();
    if (word == "long_values")
      return system_.has_client() && system_.has_registers() &&
             system_.longest_value() > kLargeValueBytes;
    if (word == "no_registers") return !system_.has_registers();
    if (word == "reads") return system_.is_linearizable;
    if (word == "members") return offers_.has_action("add") || offers_.has_action("remove");
    const std::optional<FaultKind> kind = from_text<FaultKind>(word);
    if (!kind) return !actions_meant_by(word, offers_).empty();
    const bool takes_three =
        has_all(row_of(*kind).features, kDamage) || kind == FaultKind::wipe_disk;
    return offers_.has_fault(*kind) && (kind != FaultKind::corrupt || system_.corrupts) &&
           system_.sizes.max >= (takes_three           ? 3
                                 : needs_others(*kind) ? 2
                                                       : 1);
  }

  // How many requests of the system's workload stand for one of the swarm's. Anomalies of isolation
  // take thousands of transactions, but only where threads are late are those worth their time.
  std::int64_t requests_for_one(const std::string& swarm) const {
    constexpr std::int64_t kDivisorWithoutLateThreads = 8, kLeastOfLongRuns = 4;
    const std::int64_t per =
        swarm == "contention" || swarm == "late_threads" ? 1 : kDivisorWithoutLateThreads;
    return swarm == "calm" ? 1
                           : std::max<std::int64_t>(
                                 entry_.requests.max / kUsualRequests / per,
                                 entry_.requests.max == kUsualRequests ? 1 : kLeastOfLongRuns);
  }

  // A swarm, or one of its variations. `more`: see requests_for_one().
  void scale(JsonObject& all, std::int64_t more) const {
    for (auto& [key, value] : all) {
      if (key == "recover_within_ms") value = recovery_ms_of_swarms(system_);
      if (auto* const variations = std::get_if<JsonList>(&value.held))
        for (JsonValue& one : *variations) scale(std::get<JsonObject>(one.held), more);
      auto* const part = std::get_if<JsonObject>(&value.held);
      if (part == nullptr) continue;
      if (key == "cluster") size_cluster(*part);
      for (auto& [name, inner] : *part) scale(name, inner, more);
    }
  }

  // Most runs have one or two keys. With fixed names they would always meet the same shards.
  void vary_keys(JsonObject& swarm) const {
    const auto workload = std::ranges::find(swarm, "workload", &JsonMember::key);
    if (workload == swarm.end() || !uses("workload.first_key")) return;
    const JsonObject any{{"min", std::int64_t{0}}, {"max", WorkloadSpec::kRotatedKeys - 1}};
    std::get<JsonObject>(workload->value.held).push_back({"first_key", any});
  }

 private:
  // Runs that change members have the fewest founders and all spares: each size costs a warm-up.
  void size_cluster(JsonObject& cluster) const {
    const bool has_spares = find(cluster, "spares") != nullptr;
    for (auto& [key, value] : cluster) {
      if (key == "spares") value = system_.most_spares;
      if (key != "nodes") continue;
      change(value, [&](std::int64_t count) {
        return has_spares ? system_.sizes.min + system_.most_spares
                          : std::clamp(count, system_.sizes.min, system_.sizes.max);
      });
    }
  }

  void scale(const std::string& key, JsonValue& value, std::int64_t more) const {
    const auto times = [&](std::int64_t factor, std::int64_t per, std::int64_t least,
                           std::int64_t most) {
      change(value, [&](std::int64_t old) {
        return old == 0 ? 0 : std::clamp(old * factor / per, std::min(least, most), most);
      });
    };
    const std::int64_t failover = system_.failover_ms;
    auto* const inner = std::get_if<JsonObject>(&value.held);
    if (inner != nullptr && find(*inner, "chance_percent") != nullptr) {
      for (auto& [name, of_fault] : *inner) scale(name, of_fault, more);
    } else if (key == "delay" || key == "sync") {
      times(std::min(failover, kFailoverOfFullDelaysMs), kFailoverOfFullDelaysMs, 1, kLongestUs);
    } else if (key == "page_sectors") {
      if (value.number()->as_int64() != kSectorsPerPage) value = 0;
    } else if (key == "drift_ppm") {
      change(value,
             [](std::int64_t ppm) { return std::clamp(ppm, -kMostDriftPpm, kMostDriftPpm); });
    } else if (key == "write_timeout_ms") {
      times(2 * failover, kFailoverOfSwarmsMs, failover, kLongestWriteTimeoutMs);
    } else if (key == "clients") {
      times(entry_.clients, kUsualClients, 1, system_.max_clients);
    } else if (key == "writes") {
      times(more, 1, system_.has_registers() ? 1 : 10, system_.max_writes);
    } else if (key == "burst") {
      times(more * kUsualClients, entry_.clients, 1, system_.max_writes);
    } else if (key == "value_bytes") {
      times(1, 1, 1, system_.longest_value());
    } else if (key.ends_with("_ms") || (key.ends_with("_us") && key != "call_us")) {
      times(failover, kFailoverOfSwarmsMs * (key == "think_us" ? more : 1), 1,
            key.ends_with("_ms") ? kLongestMs : kLongestUs);
    }
  }

  const System& system_;
  const ProgramFormat& format_;
  const Offers offers_;
  const workload::Entry& entry_;
};

}  // namespace

std::int64_t recovery_ms_of_swarms(const System& system) {
  if (system.recover_within_ms > 0) return system.recover_within_ms;
  return std::clamp(kFailoversToRecover * system.failover_ms, kLeastRecoveryMs, kMostRecoveryMs);
}

std::vector<Swarm> scaled_swarms(const System& system, const ProgramFormat& format) {
  const Scaler scaler(system, format);
  return trimmed_swarms(
      format, system.sizes.max > 1 ? Sweep::of_cluster : Sweep::of_one_node,
      [&](std::string_view word) { return scaler.uses(word); },
      [&](const std::string& name, JsonObject& swarm) {
        scaler.scale(swarm, scaler.requests_for_one(name));
        if (name == "calm") return;
        scaler.vary_keys(swarm);
        if (system.has_client() && system.sizes.max > 1)
          swarm.push_back({"checks_each_node", true});
      });
}

}  // namespace quorate::sim::program
