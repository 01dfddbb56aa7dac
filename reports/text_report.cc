#include "reports/text_report.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "reports/mistakes_text.h"
#include "reports/table.h"
#include "reports/untested_text.h"
#include "reports/utf8.h"
#include "reports/violation_text.h"
#include "reports/words.h"

namespace quorate::reports {
namespace {

// Of a check that gave up.
constexpr const char* kTooMuch = ": too many possible orders";

std::string figures_of(const ReplayResult& run) {
  Table table({Align::left, Align::left}, false);
  if (!run.cluster.empty()) table.row({{"cluster"}, {run.cluster}});
  for (std::size_t n = 0; n < run.variations.size(); ++n)
    table.row({{n == 0 ? "variations" : ""}, {run.variations[n]}});
  if (!run.mistake.empty()) table.row({{"mistake"}, {run.mistake + ", switched on"}});
  table.row({{"virtual time"}, {virtual_time(run.virtual_us)}});
  table.row({{"events"}, {grouped(run.happenings)}});
  table.row({{"faults"}, {grouped(run.faults)}});
  table.row({{"committed"}, {counted(run.committed, "record")}});
  table.row({{"answers"},
             {grouped(run.answers.ok) + " ok, " + grouped(run.answers.timeout) + " timeout, " +
              grouped(run.answers.error) + " error, " + grouped(run.answers.lost) + " lost"}});
  if (!run.not_judged.empty()) table.row({{"not judged"}, {run.not_judged + kTooMuch}});
  table.row({{"digest"}, {hex16(run.digest)}});
  if (!run.history.empty()) table.row({{"history"}, {run.history}});
  return table.text(2);
}

std::string reached_by(const ReplayResult& run) {
  if (run.probes.empty()) return {};
  Table table({Align::left, Align::right}, false);
  for (const Probe& probe : run.probes) table.row({{probe.name}, {grouped(probe.count)}});
  return "\nProbes reached, and how often:\n" + table.text(2);
}

// With two decimals, but never as 0.00 what is not nothing.
std::string measured(double number) {
  return number > 0 && number < 0.005 ? "< 0.01" : grouped(number, 2);
}

}  // namespace

void write_text(std::ostream& out, const ReplayResult& run, TextOptions options) {
  std::string text = run.violations.empty() ? painted("passed", Paint::good, options.colour)
                                            : painted("VIOLATED", Paint::bad, options.colour);
  text += ": " + printable(run.scenario) + ", seed " + std::to_string(run.seed) + '\n';
  text += wrapped(printable(run.about), 2, options.columns) + '\n' + figures_of(run) +
          reached_by(run) + untested_text(run, options.columns);
  if (!run.violations.empty()) text += '\n' + violation_text(run);
  put(out, text);
}

void write_text(std::ostream& out, const MistakesResult& mistakes, TextOptions options) {
  put(out, mistakes_text(mistakes, options.colour, options.columns));
}

void write_text(std::ostream& out, const ScenariosResult& listed, TextOptions options) {
  std::string text;
  for (const ListedScenario& scenario : listed.scenarios)
    text += printable(scenario.name) + '\n' +
            wrapped(printable(scenario.about), 2, options.columns) + '\n';
  text += counted(listed.scenarios.size(), "scenario") +
          (listed.folder.empty() ? ", built in" : " in " + printable(listed.folder)) + '\n';
  if (!listed.scenarios.empty())
    text += "Run one by its name:\n  " + shell_word(printable(listed.program)) + " replay " +
            shell_word(printable(listed.scenarios.front().name)) + '\n';
  put(out, text);
}

void write_text(std::ostream& out, const BenchResult& bench, TextOptions /*no verdict*/) {
  Table table({Align::left, Align::right, Align::left}, false);
  table.row({{"a committed write"},
             {measured(bench.us_per_committed_write)},
             {"us, mean of " + counted(bench.writes, "write")}});
  table.row({{"the lower bound of this machine"},
             {measured(bench.floor_us_per_committed_write)},
             {"us per write: queue, copy and CRC only"}});
  table.row({{"ratio to the lower bound"}, {measured(bench.ratio_to_floor)}});
  table.row({{"allocations per write"}, {measured(bench.allocations_per_committed_write)}});
  table.row({{"events per write"}, {measured(bench.happenings_per_committed_write)}});
  table.note("\n");
  table.row({{"seeds per second, on one core"},
             {grouped(bench.seeds_per_second_per_core, 0)},
             {"over " + counted(bench.seeds, "seed")}});
  table.row({{"faults per seed"}, {measured(bench.faults_per_seed)}});
  table.note("\n");
  table.row({{"a write, with an elected leader"},
             {measured(bench.elected_us_per_committed_write)},
             {"us"}});
  table.row({{"the same, sent to a follower"},
             {measured(bench.forwarded_us_per_committed_write)},
             {"us"}});
  table.row({{"seeds per second"}, {grouped(bench.elected_seeds_per_second_per_core, 0)}});
  table.row({{"faults per seed"}, {measured(bench.elected_faults_per_seed)}});
  table.note("\n");
  table.row({{"a copy of a running world"}, {measured(bench.snapshot_us)}, {"us"}});
  if (bench.record_bytes > 0)
    table.row({{"a CRC-32 of " + counted(bench.record_bytes, "byte")},
               {measured(bench.crc_ns_per_record)},
               {"ns"}});
  put(out, table.text(0));
}

void write_text(std::ostream& out, const RealBenchResult& bench, TextOptions options) {
  if (bench.cases.empty())
    return put(out, std::string("Interrupted before anything was measured.\n"));
  constexpr Align kRight = Align::right;
  Table table({Align::left, kRight, kRight, kRight, kRight, kRight, kRight, kRight}, false);
  table.row(
      {{""}, {"commits/s"}, {"floor"}, {"share"}, {"p50 us"}, {"floor"}, {"p99 us"}, {"floor"}});
  for (const RealBenchCase& one : bench.cases)
    table.row({{counted(one.clients, "client") + (one.synced ? ", synced" : ", unsynced")},
               {grouped(one.ours.commits_per_second, 0)},
               {grouped(one.floor.commits_per_second, 0)},
               {grouped(one.share_of_floor, 2)},
               {grouped(one.ours.p50_us, 0)},
               {grouped(one.floor.p50_us, 0)},
               {grouped(one.ours.p99_us, 0)},
               {grouped(one.floor.p99_us, 0)}});
  const std::string system = bench.file_system.empty() ? "" : " (" + bench.file_system + ")";
  const std::string about =
      "A leader and " + counted(bench.followers, "follower") + ", values of " +
      counted(bench.value_bytes, "byte") + ", logs in " + bench.folder + system +
      ". The floor: plain processes that exchange as many bytes in the same way, without a "
      "protocol. " +
      "Medians of " + counted(bench.rounds, "round") + " of " + wall_time(bench.seconds_per_round) +
      " each, alternating with rounds of the floor" +
      (bench.interrupted ? "; interrupted, the rest is missing." : ".");
  put(out, table.text(0) + "\n" + wrapped(about, 0, options.columns));
}

namespace {

std::string cluster_of(const StressResult& stress) {
  const auto acks = static_cast<std::uint64_t>(stress.acks_needed);
  const std::string rest =
      "; " + quorum_of(stress.followers + 1, acks) + "; seed " + std::to_string(stress.seed);
  if (stress.election.empty()) return "1 leader, " + counted(stress.followers, "follower") + rest;
  return counted(stress.followers + 1, "node") + ", election by " + stress.election + rest;
}

}  // namespace

void write_text(std::ostream& out, const StressResult& stress, TextOptions options) {
  const bool failed = !stress.failure.empty();
  const std::string verdict = stress.interrupted ? "passed so far" : "passed";
  const auto ms = [](std::int64_t us) {
    return grouped(static_cast<double>(us) / 1000, us % 1000 == 0 ? 0 : 1) + " ms";
  };
  Table table({Align::left, Align::left}, false);
  table.row({{"cluster"}, {cluster_of(stress)}});
  table.row(
      {{"load"},
       {counted(stress.clients, "client") + (stress.redis_benchmark ? " and redis-benchmark" : "") +
        ", " + wall_time(stress.seconds)}});
  table.row({{"kills"},
             {grouped(stress.kills) + ", the leader " + grouped(stress.leader_kills) +
              " of them; " + counted(stress.restarts, "restart")}});
  table.row({{"rejoined"},
             {grouped(stress.rejoined) + (stress.election.empty() ? " followers, " : " nodes, ") +
              grouped(stress.never_rejoined) + " more were killed again first; " +
              counted(stress.torn_tails, "torn tail") + " truncated at a start"}});
  if (stress.snapshot_bytes > 0)
    table.row({{"snapshots"},
               {grouped(stress.snapshots_taken) + " taken, each " + grouped(stress.snapshot_bytes) +
                " bytes of log or more; " + grouped(stress.snapshots_installed) +
                " given to a node that was behind"}});
  table.row({{"writes"},
             {grouped(stress.answers.ok) + " OK, " + grouped(stress.answers.timeout) +
              (stress.election.empty() ? " timed out, " : " timed out or deposed, ") +
              grouped(stress.answers.error) + " refused, " + grouped(stress.answers.lost) +
              " lost with their connection"}});
  table.row({{"slowest answer"},
             {ms(stress.slowest_us) + " (deadline " + ms(stress.deadline_us) + ", allowance " +
              ms(stress.allowance_us) + ")"}});
  table.row({{"in each log"},
             {counted(stress.records, "record") +
              (stress.redis_benchmark
                   ? ", " + grouped(stress.foreign_records) + " of them redis-benchmark's"
                   : "")}});
  std::string text = failed ? painted("BROKEN", Paint::bad, options.colour)
                            : painted(verdict, Paint::good, options.colour);
  text += ": " + counted(stress.kills, "kill") + " under load\n" + table.text(2) + "\n";
  if (failed)
    text += wrapped(printable(stress.failure), 2, options.columns) +
            "\n  logs and outputs are in " +
            printable(stress.folder) + "\n";
  else
    for (const std::string& line : stress.checked)
      text += wrapped("checked: " + printable(line), 2, options.columns);
  put(out, text);
}

}  // namespace quorate::reports
