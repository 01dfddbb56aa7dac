// A follower makes its log equal to the leader's, from entries or from a snapshot.
//
// Messages may come late or twice, so it removes only entries that conflict with the leader's.
#pragma once

#include <algorithm>

#include "member.h"

namespace raft {

class Follower {
 public:
  explicit Follower(Member& member) : me_(member), log_(member.log) {}

  void on(Node leader, const Append& append) {
    Index index = append.previous.index;
    if (bug("compacted_is_conflict") && index < log_.snapshot().last.index)
      log_.truncate_after(me_.commit);
    if (bug("refuses_compacted_previous") && index < log_.snapshot().last.index)
      return me_.send(leader, Ack{append.stamp, false, index});
    if (bug("conflict_truncates_to_commit") && index <= log_.last_index() &&
        !log_.has(append.previous))
      log_.truncate_after(me_.commit);
    if (!log_.has(append.previous) && !(bug("accepts_any_heartbeat") && append.entries.empty()))
      return me_.send(leader, Ack{append.stamp, false, retry_after(index)});
    if (bug("truncates_matching_entries") && index >= me_.commit) log_.truncate_after(index);

    const Index was_durable = log_.durable_index();
    for (const Entry& entry : append.entries) {
      if (log_.has({entry.term, ++index})) continue;
      if (index <= log_.last_index()) {
        me_.host.reached("a conflicting tail is truncated");
        log_.truncate_after(bug("appends_behind_conflict") ? index : index - 1);
      }
      log_.append(entry);
    }

    // What follows `index` in this log has not been compared with the leader's.
    const Index checked = bug("commits_unchecked_tail") ? log_.last_index() : index;
    me_.commit = std::max(me_.commit, std::min({append.commit, checked, log_.last_index()}));
    if (bug("commit_goes_back")) me_.commit = std::min(append.commit, me_.commit);
    if (bug("acks_unchecked_tail")) index = log_.last_index();
    if (bug("acks_before_sync") || (bug("acks_heartbeat_before_sync") && append.entries.empty()))
      return me_.send_before_sync(leader, Ack{append.stamp, true, index});
    if (bug("truncation_keeps_durable_index") && log_.durable_index() < index &&
        index <= was_durable)
      return me_.send_before_sync(leader, Ack{append.stamp, true, index});
    me_.send(leader, Ack{append.stamp, true, index});
  }

  void on(Node leader, const Install& install) {
    const Position last = install.snapshot.last;
    if (last.index <= me_.commit) {
      if (bug("installs_old_snapshot")) me_.registers.load(install.snapshot.state);
    } else if (log_.has(last) && !bug("snapshot_drops_matching_tail")) {
      me_.commit = last.index;  // the entries after it may have been acknowledged
    } else if (bug("install_keeps_conflict") && last.index <= log_.last_index()) {
      log_.compact(last.index, install.snapshot.state);
      me_.load_snapshot();
    } else {
      me_.host.reached("a snapshot is installed");
      log_.install(install.snapshot);
      me_.load_snapshot();
    }
    const Ack ack{install.stamp, true, last.index};
    if (bug("acks_snapshot_before_sync")) return me_.send_before_sync(leader, ack);
    me_.send(leader, ack);
  }

 private:
  // Returns where the logs may still agree if they differ at `index`: before all uncommitted
  // entries of the conflicting term.
  Index retry_after(Index index) const {
    if (index > log_.last_index()) return log_.last_index();
    const Term conflicting = log_.position(index).term;
    Index before = index;
    while (before > me_.commit && log_.position(before).term == conflicting) --before;
    if (bug("repairs_only_short_tails") && index - before > 5) return log_.last_index();
    return before;
  }

  Member& me_;
  Log& log_;
};

}  // namespace raft
