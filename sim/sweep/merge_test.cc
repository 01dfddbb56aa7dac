#include "sim/sweep/merge.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <sstream>

#include "reports/json_report.h"
#include "sim/sweep/result_file.h"
#include "sim/sweep/sweep.h"

namespace quorate::sim::merge_test {

// Nodes whose runs are arithmetic on the seed, with things that only a few seeds meet.
class Arithmetic final : public Subject {
 public:
  std::uint64_t breaks_every = 0;  // seeds; 0: never
  std::uint64_t places = 1;

  std::string program() const override { return "arithmetic"; }
  Scenario read(const std::string&) const override { return {}; }
  Scenario parse(std::string_view, const std::string&) const override { return {}; }
  std::string path_of(const Scenario& scenario) const override { return scenario.file; }
  std::string shrunk(const Scenario&, std::uint64_t) const override { return {}; }

  reports::ReplayResult replay(const Scenario&, std::uint64_t seed) const override {
    reports::ReplayResult story;
    story.seed = seed;
    return story;
  }

  Covered play(const std::vector<Scenario>&, const std::vector<PlannedRun>& runs, int,
               const TakeRun& take) override {
    Covered covered{.not_looked_at = {"this", "that"}, .requests = {{"DEL", 0, 0}}};
    for (const PlannedRun& run : runs) {
      RunSummary summary;
      summary.digest = run.seed * 31;
      summary.events = (run.seed + 5) % 17;
      summary.is_judged = run.seed != 4;
      summary.faults = {static_cast<std::uint32_t>(run.seed % 8), false, {0, 1}};
      if (run.seed == 9) summary.faults.idle = {1};
      if (run.seed == 10) covered.not_looked_at = {"that"};
      if (run.seed < 20) covered.probes.push_back({"met_" + std::to_string(20 - run.seed), 1});
      ++covered.requests[0].asked;
      if (breaks_every != 0 && run.seed % breaks_every == 0)
        summary.violated = {"always_a", "S1", std::string(run.seed % places + 1, 'x'), Time()};
      if (!take(run, summary)) break;
    }
    return covered;
  }
};

std::string json_of(const reports::SweepResult& result) {
  std::ostringstream out;
  reports::write_json(out, result);
  return out.str();
}

reports::SweepResult swept(Arithmetic nodes, Shard shard, std::uint64_t seeds = 80) {
  Scenario scenario;
  scenario.file = "a.json";
  scenario.faults.resize(2);
  SweepOptions options;
  options.plan = {.last_seed = seeds - 1, .shard = shard};
  options.keep_going = true;
  options.wall_us = [] { return 0; };
  return sweep(nodes, {scenario, scenario}, options);
}

// As they are read from their files.
std::vector<ShardResult> shards(const Arithmetic& nodes, std::uint64_t count) {
  std::vector<ShardResult> parts;
  for (Shard shard{1, count}; shard.number <= count; ++shard.number)
    parts.push_back({result_file_name(shard), parse_result(json_of(swept(nodes, shard)), "it")});
  return parts;
}

TEST_CASE("any number of shards, in any order, merges to the result of one sweep") {
  Arithmetic nodes;
  SUBCASE("without a failure") {}
  SUBCASE("with one") { nodes.breaks_every = 7; }
  SUBCASE("with more than get a story") {
    nodes.breaks_every = 1;
    nodes.places = 25;
  }
  for (const std::uint64_t count : {1u, 3u, 16u, 90u}) {
    std::vector<ShardResult> parts = shards(nodes, count);
    if (count > 3) std::reverse(parts.begin(), parts.end());
    reports::SweepResult merged = merge(parts);
    CHECK((merged.shards.included.size() == count && merged.shards.missing.empty()));
    merged.shards = {};
    CHECK(json_of(merged) == json_of(swept(nodes, {})));
  }
}

TEST_CASE("what never happened is what happened in no shard") {
  const reports::SweepResult merged = merge(shards({}, 16));
  CHECK(merged.not_looked_at == std::vector<std::string>{"that"});
  CHECK(merged.scenarios[0].idle_faults == std::vector<std::string>{"/faults/1: crash"});
  CHECK(never_answered(merged) == "DEL was asked 160 times and never answered");
  REQUIRE(merged.fault_pairs.size() == 3);
  CHECK(merged.fault_pairs[0].runs == 40);  // two of three bits are set in a quarter of the seeds
}

TEST_CASE("a failure has all its seeds, the story of the first, and its quickest run") {
  Arithmetic nodes;
  nodes.breaks_every = 15;
  nodes.places = 2;
  const reports::SweepResult merged = merge(shards(nodes, 4));
  REQUIRE(merged.failures.size() == 2);
  const reports::Failure& odd = merged.failures[1];
  CHECK(odd.broken.at(1).seeds == std::vector<std::uint64_t>{15, 45, 75});
  CHECK((runs_of(odd) == 6 && odd.first->seed == 15));
  CHECK(merged.failures[0].quickest.seed == 30);
}

TEST_CASE("beyond 10,000 seeds of a failure, the lowest are listed and all are counted") {
  Arithmetic nodes;
  nodes.breaks_every = 1;
  const reports::SweepResult merged =
      merge({{"a", swept(nodes, {1, 2}, 10'010)}, {"b", swept(nodes, {2, 2}, 10'010)}});
  const reports::BrokenSeeds& broken = merged.failures.at(0).broken.at(0);
  CHECK((broken.runs == 10'010 && broken.seeds.size() == 10'000 && broken.seeds.back() == 9999));
}

TEST_CASE("an absent or interrupted shard is missing, also after a second merge") {
  std::vector<ShardResult> parts = shards({}, 4);
  const ShardResult late = parts.back();
  parts.pop_back();
  parts[1].result.interrupted = true;
  const reports::SweepResult merged = merge(parts);
  CHECK(merged.shards.missing == std::vector<std::uint64_t>{2, 4});
  CHECK(verdict_of(merged) == reports::SweepVerdict::incomplete);
  CHECK(merge({{"merged", merged}, late}).shards.missing == std::vector<std::uint64_t>{2});
}

TEST_CASE("times are added") {
  std::vector<ShardResult> parts = shards({}, 3);
  for (ShardResult& part : parts) part.result.seconds = part.result.scenarios[0].seconds = 1.5;
  CHECK((merge(parts).seconds == 4.5 && merge(parts).scenarios[0].seconds == 4.5));
}

}  // namespace quorate::sim::merge_test
