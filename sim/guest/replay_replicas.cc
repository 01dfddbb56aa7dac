#include "sim/guest/replay_replicas.h"

#include <algorithm>
#include <sstream>
#include <utility>

#include "reports/words.h"
#include "sim/check/always_linearizable.h"
#include "sim/check/always_repeats.h"
#include "sim/guest/guest_nodes.h"
#include "sim/guest/guest_run.h"
#include "sim/process/workers.h"
#include "sim/search/run.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLastLines = 24;

// The lines that a run has printed before its process died.
std::vector<std::string> printed_trace(const std::string& output) {
  std::vector<std::string> lines;
  std::istringstream text(output);
  for (std::string line; std::getline(text, line);)
    if (line.starts_with(kTraceMark)) lines.push_back(line.substr(1));
  return lines;
}

// "   1234.567 ms  node-2: ..."
Time time_of(std::string_view line) {
  std::int64_t us = 0;
  for (const char c : line.substr(0, line.find(" ms")))
    if (c >= '0' && c <= '9') us = us * 10 + (c - '0');
  return Time(us);
}

// What a check finds at the end of a run may have happened long before.
std::vector<std::string> lines_up_to(const std::vector<std::string>& trace, Time at) {
  const auto end =
      std::upper_bound(trace.begin(), trace.end(), at,
                       [](Time time, const auto& line) { return time < time_of(line); });
  const auto count = std::min(end - trace.begin(), static_cast<std::ptrdiff_t>(kLastLines));
  return {end - count, end};
}

GuestResult play(const Testing& testing, const Scenario& scenario, std::uint64_t seed) {
  const auto with = [&](Story story) {
    return play_one([&] { return run_replicas(testing, scenario, seed, story).encoded(); });
  };
  const std::optional<Played> played = with(Story::kept);
  if (!played) return {};
  GuestResult result = result_of(*played);
  if (played->death)
    if (const std::optional<Played> again = with(Story::printed))
      result.trace = printed_trace(again->output);
  return result;
}

// Where do two runs of one seed part?
std::string parting(const GuestResult& one, const GuestResult& other) {
  const auto [first, second] =
      std::mismatch(one.trace.begin(), one.trace.end(), other.trace.begin(), other.trace.end());
  if (first == one.trace.end() && second == other.trace.end())
    return "two runs of this seed send or store different bytes, though their stories are the "
           "same: a "
           "pointer, perhaps, or the padding of a struct that was copied whole";
  const auto line = [](const auto at, const auto& of) {
    return at == of.end() ? std::string("nothing more") : "\"" + *at + "\"";
  };
  return "two runs of this seed differ: one goes on with " + line(first, one.trace) +
         ", the other with " + line(second, other.trace) +
         ". Some code reads what its Host has not given: an address, memory that nobody has set, "
         "or "
         "a global that an earlier run has changed";
}

}  // namespace

reports::ReplayResult replay_replicas(const Testing& testing, const Scenario& scenario,
                                      std::uint64_t seed, const ReplicaReplayOptions& options) {
  GuestResult run = play(testing, scenario, seed);
  const GuestResult again = play(testing, scenario, seed);
  std::vector<Violated> violated;
  if (run.violated) violated.push_back(*run.violated);
  if (run.digest != again.digest || run.trace != again.trace)
    violated.push_back({AlwaysRepeats::kAbout.name, AlwaysRepeats::kAbout.clause,
                        parting(run, again), Time(run.ended_at_us)});
  reports::ReplayResult result;
  result.scenario = scenario.file;
  result.about = scenario.about;
  result.seed = seed;
  result.digest = run.digest;
  result.virtual_us = run.ended_at_us;
  result.happenings = run.events;
  result.faults = run.coverage.faults;
  result.committed = run.commands;
  if (run.nodes > 0) result.cluster = reports::counted(run.nodes, "node");
  result.answers = {run.answers.ok, run.answers.timeout, run.answers.error, run.answers.lost};
  for (const auto& [situation, count] : run.coverage.reached)
    result.probes.push_back({situation, count});
  if (run.coverage.undecided > 0) result.not_judged = AlwaysLinearizable::kAbout.name;
  add_violations(result, violated, options.program);
  for (reports::Violation& one : result.violations)
    one.last_lines = lines_up_to(run.trace, Time(one.at_us));
  if (options.trace) result.trace = std::move(run.trace);
  return result;
}

}  // namespace quorate::sim
