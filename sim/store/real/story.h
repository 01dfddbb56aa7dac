// Turns the decisions (Facts) that several processes report into the lines of a demo, causes before
// effects.
//
// Each node's facts arrive in order, but a leader may seem to count an ack that its follower has
// not sent yet (fact_file.h). So a fact is *told* (processed, and printed if it has a line) only
// after its cause: a vote after the request, an election after its votes, an ack after the
// shipment, a quorum after its acks. No fact waits for a process that has ended. Lines are printed
// for elections, the steps of each write, and the return of a node:
//
//   leader: shipped record LSN=1, waiting for quorum (Q=1)
//   follower-1: ack LSN=1 status=OK
//   leader: quorum reached for LSN=1 (1/1 acks)
//
// With a fixed leader the output follows sim/docs/lesson.md: followers print only their acks,
// and an ack that the quorum did not need comes after the quorum. The ack of a slow follower is
// printed when it reaches the leader.
#pragma once

#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "core/protocol/facts.h"

namespace quorate::cli {

using LineSink = std::function<void(const std::string& line)>;

class Story {
 public:
  // The state of a node since its last start, according to the facts that the story has processed.
  struct Node {
    std::deque<Fact> untold;
    bool runs = true;
    bool is_catching_up = false;  // after a restart
    bool is_asked = false;        // a client's request is on its way to it
    bool has_truncated = false;
    std::set<NodeId> lost_peers;
    Lsn appended, durable;

    // The newest generation in which the node did each of these. To canvass is to ask for
    // pre-votes.
    std::uint64_t canvassed_in = 0, stood_in = 0, elected_in = 0;
    std::uint64_t would_vote_in = 0, voted_in = 0, follows_in = 0;

    // As a leader:
    bool serves = false;
    Lsn shipped, committed;
    std::set<NodeId> shipped_to;  // the peers that were sent records on their current connection

    // As a follower:
    NodeId follows;
    Lsn acked;     // the greatest LSN acknowledged to its present leader
    Lsn ack_told;  // the greatest LSN acknowledged to any leader
    bool awaits_reship = false;
  };

  // All members run at first.
  Story(Profile profile, std::uint32_t members, LineSink sink);

  void hear(NodeId node, const Fact& fact);
  void ended(NodeId node);
  void restarted(NodeId node);
  // Call it before a request is sent to `node`, so that its forwarding is printed before the
  // leader's work.
  void asks(NodeId node) { at(node).is_asked = !at(node).serves; }
  // From now on the appends and syncs of `node` are printed, too. NodeId() turns that off.
  void watch_disk(NodeId node) { watched_ = node; }
  // The acks of `follower` are delayed on their way, so they are told when they arrive. Requires a
  // fixed leader, and that no ack of `follower` is waiting to be told.
  void delay_acks_of(NodeId follower) { slow_ = follower; }

  // ---- what has been told so far

  const Node& of(NodeId node) const { return nodes_[node.value() - 1]; }
  // The running node that serves in the newest generation, or none.
  NodeId leader() const;
  Generation generation() const { return generation_; }
  // There is a leader, and all running nodes follow it and have acknowledged its whole log.
  bool is_replicated() const;
  // Returns whether is_replicated(), and the whole log is committed.
  bool is_settled() const;
  // The newest write with a final answer. A timeout is final only with a fixed leader, whose
  // clients don't repeat writes.
  Lsn answered() const { return answered_; }
  // How often a leader has answered reads.
  std::size_t reads() const { return reads_; }

 private:
  Node& at(NodeId node) { return nodes_[node.value() - 1]; }
  bool elects() const { return profile_ == Profile::replicated_log; }
  void tell_all();
  void tell(NodeId node, const Fact& fact);
  bool is_cause_told(NodeId node, const Fact& fact) const;
  bool is_spare_ack(NodeId node, const Fact& ack) const;
  bool has_line(NodeId node, const Fact& fact) const;
  std::string line_of(NodeId node, const Fact& fact) const;
  void note_role(NodeId node, const Fact& fact);
  void note_log(NodeId node, const Fact& fact);

  Profile profile_;
  LineSink sink_;
  std::vector<Node> nodes_;
  NodeId watched_;
  NodeId slow_;
  NodeId winner_;  // the leader of the newest generation
  Generation generation_;
  Lsn answered_;
  std::size_t reads_ = 0;
  std::uint64_t acks_needed_ = 0;
};

}  // namespace quorate::cli
