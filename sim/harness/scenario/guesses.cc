#include "sim/harness/scenario/guesses.h"

#include <algorithm>
#include <array>

#include "sim/harness/scenario/time_units.h"

namespace quorate::sim::reading {

namespace {

struct Synonyms {
  std::string_view meant;  // durations have no unit, here and in the guesses
  std::array<std::string_view, 7> guesses;
  std::string_view with = {};
};

// A guess may be in several rows. The first row applies whose word is accepted at that place.
constexpr Synonyms kSynonyms[] = {
    // Keys.
    {"about", {"description", "name", "title", "comment", "summary"}},
    {"profile", {"elections", "election", "protocol", "mode"}},
    {"faults", {"failures", "events", "nemesis"}},
    {"expect", {"expected", "expects", "expectations", "assert", "assertions", "outcome"}},
    {"returns", {"result", "answer", "reply", "value", "expected_value", "expect_value"}},
    {"expect", {"result", "answer", "reply"}},
    {"followers", {"replicas", "size", "num_followers"}},
    {"nodes", {"replicas", "size", "num_nodes", "members", "servers"}},
    {"write_timeout", {"timeout", "ack_timeout", "quorum_timeout", "request_timeout"}},
    {"heartbeat", {"heartbeat_interval"}},
    {"delay", {"latency", "slow", "lag", "slow_link", "slow_network"}},
    {"sync", {"fsync", "latency", "delay"}},
    {"operations", {"ops", "steps", "commands"}},
    {"writes", {"requests", "count", "num_writes", "records"}},
    {"think", {"interval", "pause", "delay", "think_time"}},
    {"value_bytes", {"value_size"}},
    {"fault", {"type", "kind", "action", "name", "event"}},
    {"op", {"type", "kind", "action", "operation", "command", "cmd"}},
    {"at", {"time", "start", "when", "after"}},
    {"for", {"duration", "length", "heal_after"}},
    {"restart_after", {"restart", "duration", "for", "down", "downtime", "recover_after"}},
    {"by", {"delay", "latency", "extra", "amount"}},
    {"node", {"target", "from", "source", "sender", "on"}},
    {"peer", {"to", "destination", "receiver"}},
    {"sides", {"groups", "partitions", "parts", "halves", "between", "split"}},
    {"did", {"event", "type"}},
    {"window", {"within", "duration"}},
    {"chance_percent", {"probability", "percent", "rate"}},
    {"ok", {"committed", "success", "succeeded", "acked", "confirmed"}},
    {"timeout", {"timeouts", "timed_out"}},
    {"error", {"failed", "fail", "failures", "refused", "rejected"}},
    {"leader", {"leads", "final_leader", "new_leader", "leader_at_end", "elected", "winner"}},
    // Words.
    {"set", {"put", "write", "insert"}},
    {"get", {"read"}},
    {"del", {"delete", "remove"}},
    {"incr", {"increment", "add"}},
    {"not_found", {"nil", "null", "missing", "absent"}},
    {"crash", {"kill", "sigkill", "kill_process", "stop"}, R"("kills": true)"},
    {"crash", {"restart", "reboot"}, R"("restart_after_ms": 100)"},
    {"crash",
     {"torn_write", "torn", "tear"},
     R"("torn": true, "survives_percent": 50, "at_next_append": true, "restart_after_ms": 100)"},
    {"crash", {"down", "fail", "power_loss", "power_off"}},
    {"partition", {"isolate", "split", "netsplit", "network_partition"}},
    {"black_hole", {"drop", "loss", "lose", "packet_loss", "drop_ack"}},
    {"cut", {"disconnect", "reset"}},
    {"pause", {"freeze", "hang", "stall", "suspend", "sleep"}},
    {"corrupt", {"corruption", "bit_flip", "bitflip", "crc"}},
    {"damage_disk", {"corrupt_disk", "disk_corruption", "corrupt_wal", "corrupt_log", "bit_rot"}},
    {"append", {"write"}},
    {"ship", {"send"}},
    {"replicated_log", {"raft", "elected"}},
    {"ack_quorum", {"fixed", "lesson"}},
};

}  // namespace

Meant probably_meant(std::string_view written, const Words& accepted) {
  const std::string_view unit = time_unit_of(written);
  const std::string_view stem = written.substr(0, written.size() - unit.size());
  // A key with a unit comes first, since it leaves no doubt.
  const auto accepted_form = [&](std::string_view meant) {
    for (const std::string_view ending : {unit.empty() ? "_ms" : unit, unit})
      if (std::string word = std::string(meant).append(ending);
          std::ranges::contains(accepted, word))
        return word;
    return std::string();
  };
  if (stem.empty()) return {};
  if (std::string word = accepted_form(stem); !word.empty()) return {std::move(word)};
  for (const Synonyms& row : kSynonyms) {
    if (!std::ranges::contains(row.guesses, stem)) continue;
    if (std::string word = accepted_form(row.meant); !word.empty())
      return {std::move(word), row.with};
  }
  return {std::string(nearest(written, accepted))};
}

}  // namespace quorate::sim::reading
