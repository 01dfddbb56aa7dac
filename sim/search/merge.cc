#include "sim/search/merge.h"

#include <algorithm>
#include <map>

#include "core/base/bad_input.h"
#include "reports/words.h"
#include "sim/json/wording.h"
#include "sim/search/sums.h"

namespace quorate::sim {

namespace {

void require_same_sweep(const ShardResult& one, const ShardResult& other) {
  const auto same = [&](const std::string& what, const std::string& here,
                        const std::string& there) {
    if (here == there) return;
    const auto shown = [](const std::string& text) {
      return text.empty() ? "none" : reading::shown(text, 200);
    };
    throw BadInput(one.file + " and " + other.file + " belong to different sweeps: " + shown(what) +
                   " is " + shown(here) + " in one and " + shown(there) +
                   " in the other; give each sweep a folder of its own");
  };
  const reports::SweepResult& a = one.result;
  const reports::SweepResult& b = other.result;
  same("the program", a.program, b.program);
  same("the commit", a.commit, b.commit);
  same("the mistake", a.mistake, b.mistake);
  same("the plan", a.plan, b.plan);
  same("the strategy", a.strategy, b.strategy);
  same("the count of shards", std::to_string(a.shards.count), std::to_string(b.shards.count));
  same("the count of scenarios", std::to_string(a.scenarios.size()),
       std::to_string(b.scenarios.size()));
  for (std::size_t i = 0; i < a.scenarios.size(); ++i) {
    same("scenario " + std::to_string(i + 1), a.scenarios[i].file, b.scenarios[i].file);
    same("the fingerprint of " + a.scenarios[i].file, reports::hex16(a.scenarios[i].fingerprint),
         reports::hex16(b.scenarios[i].fingerprint));
  }
}

bool has_finished(const reports::SweepResult& result, std::uint64_t shard) {
  // A result that is merged already knows which of its shards were interrupted.
  const std::vector<std::uint64_t>& missing = result.shards.missing;
  return missing.empty() ? !result.interrupted
                         : !std::binary_search(missing.begin(), missing.end(), shard);
}

reports::Shards shards_of(const std::vector<ShardResult>& parts) {
  std::map<std::uint64_t, const ShardResult*> holders;
  for (const ShardResult& part : parts)
    for (const std::uint64_t shard : part.result.shards.included)
      if (!holders.emplace(shard, &part).second)
        throw BadInput(holders[shard]->file + " and " + part.file + " both hold shard " +
                       std::to_string(shard) + "; leave one of them out");
  reports::Shards shards{.count = parts.front().result.shards.count, .included = {}};
  for (std::uint64_t shard = 1; shard <= shards.count; ++shard) {
    const auto holder = holders.find(shard);
    if (holder != holders.end()) shards.included.push_back(shard);
    if (holder == holders.end() || !has_finished(holder->second->result, shard))
      shards.missing.push_back(shard);
  }
  return shards;
}

void add_scenario(reports::SweptScenario& sum, const reports::SweptScenario& part) {
  if (part.runs == 0) return;
  if (sum.runs == 0) sum.idle_faults = part.idle_faults;
  keep_common(sum.idle_faults, part.idle_faults);
  sum.runs += part.runs;
  sum.violations += part.violations;
  sum.digest += part.digest;
  sum.seconds += part.seconds;
  if (part.first && (!sum.first || part.first->seed < sum.first->seed)) sum.first = part.first;
}

void add_shard(reports::SweepResult& sum, const reports::SweepResult& part) {
  if (sum.runs == 0) sum.not_looked_at = part.not_looked_at;
  if (part.runs > 0) keep_common(sum.not_looked_at, part.not_looked_at);
  for (const reports::Probe& probe : part.probes) add_probe(sum, probe);
  for (const reports::RequestCount& requests : part.requests) add_requests(sum, requests);
  sum.jobs = std::max(sum.jobs, part.jobs);
  sum.last_seed = std::max(sum.last_seed, part.last_seed);
  sum.interrupted = sum.interrupted || part.interrupted;
  sum.runs += part.runs;
  sum.violations += part.violations;
  sum.not_judged += part.not_judged;
  sum.digest += part.digest;
  sum.seconds += part.seconds;
  if (part.unshown.shown_by.empty()) sum.unshown = {};
  for (std::size_t i = 0; i < sum.scenarios.size(); ++i)
    add_scenario(sum.scenarios[i], part.scenarios[i]);
  for (const reports::FaultPair& pair : part.fault_pairs) add_fault_pair(sum, pair);
  for (const reports::Failure& failure : part.failures) add_failure(sum, failure);
  for (const reports::KeptFailure& kept : part.kept) add_kept(sum, kept);
}

}  // namespace

reports::SweepResult merge(const std::vector<ShardResult>& parts) {
  for (const ShardResult& part : parts) require_same_sweep(parts.front(), part);
  reports::SweepResult sum = parts.front().result;
  sum.shards = shards_of(parts);
  for (std::size_t i = 1; i < parts.size(); ++i) add_shard(sum, parts[i].result);
  for (std::size_t i = 0; i < sum.failures.size(); ++i) {
    if (gets_story(sum.failures, i)) continue;
    sum.failures[i].first.reset();
    sum.failures[i].shrunk.clear();
  }
  return sum;
}

}  // namespace quorate::sim
