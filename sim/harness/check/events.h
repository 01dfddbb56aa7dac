// The events that a check of any kind of node can look at. The evidence already includes the event.
// References are valid only during the call.
#pragma once

#include <algorithm>
#include <span>

#include "sim/harness/check/evidence.h"

namespace quorate::sim::event {

struct TurnOver {
  NodeId node;
};
struct NodeDown {  // the node crashed, or stopped itself
  NodeId node;
  bool has_halted;
};
struct WroteToPeer {
  NodeId from;
  NodeId to;
  std::size_t bytes;
};
// The output in which a program reported a term or an entry. Both fields are empty for linked code.
struct Source {
  std::string_view log;   // the replicated log; terms and indexes are compared only within one
  std::string_view line;  // the program's line, for a violation to quote
};
struct Leads {
  NodeId node;
  std::uint64_t term;
  Source source = {};
};
// A node durably applied a command, as reported by TestHooks::applied() or by a log line.
struct CarriedOut {
  NodeId node;
  std::uint64_t index;
  std::string_view command;
  Source source = {};
};
struct StrayAnswer {
  NodeId node;
  const char* fault;
};
struct RequestBegan {
  const Request& request;
};
struct RequestSent {  // once for each attempt
  const Request& request;
};
struct RequestEnded {  // as seen by the client
  const Request& request;
  const Answer& answer;
};

struct FinalRead {
  Request read;
  Time at;
  bool reconnects = false;  // on a new connection, or in a new client program
};

// Sent to the checks after each step, once the clients are done and the faults are over. The run
// ends unless a check sets `next`.
struct Settling {
  enum class Next : std::uint8_t { end, wait, write, read, final_read };

  NodeSet gone;  // the nodes that are down permanently
  bool had_faults;
  bool may_write;  // a check may ask for another write, and that write must succeed
  Time faults_over_at;
  Time since;  // the later of `faults_over_at` and the time when the clients were done
  Duration within;
  bool may_read = false;  // like may_write
  NodeSet excused = 0;    // the nodes that may refuse all work
  NodeSet leaving = 0;    // the nodes whose removal was requested; they may have left
  mutable Next next = Next::end;
  mutable const FinalRead* final_read = nullptr;      // must stay valid until its request has ended
  mutable workload::Wish wish = workload::Wish::any;  // the kind of write, for Next::write
  mutable NodeId node = {};           // the only node to ask for that write; none: any
  mutable Time not_before = {};       // when that write is due
  mutable std::string_view key = {};  // the key of a Wish::probe; empty: the workload's choice

  // The deadline: `within` after the faults ended or the clients first finished, if later.
  Time first_deadline(const Evidence& evidence) const {
    return std::max(evidence.first_settling, faults_over_at) + within;
  }
};
struct RunEnded {
  NodeSet gone;
};

}  // namespace quorate::sim::event
