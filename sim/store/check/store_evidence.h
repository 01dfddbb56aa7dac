// The evidence of the store's checks: what is on each disk, what is committed, and which requests
// are where on the wire.
//
// The checker keeps it up to date, and checks only read it. It comes from disks, wires and clients;
// a check that needs to look into a node is a Diagnostic (store_check.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/harness/check/evidence.h"
#include "sim/harness/linear/string_value.h"
#include "sim/harness/workload/registers.h"
#include "sim/store/check/backlog.h"
#include "sim/store/check/client_line.h"
#include "sim/store/check/ledger.h"
#include "sim/store/check/promises.h"
#include "sim/store/nodes/store_servers.h"

namespace quorate::sim {

class Health;

inline constexpr NodeId kLeader = NodeConfig::leader();  // in the profile with a fixed leader

// Why a node of StoreEvidence::stuck_in_doubt() need not recover.
inline constexpr std::string_view kStuckInDoubt = "a node in doubt waits for a lost one (B2b)";

// The part of the evidence that is plain numbers, which each run resets.
struct RunTotals {
  Backlog backlog;
  Promises promises;
  Lsn ok_lsn;  // the greatest LSN that a fixed leader has OK'd
  std::uint64_t ok_chain = 0;
  PerPeer<Lsn> ever_durable{};
  // Set while a node has yet to learn of a sync: its durable LSN before that sync.
  PerPeer<std::optional<Lsn>> unaware_after{};
  NodeSet starting = 0;     // nodes that are down, or still reading their logs
  NodeSet restarted = 0;    // nodes that were down since they last entered a generation
  NodeSet bit_flipped = 0;  // nodes damaged at rest, whether or not they lost a record
  NodeSet uncounted = 0;    // nodes whose durable records the ledger counts at their next ack
};

struct StoreEvidence : Evidence, RunTotals {
  const StoreServers* servers = nullptr;
  const Health* health = nullptr;
  PerPeer<DiskLog> logs;
  Ledger ledger;
  workload::Registers registers;  // its history is kept only where leaders are elected
  std::vector<ClientLine> lines;  // by client

  // Starts a run, and reuses the memory of the previous one.
  void begin(const World& of, const StoreServers& of_store, std::uint32_t clients,
             std::uint32_t pipeline);

  const NodeConfig& config() const { return servers->config(); }
  NodeId leader() const { return is(kFixedLeader) ? kLeader : world->who_leads(); }
  // Returns the simulation time at which the node's clock has advanced by `duration` from `since`.
  Time after(NodeId node, Time since, Duration duration) const {
    return world->clock(node).when(world->clock(node).shows(since) + duration);
  }
  Time deadline(NodeId node, const Exchange& exchange) const {
    return after(node, exchange.reached_at, config().write_timeout);
  }
  Lsn committed() const;
  Lsn last_lsn() const;  // the end of the leader's log, or committed() if there is no leader

  // Whether the node has lost durable records, its disk shows that, and they are not back yet.
  bool lacks_records(NodeId node) const {
    return logs[node].has_lost_tail() && !servers->hides_damage();
  }

  // Returns how damage or doubt exceeds the fault budget (B2b and B3 in
  // sim/docs/store/guarantees.md), given that the nodes of `gone` never come back. Returns an empty
  // string if they are within the budget.
  std::string_view why_beyond_budget(NodeSet gone) const;
  bool may_refuse_for_ever(NodeSet gone) const { return !why_beyond_budget(gone).empty(); }
  // Returns the nodes whose marks have that loss.
  NodeSet with_loss(TailLoss loss) const;
  // Returns the nodes that know that they lack records. One that is catching up counts only if some
  // disk was damaged: without that, a late start must not stop the cluster.
  NodeSet lacking() const;
  // Returns the nodes that count as down, because their doubt waits for one of `gone` (B2b).
  NodeSet stuck_in_doubt(NodeSet gone) const;

  // ---- where the leader is fixed
  int followers_holding(Lsn lsn, std::uint64_t chain) const {
    int count = 0;
    for (const NodeId node : std::span(nodes).subspan(1))
      count += logs[node].holds(lsn, chain) ? 1 : 0;
    return count;
  }
  // Whether the leader is in doubt, and can't hear from enough followers without those of `gone`.
  bool lacks_witnesses(NodeSet gone) const;
  // Returns the followers whose folders have another origin than that of `node`.
  NodeSet differing_from(NodeId node) const;
  // Returns the followers that the leader rejects, because all that knew its origin have lost it
  // (N4).
  NodeSet shut_out() const;
  bool is_on_quorum(Lsn lsn) const;  // asks about the leader's record at `lsn`

  // Returns the key's value after record `lsn` of the leader's log. Valid until the next record is
  // written.
  linear::StringValue value_at(std::string_view key, Lsn lsn) const;

  // A read's answer, compared with the writes to its key in the leader's log.
  struct Reading {
    bool is_right = false;
    Lsn shown = {};      // the write that a right answer shows, if any
    Lsn missed = {};     // a write that the answer should have included
    Lsn too_early = {};  // the write that the answer shows, if it is not on a quorum
    Lsn too_late = {};   // the write that the answer shows, if it is not before `before`
  };
  // The reply is right if it shows the state at an LSN in [from, before). `before` may be none.
  Reading reading(std::string_view key, const RespReply& reply, Lsn from, Lsn before) const;
};

constexpr bool is_update(Op op) { return op == Op::incr || op == Op::append; }
// Whether the record is what the request asks for.
bool is_record_of(const RecordView& record, const Request& request);
// Whether `reply` is what a read returns right after the record has taken effect. Requires
// !is_update(record.op).
bool shows(const RespReply& reply, const RecordView& record);

}  // namespace quorate::sim
