#include "sim/run/node_kind.h"

#include "reports/words.h"
#include "sim/check/black_box_checker.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim {

std::string NodeKind::describe(const Scenario& /*scenario*/, std::uint32_t nodes) const {
  return reports::counted(nodes, "node");
}

const ScenarioFormat& NodeKind::format() const { return plain_format(); }

std::vector<ScenarioChange> NodeKind::simplifications() const {
  return {[](Scenario& of) { of.cluster.write_timeout_ms = ClusterSpec().write_timeout_ms; },
          // A value is then as long as its name.
          [](Scenario& of) {
            of.workload.value_bytes = {1, 1};
          }};
}

std::span<const About> NodeKind::checks() const { return black_box_checks(); }
std::span<const Clause> NodeKind::clauses() const { return black_box_clauses(); }

std::string command_for(const NodeKind& kind, const char* verb, const std::string& file,
                        std::uint64_t seed) {
  const std::string mistake = kind.mistake();
  return reports::shell_word(kind.program()) + ' ' + verb + ' ' + reports::shell_word(file) +
         " --seed " + std::to_string(seed) + kind.arguments() +
         (mistake.empty() ? "" : " --mistake " + reports::shell_word(mistake));
}

}  // namespace quorate::sim
