// A run as a result for the reports.
#include <algorithm>
#include <filesystem>

#include "core/protocol/quorum.h"
#include "reports/words.h"
#include "sim/check/clauses.h"
#include "sim/client/client_recorder.h"
#include "sim/fault/variations.h"
#include "sim/scenario/scenario_names.h"
#include "sim/search/run.h"
#include "sim/search/trace.h"
#include "sim/spec/topology.h"

namespace quorate::sim {

namespace {

constexpr std::ptrdiff_t kLastLines = 24;

std::string command(const std::string& program, const char* verb, const std::string& file,
                    std::uint64_t seed, const std::string& mistake) {
  const std::string text = reports::shell_word(program) + ' ' + verb + ' ' +
                           reports::shell_word(file) + " --seed " + std::to_string(seed);
  return mistake.empty() ? text : text + " --mistake " + reports::shell_word(mistake);
}

// The same run once more, for who listens to its clients.
std::string history_of(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                       bool plays_on) {
  Runner runner;
  runner.play_on(plays_on);
  ClientRecorder recorder(runner.world());
  runner.set_listener(&recorder);
  runner.run(scenario, seed, rules);
  return recorder.lines();
}

// The same run once more, up to its first near miss.
std::vector<std::string> lines_before_near_miss(const Scenario& scenario, std::uint64_t seed,
                                                const Rules& rules) {
  Runner runner;
  Trace trace(scenario, runner.world());
  runner.set_listener(&trace);
  trace.keep_only_last(kLastLines);
  bool goes_on = runner.begin(scenario, seed, rules, &trace);
  while (goes_on && !runner.verdict().near_miss()) goes_on = runner.advance();
  const std::vector<std::string>& lines = trace.lines();
  return {lines.end() - std::min(kLastLines, std::ssize(lines)), lines.end()};
}

reports::Violation violation_of(const Violated& violated) {
  reports::Violation violation;
  violation.check = violated.check;
  violation.clause = violated.clause;
  violation.clause_says = clause_says(violated.clause);
  violation.sentence = violated.sentence;
  violation.at_us = violated.at.us();
  return violation;
}

}  // namespace

std::string cluster_text(const Scenario& scenario, std::uint32_t followers) {
  const ClusterSpec& cluster = scenario.cluster;
  const std::uint64_t nodes = std::uint64_t{followers} + 1;
  if (!topology_of(scenario.profile).has_fixed_leader())
    return reports::counted(nodes, "node") + ", election by " +
           std::string(to_text(cluster.election)) + "; " + reports::quorum_of(nodes, nodes / 2);
  const int acks = acks_needed(cluster.quorum, static_cast<int>(followers));
  return "1 leader, " + reports::counted(followers, "follower") + "; " +
         reports::quorum_of(nodes, static_cast<std::uint64_t>(acks));
}

std::string place_of_fault(const Scenario& scenario, std::size_t index, FaultKind kind) {
  const bool is_drawn = index >= scenario.faults.size();
  return (is_drawn ? "/random_faults" : "/faults/" + std::to_string(index)) + ": " +
         std::string(to_text(kind));
}

std::string repro_command(const Scenario& scenario, std::uint64_t seed,
                          const std::string& mistake) {
  return command("quorate", "replay", scenario.file, seed, mistake) + " --trace";
}

void add_violations(reports::ReplayResult& result, const std::vector<Violated>& violations,
                    const std::string& program) {
  const auto to = [&](const char* verb) {
    return command(program, verb, result.scenario, result.seed, result.mistake);
  };
  result.repro = to("replay") + " --trace";
  if (violations.empty()) return;
  for (const Violated& violated : violations) result.violations.push_back(violation_of(violated));
  // What is shrunk must not be what is written.
  const bool is_taken = std::filesystem::path(result.scenario).filename() == "smaller.json";
  result.shrink = to("shrink") + (is_taken ? " >smallest.json" : " >smaller.json");
}

reports::ReplayResult replay(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                             const std::string& mistake, ReplayExtras extras) {
  Runner runner;
  Trace trace(scenario, runner.world());
  runner.set_listener(&trace);
  runner.play_on(extras.plays_on);
  if (!extras.trace) trace.keep_only_last(kLastLines);
  trace.on_line(std::move(extras.on_line));
  const RunOutcome outcome = runner.run(scenario, seed, rules, &trace);
  std::vector<std::string>& lines = trace.lines();
  reports::ReplayResult result;
  result.scenario = scenario.file;
  result.about = scenario.about;
  result.seed = seed;
  result.mistake = mistake;
  result.digest = outcome.digest;
  result.virtual_us = outcome.ended_at.us();
  result.happenings = outcome.happenings;
  result.faults = outcome.faults;
  result.committed = outcome.committed.value();
  result.cluster = cluster_text(runner.scenario(), outcome.followers);
  result.variations = variation_names(scenario, runner.plan().variations);
  result.answers = {outcome.answers.ok, outcome.answers.timeout, outcome.answers.error,
                    outcome.answers.lost};
  for (std::size_t i = 0; i < kProbes; ++i) {
    const auto probe = static_cast<ProbeId>(i);
    if (runner.probes().count(probe) > 0)
      result.probes.push_back({std::string(probe_name(probe)), runner.probes().count(probe)});
  }
  const std::vector<PlannedFault>& faults = runner.plan().faults;
  for (std::size_t i = 0; i < faults.size() && !outcome.violated; ++i) {
    const std::string place = place_of_fault(scenario, i, faults[i].kind);
    if (!runner.faults().has_struck(i))
      result.never_struck.push_back(place);
    else if (!runner.has_struck_in_time(i))
      result.struck_late.push_back(place);
  }
  result.not_judged = outcome.not_judged;
  add_violations(result, runner.broken(), "quorate");
  const std::optional<Violated>& near_miss = runner.verdict().near_miss();
  if (outcome.violated && near_miss && outcome.violated->at == near_miss->at) {
    result.violations.front().last_lines = lines_before_near_miss(scenario, seed, rules);
  } else if (outcome.violated) {
    const auto last = static_cast<std::ptrdiff_t>(trace.before_first_broken());
    const std::ptrdiff_t first = std::max(last - kLastLines, std::ptrdiff_t{0});
    result.violations.front().last_lines.assign(lines.begin() + first, lines.begin() + last);
  }
  if (extras.history) result.history_lines = history_of(scenario, seed, rules, extras.plays_on);
  if (extras.trace) result.trace = std::move(lines);
  return result;
}

}  // namespace quorate::sim
