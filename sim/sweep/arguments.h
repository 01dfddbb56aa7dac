// The command lines of `sweep` and `merge`, for quorate and for users' test programs alike.
//
// The options are declared by templates, so that CLI11 is compiled only where it is anyway.
#pragma once

#include <string>
#include <vector>

#include "sim/commands/cli.h"
#include "sim/sweep/strategy_option.h"

namespace quorate::cli {

// What both commands do with a result.
struct ReportArguments {
  std::string failures;
  bool needs_all_probes = false;
  std::vector<std::string> needed_probes;
  bool json = false;
  std::string junit;
  std::string sarif;
};

struct SweepArguments {
  std::vector<std::string> scenarios;
  std::string seeds;
  std::string lasts;
  std::string first_seed;
  std::string strategy;
  std::string commit;
  int jobs = default_jobs();
  bool keep_going = false;
  std::string shard;
  std::string results;
  ReportArguments report;
};

struct MergeArguments {
  std::vector<std::string> results;
  ReportArguments report;
};

inline constexpr const char* kMergeHelp = "Join the results of a sweep's shards into one verdict";

template <class App>
void add_report_options(App& command, ReportArguments& to) {
  command.add_flag("--need-probes", to.needs_all_probes,
                   "exit code 5 if a probe was never reached");
  command.add_option("--need-probe", to.needed_probes, "the same for this probe only")
      ->allow_extra_args(false);
  command.add_flag("--json", to.json, "print one JSON object");
  command.add_option("--junit", to.junit, "also write JUnit XML to this file");
  command.add_option("--sarif", to.sarif, "also write SARIF to this file");
}

// All but the scenarios and --jobs, which each program has its own words for.
template <class App>
void add_sweep_options(App& command, SweepArguments& to) {
  command.add_option("--seeds", to.seeds,
                     "the seeds of each scenario: a range like 0..9999, a count, or 500.. with "
                     "--for (default: 1000; beside swarms, other scenarios get their own and 100)");
  command.add_option("--for", to.lasts,
                     "run for this time, nine tenths of it in swarms: 30s, 10m, 2h");
  command.add_option("--first-seed", to.first_seed,
                     "where seeds begin (default: 0; with --for, derived from the commit)");
  command.add_option("--strategy", to.strategy, strategy_help(" with --for, else uniform"));
  command.add_option("--commit", to.commit, "the commit under test (default: git's HEAD)");
  command.add_flag("--keep-going", to.keep_going,
                   "do not stop after the first violation (implied by the next three)");
  command.add_option("--failures", to.report.failures,
                     "play the failures in this folder first, and keep new ones there");
  command.add_option("--shard", to.shard,
                     "play one part of the sweep: 3/16; auto/16 and auto ask Slurm, GNU parallel, "
                     "Kubernetes or GitLab");
  command.add_option("--results", to.results, "write the result to this folder, for `merge`");
  add_report_options(command, to.report);
}

template <class App>
void add_merge_options(App& command, MergeArguments& to) {
  command.add_option("RESULTS", to.results, "folders of `sweep --results`, or files")->required();
  command.add_option("--failures", to.report.failures,
                     "keep new failures in this folder, and mark the mended ones");
  add_report_options(command, to.report);
  command.footer("Exit code 4: no violation, but a shard did not finish.");
}

}  // namespace quorate::cli
