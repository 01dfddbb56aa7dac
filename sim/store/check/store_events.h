// The events that only the store's checks can look at, beside those of sim/harness/check/events.h.
// Unless noted otherwise, StoreEvidence already reflects the event. References are valid only
// during the call.
#pragma once

#include <algorithm>

#include "sim/harness/check/events.h"
#include "sim/store/check/store_evidence.h"
#include "sim/store/nodes/stranger.h"

namespace quorate::sim::event {

// ---- disks and processes

struct Appended {  // the node has appended a record of any kind
  NodeId node;
  const DiskLog::Added& added;
  Ledger::Writing writing;  // meaningful only for a data record with a valid CRC
};
struct Malformed {  // the node has appended bytes that do not continue its log
  NodeId node;
};
struct BecameDurable {
  NodeId node;
  bool contradicts_commit;
};
struct LogShrank {  // a cut or a crash may have shortened the log
  NodeId node;
  bool crashed;
};
struct Truncates {  // the node truncates its file; not yet in the evidence
  NodeId node;
  ByteCount size;
};
struct DropsHead {  // the node drops the start of its file; not yet in the evidence
  NodeId node;
  ByteCount before;
};
struct Synced {  // a sync is complete; not yet in the evidence
  NodeId node;
  ByteCount up_to;
};
struct Damaged {  // the node's file was damaged at rest
  NodeId node;
};
struct WentDown {
  NodeId node;
};
struct Started {  // the process has started; Decided<FactKind::started>: it has read its log
  NodeId node;
};

// ---- what nodes say and decide

struct Said {
  NodeId node;
  NodeId peer;
  TappedKind kind;
  const TappedFrame& frame;

  bool is(TappedKind wanted) const { return kind == wanted; }
  bool leads() const { return is(TappedKind::ship) || is(TappedKind::confirm); }
  bool acknowledges() const {
    return is(TappedKind::ack) && frame.status == 0 && !frame.lsn.is_none();
  }
  bool stands() const { return is(TappedKind::vote_request) && !frame.is_pre; }
  bool votes() const { return is(TappedKind::vote) && frame.granted && !frame.is_pre; }
};
struct ForeignerSaid {  // In place of Said, if the node runs on another cluster's folder.
  NodeId node;
  NodeId peer;
  TappedKind kind;
};
struct Corrupted {  // a frame from `node` to `peer` was damaged in transit
  NodeId node;
  NodeId peer;
};
struct Forged {  // a frame with a false sender id is injected on connections from `node`
  NodeId node;
};
struct HungUp {  // the node has closed a working connection
  NodeId node;
  NodeId peer;
};
// A decision of a node (core/protocol/facts.h). It is reported at the end of the turn, and so after
// the turn's writes and frames.
template <FactKind>
struct Decided : Fact {
  NodeId node;
};
struct Lull {};  // nothing more happens until a timer or an alarm goes off
// ---- clients

struct Reached {  // a request's last byte has arrived at the node's machine
  const Exchange& exchange;
};
struct RequestLogged {  // a fixed leader has appended the request; `line` is not updated yet
  const ClientLine& line;
  const Exchange& exchange;
  const RecordView& record;
};
struct AnswerBegins {  // an answer's first byte has left the node
  const ClientLine& line;
  const Exchange& exchange;
};
struct Answered {  // an answer's last byte has left the node; `line` is not updated yet
  NodeId node;
  const ClientLine& line;
  const Exchange& exchange;
  const Request& request;
  const RespReply& reply;
  Outcome outcome;
  Time deadline;  // Time::never() for a success long before the deadline
};
struct ClosedByNode {  // the client learns that the node has closed the connection
  const ClientLine& line;
};
struct ExchangeEnded : RequestEnded {
  const Exchange* unanswered;   // the request's last attempt if it is unanswered, or null
  const Ledger::Entry* record;  // the committed record of an OK'd write with a session, or null
};
struct Visited {
  const VisitReport& report;
};

}  // namespace quorate::sim::event
