// The commands that every kind of node has, both in `quorate` and in users' test programs.
//
// A command is a function of the nodes and a request. It prints its report and returns the exit
// code; run_program() says what it may throw. declare() adds the options that fill in the request.
//
// To add a command, write sim/harness/commands/NAME_command.cc, and add it to users' test programs
// in sim/harness/commands/commands.cc. In `quorate`, sim/cli/subject_commands.cc gives it its
// subject (sim/cli/subject.h), and sim/cli/run.cc its heading, examples and everyday options in
// `--help`. Add it to the table of subjects (sim/suite/tests/subjects_test.cc). A command that a
// report prints is a ShellCommand (sim/support/text/shell_command.h), from command_for().
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "reports/model/confirmation.h"
#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/command_line.h"
#include "sim/harness/commands/sweep_outputs.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/harness/search/why.h"

namespace quorate::cli {

// ---- one run

// What to tell a user who names several scenarios for one run.
inline constexpr const char* kUseSweep = "To run several scenarios, use `sweep`.";

// Names one run.
struct RunArguments {
  std::string file;
  std::string seed;
  std::string mistake;

  // Returns --seed, or else the scenario's seed.
  std::uint64_t seed_of(const sim::Scenario& scenario) const;
};

struct ReplayRequest {
  RunArguments run;
  bool trace = false;
  bool goes_on = false;
  bool details = default_details();
  bool json = false;
  std::string history;
  std::string picture;
  std::string page;
  std::vector<std::string> who;
  std::vector<std::string> kinds;  // the kinds of event to show
  bool has_numbers = false;
  std::string from;
  std::string to;
  bool gdb = false;
  std::uint64_t event = 0;
  std::string logs;
  // These four apply only to programs, so the caller, not declare(), adds their options.
  std::string files;
  std::string exec;
  std::vector<std::string> on;
  std::string at;
};
void declare(Command& command, ReplayRequest& request, const sim::NodeKind& kind);
int run_replay(const sim::NodeKind& sound, const ReplayRequest& request);

struct WhyRequest {
  RunArguments run;
  std::uint64_t runs = sim::WhyOptions().runs;
  std::string lasts = "1m";
  std::string page;
  int jobs = 0;
  bool details = default_details();
  bool json = false;
};
void declare(Command& command, WhyRequest& request, const sim::NodeKind& kind);
int run_why(const sim::NodeKind& sound, const WhyRequest& request);

struct ShrinkRequest {
  RunArguments run;
  std::string lasts;
  int jobs = 0;
  sim::Deadline start;  // as in SweepRequest
};
void declare(Command& command, ShrinkRequest& request, const sim::NodeKind& kind);
int run_shrink(const sim::NodeKind& sound, const ShrinkRequest& request);

struct ExploreRequest {
  RunArguments run;
  std::vector<std::string> only;
  int faults = 1;
  int jobs = 0;
};
void declare(Command& command, ExploreRequest& request, const sim::NodeKind& kind);
int run_explore(const sim::NodeKind& sound, const ExploreRequest& request);

// ---- many runs

struct SweepRequest {
  std::vector<std::string> scenarios;
  std::string mistake;
  std::string seeds;
  std::string lasts;
  std::string first_seed;
  std::string commit;
  int jobs = 0;
  bool keep_going = false;
  bool no_shrink = false;
  std::string shard;
  std::string results;
  std::string history;
  ReportArguments report;
  sim::Deadline start;    // --for counts from here, and requests are made as the program starts
  bool has_pack = false;  // the caller will need time to pack the first failure
};
void declare(Command& command, SweepRequest& request, const sim::NodeKind& kind);
// These add the options that `sweep` shares with `quorate test`. `noun` is "scenario" or "test".
void add_seed_options(Command& command, SweepRequest& request, const std::string& noun);
void add_result_options(Command& command, SweepRequest& request);
// Call this before anything can fail, so that no earlier sweep's output is mistaken for this one's.
void remove_old_outputs(const SweepRequest& request);

struct SweepOutcome {
  int exit_code = kFine;
  reports::SweepResult result;
  sim::FailureFiles earlier_failures;  // the files of --failures, as they were before the sweep
};
// Repeats a failing run with real processes. A sweep calls it for one run of each failure.
using Confirmer = std::function<reports::Confirmation(const sim::Scenario&, std::uint64_t seed,
                                                      const sim::Deadline&)>;
SweepOutcome run_sweep(const sim::NodeKind& sound, SweepRequest request,
                       const Confirmer& confirmer = {});

struct MergeRequest {
  std::vector<std::string> results;
  ReportArguments report;
};
void declare(Command& command, MergeRequest& request, const sim::NodeKind& kind);
int run_merge(const sim::NodeKind& kind, const MergeRequest& request);

// ---- lists

struct ScenariosRequest {
  std::vector<std::string> words;
  bool all = false;
  bool json = false;
  bool marks_defaults = true;  // false if a sweep of these nodes must name its scenarios
};
void declare(Command& command, ScenariosRequest& request, const sim::NodeKind& kind);
int run_scenarios(const sim::NodeKind& kind, const ScenariosRequest& request);

struct ChecksRequest {};
void declare(Command& command, ChecksRequest& request, const sim::NodeKind& kind);
int run_checks(const sim::NodeKind& kind, const ChecksRequest& request);

// Adds the command `mistakes`, for a kind that has known mistakes. `kind` must outlive `program`.
void add_mistakes(Program& program, const sim::NodeKind& kind);

// The main() of a test program that offers all commands above. The default is `sweep`.
int run_test_program(const sim::NodeKind& kind, int argc, char** argv);

// ---- arguments shared by several commands

void add_run_arguments(Command& command, const sim::NodeKind& kind, RunArguments& to);

// The scenarios named on a command line, and the kind of node with any --mistake enabled.
struct UnderTest {
  // Both constructors throw BadInput and ScenarioError. The first leaves NodeKind::fit() to
  // start_sweep(). The second calls fit(), which may take minutes, so validate the options first.
  // If it can't rebuild a scenario from its ShrunkName, it prints a notice and uses the original
  // run.
  UnderTest(const sim::NodeKind& sound, const std::vector<std::string>& words,
            const std::string& mistake);
  UnderTest(const sim::NodeKind& sound, const RunArguments& run);

  std::unique_ptr<sim::NodeKind> mistaken;
  const sim::NodeKind& kind;
  std::vector<sim::Scenario> scenarios;
};

std::string scenario_help(const sim::NodeKind& kind);
void add_mistake_option(Command& command, const sim::NodeKind& kind, std::string& to);
void add_jobs_option(Command& command, int& to);
// Returns the value of --jobs or, if that is 0, as many as the cores and the memory allow.
int jobs_for(const sim::NodeKind& kind, int given = 0);
// Throws BadInput unless `quorate check` can read the histories of these nodes.
void check_has_history(const sim::NodeKind& kind);
// If the nodes have secrets, warns that the output of `option` may contain them.
void warn_of_secrets(const sim::NodeKind& kind, const std::string& option);

}  // namespace quorate::cli
