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

bool hold_the_same(const Wal& one, const Wal& other) {
  const Lsn end = one.last_lsn();
  if (end != other.last_lsn() || !first_difference(one, other, end).is_none()) return false;
  if (one.base().is_none() && other.base().is_none()) return true;
  const std::optional<StateMachine> first = state_at(one, end), second = state_at(other, end);
  return first && second && are_alike(*first, *second);
}

Lsn place_of(std::string_view key, const Wal& log) {
  for (Lsn lsn = log.base().next(); lsn <= log.last_lsn(); lsn = lsn.next())
    if (log.record(lsn).op == Op::set && log.record(lsn).key == key) return lsn;
  return {};
}

std::string entry_text(const Wal& log, Lsn lsn) {
  const RecordView record = log.record(lsn);
  const std::string text = "LSN=" + std::to_string(lsn.value()) + "  generation " +
                           std::to_string(log.generation_at(lsn).value()) + "  ";
  if (record.op == Op::noop) return text + "its leader's first entry";
  return text + std::string(record.key) + " = " + std::string(record.value);
}

}  // namespace quorate::cli
