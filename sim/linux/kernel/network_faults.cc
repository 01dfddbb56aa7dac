// The part of Network that breaks connections, and decides which bytes in flight still arrive.
//
// A write is divided at the bounds of its segments only when a fault comes between them.
//
// When a link is cut or blocked, or a sender loses power, the seed draws how many segments in
// flight still arrive. After a partition, a connection resumes when its retransmission timer fires;
// the pauses grow from 0.2 s (1 s for a new connection) to 120 s. The faults count as over only
// when the last connection has resumed.
//
// One case differs from Linux. If only a connection's acknowledgements are blocked,
// TCP_USER_TIMEOUT does not expire for the bytes that have arrived, while keepalives may.
#include <algorithm>

#include "core/base/mix.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/network.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

std::size_t bytes_on_link(const Socket& from) {
  std::size_t bytes = 0;
  for (const Socket::Segment& segment : from.sent) {
    if (!segment.is_on_link) break;
    bytes += segment.bytes.size();
  }
  return bytes;
}

// Makes a segment end after the oldest `bytes` in flight, and returns how many segments hold those.
// Requires that more bytes are in flight.
std::size_t divide_after(Socket& from, std::size_t bytes) {
  std::size_t whole = 0;
  while (from.sent[whole].bytes.size() <= bytes) bytes -= from.sent[whole++].bytes.size();
  if (bytes == 0) return whole;
  Socket::Segment& rest = from.sent[whole];
  Socket::Segment head{.arrives_at = rest.arrives_at,
                       .bytes = rest.bytes.substr(0, bytes),
                       .offset = rest.offset,
                       .write_size = rest.write_size,
                       .position = rest.position};
  rest.bytes.erase(0, bytes);
  rest.offset += bytes;
  rest.position += bytes;
  from.sent.insert(from.sent.begin() + static_cast<std::ptrdiff_t>(whole), std::move(head));
  return whole + 1;
}

}  // namespace

// ---- bytes in flight

void Network::tear_oldest(Socket& from) {
  const Party to = from.remote_machine;
  const std::size_t size = from.sent.front().bytes.size();
  if (size < 2 || to == from.machine || sockets_.at(from.peer).is_gone()) return;
  const std::size_t ahead = hooks_.links->tear(from.machine, to, size, from.sent_bytes);
  if (ahead == 0) return;
  Socket::Segment& rest = from.sent[divide_after(from, ahead)];
  rest.is_on_link = false;
  rest.arrives_at = agenda_->now + std::max(hooks_.links->delay(from.machine, to), microseconds(1));
}

std::size_t Network::draw_prefix(const Socket& from, std::size_t bytes) const {
  const std::size_t segment = hooks_.links->segment_bytes();
  if (segment == 0 || bytes <= segment) return 0;
  const std::uint64_t nth = mix(from.number) + static_cast<std::uint64_t>(agenda_->now.us());
  return draw(Drawn::prefix, nth) % ((bytes + segment - 1) / segment) * segment;
}

void Network::deliver_prefix(Socket& from) {
  const bool is_flowing = !from.sent.empty() && from.sent.front().kind == Kind::data &&
                          from.held_since == Time::never() && !is_unpowered(from.remote_machine);
  const std::size_t bytes = is_flowing ? draw_prefix(from, bytes_on_link(from)) : 0;
  if (bytes == 0) return;
  for (std::size_t left = divide_after(from, bytes); left > 0; --left) deliver_oldest(from);
}

// The first segment leaves with the call that sends it, so a short answer outlives its sender.
void Network::drop_suffix(Socket& from) {
  std::size_t kept = bytes_on_link(from);
  if (const std::size_t segment = hooks_.links->segment_bytes(); segment > 0)
    kept = std::min(kept, segment + draw_prefix(from, kept));
  if (kept < from.sent_bytes) drop_sent(from, divide_after(from, kept));
}

void Network::note_if_torn(const Socket& from, const Socket::Segment& stopped) const {
  const bool is_noted = from.held_since != Time::never();
  if (!hooks_.trace->is_traced || stopped.offset == 0 || is_noted) return;
  hooks_.trace->note(from.remote_machine,
                     "a message from " + host_name_of(from.machine, roles) + " is cut after " +
                         reports::grouped(stopped.offset) + " of " +
                         reports::counted(stopped.write_size, "byte"),
                     Topic::trouble);
}

// ---- links and machines

bool Network::cut(Party a, Party b) {
  std::vector<Socket*> ends;
  for (auto& [number, socket] : sockets_)
    if (socket.is_stream && socket.peer != 0 &&
        std::minmax(socket.machine, socket.remote_machine) == std::minmax(a, b))
      ends.push_back(&socket);
  for (Socket* const end : ends) deliver_prefix(*end);
  for (Socket* const end : ends) break_off(*end, ECONNRESET);
  return !ends.empty();
}

Time Network::resumes_at() const {
  Time last;
  for (const auto& [number, socket] : sockets_) last = std::max(last, socket.resumes_at);
  return last;
}

void Network::free_ports(Party machine) {
  std::erase_if(kept_ports_,
                [machine](const auto& entry) { return entry.second.machine == machine; });
}

void Network::lose_power(Party machine) {
  free_ports(machine);
  unpowered_ |= 1U << machine;
  for (auto& [number, socket] : sockets_) {
    if (socket.machine != machine) continue;
    socket.has_lost_power = true;
    if (socket.held_since != Time::never() ||
        hooks_.links->blocked_until(machine, socket.remote_machine) > agenda_->now)
      drop_sent(socket);
    else if (socket.remote_machine != machine)
      drop_suffix(socket);
  }
}

}  // namespace quorate::sim::program
