// Counts the disks that hold an OK'd write. A follower whose stored log was damaged still counts
// while it recovers, since no protocol can prevent bit rot.
#pragma once

#include "sim/store/check/store_check.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

class AlwaysOkIsOnQuorum : public Guarantee {
 public:
  static constexpr About kAbout{
      "always_ok_is_on_quorum", "S1", kFixedLeader,
      "a write that is OK'd is durable on a quorum, is what its client asked for, and stays"};

  void on(const event::RequestLogged& logged) const {
    if (!is_record_of(logged.record, *logged.exchange.request))
      violate("{} is not what its client asked for", logged.record.lsn);
  }

  void on(const event::Answered& answered) const {
    if (answered.outcome != Outcome::ok || !answered.request.is_write()) return;
    const Lsn lsn = answered.exchange.lsn;
    if (lsn.is_none()) return violate("a write was answered OK, but the leader never wrote it");
    const int holders = evidence().followers_holding(lsn, answered.exchange.chain);
    if (1 + holders < evidence().quorum)
      violate("the write of {} was answered OK when {}", lsn,
              too_few(lsn, answered.exchange.chain));
    if (lsn > log(kLeader).durable_lsn())
      violate("the write of {} was answered OK before the leader's own copy was durable", lsn);
  }

  void on(const event::LogShrank& shrank) const {
    const Lsn lsn = evidence().ok_lsn;
    if (lsn.is_none()) return;
    const bool is_recovering =
        log(kLeader).has_lost_tail() && contains(evidence().restarted, kLeader);
    if (!log(kLeader).has(lsn, evidence().ok_chain) && !is_recovering)
      violate("the leader no longer has {}, which was answered OK", lsn);
    const int holders = evidence().followers_holding(lsn, evidence().ok_chain);
    if (1 + holders < evidence().quorum)
      violate("{} was answered OK, then {} lost it and {}", lsn, shrank.node,
              too_few(lsn, evidence().ok_chain));
  }

 private:
  [[gnu::cold]] std::string too_few(Lsn lsn, std::uint64_t chain) const {
    const int holders = evidence().followers_holding(lsn, chain);
    std::string lacking;
    for (const NodeId node : std::span(evidence().nodes).subspan(1))
      if (holders > 0 && !log(node).holds(lsn, chain))
        lacking += format(lacking.empty() ? "; it is missing on {}" : " and {}", node);
    const std::string some = reports::counted(static_cast<unsigned>(holders), "follower");
    return format("{} had it on disk: a quorum is the leader and {}{}",
                  holders == 0 ? "no follower" : "only " + some,
                  reports::counted(static_cast<unsigned>(evidence().quorum - 1), "ack"), lacking);
  }
};

}  // namespace quorate::sim
