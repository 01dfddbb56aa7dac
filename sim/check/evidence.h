// What the checks judge by: what is on each disk, what is committed, what was asked and answered.
//
// The checker keeps it up to date, and checks only read it. It comes from disks, wires and clients,
// not from what a node believes. Of users' replicas, whose formats are unknown, there is only what
// the clients saw and what `UnderTest` offers.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <vector>

#include "sim/check/backlog.h"
#include "sim/check/client_history.h"
#include "sim/check/client_line.h"
#include "sim/check/ledger.h"
#include "sim/linear/model.h"
#include "sim/linear/string_value.h"
#include "sim/world/world.h"

namespace quorate::sim {

// Kinds of node, as a set.
using Kinds = unsigned;
inline constexpr Kinds kFixedLeader = 1;    // the profile ack_quorum
inline constexpr Kinds kElectedLeader = 2;  // the profile replicated_log
inline constexpr Kinds kGuests = 4;         // users' replicas
inline constexpr Kinds kOwnNodes = kFixedLeader | kElectedLeader;

inline constexpr NodeId kLeader = NodeConfig::leader();  // where it is fixed

// The nodes that are judged.
struct UnderTest {
  Kinds kind = kFixedLeader;
  const linear::Model* model = nullptr;           // of a user's workload; null: registers
  std::function<std::string(NodeId)> state = {};  // of a guest that is up; empty: it doesn't say
};

struct AnswerCounts {
  std::uint64_t ok = 0, timeout = 0, error = 0, lost = 0;
};

// The part of the evidence that is plain numbers, which each run resets.
struct RunTotals {
  AnswerCounts answers;
  Backlog backlog;
  Time answered_at;     // when the last request ended
  Time written_at{-1};  // when the newest write began that was answered OK
  // What those writes took, as their clients saw it; least above most: there was none.
  std::int64_t least_write_us = std::numeric_limits<std::int64_t>::max();
  std::int64_t most_write_us = 0;
  Time must_succeed_from = Time::never();  // requests that begin from then on (L2)
  Time first_settling = Time::never();     // not put off by the writes that checks ask for

  Lsn ok_lsn;  // the greatest LSN that a fixed leader has OK'd
  std::uint64_t ok_chain = 0;
  PerNode<Lsn> ever_durable{};
  NodeSet starting = 0;          // down, or still reading their logs
  NodeSet restarted = 0;         // have been down since they last entered a generation
  NodeSet bit_flipped = 0;       // at rest, whether or not a record was lost
  NodeSet damaged = 0;           // have lost records to damage at rest
  bool damages_overlap = false;  // one was damaged before another had its log back
};

struct Evidence : RunTotals {
  const World* world = nullptr;
  UnderTest under_test;
  std::vector<NodeId> nodes;
  int quorum = 0;  // nodes that must hold a record, a fixed leader included
  PerNode<DiskLog> logs;
  Ledger ledger;
  std::vector<ClientLine> lines;  // by client
  ClientHistory history;          // not kept of a fixed leader, whose log gives the order
  struct Command {
    NodeId by;  // the first guest that carried it out; none: nobody has
    std::string text;
  };
  std::vector<Command> commands;  // by index - 1

  // Begins anew, in the storage of the run before.
  void begin(const World& of, const UnderTest& judged, std::uint32_t clients,
             std::uint32_t pipeline);

  bool is(Kinds kinds) const { return (under_test.kind & kinds) != 0; }
  Time now() const { return world->now(); }
  // Null while it is down or reads its log.
  const Node* running(NodeId node) const {
    return world->driver(node) == nullptr ? nullptr : world->driver(node)->node();
  }
  NodeId leader() const { return is(kFixedLeader) ? kLeader : world->who_leads(); }
  // When the node's own clock has run for that long.
  Time after(NodeId node, Time since, Duration duration) const {
    return world->clock(node).when(world->clock(node).shows(since) + duration);
  }
  Time deadline(NodeId node, const Exchange& exchange) const {
    return after(node, exchange.reached_at, world->config().write_timeout);
  }
  bool has_decided(NodeId node, FactKind kind) const;  // in the turn that is being told
  Lsn committed() const;
  Lsn last_lsn() const;  // the leader's

  // The budget of the fault model, where the nodes of `gone` are down for good.
  bool quorum_is_possible(NodeSet gone) const;
  bool may_refuse_for_ever(NodeSet gone) const;  // more is damaged than B3 allows
  NodeSet still_damaged() const;

  // ---- where the leader is fixed
  int followers_holding(Lsn lsn, std::uint64_t chain) const {
    int count = 0;
    for (const NodeId node : std::span(nodes).subspan(1))
      count += logs[node].holds(lsn, chain) ? 1 : 0;
    return count;
  }
  bool is_on_quorum(Lsn lsn) const;  // the leader's record there

  // What the key holds after that record of the leader's log. Good until the next is written.
  linear::StringValue value_at(std::string_view key, Lsn lsn) const;

  // A read's answer, compared with the writes to its key in the leader's log.
  struct Reading {
    bool is_right = false;
    Lsn missed = {};     // the write that it should have shown at least
    Lsn too_early = {};  // it shows this one, which is not on a quorum
    Lsn too_late = {};   // it shows this one, which is not before `before`
  };
  // It must show the state at `from` or later, and before `before` (none: there is no such limit).
  Reading reading(std::string_view key, const RespReply& reply, Lsn from, Lsn before) const;
};

constexpr bool is_update(Op op) { return op == Op::incr || op == Op::append; }
// Whether the record is what the request asks for.
bool is_record_of(const RecordView& record, const Request& request);
// Whether that is the answer to a read right after the record has taken effect. Requires one
// that is no update.
bool shows(const RespReply& reply, const RecordView& record);

}  // namespace quorate::sim
