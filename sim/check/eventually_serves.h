// Measures how long writes go without a success once the faults are over, while clients are still
// at work and after that: a client writes on until its last write, after the last fault, succeeds.
//
// Only a write that is tried after the deadline shows that the cluster has missed it. An earlier
// one may have been lost just before the cluster recovered.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/check/check.h"

namespace quorate::sim {

class EventuallyServes : public Check {
 public:
  static constexpr About kAbout{"eventually_serves", "L2", kAnyLeader,
                                "a change succeeds again when the faults are over"};

  void on(const event::RequestBegan& began) {
    if (!began.request.is_write()) return;
    count_time();
    ++open_;
  }

  void on(const event::RequestSent& sent) {
    if (!sent.request.is_write()) return;
    count_time();
    if (now() >= outage_.overdue_at && ++outage_.late_tries > kMostLateTries) report();
  }

  void on(const event::RequestEnded& ended) {
    if (!ended.request.is_write() || !ended.request.has_begun) return;
    count_time();
    --open_;
    has_last_failed_ = ended.answer.outcome != Outcome::ok;
    if (!has_last_failed_)
      outage_ = {};
    else if (ended.request.began_at >= outage_.overdue_at)
      report();
  }

  void on(const event::Settling& settling) const {
    if (settling.may_write && (has_last_failed_ || evidence().written_at < settling.faults_over_at))
      settling.next = event::Settling::Next::write;
  }

 private:
  // A client may have to ask several nodes before it finds the one that serves.
  static constexpr std::uint64_t kMostLateTries = 20;

  struct Outage {
    Duration length;
    Time overdue_at = Time::never();
    std::uint64_t late_tries = 0;
  };

  // A pause between two writes counts in full only if it is short: rare writes say little about it.
  void count_time() {
    const Time deadline = evidence().must_succeed_from;
    const Duration within = evidence().recover_within;
    if (std::exchange(deadline_, deadline) != deadline) outage_ = {};  // there was another fault
    const Time counted_to = std::exchange(counted_to_, now());
    if (deadline == Time::never() || now() + within <= deadline) return;
    const Duration passed = std::min(now() - counted_to, now() + within - deadline);
    const Duration most = open_ > 0 ? passed : microseconds(within.us() / 4);
    outage_.length = outage_.length + std::min(passed, most);
    if (outage_.length > within) outage_.overdue_at = std::min(outage_.overdue_at, now());
  }

  void report() const {
    const std::vector<NodeId>& all = evidence().nodes;
    const auto up = std::ranges::count_if(all, [this](NodeId node) { return world().is_up(node); });
    const std::string hint = format(
        ", with {} of {} nodes up: a majority has to be enough, unless the scenario has "
        "restart_all_after_ms",
        up, all.size());
    violate("no change succeeds for {} ms after the last fault{}",
            evidence().recover_within.us() / 1000, up == std::ssize(all) ? "" : hint);
  }

  Outage outage_;  // since the last fault or the last success, whichever is later
  Time deadline_ = Time::never();
  Time counted_to_;
  std::uint64_t open_ = 0;  // writes
  bool has_last_failed_ = false;
};

}  // namespace quorate::sim
