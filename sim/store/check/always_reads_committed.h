// Compares the answers to GET, DEL, INCRBY and APPEND with the leader's log.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysReadsCommitted : public Guarantee {
 public:
  static constexpr About kAbout{"always_reads_committed", "S4", kFixedLeader,
                                "a read shows what is on a quorum, and nothing older than was OK'd "
                                "before it; del, incr and append count right"};

  void on(const event::Answered& answered) {
    if (answered.outcome != Outcome::ok) return;
    if (answered.request.op == OperationKind::del)
      removed(answered.request.key, answered.exchange.lsn, answered.reply.integer);
    if (answered.request.is_update() && !answered.exchange.lsn.is_none()) updated(answered);
    if (!answered.request.is_write()) read(answered);
  }

 private:
  [[gnu::noinline]] void read(const event::Answered& answered) {
    const std::string& key = answered.request.key;
    const StoreEvidence::Reading found =
        evidence().reading(key, answered.reply, answered.exchange.ok_before, Lsn());
    if (found.is_right) return must_keep(found.shown);
    if (!found.missed.is_none())
      violate("a read of \"{}\" did not show {}, which was answered OK before the read began",
              shown(key), found.missed);
    else if (!found.too_early.is_none())
      violate("a read of \"{}\" showed {} before it was on a quorum", shown(key), found.too_early);
    else
      violate("a read of \"{}\" showed a value that no client has written", shown(key));
  }

  // A write that a client has read must stay, even if it was never confirmed.
  void must_keep(Lsn lsn) {
    if (!seen_.is_none() && !log(kLeader).has(seen_, chain_of_seen_))
      violate("the leader answers a read without {}, which an earlier read had shown", seen_);
    if (lsn <= seen_) return;
    seen_ = lsn;
    chain_of_seen_ = log(kLeader).record(lsn).chain;
  }

  [[gnu::noinline]] void updated(const event::Answered& answered) const {
    const Request& update = answered.request;
    linear::StringValue value = evidence().value_at(update.key, answered.exchange.lsn.prev());
    const std::string right = update.op == OperationKind::incr ? value.increment(update.value)
                                                               : value.append(update.value);
    if (result_of(answered.reply) != right)
      violate("the {} of {} was answered {}, but its result is {}", verb_of(update),
              answered.exchange.lsn, result_of(answered.reply), right);
  }

  [[gnu::noinline]] void removed(std::string_view key, Lsn lsn, std::int64_t count) const {
    const bool was_absent = evidence().reading(key, RespReply(), lsn, lsn).is_right;
    if (count != (was_absent ? 0 : 1))
      violate("the del of {} was answered {}, but removed {}", lsn, count,
              was_absent ? "0 keys" : "1 key");
  }

  Lsn seen_;  // the latest write that a read has shown
  std::uint64_t chain_of_seen_ = 0;
};

}  // namespace quorate::sim
