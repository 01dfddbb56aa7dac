// A user's Replica or Server (quorate/test.h) as a kind of node.
#pragma once

#include <quorate/test.h>

#include <optional>
#include <string>

#include "sim/guest/guest_format.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

class GuestKind final : public NodeKind {
 public:
  // `program`: the name by which the test program was started. `source`: the line that calls
  // test_main(). Throws BadInput.
  GuestKind(Testing testing, std::string program, std::optional<reports::SourceLine> source = {});

  std::unique_ptr<Cluster> make_cluster() const override;
  std::string describe(const Scenario& scenario, std::uint32_t nodes) const override;
  const ScenarioFormat& format() const override { return format_; }
  void fit(Scenario& scenario) const override;
  void pin(Scenario& scenario) const override;
  std::vector<ScenarioChange> simplifications() const override;
  std::vector<NamedScenario> scenarios() const override;
  std::vector<std::string> probes_of(const std::vector<Scenario>& scenarios) const override;
  std::span<const About> checks() const override { return checks_; }

  std::vector<KnownMistake> known_mistakes() const override;
  // This kind must outlive the result.
  std::unique_ptr<NodeKind> with_mistake(const std::string& name) const override;
  const NodeKind* without_mistake() const override { return sound_; }

 private:
  Testing testing_;
  std::vector<About> checks_;
  const GuestKind* sound_ = nullptr;
  GuestFormat format_{testing_};
  mutable std::optional<Duration> failover_;  // caches measure_failover()
};

}  // namespace quorate::sim
