#include "reports/json_report.h"

#include <string>
#include <vector>

#include "reports/words.h"
#include "sim/json/json_text.h"
#include "sim/json/scenario_error.h"

namespace quorate::reports {
namespace {

using sim::reading::JsonLayout;
using sim::reading::JsonList;
using sim::reading::JsonValue;
using Json = sim::reading::JsonObject;

JsonValue or_null(const std::string& text) { return text.empty() ? JsonValue() : text; }

std::string dumped(const JsonValue& json) { return json_in(JsonLayout::expanded, json); }
void put_json(std::ostream& out, const JsonValue& json) { put(out, dumped(json) + '\n'); }

Json json_of(const Violation& violation) {
  return {{"check", violation.check},           {"clause", violation.clause},
          {"sentence", violation.sentence},     {"at_us", violation.at_us},
          {"last_lines", violation.last_lines}, {"tier", or_null(violation.tier)}};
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

Json json_of(const ListedScenario& scenario) {
  return {{"name", scenario.name},
          {"profile", scenario.profile},
          {"about", scenario.about},
          {"file", scenario.file}};
}

Json json_of(const RequestCount& count) {
  return {{"verb", count.verb}, {"asked", count.asked}, {"answered", count.answered}};
}

Json json_of(const SweptScenario& scenario);
Json json_of(const RealBenchCase& one);
Json json_of(const DemoWrite& write);
Json json_of(const RealFaultResult& fault);
Json json_of(const BrokenSeeds& broken, const SweepResult& sweep);
Json json_of(const Failure& failure, const SweepResult& sweep);
Json json_of(const KeptFailure& kept, const SweepResult& sweep);
Json json_of(const CheckedOperation& op);
Json json_of(const CheckedKey& key);

template <class Item, class... Context>
JsonList array_of(const std::vector<Item>& items, const Context&... context) {
  JsonList list;
  for (const Item& item : items) list.emplace_back(json_of(item, context...));
  return list;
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
          {"trace", JsonList()},
          {"repro", run.repro},
          {"shrink", or_null(run.shrink)},
          {"history", or_null(run.history)},
          {"shown_by", or_null(run.unshown.shown_by)}};
}

JsonValue json_of(const std::optional<ReplayResult>& run) {
  return run ? json_of(*run) : JsonValue();
}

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

Json json_of(const BrokenSeeds& broken, const SweepResult& sweep) {
  return {{"scenario", broken.scenario},
          {"file", sweep.scenarios[broken.scenario].file},
          {"runs", broken.runs},
          {"seeds", broken.seeds}};
}

Json json_of(const Failure& failure, const SweepResult& sweep) {
  const QuickestRun& run = failure.quickest;
  return {
      {"id", failure_id(failure.check, failure.place)},
      {"check", failure.check},
      {"place", failure.place},
      {"runs", runs_of(failure)},
      {"broken", array_of(failure.broken, sweep)},
      {"first", json_of(failure.first)},
      {"quickest", Json{{"scenario", run.scenario}, {"seed", run.seed}, {"events", run.events}}},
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
            {"failure_rate_below", failure_rate_bound(sweep)},
            {"failures", array_of(sweep.failures, sweep)},
            {"kept", array_of(sweep.kept, sweep)}};
  if (!sweep.requests.empty()) json.push_back({"requests", array_of(sweep.requests)});
  if (!sweep.not_looked_at.empty()) json.push_back({"not_looked_at", sweep.not_looked_at});
  if (const std::string why = never_answered(sweep); !why.empty())
    json.push_back({"never_answered", why});
  return json;
}

Json json_of(const MistakeResult& mistake, bool searched) {
  Json json{{"name", mistake.name},
            {"rule", mistake.rule},
            {"profile", mistake.profile},
            {"about", mistake.about},
            {"source", mistake.source}};
  if (!searched) return json;
  const auto if_found = [&mistake](const JsonValue& value) {
    return mistake.found_after_seeds ? value : JsonValue();
  };
  JsonList seconds;
  for (const std::uint64_t us : mistake.us_by_start)
    seconds.emplace_back(static_cast<double>(us) / 1e6);
  json.insert(json.end(), {{"found_after_seeds", mistake.found_after_seeds},
                           {"check", if_found(mistake.check)},
                           {"sentence", if_found(mistake.sentence)},
                           {"seed", if_found(mistake.seed)},
                           {"repro", if_found(mistake.repro)},
                           {"median_seeds", mistake.median_seeds},
                           {"seeds_by_start", mistake.seeds_by_start},
                           {"median_seconds", static_cast<double>(mistake.median_us) / 1e6},
                           {"seconds_by_start", seconds}});
  return json;
}

JsonList json_of(const MistakesResult& mistakes) {
  JsonList json;
  for (const MistakeResult& mistake : mistakes.mistakes) {
    if (mistakes.interrupted && !mistake.is_searched) continue;  // nothing can be said of it
    json.emplace_back(json_of(mistake, mistakes.searched));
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
          {"failover", demo.failover ? json_of(*demo.failover) : JsonValue()},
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
          {"parting", replay.parting ? json_of(*replay.parting) : JsonValue()},
          {"owed", replay.owed},
          {"broken", or_null(replay.broken)},
          {"waited_for", or_null(replay.waited_for)},
          {"plays", replay.plays},
          {"late_us", replay.late_us},
          {"notes", replay.notes},
          {"simulated", replay.simulated}};
}

// A key or a value of a history, which is JSON already.
JsonValue parsed(const std::string& text) {
  try {
    return sim::reading::parse_json(text, "", text.size());
  } catch (const sim::ScenarioError&) {
    return text;
  }
}

Json json_of(const CheckedOperation& op) {
  const JsonValue value = parsed(op.value);
  Json json{{"process", op.process},
            {"f", op.f},
            {"value", op.f == "cas" ? JsonList{parsed(op.from), value} : value},
            {"outcome", op.outcome}};
  if (!op.result.empty()) json.push_back({"result", parsed(op.result)});
  json.insert(json.end(), {{"needed", op.is_needed},
                           {"begin_line", op.begin_line},
                           {"end_line", op.end_line == 0 ? JsonValue() : op.end_line},
                           {"begin_time", op.begin_time},
                           {"end_time", op.end_time}});
  return json;
}

Json json_of(const CheckedKey& key) {
  Json json{{"key", parsed(key.key)},
            {"sentence", key.sentence},
            {"minimal", key.is_minimal},
            {"operations", array_of(key.operations)},
            {"others", key.others}};
  if (!key.hint.empty()) json.push_back({"hint", key.hint});
  return json;
}

Json json_of(const CheckResult& check) {
  JsonList undecided;
  for (const std::string& key : check.undecided) undecided.push_back(parsed(key));
  return {{"file", check.file},
          {"linearizable", check.is_decided() ? check.contradictions.empty() : JsonValue()},
          {"operations", check.operations},
          {"unknown", check.unknown},
          {"failed", check.failed},
          {"keys", check.keys},
          {"contradictions", array_of(check.contradictions)},
          {"undecided", undecided},
          {"memory_mib", check.memory_mib},
          {"answered", check.answered()},
          {"notes", check.notes}};
}

}  // namespace

void write_json(std::ostream& out, const ReplayResult& run) { put_json(out, json_of(run)); }

std::string json_trace_line(const std::string& line, bool is_first) {
  return (is_first ? "{\n  \"trace\": [\n    " : ",\n    ") + dumped(line);
}

std::string json_after_trace(const ReplayResult& run) {
  Json rest = json_of(run);
  std::erase_if(rest, [](const auto& member) { return member.key == "trace"; });
  return "\n  ]," + dumped(rest).substr(1) + '\n';
}

void write_json(std::ostream& out, const SweepResult& sweep) { put_json(out, json_of(sweep)); }

void write_json(std::ostream& out, const MistakesResult& mistakes) {
  put_json(out, json_of(mistakes));
}
void write_json_of_one_strategy(std::ostream& out, const MistakesResult& mistakes) {
  put_json(out, JsonList{Json{{"strategy", "uniform"}, {"mistakes", json_of(mistakes)}}});
}
void write_json(std::ostream& out, const BenchResult& bench) { put_json(out, json_of(bench)); }
void write_json(std::ostream& out, const RealBenchResult& bench) { put_json(out, json_of(bench)); }
void write_json(std::ostream& out, const DemoResult& demo) { put_json(out, json_of(demo)); }
void write_json(std::ostream& out, const StressResult& stress) { put_json(out, json_of(stress)); }
void write_json(std::ostream& out, const RealReplayResult& replay) {
  put_json(out, json_of(replay));
}
void write_json(std::ostream& out, const CheckResult& check) { put_json(out, json_of(check)); }
void write_json(std::ostream& out, const ScenariosResult& listed) {
  put_json(out, array_of(listed.scenarios));
}

}  // namespace quorate::reports
