#include "reports/json_report.h"

#include <string>
#include <vector>

#include "reports/json_put.h"
#include "reports/words.h"

namespace quorate::reports {
namespace {

Json json_of(const Violation& violation) {
  return {{"check", violation.check},
          {"clause", violation.clause},
          {"sentence", violation.sentence},
          {"at_us", violation.at_us},
          {"last_lines", violation.last_lines}};
}

Json json_of(const Probe& probe) { return {{"name", probe.name}, {"count", probe.count}}; }

Json json_of(const Answers& answers) {
  return {{"ok", answers.ok},
          {"timeout", answers.timeout},
          {"error", answers.error},
          {"lost", answers.lost}};
}

Json json_of(const FaultPair& pair) {
  return {{"one", pair.one}, {"other", pair.other}, {"runs", pair.runs}};
}

Json json_of(const RequestCount& count) {
  return {{"verb", count.verb}, {"asked", count.asked}, {"answered", count.answered}};
}

Json json_of(const SweptScenario& scenario);
Json json_of(const RealBenchCase& one);
Json json_of(const DemoWrite& write);
Json json_of(const RealFaultResult& fault);

template <class Item>
Json array_of(const std::vector<Item>& items) {
  Json json = Json::array();
  for (const Item& item : items) json.push_back(json_of(item));
  return json;
}

Json json_of(const ReplayResult& run) {
  return {{"scenario", run.scenario},
          {"about", run.about},
          {"seed", run.seed},
          {"mistake", run.mistake},
          {"digest", hex16(run.digest)},
          {"virtual_us", run.virtual_us},
          {"happenings", run.happenings},
          {"faults", run.faults},
          {"committed", run.committed},
          {"cluster", run.cluster},
          {"variations", run.variations},
          {"answers", json_of(run.answers)},
          {"never_struck", run.never_struck},
          {"struck_late", run.struck_late},
          {"not_judged", or_null(run.not_judged)},
          {"probes", array_of(run.probes)},
          {"violations", array_of(run.violations)},
          {"trace", run.trace},
          {"repro", run.repro},
          {"shrink", or_null(run.shrink)},
          {"history", or_null(run.history)},
          {"shown_by", or_null(run.unshown.shown_by)}};
}

Json json_of(const std::optional<ReplayResult>& run) { return run ? json_of(*run) : Json(nullptr); }

Json json_of(const SweptScenario& scenario) {
  return {{"file", scenario.file},
          {"about", scenario.about},
          {"runs", scenario.runs},
          {"violations", scenario.violations},
          {"digest", hex16(scenario.digest)},
          {"seconds", scenario.seconds},
          {"idle_faults", scenario.idle_faults},
          {"first", json_of(scenario.first)},
          {"path", scenario.path},
          {"fingerprint", hex16(scenario.fingerprint)},
          {"swarm", scenario.is_swarm}};
}

Json json_of(const Failure& failure, const SweepResult& sweep) {
  Json broken = Json::array();
  for (const BrokenSeeds& one : failure.broken)
    broken.push_back({{"scenario", one.scenario},
                      {"file", sweep.scenarios[one.scenario].file},
                      {"runs", one.runs},
                      {"seeds", one.seeds}});
  const QuickestRun& run = failure.quickest;
  return {{"id", failure_id(failure.check, failure.place)},
          {"check", failure.check},
          {"place", failure.place},
          {"runs", runs_of(failure)},
          {"broken", std::move(broken)},
          {"first", json_of(failure.first)},
          {"quickest", {{"scenario", run.scenario}, {"seed", run.seed}, {"events", run.events}}},
          {"shrunk", or_null(failure.shrunk)}};
}

Json json_of(const KeptFailure& kept, const SweepResult& sweep) {
  return {{"file", kept.file},
          {"state", to_text(state_of(kept, sweep))},
          {"check", kept.check},
          {"place", kept.place},
          {"commit", or_null(kept.commit)},
          {"was_mended", kept.was_mended},
          {"played", kept.is_played},
          {"story", json_of(kept.story)}};
}

Json json_of(const Shards& shards) {
  return {{"count", shards.count}, {"included", shards.included}, {"missing", shards.missing}};
}

Json json_of(const SweepResult& sweep) {
  Json json{{"first_seed", sweep.first_seed},
            {"last_seed", sweep.last_seed},
            {"mistake", sweep.mistake},
            {"jobs", sweep.jobs},
            {"interrupted", sweep.interrupted},
            {"stopped_early", sweep.stopped_early},
            {"runs", sweep.runs},
            {"violations", sweep.violations},
            {"not_judged", sweep.not_judged},
            {"digest", hex16(sweep.digest)},
            {"seconds", sweep.seconds},
            {"scenarios", array_of(sweep.scenarios)},
            {"probes", array_of(sweep.probes)},
            {"shown_by", or_null(sweep.unshown.shown_by)},
            {"verdict", to_text(verdict_of(sweep))},
            {"program", sweep.program},
            {"commit", or_null(sweep.commit)},
            {"plan", sweep.plan},
            {"strategy", sweep.strategy},
            {"shards", json_of(sweep.shards)},
            {"needed_probes", sweep.needed_probes},
            {"fault_pairs", array_of(sweep.fault_pairs)},
            {"failure_rate_below", or_null(failure_rate_bound(sweep))},
            {"failures", Json::array()},
            {"kept", Json::array()}};
  for (const Failure& failure : sweep.failures) json["failures"].push_back(json_of(failure, sweep));
  for (const KeptFailure& kept : sweep.kept) json["kept"].push_back(json_of(kept, sweep));
  if (!sweep.requests.empty()) json["requests"] = array_of(sweep.requests);
  if (!sweep.not_looked_at.empty()) json["not_looked_at"] = sweep.not_looked_at;
  if (const std::string why = never_answered(sweep); !why.empty()) json["never_answered"] = why;
  return json;
}

Json json_of(const MistakeResult& mistake, bool searched) {
  Json json{{"name", mistake.name},
            {"rule", mistake.rule},
            {"profile", mistake.profile},
            {"about", mistake.about},
            {"source", mistake.source}};
  if (!searched) return json;
  const bool found = mistake.found_after_seeds.has_value();
  const Json nothing = nullptr;
  json["found_after_seeds"] = or_null(mistake.found_after_seeds);
  json["check"] = found ? Json(mistake.check) : nothing;
  json["sentence"] = found ? Json(mistake.sentence) : nothing;
  json["seed"] = found ? Json(mistake.seed) : nothing;
  json["repro"] = found ? Json(mistake.repro) : nothing;
  json["median_seeds"] = or_null(mistake.median_seeds);
  json["seeds_by_start"] = Json::array();
  for (const auto& seeds : mistake.seeds_by_start) json["seeds_by_start"].push_back(or_null(seeds));
  json["median_seconds"] = static_cast<double>(mistake.median_us) / 1e6;
  json["seconds_by_start"] = Json::array();
  for (const std::uint64_t us : mistake.us_by_start)
    json["seconds_by_start"].push_back(static_cast<double>(us) / 1e6);
  return json;
}

Json json_of(const MistakesResult& mistakes) {
  Json json = Json::array();
  for (const MistakeResult& mistake : mistakes.mistakes) {
    if (mistakes.interrupted && !mistake.is_searched) continue;  // nothing can be said of it
    json.push_back(json_of(mistake, mistakes.searched));
  }
  return json;
}

Json json_of(const BenchResult& bench) {
  return {{"us_per_committed_write", bench.us_per_committed_write},
          {"floor_us_per_committed_write", bench.floor_us_per_committed_write},
          {"ratio_to_floor", bench.ratio_to_floor},
          {"seeds_per_second_per_core", bench.seeds_per_second_per_core},
          {"allocations_per_committed_write", bench.allocations_per_committed_write},
          {"happenings_per_committed_write", bench.happenings_per_committed_write},
          {"faults_per_seed", bench.faults_per_seed},
          {"elected_us_per_committed_write", bench.elected_us_per_committed_write},
          {"forwarded_us_per_committed_write", bench.forwarded_us_per_committed_write},
          {"elected_seeds_per_second_per_core", bench.elected_seeds_per_second_per_core},
          {"elected_faults_per_seed", bench.elected_faults_per_seed},
          {"snapshot_us", bench.snapshot_us},
          {"writes", bench.writes},
          {"seeds", bench.seeds},
          {"crc_ns_per_record", bench.crc_ns_per_record},
          {"record_bytes", bench.record_bytes}};
}

Json json_of(const RealBenchFigures& figures) {
  return {{"commits_per_second", figures.commits_per_second},
          {"p50_us", figures.p50_us},
          {"p99_us", figures.p99_us},
          {"commits", figures.commits}};
}

Json json_of(const RealBenchCase& one) {
  return {{"clients", one.clients},
          {"synced", one.synced},
          {"ours", json_of(one.ours)},
          {"floor", json_of(one.floor)},
          {"share_of_floor", one.share_of_floor}};
}

Json json_of(const RealBenchResult& bench) {
  return {{"followers", bench.followers},     {"value_bytes", bench.value_bytes},
          {"rounds", bench.rounds},           {"seconds_per_round", bench.seconds_per_round},
          {"folder", bench.folder},           {"file_system", bench.file_system},
          {"interrupted", bench.interrupted}, {"cases", array_of(bench.cases)}};
}

Json json_of(const DemoWrite& write) {
  return {{"lsn", write.lsn}, {"answer", write.answer}, {"took_us", write.took_us}};
}

Json json_of(const DemoFailover& failover) {
  return {{"old_leader", failover.old_leader},
          {"old_generation", failover.old_generation},
          {"cut_lsn", failover.cut_lsn},
          {"new_leader", failover.new_leader},
          {"new_generation", failover.new_generation}};
}

Json json_of(const DemoResult& demo) {
  return {{"followers", demo.followers},
          {"quorum", demo.quorum},
          {"acks_needed", demo.acks_needed},
          {"about", demo.about},
          {"lines", demo.lines},
          {"writes", array_of(demo.writes)},
          {"committed", demo.committed},
          {"simulated", demo.simulated},
          {"failover", demo.failover ? json_of(*demo.failover) : Json(nullptr)},
          {"failure", or_null(demo.failure)}};
}

Json json_of(const StressResult& stress) {
  return {{"seed", stress.seed},
          {"followers", stress.followers},
          {"acks_needed", stress.acks_needed},
          {"election", or_null(stress.election)},
          {"snapshot_bytes", stress.snapshot_bytes},
          {"clients", stress.clients},
          {"redis_benchmark", stress.redis_benchmark},
          {"benchmark_runs", stress.benchmark_runs},
          {"interrupted", stress.interrupted},
          {"seconds", stress.seconds},
          {"kills", stress.kills},
          {"leader_kills", stress.leader_kills},
          {"restarts", stress.restarts},
          {"rejoined", stress.rejoined},
          {"never_rejoined", stress.never_rejoined},
          {"torn_tails", stress.torn_tails},
          {"snapshots_taken", stress.snapshots_taken},
          {"snapshots_installed", stress.snapshots_installed},
          {"answers", json_of(stress.answers)},
          {"slowest_us", stress.slowest_us},
          {"deadline_us", stress.deadline_us},
          {"allowance_us", stress.allowance_us},
          {"records", stress.records},
          {"foreign_records", stress.foreign_records},
          {"checked", stress.checked},
          {"failure", or_null(stress.failure)},
          {"folder", or_null(stress.folder)}};
}

Json json_of(const RealFaultResult& fault) {
  return {{"fault", fault.fault},
          {"made_by", or_null(fault.made_by)},
          {"why_not", or_null(fault.why_not)}};
}

Json json_of(const Parting& parting) {
  return {{"kind", parting.kind},
          {"about", parting.about},
          {"simulated", parting.simulated},
          {"real", parting.real}};
}

Json json_of(const RealReplayResult& replay) {
  return {{"scenario", replay.scenario},
          {"about", replay.about},
          {"seed", replay.seed},
          {"cluster", replay.cluster},
          {"outcome", replay.outcome},
          {"why_not", replay.why_not},
          {"faults", array_of(replay.faults)},
          {"records", replay.records},
          {"answers", replay.answers},
          {"acks", replay.acks},
          {"parting", replay.parting ? json_of(*replay.parting) : Json(nullptr)},
          {"owed", replay.owed},
          {"broken", or_null(replay.broken)},
          {"waited_for", or_null(replay.waited_for)},
          {"plays", replay.plays},
          {"late_us", replay.late_us},
          {"notes", replay.notes},
          {"simulated", replay.simulated}};
}

}  // namespace

void write_json(std::ostream& out, const ReplayResult& run) { put(out, json_of(run)); }

std::string json_trace_line(const std::string& line, bool is_first) {
  return (is_first ? "{\n  \"trace\": [\n    " : ",\n    ") + dumped(line);
}

std::string json_after_trace(const ReplayResult& run) {
  Json rest = json_of(run);
  rest.erase("trace");
  return "\n  ]," + dumped(rest).substr(1) + '\n';
}

void write_json(std::ostream& out, const SweepResult& sweep) { put(out, json_of(sweep)); }

void write_json(std::ostream& out, const MistakesResult& mistakes) { put(out, json_of(mistakes)); }
void write_json(std::ostream& out, const StrategiesResult& result) {
  Json json = Json::array();
  for (const MistakesResult& search : result.searches)
    json.push_back({{"strategy", search.strategy}, {"mistakes", json_of(search)}});
  put(out, json);
}
void write_json(std::ostream& out, const BenchResult& bench) { put(out, json_of(bench)); }
void write_json(std::ostream& out, const RealBenchResult& bench) { put(out, json_of(bench)); }
void write_json(std::ostream& out, const DemoResult& demo) { put(out, json_of(demo)); }
void write_json(std::ostream& out, const StressResult& stress) { put(out, json_of(stress)); }
void write_json(std::ostream& out, const RealReplayResult& replay) { put(out, json_of(replay)); }

}  // namespace quorate::reports
