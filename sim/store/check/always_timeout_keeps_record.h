// Checks that the record of a write that timed out stays in the log. Only a crash before the sync,
// or damage at rest, may remove it.
#pragma once

#include <vector>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysTimeoutKeepsRecord : public Guarantee {
 public:
  static constexpr About kAbout{"always_timeout_keeps_record", "S5", kFixedLeader,
                                "the record of a write that timed out stays in the leader's log"};

  void on(const event::Answered& answered) {
    if (answered.outcome == Outcome::timeout && !answered.exchange.lsn.is_none())
      timed_out_.push_back(answered.exchange);
  }
  void on(const event::Damaged& damaged) {
    if (damaged.node == kLeader) timed_out_.clear();
  }

  void on(const event::LogShrank& shrank) {
    if (shrank.node != kLeader) return;
    const DiskLog& leader = log(kLeader);
    if (shrank.crashed)
      std::erase_if(timed_out_, [&](const Exchange& write) { return write.lsn > leader.last(); });
    for (const Exchange& write : timed_out_)
      if (!leader.has(write.lsn, write.chain))
        violate(
            "the leader removed {} from its log, though it had answered that write with a timeout",
            write.lsn);
  }

 private:
  std::vector<Exchange> timed_out_;
};

}  // namespace quorate::sim
