// The whole world of a run as one value: nodes, their disks and clocks, bytes under way, what
// happens next.
//
// Copying it is a snapshot, and two copies stepped alike stay alike: its parts know each other by
// ids, never by pointers (but for its Servers, which a copy shares). step() lets the next
// thing happen. What it means to a client or to the plan of faults is handed back, since those live
// above the world; what is true is told to the observer. The functions below step() are how they
// act on the world.
#pragma once

#include <quorate/server.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/choice.h"
#include "sim/harness/world/digest.h"
#include "sim/harness/world/event_queue.h"
#include "sim/harness/world/network.h"
#include "sim/harness/world/observer.h"
#include "sim/harness/world/servers.h"
#include "sim/harness/world/sim_clock.h"
#include "sim/harness/world/sim_disk.h"
#include "sim/harness/world/triggers.h"

namespace quorate::sim {

struct WorldSettings {
  std::uint32_t nodes = 3;
  std::uint32_t spares = 0;  // the last nodes, which are not in the first configuration
  bool gathers = false;      // all that reaches a node at one instant is one turn
  // What a partition holds up on one stream is one event, not one for each write. This saves
  // a fifth of the events of replicas, but the store's scenarios have digests that count them.
  bool merges_held_arrivals = false;
  // A timer that fires more often than this at one instant ends the run.
  std::uint32_t most_timers_in_a_row = 1'000'000;
  NetworkSpec network;
  DiskSpec disk;
  ClockSpec clock;
  std::uint64_t seed = 1;
  Roles roles = {};  // the scenario's; they have their own spares
};

// What the world doesn't decide itself.
struct Happening {
  enum class Kind {
    nothing,    // there was nothing left to happen
    node_turn,  // a node has had a turn
    connected,  // client: its dial succeeded
    refused,    // client: its dial failed
    readable,   // client: its pipe has bytes, or has ended
    writable,   // client: there is room again for what was not taken
    alarm,      // what: as set
    passed,     // something happened that concerns nobody here
  };
  Kind kind = Kind::passed;
  Party party = 0;
  std::uint32_t pipe = 0;
  std::uint32_t what = 0;
};

class World {
 public:
  // A new world in the storage of the old one; no node is started yet. `servers` must outlive it.
  void reset(const WorldSettings& settings, Servers& servers, std::uint32_t clients);
  // For a copy that has been given a copy of its Servers, too.
  void set_servers(Servers& servers) {
    servers_ = &servers;
    tap_ = &servers.tap();
  }

  Servers& servers() const { return *servers_; }

  Happening step(Observer& observer);

  Time now() const { return time_.now; }
  // When the next thing happens; Time::never() if nothing does.
  Time next_at() const { return time_.queue.empty() ? Time::never() : time_.queue.top().at; }
  // Whether time now passes until a node's timer or an alarm goes off.
  bool is_lull() const {
    if (time_.queue.empty()) return false;
    const Event& next = time_.queue.top();
    return (next.kind == EventKind::timer || next.kind == EventKind::alarm) && next.at > time_.now;
  }
  // Covers every event, every decision, and every byte that was sent or stored.
  std::uint64_t digest() const { return schedule_digest_.value() ^ bytes_digest_.value(); }
  std::uint64_t happenings() const { return happenings_; }
  const Choice& choice() const { return choice_; }
  void change_dice(const Choice& choice) {
    choice_ = choice;
    network_.change_dice(choice);
    triggers_.change_dice(choice);
  }

  const WorldSettings& settings() const { return settings_; }
  // The node that leads in the newest generation; none: nobody does.
  NodeId who_leads(NodeSet among = kAllNodes) const;

  // ---- nodes
  std::uint32_t node_count() const { return static_cast<std::uint32_t>(nodes_.size()); }
  NodeSet nodes() const { return first_nodes(node_count()); }
  NodeSet founders() const;
  Roles roles() const { return settings_.roles; }
  // The nodes of that node's role; kAllNodes if there are no roles.
  NodeSet peers_of(NodeId node) const {
    return roles().empty() ? kAllNodes : role_of(roles(), node).nodes;
  }
  bool is_up(NodeId node) const { return at(node).is_up(); }
  bool is_halted(NodeId node) const { return at(node).halted; }
  // Null while it is down.
  const Server* server(NodeId node) const { return at(node).server.get(); }
  // The generation in which that node leads; none: it does not.
  Generation leads(NodeId node) const;
  SimDisk& disk(NodeId node) { return at(node).disk; }
  const SimDisk& disk(NodeId node) const { return at(node).disk; }
  const SimClock& clock(NodeId node) const { return at(node).clock; }
  Time paused_until(NodeId node) const { return at(node).paused_until; }
  // How often its timer had already fired at the instant at which it fired last.
  std::uint32_t timers_in_a_row(NodeId node) const { return at(node).timers_in_a_row; }

  [[gnu::cold, gnu::noinline]] void start(NodeId node, Observer& observer);
  // Power is lost: connections fall silent; `keep` of the unsynced bytes survive, `torn` of them
  // changed.
  void lose_power(NodeId node, ByteCount keep, std::size_t torn, std::uint64_t noise,
                  Observer& observer);
  // The process dies: connections are reset, the page cache stays.
  [[gnu::cold, gnu::noinline]] void kill(NodeId node, Observer& observer);
  // Ends the process of a node that has halted by itself.
  [[gnu::cold, gnu::noinline]] void end_halted(NodeId node, Observer& observer);
  void pause(NodeId node, Time until);
  // Until then each turn keeps the node busy for up to `longest`.
  void slow_down(NodeId node, Time until, Duration longest) {
    at(node).slow_until = until;
    at(node).longest_turn = longest;
  }
  // Zero unless it is slowed down now. `nth` makes the draw its own.
  [[gnu::cold, gnu::noinline]] Duration draw_turn(NodeId node, std::uint64_t nth) const;
  void step_clock(NodeId node, Duration by);
  // Has no effect on a node that is down or paused.
  void act(NodeId node, const Action& action, Observer& observer);
  // Woken for nothing.
  void wake(NodeId node, Observer& observer);
  void damage(NodeId node, std::size_t byte, std::uint8_t bits, Observer& observer);

  // ---- links
  Link& link(Party from, Party to) { return network_.link(from, to); }
  const Link& link(Party from, Party to) const { return network_.link(from, to); }
  // How much longer than usual a message takes that is sent now.
  Duration slowed(NodeId from, NodeId to) const {
    const Link& link = network_.link(from.value(), to.value());
    return microseconds(time_.now < link.slow_until ? link.slow_us : 0);
  }
  const std::vector<Pipe>& pipes() const { return network_.pipes(); }
  void cut(NodeId a, NodeId b);
  bool inject(NodeId from, NodeId to, ByteSpan frame) {
    return network_.inject(time_, from, to, frame);
  }

  // ---- what the faults have done
  EffectWatch& effects() { return time_.effects; }
  const EffectWatch& effects() const { return time_.effects; }
  void note(FaultEffect effect) { time_.note(effect); }

  // ---- what a node has just done (triggers.h)
  Triggers& triggers() { return triggers_; }
  const Triggers& triggers() const { return triggers_; }
  std::vector<std::uint32_t>& fired() { return triggers_.fired(); }
  // Who has had a turn outside of step(): started, or woken. For whoever wants to know; it is for
  // them to clear it.
  std::vector<NodeId>& turned() { return turned_; }

  // ---- for its Servers

  void digest_decision(std::uint64_t word) { schedule_digest_.add(word); }
  void digest_bytes(auto bytes_or_word) { bytes_digest_.add(bytes_or_word); }
  // The node has just done that to these records, which may cut its turn short.
  [[gnu::cold, gnu::noinline]] void moment(NodeId node, Moment did, Lsn first = {}, Lsn last = {});
  bool is_cut_short(NodeId node) const { return at(node).doomed; }

  // ---- alarms and clients
  void set_alarm(Time at, std::uint32_t what) { time_.queue.push(at, EventKind::alarm, what); }
  // Before all else that is due at that time.
  void set_first_alarm(Time at, std::uint32_t what) { time_.queue.push_first_alarm(at, what); }
  void clear_alarm(std::uint32_t what) { time_.queue.erase_alarm(what); }
  // Whether it is the next event, and due at this instant.
  bool is_alarm_next(std::uint32_t what) const {
    return next_at() == now() && time_.queue.top().kind == EventKind::alarm &&
           time_.queue.top().a == what;
  }
  // It goes off once, when a node next begins to lead. A later call replaces an earlier one.
  void set_alarm_at_election(std::uint32_t what) { election_alarm_ = what; }
  // The node has begun to lead, in the turn that has just ended.
  void elected(NodeId node);
  // A party like a client, of whose bytes the observer is not told.
  Party stranger() const { return network_.stranger(); }
  static constexpr std::uint32_t kBackendAlarm = UINT32_MAX;
  bool is_of_stranger(const Happening& event) const {
    return event.kind == Happening::Kind::alarm ? event.what == kBackendAlarm
                                                : event.party == stranger();
  }
  // The pipe that is being dialed.
  std::uint32_t client_dial(Party client, NodeId node, Port port = Port::clients) {
    return network_.open(time_, client, node.value(), port);
  }
  // Returns how many bytes were taken; for the rest there will be room later.
  std::size_t client_write(std::uint32_t pipe, ByteSpan bytes);
  // Appends what there is. Returns whether the pipe still stands.
  bool client_read(std::uint32_t pipe, Buffer& to);
  void client_shut(std::uint32_t pipe) { network_.shut(time_, pipe, 0); }
  void client_close(std::uint32_t pipe) { network_.close(time_, pipe, 0); }

 private:
  friend class SimEnv;

  struct SimNode {
    NodeId id;
    HeldServer server;  // none while it is down
    SimDisk disk;
    SimClock clock;
    std::uint32_t life = 0;  // counts its starts: what speaks of an earlier one is stale
    Time paused_until;
    Time slow_until;
    Duration longest_turn;
    Time timer_at = Time::never();       // of the one timer that counts ...
    Time timer_for = Time::never();      // ... and the deadline it was set for, by the node's clock
    std::vector<std::uint32_t> sockets;  // by slot: pipe * 2 + end + 1, or 0
    Time timed_at;                       // when a deadline has last woken it ...
    std::uint32_t timers_in_a_row = 0;   // ... and how often before at that instant
    std::uint64_t syncs = 0;
    bool gathers = false;  // its turn ends with this instant, and takes in all that comes till then
    bool doomed = false;   // its turn goes on, but nothing of it is real any more
    bool halted = false;

    bool is_up() const { return static_cast<bool>(server); }
  };

  SimNode& at(NodeId node) { return nodes_[node.value() - 1]; }
  const SimNode& at(NodeId node) const { return nodes_[node.value() - 1]; }

  // A turn of a node, or a part of one; `turn` is called with its server and Env. Returns what has
  // happened, as step() does.
  template <class Turn>
  Happening take_turn(NodeId node, Observer& observer, std::uint32_t pipe, Turn turn);
  void begin_gathering(SimNode& node, Env& env);
  Happening end_gathering(const Event& event, Observer& observer);
  void after_turn(SimNode& node, Observer& observer);
  void arm_timer(SimNode& node, Time deadline);
  [[gnu::cold, gnu::noinline]] void power_off(NodeId node, bool silent);
  // Whether the node stands still; then the event comes again when it goes on.
  bool wait_for_resume(NodeId node, const Event& event) {
    const SimNode& paused = at(node);
    if (time_.now >= paused.paused_until) return false;
    put_off(event, paused.paused_until);
    return true;
  }
  // The same for the node that reads the end `event.side`, which must have accepted the pipe, too.
  bool wait_for_reader(const Pipe& pipe, const Event& event);
  [[gnu::cold, gnu::noinline]] void put_off(const Event& event, Time until);
  bool wait_for_partition(Party from, Party to, const Event& event);

  // All but arrivals, which are most of what happens.
  [[gnu::noinline]] Happening happen(const Event& event, Observer& observer);
  Happening arrival(const Event& event, Observer& observer);
  [[gnu::cold, gnu::noinline]] void hold_up(Stream& stream, const Event& event, Time until);
  [[gnu::noinline]] Happening dial_in(const Event& event, Observer& observer);
  Happening accept(const Event& event, Observer& observer);
  [[gnu::noinline]] Happening dial_out(const Event& event, Observer& observer);
  [[gnu::cold, gnu::noinline]] Happening reset_end(const Event& event, Observer& observer);
  Happening tell_readable(std::uint32_t pipe, std::uint32_t end, Observer& observer);
  [[gnu::cold, gnu::noinline]] Happening tell_end(NodeId node, SocketId socket, Observer& observer);
  Happening timer(const Event& event, Observer& observer);
  Happening sync_done(const Event& event, Observer& observer);
  SocketId new_socket(SimNode& node, std::uint32_t pipe, std::uint32_t end);

  WorldSettings settings_;
  Servers* servers_ = nullptr;
  Tap* tap_ = nullptr;
  Choice choice_;
  Timeline time_;
  Network network_;
  Triggers triggers_;
  Digest schedule_digest_;
  Digest bytes_digest_;
  std::uint64_t happenings_ = 0;
  std::uint64_t sockets_opened_ = 0;
  std::vector<SimNode> nodes_;
  std::vector<NodeId> turned_;
  std::optional<std::uint32_t> election_alarm_;
};

}  // namespace quorate::sim
