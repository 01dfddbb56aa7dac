// What nodes store and send to each other, and its words in a trace.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "config.h"

namespace raft {

using Term = std::uint64_t;
using Index = std::uint64_t;   // the position of an entry in the log: 1, 2, ...
using Ticket = std::uint64_t;  // identifies a client's request; chosen by the node that received it
using Duration = quorate::Host::Duration;

// Of two logs, the one that ends at the greater position is more up to date.
struct Position {
  Term term = 0;
  Index index = 0;
  auto operator<=>(const Position&) const = default;
  auto fields() { return std::tie(term, index); }
};

// ---- the log

// A leader's first entry. It commits what earlier terms have left.
struct NewLeader {};

// A client's write: both an entry of the log, and the message that forwards it to the leader.
struct Write {
  Ticket ticket = 0;
  std::string command;
  auto fields() { return std::tie(ticket, command); }
};

struct Entry {
  Term term = 0;
  std::variant<NewLeader, Write, Config> content;
  auto fields() { return std::tie(term, content); }
};

// Replaces all entries up to `last`.
struct Snapshot {
  Position last;
  Config config;
  std::string state;
  auto fields() { return std::tie(last, config, state); }
};

// ---- elections

// A pre-vote asks whether the node would win, and changes nobody's term. A transfer is an election
// that the leader has asked for.
enum class Ballot : std::uint8_t { pre_vote, election, transfer };

struct AskVote {
  Ballot ballot = Ballot::pre_vote;
  Position last;
  auto fields() { return std::tie(ballot, last); }
};

struct Vote {
  Ballot ballot = Ballot::pre_vote;
  auto fields() { return std::tie(ballot); }
};

// The leader tells its successor to stand for election.
struct TakeOver {};

// The answer to a request from an older term.
struct NewerTerm {};

// ---- replication

// The leader stamps each message, and the answer repeats the stamp.
struct Stamp {
  std::uint64_t number = 0;
  Duration sent_at{};
  auto fields() { return std::tie(number, sent_at); }
};

// Without entries it is a heartbeat.
struct Append {
  Stamp stamp;
  Position previous;
  std::vector<Entry> entries;
  Index commit = 0;
  auto fields() { return std::tie(stamp, previous, entries, commit); }
};

struct Install {
  Stamp stamp;
  Snapshot snapshot;
  auto fields() { return std::tie(stamp, snapshot); }
};

// The follower's log is durable and equals the leader's up to `index`. If not `matches`, the leader
// should try again after `index`.
struct Ack {
  Stamp stamp;
  bool matches = false;
  Index index = 0;
  auto fields() { return std::tie(stamp, matches, index); }
};

// ---- reads

struct AskReadIndex {
  Ticket ticket = 0;
  auto fields() { return std::tie(ticket); }
};

// The read may be answered once `index` is applied.
struct ReadIndex {
  Ticket ticket = 0;
  Index index = 0;
  auto fields() { return std::tie(ticket, index); }
};

struct Message {
  using Body = std::variant<AskVote, Vote, TakeOver, NewerTerm, Append, Install, Ack, Write,
                            AskReadIndex, ReadIndex>;
  Term term = 0;
  Body body;
  auto fields() { return std::tie(term, body); }
};

// ---- words

inline std::string text(Position at) {
  return std::to_string(at.index) + '@' + std::to_string(at.term);
}
inline std::string text(Ballot ballot) { return ballot == Ballot::pre_vote ? "pre-vote" : "vote"; }
inline std::string text(const AskVote& ask) { return text(ask.ballot) + "? log " + text(ask.last); }
inline std::string text(const Vote& vote) { return text(vote.ballot) + " granted"; }
inline std::string text(TakeOver) { return "take over"; }
inline std::string text(NewerTerm) { return "your term is over"; }
inline std::string text(const Append& append) {
  return "append " + std::to_string(append.entries.size()) + " after " + text(append.previous) +
         ", commit " + std::to_string(append.commit);
}
inline std::string text(const Install& install) {
  return "snapshot up to " + text(install.snapshot.last);
}
inline std::string text(const Ack& ack) {
  return (ack.matches ? "ack " : "mismatch, retry after ") + std::to_string(ack.index);
}
inline std::string text(const Write& write) { return "write " + write.command; }
inline std::string text(const AskReadIndex&) { return "read index?"; }
inline std::string text(const ReadIndex& read) {
  return "read index " + std::to_string(read.index);
}
inline std::string text(const Message& message) {
  return std::visit([](const auto& body) { return text(body); }, message.body) + " (term " +
         std::to_string(message.term) + ')';
}

}  // namespace raft
