#include "sim/search/result_file.h"

#include <algorithm>
#include <filesystem>
#include <functional>

#include "core/base/bad_input.h"
#include "sim/json/json_cursor.h"
#include "sim/json/json_text.h"
#include "sim/run/replay.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLargestResult = std::size_t{256} << 20;  // bytes

std::vector<std::uint64_t> read_ascending(const JsonCursor& json, std::uint64_t least,
                                          std::uint64_t most) {
  auto numbers = json.list([=](const JsonCursor& item) { return item.count(least, most); });
  if (std::adjacent_find(numbers.begin(), numbers.end(), std::greater_equal()) != numbers.end())
    json.complain("the numbers are not in ascending order");
  return numbers;
}

reports::Probe read_probe(const JsonCursor& json) {
  return {json["name"].text(), json["count"].count()};
}

reports::Violation read_violation(const JsonCursor& json) {
  reports::Violation violation;
  violation.check = json["check"].text();
  violation.clause = json["clause"].text();
  violation.sentence = json["sentence"].text();
  violation.at_us = json["at_us"].integer();
  violation.last_lines = json["last_lines"].texts();
  if (json.has("tier")) violation.tier = json["tier"].text();
  return violation;
}

std::optional<reports::ReplayResult> read_story(const JsonCursor& parent, std::string_view key) {
  if (!parent.has(key)) return {};
  const JsonCursor json = parent[key];
  reports::ReplayResult run;
  run.scenario = json["scenario"].text();
  run.about = json["about"].text();
  run.seed = json["seed"].count();
  run.mistake = json["mistake"].text();
  run.digest = json["digest"].digest();
  run.virtual_us = json["virtual_us"].integer();
  run.happenings = json["happenings"].count();
  run.faults = json["faults"].count();
  run.committed = json["committed"].count();
  run.cluster = json["cluster"].text();
  const JsonCursor answers = json["answers"];
  run.answers = {answers["ok"].count(), answers["timeout"].count(), answers["error"].count(),
                 answers["lost"].count()};
  run.never_struck = json["never_struck"].texts();
  run.variations = json["variations"].texts();
  run.struck_late = json["struck_late"].texts();
  run.not_judged = json["not_judged"].text();
  run.probes = json["probes"].list(read_probe);
  run.violations = json["violations"].list(read_violation);
  run.repro = json["repro"].text();
  run.shrink = json["shrink"].text();
  run.history = json["history"].text();
  return run;
}

reports::SweptScenario read_swept(const JsonCursor& json) {
  return {.file = json["file"].text(),
          .about = json["about"].text(),
          .runs = json["runs"].count(),
          .violations = json["violations"].count(),
          .digest = json["digest"].digest(),
          .seconds = json["seconds"].seconds(),
          .first = read_story(json, "first"),
          .idle_faults = json["idle_faults"].texts(),
          .path = json["path"].text(),
          .fingerprint = json["fingerprint"].digest(),
          .is_swarm = json["swarm"].flag()};
}

reports::Failure read_failure(const JsonCursor& json, std::size_t last_scenario) {
  reports::Failure failure{json["check"].text(), json["place"].text()};
  failure.broken = json["broken"].list([=](const JsonCursor& item) {
    reports::BrokenSeeds broken{item["scenario"].count(0, last_scenario), item["runs"].count(),
                                read_ascending(item["seeds"], 0, UINT64_MAX)};
    if (broken.seeds.empty()) item["seeds"].complain("the list is empty");
    return broken;
  });
  if (failure.broken.empty()) json["broken"].complain("the list is empty");
  failure.first = read_story(json, "first");
  const JsonCursor run = json["quickest"];
  failure.quickest = {run["events"].count(), run["scenario"].count(0, last_scenario),
                      run["seed"].count()};
  failure.shrunk = json["shrunk"].text();
  return failure;
}

reports::KeptFailure read_kept(const JsonCursor& json) {
  return {.file = json["file"].text(),
          .check = json["check"].text(),
          .place = json["place"].text(),
          .commit = json["commit"].text(),
          .is_new = json["state"].text() == to_text(reports::KeptState::is_new),
          .was_mended = json["was_mended"].flag(),
          .is_played = json["played"].flag(),
          .story = read_story(json, "story")};
}

reports::Shards read_shards(const JsonCursor& json) {
  const std::uint64_t count = json["count"].count(1, Shard::kMost);
  return {count, read_ascending(json["included"], 1, count),
          read_ascending(json["missing"], 1, count)};
}

// The file has only the number of a clause.
void add_clause_titles(const NodeKind& kind, reports::SweepResult& sweep) {
  const auto add = [&kind](std::optional<reports::ReplayResult>& story) {
    if (!story) return;
    for (reports::Violation& violation : story->violations)
      violation.clause_says = violation_of(kind, {{}, violation.clause, {}, {}}).clause_says;
  };
  for (reports::SweptScenario& scenario : sweep.scenarios) add(scenario.first);
  for (reports::Failure& failure : sweep.failures) add(failure.first);
  for (reports::KeptFailure& kept : sweep.kept) add(kept.story);
}

std::vector<std::string> result_files_at(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return {path};
  std::vector<std::string> files;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (name.starts_with("shard-") && name.ends_with(".json"))
      files.push_back(entry->path().string());
  }
  if (error) throw BadInput(path + ": can't read the folder: " + error.message());
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

std::string result_file_name(Shard shard) {
  const std::string count = std::to_string(shard.count);
  const std::string number = std::to_string(shard.number);
  return "shard-" + std::string(count.size() - number.size(), '0') + number + "-of-" + count +
         ".json";
}

reports::SweepResult parse_result(const NodeKind& kind, std::string_view text,
                                  const std::string& name) {
  const reading::JsonValue whole = reading::parse_json(text, name, kLargestResult);
  const JsonCursor json(whole, reading::Place(name));
  if (!json.has("shards"))
    json.complain("this is not the result of a shard; `sweep --results FOLDER` writes those");
  reports::SweepResult sweep;
  sweep.first_seed = json["first_seed"].count();
  sweep.last_seed = json["last_seed"].count();
  sweep.mistake = json["mistake"].text();
  sweep.jobs = static_cast<int>(json["jobs"].count(1, INT32_MAX));
  sweep.interrupted = json["interrupted"].flag();
  sweep.stopped_early = json["stopped_early"].flag();
  sweep.runs = json["runs"].count();
  sweep.violations = json["violations"].count();
  sweep.not_judged = json["not_judged"].count();
  sweep.digest = json["digest"].digest();
  sweep.seconds = json["seconds"].seconds();
  sweep.scenarios = json["scenarios"].list(read_swept);
  if (sweep.scenarios.empty()) json["scenarios"].complain("the list is empty");
  sweep.probes = json["probes"].list(read_probe);
  sweep.unshown.shown_by = json["shown_by"].text();
  sweep.program = json["program"].text();
  sweep.commit = json["commit"].text();
  sweep.plan = json["plan"].text();
  if (json.has("strategy")) sweep.strategy = json["strategy"].text();
  sweep.shards = read_shards(json["shards"]);
  sweep.needed_probes = json["needed_probes"].texts();
  sweep.fault_pairs = json["fault_pairs"].list([](const JsonCursor& item) {
    return reports::FaultPair{item["one"].text(), item["other"].text(), item["runs"].count()};
  });
  sweep.failures = json["failures"].list(
      [&](const JsonCursor& item) { return read_failure(item, sweep.scenarios.size() - 1); });
  sweep.kept = json["kept"].list(read_kept);
  if (json.has("not_looked_at")) sweep.not_looked_at = json["not_looked_at"].texts();
  if (json.has("requests"))
    sweep.requests = json["requests"].list([](const JsonCursor& item) {
      return reports::RequestCount{item["verb"].text(), item["asked"].count(),
                                   item["answered"].count()};
    });
  add_clause_titles(kind, sweep);
  return sweep;
}

std::vector<ShardResult> read_results(const NodeKind& kind, const std::vector<std::string>& paths) {
  std::vector<ShardResult> results;
  for (const std::string& path : paths) {
    for (const std::string& file : result_files_at(path)) {
      const std::string text = reading::bytes_of_json_file(file, kLargestResult);
      if (!text.empty()) results.push_back({file, parse_result(kind, text, file)});
    }
  }
  if (results.empty())
    throw BadInput(paths.front() + ": no shard has left a result (shard-N-of-M.json) here");
  return results;
}

}  // namespace quorate::sim
