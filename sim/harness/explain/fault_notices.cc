#include "sim/harness/explain/fault_notices.h"

#include <algorithm>

#include "core/base/check.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/scenario/scenario_names.h"
#include "sim/harness/spec/topology.h"
#include "sim/harness/world/node_names.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

namespace {

struct Advice {
  const char* cause = "";
  std::string reason;
  std::string correction;
};

// The words for one listed fault.
class FaultAdvisor {
 public:
  FaultAdvisor(const Scenario& scenario, const FaultEntry& fault, Time workload_ended_at)
      : scenario_(scenario), fault_(fault), workload_ended_at_(workload_ended_at) {}

  Advice on(NoEffect why) const {
    using enum NoEffect;
    if (joins_followers())
      return {"no_link", "followers have no link to each other",
              fault_.sides.empty() ? R"(Use "peer": "leader".)" : R"(Put "leader" on a side.)"};
    switch (why) {
      case node_down:
        return {"node_down", node() + " was down",
                "Choose another node, or a time at which this one is up."};
      case not_running:
        return {"not_running", node() + " was paused or idle",
                "Choose another time, or let the fault last longer."};
      case no_link:
        return {"no_link", node() + " has no link to another node", "Enlarge the cluster."};
      case no_connection:
        return {"no_connection", node() + " had no connection to " + peer(),
                R"(Inject it once they are connected, as with "after": {"did": "ship"}.)"};
      case no_traffic: return {"no_traffic", "no message used the link" + period(), timing()};
      case no_message: return on_missing_message();
      case no_loss:
        return {"no_loss", "no message was lost" + period(),
                "Raise `for_ms`. TCP loses no single messages; for TCP, use `black_hole`."};
      case no_ack:
        return {"no_ack", "no such ack could be put on a connection from " + node(),
                "`node` must be a connected follower. A duplicate needs an earlier ack, and a "
                "stale one needs an ack from before the leader's restart."};
      case no_sync: return {"no_sync", node() + " made no sync" + period(), timing()};
      case no_write:
        return {"no_write", node() + " wrote nothing to its disk" + period(), timing()};
      case no_read: return {"no_read", "no read of " + node() + " failed" + period(), kRestart};
      case no_call:
        return {"no_call", node() + " made no such call" + period(),
                "Check `site` and `nth`; `sweep --details` lists sites."};
      case enough_room:
        return {"enough_room", "all writes of " + node() + " fitted into `room_bytes`",
                "Lower `room_bytes`, or raise `for_ms`."};
      case no_restart: return {"no_restart", node() + " did not restart afterwards", kRestart};
      case nothing_stored:
        return {"nothing_stored", node() + " had stored nothing that this fault applies to",
                fault_.lsn == 0 ? "Let more writes come first."
                                : "Check `lsn`, or let more writes come first."};
      case no_hold:
        return {"no_hold", "no thread of " + node() + " was held",
                fault_.holds || !fault_.site.empty()
                    ? "Check that this build still has the calls or the code that the fault names."
                    : timing()};
      case idle_client:
        return {"idle_client", "the client sent and received too few messages" + period(),
                timing()};
      case no_leader:
        return {"no_leader", "no node was the leader at that moment, so it hit another node",
                R"(Inject it later, or with "after": {"did": "election"}.)"};
      case nothing_torn:
        return {"nothing_torn", node() + " lost power, but kept no unsynced bytes to tear",
                R"(It needs "survives_percent" above 0, and "at_next_append": true.)"};
      case tear_unread:
        return {"no_restart", node() + " never restarted to read its torn tail",
                "Add `restart_after_ms`."};
      case after_workload:
        return {"after_workload",
                "the workload had ended at " + reports::rough_time(workload_ended_at_.us()) +
                    ", before the fault began",
                "Inject it earlier, or " + more_requests() +
                    R"(. To test only the recovery, set "tests_recovery": true.)"};
      default: return on_not_injected(why);
    }
  }

 private:
  static constexpr const char* kRestart =
      "It shows when the node starts: add a later `crash` with `restart_after_ms`.";

  static std::string name_of(const std::string& node) {
    return node == "leader" || node == "actor" || node == "writer" ? "the " + node : node;
  }
  static std::string with_lsn(std::int64_t lsn) {
    return lsn == 0 ? "" : " with LSN=" + std::to_string(lsn);
  }
  std::string node() const { return fault_.sides.empty() ? name_of(fault_.node) : "every node"; }
  std::string peer() const { return fault_.peer.empty() ? "another node" : name_of(fault_.peer); }
  bool lasts() const { return row_of(fault_.fault).needs("for_ms"); }
  std::string period() const { return lasts() ? " while it lasted" : " afterwards"; }

  std::string more_requests() const {
    return scenario_.workload.operations.empty() ? "raise the workload's `writes` or `think_ms`"
                                                 : "add a later operation";
  }
  std::string timing() const {
    return lasts() ? "Raise `for_ms`, or move the fault to the time of a write."
                   : "Inject it earlier, or " + more_requests() + '.';
  }

  bool is_fixed_follower(const std::string& name) const {
    const NodeId id = kWithFixedLeader.node_named(name);
    return !scenario_.elects && id > kWithFixedLeader.leader && id < kWhoLeads;
  }
  bool joins_followers() const {
    const auto has_leader = [](const auto& side) { return std::ranges::contains(side, "leader"); };
    if (!fault_.sides.empty())
      return !scenario_.elects && std::ranges::none_of(fault_.sides, has_leader);
    return needs_others(fault_.fault) && is_fixed_follower(fault_.node) &&
           is_fixed_follower(fault_.peer);
  }

  Advice on_not_injected(NoEffect why) const {
    using enum NoEffect;
    switch (why) {
      case no_event: return on_missing_event();
      case no_election:
        return {"no_election", "no new leader was elected within `within_ms`",
                "Raise `within_ms`, or add a fault that deposes the leader."};
      case no_early_answer:
        return {"no_early_answer", "no write was confirmed before a majority had it on disk",
                "Correct nodes never trigger this fault; move it to `random_faults`."};
      case no_subject:
        return {"no_subject", "no node was a suitable subject", "Name one in `subject`."};
      case one_process:
        return {"one_process", node() + " had only one process",
                R"(To kill that process, use "fault": "crash", "kills": true.)"};
      case no_identity:
        return {"no_identity",
                "beside a foreign folder, each other node must have its cluster's identity on disk",
                "Wait for a write, and corrupt no other node."};
      case over_budget:
        return {"over_budget", "it would have left no majority of intact nodes",
                "Corrupt fewer nodes, or enlarge the cluster."};
      default: QUORATE_CHECK(why == absent_node, "each reason has its words");
    }
    return {"absent_node", "it names a node that this seed's cluster does not have",
            "Raise the `min` of the cluster's size."};
  }

  Advice on_missing_event() const {
    const After after = fault_.after.value_or(After());
    const std::string from =
        after.from_ms == 0 ? "" : " from " + std::to_string(after.from_ms) + " ms on";
    return {"no_event",
            "the event " + reading::in_quotes(to_text(after.did)) + with_lsn(after.lsn) +
                " did not happen" + (after.nth > 1 ? " often enough" : "") +
                (after.node.empty() ? "" : " at " + name_of(after.node)) + from,
            after.from_ms > 0 ? "Lower `from_ms`, or " + more_requests() + '.'
                              : "Compare `after` with `replay --trace`, or use `at_ms` instead."};
  }

  // Records travel from the leader and acks to it, so the usual cause is a swap of the two ends.
  Advice on_missing_message() const {
    Advice advice{
        "no_message",
        node() + " sent no matching message" + with_lsn(fault_.lsn) + " to " + peer() + period(),
        "`node` is the sender, and `peer` the receiver. "};
    const bool corrupts = fault_.fault == FaultKind::corrupt;
    if (corrupts && fault_.part == CorruptPart::record && is_fixed_follower(fault_.node)) {
      advice.reason = node() + " sends no records";
      advice.correction +=
          R"(Use "node": "leader", "peer": )" + reading::in_quotes(fault_.node) + '.';
    } else if (corrupts && fault_.part == CorruptPart::ack && fault_.node == "leader") {
      advice.reason = "the leader sends no acks";
      advice.correction += R"(Name a follower in `node`, and use "peer": "leader".)";
    } else {
      advice.correction += "If they are right, inject it earlier, or " + more_requests() + '.';
    }
    return advice;
  }

  const Scenario& scenario_;
  const FaultEntry& fault_;
  Time workload_ended_at_;
};

// False if each fault finds a moment of its own: an event, a site, or those of its holds.
bool relies_on_window(const RandomFaultsSpec& spec) {
  return std::ranges::any_of(spec.faults, [&spec](const RandomFault& fault) {
    const std::int64_t aimed_percent =
        std::max({spec.aimed_percent, spec.bunched_percent, spec.chained_percent,
                  fault.chained_percent, fault.site_percent});
    const FaultRow& row = row_of(fault.fault);
    return fault.chance_percent > 0 && aimed_percent < 100 && fault.after.empty() &&
           !row.needs_cause && !row.takes("holds");
  });
}

bool lacks_window(const Scenario& scenario) {
  if (scenario.random_faults.window_ms.max > 0) return false;
  bool is_needed = relies_on_window(scenario.random_faults);
  for (const Variation& variation : scenario.variations) {
    Scenario varied;
    varied.random_faults = scenario.random_faults;
    variation.apply(varied);
    if (varied.random_faults.window_ms.max > 0) return false;
    is_needed = is_needed || relies_on_window(varied.random_faults);
  }
  return is_needed;
}

}  // namespace

std::vector<reports::FaultNotice> fault_notices(const Scenario& scenario, std::uint64_t seed,
                                                std::span<const FaultFate> fates,
                                                Time workload_ended_at) {
  std::vector<reports::FaultNotice> notices;
  const std::vector<std::string>& names = scenario.cluster.names;
  for (std::size_t i = 0; i < std::min(fates.size(), scenario.faults.size()); ++i) {
    if (fates[i].no_effect == NoEffect::none) continue;
    const FaultEntry& fault = scenario.faults[i];
    const Advice advice = FaultAdvisor(scenario, fault, workload_ended_at).on(fates[i].no_effect);
    std::string what = place_of_fault(scenario, i, fault.fault);
    if (fates[i].no_effect == NoEffect::no_leader) what += " of the leader";
    if (fates[i].no_effect == NoEffect::nothing_torn || fates[i].no_effect == NoEffect::tear_unread)
      what += "'s `torn`";
    notices.push_back(
        {what, advice.cause, with_names(advice.reason, names), advice.correction, seed});
  }
  if (lacks_window(scenario))
    notices.push_back({"/random_faults: the random timing", "no_window",
                       "`window_ms` is 0, so the faults all begin at once, at 0 ms",
                       "Set `window_ms` to about the time that the workload takes.", seed});
  return notices;
}

}  // namespace quorate::sim
