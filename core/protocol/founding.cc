#include "core/protocol/founding.h"

#include "core/base/mix.h"
#include "core/base/parse_number.h"
#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

constexpr std::size_t kIdentityDigits = 16;

}  // namespace

ClusterIdentity draw_identity(std::uint64_t seed, bool is_log_empty) {
  std::uint64_t bits = (mix(seed) & ~kFoundedEmpty) | (is_log_empty ? kFoundedEmpty : 0);
  if (origin_of(bits) == 0) bits |= std::uint64_t{1} << kOriginAt;
  return ClusterIdentity(bits);
}

std::string identity_text(ClusterIdentity identity) {
  std::string text;
  for (int shift = 60; shift >= 0; shift -= 4)
    text += "0123456789abcdef"[(identity.value() >> shift) & 15];
  return text;
}

ClusterIdentity parse_identity(std::string_view text) {
  if (text.size() != kIdentityDigits) return {};
  return ClusterIdentity(parse_number<std::uint64_t>(text, 16).value_or(0));
}

Founding find_founding(const ReplicatedLog& log) {
  Founding found;
  if (const std::string* const value = log.state().find(kIdentityKey))
    found.identity = parse_identity(*value);
  found.is_committed = !found.identity.is_none();
  found.has_client_data = log.state().size() > 0;
  const Wal& wal = log.wal();
  for (Lsn first = log.applied().next(); first <= log.last() && !found.is_committed;) {
    const RecordView record = wal.record(first);
    const Lsn last = wal.last_of_generation(record.generation, log.last());
    if (is_founding(record)) {
      found.identity = parse_identity(record.value);
      found.lsn = first;
    }
    if (last > first || !is_first_entry(record)) {
      found.has_client_data = true;
      found.is_committed = !found.identity.is_none();
    }
    first = last.next();
  }
  return found;
}

Lsn append_first_entry(ReplicatedLog& log, ClusterIdentity proposed) {
  if (!find_founding(log).identity.is_none()) return log.append(ClientId(), 0, Op::noop, {}, {});
  return log.append(ClientId(), 0, Op::set, kIdentityKey, identity_text(proposed));
}

}  // namespace quorate
