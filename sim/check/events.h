// The events that a check can look at. Unless said otherwise, the evidence already includes the
// event. References are good during the call.
#pragma once

#include <algorithm>

#include "sim/check/evidence.h"
#include "sim/client/stranger.h"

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
struct TurnOver {
  NodeId node;
};
struct Lull {};      // nothing more happens until a timer or an alarm goes off
struct CarriedOut {  // by a guest, durably
  NodeId node;
  std::uint64_t index;
  std::string_view command;
};

// ---- clients

struct Reached {  // its last byte is at the node's machine
  const ClientLine& line;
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
struct StrayAnswer {
  NodeId node;
  const char* fault;
};
struct ClosedByNode {  // as the client learns
  const ClientLine& line;
};
struct RequestEnded {  // at its client
  const Request& request;
  const Answer& answer;
  const Exchange* unanswered;   // its last try, if that is still open
  const Ledger::Entry* record;  // of an OK'd write with a session, if it is committed
};
struct Visited {
  const VisitReport& report;
};

// ---- the end

// Told after each step once the clients are done and the faults are over. The run ends unless a
// check asks for more.
struct Settling {
  enum class Next : std::uint8_t { end, wait, write };

  NodeSet gone;  // down for good
  bool had_faults;
  bool may_write;  // clients can be asked for another write, and it is owed success
  Time faults_over_at;
  Time since;  // that, or when the clients were done, whichever is later
  Duration within;
  mutable Next next = Next::end;

  // The end of `within`, counted from when the clients were done for the first time.
  Time first_deadline(const Evidence& evidence) const {
    return std::max(evidence.first_settling, faults_over_at) + within;
  }
};
struct RunEnded {
  NodeSet gone;
};

}  // namespace quorate::sim::event
