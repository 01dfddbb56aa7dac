// Which of a node's facts does its operator want to read? Those that change its state.
//
// One line for each change and none for a write, so that the log of a month can be read. What would
// come again and again while nothing changes (a disk that stays full, a peer that dials again after
// it was turned away, a connection that never lasts) is said when it begins.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/protocol/facts.h"

namespace quorate::cli {

// Is this fact one of those that only a change of state brings about?
bool is_change_of_state(FactKind kind);

class NodeLog {
 public:
  enum class Shows { changes, every_fact };
  explicit NodeLog(Shows shows = Shows::changes, Profile profile = Profile::ack_quorum,
                   std::uint32_t members = 1, NodeId self = NodeId(),
                   Duration write_timeout = NodeConfig().write_timeout)
      : shows_(shows),
        profile_(profile),
        members_(members),
        self_(self),
        write_timeout_(write_timeout) {}

  // What to say about it, a sentence without an end; empty: nothing. `now` counts only if
  // needs_time(fact).
  std::string sentence(const Fact& fact, Time now = Time());
  bool needs_time(const Fact& fact) const;
  // The same, about what has lasted until now. To be asked now and then.
  std::string lasting(Time now);
  // The node did nothing for so long, until now. It learns all at once of the connections that
  // others have tried meanwhile, and that those are over: they say nothing about the others, and
  // only where each stands a little later is worth a line.
  std::string stood_still(Duration span, bool was_busy, Time now);

 private:
  // To one peer: two processes that are the same member, for instance, take it from each other.
  struct Link {
    Time since;
    bool is_up = false;
    bool is_missed = false;  // dialed in vain, and that was said
    int brief = 0;           // connections one after the other that did not last
    std::optional<Fact> held;  // what was not said in the time after a standstill, the last of it
  };

  bool is_said(const Fact& fact);
  std::string sentence_on(Link& link, const Fact& fact, Time now);
  void note_wait(const Fact& fact, Time now);
  std::string waiting_sentence();
  std::string sentence_on_sync(const Fact& synced, Time now);

  Shows shows_;
  Profile profile_;
  std::uint32_t members_;
  NodeId self_;
  Duration write_timeout_;
  // One record at a time is timed, from its append to its sync.
  Lsn timed_;
  Time timed_since_;
  std::optional<Time> slow_at_;  // of the last slow sync, until the disk is said to be fast again
  Time alone_since_ = Time::never();  // started then, and has heard of nobody
  // Since then a fixed leader has not served, or a member has found no leader.
  Time waiting_since_ = Time::never();
  std::string awaited_;  // The absent members that it has last named.
  Lsn refused_;                       // found no room; none: there is room
  std::set<NodeId> full_peers_;
  std::set<NodeId> newer_peers_;  // have sent what this release can't read
  std::set<NodeId> disputing_peers_;
  std::map<NodeId, std::pair<FactKind, std::uint64_t>> turned_away_;  // and why
  std::map<NodeId, Link> links_;
  bool is_unsteady_ = false;  // one of them
  Time holds_until_;          // because it has stood still
};

}  // namespace quorate::cli
