// The role of the leader: how it takes office, admits requests, and steps down. The path of a write
// is in write_path.h.
//
// In the profile ack_quorum the parts are: restoring (asking the followers for their logs, see
// restore.h), then taking a generation (durable before anything leaves), then waiting until what
// the log held at the start is on a quorum again, then serving. In the profile replicated_log the
// generation was taken by the candidate; the parts are: adopting (only under that election rule,
// see adoption.h), then a first entry of its own generation, then waiting until that is committed,
// and all before it, then serving, until it is over: a newer generation, a lost majority or a full
// disk ends it.
#pragma once

#include <optional>

#include "core/protocol/adoption.h"
#include "core/protocol/handover.h"
#include "core/protocol/leadership.h"
#include "core/protocol/node_state.h"
#include "core/protocol/progress.h"
#include "core/protocol/restore.h"
#include "core/protocol/write_path.h"

namespace quorate {

class Leader {
 public:
  explicit Leader(const NodeConfig& config) : writes_(config) {}

  // The leader of the profile ack_quorum starts.
  void start(NodeState& node, Time now, Effects& out);
  // An election is won, in the generation that the candidate took.
  void lead(NodeState& node, Time now, const BestLog& best, Effects& out);
  // Why it must step down, if it must. To be looked at after each step.
  std::optional<StepDown> is_over() const { return is_over_; }
  // Nobody waits for this leader any longer: tells its clients.
  void step_down(NodeState& node, Effects& out);

  void connected(NodeState& node, Time now, const PeerConnected& event, Effects& out);
  void gone(NodeState& node, Time now, NodeId peer, Effects& out);
  void message(NodeState& node, Time now, const PeerSaid& event, Effects& out);
  void synced(NodeState& node, Time now, Effects& out);
  // `writes`: the size of what was refused, if that was writes alone.
  void append_refused(NodeState& node, Time now, ByteCount writes, Effects& out);
  void deadline(NodeState& node, Time now, Effects& out);
  void request(NodeState& node, Time now, const ClientRequest& event, Effects& out);
  void turn_ended(NodeState& node, Time now, Effects& out);
  // Before it serves: applies one step of what is committed.
  void apply_backlog(NodeState& node, Effects& out);

  bool is_serving() const { return writes_.is_open() && !needs_acceptance_; }
  // See Node::is_crowded.
  bool is_crowded(const NodeState& node) const {
    return writes_.waiting() + leadership_.waiting() >= node.config.max_waits / 2;
  }
  // Is our snapshot on its way to a follower, or, before we serve, another's to us?
  Transfer transfer() const;
  // Does nothing unless a fixed leader is restoring its log.
  void continue_restore(NodeState& node, Time now, Effects& out);

 private:
  void begin_generation(NodeState& node, Time now, Effects& out);
  void overtake(NodeState& node, Generation generation, Effects& out);
  void take_office(NodeState& node, Time now, Effects& out);
  [[gnu::noinline]] void announce(NodeState& node, Time now, Effects& out);
  void greet(NodeState& node, Time now, Progress& follower, Effects& out);
  // Commits what it can, and begins to serve if that was all that was missing.
  void advance(NodeState& node, Effects& out);
  [[gnu::noinline]] void serve_if_ready(NodeState& node, Effects& out);
  // What must be committed before it serves: its log, and its own first entry if it needs one.
  Lsn first_awaited(const NodeState& node) const {
    return node.config.elects() || needs_entry_ ? generation_start_.next() : generation_start_;
  }

  [[gnu::noinline]] void other_message(NodeState& node, Time now, const PeerSaid& event,
                                       Effects& out);
  void heartbeat(NodeState& node, Time now, Effects& out);
  // Answers a write of a session, if that can be done without a new record. Returns whether it was.
  bool answer_repeat(const NodeState& node, const ClientRequest& event, Effects& out) const;
  // Answers reads that are confirmed. Returns whether those are all: the values of one turn have a
  // bound, or many large ones would take up the memory, and the time in which others must hear us.
  [[gnu::noinline]] bool answer_reads(NodeState& node, Effects& out);

  WritePath writes_;
  std::optional<Restore> restore_;
  std::optional<Adoption> adoption_;
  Leadership leadership_;  // of the profile replicated_log
  Handover handover_;      // likewise
  std::optional<StepDown> is_over_;
  Lsn generation_start_;    // the log's last when this generation began
  bool announced_ = false;  // the generation is durable: we may speak
  // Even with an empty log it waits for the acks of a quorum, so that a generation with records is
  // known to a quorum. Otherwise it could take that generation again after the loss of its tail.
  // Only a first generation that has begun without any doubt need not wait.
  bool needs_acceptance_ = false;
  // A fixed leader has restored a log in doubt, and a later generation may have written other
  // records at its end. Those would win the next restore, so a noop must outrank them before a
  // reader sees this log (Raft, figure 8).
  bool needs_entry_ = false;
};

}  // namespace quorate
