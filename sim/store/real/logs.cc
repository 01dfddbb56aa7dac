#include "sim/store/real/logs.h"

#include <algorithm>

#include "core/protocol/config.h"
#include "core/protocol/rules.h"

namespace quorate::cli {

std::optional<StateMachine> state_at(const Wal& log, Lsn lsn) {
  Lsn at = log.snapshot().lsn;
  if (lsn < at || lsn > log.last_lsn()) return {};
  StateMachine state(sound_rules(), NodeConfig().max_sessions);
  if (!at.is_none()) {
    Bytes bytes;
    log.read_snapshot(bytes);
    if (!state.restore(bytes)) return {};
  }
  while (at < lsn) {
    at = at.next();
    state.apply(log.record(at));
  }
  return state;
}

bool are_alike(const StateMachine& one, const StateMachine& other) {
  Bytes first, second;
  one.encode(first);
  other.encode(second);
  return first == second;
}

Lsn first_difference(const Wal& one, const Wal& other, Lsn end) {
  for (Lsn lsn = std::max(one.base(), other.base()).next(); lsn <= end; lsn = lsn.next()) {
    const ByteSpan first = one.record_bytes(lsn), second = other.record_bytes(lsn);
    if (!std::equal(first.begin(), first.end(), second.begin(), second.end())) return lsn;
  }
  return {};
}

}  // namespace quorate::cli
