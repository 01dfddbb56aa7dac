// What do all roles of a node share? Its configuration, rules, log, links and deadlines.
//
// A value: copying it copies the node. Only the roles (leader.h, follower.h) and Node touch it, one
// step at a time.
#pragma once

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/config.h"
#include "core/protocol/deadlines.h"
#include "core/protocol/doubt.h"
#include "core/protocol/effects.h"
#include "core/protocol/links.h"
#include "core/protocol/origin_search.h"
#include "core/protocol/replicated_log.h"
#include "core/protocol/rules.h"

// Asserts an invariant of the protocol, in real nodes too: a node that has broken one must stop
// before it tells anybody. No input may trip one, so a peer's claim is validated before it is used.
#define QUORATE_INVARIANT(node, condition, sentence)                   \
  do {                                                                 \
    if (!(condition)) [[unlikely]]                                     \
      (node).fail_assertion(__FILE__, __LINE__, #condition, sentence); \
  } while (false)

namespace quorate {

struct NodeState {
  NodeState() = default;
  NodeState(const NodeConfig& own, const Rules& followed, Wal wal)
      : config(own),
        rules(&followed),
        log(std::move(wal),
            own.elects() ? StateMachine(followed, own.max_sessions) : StateMachine(),
            own.step_bytes),
        links(own),
        high_water_mark(log.applied()) {}  // what a snapshot holds is committed

  NodeConfig config;
  const Rules* rules = nullptr;  // outlives the node; never changes
  ReplicatedLog log;
  Links links;
  Deadlines deadlines;
  Doubt doubt;
  // As far as this node knows. It goes back only where the disk refused what it was learned with.
  Lsn high_water_mark;
  Time snapshot_put_off;  // until then none is taken: the disk had no room for the last one
  Time woken_last;        // when the step before this one was
  // With elections: since when its generation or vote has waited to become durable.
  Time promised_at = Time::never();
  std::uint64_t election_draws = 0;  // deadlines drawn so far
  // Work is left that takes more than one turn. Node::take_step clears this, and whoever still has
  // some after the step sets it again.
  bool has_long_work = false;
  bool started_damaged = false;
  OriginSearch origin_search;  // open while a fixed leader has neither found a log nor begun one
  // The first one, unless config.asserts_invariants. No decision depends on it.
  mutable std::string failed_assertion;

  [[gnu::cold, gnu::noinline]] void fail_assertion(const char* file, int line,
                                                   const char* condition,
                                                   const char* sentence) const {
    if (config.asserts_invariants) invariant_broken(file, line, condition, sentence);
    if (failed_assertion.empty())
      failed_assertion = invariant_text(file, line, condition, sentence);
  }

  bool planted(Bug bug) const { return rules->planted(bug); }

  // Has its log begun, so that it stays with its origin?
  bool has_origin() const {
    return config.is_leader() ? !origin_search.is_open() : log.has_begun();
  }
  // Returns the cluster number that its peers must fit.
  std::uint64_t binding_cluster() const {
    return has_origin() ? config.cluster : without_origin(config.cluster);
  }
  // Whether its durable records may be fewer than it has acknowledged: it has lost some, or the log
  // begins with a snapshot that is not durable yet.
  bool is_restoring() const {
    return doubt.loss().lacks_records() || log.awaits_durable_snapshot();
  }
  // Returns the generation and LSN of its last durable record, by which logs are ranked. A node
  // that is catching up knows that the cluster has records, so it outranks an empty log.
  std::pair<Generation, Lsn> rank() const {
    const Generation least(doubt.loss().is_behind ? 1 : 0);
    return {std::max(log.wal().generation_at(log.durable()), least), log.durable()};
  }
  // Whether it must copy nothing yet: after a kill, a mark that does not say that it is catching up
  // would let the first records pass for the whole log.
  bool must_store_mark() const {
    return doubt.awaits_mark() && doubt.lasts() && !planted(Bug::copies_before_its_mark);
  }
  // Call it before the node copies the records up to `last` that it lacks, and `source` has.
  void fall_behind(NodeId source, Lsn last, Effects& out) {
    if (!planted(Bug::fragment_passes_for_whole)) doubt.fall_behind(source, last, out);
  }
  // Whether it may have forgotten a newer generation, and so must not back a leader.
  bool awaits_hellos() const {
    return doubt.awaits_hellos() && !planted(Bug::backs_leader_with_lost_tail);
  }

  // Returns whether `peer` may replace the records after `keep`. No correct peer disputes a
  // committed record, so this node hangs up on one that does, and keeps its copy.
  bool may_replace_after(Lsn keep, NodeId peer, Effects& out) const {
    if (keep >= high_water_mark) return true;
    out.note(FactKind::commit_disputed, peer, keep.next());
    out.hang_up(peer);
    return false;
  }
  // Takes back all after `keep`, as ReplicatedLog::cut, and notes it.
  void cut(Lsn keep, Effects& out) {
    QUORATE_INVARIANT(*this, keep >= high_water_mark, "nothing committed is truncated");
    const Lsn before = log.last();
    const bool rebuilt = log.cut(keep, !planted(Bug::keeps_state_after_cut));
    out.note(FactKind::log_cut, NodeId(), keep, before.value());
    if (rebuilt) state_rebuilt(keep, out);
  }
  // The state was built anew, and should reach `up_to`.
  void state_rebuilt(Lsn up_to, Effects& out) {
    out.note(FactKind::state_rebuilt, NodeId(), log.applied());
    if (log.has_garbage() || log.applied() < up_to) has_long_work = true;
  }

  // Returns the time from which the timeout counts of a request that has its turn now.
  Time began(Time now, const ClientRequest& request) const {
    const Duration counted(request.waited.us() - request.uncounted.us());
    return now + Duration(-rules->counts_as_waited(counted).us());
  }
  // Returns when a request times out whose timeout counts from `began`: began + write_timeout.
  Time deadline_of(Time began) const {
    return rules->wait_deadline(began, config.write_timeout, woken_last);
  }

  // Answers a read with what is applied here.
  void read(ClientId client, std::uint64_t sequence, std::string_view key, Effects& out) const {
    Reply reply{client, sequence, ReplyKind::nil, 0, 0, 0};
    if (const std::string* value = log.state().find(key)) {
      reply.kind = ReplyKind::value;
      reply.value_at = out.values.size();
      reply.value_size = value->size();
      append_bytes(out.values, as_bytes(*value));
    }
    out.reply(reply);
  }

  // A message with bytes that are not in the log: those of out.payloads from `at` on, if any.
  void send_payload(NodeId to, const MessageBody& body, Time now, Effects& out, std::size_t at) {
    send(to, body, now, out);
    out.sends.back().payload_at = at;
    out.sends.back().payload_size = out.payloads.size() - at;
  }
  // Filled in place: a processor stalls on copying what it has just written field by field.
  template <class Body>
  void send(NodeId to, const Body& body, Time now, Effects& out, ByteCount from_byte = {},
            ByteCount to_byte = {}) {
    links.sent(to, now);
    static constexpr Send kBlank{};
    push(out.sends, kBlank);
    Send& added = out.sends.back();
    added.to = to;
    added.message.from = config.id;
    added.message.generation = log.generation();
    added.message.body = body;
    added.from_byte = from_byte;
    added.to_byte = to_byte;
  }
};

}  // namespace quorate
