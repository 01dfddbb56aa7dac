// A kind of node: all that the harness needs to know to test it.
//
// A kind must provide at least a cluster (black_box_cluster.h) and a scenario. It then supports
// every command, check and report. sim/harness/commands/toy_kind_test.cc is a complete example.
//
// To add one, derive from NodeKind and BlackBoxCluster.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "reports/model/result.h"
#include "reports/model/system_id.h"
#include "sim/harness/check/checker.h"
#include "sim/harness/run/repeat_sample.h"
#include "sim/harness/spec/scenario.h"
#include "sim/support/endings/source_line.h"
#include "sim/support/text/secrets.h"
#include "sim/support/text/shell_command.h"

namespace quorate::sim {

struct Prepared;       // prepared.h
class Cluster;         // cluster.h
class Tours;           // tours.h
class WarmWorkers;     // warm_workers.h
class ScenarioFormat;  // sim/harness/scenario/scenario_format.h

// A scenario that commands find by its name.
struct NamedScenario {
  std::string name;
  std::string_view text = {};  // the JSON of a scenario that is compiled in
  std::string file = {};       // the path of any other scenario
  bool is_default = true;      // a sweep that names no scenario runs it
};

// A bug that can be switched on, to see whether the tests find it.
struct KnownMistake {
  std::string name;
  std::string about;         // what it does, in a sentence
  std::string source;        // where this bug comes from
  std::string rule = {};     // the decision that it gets wrong
  std::string profile = {};  // the profile_name() of the scenarios that can show the bug
  bool needs_elections = false;
  std::function<Scenario()> swarm = {};        // the swarm to search in; empty: the default sweep
  std::function<std::string()> shown_by = {};  // the command of a run in which a check catches it
};

using ScenarioChange = std::function<void(Scenario&)>;

// The properties in which kinds of node differ.
struct KindTraits {
  enum class Code : std::uint8_t {
    // The nodes are part of quorate, so they print nothing, have no globals, and their runs repeat.
    trusted,
    // The nodes are linked into the worker, whose memory is restored after each run
    // (process_image.h).
    linked,
    // The nodes are separate programs, so a worker's death is not their fault. Runs are expensive:
    // workers are reused (warm_workers.h), searches fork runs (brancher.h), and sweeps run as many
    // seeds as time allows.
    loaded,
  };

  Code code = Code::linked;
  // The fault model's clauses; empty: those of the common checks.
  std::span<const Clause> clauses = {};
  std::span<const std::string_view> counted_probes = {};  // the names for Coverage::probe_counts
  // The protocol's name with a fixed leader, and with an elected one.
  std::array<std::string_view, 2> profiles = {};
  // For `shrink`: removes the node with the given number from the kind's own scenario keys.
  std::function<void(Scenario&, std::int64_t)> remove_node = [](Scenario&, std::int64_t) {};
  std::string_view scenario_noun = "scenario";  // what a sweep's report calls a scenario
  // A sweep that is not told when to stop ends early once each scenario has had this many seeds.
  std::optional<std::uint64_t> enough_seeds = {};
  // A sweep drops a scenario if this many of its first runs are all skipped or without a verdict.
  std::optional<std::uint64_t> most_undecided_runs = {};
  // The scenarios to show a newcomer, in this order. Empty: the default ones.
  std::span<const std::string_view> first_scenarios = {};
  // The processor time without progress after which a run counts as endless. The default depends
  // on `code`.
  std::optional<std::int64_t> endless_after_cpu_ms = {};
  // The source line to which reports link if a failure has no location of its own.
  std::optional<reports::SourceLine> source = {};
  bool any_majority_suffices = true;  // false: no fault leaves a node down permanently
  // A sentence for the report of always_repeats: what else may make two runs of these nodes differ.
  std::string_view why_runs_may_differ = {};
  // The number of seeds per scenario in a sweep that is given neither scenarios nor seeds.
  std::uint64_t default_seeds = 1000;
  bool has_known_history = true;  // `quorate check` can read the history of its clients
  std::string mistake = {};       // the one of NodeKind::known_mistakes() that is switched on
  Secrets secrets = {};           // the values that results and events must not show
};

class NodeKind {
 public:
  // `program` is the executable that runs these nodes. The commands in reports begin with it.
  explicit NodeKind(std::string program, KindTraits traits = {});
  virtual ~NodeKind() = default;

  const std::string& program() const { return program_; }
  const KindTraits& traits() const { return traits_; }
  std::optional<reports::SourceLine> source() const { return traits_.source; }

  // Returns the command-line arguments that select these nodes, for printed commands.
  virtual reports::ShellCommand arguments() const { return {}; }

  // Returns the command that replays the run of this scenario file and seed.
  virtual std::string repro(const std::string& file, std::uint64_t seed) const;

  // Returns what `scenarios` test, for the verdict: a system file, or else the name of program().
  virtual std::string subject(std::span<const Scenario> scenarios) const;
  // Identifies the system, to tell shards of different systems apart. Empty for compiled-in nodes.
  virtual reports::SystemId system_id() const { return {}; }

  // ---- preparation

  // Tries out the nodes before a search of `scenarios`. May be called before fit(). Throws BadInput
  // or CannotRun if no run could succeed.
  virtual Prepared prepare(const std::vector<Scenario>& scenarios) const;
  // Takes the finished runs of Prepared::tours. Returns the names of the further scenarios that the
  // default sweep needs.
  virtual std::vector<std::string> learn(const Tours& /*tours*/) const { return {}; }
  // Completes a parsed scenario with data that only trial runs can provide, such as call sites.
  // Makes those runs, unless prepare() and learn() already have the results.
  virtual void fit(Scenario& /*scenario*/) const {}

  // ---- runs

  // Returns the servers, client settings and checker, which are reused from run to run. The kind
  // must outlive the cluster.
  virtual std::unique_ptr<Cluster> make_cluster() const = 0;
  bool is_trusted() const { return traits_.code == KindTraits::Code::trusted; }
  bool shares_process() const { return traits_.code != KindTraits::Code::loaded; }
  // Returns whether a run may continue; asked at each event beyond kMostEvents. May throw a
  // CannotRun that names another limit.
  virtual bool allows_events(std::uint64_t /*count*/) const { return false; }
  RepeatSample& repeat_sample() const { return repeat_sample_; }
  WarmWorkers& warm_workers() const;
  // The messages of the assertions that do not end a run. Adding one restarts the warm workers.
  const std::vector<std::string>& known_assertions() const { return known_assertions_; }
  void add_known_assertions(const std::vector<std::string>& messages) const;
  // Returns what further runs tell about a violation. A full report appends it to the sentence.
  virtual std::string remark_on(const Scenario& /*scenario*/, std::uint64_t /*seed*/,
                                const Violated& /*violated*/) const {
    return {};
  }
  // Returns the setting that the user may have to change, in case the violation is not a bug.
  virtual std::string advice_on(const Scenario& /*scenario*/, std::uint64_t /*seed*/,
                                const Violated& /*violated*/) const {
    return {};
  }
  // Adds what a search can tell about a run that has failed in a sweep.
  virtual void diagnose(const Scenario& /*scenario*/, const Violated& /*seen*/,
                        reports::ReplayResult& /*story*/) const {}
  // Returns the id in a violation's sentence that the report should track through the run, or "".
  virtual std::string followed_in(const std::string& /*sentence*/) const { return {}; }
  // Describes the cluster for a report, as in "3 nodes".
  virtual std::string describe(const Scenario& scenario, std::uint32_t nodes) const;

  // ---- scenarios

  // Returns the kind's scenario keys, and the features that decide which faults it supports.
  virtual const ScenarioFormat& format() const;
  // Returns the named scenarios, in the order in which a sweep runs them.
  virtual std::vector<NamedScenario> scenarios() const = 0;
  // Returns the name of the scenario's protocol, for a kind that has several.
  std::string profile_name(const Scenario& scenario) const {
    return std::string(traits_.profiles[scenario.elects ? 1 : 0]);
  }
  // Returns whether the kept failures of `scenario` are to be run now.
  virtual bool covers(const std::string& /*scenario*/) const { return true; }
  // If the scenario runs a user's whole test suite, returns the number of its single tests, which
  // precede it in scenarios(). Every sweep runs such a scenario with seed 0.
  virtual std::optional<std::uint64_t> together_of(const Scenario& /*scenario*/) const {
    return {};
  }
  // Returns whether the scenario is a test that failed before this sweep. Such tests run first.
  virtual bool has_failed_before(const Scenario& /*scenario*/) const { return false; }
  // Fixes the kind's own keys at the values that the scenario's seed draws. The common keys are
  // already fixed.
  virtual void pin(Scenario& /*scenario*/) const {}
  // For `shrink`: each change puts a key back to its plainest value.
  virtual std::vector<ScenarioChange> simplifications() const;

  // ---- checks and probes

  virtual std::span<const About> checks() const;
  // Returns the coverage probes that `scenarios` should reach. The list must be sorted if runs can
  // report additional probes.
  virtual std::vector<std::string> probes_of(const std::vector<Scenario>& /*scenarios*/) const {
    return {};
  }

  // ---- known mistakes, which --mistake switches on

  virtual std::vector<KnownMistake> known_mistakes() const { return {}; }
  // Returns the same nodes with one of known_mistakes() switched on.
  virtual std::unique_ptr<NodeKind> with_mistake(const std::string& /*name*/) const {
    return nullptr;
  }
  // If a mistake is switched on, these return its name, and the same nodes without it.
  std::string mistake() const { return traits_.mistake; }
  virtual const NodeKind* without_mistake() const { return nullptr; }

 protected:
  // For traits that are known only after construction.
  KindTraits& mutable_traits() { return traits_; }

 private:
  std::string program_;
  KindTraits traits_;
  mutable std::vector<std::string> known_assertions_;
  mutable RepeatSample repeat_sample_;
  mutable std::shared_ptr<WarmWorkers> warm_workers_;
};

// Returns the scenario with every value that `seed` draws made explicit, including the kind's keys.
Scenario pinned(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed);

// Returns `sound` with the planted bug `name` enabled. If there is no such bug, throws BadInput
// with a message that begins with `option`.
std::unique_ptr<NodeKind> mistaken_kind(const NodeKind& sound, const std::string& option,
                                        const std::string& name);

// Returns the command of a run in which a check catches the kind's mistake, if one is known.
std::string command_that_shows_mistake(const NodeKind& kind);
// Throws BadInput, which begins with `option`, if the kind has a mistake that none of the scenarios
// can show.
void check_mistake_can_show(const NodeKind& kind, const std::string& option,
                            const std::vector<Scenario>& scenarios);

// Returns a command line made of kind.program(), `words` and kind.arguments().
reports::ShellCommand command_of(const NodeKind& kind, const std::vector<std::string>& words);
// Returns a command such as "quorate replay a.json --seed 7 --mistake skips_crc".
reports::ShellCommand command_for(const NodeKind& kind, const char* verb, const std::string& file,
                                  std::uint64_t seed);

}  // namespace quorate::sim
