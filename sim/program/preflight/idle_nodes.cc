#include "sim/program/preflight/idle_nodes.h"

#include "reports/model/warning.h"
#include "sim/harness/run/runs.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Long enough for gossip that comes every few seconds, and with enough keys to meet every shard.
Scenario with_more_writes(Scenario calm, const System& system) {
  constexpr std::int64_t kWrites = 30, kLengthUs = 15'000'000;
  const std::int64_t writes = std::min(kWrites, system.max_writes);
  calm.workload.writes = {writes, writes};
  calm.workload.think_us = {kLengthUs / writes, kLengthUs / writes};
  if (system.is_linearizable)
    calm.workload.keys = {WorkloadSpec::kRotatedKeys, WorkloadSpec::kRotatedKeys};
  calm.reads_at_end = false;
  return calm;
}

}  // namespace

IdleNodes::IdleNodes(const System& system) : system_(system) {
  const NodeSet founders = system.asked_role().founders;
  if (system.has_client() && count_of(founders) > 1) idle_ = founders;
}

void IdleNodes::see(const RunEvent& event) {
  using enum RunEvent::Type;
  if (event.type == request && event.is_write && event.peer != 0) asked_ |= bit(NodeId(event.peer));
  if (event.type == answer && event.is_write && event.outcome == Outcome::ok) {
    is_serving_ = true;
    idle_ &= ~answerers_[event.party];
  }
  if (event.type != send || !event.is_of_node() || event.peer == event.party) return;
  const NodeSet sender = bit(NodeId(event.party));
  if (is_client(event.peer))
    answerers_[event.peer] = sender;
  else if (is_serving_)
    idle_ &= ~(sender | bit(NodeId(event.peer)));
}

reports::Observations IdleNodes::find(const NodeKind& kind, const Scenario& calm) {
  constexpr std::uint64_t kMostRuns = 12;  // each seed draws the node that its client asks first
  const Scenario longer = with_more_writes(calm, system_);
  if (!system_.aims_clients()) asked_ = idle_;
  for (std::uint64_t nth = 0; nth < kMostRuns && idle_ != 0; ++nth) {
    is_serving_ = false;
    const RunResult run = run_one(kind, longer, calm.seed + nth,
                                  {.records_events = true,
                                   .on_event = [this](const RunEvent& event) { see(event); },
                                   .checks_repeats = false});
    if (!is_serving_ || run.is_given_up()) return {};  // the sweep will say why
    if ((idle_ & ~asked_) == 0) break;
  }
  std::vector<std::string> names;
  for (const NodeId node : EachOf{idle_ & asked_}) names.push_back(system_.name_of(node.value()));
  reports::Observations warnings;
  if (!names.empty())
    warn(warnings, reports::WarningName::idle_node,
         join(names, ", ") +
             ": without faults, no message to or from another node, and no "
             "confirmed write. Has the cluster formed? Nodes that join the first one may need "
             "`start_apart_ms`");
  return warnings;
}

}  // namespace quorate::sim::program
