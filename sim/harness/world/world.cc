#include "sim/harness/world/world.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/harness/world/sim_env.h"

namespace quorate::sim {

void World::reset(const WorldSettings& settings, Servers& servers, std::uint32_t clients) {
  const std::uint32_t count = settings.nodes;
  QUORATE_CHECK(count >= 1 && count <= kMaxNodes, "a simulated cluster has 1 to 16 nodes");
  settings_ = settings;
  set_servers(servers);
  choice_ = Choice(settings.seed);
  time_.now = Time();
  time_.queue.clear();
  time_.effects.clear();
  schedule_digest_ = bytes_digest_ = Digest();
  happenings_ = sockets_opened_ = 0;
  nodes_.resize(count);
  for (std::uint32_t n = 0; n < count; ++n) {
    SimNode& node = nodes_[n];
    node.id = NodeId(n + 1);
    node.server.reset();
    node.disk.clear();
    node.clock = SimClock(
        choice_.in(Range{0, settings.clock.skew_us - 1}, Purpose::clock_offset, n, 0),
        choice_.in(settings.clock.drift_ppm, Purpose::clock_drift, n, 0));
    node.life = 0;
    node.paused_until = node.slow_until = Time();
    node.timer_at = node.timer_for = Time::never();
    node.sockets.clear();
    node.syncs = 0;
    node.doomed = node.gathers = node.halted = false;
  }
  network_.reset(settings.network, choice_, count, clients);
  triggers_.reset(choice_);
  turned_.clear();
  election_alarm_.reset();
}

// ---- nodes

void World::start(NodeId id, Observer& observer) {
  SimNode& node = at(id);
  QUORATE_CHECK(!node.is_up(), "a node that is up can't be started");
  ++node.life;
  node.timed_at = Time::never();
  node.timers_in_a_row = 0;
  node.doomed = node.halted = false;
  node.timer_at = node.timer_for = Time::never();
  node.sockets.clear();
  servers_->will_start(*this, id);
  node.server = servers_->make({.id = id,
                                .members = node_count(),
                                .seed = choice_.draw(Purpose::server_seed, id.value(), node.life),
                                .founders = node_count() - settings_.spares});
  network_.node_is_back(time_, id);
  observer.started(id);
  SimEnv sim_env(*this, id, observer);
  Env env{sim_env, sim_env, sim_env};
  tap_->will_call(*this, id);
  node.server->start(env);
  tap_->started(*this, id);
  after_turn(node, observer);
  turned_.push_back(id);
}

// The node is gone, its disk stays. `silent`: nobody is told.
void World::power_off(NodeId id, bool silent) {
  SimNode& node = at(id);
  node.server.reset();
  node.doomed = node.gathers = false;
  node.disk.syncing = false;
  node.paused_until = Time();
  network_.node_is_gone(time_, id, silent);
  servers_->stops(id);
}

void World::lose_power(NodeId id, ByteCount keep, std::size_t torn, std::uint64_t noise,
                       Observer& observer) {
  power_off(id, true);
  SimDisk& disk = at(id).disk;
  disk.lose_pages(static_cast<std::size_t>(settings_.disk.page_sectors), noise);
  disk.crash(keep, torn, noise);
  observer.dropped(id, disk.dropped);
  observer.crashed(id, disk.file, disk.durable);
}

void World::kill(NodeId id, Observer& observer) {
  power_off(id, false);
  SimDisk& disk = at(id).disk;
  disk.kill();
  observer.crashed(id, disk.file, disk.durable);
}

void World::end_halted(NodeId id, Observer& observer) {
  power_off(id, false);
  observer.halted(id);
}

void World::pause(NodeId id, Time until) {
  SimNode& node = at(id);
  node.paused_until = std::max(node.paused_until, until);
  time_.queue.push(until, EventKind::resume, id.value());
  servers_->apply(effects::Pause{id});
}

void World::step_clock(NodeId node, Duration by) {
  at(node).clock.step(by);
  servers_->apply(effects::StepClock{node, by});
}

void World::cut(NodeId a, NodeId b) {
  network_.cut(time_, a, b);
  servers_->apply(effects::Disconnect{a, b});
}

void World::wake(NodeId id, Observer& observer) {
  SimNode& node = at(id);
  if (!node.is_up() || time_.now < node.paused_until) return;
  SimEnv sim_env(*this, id, observer);
  Env env{sim_env, sim_env, sim_env};
  note({FaultKind::wake_up, id.value()});
  tap_->will_call(*this, id);
  node.server->woken(env);
  if (node.gathers) return;
  after_turn(node, observer);
  turned_.push_back(id);
}

void World::act(NodeId id, const Action& action, Observer& observer) {
  SimNode& node = at(id);
  if (!node.is_up() || time_.now < node.paused_until) return;
  SimEnv sim_env(*this, id, observer);
  Env env{sim_env, sim_env, sim_env};
  note({FaultKind::action, id.value()});
  servers_->act(id, *node.server, env, action);
  moment(id, Moment::action);
  after_turn(node, observer);
  turned_.push_back(id);
}

void World::damage(NodeId id, std::size_t byte, std::uint8_t bits, Observer& observer) {
  Bytes& file = at(id).disk.file;
  if (byte >= file.size()) return;
  file[byte] = static_cast<Byte>(file[byte] ^ bits);
  note({FaultKind::damage_disk, id.value()});
  observer.damaged(id, file);
}

Generation World::leads(NodeId id) const {
  const Server* const process = server(id);
  return Generation(process == nullptr ? 0 : process->leads());
}

NodeSet World::founders() const {
  NodeSet all = first_nodes(node_count() - settings_.spares);
  for (const Role& role : roles()) all &= ~role.nodes | role.founders;
  return all;
}

NodeId World::who_leads(NodeSet among) const {
  NodeId found;
  Generation newest;
  for (const NodeId node : EachOf{among & nodes()}) {
    const Generation generation = leads(node);
    if (generation.is_none() || generation < newest) continue;
    found = node;
    newest = generation;
  }
  return found;
}

void World::elected(NodeId node) {
  triggers_.moment(node, Moment::election);
  if (const auto what = std::exchange(election_alarm_, {})) set_alarm(time_.now, *what);
}

// ---- events and turns

[[gnu::flatten]] Happening World::step(Observer& observer) {
  if (time_.queue.empty()) return {Happening::Kind::nothing, 0, 0, 0};
  const Event event = time_.queue.pop();
  QUORATE_CHECK(event.at >= time_.now, "time never goes back");
  time_.now = event.at;
  ++happenings_;
  schedule_digest_.add(static_cast<std::uint64_t>(time_.now.us()) ^
                       (static_cast<std::uint64_t>(event.kind) << 56) ^
                       (std::uint64_t{event.a} << 40));
  return event.kind == EventKind::arrival ? arrival(event, observer) : happen(event, observer);
}

[[gnu::flatten]] Happening World::happen(const Event& event, Observer& observer) {
  switch (event.kind) {
    case EventKind::arrival: break;
    case EventKind::dial_in: return dial_in(event, observer);
    case EventKind::accept: return accept(event, observer);
    case EventKind::dial_out: return dial_out(event, observer);
    case EventKind::reset: return reset_end(event, observer);
    case EventKind::sync_done: return sync_done(event, observer);
    case EventKind::timer: return timer(event, observer);
    case EventKind::alarm: return {Happening::Kind::alarm, 0, 0, event.a};
    case EventKind::resume: return {Happening::Kind::passed, 0, 0, 0};
    case EventKind::writable: {
      Pipe& pipe = network_.pipe(event.a);
      const Party writer = pipe.ends[event.side];
      if (pipe.use != event.b || !pipe.open[event.side]) break;
      if (!is_client(writer) && wait_for_resume(NodeId(writer), event)) break;
      pipe.to[1 - event.side].writer_waits = false;
      if (is_client(writer)) return {Happening::Kind::writable, writer, event.a, 0};
      const SocketId socket = pipe.sockets[event.side];
      return take_turn(NodeId(writer), observer, 0,
                       [socket](Server& server, Env& env) { server.writable(env, socket); });
    }
    case EventKind::turn_ends: return end_gathering(event, observer);
  }
  return {};
}

template <class Turn>
Happening World::take_turn(NodeId id, Observer& observer, std::uint32_t pipe, Turn turn) {
  SimNode& node = at(id);
  SimEnv sim_env(*this, id, observer);
  Env env{sim_env, sim_env, sim_env};
  tap_->will_call(*this, id);
  if (settings_.gathers && !node.gathers) begin_gathering(node, env);
  turn(*node.server, env);
  if (node.gathers) return {};
  after_turn(node, observer);
  return {Happening::Kind::node_turn, id.value(), pipe, 0};
}

// As the poll loop does with all that it learns of at once.
void World::begin_gathering(SimNode& node, Env& env) {
  node.gathers = true;
  tap_->begin_gathering(*node.server, env);
  time_.queue.push(time_.now, EventKind::turn_ends, node.id.value(), node.life);
}

Happening World::end_gathering(const Event& event, Observer& observer) {
  const NodeId id(event.a);
  SimNode& node = at(id);
  if (!node.is_up() || node.life != event.b || !node.gathers) return {};
  node.gathers = false;
  SimEnv sim_env(*this, id, observer);
  Env env{sim_env, sim_env, sim_env};
  tap_->will_call(*this, id);
  tap_->end_gathering(*node.server, env);
  after_turn(node, observer);
  return {Happening::Kind::node_turn, event.a, 0, 0};
}

void World::after_turn(SimNode& node, Observer& observer) {
  const Tap::TurnEnd end = tap_->end_turn(*this, node.id, *node.server, observer);
  if (node.doomed) return;  // whoever doomed it takes it down
  if (end.has_halted) [[unlikely]] {
    node.halted = true;
    return;  // whoever sees that lets it end
  }
  if (time_.now < node.slow_until) [[unlikely]] {
    node.paused_until = time_.now + draw_turn(node.id, happenings_);
    note({FaultKind::slow_node, node.id.value()});
  }
  arm_timer(node, end.deadline);
}

// Most turns are short, and a few take nearly the longest time.
Duration World::draw_turn(NodeId id, std::uint64_t nth) const {
  if (time_.now >= at(id).slow_until) return {};
  const auto draw = [&](Range range, std::uint64_t which) {
    return choice_.in(range, Purpose::call_takes, id.value(), 2 * nth + which);
  };
  return microseconds(draw({0, at(id).longest_turn.us() >> draw({0, 7}, 0)}, 1));
}

void World::arm_timer(SimNode& node, Time deadline) {
  if (deadline >= node.timer_for) return;  // the timer that is set comes soon enough
  const Time due = std::max(time_.now, node.clock.when(deadline));
  if (due >= node.timer_at) return;
  node.timer_at = due;
  node.timer_for = deadline;
  time_.queue.push(due, EventKind::timer, node.id.value(), node.life);
}

Happening World::timer(const Event& event, Observer& observer) {
  const NodeId id(event.a);
  SimNode& node = at(id);
  if (!node.is_up() || node.life != event.b || event.at != node.timer_at) return {};
  if (wait_for_resume(id, event)) {
    node.timer_at = node.paused_until;
    return {};
  }
  // What arrives at the very moment of a deadline is looked at before the clock is.
  if (time_.queue.has_more_than(EventKind::timer, time_.now)) {
    time_.queue.push(time_.now, EventKind::timer, event.a, event.b);
    return {};
  }
  node.timer_at = node.timer_for = Time::never();
  const Time deadline = node.server->next_deadline();
  if (node.clock.shows(time_.now) >= deadline) {
    node.timers_in_a_row = node.timed_at == time_.now ? node.timers_in_a_row + 1 : 0;
    node.timed_at = time_.now;
    return take_turn(id, observer, 0, [&](Server& server, Env& env) {
      QUORATE_CHECK(node.timers_in_a_row < settings_.most_timers_in_a_row,
                    "a node clears or moves a deadline that has passed");
      server.time_passed(env);
    });
  }
  arm_timer(node, deadline);
  return {};
}

Happening World::sync_done(const Event& event, Observer& observer) {
  const NodeId id(event.a);
  SimNode& node = at(id);
  if (!node.is_up() || node.life != event.b) return {};
  // Its disk goes on while a node stands still: only what came of the sync waits for it.
  enum Told : std::uint8_t { nothing, of_success, of_failure };
  bool succeeded = event.side == of_success;
  if (event.side == nothing) {
    const std::size_t before = node.disk.durable.value();
    succeeded = node.disk.end_sync();
    if (!succeeded) {
      node.disk.failed_at = time_.now;
      note({FaultKind::fail_sync, id.value()});
    }
    if (succeeded) {
      servers_->synced(*this, id);
      observer.durable(id, node.disk.durable);
    }
    if (succeeded && triggers_.has_moments()) {
      const ByteSpan durable = ByteSpan(node.disk.file).first(node.disk.durable.value());
      tap_->stored(*this, id, Moment::sync, durable.subspan(before));
      if (node.doomed) return {};  // it never learns of it
    }
  }
  if (time_.now < node.paused_until) {
    time_.queue.push(node.paused_until, EventKind::sync_done, event.a, event.b,
                     succeeded ? of_success : of_failure);
    return {};
  }
  if (event.side == of_success) observer.learns_of_sync(id);
  return take_turn(id, observer, 0,
                   [succeeded](Server& server, Env& env) { server.synced(env, succeeded); });
}

void World::put_off(const Event& event, Time until) {
  time_.queue.push(until, event.kind, event.a, event.b, event.side);
}

bool World::wait_for_reader(const Pipe& pipe, const Event& event) {
  if (wait_for_resume(NodeId(pipe.ends[event.side]), event)) return true;
  if (!pipe.awaits_accept || event.side == 0) return false;
  put_off(event, time_.now);  // The accept is due at this instant, too.
  return true;
}

bool World::wait_for_partition(Party from, Party to, const Event& event) {
  if (time_.now >= link(from, to).blocked_until) return false;
  note({FaultKind::partition, from, to});
  put_off(event, network_.through_partition(link(from, to)));
  return true;
}

// ---- connections

SocketId World::new_socket(SimNode& node, std::uint32_t pipe, std::uint32_t end) {
  std::size_t slot = 0;
  while (slot < node.sockets.size() && node.sockets[slot] != 0) ++slot;
  if (slot == node.sockets.size()) node.sockets.push_back(0);
  node.sockets[slot] = pipe * 2 + end + 1;
  return network_.pipe(pipe).sockets[end] = SocketId((++sockets_opened_ << 32) | slot);
}

// Nothing more arrives on that stream before then.
void World::hold_up(Stream& stream, const Event& event, Time until) {
  if (settings_.merges_held_arrivals && std::exchange(stream.held_until, until) == until) return;
  stream.arrivals.hold_until(until);
  stream.last_at = std::max(stream.last_at, until);
  put_off(event, until);
}

Happening World::arrival(const Event& event, Observer& observer) {
  Pipe& pipe = network_.pipe(event.a);
  const std::uint32_t end = event.side;
  if (pipe.use != event.b || !pipe.open[end]) return {};
  const Party reader = pipe.ends[end];
  Stream& stream = pipe.to[end];
  if (stream.arrivals.empty()) return {};
  Link& in = link(pipe.ends[1 - end], reader);
  if (time_.now < in.blocked_until) {
    note({FaultKind::partition, pipe.ends[1 - end], reader});
    if (pipe.vanished[1 - end])
      stream.drop_arrivals();  // their sender has no power to send them again
    else
      hold_up(stream, event, network_.through_partition(in));
    return {};
  }
  if (!is_client(reader) && wait_for_reader(pipe, event)) return {};
  stream.arrive(time_.now);
  return tell_readable(event.a, end, observer);
}

Happening World::tell_readable(std::uint32_t index, std::uint32_t end, Observer& observer) {
  const Pipe& pipe = network_.pipe(index);
  const Party reader = pipe.ends[end];
  if (is_client(reader)) return {Happening::Kind::readable, reader, index, 0};
  const SocketId socket = pipe.sockets[end];
  if (is_client(pipe.ends[1 - end]) && pipe.ends[1 - end] != stranger())
    observer.reached(NodeId(reader),
                     {pipe.ends[1 - end] - kFirstClient, index, socket, pipe.to[end].arrived},
                     time_.now);
  if (settings_.gathers && pipe.to[end].ended && settings_.network.batch_us > 0)
    return tell_end(NodeId(reader), socket, observer);
  return take_turn(NodeId(reader), observer, index,
                   [socket](Server& server, Env& env) { server.readable(env, socket); });
}

// A poll loop lists all that it has learnt of a socket before it tells any of it, so the server may
// have closed the socket by the time it hears the rest.
Happening World::tell_end(NodeId id, SocketId socket, Observer& observer) {
  return take_turn(id, observer, 0, [socket](Server& server, Env& env) {
    server.readable(env, socket);
    server.writable(env, socket);
    server.readable(env, socket);
  });
}

Happening World::dial_in(const Event& event, Observer& observer) {
  Pipe& pipe = network_.pipe(event.a);
  if (pipe.use != event.b || !pipe.open[0]) return {};
  if (wait_for_partition(pipe.ends[0], pipe.ends[1], event)) return {};
  const Time answer_at = network_.draw_arrival(time_, pipe.ends[1], pipe.ends[0]);
  pipe.refused = !is_up(NodeId(pipe.ends[1]));
  pipe.to[0].last_at = answer_at;  // nothing reaches the dialer before it knows
  time_.queue.push(answer_at, EventKind::dial_out, event.a, event.b);
  if (pipe.refused) return {};
  pipe.open[1] = pipe.awaits_accept = true;
  return accept({event.at, event.a, event.b, EventKind::accept}, observer);
}

// As on Linux, the machine of a paused process completes a dial, and queues what then arrives.
Happening World::accept(const Event& event, Observer& observer) {
  Pipe& pipe = network_.pipe(event.a);
  const NodeId id(pipe.ends[1]);
  if (pipe.use != event.b || !pipe.open[1] || wait_for_resume(id, event)) return {};
  pipe.awaits_accept = false;
  const SocketId socket = new_socket(at(id), event.a, 1);
  const bool from_client = pipe.port == Port::clients;
  return take_turn(id, observer, event.a, [socket, from_client](Server& server, Env& env) {
    if (from_client)
      server.accepted_client(env, socket);
    else
      server.accepted_peer(env, socket);
  });
}

Happening World::dial_out(const Event& event, Observer& observer) {
  Pipe& pipe = network_.pipe(event.a);
  if (pipe.use != event.b || !pipe.open[0]) return {};
  const Party dialer = pipe.ends[0];
  const Link& back = link(pipe.ends[1], dialer);
  if (time_.now < back.blocked_until) {  // and what was said behind the answer stays behind it
    pipe.to[0].last_at = std::max(pipe.to[0].last_at, network_.through_partition(back));
    wait_for_partition(pipe.ends[1], dialer, event);
    return {};
  }
  if (is_client(dialer)) {
    const auto kind = pipe.refused ? Happening::Kind::refused : Happening::Kind::connected;
    if (pipe.refused) network_.close(time_, event.a, 0);
    return {kind, dialer, event.a, 0};
  }
  if (wait_for_resume(NodeId(dialer), event)) return {};
  const SocketId socket = pipe.sockets[0];
  const bool established = !pipe.refused;
  return take_turn(
      NodeId(dialer), observer, event.a,
      [socket, established](Server& server, Env& env) { server.dialed(env, socket, established); });
}

Happening World::reset_end(const Event& event, Observer& observer) {
  Pipe& pipe = network_.pipe(event.a);
  if (pipe.use != event.b || !pipe.open[event.side]) return {};
  const Party party = pipe.ends[event.side];
  // What a cut has done is known at once, an end that has gone is a message like others.
  if (!pipe.broken && wait_for_partition(pipe.ends[1 - event.side], party, event)) return {};
  if (!is_client(party) && wait_for_reader(pipe, event)) return {};
  pipe.to[event.side].drop_arrivals();
  pipe.to[event.side].ended = true;
  return tell_readable(event.a, event.side, observer);
}

// ---- clients

[[gnu::flatten]] std::size_t World::client_write(std::uint32_t index, ByteSpan bytes) {
  const Pipe& pipe = network_.pipe(index);
  if (pipe.broken || !pipe.open[1]) return bytes.size();  // it goes nowhere
  if (bytes.empty() || pipe.to[1].writer_waits) return 0;
  const Network::Write taken = network_.take(time_, index, 0, bytes, false);
  bytes_digest_.add(bytes.first(taken.size));
  if (taken.size > 0) network_.send(time_, taken);
  return taken.size;
}

bool World::client_read(std::uint32_t index, Buffer& to) {
  const Stream& stream = network_.pipe(index).to[0];
  if (const std::size_t there = stream.readable(); there > 0) {
    network_.read(time_, index, 0, there, to.room(there).data());
    to.added(there);
  }
  return !stream.ended;
}

// ---- a turn that is cut short

void World::moment(NodeId id, Moment did, Lsn first, Lsn last) {
  SimNode& node = at(id);
  if (!triggers_.moment(id, did, first, last) || node.doomed) return;
  node.doomed = true;
  tap_->cut_short(*this, id);
}

}  // namespace quorate::sim
