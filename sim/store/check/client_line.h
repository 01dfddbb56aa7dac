// A client's current connection, as seen on the wire: which requests were sent, which have reached
// the node, and which are answered. Answers come in the order of the requests.
#pragma once

#include <quorate/env.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/base/buffer.h"
#include "core/base/ids.h"
#include "sim/harness/workload/request.h"

namespace quorate::sim {

// One attempt of a request.
struct Exchange {
  const Request* request = nullptr;  // null once it is answered or given up
  Lsn ok_before = {};                // the greatest LSN that was OK'd when it was sent
  bool has_reached = false;          // its last byte is at the node's machine ...
  Time reached_at = {};              // ... since this time, or since the node could read it
  bool was_behind = false;           // it arrived while earlier requests were unanswered
  bool may_be_unread = false;        // backpressure may have kept the node from reading it (S6)
  Time answered_at = Time::never();  // when the first byte of the answer left
  Time counts_from = Time::never();  // set when a request before it times out; see last_restart()
  Lsn lsn = {};                      // where a fixed leader has appended it; none: not yet
  std::uint64_t chain = 0;
  std::uint64_t settled_before = 0;  // Backlog::settled() when it arrived
};

// The part of a ClientLine that is reset for each connection.
struct LineState {
  NodeId node = {};  // none: the node has gone down, and need not answer
  std::uint32_t pipe = 0;
  SocketId socket = {};    // the node's end; none: nothing has arrived there yet
  std::uint64_t sent = 0;  // this and the next three fields count requests
  std::uint64_t reached = 0;
  std::uint64_t appended = 0;
  std::uint64_t answered = 0;
  std::uint64_t answered_bytes = 0;  // the total size of the answered requests
  Lsn ok_lsn = {};                   // the greatest LSN that was OK'd on this connection
  // The last answer was a timeout, for an Exchange with `was_behind`.
  bool timed_out_last = false;
  // True while the node's socket is full, so that an answer that is ready can't be sent.
  bool is_blocked = false;
  Time blocked_since = Time::never();
  Time blocked_until = {};
  Time closed_at = Time::never();  // when the client closed the connection
  Time last_answer_at = {};        // when the last answer was complete

  // Returns the latest time from which the timeout of an unanswered request may count (S6).
  Time last_restart(const Exchange& exchange) const {
    return std::min(exchange.counts_from, std::max(exchange.reached_at, last_answer_at));
  }
};

struct ClientLine : LineState {
  // Requires that request `nth` is among the last ring.size() that were sent.
  Exchange& exchange(std::uint64_t nth) { return ring[nth & (ring.size() - 1)]; }
  const Exchange& exchange(std::uint64_t nth) const { return ring[nth & (ring.size() - 1)]; }
  void connect(NodeId to, std::uint32_t by_pipe) {
    static_cast<LineState&>(*this) = {to, by_pipe};
    partial.clear();
  }

  std::vector<Exchange> ring;  // its size is a power of two, no smaller than the pipeline
  Buffer partial;              // the bytes sent so far of an incomplete answer
};

}  // namespace quorate::sim
