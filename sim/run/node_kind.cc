#include "sim/run/node_kind.h"

#include <algorithm>

#include "core/base/bad_input.h"
#include "reports/words.h"
#include "sim/check/black_box_checker.h"
#include "sim/json/wording.h"
#include "sim/run/warm_workers.h"
#include "sim/scenario/scenario_json.h"

namespace quorate::sim {

std::string NodeKind::describe(const Scenario& /*scenario*/, std::uint32_t nodes) const {
  return reports::counted(nodes, "node");
}

WarmWorkers& NodeKind::warm_workers() const {
  if (!warm_workers_) warm_workers_ = std::make_shared<WarmWorkers>(*this);
  return *warm_workers_;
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

std::unique_ptr<NodeKind> mistaken_kind(const NodeKind& sound, const std::string& option,
                                        const std::string& name) {
  const std::vector<KnownMistake> known = sound.known_mistakes();
  if (std::ranges::count(known, name, &KnownMistake::name) > 0) return sound.with_mistake(name);
  reading::Words names;
  for (const KnownMistake& mistake : known) names.emplace_back(mistake.name);
  throw BadInput(option + ": there is no mistake " + reading::in_quotes(name) +
                 reading::did_you_mean(name, names) + " (`" + sound.program() +
                 " mistakes` lists them)");
}

std::string command_for(const NodeKind& kind, const char* verb, const std::string& file,
                        std::uint64_t seed) {
  const std::string mistake = kind.mistake();
  return reports::shell_word(kind.program()) + ' ' + verb + ' ' + reports::shell_word(file) +
         " --seed " + std::to_string(seed) + kind.arguments() +
         (mistake.empty() ? "" : " --mistake " + reports::shell_word(mistake));
}

}  // namespace quorate::sim
