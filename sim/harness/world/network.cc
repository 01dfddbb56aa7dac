#include "sim/harness/world/network.h"

#include <algorithm>

namespace quorate::sim {

namespace {

void is_late(Link& link, Time until) { link.late_until = std::max(link.late_until, until); }

[[gnu::noinline]] Time arrival_with_faults(Timeline& time, Link& link, Party from, Party to,
                                           std::int64_t delay_us) {
  const bool is_slow = time.now < link.slow_until;
  const bool is_held = link.hold_us > 0;
  if (time.now < link.blocked_until) time.note({FaultKind::partition, from, to});
  if (is_slow) time.note({FaultKind::delay, from, to});
  if (is_held) time.note({FaultKind::hold, from, to});
  const Time at = std::max(time.now, link.blocked_until) +
                  microseconds(delay_us + link.hold_us + (is_slow ? link.slow_us : 0));
  link.hold_us = 0;
  if (is_slow || is_held) is_late(link, at);
  return at;
}

// When a message arrives that would take `delay_us` on a link without faults.
inline Time arrival_over(Timeline& time, Link& link, Party from, Party to, std::int64_t delay_us) {
  if (time.now < link.blocked_until || time.now < link.slow_until || link.hold_us > 0) [[unlikely]]
    return arrival_with_faults(time, link, from, to, delay_us);
  return time.now + microseconds(delay_us);
}

// All that has been written to `reader` arrives at that time, or with the bytes before it.
inline void schedule(Timeline& time, std::uint32_t index, Pipe& pipe, std::uint32_t reader,
                     Time at) {
  Stream& stream = pipe.to[reader];
  at = std::max(at, stream.last_at);
  stream.last_at = at;
  if (!stream.arrivals.empty() && stream.arrivals.back().at == at) {  // it joins the one before
    stream.arrivals.back().up_to = stream.written;
    return;
  }
  stream.arrivals.push({at, stream.written});
  time.queue.push(at, EventKind::arrival, index, pipe.use, static_cast<std::uint8_t>(reader));
}

[[gnu::cold, gnu::noinline]] void wake_writer(Timeline& time, std::uint32_t index, const Pipe& pipe,
                                              std::uint32_t writer) {
  time.queue.push(time.now, EventKind::writable, index, pipe.use,
                  static_cast<std::uint8_t>(writer));
}

}  // namespace

void Network::reset(const NetworkSpec& spec, const Choice& choice, std::uint32_t nodes,
                    std::uint32_t clients) {
  delay_ = spec.delay;
  batch_us_ = spec.batch_us;
  odds_ = Odds(spec);
  choice_ = choice;
  free_pipes_.clear();
  for (std::uint32_t index = static_cast<std::uint32_t>(pipes_.size()); index-- > 0;) {
    pipes_[index].in_use = false;
    ++pipes_[index].use;
    free_pipes_.push_back(index);
  }
  parties_ = kFirstClient + clients + 1;
  links_.resize(std::size_t{parties_} * parties_);
  const auto next = [nodes](Party party) { return party == nodes ? kFirstClient : party + 1; };
  for (Party from = 0; from < parties_; from = next(from))
    for (Party to = 0; to < parties_; to = next(to))
      (link(from, to) = {}).whom = std::uint64_t{whom_of(from)} << 32 | whom_of(to);
}

// ---- connections

Time Network::draw_arrival(Timeline& time, Party from, Party to) {
  Link& out = link(from, to);
  const std::int64_t delay_us =
      choice_.in(delay_, Purpose::delay, out.whom, out.messages++);
  return arrival_over(time, out, from, to, batched(time.now, delay_us, delay_));
}

std::uint32_t Network::open(Timeline& time, Party from, Party to, Port port) {
  if (free_pipes_.empty()) {
    free_pipes_.push_back(static_cast<std::uint32_t>(pipes_.size()));
    pipes_.emplace_back();
  }
  const std::uint32_t index = free_pipes_.back();
  free_pipes_.pop_back();
  Pipe& pipe = pipes_[index];
  pipe.in_use = true;
  pipe.ends[0] = from;
  pipe.ends[1] = to;
  pipe.port = port;
  pipe.sockets[0] = pipe.sockets[1] = SocketId();
  pipe.open[0] = true;
  pipe.open[1] = false;
  pipe.vanished[0] = pipe.vanished[1] = pipe.refused = pipe.awaits_accept = pipe.broken = false;
  pipe.to[0].clear();
  pipe.to[1].clear();
  pipe.to[0].heard_at = pipe.to[1].heard_at = time.now;
  ++link(from, to).dials;
  ++link(to, from).dials;
  time.queue.push(draw_arrival(time, from, to), EventKind::dial_in, index, pipe.use);
  return index;
}

void Network::close(Timeline& time, std::uint32_t index, std::uint32_t end) {
  Pipe& pipe = pipes_[index];
  if (!pipe.open[end]) return;
  pipe.open[end] = false;
  pipe.to[end].drop_arrivals();
  shut(time, index, end);
  pipe.vanished[1 - end] = false;  // nobody is left who could wonder
  free_if_done(index);
}

void Network::shut(Timeline& time, std::uint32_t index, std::uint32_t end) {
  Pipe& pipe = pipes_[index];
  const std::uint32_t other = 1 - end;
  if (!pipe.open[other] || pipe.broken || pipe.to[other].ends) return;
  pipe.to[other].ends = true;
  schedule(time, index, pipe, other, draw_arrival(time, pipe.ends[end], pipe.ends[other]));
}

void Network::free_if_done(std::uint32_t index) {
  Pipe& pipe = pipes_[index];
  if (!pipe.in_use || pipe.open[0] || pipe.open[1] || pipe.vanished[0] || pipe.vanished[1]) return;
  pipe.in_use = false;
  ++pipe.use;
  free_pipes_.push_back(index);
}

void Network::cut(Timeline& time, NodeId a, NodeId b) {
  for (std::uint32_t index = 0; index < pipes_.size(); ++index) {
    Pipe& pipe = pipes_[index];
    const bool between = (pipe.ends[0] == a.value() && pipe.ends[1] == b.value()) ||
                         (pipe.ends[0] == b.value() && pipe.ends[1] == a.value());
    if (!pipe.in_use || !between || pipe.broken) continue;
    // The dialled end has not accepted yet, or is gone. Then only its last bytes can be lost.
    if (!pipe.open[1] && (!pipe.open[0] || pipe.to[0].arrived == pipe.to[0].written)) continue;
    pipe.broken = true;
    time.note({FaultKind::cut, a.value(), b.value()});
    is_late(link(a.value(), b.value()), time.now);
    for (const std::uint32_t end : {0u, 1u}) {
      pipe.to[end].drop_arrivals();
      if (pipe.open[end])
        time.queue.push(time.now, EventKind::reset, index, pipe.use,
                        static_cast<std::uint8_t>(end));
    }
  }
}

void Network::node_is_gone(Timeline& time, NodeId id, bool silent) {
  for (std::uint32_t index = 0; index < pipes_.size(); ++index) {
    Pipe& pipe = pipes_[index];
    if (!pipe.in_use) continue;
    for (const std::uint32_t end : {0u, 1u}) {
      if (pipe.ends[end] != id.value()) continue;
      // Only their sender could send blocked bytes again, even those of an end that it has closed.
      Stream& sent = pipe.to[1 - end];
      if (silent && !sent.arrivals.empty() &&
          time.now < link(pipe.ends[end], pipe.ends[1 - end]).blocked_until) {
        time.note({FaultKind::partition, pipe.ends[end], pipe.ends[1 - end]});
        pipe.vanished[end] = pipe.vanished[end] || sent.ends;
        sent.drop_arrivals();
      }
      if (!pipe.open[end]) continue;
      pipe.open[end] = false;
      pipe.to[end].drop_arrivals();
      const bool told = pipe.open[1 - end] && !pipe.broken;
      if (told && silent) pipe.vanished[end] = true;
      if (told && !silent) {
        Link& out = link(pipe.ends[end], pipe.ends[1 - end]);
        if (time.now < out.blocked_until)
          time.note({FaultKind::partition, pipe.ends[end], pipe.ends[1 - end]});
        const Time at = std::max({time.now, out.blocked_until, pipe.to[1 - end].last_at});
        time.queue.push(at, EventKind::reset, index, pipe.use, static_cast<std::uint8_t>(1 - end));
      }
      free_if_done(index);
    }
  }
}

void Network::node_is_back(Timeline& time, NodeId id) {
  for (std::uint32_t index = 0; index < pipes_.size(); ++index) {
    Pipe& pipe = pipes_[index];
    if (!pipe.in_use) continue;
    for (const std::uint32_t end : {0u, 1u}) {
      if (pipe.ends[end] != id.value() || !pipe.vanished[end]) continue;
      pipe.vanished[end] = false;
      if (pipe.open[1 - end]) {
        const Time at = std::max(draw_arrival(time, pipe.ends[end], pipe.ends[1 - end]),
                                 pipe.to[1 - end].last_at);
        time.queue.push(at, EventKind::reset, index, pipe.use, static_cast<std::uint8_t>(1 - end));
      }
      free_if_done(index);
    }
  }
}

// ---- bytes

Network::Write Network::draw_write(std::uint32_t index, std::uint32_t end, std::size_t size) {
  Pipe& pipe = pipes_[index];
  Link& out = link(pipe.ends[end], pipe.ends[1 - end]);
  const Fate fate(choice_.draw(Purpose::message_fate, out.whom, out.messages));
  const std::int64_t delay_us = choice_.in(delay_, Purpose::delay, out.whom, out.messages);
  return {pipe, out, index, 1 - end, fate, delay_us, size};
}

Network::Write Network::take(Timeline& time, std::uint32_t index, std::uint32_t end, ByteSpan bytes,
                             bool may_be_short) {
  Write write = draw_write(index, end, bytes.size());
  Stream& stream = write.pipe.to[write.reader];
  const bool shortens = may_be_short && write.fate.shorten(odds_);
  if (shortens || stream.bytes.size() + write.size > kSocketBuffer)
    write.size = take_a_part(time, index, write.reader, write.size, shortens);
  stream.written += write.size;
  stream.bytes.append(bytes.first(write.size));
  return write;
}

// Returns how many of `size` bytes the socket takes.
std::size_t Network::take_a_part(Timeline& time, std::uint32_t index, std::uint32_t reader,
                                 std::size_t size, bool shortens) {
  Pipe& pipe = pipes_[index];
  Stream& stream = pipe.to[reader];
  std::size_t taken = std::min(kSocketBuffer - std::min(kSocketBuffer, stream.bytes.size()), size);
  const Party from = pipe.ends[1 - reader], to = pipe.ends[reader];
  Link& out = link(from, to);
  if (taken < size) out.full_at = time.now;
  if (taken < size || time.now <= out.shortened_until) is_late(out, time.now + longest_hop(delay_));
  if (shortens && taken > 1) {
    taken = 1 + choice_.below(taken - 1, Purpose::split_at, out.whom, out.messages);
    // And no room for the rest, for a moment.
    out.shortened_until = time.now + kShortWritePause;
    time.queue.push(out.shortened_until, EventKind::writable, index, pipe.use,
                    static_cast<std::uint8_t>(1 - reader));
  }
  if (taken < size) stream.writer_waits = true;
  return taken;
}

void Network::send(Timeline& time, const Write& write) {
  const Party from = write.pipe.ends[1 - write.reader], to = write.pipe.ends[write.reader];
  Time at = arrival_over(time, write.link, from, to, batched(time.now, write.delay_us, delay_));
  // It waits for the next one: whatever is written until then arrives with it.
  if (write.fate.join(odds_)) at = at + microseconds(delay_.us.max);
  if (write.size > 1 && write.fate.split(odds_))
    at = split(time, write.index, write.reader, at, write.size);
  ++write.link.messages;
  schedule(time, write.index, write.pipe, write.reader, at);
}

// A part of those `size` bytes arrives at that time already. Returns when the rest does.
Time Network::split(Timeline& time, std::uint32_t index, std::uint32_t reader, Time at,
                    std::size_t size) {
  Pipe& pipe = pipes_[index];
  Stream& stream = pipe.to[reader];
  const Party from = pipe.ends[1 - reader], to = pipe.ends[reader];
  Link& out = link(from, to);
  const std::uint64_t first =
      1 + choice_.below(size - 1, Purpose::split_at, out.whom, out.messages);
  at = std::max(at, stream.last_at);
  if (at > std::max(time.now, out.blocked_until) + microseconds(2 * delay_.us.max))
    is_late(out, at);  // splits in a row add up
  stream.arrivals.push({at, stream.written - size + first});
  stream.last_at = at;
  time.queue.push(at, EventKind::arrival, index, pipe.use, static_cast<std::uint8_t>(reader));
  return at + microseconds(1 + delay_.us.min / 4);
}

bool Network::inject(Timeline& time, NodeId from, NodeId to, ByteSpan frame) {
  for (std::uint32_t index = 0; index < pipes_.size(); ++index) {
    Pipe& pipe = pipes_[index];
    if (!pipe.in_use || pipe.broken || !pipe.open[0] || !pipe.open[1]) continue;
    for (const std::uint32_t end : {0u, 1u}) {
      if (pipe.ends[end] != from.value() || pipe.ends[1 - end] != to.value()) continue;
      Stream& stream = pipe.to[1 - end];
      if (!stream.tap.empty() || stream.written == 0) continue;  // in the middle of a frame
      time.note({FaultKind::inject_ack, from.value(), to.value()});
      stream.bytes.append(frame);
      stream.written += frame.size();
      send(time, draw_write(index, end, frame.size()));
      is_late(link(from.value(), to.value()), stream.last_at);
      return true;
    }
  }
  return false;
}

void Network::read(Timeline& time, std::uint32_t index, std::uint32_t end, std::size_t count,
                   Byte* to) {
  Pipe& pipe = pipes_[index];
  if (pipe.to[end].writer_waits) wake_writer(time, index, pipe, 1 - end);
  pipe.to[end].take(count, to);
}

}  // namespace quorate::sim
