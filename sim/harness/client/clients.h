// The simulated clients, of every kind of node: RESP2 over one connection each, or a Carrier.
//
// A client has one request open, or as many as its pipeline allows. Requests that are ready
// together leave in one write, and answers match requests by their order. If its node is down,
// refuses, or does not know a request's outcome, the client ends the requests that its Manners
// don't let it retry. It retries the others at another node until they time out. A request that is
// pinned to a node is sent there once, with no other request open. A client with `stays` retries on
// the same connection.
//
// A stale read needs a confirmed write and then a read at a node that has not heard of it, often
// within a few milliseconds. Random requests seldom do that, so one client may be dedicated to such
// reads. It also writes at a new leader as soon as that is elected.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <vector>

#include "core/base/buffer.h"
#include "sim/harness/client/carrier.h"
#include "sim/harness/client/script.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

class Clients {
 public:
  // The clients own the world's alarms from this number on. Alarm kAlarms + 2 * client wakes a
  // client for its next step, and the next number is for its timeout.
  static constexpr std::uint32_t kAlarms = 1u << 24;

  // Starts a run. The world and the listeners must outlive the run. Null listeners are skipped.
  void begin(World& world, const ClientsSettings& settings,
             std::initializer_list<ClientListener*> listeners);
  // Handles `event`, which must be an event of a client's pipe, or one of the clients' alarms.
  void happened(const Happening& event);
  // For Manners::doubles_timeout: the faults are over at `from`, and a try's timeout may then grow
  // to `longest`. `must_recover` says that enough nodes are left for the cluster to serve again.
  void allow_longer_timeouts(Time from, Duration longest, bool must_recover) {
    faults_over_at_ = from;
    longest_try_ = longest;
    must_recover_ = must_recover;
  }

  bool all_done() const { return done_ == clients_.size(); }
  bool have_asked() const { return begun_ > 0; }
  bool draw_writes() const;
  bool draw_reads() const;
  // These make the first client send one more request. They require all_done().
  void write_once_more(workload::Wish wish);  // also requires draw_writes()
  void read_once_more();                      // also requires draw_reads()
  // Pins the request of the next write_once_more() or read_once_more() to `node`. `key` is as
  // in event::Settling.
  void aim_at(NodeId node, Time not_before = {}, std::string_view key = {}) {
    clients_.front().script.aim_at(node, not_before, key);
  }
  // Makes the first client send a check's read `read` at the time `at`. `read` must stay valid
  // until it has begun. With `reconnects` and a Carrier, all clients hang up first.
  void read_finally(const Request& read, Time at, bool reconnects);

 private:
  enum class Link : std::uint8_t { none, pausing, dialing, connected, pausing_connected };

  struct Place : Request {
    bool is_open = false;
    bool is_sent = false;  // on the present connection, and not answered there
    bool may_have_happened = false;
    bool is_unknown_to_node = false;  // its last try was answered with TIMEOUT
    bool has_waited_in_vain = false;  // for a new cluster to serve
  };
  // The part of a client's state that is reset for each run.
  struct Progress {
    std::uint32_t number = 0;
    Link link = Link::none;
    NodeId node;  // the node that the client sends to
    NodeId hint;  // the leader that `node` has named
    std::uint32_t pipe = 0;
    std::uint64_t sent = 0;  // requests on this connection
    std::uint64_t sent_bytes = 0;
    bool follows_leader = false;  // the client moves to the current leader between requests
    bool is_leaving = false;      // the client leaves once all its sent requests are answered
    bool stays = false;
    bool tests_old_leader = false;
    bool is_sent_away = false;  // the node does not serve, so the client leaves despite `stays`
    bool is_shutting = false;   // the client half-closes the connection once `out` is flushed
    bool is_watched = false;    // the alarm for the timeout is set
    bool has_asked_all = false;
    bool is_done = false;
    bool asks_once_more = false;
    std::uint32_t resting = 0;  // the number of pipeline slots that stay free until an alarm
    ClientId session;
    std::uint64_t writes = 0;
    std::uint64_t moves = 0;  // counts the draws of a node
    std::uint64_t sends = 0;
    std::uint64_t waits = 0;     // counts the draws of whether to hang up
    std::uint64_t rests = 0;     // counts the draws of whether to idle
    std::uint32_t failures = 0;  // consecutive failed requests
    std::uint32_t timeouts = 0;  // consecutive timeouts since the end of the faults
    Duration pause;              // the length of the next pause
    Duration timeout;            // the timeout of one try
    Time tried_at;               // when the client last began a request, dialed or sent
    // When the client wakes for its next listed operation, or to look for a deposed leader.
    Time called_at;

    bool has_pipe() const { return link >= Link::dialing; }
  };
  struct Client : Progress {
    Script script;
    Buffer in;
    Buffer out;  // what the pipe had no room for
    std::vector<Place> places;
    std::vector<Place*> line;  // the open requests, in the order of their answers

    bool is_writer() const { return !script.only_reads() && !tests_old_leader; }
  };

  // The newest confirmed write, until it has been read at a node that has not heard of it.
  struct News {
    std::string key;
    NodeId node;  // the one that has confirmed it; none: there is no such write
    bool is_of_tester = false;
  };

  bool retries() const { return settings_.manners.retry != Retry::never; }
  bool may_retry(const Place& request) const;
  bool insists(const Place& request) const;
  bool gives_up(const Client& client, const Place& refused) const;
  void ask_once_more(Client& client);
  void wake(const Client& client, Duration after);
  void react(Client& client, const Happening& event);
  void woken(Client& client);
  bool drops_held_write(Client& client);

  void fill_pipeline(Client& client);
  bool has_next(Client& client);
  NodeId old_leader() const;
  NodeId unaware_node() const;
  bool has_test(Client& client);
  void open(Client& client);
  void ask(Client& client);
  bool waits_for_new_cluster(Client& client);
  void send(Client& client);
  void flush(Client& client);

  void read(Client& client);
  void hear_carrier(Client& client, const Answer& answer);
  void all_answered(Client& client);
  static Place* first_sent(const Client& client);
  void hear(Client& client, Place& request, const RespReply& reply, NodeId by = {});
  bool renumber(Client& client, Place& request, std::string_view refusal) const;
  void end(Client& client, Place& request, const Answer& answer);
  void succeeded(const Request& request, const Answer& answer);
  void limit_overdue_writes();
  Duration rest_after(Client& client, const Request& request, Outcome outcome) const;

  Duration silence_lasts() const;
  Duration try_lasts(const Client& client) const;
  Time next_deadline(const Client& client) const;
  void watch(Client& client);
  void check_timeout(Client& client);
  bool is_cooperative() const;
  void maybe_hang_up(Client& client);
  void leave(Client& client);
  void retry(Client& client);
  void disconnect(Client& client);
  void move_to(Client& client, NodeId node);
  void choose_node(Client& client);
  void pause(Client& client);

  World* world_ = nullptr;
  NodeSet asked_ = 0;  // the nodes that take requests
  ClientsSettings settings_;
  std::vector<ClientListener*> listeners_;
  std::vector<Client> clients_;
  std::size_t done_ = 0;
  std::size_t writers_ = 0;  // the number of writers that are not done
  std::uint32_t begun_ = 0;  // the number of requests that have begun
  // The writes confirmed after both the last fault and the last scheduled burst.
  std::uint32_t overdue_writes_ = 0;
  bool has_written_ = false, has_read_ = false;
  News news_;
  Time faults_over_at_ = Time::never();
  Duration longest_try_;
  bool must_recover_ = false;
};

}  // namespace quorate::sim
