// What the roles of one node share: its log, its state machine, and the way to the other nodes.
#pragma once

#include <quorate/registers.h>

#include <chrono>
#include <utility>
#include <vector>

#include "log.h"

namespace raft {

using namespace std::chrono_literals;

inline constexpr Duration kHeartbeat = 30ms;
// A node becomes a candidate after one to two election timeouts without a leader. Each ack is a
// promise to vote for nobody else for one election timeout.
inline constexpr Duration kElectionTimeout = 100ms;
// Shorter than that promise, so that clocks may run up to 10 % fast or slow.
inline constexpr Duration kLease = 80ms;

// Only for bugs: saved registers without their sessions, which follow the first line.
inline std::string values_only(const std::string& state) {
  return state.substr(0, state.find('\n'));
}

struct Member {
  Member(quorate::Host& its_host, std::span<const std::string_view> records)
      : host(its_host), self(host.self()), log(host, records) {
    load_snapshot();
    if (bug("restart_commits_whole_log")) commit = log.last_index();
  }

  void load_snapshot() {
    std::string state = log.snapshot().state;
    if (bug("snapshot_merges_state")) state = values_only(registers.save()) + ' ' + state;
    registers.load(state);
    commit = applied = log.snapshot().last.index;
  }

  // The message leaves when all that the log holds by the end of this call is durable.
  void send(Node to, Message::Body body) {
    if (to == self) return to_self.push_back(std::move(body));
    host.send(to, encoded(Message{log.term(), std::move(body)}));
  }
  void send_before_sync(Node to, Message::Body body) {
    host.send_now(to, encoded(Message{log.term(), std::move(body)}));
  }

  quorate::Host& host;
  const Node self;
  Log log;
  quorate::Registers registers;  // with the clients' sessions
  Index commit = 0;
  Index applied = 0;
  Node leader = 0;  // 0: not known
  // Messages from the node to itself, which are handled within the same call. They let a leader's
  // own clients take the same path as a follower's.
  std::vector<Message::Body> to_self;
};

}  // namespace raft
