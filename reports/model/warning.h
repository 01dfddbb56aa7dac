// Warnings: what weakens a sweep's "passed" without being a violation. A user accepts one by its
// name with --allow, or makes it fatal with --deny. A few leave the sweep undecided unless they are
// allowed.
//
// To add a warning: name it in this file, call warn() where a run meets it, and give it a row in
// warnings (sim/docs/reference/warnings.md). If the user needs to replay that run, add the name to
// is_about_one_run(). A warning that depends on all runs together is raised in
// reports/model/sweep_warnings.cc. Every format gets it from the summary (reports/model/summary.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/model/observation.h"

namespace quorate::reports {

enum class WarningName : std::uint8_t {
  other,  // from the stored result of another release
  no_effect,
  missed_drill,
  known_drill,
  known_covers_more,
  known_gone,
  known_again,
  unset_placeholder,
  unobserved_role,
  tolerated_abort,
  unfinished_agree,
  stuck_node,
  idle_node,
  leftover_data,
  failing_action,
  ignored_failure,
  endless_elections,
  refused_bind,
  wrong_address,
  unreadable_answer,
  wrong_failover,
  unmet_assertion,
  unmatched_pattern,
  unchecked_run,
  depends_on_speed,
  few_seeds,
  unchecked_leaks,
  unmerged_shard,
};

// In the order of WarningName.
inline constexpr std::string_view kWarningNames[] = {"other",
                                                     "no_effect",
                                                     "missed_drill",
                                                     "known_drill",
                                                     "known_covers_more",
                                                     "known_gone",
                                                     "known_again",
                                                     "unset_placeholder",
                                                     "unobserved_role",
                                                     "tolerated_abort",
                                                     "unfinished_agree",
                                                     "stuck_node",
                                                     "idle_node",
                                                     "leftover_data",
                                                     "failing_action",
                                                     "ignored_failure",
                                                     "endless_elections",
                                                     "refused_bind",
                                                     "wrong_address",
                                                     "unreadable_answer",
                                                     "wrong_failover",
                                                     "unmet_assertion",
                                                     "unmatched_pattern",
                                                     "unchecked_run",
                                                     "depends_on_speed",
                                                     "few_seeds",
                                                     "unchecked_leaks",
                                                     "unmerged_shard"};

constexpr std::string_view to_text(WarningName name) {
  return kWarningNames[static_cast<std::size_t>(name)];
}

static_assert(to_text(WarningName::unmerged_shard) == "unmerged_shard" &&
                  std::end(kWarningNames)[-1] == "unmerged_shard",
              "each WarningName needs its word, and unmerged_shard stays the last");

constexpr std::optional<WarningName> warning_named(std::string_view word) {
  for (std::size_t i = 0; i < std::size(kWarningNames); ++i)
    if (kWarningNames[i] == word) return static_cast<WarningName>(i);
  return {};
}

// Returns whether the warning is a sign of a bug in a particular run, which a sweep then names.
constexpr bool is_about_one_run(WarningName name) {
  return name == WarningName::failing_action || name == WarningName::endless_elections ||
         name == WarningName::stuck_node || name == WarningName::unfinished_agree ||
         name == WarningName::ignored_failure;
}

// Returns the key under which a sweep records its first run with this observation, in
// SweptScenario::warned. Returns an empty string if no warning names such a run.
inline std::string warned_key(const Observation& one) {
  if (one.is_unprovoked_abort) return "`restarts` has excused an abort: " + one.abort_message;
  return is_about_one_run(one.warning) ? one.text : "";
}

// Returns a line "warning[NAME]: text" for each warning that the report of a single run shows.
inline std::vector<std::string> warning_lines(const Observations& all) {
  std::vector<std::string> lines;
  const auto add = [&lines](WarningName name, const std::string& text) {
    lines.push_back("warning[" + std::string(to_text(name)) + "]: " + text);
  };
  for (const auto& [one, count] : all) {
    if (is_about_one_run(one.warning)) add(one.warning, one.text);
    if (one.kind == Observation::Kind::ambiguous_answer)
      add(WarningName::unreadable_answer, one.text + ". " + one.reason);
  }
  return lines;
}

// Raises a warning. A sweep reports each text once, so it should not vary from run to run.
inline void warn(Observations& to, WarningName name, std::string text) {
  to[{.kind = Observation::Kind::caveat, .text = std::move(text), .warning = name}] = 1;
}

}  // namespace quorate::reports
