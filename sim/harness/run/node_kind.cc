#include "sim/harness/run/node_kind.h"

#include <algorithm>

#include "core/base/bad_input.h"
#include "sim/harness/check/black_box_checker.h"
#include "sim/harness/fault/pinned.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/run/warm_workers.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

KnownMistake mistake_of(const NodeKind& kind) {
  if (!kind.mistake().empty())
    for (KnownMistake& known : kind.known_mistakes())
      if (known.name == kind.mistake()) return std::move(known);
  return {};
}

}  // namespace

NodeKind::NodeKind(std::string program, KindTraits traits)
    : program_(std::move(program)), traits_(std::move(traits)) {
  if (traits_.clauses.empty()) traits_.clauses = black_box_clauses();
}

std::string NodeKind::subject(std::span<const Scenario> /*scenarios*/) const {
  return without_folder(program_);
}

std::string NodeKind::describe(const Scenario& /*scenario*/, std::uint32_t nodes) const {
  return reports::counted(nodes, "node");
}

std::string NodeKind::repro(const std::string& file, std::uint64_t seed) const {
  return command_for(*this, "replay", file, seed).with({"--trace"}).line();
}

Prepared NodeKind::prepare(const std::vector<Scenario>& /*scenarios*/) const { return {}; }

WarmWorkers& NodeKind::warm_workers() const {
  if (!warm_workers_) warm_workers_ = std::make_shared<WarmWorkers>(*this);
  return *warm_workers_;
}

void NodeKind::add_known_assertions(const std::vector<std::string>& messages) const {
  for (const std::string& message : messages) {
    if (std::ranges::contains(known_assertions_, message)) continue;
    known_assertions_.push_back(message);
    warm_workers_.reset();
  }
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

Scenario pinned(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed) {
  Scenario whole = pinned(scenario, seed);
  kind.pin(whole);
  // Without a format, any byte of a message may change, and the key would be refused.
  if (!has_all(kind.format().features(), kRecords))
    for (FaultEntry& fault : whole.faults) fault.part = FaultEntry().part;
  return whole;
}

std::unique_ptr<NodeKind> mistaken_kind(const NodeKind& sound, const std::string& option,
                                        const std::string& name) {
  const std::vector<KnownMistake> known = sound.known_mistakes();
  if (std::ranges::contains(known, name, &KnownMistake::name)) return sound.with_mistake(name);
  if (known.empty()) throw BadInput(option + ": these nodes have no mistakes to switch on");
  reading::Words names;
  for (const KnownMistake& mistake : known) names.emplace_back(mistake.name);
  throw BadInput(option + ": there is no mistake " + reading::in_quotes(name) +
                 reading::did_you_mean(name, names) + " (`" +
                 shown_command(command_of(sound, {"mistakes"})) + "` lists them)");
}

std::string command_that_shows_mistake(const NodeKind& kind) {
  const KnownMistake mistake = mistake_of(kind);
  return mistake.shown_by ? mistake.shown_by() : "";
}

void check_mistake_can_show(const NodeKind& kind, const std::string& option,
                            const std::vector<Scenario>& scenarios) {
  const KnownMistake mistake = mistake_of(kind);
  if (!mistake.needs_elections || scenarios.empty() ||
      std::ranges::any_of(scenarios, &Scenario::elects))
    return;
  const std::string command = command_that_shows_mistake(kind);
  throw BadInput(option + ": " + mistake.name + " is a mistake of the profile " + mistake.profile +
                 ", and " +
                 (scenarios.size() == 1 ? scenarios.front().file + " is not of it"
                                        : "no scenario here is of it") +
                 (command.empty() ? "" : "; this shows it: " + reports::shown_command(command)));
}

reports::ShellCommand command_of(const NodeKind& kind, const std::vector<std::string>& words) {
  return reports::ShellCommand{{kind.program()}}.with(words).followed_by(kind.arguments());
}

reports::ShellCommand command_for(const NodeKind& kind, const char* verb, const std::string& file,
                                  std::uint64_t seed) {
  reports::ShellCommand command = command_of(kind, {verb, file, "--seed", std::to_string(seed)});
  for (const std::string& message : kind.known_assertions())
    command.words.push_back("--known-assertion=" + message);
  return kind.mistake().empty() ? command : command.with({"--mistake", kind.mistake()});
}

}  // namespace quorate::sim
