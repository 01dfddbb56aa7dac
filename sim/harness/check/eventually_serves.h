// Measures how long writes, and separately reads, go without a success once the faults are over.
// Measuring begins while the clients are still active. When they are done, a client reads until a
// read that began after the last fault succeeds, and then does the same with writes. The read comes
// first, since a write may repair what blocks reads, or hide a lost value. Each kind of write
// passed to tell_apart() is measured separately if it ever succeeded in the run, and is tried last.
//
// While the final reads have yet to look at the workload's keys, the write goes to a spare key. The
// writes of the workload's keys are then tried after those reads.
//
// Only a request that is tried after the deadline shows that the cluster has missed it. An earlier
// one may have been lost just before the cluster recovered.
//
// Before it is reported that programs have stopped serving, the request is tried at each healthy
// node, with up to 20 more tries for each.
#pragma once

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "sim/harness/check/check.h"
#include "sim/harness/check/write_kinds.h"
#include "sim/harness/world/voters.h"

namespace quorate::sim {

class EventuallyServes : public Check {
 public:
  static constexpr About kAbout{"eventually_serves", "L2", kAnyLeader,
                                "changes and reads succeed again when the faults are over"};
  // Chance decides whether an outage shows first in a read or in a write, so both are one group.
  static constexpr const char* kGroup = "requests do not succeed after the last fault";

  // Measures each of `kinds` separately. Call it before the first request.
  void tell_apart(const std::vector<WriteKind>& kinds) {
    for (const WriteKind& kind : kinds) others_.push_back({kind.noun, kind.op, kind.wish});
    if (!kinds.empty()) writes_.wish = workload::Wish::write;
  }

  // For clients that choose their nodes themselves. `have_skipped_node` returns whether some node
  // has received none of their writes (or reads, unless `of_writes`) after the time `since`.
  void await_each_node(std::function<bool(bool of_writes, Time since)> have_skipped_node) {
    have_skipped_node_ = std::move(have_skipped_node);
  }

  // Says whether the next Settling must leave the workload's keys as they are.
  void spare_keys(bool spares) { spares_keys_ = spares; }

  void on(const event::RequestBegan& began) {
    if (Service* const service = service_of(began.request)) ++service->open;
  }

  void on(const event::RequestSent& sent) {
    Service* const service = service_of(sent.request);
    if (service == nullptr || now() < service->outage.overdue_at) return;
    if (++service->outage.late_tries > kMostLateTries) report(*service);
  }

  void on(const event::RequestEnded& ended) {
    Service* const service = service_of(ended.request);
    if (service == nullptr) return;
    --service->open;
    service->has_last_failed = !ended.answer.may_have_served();
    if (!service->has_last_failed) {
      service->outage = {};
      Time& served_at = ended.request.is_probe ? probed_at_ : service->served_at;
      served_at = std::max(served_at, ended.request.began_at);
    } else if (ended.request.began_at >= service->outage.overdue_at) {
      report(*service);
    }
  }

  void on(const event::Settling& settling) const {
    if (settling.may_read && !reads_.works_since(settling.faults_over_at))
      settling.next = event::Settling::Next::read;
    else if (const Service* const due = settling.may_write ? next_write(settling) : nullptr) {
      settling.next = event::Settling::Next::write;
      settling.wish = spares_keys_ ? workload::Wish::probe : due->wish;
    }
  }

 private:
  // A client may have to ask several nodes before it finds the one that serves.
  static constexpr std::uint64_t kMostLateTries = 20;

  struct Outage {
    Duration length;
    Time overdue_at = Time::never();
    std::uint64_t late_tries = 0;
  };
  // One kind of request.
  struct Service {
    const char* noun = "";
    OperationKind op = OperationKind::set;
    workload::Wish wish = workload::Wish::any;
    Outage outage = {};  // since the last fault or the last success, whichever is later
    Time deadline = Time::never();
    Time counted_to = {};
    Time served_at{-1};  // when the newest successful request began
    std::uint64_t open = 0;
    bool has_last_failed = false;

    bool works_since(Time time) const { return !has_last_failed && served_at >= time; }
  };

  bool is_other(const Service& service) const {
    return &service != &reads_ && &service != &writes_;
  }
  // Returns whether `service` must recover. A kind of write in `others_` that has never succeeded
  // need not: that is missing evidence, whatever the faults.
  bool is_required(const Service& service) const {
    return !is_other(service) || service.served_at >= Time();
  }

  // Returns a kind of write that has not recovered yet, or null.
  const Service* next_write(const event::Settling& settling) const {
    const bool has_probed = !writes_.has_last_failed && probed_at_ >= settling.faults_over_at;
    if (!writes_.works_since(settling.faults_over_at) && !(spares_keys_ && has_probed))
      return &writes_;
    if (spares_keys_) return nullptr;
    for (const Service& other : others_)
      if (is_required(other) && !other.works_since(settling.faults_over_at)) return &other;
    return nullptr;
  }

  // Returns the request's Service, with its outage brought up to date. Returns null for a probe or
  // a read that is pinned to one node, since that node need not serve them.
  Service* service_of(const Request& request) {
    if (!request.pinned.is_none() && (request.is_probe || !request.is_write())) return nullptr;
    const auto other = std::ranges::find(others_, request.op, &Service::op);
    Service& service = other != others_.end() ? *other : request.is_write() ? writes_ : reads_;
    count_time(service);
    return &service;
  }

  // Adds the elapsed time to the outage. A gap between two requests counts in full only if it is
  // short, since rare requests say little about the time between them.
  void count_time(Service& service) const {
    const Time deadline = evidence().must_succeed_from;
    const Duration within = evidence().recover_within;
    Outage& outage = service.outage;
    if (std::exchange(service.deadline, deadline) != deadline) outage = {};  // another fault
    const Time counted_to = std::exchange(service.counted_to, now());
    if (deadline == Time::never() || now() + within <= deadline) return;
    const Duration passed = std::min(now() - counted_to, now() + within - deadline);
    const Duration most = service.open > 0 ? passed : microseconds(within.us() / 4);
    outage.length = outage.length + std::min(passed, most);
    if (outage.length > within) outage.overdue_at = std::min(outage.overdue_at, now());
  }

  // Returns a hint if the network may be too slow for the nodes' timeouts. Those are unknown, but
  // are rarely too short for a local network.
  std::string hint_on_delays() const {
    constexpr std::int64_t kLongRoundTripMs = 50;
    const std::int64_t round_trip_ms = 2 * world().settings().network.delay.us.min / 1000;
    if (evidence().faults_from != Time::never() || round_trip_ms < kLongRoundTripMs) return {};
    return format(
        "; a round trip takes {} ms or more, and both the nodes' own timeouts and "
        "`recover_within_ms` must allow for several",
        round_trip_ms);
  }

  std::uint32_t count_up(NodeSet nodes) const {
    std::uint32_t count = 0;
    for (const NodeId node : EachOf{nodes}) count += world().is_up(node) ? 1 : 0;
    return count;
  }

  // Says why the nodes that are down are no excuse.
  std::string hint_on_majority() const {
    const NodeSet members = world().roles().empty() ? Voters(world()).current() : world().nodes();
    const std::string counts = format(", with {} of {} {} up", count_up(members), count_of(members),
                                      members == world().nodes() ? "nodes" : "members");
    if (!world().roles().empty()) return counts + ": no role has lost more than it may";
    return counts +
           (count_up(members) == count_of(members)
                ? " and only other nodes down"
                : ": a majority has to be enough, unless the scenario has restart_all_after_ms");
  }

  // Returns whether the clients may merely have asked the wrong nodes.
  bool needs_more_tries(const Service& service) const {
    const Time since(service.outage.overdue_at.us() - evidence().recover_within.us() / 2);
    return have_skipped_node_ &&
           service.outage.late_tries <= kMostLateTries * evidence().nodes.size() &&
           have_skipped_node_(&service != &reads_, since);
  }

  void report(const Service& service) const {
    if (!is_required(service) || needs_more_tries(service)) return;
    // If plain writes fail as well, this is an outage like any other.
    const bool fails_alone = is_other(service) && !writes_.has_last_failed &&
                             writes_.served_at + evidence().recover_within >= service.deadline;
    const std::string group =
        fails_alone ? format("no {} succeeds after the last fault", service.noun) : kGroup;
    const bool are_all_up = count_up(world().nodes()) == world().node_count();
    verdict().violate({.check = kAbout.name,
                       .clause = kAbout.clause,
                       .sentence = format("no {} succeeds for {} ms {}{}", service.noun,
                                          evidence().recover_within.us() / 1000, kAfterFaults,
                                          are_all_up ? hint_on_delays() : hint_on_majority()),
                       .at = now(),
                       .anomaly = group + (are_all_up ? "" : ", with nodes down"),
                       .detail = &service == &reads_ ? evidence().read_error.words() : ""});
  }

  Service writes_{"write"};
  Service reads_{"read", OperationKind::get};
  std::vector<Service> others_;
  bool spares_keys_ = false;
  Time probed_at_{-1};  // when the newest successful write of a spare key began
  std::function<bool(bool, Time)> have_skipped_node_;
};

}  // namespace quorate::sim
