// Keeps a run going until the cluster has recovered, and then compares the nodes' states with a
// replay of the log. This is guaranteed only within the fault budget (B1 to B3 in
// sim/docs/store/guarantees.md). Beyond it, the nodes that have recovered anyway are still
// compared, and the recovery of the others is reported as waived.
#pragma once

#include "reports/text/abbreviation.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class EventuallyConverges : public Diagnostic {
 public:
  static constexpr About kAbout{
      "eventually_converges", "L1", kAnyLeader,
      "in the end the leader serves, and all nodes have its log and its state"};

  void on(const event::Settling& settling) const {
    if (first_lag(settling.gone).what == nullptr) return;
    if (now() <= settling.since + settling.within)
      settling.next = event::Settling::Next::wait;
    else if (!evidence().may_refuse_for_ever(settling.gone))
      violate("the cluster has not recovered within {} ms {}: it is waiting for {}",
              settling.within.us() / 1000, kAfterFaults, waits_for(settling.gone));
  }

  void on(const event::RunEnded& ended) const {
    const std::string_view excuse = evidence().why_beyond_budget(ended.gone);
    const bool lags = first_lag(ended.gone).what != nullptr;
    if (lags && excuse.empty())
      return violate("there are no more events, but the cluster is waiting for {}",
                     waits_for(ended.gone));
    if (!evidence().quorum_is_possible(ended.gone)) return;  // the runner reports that waiver
    NodeSet absent = ended.gone;
    if (lags) absent |= evidence().lacking() | evidence().shut_out();
    absent |= evidence().stuck_in_doubt(absent);
    if (!evidence().quorum_is_possible(absent) || (lags && first_lag(absent).what != nullptr))
      return verdict().waive(kRecovery, excuse);
    if (absent != ended.gone) verdict().waive("a node's recovery", lags ? excuse : kStuckInDoubt);
    compare_states(absent);
  }

  // Describes what the cluster is waiting for. Returns an empty string if it has recovered.
  std::string waits_for(NodeSet gone) const {
    const Lag lag = first_lag(gone);
    if (lag.what == nullptr) return {};
    const bool is_the_leader = evidence().is(kFixedLeader) && lag.node == kLeader;
    return (is_the_leader ? "the " : "") + format(lag.what, lag.node, lag.first, lag.second);
  }

 private:
  void compare_states(NodeSet absent) const {
    const DiskLog& leader = log(evidence().leader());
    const StateMachine& expected = ledger().state_at(leader.last(), leader);
    for (const NodeId node : evidence().nodes) {
      if (contains(absent, node)) continue;
      const ReplicatedLog& has = running_on(node)->log();
      if (has.sessions().size() != expected.sessions().size())
        violate("the sessions of {} differ from what the leader's log yields up to {}", node,
                leader.last());
      if (has.state() == expected.kv()) continue;
      Violated differs =
          violation("the state of {} differs from what the leader's log yields up to {}", node,
                    leader.last());
      add_difference(has.state(), expected.kv(), differs);
      verdict().violate(std::move(differs));
    }
  }

  // Adds a key in which the states differ, with both values.
  [[gnu::cold]] void add_difference(const Kv& has, const Kv& expected, Violated& to) const {
    for (const Kv* const state : {&has, &expected})
      for (const Kv::Entry* const entry : state->in_order()) {
        const std::string *own = has.find(entry->key), *right = expected.find(entry->key);
        if (own != nullptr && right != nullptr && *own == *right) continue;
        const std::string_view missing = "missing", both[] = {own == nullptr ? missing : *own,
                                                              right == nullptr ? missing : *right};
        constexpr std::size_t kWidth = 32;
        to.detail = format("{} is {}, but should be {}", shown(entry->key),
                           shown(reports::abbreviated(both[0], both, kWidth)),
                           shown(reports::abbreviated(both[1], both, kWidth)));
        return;
      }
  }

  // What the cluster is waiting for, as a format string and its arguments. They are formatted only
  // to report a violation.
  struct Lag {
    const char* what = nullptr;
    NodeId node = {};
    Lsn first = {}, second = {};
  };

  // Without a quorum followers still catch up with a fixed leader that has not restarted, but it
  // neither serves nor applies.
  Lag first_lag(NodeSet gone) const {
    const bool has_quorum = evidence().quorum_is_possible(gone);
    if (evidence().is(kFixedLeader) ? contains(gone, kLeader) : !has_quorum) return {};
    const NodeId leader = evidence().leader();
    if (leader.is_none()) return {"a leader to be elected"};
    if (!has_quorum && health().doubts_tail(leader)) return {};
    if (running_on(leader) == nullptr || health().doubts_tail(leader))
      if (const Lag lag = lag_of(leader, leader, false); lag.what != nullptr) return lag;
    const NodeSet absent = gone | evidence().stuck_in_doubt(gone);
    for (const NodeId node : evidence().nodes) {
      if (node == leader || contains(absent, node)) continue;
      if (const Lag lag = lag_of(node, leader, true); lag.what != nullptr) return lag;
    }
    if (has_quorum && !running_on(leader)->is_serving()) return {"{} to serve clients", leader};
    return lag_of(leader, leader, has_quorum);
  }

  Lag lag_of(NodeId node, NodeId leader, bool applies) const {
    const DiskLog& own = log(node);
    const Lsn last = log(leader).last();
    if (running_on(node) == nullptr) return {"{} to start", node};
    if (evidence().lacks_records(node)) return {"{} to recover its damaged log", node};
    if (health().doubts_tail(node)) return {"{} to learn whether it has lost records", node};
    if (own.last() > last)
      return {"{} to truncate its log, which ends at {}, to the leader's end, {}", node, own.last(),
              last};
    if (own.durable_lsn() != last)
      return {"{} to have {} on disk: it has {}", node, last, own.durable_lsn()};
    if (!own.has(last, log(leader).record(last).chain))
      return {"{} to copy the leader's log: its own differs, at {} or before", node, last};
    const Lsn applied = running_on(node)->log().applied();
    if (applies && applied != last)
      return {"{} to apply {}: it has applied {}", node, last, applied};
    return {};
  }
};

}  // namespace quorate::sim
