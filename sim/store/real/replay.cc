#include "sim/store/real/replay.h"

#include <algorithm>

#include "reports/model/sweep_result.h"
#include "reports/model/warning.h"
#include "sim/harness/world/node_names.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/store/real/errors.h"
#include "sim/store/real/for_real.h"
#include "sim/store/store_kind.h"

namespace quorate::cli {

namespace {

constexpr std::uint64_t kMostPlays = 3;

// Fills in what keeps it from being played. False: it can be played.
bool is_not_for_real(const sim::Scenario& scenario, const sim::Course& course,
                     reports::RealReplayResult& result) {
  for (const sim::PlannedFault& fault : course.faults) {
    const auto& names = scenario.cluster.names;
    const std::string why_not = sim::with_names(sim::why_not_for_real(fault, course), names);
    result.faults.push_back({sim::with_names(sim::told_of(fault, profile_of(scenario)), names),
                             why_not.empty() ? sim::made_by(fault) : std::string(), why_not});
  }
  result.why_not = sim::why_not_for_real(scenario, result.seed, course);
  return !result.why_not.empty() ||
         std::any_of(result.faults.begin(), result.faults.end(),
                     [](const auto& fault) { return !fault.why_not.empty(); });
}

void count(const sim::Course& course, reports::RealReplayResult& result) {
  for (const sim::Decided& decided : course.decided) {
    result.records += decided.kind == sim::DecidedKind::record ? 1 : 0;
    result.answers += decided.kind == sim::DecidedKind::answer ? 1 : 0;
    result.acks += decided.kind == sim::DecidedKind::ack ? 1 : 0;
  }
}

// Plays the real world once, and compares. Where nodes elect their leader, another course is no
// difference: the guarantees have been checked instead.
void play(const sim::Course& course, const PlayOptions& options,
          reports::RealReplayResult& result) {
  const bool elects = course.node.elects();
  PlayedCourse played;
  try {
    played = play_course(course, options);
    result.parting = sim::first_difference(course.decided, played.decided);
    if (!result.parting && !played.waited_for.empty() && !elects)
      result.parting = {"process", "how far the run got", played.waited_for,
                        "not within " + ms_text(options.patience)};
    result.outcome = !played.broken.empty() ? "broken"
                     : !result.parting      ? "agrees"
                     : elects               ? "holds"
                                            : "differs";
  } catch (const ClusterError& error) {
    result.parting = {"process", "the state of the processes", "they stopped only for the faults",
                      error.what()};
    result.outcome = "differs";
  }
  ++result.plays;
  result.late_us = played.late.us();
  result.waited_for = played.waited_for;
  result.broken = played.broken;
}

void compare_with_real(const sim::Scenario& scenario, const sim::Course& course,
                       const PlayOptions& options, reports::RealReplayResult& result) {
  result.cluster = course.cluster;
  result.notes = warning_lines(course.observations);
  if (is_not_for_real(scenario, course, result)) {
    result.outcome = "not_for_real";
    return;
  }
  count(course, result);
  if (course.node.elects())
    result.owed = {"all nodes that run hold the same log, byte for byte (L1)",
                   "each write that was answered OK is in it (S1)",
                   "what the clients were told is linearizable (S15)"};
  if (course.node.elects() && !course.must_recover) {
    result.owed.erase(result.owed.begin());
    result.owed.front() = "each write that was answered OK is in the most up-to-date log (S1)";
  }
  for (;;) {
    play(course, options, result);
    // What is owed doesn't rest on speed.
    if (!result.broken.empty() || !result.parting || result.plays == kMostPlays ||
        result.late_us < kTooLate.us())
      return;
    result.notes.push_back(
        "Attempt " + std::to_string(result.plays) + " does not count: this machine was " +
        std::to_string(result.late_us / 1000) + " ms late (" + result.parting->about + ": " +
        result.parting->simulated + "; for real: " + result.parting->real + ").");
  }
}

}  // namespace

reports::RealReplayResult replay_for_real(const sim::Scenario& scenario, std::uint64_t seed,
                                          const PlayOptions& options) {
  reports::RealReplayResult result;
  result.scenario = scenario.file;
  result.about = scenario.about;
  result.seed = seed;
  result.simulated =
      sim::command_for(sim::StoreKind(), "replay", scenario.file, seed).with({"--trace"}).line();
  const sim::Course course = sim::course_of(scenario, seed);
  // With an unmet expectation, the user wants to know whether real processes do the same.
  if (!course.violated || reports::is_expectation(course.violated->check))
    compare_with_real(scenario, course, options, result);
  if (result.outcome == "differs") {
    std::string race = sim::race_after_pause(course, *result.parting);
    if (race.empty()) race = sim::race_with_faults(scenario, seed, *result.parting);
    if (!race.empty()) {
      result.why_not.push_back(std::move(race));
      result.outcome = "not_for_real";
    }
  }
  if (!course.violated || result.outcome == "differs" || result.outcome == "broken") return result;
  const std::string advice = sim::StoreKind().advice_on(scenario, seed, *course.violated);
  result.outcome = "broken";
  result.is_only_unexpected = result.plays > 0;
  result.broken = course.violated->sentence + (advice.empty() ? "" : "; " + advice) + " (check " +
                  course.violated->check + ", in the simulator" +
                  (result.plays > 0 ? ")" : "; nothing was run with real processes)");
  return result;
}

}  // namespace quorate::cli
