#include "core/env/start.h"

#include <algorithm>

#include "core/base/mix.h"
#include "core/protocol/cluster_number.h"

namespace quorate {

namespace {

// Records what the folder shows, before the claim and the recovery remove those traces.
SyncMark mark_at_start(const NodeConfig& config, const FoundFolder& found) {
  SyncMark mark = found.mark.value_or(SyncMark::none(found.log_bytes));
  const auto lose = [&mark](TailLoss records) {
    if (records > mark.loss.records) mark.loss = {records};
    mark.loss.promises = true;
  };
  // A log without `member` and `durable` is one that the operator has vouched for.
  if (!found.mark && found.cluster && found.keeps_mark) lose(TailLoss::unknown);
  if (found.log_bytes.is_none()) {
    if (found.rejoins) lose(TailLoss::certain);
    // A fixed leader must not trust its new origin after a crash during its restore.
    if (!found.cluster || config.is_leader()) lose(TailLoss::unknown);
  }
  // A lone node has nobody to ask.
  if (mark.loss.records == TailLoss::unknown && config.members == 1) mark.loss = {};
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
