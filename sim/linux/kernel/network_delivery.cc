// The part of Network that carries segments and datagrams to their sockets, and TCP's timers.
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <span>

#include "core/base/check.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/network.h"

namespace quorate::sim::program {

namespace {

using State = Socket::State;

// Linux's least retransmission timeout of 200 ms with the rounding of its timers, and the longest.
constexpr Duration kFirstRetry = milliseconds(208), kLongestRetry = milliseconds(120'000);
constexpr Duration kFirstRedial = milliseconds(1000);
// Linux sends three ARP requests, and waits a second after each.
constexpr Duration kArpTimeout = milliseconds(3000);

// The first retransmission from `earliest` on, of a segment that was first sent at `sent_at`. The
// pauses double, except for the second one of data, which follows a probe of the tail.
Time retransmission_of(Time sent_at, Time earliest, bool is_dial) {
  Duration pause = is_dial ? kFirstRedial + kFirstRedial : kFirstRetry;
  Time at = sent_at + (is_dial ? kFirstRedial : kFirstRetry);
  for (; at < earliest && pause < kLongestRetry; pause = pause + pause) at = at + pause;
  const std::int64_t late_us = std::max<std::int64_t>((earliest - at).us(), 0);
  return at +
         microseconds((late_us + kLongestRetry.us() - 1) / kLongestRetry.us() * kLongestRetry.us());
}

Duration keepalive_option(const Socket& socket, int name) {
  return milliseconds(1000L * socket.tcp_option(name));
}

}  // namespace

// ---- segments

void Network::transmit(Socket& from, Kind kind, std::string bytes, bool is_urgent) {
  Socket::Segment segment{kind, agenda_->now, std::move(bytes)};
  segment.is_urgent = is_urgent;
  segment.position = std::exchange(from.total_sent, from.total_sent + segment.bytes.size());
  if (kind == Kind::end && from.is_accepted && !from.has_peer_ended) keep_port(from);
  if (kind == Kind::reset) kept_ports_.erase(from.number);
  const bool is_local = from.machine == from.remote_machine;
  if (!is_local) {
    segment.arrives_at = agenda_->now + hooks_.links->delay(from.machine, from.remote_machine);
    if (kind == Kind::data && hooks_.links->segment_bytes() > 0)
      segment.is_on_link =
          hooks_.links->blocked_until(from.machine, from.remote_machine) <= agenda_->now;
    if (kind == Kind::data) {
      segment.arrives_at =
          segment.arrives_at + hooks_.links->hold(from.machine, from.remote_machine);
      segment.ticket = enter_link(from.machine, from.remote_machine, segment.bytes);
    }
  } else if (kind == Kind::data && !from.is_unix && hooks_.links->loopback_delay() > Duration()) {
    segment.arrives_at = agenda_->now + hooks_.links->loopback_delay();
  } else if (from.sent.empty() && kind != Kind::dial) {
    return receive(from, segment);
  }
  from.sent_bytes += segment.bytes.size();
  from.sent.push_back(std::move(segment));
  if (from.sent.size() > 1) return;
  if (is_local) return deliver_due(from);
  agenda_->add(from.sent.front().arrives_at, Due::Kind::segment, from.number);
}

void Network::happen(const Due& due) {
  if (due.kind == Due::Kind::datagram) return receive_datagram(flying_.extract(due.whose).mapped());
  const auto found = sockets_.find(due.whose);
  if (found == sockets_.end()) return;
  Socket& socket = found->second;
  if (due.kind == Due::Kind::keepalive && socket.keepalive_at == due.at) probe(socket);
  if (due.kind == Due::Kind::keepalive && socket.gives_up_at == due.at)
    break_off(socket, ETIMEDOUT);
  if (due.kind == Due::Kind::segment && !socket.sent.empty() &&
      socket.sent.front().arrives_at == due.at)
    deliver_due(socket);
  forget_if_done(due.whose);
}

void Network::deliver_due(Socket& from) {
  while (!from.sent.empty() && from.sent.front().arrives_at <= agenda_->now && !hold(from)) {
    tear_oldest(from);
    deliver_oldest(from);
  }
  if (!from.sent.empty())
    agenda_->add(from.sent.front().arrives_at, Due::Kind::segment, from.number);
}

void Network::deliver_oldest(Socket& from) {
  const Socket::Segment segment = std::move(from.sent.front());
  from.sent.erase(from.sent.begin());
  from.sent_bytes -= segment.bytes.size();
  QUORATE_CHECK(!from.sent.empty() || from.sent_bytes == 0, "the bytes in flight add up");
  from.held_since = Time::never();
  if (segment.kind == Kind::data) await_acknowledgement(from);
  if (from.is_lingering) agenda_->stir(from.machine);
  receive(from, segment);
}

// Puts off or gives up the oldest segment, and returns true, if it can't be delivered now.
bool Network::hold(Socket& from) {
  const Time now = agenda_->now;
  const Party to = from.remote_machine;
  const bool is_handshake =
      from.sent.front().kind == Kind::dial || from.sent.front().kind == Kind::confirm;
  const Time blocked = to == from.machine ? Time() : hooks_.links->blocked_until(from.machine, to);
  const Socket* const listener =
      is_handshake ? bound_to(to, true, from.remote, from.local) : nullptr;
  const bool is_full = listener != nullptr && listener->backlog.size() >= listener->most_backlog;
  // After a timeout, TCP sends nothing new until it hears of the old.
  const bool awaits_peer =
      now < from.acknowledged_at && now > from.unacknowledged_since + kFirstRetry;
  if (blocked <= now && !awaits_peer && !is_unpowered(to) && !is_full) return false;
  if (blocked > now && !awaits_peer) deliver_prefix(from);
  note_if_torn(from, from.sent.front());
  from.held_since = std::min(from.held_since, awaits_peer ? from.unacknowledged_since : now);
  const bool is_dial = from.sent.front().kind == Kind::dial;
  // A missing route ends only a dial early. An open connection reports it when it times out.
  const Time gives_up_at =
      std::min(from.held_since + from.retry_timeout(),
               is_dial ? unreachable_at(from, from.held_since) : Time::never());
  if (from.has_lost_power || now >= gives_up_at) {
    give_up(from, from.held_since);
    return true;
  }
  // The wait doubles, as that of a retransmission does.
  const Duration wait = std::clamp(now - from.held_since, milliseconds(200), milliseconds(3200));
  const Time again = blocked > now ? retransmission_of(from.held_since, blocked, is_dial)
                     : awaits_peer ? from.acknowledged_at
                                   : now + wait;
  if ((blocked > now || awaits_peer) && again < gives_up_at) from.resumes_at = again;
  from.sent.front().arrives_at = std::min(again, gives_up_at);
  return true;
}

// Its data has just arrived.
void Network::await_acknowledgement(Socket& from) {
  if (from.machine == from.remote_machine) return;
  const Time now = agenda_->now,
             blocked = hooks_.links->blocked_until(from.remote_machine, from.machine);
  if (blocked <= now) return;
  if (now >= from.acknowledged_at) from.unacknowledged_since = now;
  from.acknowledged_at = retransmission_of(from.unacknowledged_since, blocked, /*is_dial=*/false);
}

void Network::watch_window(Socket& from, const Socket& to) {
  if (from.gives_up_at != Time::never() || to.in.size() <= to.buffer_size(SO_RCVBUF)) return;
  const int timeout_ms = from.tcp_option(TCP_USER_TIMEOUT);
  if (timeout_ms <= 0) return;
  from.gives_up_at = agenda_->now + milliseconds(timeout_ms);
  agenda_->add(from.gives_up_at, Due::Kind::keepalive, from.number);
}

void Network::receive(Socket& from, const Socket::Segment& segment) {
  if (segment.kind == Kind::dial) return receive_dial(from);
  Socket& to = sockets_.at(from.peer);
  if (segment.kind == Kind::confirm && !to.has_lost_power) admit(to);
  const bool is_gone = to.is_gone();
  if (segment.ticket != 0) hooks_.trace->carried(segment.ticket, !is_gone, to.is_queued);
  if (segment.kind == Kind::reset) kept_ports_.erase(to.number);
  if (is_gone) {
    const bool resets = segment.kind != Kind::end && segment.kind != Kind::reset;
    if (resets && (to.sent.empty() || to.sent.back().kind != Kind::reset))
      transmit(to, Kind::reset);
    return;
  }
  to.heard_at = from.heard_at = agenda_->now;
  if (segment.kind == Kind::data || segment.kind == Kind::end)
    QUORATE_CHECK(segment.position == to.total_received,
                  "a stream delivers each byte once and in order, and then its end");
  to.total_received += segment.bytes.size();
  switch (segment.kind) {
    case Kind::dial:
    case Kind::confirm: break;
    case Kind::answer:
      to.state = State::open;
      note(to, "is made");
      options_changed(to);
      transmit(to, Kind::confirm);
      break;
    case Kind::data:
      receive_data(to, segment);
      watch_window(from, to);
      break;
    case Kind::end: to.is_read_shut = to.has_peer_ended = true; break;
    case Kind::reset:
      // What its own buffer has no room for has never left the other machine.
      if (const std::size_t most = to.buffer_size(SO_RCVBUF); to.in.size() > most && !to.is_unix) {
        const Buffer all = std::exchange(to.in, {});
        to.in.append(all.bytes().first(most));
        if (to.urgent && to.urgent->offset >= most) to.urgent.reset();
      }
      return break_off(to, to.state == State::connecting ? ECONNREFUSED
                           : to.is_read_shut             ? EPIPE
                                                         : ECONNRESET);
  }
  tell(to);
}

// An earlier urgent byte becomes an ordinary one, unless the reader has just got to it.
void Network::receive_data(Socket& to, const Socket::Segment& segment) {
  const bool is_urgent = segment.is_urgent && !segment.bytes.empty();
  if (is_urgent && to.skips_first_byte()) consume(to, 1);
  to.in.append(as_bytes(segment.bytes));
  if (is_urgent) to.urgent = Socket::UrgentByte{to.in.size() - 1};
}

// A socket is made even to refuse, as the reset has to travel.
void Network::receive_dial(Socket& from) {
  const bool is_heard = bound_to(from.remote_machine, true, from.remote) != nullptr;
  Socket& made = open(from.remote_machine, from.is_unix, true);
  made.local = from.remote;
  made.remote = from.local;
  made.remote_machine = from.machine;
  made.state = State::open;
  made.has_told_connection = true;
  made.peer = from.number;
  from.peer = made.number;
  made.is_closed = true;
  transmit(made, is_heard ? Kind::answer : Kind::reset);
}

// Its handshake is complete.
void Network::admit(Socket& made) {
  Socket* const listener = bound_to(made.machine, true, made.local, made.remote);
  if (listener == nullptr) return;
  made.is_closed = false;
  made.is_queued = true;
  made.is_accepted = !made.is_unix;
  made.pid = listener->pid;
  made.keeps_records = listener->keeps_records;
  made.is_ipv6 = listener->is_ipv6;
  made.options = listener->options;
  options_changed(made);
  listener->backlog.push_back(made.number);
  tell(*listener);
}

void Network::drop_sent(Socket& socket, std::size_t kept) const {
  if (kept < socket.sent.size()) note_if_torn(socket, socket.sent[kept]);
  for (const Socket::Segment& segment : std::span(socket.sent).subspan(kept)) {
    socket.sent_bytes -= segment.bytes.size();
    if (segment.ticket != 0) hooks_.trace->carried(segment.ticket, false, false);
  }
  socket.sent.resize(kept);
  socket.held_since = Time::never();
  socket.resumes_at = Time();
}

Time Network::unreachable_at(const Socket& socket, Time since) const {
  const Party to = socket.remote_machine;
  const bool is_detected = is_unpowered(to) && hooks_.links->detects_dead_host(socket.machine, to);
  return is_detected ? since + kArpTimeout : Time::never();
}

void Network::give_up(Socket& socket, Time since) {
  break_off(socket, agenda_->now >= unreachable_at(socket, since) ? EHOSTUNREACH : ETIMEDOUT);
}

void Network::break_off(Socket& socket, int error) {
  drop_sent(socket);
  if (socket.is_closed || socket.state == State::broken) return;
  if (error == ECONNREFUSED) {
    // Tests find a port that refuses by taking that of an outgoing connection.
    const auto has_port = [&socket](const auto& entry) {
      const Socket& other = entry.second;
      return other.is_stream && !other.is_closed && other.local.port == socket.remote.port;
    };
    if (!socket.is_unix && std::ranges::any_of(sockets_, has_port))
      hooks_.observer->bound(socket.remote.port);
    hooks_.observer->refused(socket.machine, socket.remote);
  }
  switch (error) {
    case ECONNREFUSED: note(socket, "is refused"); break;
    case ETIMEDOUT: note(socket, "times out"); break;
    case EHOSTUNREACH: note(socket, "fails: no route to host"); break;
    default: note(socket, "is reset", /*is_reset=*/true); break;
  }
  socket.state = State::broken;
  socket.error = error;
  socket.is_read_shut = socket.is_write_shut = true;
  tell(socket);
}

// ---- keepalives

void Network::options_changed(Socket& socket) {
  if (socket.state == State::connecting) return;
  const bool probes = socket.is_stream && socket.state == State::open &&
                      socket.machine != socket.remote_machine &&
                      socket.option(SOL_SOCKET, SO_KEEPALIVE) != 0;
  const Time at = probes ? agenda_->now + keepalive_option(socket, TCP_KEEPIDLE) : Time::never();
  if (std::exchange(socket.keepalive_at, at) != at)
    agenda_->add(at, Due::Kind::keepalive, socket.number);
}

void Network::probe(Socket& socket) {
  if (socket.is_closed || socket.state == State::broken) return;
  if (socket.state == State::connecting) return await_answer(socket);
  const Time now = agenda_->now;
  const Duration idle = keepalive_option(socket, TCP_KEEPIDLE);
  const Party there = socket.remote_machine;
  if (now < socket.heard_at + idle || !socket.sent.empty()) {
    socket.unanswered_probes = 0;
    socket.keepalive_at = (socket.sent.empty() ? socket.heard_at : now) + idle;
  } else if (is_unpowered(there) || hooks_.links->blocked_until(socket.machine, there) > now ||
             hooks_.links->blocked_until(there, socket.machine) > now) {
    const int timeout_ms = socket.tcp_option(TCP_USER_TIMEOUT);  // overrides the count of probes
    const int probes = socket.unanswered_probes++;
    if (timeout_ms > 0 ? probes > 0 && now >= socket.heard_at + milliseconds(timeout_ms)
                       : probes >= socket.tcp_option(TCP_KEEPCNT))
      return give_up(socket, socket.heard_at + idle);
    socket.keepalive_at = now + keepalive_option(socket, TCP_KEEPINTVL);
  } else {
    const Socket& peer = sockets_.at(socket.peer);
    if (peer.has_lost_power || peer.state == State::broken) return break_off(socket, ECONNRESET);
    socket.unanswered_probes = 0;
    socket.heard_at = now;
    socket.keepalive_at = now + idle;
  }
  agenda_->add(socket.keepalive_at, Due::Kind::keepalive, socket.number);
}

}  // namespace quorate::sim::program
