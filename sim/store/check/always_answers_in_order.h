// Finds answers that are out of order. An answer does not name its request, so the check looks for
// one that does not fit: it is of the wrong kind, comes before its request, or shows a state that
// the earlier requests did not leave.
//
// S11: On one connection, the n-th answer belongs to the n-th request, and requests take effect in
// that order. A read sees the connection's earlier writes that were answered OK, and none of its
// later writes.
#pragma once

#include <algorithm>
#include <vector>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysAnswersInOrder : public Guarantee {
 public:
  static constexpr About kAbout{
      "always_answers_in_order", "S11", kAnyLeader,
      "the requests of a connection are answered, and take effect, in their order"};

  void on(const event::RequestLogged& logged) const {
    if (logged.record.sequence < logged.line.appended && logged.exchange.lsn.is_none())
      violate("{} was written after a request that came later on the same connection",
              logged.record.lsn);
  }

  void on(const event::Answered& answered) const {
    const Request& request = answered.request;
    const bool is_fixed_read = evidence().is(kFixedLeader) && !request.is_write();  // never waits
    if (!answered.exchange.has_reached)
      violate("an answer left before its request had arrived: it belongs to another one");
    else if (!fits(answered.reply, request) ||
             (is_fixed_read && answered.outcome == Outcome::timeout))
      violate("a {} of \"{}\" was answered with {}: that answer belongs to another request",
              to_text(request.op), shown(request.key),
              kReplies[static_cast<int>(answered.reply.kind)]);
    else if (is_fixed_read && answered.outcome == Outcome::ok)
      judge_by_log(answered);
  }

  // Tracks only writes that were sent once: a retry may use another connection, and any of the
  // attempts may have taken effect.
  void on(const event::ExchangeEnded& ended) {
    const Request& request = ended.request;
    if (!evidence().is(kElectedLeader) || ended.answer.outcome != Outcome::ok) return;
    const std::size_t index =
        evidence().registers.history.key_of(request) * evidence().lines.size() + request.client;
    if (index >= own_writes_.size()) own_writes_.resize(2 * index + 1);
    OwnWrite& own = own_writes_[index];
    if (!request.is_write()) return judge_by_history(request, *ended.answer.reply, own);
    const bool took_effect = request.op != OperationKind::cas || ended.answer.changed();
    if (took_effect && request.tries == 1 && ended.record != nullptr && ended.record->lsn > own.lsn)
      own = {ended.record->lsn, now()};
  }

 private:
  struct OwnWrite {  // a client's newest confirmed write to a key
    Lsn lsn;
    Time ok_at;
  };
  static constexpr const char* kReplies[] = {"OK",      "a timeout",       "a count",
                                             "a value", "\"no such key\"", "a list"};

  [[gnu::noinline]] void judge_by_log(const event::Answered& read) const {
    const Lsn ok_before = read.exchange.ok_before;
    Lsn next_write;
    for (std::uint64_t n = read.request.nth + 1; n <= read.line.reached && next_write.is_none();
         ++n)
      next_write = read.line.exchange(n).lsn;
    if (next_write.is_none() && read.line.ok_lsn <= ok_before) return;
    const std::string& key = read.request.key;
    const StoreEvidence::Reading found =
        evidence().reading(key, read.reply, std::max(ok_before, read.line.ok_lsn), next_write);
    if (!found.too_late.is_none())
      violate("a read of \"{}\" showed {}, a later write on the same connection", shown(key),
              found.too_late);
    else if (found.missed > ok_before)
      violate(
          "a read of \"{}\" did not show {}, an earlier write on the same connection that was "
          "answered OK",
          shown(key), found.missed);
    else if (!found.is_right && evidence().reading(key, read.reply, ok_before, Lsn()).is_right)
      violate("a read of \"{}\" showed a later del on the same connection", shown(key));
  }

  // Writes that had ended before the read began are left to always_linearizable.
  [[gnu::noinline]] void judge_by_history(const Request& read, const RespReply& reply,
                                          const OwnWrite& own) const {
    if (read.tries == 1 && evidence().registers.history.found_own_later(read))
      violate("client {} read {} as its own later write on the same connection left it",
              read.client + 1, shown(read.key));
    if (own.lsn.is_none() || own.ok_at < read.began_at) return;
    const auto explains = [&](std::uint32_t index) {
      const Ledger::Entry& write = ledger().entry(index);
      const RecordView record = ledger().content(write);
      return write.lsn >= own.lsn && (is_update(record.op) || shows(reply, record));
    };
    const auto writes = ledger().writes_to(read.key);
    if (std::none_of(writes.rbegin(), writes.rend(), explains))
      violate(
          "client {} read {} as it was before {}, its own earlier write on the same connection, "
          "which was answered OK",
          read.client + 1, shown(read.key), own.lsn);
  }

  std::vector<OwnWrite> own_writes_;  // by key and client
};

}  // namespace quorate::sim
