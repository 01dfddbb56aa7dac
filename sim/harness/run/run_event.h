// One event of a run: its time, its node or client, what happened, and the event that caused it.
//
// A run yields them in the order of their times. Trace, story, picture and page are views of them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "sim/harness/spec/node_set.h"
#include "sim/harness/workload/request.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim {

struct MessageWords {
  std::string text;
  bool is_damaged = false;   // a byte of it has changed on its way
  bool is_routine = false;   // it is sent whatever happens, like a heartbeat
  bool is_detail = false;    // as in RunEvent
  std::string caption = {};  // its label in the sequence diagram, if that says more than `text`
};

struct RunEvent {
  enum class Type : std::uint8_t {
    fault,
    violation,  // a violation after which the run continues
    note,       // what a node has done or decided
    state,      // a node's description of itself has changed
    up,         // a node's process starts
    down,
    lead,      // a node begins or ceases to lead
    store,     // a node changes its file
    sync,      // `cause` is the last change that this sync made durable
    delivery,  // a node's code gets a message
    request,   // a client begins a request, or retries it
    answer,    // a client's request ends
    send,
    receive,  // for `receive` and `loss`, `cause` is the send
    loss,
  };

  // How important a note is for explaining a failure.
  enum class Salience : std::uint8_t {
    usual,    // the node's or client's own output
    low,      // the simulator's bookkeeping, such as a connection or a partial read
    outcome,  // a process has ended, or an action or a try of a request has failed
    high,     // the damage that a fault has done
  };

  // What has become of a request between its try and its end.
  enum class Stage : std::uint8_t {
    none,
    logged,   // a leader has appended a record for it
    applied,  // a leader has applied such a record
    skipped,  // a leader has applied such a record without effect
    reply,    // its client has received the reply to a try
  };

  enum class LinkChange : std::uint8_t { none, dialed, connected, closed };

  static constexpr std::size_t kValueBytes = 32;  // enough for the id that begins each value

  Type type = Type::note;
  Time at;
  Party party = 0;  // the node or client; 0 for a fault or a violation
  // The other end of a message, or the node of a fault. For a note, it is set if the note says only
  // that a message goes to this peer.
  Party peer = 0;
  std::string text = {};     // the event's line in the default trace; may be empty
  std::string caption = {};  // the event's label in the sequence diagram; may be empty
  bool is_damaged = false;   // this and `is_routine` are as in MessageWords
  bool is_routine = false;
  std::string detail = {};  // used if `text` is empty; for a log line, the bare line
  std::string lesson = {};  // what a student should learn from it; mostly empty

  std::uint64_t number = 0;  // from 1
  std::uint64_t cause = 0;   // the number of an earlier event; 0: a timer, or the plan
  std::uint64_t step = 0;    // the world's step; the events of one turn share it
  std::string bytes = {};    // with RunOptions::records_bytes: what is sent or stored

  std::uint32_t fault = 0;  // for a fault: its index in the plan
  Duration lasts = {};      // for a fault: how long it is in force
  NodeSet affected = 0;     // a fault's or intervention's nodes, without the largest side
  std::uint64_t term = 0;   // for a lead; 0: the node is not known to lead
  // For a request or an answer: the request's number, from 1, in the order of their beginnings.
  std::uint32_t request = 0;
  bool is_write = false;
  std::string value = {};         // for a write: the first kValueBytes of its value
  Outcome outcome = Outcome::ok;  // for an answer, and for Stage::reply
  Salience salience = Salience::usual;
  bool is_logged = false;    // the note is a line that a program has printed
  bool is_alarming = false;  // the printed line is an error or a warning

  std::string printed = {};    // for a logged line: "PROCESS| LINE", with the line unedited
  Duration before_start = {};  // for a warm-up line, whose `at` is 0: how much earlier it came

  bool changes_members = false;  // for a fault: it adds, promotes, removes or retires a node
  bool is_status = false;        // the note's `value` is the node's new ShortStory::Node::status

  // For a note or a `receive`, if the kind of node can tell.
  Stage stage = Stage::none;
  std::uint32_t staged_request = 0;  // numbered like `request`
  LinkChange link_change = LinkChange::none;
  Party link_peer = 0;

  bool is_detail = false;  // a diagram that is short of room omits this note or message first

  const std::string& words() const { return text.empty() ? detail : text; }
  // Whether the note says that quorate's operator has restarted a node, or has repeated an action.
  bool is_intervention() const { return type == Type::note && affected != 0; }
  bool is_of_node() const { return party != 0 && !is_client(party); }
};

using EventSink = std::function<void(const RunEvent&)>;

}  // namespace quorate::sim
