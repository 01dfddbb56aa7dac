#include "sim/harness/scenario/scenario_format.h"

#include <utility>

#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/scenario/scenario_keys.h"

namespace quorate::sim {

ScenarioFormat::ScenarioFormat(Features features, bool elects, Keys keys)
    : features_(features),
      elects_(elects),
      keys_(reading::scenario_keys(std::move(keys.top), keys.cluster.fields.empty()
                                                            ? reading::common_cluster_keys()
                                                            : keys.cluster)),
      shape_(shape_of(keys_)) {}

std::string ScenarioFormat::refusal(Features missing) const {
  constexpr std::pair<Features, const char*> kReasons[] = {
      {kRecords, "this needs a reading of the nodes' records and frames, whose format is unknown"},
      {kFullClients, "clients of these nodes send only plain requests: SET, GET, DEL or CAS"},
      {kCommonClients, "clients of these nodes send one drawn request at a time"},
      {kActions, "these nodes have no actions"},
      {kNamedFiles, "these nodes have no files with names"},
      {kProcesses, "this is simulated only for ordinary programs"},
      {kRawSockets | kDamage | kCoarseDamage | kCalledCode | kWallClock | kWatchedDisks |
           kUsersCode | kCleanStop,
       "this is not simulated for these nodes"},
      {kLooseMessages | kDatagrams, "these nodes speak TCP, which neither loses nor reorders"},
      {kListedProbes, "the probes of these nodes are not known in advance; use sweep --need-probe"},
      {kFixedLeader, "this is for a cluster with a fixed leader, but here any node may lead"}};
  for (const auto& [feature, reason] : kReasons)
    if ((missing & feature) != 0) return reason;
  return "this is for nodes that elect their leader, but here it is fixed";
}

const ScenarioFormat& plain_format() {
  static const ScenarioFormat format(0, true, {});
  return format;
}

}  // namespace quorate::sim
