#include "sim/harness/search/sums.h"
#include "sim/support/text/strings.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

namespace quorate::sim {

namespace {

// Inserts `item` into the sorted list; if one with its key is there already, calls add() on that.
template <class Item, class Key, class Add>
Item& insert_or_add(std::vector<Item>& items, const Item& item, Key key, Add add) {
  const auto at = std::partition_point(items.begin(), items.end(),
                                       [&](const Item& one) { return key(one) < key(item); });
  if (at == items.end() || key(*at) != key(item)) return *items.insert(at, item);
  add(*at, item);
  return *at;
}

void add_seeds(reports::BrokenSeeds& sum, const reports::BrokenSeeds& part) {
  sum.runs += part.runs;
  if (!sum.usual_seed || (part.usual_seed && part.usual_seed < sum.usual_seed))
    sum.usual_seed = part.usual_seed;
  std::vector<std::uint64_t>& seeds = sum.seeds;
  const bool is_in_order = seeds.back() < part.seeds.front();
  const auto added = seeds.insert(seeds.end(), part.seeds.begin(), part.seeds.end());
  if (!is_in_order) std::inplace_merge(seeds.begin(), added, seeds.end());
  seeds.resize(std::min(seeds.size(), reports::BrokenSeeds::kMostListed));
}

// Keeps the earliest, so that the sum does not depend on the order of its parts.
void add_messages(std::vector<reports::SeenMessage>& sum,
                  const std::vector<reports::SeenMessage>& part) {
  sum.insert(sum.end(), part.begin(), part.end());
  std::ranges::sort(sum);
  std::set<std::string> shapes;
  for (reports::SeenMessage& one : std::exchange(sum, {}))
    if (sum.size() < one.kMostKept && shapes.insert(without_digits(one.text)).second)
      sum.push_back(std::move(one));
}

auto rank_of_story(const reports::Failure& failure) {
  const reports::BrokenSeeds& first = failure.broken.front();
  return std::tuple(first.scenario, !first.usual_seed, first.told_seed());
}

void add_broken_runs(reports::Failure& sum, const reports::Failure& part) {
  sum.extreme_runs += part.extreme_runs;
  add_messages(sum.messages, part.messages);
  sum.sources.insert(part.sources.begin(), part.sources.end());
  while (sum.sources.size() > reports::SeenMessage::kMostKept)
    sum.sources.erase(std::prev(sum.sources.end()));
  sum.quickest = std::min(sum.quickest, part.quickest);
  if (rank_of_story(part) < rank_of_story(sum)) {
    sum.first = part.first;
    sum.shrunk = part.shrunk;
    sum.shrunk_digest = part.shrunk_digest;
    sum.message = part.message;
    sum.signature = part.signature;
    sum.unshrunk = part.unshrunk;
  }
  const auto key = [](const auto& one) { return one.scenario; };
  for (const reports::BrokenSeeds& broken : part.broken)
    insert_or_add(sum.broken, broken, key, add_seeds);
}

}  // namespace

// Probes that are known beforehand keep their order; those that only runs name are sorted.
void add_probe(reports::SweepResult& sum, const reports::Probe& part) {
  std::vector<reports::Probe>& probes = sum.probes;
  const auto is_it = [&part](const reports::Probe& one) { return one.name == part.name; };
  const auto is_after = [&part](const reports::Probe& one) { return one.name > part.name; };
  if (const auto known = std::find_if(probes.begin(), probes.end(), is_it); known != probes.end())
    known->count += part.count;
  else
    probes.insert(std::find_if(probes.begin(), probes.end(), is_after), part);
}

void add_observations(reports::SweepResult& sum, const reports::Observations& part) {
  for (const auto& [one, count] : part) {
    std::uint64_t& total = sum.observations[one];
    total = one.kind == reports::Observation::Kind::nearest_line ? std::max(total, count)
                                                                 : total + count;
  }
  if (!part.empty()) reports::keep_nearest_lines(sum.observations);
  if (!part.empty()) reports::keep_longest_value(sum.observations);
}

void add_evidence(reports::SweepResult& sum, const reports::EvidenceByPromise& part) {
  const auto reason = [](auto& one) { return std::tie(one.is_needed, one.why_none); };
  for (const auto& [promise, from] : part) {
    const auto [entry, is_new] = sum.evidence.try_emplace(promise, from);
    if (is_new) continue;
    reports::PromiseEvidence& to = entry->second;
    to.judged += from.judged;
    to.after_fault += from.after_fault;
    to.runs += from.runs;
    if (reason(from) > reason(to)) reason(to) = reason(from);
    if (to.judged > 0) to.why_none.clear();
    for (const auto& [settings, more] : from.by_settings) {
      reports::SettingsEvidence& its = to.by_settings[settings];
      its.runs += more.runs;
      its.runs_with_any += more.runs_with_any;
      its.why_none = its.runs_with_any > 0 ? "" : std::max(its.why_none, more.why_none);
    }
  }
}

void add_requests(reports::SweepResult& sum, const reports::RequestCount& part) {
  const auto key = [](const auto& one) { return std::tie(one.verb); };
  insert_or_add(sum.requests, part, key, [](auto& to, const auto& from) {
    to.asked += from.asked;
    to.answered += from.answered;
  });
}

void add_together(reports::RunTogether& sum, const reports::RunTogether& part) {
  if (part.state > sum.state) sum = part;
}

void add_longest(reports::LongestRun& sum, const reports::LongestRun& part) {
  if (part.events > sum.events || (part.events == sum.events && part.seed < sum.seed)) sum = part;
}

void add_given_up(reports::GivenUp& sum, const reports::GivenUp& part) {
  if (part.runs > 0 && (sum.runs == 0 || part.seed < sum.seed)) sum.seed = part.seed;
  sum.runs += part.runs;
  sum.named.insert(sum.named.end(), part.named.begin(), part.named.end());
  std::ranges::stable_sort(sum.named, {}, &reports::GivenUp::Run::seed);
  for (std::size_t i = 1; i < sum.named.size(); ++i) {
    sum.named[i].waits.clear();
    sum.named[i].nodes.clear();
  }
  sum.named.resize(std::min(sum.named.size(), reports::GivenUp::kMostNamed));
}

void add_warned_run(std::map<std::string, reports::WarnedRun>& sum, const std::string& key,
                    const reports::WarnedRun& run) {
  reports::WarnedRun& lowest = sum.try_emplace(key, run).first->second;
  if (run.seed < lowest.seed) lowest = run;
}

void add_fault_pair(reports::SweepResult& sum, const reports::FaultPair& part) {
  const auto key = [](const auto& pair) { return std::tie(pair.one, pair.other); };
  insert_or_add(sum.fault_pairs, part, key,
                [](auto& to, const auto& from) { to.runs += from.runs; });
}

void add_joint_failures(reports::SweepResult& sum, const reports::JointFailures& part) {
  const auto key = [](const auto& one) { return std::tie(one.scenario, one.check, one.places); };
  insert_or_add(sum.joint_failures, part, key,
                [](auto& to, const auto& from) { to.runs += from.runs; });
}

const reports::Failure& add_failure(reports::SweepResult& sum, const reports::Failure& part) {
  const auto key = [](const auto& one) { return std::tie(one.check, one.place); };
  return insert_or_add(sum.failures, part, key, add_broken_runs);
}

bool gets_story(const std::vector<reports::Failure>& failures, std::size_t index) {
  // Each test has failures of its own.
  const std::size_t most = failures[index].check == reports::kTestCheck ? 500 : 20;
  return index < most || failures[index - most].check != failures[index].check;
}

}  // namespace quorate::sim
