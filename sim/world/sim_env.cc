#include "sim/world/sim_env.h"

#include <algorithm>

#include "core/base/check.h"

namespace quorate::sim {

bool SimEnv::fails_early() const {
  return world_.choice_.percent(world_.settings_.network.early_error_percent, Purpose::early_error,
                                id_.value(), static_cast<std::uint64_t>(world_.now().us()));
}

Result<SocketId> SimEnv::dial(NodeId peer) {
  if (node_.doomed || (fails_early() && !world_.is_up(peer))) return ErrorKind::refused;
  return world_.new_socket(
      node_, world_.network_.open(world_.time_, id_.value(), peer.value(), Port::peers), 0);
}

Result<Taken> SimEnv::read(SocketId socket, std::span<Byte> to) {
  if (node_.doomed) return ErrorKind::would_block;
  const std::uint32_t held = node_.sockets[slot_of(socket)] - 1;
  const std::uint32_t end = held % 2;
  const Stream& stream = world_.network_.pipe(held / 2).to[end];
  const std::size_t there = stream.readable();
  if (there == 0) return stream.ended ? ErrorKind::closed : ErrorKind::would_block;
  const std::size_t count = std::min(there, to.size());
  const bool is_all = count == there && !stream.ended;
  world_.network_.read(world_.time_, held / 2, end, count, to.data());
  return Taken{count, is_all};
}

[[gnu::flatten]] Result<std::size_t> SimEnv::write(SocketId socket, ByteSpan bytes) {
  if (node_.doomed) return bytes.size();
  const std::uint32_t held = node_.sockets[slot_of(socket)] - 1;
  Pipe& pipe = world_.network_.pipe(held / 2);
  const std::uint32_t reader = 1 - held % 2;
  Stream& stream = pipe.to[reader];
  const Party to = pipe.ends[reader];
  if (pipe.broken || !pipe.open[reader]) [[unlikely]] {  // it goes nowhere
    if (!is_client(to) && !node_.server) tap_unheard(stream, NodeId(to), bytes);
    if (!pipe.vanished[reader] && fails_early()) return ErrorKind::closed;
    return bytes.size();
  }
  if (stream.writer_waits) return ErrorKind::would_block;
  const Network::Write taken = world_.network_.take(world_.time_, held / 2, held % 2, bytes, true);
  const ByteSpan sent = bytes.first(taken.size);
  if (is_client(to)) answered(to, socket, sent, sent.size() == bytes.size());
  if (sent.empty()) return ErrorKind::would_block;
  if (!is_client(to)) tap(stream, NodeId(to), sent);
  world_.network_.send(world_.time_, taken);
  return sent.size();
}

void SimEnv::close(SocketId socket) {
  if (node_.doomed) return;
  const std::uint32_t held = node_.sockets[slot_of(socket)] - 1;
  node_.sockets[slot_of(socket)] = 0;
  const Pipe& pipe = world_.pipes()[held / 2];
  const std::uint32_t other = 1 - held % 2;
  const bool works = pipe.open[other] && !pipe.broken && !pipe.to[other].writer_waits;
  if (works && !is_client(pipe.ends[other])) observer_.hung_up(id_, NodeId(pipe.ends[other]));
  world_.network_.close(world_.time_, held / 2, held % 2);
}

bool SimEnv::fails(bool& is_armed) {
  if (!is_armed) return false;
  is_armed = false;
  node_.disk.failed_at = world_.now();
  return true;
}

Result<Bytes> SimEnv::read() {
  if (fails(node_.disk.fails_next_read)) return ErrorKind::io_error;
  return node_.disk.read();
}

Status SimEnv::append(ByteSpan bytes) {
  if (node_.doomed) return Done{};
  if (fails(node_.disk.fails_next_write)) return ErrorKind::io_error;
  if (!node_.disk.has_room(world_.now(), bytes.size())) return ErrorKind::disk_full;
  node_.disk.append(bytes);
  world_.bytes_digest_.add(bytes);
  observer_.appended(id_, bytes);
  if (world_.triggers_.has_moments()) world_.moment(id_, Moment::append, bytes);
  return Done{};
}

Status SimEnv::cut(ByteCount size) {
  if (node_.doomed) return Done{};
  if (fails(node_.disk.fails_next_write)) return ErrorKind::io_error;
  node_.disk.cut(size);
  observer_.cut(id_, size);
  return Done{};
}

void SimEnv::drop(ByteCount before) {
  observer_.dropped(id_, std::max(before, node_.disk.dropped));
  node_.disk.drop(before);
}

void SimEnv::start_sync() {
  if (node_.doomed) return;
  QUORATE_CHECK(!node_.disk.syncing, "one sync at a time");
  node_.disk.begin_sync();
  std::int64_t takes = world_.choice_.in(world_.settings_.disk.sync, Purpose::sync_delay,
                                         id_.value(), node_.syncs++);
  takes = world_.network_.batched(world_.now(), takes, world_.settings_.disk.sync);
  if (world_.now() < node_.disk.slow_until) {
    takes += node_.disk.slow_us;
    node_.disk.late_until = world_.now() + microseconds(takes);
  }
  world_.time_.queue.push(world_.now() + microseconds(takes), EventKind::sync_done, id_.value(),
                          node_.life);
}

// ---- reading along

void SimEnv::answered(Party client, SocketId socket, ByteSpan bytes, bool is_all) {
  world_.bytes_digest_.add(bytes);
  if (client == world_.stranger()) return;
  observer_.answered(id_, client - kFirstClient, bytes, is_all);
  if (world_.moments_matter() && !bytes.empty()) moment_of_answer(socket);
}

void SimEnv::tap(Stream& stream, NodeId to, ByteSpan written) {
  if (node_.server) return pass_unread(stream, to, written.size());
  if (!stream.tap.empty() || tapped_size(written) != written.size())
    return tap_pieces(stream, to, written);
  tapped(stream, to, written, stream.written - written.size());
}

// What is not one whole frame.
void SimEnv::tap_pieces(Stream& stream, NodeId to, ByteSpan written) {
  std::uint64_t offset = stream.written - written.size();
  if (!stream.tap.empty()) {
    offset -= stream.tap.size();
    append_bytes(stream.tap, written);
    written = stream.tap;
  }
  while (const std::size_t size = tapped_size(written)) {
    tapped(stream, to, written.first(size), offset);
    written = written.subspan(size);
    offset += size;
  }
  if (stream.tap.empty())
    stream.tap.assign(written.begin(), written.end());
  else  // what is left is its own end
    stream.tap.erase(stream.tap.begin(), stream.tap.end() - std::ssize(written));
}

// What is said on a connection whose other end is gone was said all the same.
void SimEnv::tap_unheard(const Stream& stream, NodeId to, ByteSpan written) {
  if (!stream.tap.empty()) return;  // it begins in the middle of a frame
  while (const std::size_t size = tapped_size(written)) {
    const TappedFrame frame = tap_frame(written.first(size));
    observer_.said(id_, to, frame);
    if (world_.moments_matter()) moment_of(to, frame);
    written = written.subspan(size);
  }
}

void SimEnv::tapped(Stream& stream, NodeId to, ByteSpan bytes, std::uint64_t offset) {
  // The frame's length and the CRC of its head stand for it. The records and values that it
  // carries enter the digest where they are asked, stored and answered.
  world_.bytes_digest_.add(load_le<std::uint64_t>(bytes.data()));
  const TappedFrame frame = tap_frame(bytes);
  observer_.said(id_, to, frame);
  if (frame.kind == TappedKind::ack && frame.status == 0)
    world_.link(id_.value(), to.value()).acknowledged(frame);
  Triggers& triggers = world_.triggers_;
  if (triggers.has_corruptions())
    if (const auto record = triggers.corrupt(id_, to, &frame, stream, offset, bytes.size()))
      observer_.corrupted(id_, to, *record);
  if (triggers.has_holds()) triggers.hold(id_, to, frame, world_.link(id_.value(), to.value()));
  if (world_.moments_matter()) moment_of(to, frame);
}

// In an unknown format each write counts as a ship, and any of its bytes may be damaged.
void SimEnv::pass_unread(Stream& stream, NodeId to, std::size_t size) {
  world_.bytes_digest_.add(stream.bytes.bytes().last(size));
  world_.moment(id_, Moment::ship, Lsn(), Lsn());
  if (world_.triggers_.corrupt(id_, to, nullptr, stream, stream.written - size, size))
    observer_.corrupted(id_, to, Lsn());
}

void SimEnv::moment_of(NodeId to, const TappedFrame& frame) {
  world_.said_.push_back({frame.kind, to, frame.lsn, 0});
  if (frame.kind == TappedKind::ack) world_.moment(id_, Moment::ack, frame.lsn, frame.lsn);
  if (frame.granted && !frame.is_pre) world_.moment(id_, Moment::vote, Lsn(), Lsn());
  if (frame.kind == TappedKind::ship && frame.records > 0)
    world_.moment(id_, Moment::ship, frame.lsn.next(), Lsn(frame.lsn.value() + frame.records));
}

void SimEnv::moment_of_answer(SocketId client) {
  if (!node_.driver) return world_.moment(id_, Moment::reply, Lsn(), Lsn());
  world_.said_.push_back({TappedKind::hello, NodeId(), Lsn(), client.value()});
  for (const Fact& fact : node_.driver->facts())
    if (fact.kind == FactKind::write_answered && fact.b == client.value())
      world_.moment(id_, Moment::reply, fact.lsn, fact.lsn);
}

}  // namespace quorate::sim
