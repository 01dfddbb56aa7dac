#include "sim/store/nodes/store_settings.h"

#include <algorithm>

#include "core/base/crc32.h"
#include "core/log/wal.h"
#include "core/protocol/state_machine.h"
#include "sim/harness/world/choice.h"

namespace quorate::sim {

namespace {

Range only(std::int64_t value) { return {value, value}; }
Range only(ByteCount value) { return only(static_cast<std::int64_t>(value.value())); }

}  // namespace

StoreSettings draw_store_settings(const Scenario& scenario, std::uint32_t nodes,
                                  std::uint64_t seed) {
  const Choice choice(seed);
  const auto draw = [&choice](const Range& range, Purpose purpose) {
    return choice.in(range, purpose, 0, 0);
  };
  const StoreKeys& keys = store_keys(scenario);
  StoreSettings drawn;
  NodeConfig& node = drawn.node;
  node.profile = profile_of(scenario);
  node.members = nodes;
  node.election = keys.election;
  drawn.election_timeout_ms = keys.election_timeout_ms;
  for (const std::int64_t ms : keys.stands_after_ms) drawn.stands_after.push_back(milliseconds(ms));
  if (scenario.elects && choice.percent(keys.eager_percent, Purpose::plan_eager, 0, 0)) {
    const std::uint64_t eager = choice.below(node.members, Purpose::plan_eager, 1, 0);
    drawn.stands_after.resize(std::max<std::size_t>(drawn.stands_after.size(), eager + 1));
    drawn.stands_after[eager] = milliseconds(keys.election_timeout_ms.min);
  }
  drawn.gathers = choice.percent(keys.gathers_percent, Purpose::plan_gathers, 0, 0);
  node.election_seed = choice.draw(Purpose::election_seed, 0, 0);
  node.quorum = keys.quorum;
  node.write_timeout = milliseconds(scenario.cluster.write_timeout_ms);
  node.heartbeat = milliseconds(keys.heartbeat_ms);
  node.peer_silence = milliseconds(draw(keys.peer_silence_ms, Purpose::plan_peer_silence));
  drawn.hides_damage = keys.hides_damage;
  const auto bytes = [&draw](const Range& range, Purpose purpose) {
    return ByteCount(static_cast<std::uint64_t>(draw(range, purpose)));
  };
  node.ship_bytes = bytes(keys.ship_bytes, Purpose::plan_ship_bytes);
  node.window_bytes = ByteCount(8 * node.ship_bytes.value());
  node.step_bytes = bytes(keys.step_bytes, Purpose::plan_step_bytes);
  node.snapshot_bytes = bytes(keys.snapshot_bytes, Purpose::plan_snapshot_bytes);
  node.log_kept_bytes = bytes(keys.log_kept_bytes, Purpose::plan_log_kept_bytes);
  node.max_sessions = static_cast<std::size_t>(draw(keys.max_sessions, Purpose::plan_max_sessions));
  node.max_waits = static_cast<std::size_t>(draw(keys.max_waits, Purpose::plan_max_waits));
  drawn.base =
      Lsn(static_cast<std::uint64_t>(draw(keys.first_lsn, Purpose::plan_first_lsn))).prev();
  return drawn;
}

Bytes first_file(Lsn base) {
  const Generation generation(base.value());
  Bytes state;
  StateMachine().encode(state);
  Wal wal;
  wal.enter(generation);
  wal.append_chunk({base, generation, state.size(), crc32(state)}, 0, state);
  wal.install_snapshot({generation});
  const ByteSpan file = wal.bytes(ByteCount(), wal.end());
  return {file.begin(), file.end()};
}

void pin(const StoreSettings& drawn, Scenario& scenario) {
  const NodeConfig& node = drawn.node;
  StoreKeys& keys = store_keys(scenario);
  keys.peer_silence_ms = only(node.peer_silence.us() / 1000);
  keys.ship_bytes = only(node.ship_bytes);
  keys.first_lsn = only(static_cast<std::int64_t>(drawn.base.next().value()));
  keys.step_bytes = only(node.step_bytes);
  keys.snapshot_bytes = only(node.snapshot_bytes);
  keys.log_kept_bytes = only(node.log_kept_bytes);
  keys.max_sessions = only(static_cast<std::int64_t>(node.max_sessions));
  keys.max_waits = only(static_cast<std::int64_t>(node.max_waits));
  // Who is eager is drawn by itself, and shows in when the nodes stand.
  const auto is_as_given = [](Duration stands, std::int64_t ms) {
    return stands == milliseconds(ms);
  };
  const bool nobody_is_eager =
      std::equal(drawn.stands_after.begin(), drawn.stands_after.end(), keys.stands_after_ms.begin(),
                 keys.stands_after_ms.end(), is_as_given);
  keys.eager_percent = nobody_is_eager ? 0 : 100;
  keys.gathers_percent = drawn.gathers ? 100 : 0;
}

}  // namespace quorate::sim
