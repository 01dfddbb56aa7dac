// Tracks a starting node's *doubt*: it may have lost the end of its log (tail_loss.h), and needs
// its peers to find out.
//
// A lost tail may have held records that the node acknowledged, votes, and generations. So while
// the doubt lasts:
// - a fixed leader enters no new generation before it has asked its followers (restore.h);
// - with elections, a node acknowledges nothing before it has each peer's hello, which tells it
//   every generation that it may have forgotten, and its vote counts only if no member is missing
//   from the election (Ballot, in wire/message.h);
// - a node whose loss is certain neither votes nor helps a fixed leader to restore its log.
// The doubt ends when the node has caught up with a leader. sim/docs/store/recovery.md has the
// argument, and explains why a loss that is merely possible also ends with a timeout.
#pragma once

#include <cstdint>

#include "core/log/tail_loss.h"
#include "core/protocol/config.h"
#include "core/protocol/deadlines.h"
#include "core/protocol/effects.h"

namespace quorate {

class Doubt {
 public:
  Doubt() = default;
  // `has_records`: the node's own log shows that the cluster is not new.
  Doubt(const NodeConfig& config, TailLoss loss, bool has_records);

  TailLoss loss() const { return loss_; }
  bool lasts() const { return loss_ != TailLoss::none; }
  bool is_certain() const { return loss_ == TailLoss::certain; }
  // Whether the node's loss is unknown, and neither its own log nor any hello has shown a record.
  bool may_be_first_start() const { return loss_ == TailLoss::unknown && !has_seen_records_; }
  // Whether a crash or the cluster's first start explains what the node has found. Only then may
  // it go on without the peers that could prove otherwise.
  bool is_explicable() const { return loss_ <= TailLoss::possible || may_be_first_start(); }
  // With elections: whether the node is in doubt, and lacks the hello of some peer.
  bool awaits_hellos() const { return unheard_ != 0 && elects_; }
  // Whether `doubt_timeout` has passed since the node heard from a quorum.
  bool has_timed_out() const { return has_timed_out_; }

  // The next two require lasts(). Call time_out() when DeadlineName::doubt is due.
  void connected(Time now, const PeerConnected& event, Deadlines& deadlines, Effects& out);
  void time_out(Deadlines& deadlines, Effects& out);
  // Does nothing unless the doubt lasts.
  void end(DoubtEnd why, Deadlines& deadlines, Effects& out);

 private:
  TailLoss loss_ = TailLoss::none;
  bool elects_ = false;
  bool has_seen_records_ = false;
  bool has_seen_generation_ = false;
  bool has_timed_out_ = false;
  std::uint32_t unheard_ = 0;  // A bit for each peer, as in Links.
  int short_of_quorum_ = 0;    // The hellos still needed before the timeout starts.
  Duration timeout_;
};

}  // namespace quorate
