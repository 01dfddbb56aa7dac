// The writes that a leader has not answered yet, in the order of their LSNs.
//
// All have the same timeout, so their deadlines come in the order in which they began. Each wait
// ends in exactly one answer: at the quorum, at the deadline, or at once when the disk refused the
// record.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/protocol/begin_order.h"
#include "core/protocol/effects.h"
#include "core/protocol/rules.h"

namespace quorate {

// The lesson's repl_wait_quorum() as a value. The acks are in the followers' Progress, and the
// high-water mark says up to where they make a quorum.
struct QuorumWait {
  Lsn lsn;
  Time began;
  ClientId client;
  std::uint64_t sequence = 0;              // of the request on its connection
  bool counts = false;                     // answered with a number, not with OK
  std::optional<WriteResult> result = {};  // since its record was applied
};

class PendingWrites {
 public:
  bool empty() const { return waits_.empty(); }
  std::size_t size() const { return waits_.size() - first_; }
  // What it takes up, in waits: at most twice as many as there are, and one.
  std::size_t places() const { return waits_.size(); }

  void push(const QuorumWait& wait) {
    order_.listed(wait.began, size());
    quorate::push(waits_, wait);
  }

  // The record of that LSN was applied, and this came of it: so is who waits for it to be answered.
  void applied(Lsn lsn, const WriteResult& result);
  // Answers those that may be answered. While records are being applied, `up_to` is the last that
  // was: those behind it don't know their answers yet.
  void answer(const Rules& rules, Lsn high_water_mark, std::optional<Lsn> up_to, Effects& out) {
    while (!empty() && rules.may_answer(front().lsn, high_water_mark)) {
      if (up_to && front().lsn > *up_to) return;
      answer_front(out);
    }
  }

  // The wait that began first, and so has the first deadline. Both require !empty().
  QuorumWait& oldest() { return waits_[first_to_end()]; }
  void drop_oldest();

  // Their leader leads no longer: whether they will be committed is open.
  void give_up(Effects& out);

  // The disk took nothing behind `last`: those writes have not happened.
  void refuse_after(Lsn last, Effects& out);

 private:
  const QuorumWait& front() const { return waits_[first_]; }
  // Whose deadline is first.
  std::size_t first_to_end() const {
    return first_ + order_.first(std::span<const QuorumWait>(waits_).subspan(first_));
  }
  void answer_front(Effects& out);
  void drop_front();

  std::vector<QuorumWait> waits_;  // those before first_ are done with: less than half of them
  std::size_t first_ = 0;
  BeginOrder order_;
};

}  // namespace quorate
