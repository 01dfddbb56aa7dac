#include "reports/text/failure_text.h"

#include "reports/text/failure_screen.h"
#include "reports/text/violation_text.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/shell_command.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::reports {

std::vector<std::string> given_up_runs(const SweepResult& sweep) {
  std::vector<std::string> texts;
  for (const SweptScenario& scenario : sweep.scenarios) {
    const GivenUp& runs = scenario.given_up;
    for (const GivenUp::Run& run : runs.named)
      texts.push_back(
          printable(scenario.file + ", seed " + std::to_string(run.seed) + ": " + run.reason) +
          "\n    " + shown_command(run.repro) +
          (run.waits.empty() ? "" : '\n' + waits_text(run.waits)) +
          (run.nodes.empty() ? "" : '\n' + node_lines(run.nodes, kScreenColumns).text()));
    if (!runs.named.empty() && runs.runs > runs.named.size())
      texts.push_back(printable(scenario.file) + ": and " + grouped(runs.runs - runs.named.size()) +
                      " more");
  }
  for (const KeptFailure& kept : sweep.kept)
    if (kept.outcome == KeptOutcome::no_verdict && !kept.reason.empty())
      texts.push_back(printable(kept.file + ": " + kept.reason));
  return texts;
}

std::string seeds_text(const BrokenSeeds& broken, std::size_t most) {
  const std::vector<std::uint64_t>& seeds = broken.seeds;
  std::string text;
  std::size_t next = 0;
  for (std::size_t words = 0; words < most && next < seeds.size(); ++words) {
    const std::size_t first = next++;
    while (next < seeds.size() && seeds[next] == seeds[next - 1] + 1) ++next;
    text += (first == 0 ? "" : " ") + std::to_string(seeds[first]);
    if (next - first > 1) text += ".." + std::to_string(seeds[next - 1]);
  }
  return next < broken.runs ? text + " and " + grouped(broken.runs - next) + " more" : text;
}

std::string nearby_text(const KeptFailure& kept) {
  if (kept.shows_another) return kept.is_known ? "" : "its run now fails in another way";
  if (kept.outcome == KeptOutcome::fails_nearby)
    return "no longer the same run; the failure was found again near it";
  if (kept.outcome == KeptOutcome::not_run) return printable(kept.reason);
  if (kept.outcome != KeptOutcome::passes) return {};
  if (kept.is_failing())
    return kept.nearby_runs == 0 ? "" : "no longer the same run; the sweep found the failure again";
  std::string text;
  if (kept.nearby_runs > 0)
    text = ", and so " + std::string(kept.nearby_runs == 1 ? "does " : "do ") +
           counted(kept.nearby_runs, "similar run");
  if (kept.earlier_runs > 0) text += " (" + grouped(kept.earlier_runs) + " in earlier sweeps)";
  if (!kept.failing_file.empty())
    text += ", but " + printable(sim::without_folder(kept.failing_file)) + " fails in the same way";
  else if (kept.missing_parts > 0)
    text += "; other shards have the rest";
  else if (kept.state == KeptState::changed)
    text += (kept.nearby_runs > 0 ? ", but that is too few to show a fix"
                                  : ", but no similar run was made");
  return text.empty() ? text : "passes" + text;
}

std::string migration_text(const KeptFailure& kept) {
  if (kept.migrated_from.empty() || !kept.signature) return {};
  const std::string now = place_text(*kept.signature);
  if (now == kept.migrated_from) return {};
  return printable("renamed from \"" + kept.migrated_from + "\" to \"" + now + '"');
}

std::string search_advice(const KeptFailure& kept) {
  if (kept.state != KeptState::changed || !kept.failing_file.empty() || kept.missing_parts > 0 ||
      kept.search_command.empty())
    return {};
  return "to finish the search: " + shown_command(kept.search_command);
}

std::string match_advice(const std::optional<ProposedMatch>& proposal) {
  if (!proposal) return {};
  return "If this is the known bug of " + printable(proposal->file) + ", add to that file:\n" +
         "  \"match\": " + sim::reading::json_line(printable(proposal->match)) + ",\n";
}

std::string known_text(const KeptFailure& kept, const SweepResult& sweep) {
  if (!kept.covered_by.empty())
    return "covered by " + printable(kept.covered_by) + ", so you can delete this file";
  if (!kept.is_known) return {};
  const std::string known =
      kept.known_reason.empty() ? "known" : "known (" + printable(kept.known_reason) + ')';
  if (const std::optional<Jump>& jump = kept.jump)
    return known + ", but its rate has jumped from " + grouped(jump->before.failed) + " of " +
           counted(jump->before.runs, "run") + " to " + grouped(jump->now.failed) + " of " +
           grouped(jump->now.runs) +
           (jump->scenario.empty() ? ", at least twice what its scenarios' rates predict"
                                   : " in ") +
           printable(jump->scenario) +
           ", so a new bug may fail in the same way. "
           R"(To accept that, remove "rates" from its file)";
  if (kept.shows_another) return known + ", but its run now fails in another way";
  if (const Failure* const failure = failure_of(kept, sweep)) {
    std::uint64_t uncompared = 0;
    const Rates now = rates_of(failure, sweep), before = named_as_in(now, kept.rates);
    for (const auto& [scenario, rate] : now)
      uncompared += before.contains(scenario) ? 0 : rate.failed;
    return known + "; " + counted(runs_of(*failure), "run") + " failed this way" +
           (uncompared == 0 ? ""
                            : ", " + grouped(uncompared) + " in scenarios without an earlier rate");
  }
  if (kept.state == KeptState::changed ||
      (kept.state == KeptState::not_run && !nearby_text(kept).empty()))
    return known + "; no seed of this sweep showed it; " + nearby_text(kept);
  if (!kept.is_fixed()) return known + "; no seed of this sweep showed it";
  return known + ", but it no longer occurs";
}

}  // namespace quorate::reports
