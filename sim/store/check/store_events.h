// The events that only the store's checks can look at, beside those of sim/harness/check/events.h.
// Unless said otherwise, the evidence already includes the event. References are good during the
// call.
#pragma once

#include <algorithm>

#include "sim/harness/check/events.h"
#include "sim/store/check/store_evidence.h"
#include "sim/store/nodes/stranger.h"

namespace quorate::sim::event {

// ---- disks and processes

struct Appended {  // any record
  NodeId node;
  const DiskLog::Added& added;
  Ledger::Writing writing;  // of a sound data record
};
struct Malformed {  // what it has appended is no continuation of its log
  NodeId node;
};
struct BecameDurable {
  NodeId node;
  bool contradicts_commit;
};
struct LogShrank {  // or may have: by a cut, or by a crash
  NodeId node;
  bool crashed;
};
struct Truncates {  // its file, before the evidence has it
  NodeId node;
  ByteCount size;
};
struct DropsHead {  // likewise
  NodeId node;
  ByteCount before;
};
struct Synced {  // likewise
  NodeId node;
  ByteCount up_to;
};
struct Damaged {  // at rest
  NodeId node;
};
struct WentDown {
  NodeId node;
};
struct Started {  // its process; Decided<FactKind::started> says that it has read its log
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
struct Corrupted {  // a frame, on its way
  NodeId node;
  NodeId peer;
};
struct Forged {  // a frame with another sender's name, on connections from that node
  NodeId node;
};
struct HungUp {  // on a connection that works
  NodeId node;
  NodeId peer;
};
// Told when the turn is over, and so after what the node wrote and said in it.
template <FactKind>
struct Decided : Fact {
  NodeId node;
};
struct Lull {};  // nothing more happens until a timer or an alarm goes off
// ---- clients

struct Reached {  // its last byte is at the node's machine
  const Exchange& exchange;
};
struct RequestLogged {  // by a fixed leader, before the line has it
  const ClientLine& line;
  const Exchange& exchange;
  const RecordView& record;
};
struct AnswerBegins {  // its first byte has left
  const ClientLine& line;
  const Exchange& exchange;
};
struct Answered {  // its last byte has left, before the line has it
  NodeId node;
  const ClientLine& line;
  const Exchange& exchange;
  const Request& request;
  const RespReply& reply;
  Outcome outcome;
  Time deadline;  // Time::never() for a success that is far from it
};
struct ClosedByNode {  // as the client learns
  const ClientLine& line;
};
struct ExchangeEnded : RequestEnded {
  const Exchange* unanswered;   // its last try, if that is still open
  const Ledger::Entry* record;  // of an OK'd write with a session, if it is committed
};
struct Visited {
  const VisitReport& report;
};

}  // namespace quorate::sim::event
