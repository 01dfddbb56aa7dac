// Tracks a starting node's *doubt*: it may have lost records (Loss, in sync_mark.h), and needs its
// peers to find out, or to get them back. While the doubt lasts:
// - a fixed leader enters no new generation before it has asked enough followers (restore.h);
// - a node that knows that it lacks records neither votes nor helps a fixed leader to restore its
//   log. It knows that if its loss is certain, or once it has met a leader with more records;
// - with elections, any other node's vote counts only if no member is missing from the election
//   (Ballot, in wire/message.h);
// - with elections, a node that has lost its promises acknowledges nothing before it has each
//   peer's hello, which tells it every generation that it may have forgotten.
// The doubt ends when the node has caught up with a leader, or when all hellos show that the
// cluster is new. It never ends by a timeout. sim/docs/store/recovery.md has the argument.
#pragma once

#include <cstdint>

#include "core/log/sync_mark.h"
#include "core/protocol/config.h"
#include "core/protocol/deadlines.h"
#include "core/protocol/effects.h"
#include "core/protocol/links.h"

namespace quorate {

class Doubt {
 public:
  Doubt() = default;
  // `has_records`: the node's own log shows that the cluster is not new.
  Doubt(const NodeConfig& config, const Loss& loss, bool has_records);

  const Loss& loss() const { return loss_; }
  bool lasts() const { return loss_.records != TailLoss::none; }
  bool is_certain() const { return loss_.records == TailLoss::certain; }
  // Whether the node has fallen behind, or its doubt has ended, and the mark does not say so yet.
  bool awaits_mark() const { return awaits_mark_; }
  void mark_stored() { awaits_mark_ = false; }
  // Whether the node's loss is unknown, and neither its own log nor any hello has shown a record.
  bool may_be_first_start() const {
    return loss_.records == TailLoss::unknown && !has_seen_records_;
  }
  // With elections: whether the node has lost its promises, and lacks the hello of some peer.
  bool awaits_hellos() const { return unheard_ != 0 && elects_; }
  // Returns the fact `doubt_lasts`, which says whom the node waits for. `leader` may be none.
  Fact wait(const Links& links, NodeId leader) const;

  // The next four require lasts().
  void start(Time now, Lsn last, Deadlines& deadlines, Effects& out) const;
  void connected(Time now, const PeerConnected& event, Deadlines& deadlines, Effects& out);
  // Sets DeadlineName::doubt, at which the node reports wait().
  void remind_later(Time now, Deadlines& deadlines) const;
  // `source` has records up to `last`, which this node lacks. Does nothing if it knows that.
  void fall_behind(NodeId source, Lsn last, Effects& out);
  // Does nothing unless the doubt lasts.
  void end(DoubtEnd why, Deadlines& deadlines, Effects& out);

 private:
  Loss loss_;
  bool awaits_mark_ = false;
  bool elects_ = false;
  bool has_seen_records_ = false;
  bool has_seen_generation_ = false;
  std::uint32_t peers_ = 0;    // All other members, a bit each as in Links.
  std::uint32_t unheard_ = 0;  // Those whose hellos matter, and have not come.
  Duration peer_silence_;
};

}  // namespace quorate
