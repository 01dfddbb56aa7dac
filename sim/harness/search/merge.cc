#include "sim/harness/search/merge.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

#include "core/base/bad_input.h"
#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/search/sums.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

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

// A fault is without effect only if it was so in both.
void keep_common_notices(std::vector<reports::FaultNotice>& sum,
                         const std::vector<reports::FaultNotice>& part) {
  std::vector<reports::FaultNotice> common;
  for (const reports::FaultNotice& one : sum)
    if (const auto other = std::ranges::find(part, one.fault, &reports::FaultNotice::fault);
        other != part.end())
      common.push_back(other->seed < one.seed ? *other : one);
  sum = std::move(common);
}

void add_scenario(reports::SweptScenario& sum, const reports::SweptScenario& part) {
  add_together(sum.together, part.together);
  if (part.runs == 0) return;
  if (sum.runs == 0) sum.idle_faults = part.idle_faults;
  keep_common(sum.idle_faults, part.idle_faults);
  if (sum.runs == 0) sum.notices = part.notices;
  keep_common_notices(sum.notices, part.notices);
  sum.runs += part.runs;
  sum.violations += part.violations;
  sum.digest += part.digest;
  sum.seconds += part.seconds;
  sum.events += part.events;
  sum.cost += part.cost;
  sum.aimed_faults.add(part.aimed_faults);
  if (sum.skipped == 0) sum.skip_reason = part.skip_reason;
  sum.skipped += part.skipped;
  sum.repeated_imports += part.repeated_imports;
  add_given_up(sum.given_up, part.given_up);
  add_given_up(sum.unrepeated, part.unrepeated);
  for (const auto& [warning, run] : part.warned) add_warned_run(sum.warned, warning, run);
  for (const auto& [waiver, run] : part.waived) add_warned_run(sum.waived, waiver, run);
  add_longest(sum.longest, part.longest);
  if (part.first && (!sum.first || part.first->seed < sum.first->seed)) sum.first = part.first;
}

}  // namespace

std::string known_difference(const std::vector<std::string>& one,
                             const std::vector<std::string>& other) {
  std::vector<std::string> files;
  std::ranges::set_symmetric_difference(one, other, std::back_inserter(files));
  if (files.empty()) return {};
  return reading::shown(files.front(), 200) + " is a known failure in only one of them";
}

std::string sweep_difference(const reports::SweepResult& one, const reports::SweepResult& other) {
  std::string difference;
  const auto same = [&](const std::string& what, const std::string& here,
                        const std::string& there) {
    const auto shown = [](const std::string& text) {
      return text.empty() ? "none" : reading::shown(text, 200);
    };
    if (here != there && difference.empty())
      difference =
          shown(what) + " is " + shown(here) + " in one and " + shown(there) + " in the other";
  };
  same("the program", one.program, other.program);
  if (!one.version.empty() && !other.version.empty())
    same("the version of quorate", one.version, other.version);
  if (!one.system.fingerprint.empty() && !other.system.fingerprint.empty()) {
    same("the fingerprint of the system", one.system.fingerprint, other.system.fingerprint);
    same("--without", one.system.without, other.system.without);
  }
  if (!one.system.arguments.empty() && !other.system.arguments.empty())
    same("the command", one.system.arguments, other.system.arguments);
  same("the commit", one.commit, other.commit);
  same("the mistake", one.mistake, other.mistake);
  same("the plan", one.plan, other.plan);
  same("the count of shards", std::to_string(one.shards.count), std::to_string(other.shards.count));
  same("the count of scenarios", std::to_string(one.scenarios.size()),
       std::to_string(other.scenarios.size()));
  for (std::size_t i = 0; i < one.scenarios.size() && difference.empty(); ++i) {
    const reports::SweptScenario &here = one.scenarios[i], &there = other.scenarios[i];
    same("scenario " + std::to_string(i + 1), here.file, there.file);
    same("the fingerprint of " + here.file, reports::hex16(here.fingerprint),
         reports::hex16(there.fingerprint));
  }
  if (difference.empty() && one.known_files && other.known_files)
    return known_difference(*one.known_files, *other.known_files);
  return difference;
}

void add_part(reports::SweepResult& sum, const reports::SweepResult& part) {
  if (sum.version.empty()) sum.version = part.version;
  if (sum.system.fingerprint.empty() && sum.system.arguments.empty()) sum.system = part.system;
  if (sum.subject.empty()) sum.subject = part.subject;
  if (sum.drills.empty()) sum.drills = part.drills;
  if (!sum.known_files) sum.known_files = part.known_files;
  sum.grouping = std::min(sum.grouping, part.grouping);
  if (sum.runs == 0) sum.not_looked_at = part.not_looked_at;
  if (part.runs > 0) keep_common(sum.not_looked_at, part.not_looked_at);
  for (const reports::Probe& probe : part.probes) add_probe(sum, probe);
  add_observations(sum, part.observations);
  add_evidence(sum, part.evidence);
  for (const reports::RequestCount& requests : part.requests) add_requests(sum, requests);
  sum.jobs = std::max(sum.jobs, part.jobs);
  sum.last_seed = std::max(sum.last_seed, part.last_seed);
  sum.interrupted = sum.interrupted || part.interrupted;
  sum.runs += part.runs;
  sum.violations += part.violations;
  sum.not_judged += part.not_judged;
  sum.runs_with_faults.finished += part.runs_with_faults.finished;
  sum.runs_with_faults.ended_by_failure += part.runs_with_faults.ended_by_failure;
  if (!part.injected) sum.injected.reset();
  if (sum.injected) sum.injected->add(*part.injected);
  sum.digest += part.digest;
  sum.seconds += part.seconds;
  sum.limit_seconds += part.limit_seconds;
  if (part.unshown.shown_by.empty()) sum.unshown = {};
  for (std::size_t i = 0; i < sum.scenarios.size(); ++i)
    add_scenario(sum.scenarios[i], part.scenarios[i]);
  for (const reports::FaultPair& pair : part.fault_pairs) add_fault_pair(sum, pair);
  for (const reports::Failure& failure : part.failures) add_failure(sum, failure);
  for (const reports::JointFailures& joint : part.joint_failures) add_joint_failures(sum, joint);
  for (const reports::KeptFailure& kept : part.kept) add_kept(sum, kept);
  for (std::size_t i = 0; i < sum.failures.size(); ++i) {
    if (gets_story(sum.failures, i)) continue;
    sum.failures[i].first.reset();
    sum.failures[i].shrunk.clear();
    sum.failures[i].message.clear();
    sum.failures[i].unshrunk.clear();
  }
}

reports::SweepResult merge(const std::vector<ShardResult>& parts) {
  // What a result does not state goes with any, so all are compared with the most complete one.
  const ShardResult& model = *std::ranges::min_element(parts, {}, [](const ShardResult& part) {
    return std::tuple(!part.result.known_files, part.result.version.empty(),
                      part.result.system.fingerprint.empty());
  });
  for (const ShardResult& part : parts)
    if (const std::string why = sweep_difference(model.result, part.result); !why.empty())
      throw BadInput(model.file + " and " + part.file + " belong to different sweeps: " + why +
                     "; give each sweep a folder of its own");
  reports::SweepResult sum = parts.front().result;
  sum.shards = shards_of(parts);
  sum.resume.reset();
  for (std::size_t i = 1; i < parts.size(); ++i) add_part(sum, parts[i].result);
  link_failures(sum);
  return sum;
}

}  // namespace quorate::sim
