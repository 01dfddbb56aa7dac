// The simulated clients, of every kind of node: RESP2 over one connection each, or a Carrier.
//
// A client has one request open, or as many as its pipeline holds; what it can send at once leaves
// in one write, and the nth answer is taken for the nth request. When its node is gone, refuses, or
// can't say what became of a request, the client ends what its manners don't let it retry and takes
// the rest to another node, until its patience is over. A request that is pinned to a node is asked
// there, once, with none beside it. A client that stays retries on the same connection.
//
// A stale read needs a write at a new leader and then a read at the old one, often within a few
// milliseconds. Clients that ask at random seldom do that, so one of them may do nothing else.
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
  // The world's alarms from this number on are theirs: + 2 * client for the next step, and + 1
  // for the end of its patience.
  static constexpr std::uint32_t kAlarms = 1u << 24;

  // The world and the listeners must stay until the run is over. Null listeners are skipped.
  void begin(World& world, const ClientsSettings& settings,
             std::initializer_list<ClientListener*> listeners);
  // Requires an event of a client's pipe, or one of their alarms.
  void happened(const Happening& event);
  // For Manners::grows_patient: when the faults are over, and how long a try may take from then on.
  // `must_recover`: enough nodes are left for the cluster to serve again.
  void be_patient(Time from, Duration longest, bool must_recover) {
    patient_from_ = from;
    longest_try_ = longest;
    must_recover_ = must_recover;
  }

  bool all_done() const { return done_ == clients_.size(); }
  bool have_asked() const { return begun_ > 0; }
  bool draw_writes() const;
  bool draw_reads() const;
  // One more request, by the first client. These require all_done().
  void write_once_more(workload::Wish wish);  // and draw_writes()
  void read_once_more();                      // and draw_reads()
  // Before one of those two: only that node is to be asked.
  void aim_at(NodeId node, Time not_before = {}) {
    clients_.front().script.aim_at(node, not_before);
  }
  // `read` must stay until it has begun. With `starts_anew` all clients hang up first.
  void read_finally(const Request& read, Time at, bool starts_anew);

 private:
  enum class Link : std::uint8_t { none, pausing, dialing, connected, pausing_connected };

  struct Place : Request {
    bool is_open = false;
    bool is_sent = false;  // on the present connection, and not answered there
    bool may_have_happened = false;
    bool is_unknown_to_node = false;  // its last try was answered with TIMEOUT
    Time gives_up_at;
  };
  // What begins anew with each run.
  struct Progress {
    std::uint32_t number = 0;
    Link link = Link::none;
    NodeId node;  // whom it asks
    NodeId hint;  // whom that node has named as its leader
    std::uint32_t pipe = 0;
    std::uint64_t sent = 0;  // requests on this connection
    std::uint64_t sent_bytes = 0;
    bool follows_leader = false;  // it knows who leads, and goes there between two requests
    bool is_leaving = false;      // as soon as all that was sent here is answered
    bool stays = false;
    bool tests_old_leader = false;
    bool has_written_at_new_leader = false;  // by its last request
    bool is_sent_away = false;  // by a node that does not serve, and so even if it stays
    bool is_shutting = false;   // it sends no more here, and shuts its side once `out` is flushed
    bool is_watched = false;    // an alarm is set for the end of its patience
    bool has_asked_all = false;
    bool is_done = false;
    bool asks_once_more = false;
    std::uint32_t resting = 0;  // places that stay free until an alarm
    ClientId session;
    std::uint64_t writes = 0;
    std::uint64_t moves = 0;  // times it has drawn a node
    std::uint64_t sends = 0;
    std::uint64_t waits = 0;     // times it could have hung up
    std::uint64_t rests = 0;     // times it could have been idle
    std::uint32_t failures = 0;  // of its requests, in a row
    std::uint32_t timeouts = 0;  // in a row, since the faults are over
    Duration pause;              // the next one
    Duration timeout;            // of a try
    Time tried_at;               // when it last began, dialed or sent something
    Time called_at;              // of the alarm for the next listed operation, or for an old leader

    bool has_pipe() const { return link >= Link::dialing; }
  };
  struct Client : Progress {
    Script script;
    Buffer in;
    Buffer out;  // what the pipe had no room for
    std::vector<Place> places;
    std::vector<Place*> line;  // the open ones, in the order of their answers

    bool is_writer() const { return !script.only_reads() && !tests_old_leader; }
  };

  bool retries() const { return settings_.manners.retry != Retry::never; }
  bool may_retry(const Place& request) const;
  bool insists(const Place& request) const;
  bool gives_up(const Client& client, const Place& refused) const;
  void ask_once_more(Client& client);
  void wake(const Client& client, Duration after);
  void react(Client& client, const Happening& event);
  void woken(Client& client);

  void fill_pipeline(Client& client);
  bool has_next(Client& client);
  NodeId old_leader() const;
  bool sees_two_leaders(Client& client);
  void open(Client& client);
  void announce(Request& request);
  void ask(Client& client);
  void send(Client& client);
  void flush(Client& client);

  void read(Client& client);
  void hear_carrier(Client& client, const Answer& answer);
  void all_answered(Client& client);
  static Place* first_sent(const Client& client);
  void hear(Client& client, Place& request, const RespReply& reply, NodeId by = {});
  bool renumber(Client& client, Place& request, std::string_view refusal) const;
  void end(Client& client, Place& request, const Answer& answer);
  void limit_overdue_writes();
  Duration rest_after(Client& client, const Request& request, Outcome outcome) const;

  Duration try_lasts(const Client& client) const;
  Time patience_ends(const Client& client) const;
  void watch(Client& client);
  void check_patience(Client& client);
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
  std::size_t writers_ = 0;           // that are not done
  std::uint32_t begun_ = 0;           // requests
  std::uint32_t overdue_writes_ = 0;  // confirmed since the last fault
  bool has_written_ = false, has_read_ = false;
  Time patient_from_ = Time::never();
  Duration longest_try_;
  bool must_recover_ = false;
};

}  // namespace quorate::sim
