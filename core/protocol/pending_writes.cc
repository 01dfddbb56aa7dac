#include "core/protocol/pending_writes.h"

#include <algorithm>

namespace quorate {

void PendingWrites::applied(Lsn lsn, const WriteResult& result) {
  const auto first = waits_.begin() + static_cast<std::ptrdiff_t>(first_);
  const auto at = std::lower_bound(first, waits_.end(), lsn,
                                   [](const QuorumWait& wait, Lsn to) { return wait.lsn < to; });
  if (at != waits_.end() && at->lsn == lsn) at->result = result;
}

void PendingWrites::answer_front(Effects& out) {
  const QuorumWait& wait = front();
  const WriteResult result =
      wait.result.value_or(WriteResult{wait.counts ? ReplyKind::count : ReplyKind::ok, 0});
  const bool had_effect = result.kind == ReplyKind::ok || result.kind == ReplyKind::count;
  out.note(had_effect ? FactKind::write_answered : FactKind::request_refused, NodeId(), wait.lsn,
           had_effect ? 0 : static_cast<std::uint64_t>(result.kind), wait.client.value());
  out.reply({wait.client, wait.sequence, result.kind, result.count, 0, 0});
  drop_front();
}

void PendingWrites::drop_oldest() {
  const std::size_t at = first_to_end();
  if (at == first_)
    drop_front();
  else
    waits_.erase(waits_.begin() + static_cast<std::ptrdiff_t>(at));
}

void PendingWrites::give_up(Effects& out) {
  for (; !empty(); drop_front())
    out.refuse(front().client, front().sequence, {ReplyKind::deposed}, front().lsn);
}

void PendingWrites::refuse_after(Lsn last, Effects& out) {
  std::size_t kept = waits_.size();
  while (kept > first_ && waits_[kept - 1].lsn > last) --kept;
  for (std::size_t i = kept; i < waits_.size(); ++i)
    out.reply({waits_[i].client, waits_[i].sequence, ReplyKind::disk_full, 0, 0, 0});
  waits_.resize(kept);
  if (size() == 0) {
    waits_.clear();
    first_ = 0;
  }
}

// What is done with gives up its place as soon as it is half of all: under steady load there is
// always somebody who waits.
void PendingWrites::drop_front() {
  if (++first_ * 2 < waits_.size()) return;
  waits_.erase(waits_.begin(), waits_.begin() + static_cast<std::ptrdiff_t>(first_));
  first_ = 0;
}

}  // namespace quorate
