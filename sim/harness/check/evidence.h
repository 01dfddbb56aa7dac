// The evidence that the checks of every kind of node have: what the clients asked and were told.
//
// The checker keeps it up to date, and checks only read it.
//
// To add a check: write sim/harness/check/always_NAME.h, which may use only the common events
// (sim/harness/check/events.h) and evidence, and list it in sim/harness/check/black_box_checker.cc.
// A check of the store goes into its list (sim/store/check/store_checks.h), and its clause into the
// guarantees (sim/docs/store/guarantees.md) and sim/store/check/store_clauses.cc. A check for
// programs alone is an `About` beside the code that judges it, as in
// sim/program/cluster/own_checks.h, and is listed in sim/program/program_kind.cc. Make the check
// fail in a test, for the store with a trial (sim/store/check/trial.h), and sweep the swarms for
// false alarms.
#pragma once

#include <bit>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/harness/check/read_error.h"
#include "sim/harness/spec/topology.h"
#include "sim/harness/workload/workload.h"
#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

struct AnswerCounts {
  std::uint64_t ok = 0, timeout = 0, error = 0, lost = 0;

  std::uint64_t total() const { return ok + timeout + error + lost; }
};

// The part of the evidence that is plain numbers, which each run resets.
struct ClientTotals {
  // The answers to the workload's requests, and to those that checks have added.
  AnswerCounts answers, added_answers;
  Time answered_at;     // when the last request ended
  Time written_at{-1};  // the start time of the newest successful write
  // Requests that begin from this time on must succeed (clause L2).
  Time must_succeed_from = Time::never();
  Duration recover_within;  // the faults end this long before `must_succeed_from`
  // The time of the first event::Settling; requests that checks add do not postpone it.
  Time first_settling = Time::never();
  // The times of the first fault, the first damaged disk, and the first permanent loss of a node.
  Time faults_from = Time::never(), damaged_from = Time::never(), lost_from = Time::never();
  Time endangered_at{-1};  // the time of the last fault that may harm a node's files
  NodeSet down_for_good = 0;
};

struct Evidence : ClientTotals {
  const World* world = nullptr;
  Topology topology = kWithElections;
  std::vector<NodeId> nodes;
  int quorum = 0;                          // nodes that must be up for a write to succeed
  workload::Workload* workload = nullptr;  // holds the history of the requests
  // Returns how a node that is up describes its state, or an empty string.
  std::function<std::string(NodeId)> state;
  ReadError read_error;  // since the last successful read; only programs have one

  // Resets the evidence for a new run, and reuses its storage.
  void begin(const World& of, const Topology& shape, workload::Workload& asked);
  void count(const Request& request, Outcome outcome);

  // Returns whether the run has this kind of leader: kFixedLeader or kElectedLeader.
  bool is(Features leader) const { return leader_ == leader; }
  Time now() const { return world->now(); }
  // Whether the cluster can go on although the nodes of `gone` never come back.
  bool quorum_is_possible(NodeSet gone) const {
    if (is(kFixedLeader) && contains(gone, topology.leader)) return false;
    for (const Role& role : topology.roles)
      if (count_of(gone & role.nodes) > role.serves_without) return false;
    return !topology.roles.empty() || std::ssize(nodes) - std::popcount(gone) >= quorum;
  }

 private:
  Features leader_ = kFixedLeader;
};

}  // namespace quorate::sim
