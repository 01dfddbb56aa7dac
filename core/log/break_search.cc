#include "core/log/break_search.h"

#include <algorithm>
#include <utility>

#include "core/log/log_walk.h"

namespace quorate {

ReadStop BreakSearch::read() {
  while (close_gap()) {
    const ByteCount from = reader_.at_;
    const ReadStop stop = reader_.read();
    if (stop.outcome != ReadOutcome::broken) return stop;
    if (!stop_ || stop.at != from) stop_ = stop;
    if (!pass_break()) break;
  }
  return stop_.value_or(ReadStop{ReadOutcome::end_of_file, wal_.end()});
}

bool BreakSearch::pass_break() {
  ByteCount& at = reader_.at_;
  if (at >= below_) return false;
  wal_.last_break_ = std::max(wal_.last_break_.value_or(ByteCount()), at);
  const SnapshotId& snapshot = wal_.snapshot();
  if (!reader_.gap_ && !snapshot.is_none() && at < wal_.note_.follows_at) {
    wal_.begin_behind(snapshot.lsn, snapshot.generation);  // It covers the broken records.
    covered_break_ = std::exchange(at, wal_.note_.follows_at);
    return true;
  }
  reader_.gap_ = reader_.log_end();
  at = next_note(wal_.mirror_, at, std::min(below_, wal_.end()));
  return at < below_;
}

bool BreakSearch::close_gap() {
  while (reader_.gap_) {
    const ByteCount at = reader_.at_;
    const ReadOutcome outcome = reader_.scan();
    if (outcome == ReadOutcome::end_of_file) return false;
    if (outcome != ReadOutcome::record) {
      // An unknown record may lie in a client's value, so it counts only if the gap stays.
      const bool has_unknown = stop_ && stop_->outcome == ReadOutcome::unknown_record;
      if (!has_unknown && (!stop_ || at < stop_->at || outcome == ReadOutcome::unknown_record))
        stop_ = {outcome, at};
      if (!pass_break()) return false;
    } else if (at < below_ && reader_.next_.record.op == Op::cut && !reader_.ignores_cut() &&
               reader_.replay_cut()) {
      reader_.gap_.reset();
      reader_.advance();
      wal_.last_break_ = wal_.last_break_.value_or(wal_.begin());
    } else {
      reader_.skip(/*may_lack_head=*/at < below_);
    }
    if (!reader_.gap_) stop_.reset();
  }
  return true;
}

}  // namespace quorate
