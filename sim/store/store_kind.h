// The built-in store as a kind of node, either correct or with one planted bug (a Mistake).
#pragma once

#include <string>
#include <utility>

#include "core/protocol/rules.h"
#include "sim/harness/run/node_kind.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::sim {

class StoreKind final : public NodeKind {
 public:
  // `rules` must outlive this object. `mistake` is the name of their bug, if they have one.
  explicit StoreKind(const Rules& rules = sound_rules(), std::string mistake = {});
  explicit StoreKind(const Mistake& mistake)
      : StoreKind(*mistake.rules, std::string(mistake.name)) {}

  // Returns a store that is tested as if somebody had edited `rules` into its source.
  static StoreKind edited(const Rules& rules);

  const Rules& rules() const { return *rules_; }
  // False for a planted bug: the checks must find that without the core's own assertions.
  bool reports_assertions() const { return reports_assertions_; }

  // For example: "the built-in store (ack_quorum)".
  std::string subject(std::span<const Scenario> scenarios) const override;
  std::unique_ptr<Cluster> make_cluster() const override;
  // For example: "1 leader, 2 followers; quorum 3 of 3 nodes: the leader and 2 acks".
  std::string describe(const Scenario& scenario, std::uint32_t nodes) const override;

  const ScenarioFormat& format() const override;
  std::vector<NamedScenario> scenarios() const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;

  std::span<const About> checks() const override;
  // Names the timeouts that are too short, if those can explain the violation.
  std::string advice_on(const Scenario& scenario, std::uint64_t seed,
                        const Violated& violated) const override;
  std::vector<std::string> probes_of(const std::vector<Scenario>& scenarios) const override;

  std::vector<KnownMistake> known_mistakes() const override;
  std::unique_ptr<NodeKind> with_mistake(const std::string& name) const override;
  const NodeKind* without_mistake() const override;

 private:
  const Rules* rules_;
  bool reports_assertions_;
};

// Returns the command that replays the shortest of `scenarios`, each with its own seed, in which a
// check catches the mistake. Failing that, it uses the first such run of the mistake's swarm.
// Returns nullopt if a few thousand seeds find none.
std::optional<std::string> command_that_shows(const Mistake& mistake,
                                              std::span<const Scenario> scenarios);

}  // namespace quorate::sim
