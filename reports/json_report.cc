#include "reports/json_report.h"

#include <string>
#include <vector>

#include "reports/json_parts.h"
#include "reports/words.h"
#include "sim/json/json_text.h"

namespace quorate::reports {
namespace {

using sim::reading::JsonLayout;
using sim::reading::JsonList;
using sim::reading::JsonValue;
using Json = sim::reading::JsonObject;

Json json_of(const Violation& violation) {
  return {{"check", violation.check},           {"clause", violation.clause},
          {"sentence", violation.sentence},     {"at_us", violation.at_us},
          {"last_lines", violation.last_lines}, {"tier", or_null(violation.tier)}};
}

Json json_of(const Probe& probe) { return {{"name", probe.name}, {"count", probe.count}}; }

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
Json json_of(const BrokenSeeds& broken, const SweepResult& sweep);
Json json_of(const Failure& failure, const SweepResult& sweep);
Json json_of(const KeptFailure& kept, const SweepResult& sweep);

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
          {"answers", answers_json(run.answers)},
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

}  // namespace

JsonValue answers_json(const Answers& answers) {
  return Json{{"ok", answers.ok},
              {"timeout", answers.timeout},
              {"error", answers.error},
              {"lost", answers.lost}};
}

void write_json(std::ostream& out, const ReplayResult& run) { put_json(out, json_of(run)); }

std::string json_trace_line(const std::string& line, bool is_first) {
  return (is_first ? "{\n  \"trace\": [\n    " : ",\n    ") + json_in(JsonLayout::expanded, line);
}

std::string json_after_trace(const ReplayResult& run) {
  Json rest = json_of(run);
  std::erase_if(rest, [](const auto& member) { return member.key == "trace"; });
  return "\n  ]," + json_in(JsonLayout::expanded, rest).substr(1) + '\n';
}

void write_json(std::ostream& out, const SweepResult& sweep) { put_json(out, json_of(sweep)); }

void write_json(std::ostream& out, const ScenariosResult& listed) {
  put_json(out, array_of(listed.scenarios));
}

}  // namespace quorate::reports
