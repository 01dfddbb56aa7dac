#include "core/env/start.h"

#include <algorithm>

#include "core/base/mix.h"
#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

// Records what the folder shows, before the claim and the recovery remove those traces.
SyncMark mark_at_start(const NodeConfig& config, const FoundFolder& found) {
  SyncMark mark = found.mark.value_or(SyncMark());
  if (!found.mark && found.had_mark) mark.loss = TailLoss::unknown;
  mark.loss = mark.judge(found.log_bytes, found.log_bytes);
  if (!found.log_bytes.is_none()) return mark;
  if (found.rejoins) mark.loss = TailLoss::certain;
  // A fixed leader must not trust its new origin after a crash during its restore.
  const bool replaces_origin = config.is_leader() && origin_of(found.cluster.value_or(0)) != 0;
  if (!found.cluster || replaces_origin) mark.loss = std::max(mark.loss, TailLoss::unknown);
  return mark;
}

std::uint64_t with_new_origin(std::uint64_t cluster, std::uint64_t random) {
  std::uint64_t origin = 0;
  while (origin == 0 || origin == origin_of(cluster)) origin = origin_of(mix(++random));
  return without_origin(cluster) | origin << kOriginAt;
}

}  // namespace

Start plan_start(NodeConfig config, const FoundFolder& found, std::uint64_t random) {
  config.cluster = found.cluster.value_or(config.cluster);
  // If the folder had an origin, the log of that origin is gone.
  if (config.is_leader() && found.log_bytes.is_none())
    config.cluster = with_new_origin(config.cluster, random);
  if (config.identity_seed == 0) config.identity_seed = random;
  if (config.election_seed == 0) config.election_seed = mix(random);
  return {config, mark_at_start(config, found)};
}

}  // namespace quorate
