// A kind of node: all that the harness needs to know to test it.
//
// The least that a kind brings is a cluster (black_box_cluster.h) and a scenario. With that it has
// every command, check and report; sim/commands/toy_kind_test.cc is a whole example.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "reports/source_line.h"
#include "sim/check/checker.h"
#include "sim/run/repeat_sample.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

class Cluster;         // cluster.h
class WarmWorkers;     // warm_workers.h
class ScenarioFormat;  // sim/scenario/scenario_format.h

// A scenario that commands find by its name.
struct NamedScenario {
  std::string name;
  std::string_view text = {};  // if it is compiled in
  std::string file = {};       // otherwise
  bool is_default = true;      // a sweep that names no scenario runs it
};

// A bug that can be switched on, to see whether the tests find it.
struct KnownMistake {
  std::string name;
  std::string about;         // what it does, in a sentence
  std::string source;        // where it was made
  std::string rule = {};     // the decision that it gets wrong
  std::string profile = {};  // of the scenarios in which it can show
};

using ScenarioChange = std::function<void(Scenario&)>;

class NodeKind {
 public:
  // `program`: what runs these nodes, as it begins the commands that reports print.
  explicit NodeKind(std::string program) : program_(std::move(program)) {}
  virtual ~NodeKind() = default;

  const std::string& program() const { return program_; }
  // The line of the user's code to which reports link a failure that names none itself.
  virtual std::optional<reports::SourceLine> source() const { return {}; }

  // What those commands need to name these nodes, with a space before each option.
  virtual std::string arguments() const { return {}; }

  // ---- runs

  // Servers, clients' manners, checker and words, for one run after the other. The kind must
  // outlive it.
  virtual std::unique_ptr<Cluster> make_cluster() const = 0;
  // Code that is not trusted may crash, hang or fail to repeat, and each of these is a violation.
  // So it never runs in the process that reports. In trusted code they are bugs of quorate.
  virtual bool is_trusted() const { return false; }
  // Whether the nodes' code is a part of the worker's own program, whose memory is then put back
  // after each run (process_image.h). Otherwise the death of a worker is no verdict on the nodes,
  // and runs are costly: workers stay warm, searches branch, and sweeps fit their seeds to the
  // time.
  virtual bool shares_process() const { return true; }
  // False: no fault leaves a node down for good.
  virtual bool any_majority_suffices() const { return true; }
  // A sentence for the report of always_repeats: what else may make two runs of these nodes differ.
  virtual std::string why_runs_may_differ() const { return {}; }
  RepeatSample& repeat_sample() const { return repeat_sample_; }
  WarmWorkers& warm_workers() const;
  // Before a sweep or an exploration. Throws BadInput or CannotRun if those would be in vain.
  virtual void try_out() const {}
  // Ends the sentence of a violation that is reported in full: what further runs tell about it.
  virtual std::string remark_on(const Scenario& /*scenario*/, std::uint64_t /*seed*/) const {
    return {};
  }
  // "3 nodes"
  virtual std::string describe(const Scenario& scenario, std::uint32_t nodes) const;

  // ---- scenarios

  // Its keys, and the features that decide which faults it can suffer.
  virtual const ScenarioFormat& format() const;
  // In the order in which a sweep of all of them runs them.
  virtual std::vector<NamedScenario> scenarios() const = 0;
  // Of each default scenario, in a sweep that is given neither scenarios nor seeds.
  virtual std::uint64_t default_seeds() const { return 1000; }
  // Where a kind has several protocols: the name of this scenario's.
  virtual std::string profile_name(const Scenario& /*scenario*/) const { return {}; }
  // Completes a scenario that has been read with what only runs of these nodes can tell.
  virtual void fit(Scenario& /*scenario*/) const {}
  // Writes down what the scenario's seed draws from the kind's own keys. The rest is pinned.
  virtual void pin(Scenario& /*scenario*/) const {}
  // For `shrink`: each change puts a key back to its plainest value.
  virtual std::vector<ScenarioChange> simplifications() const;
  // For `shrink`: takes the node with that number out of the kind's own keys.
  virtual void remove_node(Scenario& /*scenario*/, std::int64_t /*number*/) const {}

  // ---- checks and probes

  virtual std::span<const About> checks() const;
  virtual std::span<const Clause> clauses() const;
  // The names for Coverage::probe_counts.
  virtual std::span<const std::string_view> counted_probes() const { return {}; }
  // The probes that these scenarios should reach. Sorted, if runs may name further ones.
  virtual std::vector<std::string> probes_of(const std::vector<Scenario>& /*scenarios*/) const {
    return {};
  }
  // Whether `quorate check` can read the history of its clients.
  virtual bool has_known_history() const { return true; }

  // ---- known mistakes, which --mistake switches on

  virtual std::vector<KnownMistake> known_mistakes() const { return {}; }
  // The same nodes with one of those.
  virtual std::unique_ptr<NodeKind> with_mistake(const std::string& /*name*/) const {
    return nullptr;
  }
  // Throws BadInput, which begins with `option`, if these nodes have a mistake that none of the
  // scenarios can show.
  virtual void check_mistake_can_show(const std::string& /*option*/,
                                      const std::vector<Scenario>& /*scenarios*/) const {}
  // Where to search for the mistake of these nodes. Nothing: in the default sweep.
  virtual std::optional<Scenario> swarm_for_mistake() const { return {}; }
  // Of a kind with a mistake: its name, the same nodes without it, and the command of a run in
  // which a check catches it.
  virtual std::string mistake() const { return {}; }
  virtual const NodeKind* without_mistake() const { return nullptr; }
  virtual std::string command_that_shows_mistake() const { return {}; }

 private:
  std::string program_;
  mutable RepeatSample repeat_sample_;
  mutable std::shared_ptr<WarmWorkers> warm_workers_;
};

// The same nodes with the mistake of that name. Throws BadInput, which begins with `option`, if
// there is none.
std::unique_ptr<NodeKind> mistaken_kind(const NodeKind& sound, const std::string& option,
                                        const std::string& name);

// "quorate replay a.json --seed 7 --mistake skips_crc"
std::string command_for(const NodeKind& kind, const char* verb, const std::string& file,
                        std::uint64_t seed);

}  // namespace quorate::sim
