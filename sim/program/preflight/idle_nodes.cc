#include "sim/program/preflight/idle_nodes.h"

#include "reports/model/warning.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/program/system/choices.h"
#include "sim/program/system/scenario_extras.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr const char* kLongCalm = "long_calm";

NodeSet nodes_to_watch(const System& system) {
  const NodeSet founders = system.asked_role().founders;
  return system.has_client() && count_of(founders) > 1 ? founders : 0;
}

}  // namespace

// Long enough for gossip that comes every few seconds, and with enough keys to meet every shard.
std::optional<Swarm> long_calm(const System& system, const Swarm& calm) {
  constexpr std::int64_t kWrites = 30, kLengthUs = 15'000'000;
  if (nodes_to_watch(system) == 0) return {};
  reading::JsonValue whole = reading::parse_json(calm.text, calm.name);
  auto& keys = std::get<reading::JsonObject>(whole.held);
  set_member(keys, "about", "Requests for 15 s, and no faults.");
  set_member(keys, "reads_at_end", false);
  auto& workload = std::get<reading::JsonObject>(
      std::ranges::find(keys, "workload", &reading::JsonMember::key)->value.held);
  const std::int64_t writes = std::min(kWrites, system.max_writes);
  set_member(workload, "writes", writes);
  set_member(workload, "think_us", kLengthUs / writes);
  if (system.is_linearizable)
    set_member(workload, "keys", std::int64_t{WorkloadSpec::kRotatedKeys});
  return Swarm{kLongCalm, json_text(whole), /*is_default=*/false};
}

IdleNodes::IdleNodes(const System& system) : system_(system), idle_(nodes_to_watch(system)) {}

void IdleNodes::see(const RunEvent& event) {
  using enum RunEvent::Type;
  if (event.type == request) answerers_[event.party] = 0;
  if (event.type == request && event.is_write && event.peer != 0) asked_ |= bit(NodeId(event.peer));
  if (event.type == answer && event.is_write && event.outcome == Outcome::ok) {
    is_serving_ = true;
    idle_ &= ~answerers_[event.party];
  }
  if (event.type != send || !event.is_of_node() || event.peer == event.party) return;
  const NodeSet sender = bit(NodeId(event.party));
  if (is_client(event.peer))
    answerers_[event.peer] |= sender;
  else if (is_serving_)
    idle_ &= ~(sender | bit(NodeId(event.peer)));
}

void IdleNodes::find(const NodeKind& kind, const Scenario& calm, Prepared& prepared) {
  constexpr std::uint64_t kMostRuns = 12;  // each seed draws the node that its client asks first
  if (idle_ == 0) return;
  const std::vector<NamedScenario> scenarios = kind.scenarios();
  const Scenario longer =
      read_scenario(kind.format(),
                    std::ranges::find(scenarios, kLongCalm, &NamedScenario::name)->text, kLongCalm);
  if (!system_.aims_clients()) asked_ = idle_;
  for (std::uint64_t nth = 0, seed = calm.seed; nth < kMostRuns && idle_ != 0; ++nth, ++seed) {
    while (chosen_in(system_.choices, longer, seed + longer.salt) != extras_of(calm).chosen) ++seed;
    is_serving_ = false;
    const RunResult run = run_one(kind, longer, seed,
                                  {.records_events = true,
                                   .on_event = [this](const RunEvent& event) { see(event); },
                                   .checks_repeats = false});
    if (run.has_failed() && !prepared.failed_trial) prepared.failed_trial = {kLongCalm, seed};
    if (!is_serving_ || run.is_given_up()) return;  // the sweep will say why
    if ((idle_ & ~asked_) == 0) break;
  }
  std::vector<std::string> names;
  for (const NodeId node : EachOf{idle_ & asked_}) names.push_back(system_.name_of(node.value()));
  if (!names.empty())
    warn(prepared.warnings, reports::WarningName::idle_node,
         join(names, ", ") +
             ": without faults, no message to or from another node, and no "
             "confirmed write. Has the cluster formed? Nodes that join the first one may need "
             "`start_apart_ms`");
}

}  // namespace quorate::sim::program
