#include "reports/formats/json_report.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "reports/formats/differences_json.h"
#include "reports/formats/json_parts.h"
#include "reports/formats/json_words.h"
#include "reports/model/summary.h"
#include "reports/model/test_outcome.h"
#include "reports/model/warning.h"
#include "reports/text/violation_text.h"
#include "sim/support/json/json_mapping.h"

namespace quorate::reports {
namespace {

using sim::JsonMapping;
using sim::reading::JsonLayout;
using sim::reading::JsonList;
using sim::reading::JsonObject;
using sim::reading::JsonValue;

void map_ascending(const JsonMapping& json, std::vector<std::uint64_t>& numbers,
                   std::uint64_t least, std::uint64_t most) {
  json.list(numbers,
            [=](const JsonMapping& item, std::uint64_t& n) { item.count(n, least, most); });
  json.require(
      std::adjacent_find(numbers.begin(), numbers.end(), std::greater_equal()) == numbers.end(),
      "the numbers are not in ascending order");
}

void map_needed_hold(const JsonMapping& json, NeededHold& hold) {
  json["thread"].text(hold.thread);
  json["for_us"].integer(hold.for_us);
  if (json.has("place", !hold.place.empty())) json["place"].text(hold.place);
  if (json.has("function", !hold.function.empty())) json["function"].text(hold.function);
  if (json.has("moment", !hold.moment.empty())) json["moment"].text(hold.moment);
  json["meanwhile"].texts(hold.meanwhile);
}

void map_source_line(const JsonMapping& parent, std::optional<SourceLine>& source) {
  if (!parent.has("source", source.has_value())) return;
  if (parent.reads()) source.emplace();
  const JsonMapping json = parent["source"];
  json["file"].text(source->file);
  json["line"].count(source->line, 1);
}

void map_frame(const JsonMapping& json, sim::endings::Frame& frame) {
  json["function"].text(frame.function);
  map_source_line(json, frame.source);
}

void map_line_set(const JsonMapping& json, std::set<std::string>& lines) {
  std::vector<std::string> list(lines.begin(), lines.end());
  json.texts(list);
  if (json.reads()) lines = {list.begin(), list.end()};
}

void map_finding(const JsonMapping& json, sim::endings::Finding& finding) {
  sim::endings::Signature& signature = finding.signature;
  if (json.has("role", !signature.role.empty())) json["role"].text(signature.role);
  if (json.has("message", !finding.message.empty())) json["message"].text(finding.message);
  map_source_line(json, finding.source);
  if (json.has("frames", !finding.frames.empty())) json["frames"].list(finding.frames, map_frame);
  if (json.has("functions", !signature.functions.empty()))
    json["functions"].texts(signature.functions);
  if (json.has("waiting_lines", !finding.waiting_lines.empty()))
    map_line_set(json["waiting_lines"], finding.waiting_lines);
}

void add_proposal(const JsonMapping& json, const std::optional<ProposedMatch>& proposal) {
  if (!proposal) return;
  json.derived("proposed_match", JsonObject{{"file", proposal->file}, {"match", proposal->match}});
}

void map_violation(const JsonMapping& json, Violation& violation) {
  json["check"].text(violation.check);
  json["clause"].text(violation.clause);
  json["sentence"].text(violation.sentence);
  map_finding(json, violation.finding);
  if (json.has("advice", !violation.advice.empty())) json["advice"].text(violation.advice);
  json["at_us"].integer(violation.at_us);
  json["last_lines"].texts(violation.last_lines);
  if (json.has("tier")) json["tier"].text_or_null(violation.tier);
  if (json.has("event", violation.event != 0)) json["event"].count(violation.event);
  if (json.has("stalled_at_us", violation.stalled_at_us.has_value()))
    json["stalled_at_us"].integer(json.reads() ? violation.stalled_at_us.emplace()
                                               : *violation.stalled_at_us);
  if (json.has("standings", !violation.standings.empty()))
    json["standings"].texts(violation.standings);
  if (json.has("stack", !violation.stack.empty())) json["stack"].texts(violation.stack);
  if (json.has("cycle", !violation.cycle.empty())) map_cycle(json["cycle"], violation.cycle);
  if (json.has("holds", !violation.holds.empty())) map_clues(json["holds"], violation.holds);
  if (json.has("waits", !violation.waits.empty())) map_clues(json["waits"], violation.waits);
  if (json.has("needed_holds", !violation.needed_holds.empty()))
    json["needed_holds"].list(violation.needed_holds, map_needed_hold);
  if (json.has("margin_us", violation.margin_us != 0))
    json["margin_us"].integer(violation.margin_us);
  if (json.has("needed_speed", !violation.needed_speed.empty()))
    json["needed_speed"].text(violation.needed_speed);
  if (json.has("tolerated", violation.margin_us != 0 || !violation.needed_speed.empty()))
    json["tolerated"].flag(violation.is_tolerated);
  if (json.has("followed", !violation.followed.empty())) json["followed"].text(violation.followed);
  if (json.has("trail", !violation.trail.empty())) map_clues(json["trail"], violation.trail);
}

void map_probe(const JsonMapping& json, Probe& probe) {
  json["name"].text(probe.name);
  json["count"].count(probe.count);
}

// A std::map as a list, under a key that is left out if it is empty.
template <class Key, class Value, class Map>
void map_entries(const JsonMapping& parent, std::string_view key, std::map<Key, Value>& entries,
                 Map map) {
  if (!parent.has(key, !entries.empty())) return;
  std::vector<std::pair<Key, Value>> list(entries.begin(), entries.end());
  parent[key].list(list,
                   [map](const JsonMapping& item, auto& one) { map(item, one.first, one.second); });
  if (parent.reads()) entries.insert(list.begin(), list.end());
}

void map_observation(const JsonMapping& json, Observation& one, std::uint64_t& count) {
  std::string word(to_text(one.kind));
  json["kind"].text(word);
  one.kind = observation_kind(word).value_or(Observation::Kind::remark);  // of a later release
  if (json.has("text", !one.text.empty())) json["text"].text(one.text);
  if (json.has("last_words", !one.last_words.empty())) json["last_words"].text(one.last_words);
  if (json.has("reason", !one.reason.empty())) json["reason"].text(one.reason);
  if (json.has("abort", one.is_unprovoked_abort)) json["abort"].flag(one.is_unprovoked_abort);
  if (json.has("minor", one.is_minor)) json["minor"].flag(one.is_minor);
  if (json.has("abort_message", !one.abort_message.empty()))
    json["abort_message"].text(one.abort_message);
  if (json.has("warning", one.kind == Observation::Kind::caveat)) {
    std::string name(to_text(one.warning));
    json["warning"].text(name);
    one.warning = warning_named(name).value_or(WarningName::other);
  }
  if (one.kind == Observation::Kind::site) json["fault"].text(one.fault);
  if (one.kind == Observation::Kind::failover) {
    json["took_ms"].count(one.took_ms);
    json["failover_ms"].count(one.stated_ms);
  }
  json["count"].count(count);
}

void map_settings(const JsonMapping& json, std::string& settings, SettingsEvidence& evidence) {
  json["settings"].text(settings);
  json["runs"].count(evidence.runs);
  json["runs_with_evidence"].count(evidence.runs_with_any);
  json["reason"].text_or_null(evidence.why_none);
}

void map_evidence(const JsonMapping& json, std::string& promise, PromiseEvidence& evidence) {
  json["promise"].text(promise);
  json["unit"].text(evidence.unit);
  json["judged"].count(evidence.judged);
  json["after_fault"].count(evidence.after_fault);
  json["runs"].count(evidence.runs);
  json["needed"].flag(evidence.is_needed);
  json["reason"].text_or_null(evidence.why_none);
  if (json.has("faults_are_holds", evidence.faults_are_holds))
    json["faults_are_holds"].flag(evidence.faults_are_holds);
  map_entries(json, "by_settings", evidence.by_settings, map_settings);
}

void map_drill(const JsonMapping& json, Drill& drill) {
  map_word(json["drill"], drill.kind,
           {to_text(Drill::Kind::cut_off), to_text(Drill::Kind::data_loss)});
  json["role"].text_or_null(drill.role);
  map_word(json["outcome"], drill.outcome, {"noticed", "unnoticed", "no_data", "not_made"});
  json["detail"].text_or_null(drill.detail);
  json["needed"].flag(drill.is_needed);
  json["promise"].text_or_null(drill.promise);
  json["runs"].count(drill.runs);
  json["repro"].text(drill.repro);
  if (json.has("known", drill.is_known_failure)) json["known"].flag(drill.is_known_failure);
}

// Of a replay or a sweep.
template <class Result>
void map_coverage(const JsonMapping& json, Result& result) {
  std::vector<Probe> probes = all_probes(result.probes, result.observations);
  json["probes"].list(probes, map_probe);
  map_entries(json, "observations", result.observations, map_observation);
  map_entries(json, "evidence", result.evidence, map_evidence);
  if (!json.reads()) return;
  // A probe's name lacks some fields of its observation, so it is read only if that is absent.
  std::set<std::string> observed;
  for (const auto& [one, count] : result.observations) observed.insert(probe_name(one));
  for (Probe& probe : probes) {
    if (observed.contains(probe.name)) continue;
    if (const std::optional<Observation> one = observation_named(probe.name))
      result.observations.try_emplace(*one, probe.count);
    else
      result.probes.push_back(std::move(probe));
  }
}

void map_answers(const JsonMapping& json, Answers& answers) {
  json["ok"].count(answers.ok);
  json["timeout"].count(answers.timeout);
  json["error"].count(answers.error);
  json["lost"].count(answers.lost);
}

void map_notices(const JsonMapping& parent, std::vector<FaultNotice>& notices) {
  if (!parent.has("no_effect", !notices.empty())) return;
  parent["no_effect"].list(notices, [](const JsonMapping& json, FaultNotice& notice) {
    json["fault"].text(notice.fault);
    json["cause"].text(notice.cause);
    json["reason"].text(notice.reason);
    json["correction"].text(notice.correction);
    json["seed"].count(notice.seed);
  });
}

JsonValue other_run_json(const OtherRun& run) {
  return JsonObject{{"other_builds", run.other_builds},
                    {"similar_runs", run.similar_runs},
                    {"found_nearby", run.outcome == OtherRun::Outcome::fails_nearby}};
}

void map_nodes(const JsonMapping& parent, std::vector<ShortStory::Node>& nodes) {
  if (!parent.has("nodes", !nodes.empty())) return;
  parent["nodes"].list(nodes, [](const JsonMapping& item, ShortStory::Node& node) {
    item["name"].text(node.name);
    item["state"].text(node.state);
    item["value"].text_or_null(node.value);
    item["last_line"].text_or_null(node.last_line);
    if (item.has("status", !node.status.empty())) item["status"].text(node.status);
  });
}

void map_short_story(const JsonMapping& json, ShortStory& story) {
  json["rows"].list(story.rows, [](const JsonMapping& item, ShortStory::Row& row) {
    item["at_us"].integer(row.at_us);
    item["who"].text(row.who);
    item["what"].text(row.what);
    item["event"].count(row.event);
    item["fault"].flag(row.is_fault);
    if (item.has("rank")) item["rank"].count(row.rank);
    if (item.has("fault_number", row.fault > 0)) item["fault_number"].count(row.fault);
  });
  if (json.has("faults", story.faults > 0)) json["faults"].count(story.faults);
  map_nodes(json, story.nodes);
  map_differences(json, story.differences);
  if (json.has("conditions", !story.conditions.empty())) json["conditions"].texts(story.conditions);
  if (json.has("advice", !story.advice.empty())) json["advice"].text(story.advice);
  map_finding(json, story.finding);
  json["sentence"].text(story.sentence);
  json["cause"].text_or_null(story.cause);
  json["replay"].text(story.replay);
  if (json.has("stack", !story.stack.empty())) json["stack"].texts(story.stack);
  if (json.has("cycle", !story.cycle.empty())) map_cycle(json["cycle"], story.cycle);
  if (json.has("waits", !story.waits.empty())) map_clues(json["waits"], story.waits);
  if (json.has("holds", !story.holds.empty())) map_clues(json["holds"], story.holds);
  if (json.has("anomaly", !story.anomaly.empty())) json["anomaly"].text(story.anomaly);
  if (json.has("named_rows", story.named_rows > 0)) json["named_rows"].count(story.named_rows);
  if (json.has("partly_shrunk", story.is_partly_shrunk))
    json["partly_shrunk"].flag(story.is_partly_shrunk);
  if (!json.has("shrunk_to", !story.shrunk_to.empty())) return;
  json["shrunk_to"].text(story.shrunk_to);
  json["scenario"].text(story.scenario);
  json["seed"].count(story.seed);
}

void map_replay(const JsonMapping& json, ReplayResult& run) {
  json["scenario"].text(run.scenario);
  json["about"].text(run.about);
  json["seed"].count(run.seed);
  json["mistake"].text(run.mistake);
  json["digest"].digest(run.digest);
  json["virtual_us"].integer(run.virtual_us);
  json["happenings"].count(run.happenings);
  json["faults"].count(run.faults);
  json["committed"].count(run.committed);
  if (json.has("subject", !run.subject.empty())) json["subject"].text(run.subject);
  json["cluster"].text(run.cluster);
  json["variations"].texts(run.variations);
  map_answers(json["answers"], run.answers);
  if (json.has("added_requests", run.added_requests > 0))
    json["added_requests"].count(run.added_requests);
  json["never_struck"].texts(run.never_struck);
  json["struck_late"].texts(run.struck_late);
  map_notices(json, run.notices);
  json["not_judged"].text_or_null(run.not_judged);
  if (json.has("reason", !run.reason.empty())) json["reason"].text(run.reason);
  map_nodes(json, run.nodes);
  map_differences(json, run.differences);
  map_coverage(json, run);
  json["violations"].list(run.violations, map_violation);
  if (json.has("build_ids", !run.build_ids.empty())) json["build_ids"].texts(run.build_ids);
  json.derived("trace", JsonList());
  json["repro"].text(run.repro);
  if (json.has("saved_repro", !run.saved_repro.empty())) json["saved_repro"].text(run.saved_repro);
  json["shrink"].text_or_null(run.shrink);
  json["history"].text_or_null(run.history);
  json.derived("shown_by", or_null(run.unshown.shown_by));
  if (json.has("explain", !run.explain.empty())) json["explain"].text(run.explain);
  if (json.has("page", !run.page.empty())) json["page"].text(run.page);
  if (json.has("short_story", run.short_story.has_value()))
    map_short_story(json["short_story"],
                    run.short_story ? *run.short_story : run.short_story.emplace());
  map_confirmation(json, run.real);
  if (run.other_run) json.derived("other_run", other_run_json(*run.other_run));
  if (run.why) json.derived("why", why_json(*run.why));
}

void map_story(const JsonMapping& parent, std::string_view key,
               std::optional<ReplayResult>& story) {
  if (parent.has(key, story.has_value()))
    map_replay(parent[key], story ? *story : story.emplace());
  else
    parent.derived(key, JsonValue());
}

void map_aimed(const JsonMapping& scenario, const char* key, AimedFaults::Count& faults) {
  if (!scenario.has(key, faults.drawn > 0)) return;
  const JsonMapping json = scenario[key];
  json["drawn"].count(faults.drawn);
  json["injected"].count(faults.injected, 0, faults.drawn);
}

void map_given_up(const JsonMapping& json, GivenUp& given_up) {
  json["runs"].count(given_up.runs);
  json["seed"].count(given_up.seed);
  if (!json.has("named", !given_up.named.empty())) return;
  json["named"].list(given_up.named, [](const JsonMapping& item, GivenUp::Run& run) {
    item["seed"].count(run.seed);
    item["reason"].text(run.reason);
    item["repro"].text(run.repro);
    if (item.has("waits", !run.waits.empty())) map_clues(item["waits"], run.waits);
    map_nodes(item, run.nodes);
  });
}

void map_swept(const JsonMapping& json, SweptScenario& scenario, const SweepResult& sweep) {
  json["file"].text(scenario.file);
  json["about"].text(scenario.about);
  json["runs"].count(scenario.runs);
  json["violations"].count(scenario.violations);
  json["digest"].digest(scenario.digest);
  json["seconds"].seconds(scenario.seconds);
  json["idle_faults"].texts(scenario.idle_faults);
  map_notices(json, scenario.notices);
  map_story(json, "first", scenario.first);
  json["path"].text(scenario.path);
  json["fingerprint"].digest(scenario.fingerprint);
  json["swarm"].flag(scenario.is_swarm);
  if (json.has("given_up", scenario.given_up.runs > 0))
    map_given_up(json["given_up"], scenario.given_up);
  if (json.has("unrepeated", scenario.unrepeated.runs > 0))
    map_given_up(json["unrepeated"], scenario.unrepeated);
  const auto map_run = [](const JsonMapping& item, std::string& text, WarnedRun& run) {
    item["text"].text(text);
    item["seed"].count(run.seed);
    item["repro"].text(run.repro);
  };
  map_entries(json, "warned", scenario.warned, map_run);
  map_entries(json, "waived", scenario.waived, map_run);
  map_test(json, scenario, sweep);
  if (json.has("cost", scenario.cost > 0)) json["cost"].count(scenario.cost);
  map_aimed(json, "aimed_at_sites", scenario.aimed_faults.at_sites);
  map_aimed(json, "aimed_at_events", scenario.aimed_faults.at_events);
  if (!json.has("events", scenario.events > 0)) return;
  json["events"].count(scenario.events);
  const JsonMapping longest = json["longest"];
  longest["seed"].count(scenario.longest.seed);
  longest["events"].count(scenario.longest.events);
}

void map_broken(const JsonMapping& json, BrokenSeeds& broken, const Failure& failure,
                const SweepResult& sweep) {
  json["scenario"].count(broken.scenario, 0, sweep.scenarios.size() - 1);
  json.derived("file", sweep.scenarios[broken.scenario].file);
  json["runs"].count(broken.runs);
  const JsonMapping seeds = json["seeds"];
  map_ascending(seeds, broken.seeds, 0, UINT64_MAX);
  seeds.require(!broken.seeds.empty(), "the list is empty");
  if (json.has("usual_seed", failure.extreme_runs > 0 && broken.usual_seed))
    json["usual_seed"].count(json.reads() ? broken.usual_seed.emplace() : *broken.usual_seed);
  else if (json.reads() && failure.extreme_runs == 0)
    broken.usual_seed = broken.seeds.front();
}

void map_message(const JsonMapping& json, SeenMessage& message, const SweepResult& sweep) {
  json["text"].text(message.text);
  json["scenario"].count(message.scenario, 0, sweep.scenarios.size() - 1);
  json["seed"].count(message.seed);
}

void map_failure(const JsonMapping& json, Failure& failure, const SweepResult& sweep) {
  json.derived("id", failure_id(failure.check, failure.place));
  json["check"].text(failure.check);
  json["place"].text(failure.place);
  map_signature(json, failure.check, failure.signature);
  if (json.has("message", !failure.message.empty())) json["message"].text(failure.message);
  if (json.has("test", !failure.test.empty())) json["test"].text(failure.test);
  json.derived("runs", runs_of(failure));
  if (json.has("extreme_runs", failure.extreme_runs > 0))
    json["extreme_runs"].count(failure.extreme_runs);
  if (is_accepted(failure)) json.derived("known", true);
  const JsonMapping broken = json["broken"];
  broken.list(failure.broken, map_broken, failure, sweep);
  broken.require(!failure.broken.empty(), "the list is empty");
  map_story(json, "first", failure.first);
  // Before grouping 4, results had the source only as a part of these texts.
  if (json.reads() && sweep.grouping < 4 && first_violation(failure.first) != nullptr) {
    Violation& first = failure.first->violations.front();
    if (!first.finding.source)
      first.finding.source =
          source_line_in(failure.check == kAssertionCheck ? first.sentence : failure.place);
  }
  const JsonMapping quickest = json["quickest"];
  quickest["scenario"].count(failure.quickest.scenario, 0, sweep.scenarios.size() - 1);
  quickest["seed"].count(failure.quickest.seed);
  quickest["events"].count(failure.quickest.events);
  json["shrunk"].text_or_null(failure.shrunk);
  if (json.has("shrunk_digest", !failure.shrunk.empty()))
    json["shrunk_digest"].digest(failure.shrunk_digest);
  if (json.has("unshrunk", !failure.unshrunk.empty())) json["unshrunk"].text(failure.unshrunk);
  json.derived("rare", false);
  if (json.has("symptoms", !failure.messages.empty()))
    json["symptoms"].list(failure.messages, map_message, sweep);
  if (json.has("sources", !failure.sources.empty())) {
    std::vector<std::set<std::string>> sources(failure.sources.begin(), failure.sources.end());
    json["sources"].list(sources, map_line_set);
    if (json.reads()) failure.sources = {sources.begin(), sources.end()};
  }
  add_proposal(json, failure.proposed_match);
}

// The JSON has two flags and a count instead of the outcome.
KeptOutcome outcome_read(const KeptFailure& kept, bool has_run, bool is_given_up) {
  if (kept.story) return kept.nearby_runs > 0 ? KeptOutcome::fails_nearby : KeptOutcome::fails;
  if (kept.state == KeptState::is_new) return KeptOutcome::just_saved;
  if (has_run) return KeptOutcome::passes;
  return is_given_up ? KeptOutcome::no_verdict : KeptOutcome::not_run;
}

void map_kept(const JsonMapping& json, KeptFailure& kept) {
  json["file"].text(kept.file);
  std::string state(name_of(kept.state).json);
  json["state"].text(state);
  for (const KeptStateName& name : kKeptStateNames)
    if (json.reads() && name.json == state) kept.state = name.state;
  json["check"].text(kept.check);
  json["place"].text(kept.place);
  map_signature(json, kept.check, kept.signature);
  if (json.has("migrated_from", !kept.migrated_from.empty()))
    json["migrated_from"].text(kept.migrated_from);
  if (json.has("other_place", !kept.other_place.empty()))
    json["other_place"].text(kept.other_place);
  if (json.has("message", !kept.message.empty())) json["message"].text(kept.message);
  json["commit"].text_or_null(kept.commit);
  json["was_mended"].flag(kept.was_mended);
  bool has_run = kept.has_run(), is_given_up = kept.outcome == KeptOutcome::no_verdict;
  json["played"].flag(has_run);
  map_story(json, "story", kept.story);
  if (const Violation* const shown = first_violation(kept.story))
    map_signature(json, shown->check, kept.other_signature, "other_signature");
  if (json.has("saved_as", !kept.saved_as.empty())) json["saved_as"].text(kept.saved_as);
  if (json.has("version")) json["version"].text_or_null(kept.version);
  if (json.has("nearby_runs")) json["nearby_runs"].count(kept.nearby_runs);
  if (json.has("fresh_runs", kept.fresh_runs > 0)) json["fresh_runs"].count(kept.fresh_runs);
  if (json.has("earlier_runs", kept.earlier_runs > 0))
    json["earlier_runs"].count(kept.earlier_runs);
  if (json.has("search_command", !kept.search_command.empty()))
    json["search_command"].text(kept.search_command);
  json.derived("rare", false);
  if (json.has("shrunk")) json["shrunk"].text_or_null(kept.shrunk);
  if (json.has("unshrunk", !kept.unshrunk.empty())) json["unshrunk"].text(kept.unshrunk);
  if (json.has("missing_parts", kept.missing_parts > 0))
    json["missing_parts"].count(kept.missing_parts);
  if (json.has("given_up", is_given_up)) json["given_up"].flag(is_given_up);
  if (json.reads()) kept.outcome = outcome_read(kept, has_run, is_given_up);
  if (json.has("reason", !kept.reason.empty())) json["reason"].text(kept.reason);
  if (json.has("known", kept.is_known)) json["known"].flag(kept.is_known);
  if (json.has("shows_another", kept.shows_another)) json["shows_another"].flag(kept.shows_another);
  if (json.has("known_reason", !kept.known_reason.empty()))
    json["known_reason"].text(kept.known_reason);
  if (json.has("cut_short", kept.is_cut_short)) json["cut_short"].flag(kept.is_cut_short);
  map_rates(json, kept.rates);
  if (kept.is_known && kept.jump) json.derived("jumped", true);
  if (json.has("match", !kept.match.empty())) json["match"].text(kept.match);
  if (json.has("role", !kept.role.empty())) json["role"].text(kept.role);
  if (kept.signature && !kept.signature->functions.empty())
    json.derived("functions", kept.signature->functions);
  if (json.has("covered_by", !kept.covered_by.empty())) json["covered_by"].text(kept.covered_by);
  if (json.has("known_symptoms", !kept.listed_messages.empty()))
    json["known_symptoms"].texts(kept.listed_messages);
  if (json.reads()) return;
  const Violation* const own = first_violation(kept.story);
  if (own != nullptr && !own->finding.message.empty())
    json.derived("symptoms", sim::reading::JsonList{own->finding.message});
  if (!kept.new_messages.empty()) json["new_symptoms"].texts(kept.new_messages);
  add_proposal(json, kept.proposed_match);
}

void map_joint(const JsonMapping& json, JointFailures& joint, const SweepResult& sweep) {
  json["scenario"].count(joint.scenario, 0, sweep.scenarios.size() - 1);
  json["check"].text(joint.check);
  json["places"].texts(joint.places);
  json["runs"].count(joint.runs);
}

void map_failures(const JsonMapping& json, SweepResult& sweep) {
  if (json.has("grouping", sweep.grouping > 0)) json["grouping"].count(sweep.grouping, 1);
  json["failures"].list(sweep.failures, map_failure, sweep);
  if (json.has("joint_failures", !sweep.joint_failures.empty()))
    json["joint_failures"].list(sweep.joint_failures, map_joint, sweep);
  json["kept"].list(sweep.kept, map_kept);
  if (json.has("known_files", sweep.known_files.has_value()))
    json["known_files"].texts(sweep.known_files ? *sweep.known_files : sweep.known_files.emplace());
  RunsWithFaults& runs = sweep.runs_with_faults;
  if (!json.has("runs_with_faults", runs.finished + runs.ended_by_failure > 0)) return;
  const JsonMapping with_faults = json["runs_with_faults"];
  with_faults["finished"].count(runs.finished);
  with_faults["ended_by_failure"].count(runs.ended_by_failure);
}

void map_resume(const JsonMapping& json, Resume& resume, const SweepResult& sweep) {
  json["build"].digest(resume.build);
  json["samples"].list(resume.samples, [&sweep](const JsonMapping& item, Resume::Sample& sample) {
    item["scenario"].count(sample.scenario, 0, sweep.scenarios.size() - 1);
    item["seed"].count(sample.seed);
    item["digest"].digest(sample.digest);
  });
}

void map_shards(const JsonMapping& json, Shards& shards) {
  json["count"].count(shards.count, 1, Shards::kMost);
  map_ascending(json["included"], shards.included, 1, shards.count);
  map_ascending(json["missing"], shards.missing, 1, shards.count);
}

void map_fault_pair(const JsonMapping& json, FaultPair& pair) {
  json["one"].text(pair.one);
  json["other"].text(pair.other);
  json["runs"].count(pair.runs);
}

void map_injected(const JsonMapping& json, FaultCounts& counts) {
  for (std::size_t i = 0; i < counts.by_family.size(); ++i)
    json[kFaultFamilies[i].key].count(counts.by_family[i]);
}

void map_requests(const JsonMapping& json, RequestCount& count) {
  json["verb"].text(count.verb);
  json["asked"].count(count.asked);
  json["answered"].count(count.answered);
}

JsonList waivers_json(const std::vector<Waiver>& waivers) {
  JsonList all;
  for (const Waiver& waiver : waivers) {
    JsonList reasons;
    for (const Waiver::Reason& one : waiver.reasons)
      reasons.emplace_back(
          JsonObject{{"reason", one.text}, {"runs", one.runs}, {"repro", one.command}});
    all.emplace_back(
        JsonObject{{"what", waiver.subject}, {"runs", waiver.runs}, {"reasons", reasons}});
  }
  return all;
}

void map_summary(const JsonMapping& json, SweepResult& sweep) {
  if (!json.reads()) {
    const Summary summary = summarize(sweep);
    JsonList reasons, warnings;
    for (const Objection& one : summary.objections)
      reasons.emplace_back(JsonObject{{"verdict", to_text(one.verdict)}, {"text", one.text}});
    for (const Warning& one : summary.warnings)
      warnings.emplace_back(JsonObject{{"name", to_text(one.name)}, {"text", one.text}});
    json.derived("verdict", to_text(summary.verdict));
    json.derived("reasons", reasons);
    json.derived("warnings", warnings);
    if (!summary.waivers.empty()) json.derived("not_checked", waivers_json(summary.waivers));
  }
  if (json.has("allow", !sweep.allowed_warnings.empty()))
    json["allow"].texts(sweep.allowed_warnings);
  if (json.has("deny", !sweep.denied_warnings.empty())) json["deny"].texts(sweep.denied_warnings);
}

void map_sweep(const JsonMapping& json, SweepResult& sweep) {
  json["first_seed"].count(sweep.first_seed);
  json["last_seed"].count(sweep.last_seed);
  json["mistake"].text(sweep.mistake);
  json["jobs"].count(sweep.jobs, 1);
  json["interrupted"].flag(sweep.interrupted);
  json["stopped_early"].flag(sweep.stopped_early);
  json["runs"].count(sweep.runs);
  json["violations"].count(sweep.violations);
  json["not_judged"].count(sweep.not_judged);
  json["digest"].digest(sweep.digest);
  json["seconds"].seconds(sweep.seconds);
  if (json.has("limit_seconds", sweep.limit_seconds > 0))
    json["limit_seconds"].seconds(sweep.limit_seconds);
  if (json.has("command", !sweep.command.empty())) json["command"].text(sweep.command);
  const JsonMapping scenarios = json["scenarios"];
  scenarios.list(sweep.scenarios, map_swept, sweep);
  scenarios.require(!sweep.scenarios.empty(), "the list is empty");
  map_coverage(json, sweep);
  json["shown_by"].text_or_null(sweep.unshown.shown_by);
  map_summary(json, sweep);
  json["program"].text(sweep.program);
  if (json.has("subject", !sweep.subject.empty())) json["subject"].text(sweep.subject);
  if (json.has("system", !sweep.system.fingerprint.empty())) {
    const JsonMapping system = json["system"];
    system["fingerprint"].text(sweep.system.fingerprint);
    system["without"].text_or_null(sweep.system.without);
  }
  if (json.has("arguments", !sweep.system.arguments.empty()))
    json["arguments"].text(sweep.system.arguments);
  map_source_line(json, sweep.source);
  if (json.has("version", !sweep.version.empty())) json["version"].text(sweep.version);
  json["commit"].text_or_null(sweep.commit);
  if (json.has("scenario_noun", sweep.scenario_noun != SweepResult().scenario_noun))
    json["scenario_noun"].text(sweep.scenario_noun);
  json["plan"].text(sweep.plan);
  json.derived("strategy", "uniform");
  map_shards(json["shards"], sweep.shards);
  if (json.has("resume", sweep.resume.has_value()))
    map_resume(json["resume"], sweep.resume ? *sweep.resume : sweep.resume.emplace(), sweep);
  json["needed_probes"].texts(sweep.needed_probes);
  if (json.has("drills", !sweep.drills.empty())) json["drills"].list(sweep.drills, map_drill);
  if (json.has("needs_drills", sweep.needs_drills)) json["needs_drills"].flag(sweep.needs_drills);
  if (json.has("injected", sweep.injected.has_value()))
    map_injected(json["injected"], sweep.injected ? *sweep.injected : sweep.injected.emplace());
  json["fault_pairs"].list(sweep.fault_pairs, map_fault_pair);
  json.derived("failure_rate_below", failure_rate_bound(sweep));
  map_failures(json, sweep);
  if (json.has("requests", !sweep.requests.empty()))
    json["requests"].list(sweep.requests, map_requests);
  if (json.has("not_looked_at",
               !sweep.not_looked_at.empty() && sweep.violations == known_runs(sweep)))
    json["not_looked_at"].texts(sweep.not_looked_at);
  if (const std::string why = never_answered(sweep); !why.empty())
    json.derived("never_answered", why);
  if (const std::string why = unjudged_text(sweep); !why.empty()) json.derived("unjudged", why);
}

}  // namespace

void map_signature(const JsonMapping& parent, const std::string& check,
                   std::optional<sim::endings::Signature>& given, std::string_view name) {
  if (!parent.has(name, given.has_value())) return;
  if (parent.reads()) given = {.check = check};
  sim::endings::Signature& signature = *given;
  const JsonMapping json = parent[name];
  const auto text = [&json](std::string_view key, std::string& value) {
    if (json.has(key, !value.empty())) json[key].text(value);
  };
  const auto texts = [&json](std::string_view key, std::vector<std::string>& values) {
    if (json.has(key, !values.empty())) json[key].texts(values);
  };
  text("program", signature.program);
  text("role", signature.role);
  text("subtest", signature.subtest);
  text("kind", signature.kind);
  text("message", signature.message);
  text("origin", signature.origin);
  text("ending", signature.ending);
  text("cause_of_loss", signature.cause_of_loss);
  text("file", signature.file);
  if (json.has("line", signature.line != 0)) json["line"].count(signature.line, 1);
  texts("functions", signature.functions);
  texts("waiting", signature.waiting);
  if (json.has("waits_for_lock", signature.waits_for_lock))
    json["waits_for_lock"].flag(signature.waits_for_lock);
  text("wording", signature.wording);
}

void map_rates(const JsonMapping& parent, Rates& rates) {
  map_entries(parent, "rates", rates, [](const JsonMapping& json, std::string& name, Rate& rate) {
    json["scenario"].text(name);
    json["runs"].count(rate.runs, 0, INT64_MAX);
    json["failed"].count(rate.failed, 0, rate.runs);
    if (json.has("fingerprint", rate.fingerprint != 0))
      json["fingerprint"].digest(rate.fingerprint);
  });
}

void map_cycle(const JsonMapping& json, Cycle& cycle) {
  json.list(cycle, [](const JsonMapping& item, CycleStep& step) {
    item["operation"].count(step.operation);
    item["name"].text(step.name);
    item["origin"].text(step.origin);
    item["words"].text(step.words);
    item["edge"].text(step.edge);
    item["reason"].text(step.reason);
  });
}

void map_clues(const JsonMapping& json, std::vector<Clue>& clues) {
  json.list(clues, [](const JsonMapping& item, Clue& clue) {
    item["words"].text(clue.words);
    item["event"].count(clue.event);
    if (item.has("at_us", clue.at_us.has_value()))
      item["at_us"].integer(item.reads() ? clue.at_us.emplace() : *clue.at_us);
    item["stack"].texts(clue.stack);
    if (item.has("waits_for_lock", clue.waits_for_lock))
      item["waits_for_lock"].flag(clue.waits_for_lock);
  });
}

JsonValue answers_json(const Answers& answers) { return mapped_json(answers, map_answers); }

JsonValue why_json(const Why& why) {
  JsonList chances, faults, groups;
  for (const Chance& chance : why.chances)
    chances.emplace_back(JsonObject{{"at_us", chance.at_us},
                                    {"failed", chance.failed},
                                    {"event", chance.event},
                                    {"words", chance.words},
                                    {"rises", chance.is_rise},
                                    {"sudden", chance.is_sudden}});
  for (const FaultNeed& fault : why.faults)
    faults.emplace_back(JsonObject{{"at_us", fault.at_us},
                                   {"event", fault.event},
                                   {"words", fault.words},
                                   {"kind", fault.kind},
                                   {"runs", fault.failed.runs},
                                   {"failed_with", fault.failed.with},
                                   {"failed_without", fault.failed.without},
                                   {"needed", fault.is_needed},
                                   {"unclear", fault.is_unclear},
                                   {"group", fault.group > 0 ? fault.group : JsonValue()}});
  for (const FaultGroup& group : why.groups)
    groups.emplace_back(JsonObject{{"kinds", group.kinds},
                                   {"words", group_sentences(group)},
                                   {"struck", group.struck},
                                   {"later", group.later},
                                   {"runs", group.failed.runs},
                                   {"failed_with", group.failed.with},
                                   {"failed_without", group.failed.without}});
  return JsonObject{{"runs", why.runs},
                    {"chances", chances},
                    {"faults", faults},
                    {"groups", groups},
                    {"fails_without_faults", why.fails_without_faults},
                    {"cut_short", why.is_cut_short},
                    {"without_verdict", why.without_verdict}};
}

void write_json(std::ostream& out, const ReplayResult& run) {
  put_json(out, mapped_json(run, map_replay));
}

std::string json_trace_line(const std::string& line, bool is_first) {
  return (is_first ? "{\n  \"trace\": [\n    " : ",\n    ") + json_in(JsonLayout::expanded, line);
}

std::string json_after_trace(const ReplayResult& run) {
  JsonValue rest = mapped_json(run, map_replay);
  std::erase_if(std::get<JsonObject>(rest.held),
                [](const auto& member) { return member.key == "trace"; });
  return "\n  ]," + json_in(JsonLayout::expanded, rest).substr(1) + '\n';
}

void write_json(std::ostream& out, const SweepResult& sweep) {
  put_json(out, mapped_json(sweep, map_sweep));
}

SweepResult read_sweep(const JsonMapping& json) {
  SweepResult sweep;
  map_sweep(json, sweep);
  // Up to 0.4.0 results did not state their grouping, and up to 0.3.0 they named no system.
  if (sweep.grouping == 0) sweep.grouping = sweep.system.fingerprint.empty() ? 1 : 2;
  return sweep;
}

void write_json(std::ostream& out, const ScenariosResult& listed) {
  JsonList list;
  for (const ListedScenario& scenario : listed.scenarios)
    list.emplace_back(JsonObject{{"name", scenario.name},
                                 {"profile", scenario.profile},
                                 {"about", scenario.about},
                                 {"file", scenario.file},
                                 {"default", scenario.is_default}});
  put_json(out, list);
}

}  // namespace quorate::reports
