// What do members of a cluster say to each other? The messages, as plain data.
//
// Every message says who sends it and in which generation the sender lives; a receiver in a newer
// one refuses it. Records travel beside a message, in the encoding of the log (record_format.h).
#pragma once

#include <cstdint>
#include <string_view>
#include <variant>

#include "core/base/ids.h"
#include "core/log/snapshot_format.h"

namespace quorate {

// The first message each way on every connection: who I am, and what my log holds. With a fixed
// leader, the leader sends it again when it has restored its log.
struct Hello {
  std::uint64_t cluster = 0;   // members of another cluster are turned away
  Lsn last_lsn;                // of what is durable here
  Generation last_generation;  // of that record; at least 1 if I am catching up
  bool restoring = false;      // I know that my log lacks records; I vouch for nothing yet
};

// Leader to follower: records that follow prev_lsn; without records, a question: do we agree so
// far?
struct Ship {
  Lsn prev_lsn;
  Generation prev_generation;
  Lsn generation_start;  // the last LSN of the leader's log when its generation began: what a
                         // follower holds behind it from an older generation is not the leader's
  Lsn high_water_mark;
  Lsn last_lsn;               // of the leader's log: nobody can ask it for more
  std::uint32_t records = 0;  // how many travel with it
};

enum class AckStatus : std::uint8_t {
  success = 0,      // all records up to lsn are durable here and equal to the leader's
  crc_failure = 1,  // the record lsn came damaged: ship it again
  mismatch = 2,     // my log doesn't agree with what the ship says comes before; try after lsn
  no_space = 3,     // my disk took nothing from lsn on: ship it again later
};

// Follower to leader.
struct Ack {
  Lsn lsn;
  AckStatus status = AckStatus::success;
};

// Tells an elected cluster from all others (protocol/founding.h). 0 is none.
using ClusterIdentity = Id<struct ClusterIdentityTag, std::uint64_t>;

// Both ways: I am here. From a fixed leader it carries the high-water mark.
struct Heartbeat {
  Lsn high_water_mark;

  // With elections that field is 0, or announces the sender's identity. A release without
  // identities ignores it, whereas it would hang up on a new kind of message.
  static constexpr Heartbeat announcing(ClusterIdentity identity) {
    return {Lsn(identity.value())};
  }
  constexpr ClusterIdentity identity() const { return ClusterIdentity(high_water_mark.value()); }
};

// A leader whose own log was damaged asks a follower for what comes after prev_lsn.
struct Fetch {
  Lsn prev_lsn;
  Generation prev_generation;
};

// The answer: records that follow prev_lsn, when the follower agrees so far; otherwise none, and
// prev_lsn says where to try next.
struct Give {
  Lsn prev_lsn;
  Generation prev_generation;
  Lsn last_lsn;  // of the giver's log
  bool agrees = false;
  std::uint32_t records = 0;
};

// Would you vote for me in that generation, which is above ours both (is_pre), or: do so, in mine?
struct VoteRequest {
  Generation proposed;
  Lsn last_lsn;  // of what is durable here
  Generation last_generation;
  bool is_pre = false;
};

// A candidate wins with a majority of grants. If no member refuses or stays silent, conditional
// votes count as grants: some voter then has an intact copy of each committed record.
enum class Ballot : std::uint8_t {
  refused = 0,
  conditional = 1,  // I would grant it, but my log may have lost its tail
  abstained = 2,    // my log has lost records
  granted = 3,
};

// The answer. If it supports the candidate, it says what the voter's log holds.
struct Vote {
  Generation proposed;
  Lsn last_lsn;
  Generation last_generation;  // without a grant, its top byte is the Ballot
  bool is_pre = false;
  bool granted = false;

  // A release that knows only `granted` takes the other ballots for refusals.
  static constexpr int kBallotAt = 56;
  static constexpr Vote of(Ballot ballot, Generation proposed, bool is_pre, Lsn last = {},
                           Generation of_last = {}) {
    if (ballot == Ballot::granted) return {proposed, last, of_last, is_pre, true};
    const std::uint64_t top = static_cast<std::uint64_t>(ballot) << kBallotAt;
    return {proposed, last, Generation(of_last.value() | top), is_pre, false};
  }
  constexpr Ballot ballot() const {
    if (granted) return Ballot::granted;
    const auto said = static_cast<Ballot>(last_generation.value() >> kBallotAt);
    return said < Ballot::granted ? said : Ballot::refused;
  }
  constexpr Generation log_generation() const {
    if (granted) return last_generation;
    return Generation(last_generation.value() & ((std::uint64_t{1} << kBallotAt) - 1));
  }
};

// Leader to follower: am I still your leader? Also its heartbeat. Rounds count up in a generation.
struct Confirm {
  std::uint64_t round = 0;
  Lsn high_water_mark;
};

// The answer: when this was asked, you were.
struct Confirmed {
  std::uint64_t round = 0;
};

// How is a client's request answered?
enum class ReplyKind : std::uint8_t {
  ok,            // the write is durable here and on a quorum
  count,         // the same, with a number: keys removed or written, a signed sum, a length
  value,         // of a get
  nil,           // of a get: no such key
  timeout,       // no quorum in time: the write's fate is unknown
  loading,       // not serving yet: nothing has happened
  not_leader,    // ask the leader: nothing has happened
  deposed,       // who led leads no longer, or isn't reached: the write's fate is unknown
  busy,          // too many writes wait: nothing has happened
  disk_full,     // nothing has happened
  old_sequence,  // the session has gone on to a later request: nothing has happened now
  no_session,    // the session was dropped, or may have been: nothing has happened now
  damaged,  // the request came damaged to the leader, or the value from it: nothing has happened
  // An incr or append was committed, and has left the value as it was:
  not_an_integer,
  overflow,
  too_long,
};
inline constexpr ReplyKind kLastReplyKind = ReplyKind::too_long;

// Any node to the leader it knows: a client has asked me that. One record travels with it, with the
// key, the value and the session of a write; a read is a set without a value.
struct Forward {
  std::uint64_t ticket = 0;  // of the asking node, each another
  bool is_read = false;
};

// The answer, with a record that holds the value where it is one. With ticket 0 it is not an
// answer, but the sender's roster (env/roster.h).
struct Forwarded {
  std::uint64_t ticket = 0;
  ReplyKind reply = ReplyKind::ok;
  // As Reply::count has it; with value and nil: up to where the leader had applied its log by then.
  std::uint64_t number = 0;
};

// A part of a snapshot: one record travels with it, whose value begins at `at` in the snapshot's
// bytes; without it, an offer. From a leader to a follower that lacks what is in the leader's log
// no more, or to the winner of an election who takes over a log.
struct Chunk {
  SnapshotId id;
  std::uint64_t at = 0;
  bool for_adoption = false;
  bool has_record = false;
};

// The answer: give me that one's bytes [at, to), in chunks.
struct Want {
  SnapshotId id;
  std::uint64_t at = 0;
  std::uint64_t to = 0;
};

// A leader whose disk has refused a write, to its followers: would yours take that many bytes?
struct AskRoom {
  ByteCount bytes;
};

// The answer, if it would.
struct HasRoom {
  ByteCount bytes;
};

using MessageBody =
    std::variant<Hello, Ship, Ack, Heartbeat, Fetch, Give, VoteRequest, Vote, Confirm, Confirmed,
                 Forward, Forwarded, Chunk, Want, AskRoom, HasRoom>;

struct Message {
  NodeId from;
  Generation generation;
  MessageBody body;
};

constexpr std::string_view to_text(ReplyKind kind) {
  switch (kind) {
    case ReplyKind::ok: return "ok";
    case ReplyKind::count: return "count";
    case ReplyKind::value: return "value";
    case ReplyKind::nil: return "nil";
    case ReplyKind::timeout: return "timeout";
    case ReplyKind::loading: return "loading";
    case ReplyKind::not_leader: return "not_leader";
    case ReplyKind::deposed: return "deposed";
    case ReplyKind::busy: return "busy";
    case ReplyKind::disk_full: return "disk_full";
    case ReplyKind::old_sequence: return "old_sequence";
    case ReplyKind::no_session: return "no_session";
    case ReplyKind::damaged: return "damaged";
    case ReplyKind::not_an_integer: return "not_an_integer";
    case ReplyKind::overflow: return "overflow";
    case ReplyKind::too_long: return "too_long";
  }
  return "?";
}

constexpr std::string_view to_text(AckStatus status) {
  switch (status) {
    case AckStatus::success: return "success";
    case AckStatus::crc_failure: return "crc_failure";
    case AckStatus::mismatch: return "mismatch";
    case AckStatus::no_space: return "no_space";
  }
  return "?";
}

}  // namespace quorate
