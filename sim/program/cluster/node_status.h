// The role, the state and the excuses of each node during a run. The other parts of the cluster
// report to it and ask it, and keep none of these themselves.
//
// An excuse is a reason to tolerate the exit of a node's process (see end_rules.h). A life lasts
// from one start of a node's programs to their end.
//
// A spare counts as joined once it is a voting member, and has either answered a client or stayed
// up for 10 x `failover_ms`. In a role that gets no requests, 1 x `failover_ms` is enough.
#pragma once

#include <memory>

#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"
#include "sim/program/cluster/end_rules.h"
#include "sim/program/machines/leader_guess.h"
#include "sim/program/machines/machines.h"

namespace quorate::sim::program {

// The state of a node's programs. The World counts a node as up whenever its machine is.
enum class NodeState : std::uint8_t {
  down,
  unpowered,
  up,
  resting,   // a spare that was not added yet, or a node awaiting its restart after an excused end
  stopping,  // it was sent SIGTERM
  halted,    // the world is about to take it down
};

class NodeStatus {
 public:
  // Both arguments must outlive this object.
  // `never_forward`: the nodes that confirm a write only if they lead.
  NodeStatus(const System& system, const World& world, NodeSet never_forward = 0);
  NodeStatus(const NodeStatus&) = delete;
  NodeStatus& operator=(const NodeStatus&) = delete;

  // ---- state

  NodeState state(NodeId node) const { return all_[node].state; }
  // NodeState::up begins a new life.
  void enter(NodeId node, NodeState state);
  Time started_at(NodeId node) const { return all_[node].started_at; }
  // Returns when all processes of the node's machine were last killed.
  Time emptied_at(NodeId node) const { return all_[node].emptied_at; }
  // Returns whether the node has ever stayed up for `failovers` * `failover_ms` on its present
  // disk.
  bool has_stayed_up(NodeId node, std::int64_t failovers = 1) const;

  // ---- role

  const Role& role(NodeId node) const { return role_of(system_.roles, node); }
  // Returns whether the node's role has the key `leader` or `log_lines.leads`.
  bool announces_lead(NodeId node) const { return system_.settings_of(node).announces_lead(); }

  // Notes that the node has printed that it leads. In a role whose nodes do not, the leader is
  // guessed from the traffic (leader_guess.h).
  void leads(NodeId node);
  void sent(NodeId from, NodeId to);
  void asked_by_client(NodeId node);
  void answered_client(NodeId node);
  bool has_answered(NodeId node) const { return all_[node].has_answered; }
  void lost_processes(NodeId node);
  void wiped(NodeId node);
  void became_voter(NodeId node) { voters_ |= bit(node); }
  void removal_asked(NodeId node) { ++all_[node].removals; }
  // Notes that one request for the node's removal has certainly had no effect.
  void removal_refused(NodeId node) { --all_[node].removals; }
  void removed(NodeId node);
  // Notes a request to add the node, and returns whether it had been removed. `open_removals` is
  // the number of requests for its removal that have not ended.
  bool addition_asked(NodeId node, std::int64_t open_removals);

  // Returns when a client's machine has last sent bytes to the node.
  std::optional<Time> asked_at(NodeId node) const { return all_[node].asked_at; }
  // Returns none once that node has lost its processes.
  NodeId leader(const Role& of) const { return leaderships_[first_of(of.nodes)].leader; }
  // Returns the running nodes of the node's role to which no partition keeps it from sending,
  // itself included. Empty if it is down or paused.
  NodeSet reached_by(NodeId node) const;
  // Returns a number that grows with each new leader of the role. No two roles share a number.
  std::uint64_t term(const Role& of) const { return leaderships_[first_of(of.nodes)].term; }
  // Returns the voters of the node's role: its initial members, with the changes that are known to
  // have succeeded. The set is empty if the role's members never change.
  NodeSet voters(NodeId node) const { return voters_ & role(node).nodes; }
  // Returns the nodes whose removal was never asked for, or has certainly failed each time.
  NodeSet never_removed() const;
  // Returns whether the node runs `join`, because it is a spare or was wiped.
  bool joins(NodeId node) const { return all_[node].joins; }

  // ---- excuses; Circumstances says how long each one lasts

  void disk_error(NodeId node, DiskError error);
  void lost_process(NodeId node) { all_[node].lost_process_at = world_.now(); }
  void damaged(NodeId node) { all_[node].is_damaged = true; }
  // Notes that a fault has wiped the node's disk. The node counts as lost, since it may refuse to
  // rejoin.
  void lost_data(NodeId node) { all_[node].has_lost_data = true; }
  void set_overdue(NodeId node, bool is_overdue) { all_[node].is_overdue = is_overdue; }
  void final_read_began() { has_final_read_begun_ = true; }
  void write_confirmed();
  // Notes that the node need not answer in time before `until`.
  void delayed(NodeId node, Time until);

  // These two return the time of the last such event in the node's present life, or Time::never().
  Time disk_error_at(NodeId node) const { return all_[node].disk_error_at; }
  Time lost_process_at(NodeId node) const { return all_[node].lost_process_at; }
  // Returns whether the node has had no reason to be slow from `since` on.
  bool is_well_since(NodeId node, Time since) const;
  bool has_final_read_begun() const { return has_final_read_begun_; }
  bool has_confirmed_write() const { return has_confirmed_write_; }
  // Returns the voters whose machines are up, and that are not damaged, wiped by a fault or perhaps
  // removed.
  NodeSet healthy_nodes() const;
  // Returns the healthy nodes, and the wiped ones that have joined again.
  NodeSet working_nodes() const;
  // Returns whether the node's machine is up, and no fault has damaged or wiped its disk.
  bool is_intact(NodeId node) const {
    return world_.is_up(node) && !all_[node].is_damaged && !all_[node].has_lost_data;
  }
  bool are_voters_intact(const Role& of) const;
  // Returns whether, in each role, the healthy nodes are a majority of the voters, or at most
  // `may_lose` voters are unhealthy.
  bool has_healthy_majorities() const;
  // Describes what may keep the node from working, for a report. Empty if there is nothing.
  std::string harm_words(NodeId node) const;
  // Returns the excuses that are in force on the machine. A client's machine has none.
  Circumstances circumstances(Party machine) const;

 private:
  struct Node {
    NodeState state = NodeState::down;
    Time started_at, emptied_at, delayed_until;
    Time disk_error_at = Time::never(), lost_process_at = Time::never();
    std::optional<Time> asked_at;
    Duration longest_life;  // the longest finished life since the node was last wiped
    bool joins = false;
    bool has_answered = false;  // it has answered a client since it was last wiped
    bool is_damaged = false;
    bool has_had_disk_error = false;  // in any life since it was last wiped
    // The requests for its removal that may have an effect, and how many of them had ended when it
    // was last added again.
    std::int64_t removals = 0, past_removals = 0;
    bool is_removed = false;
    bool has_lost_data = false;
    bool is_overdue = false;

    bool may_be_removed() const { return removals > past_removals; }
  };
  struct Leadership {
    NodeId leader;
    std::uint64_t term = 0;
    std::unique_ptr<LeaderGuess> guess;  // null if the role's nodes announce their lead
  };

  Leadership& leadership_of(NodeId node) { return leaderships_[first_of(role(node).nodes)]; }
  void set_leader(Leadership& leadership, NodeId node);
  Duration present_life(NodeId node) const;
  NodeSet current_voters(const Role& of) const;
  bool is_newcomer(NodeId node) const;

  const System& system_;
  const World& world_;
  PerNode<Node> all_{};
  PerNode<Leadership> leaderships_{};  // by the first node of each role
  NodeId last_to_answer_;
  std::uint64_t term_ = 0;
  NodeSet voters_ = 0;
  bool has_confirmed_write_ = false, has_final_read_begun_ = false;
};

}  // namespace quorate::sim::program
