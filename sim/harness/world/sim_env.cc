#include "sim/harness/world/sim_env.h"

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
    if (!is_client(to)) world_.tap_->sent_in_vain(world_, id_, NodeId(to), stream, bytes);
    if (!pipe.vanished[reader] && fails_early()) return ErrorKind::closed;
    return bytes.size();
  }
  if (stream.writer_waits) return ErrorKind::would_block;
  const Network::Write taken = world_.network_.take(world_.time_, held / 2, held % 2, bytes, true);
  const ByteSpan sent = bytes.first(taken.size);
  if (is_client(to)) answered(to, socket, sent, sent.size() == bytes.size());
  if (sent.empty()) return ErrorKind::would_block;
  if (!is_client(to)) world_.tap_->sent(world_, id_, NodeId(to), stream, sent);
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

bool SimEnv::fails(FaultKind fault, bool& is_armed) {
  if (!is_armed) return false;
  is_armed = false;
  world_.note({fault, id_.value()});
  node_.disk.failed_at = world_.now();
  return true;
}

Result<Bytes> SimEnv::read() {
  if (fails(FaultKind::fail_read, node_.disk.fails_next_read)) return ErrorKind::io_error;
  return node_.disk.read();
}

Status SimEnv::append(ByteSpan bytes) {
  if (node_.doomed) return Done{};
  if (fails(FaultKind::fail_write, node_.disk.fails_next_write)) return ErrorKind::io_error;
  if (!node_.disk.has_room(world_.now(), bytes.size())) {
    world_.note({FaultKind::disk_full, id_.value()});
    return ErrorKind::disk_full;
  }
  node_.disk.append(bytes);
  world_.bytes_digest_.add(bytes);
  observer_.appended(id_, bytes);
  if (world_.triggers_.has_moments()) world_.tap_->stored(world_, id_, Moment::append, bytes);
  return Done{};
}

Status SimEnv::cut(ByteCount size) {
  if (node_.doomed) return Done{};
  if (fails(FaultKind::fail_write, node_.disk.fails_next_write)) return ErrorKind::io_error;
  node_.disk.cut(size);
  observer_.cut(id_, size);
  world_.triggers_.doubt_copies();
  return Done{};
}

void SimEnv::drop(ByteCount before) {
  observer_.dropped(id_, std::max(before, node_.disk.dropped));
  node_.disk.drop(before);
  world_.triggers_.confirm(world_.triggers_.newest());
}

void SimEnv::start_sync() {
  if (node_.doomed) return;
  QUORATE_CHECK(!node_.disk.syncing, "one sync at a time");
  node_.disk.begin_sync();
  std::int64_t takes = world_.choice_.in(world_.settings_.disk.sync, Purpose::sync_delay,
                                         id_.value(), node_.syncs++);
  takes = world_.network_.batched(world_.now(), takes, world_.settings_.disk.sync);
  if (world_.now() < node_.disk.slow_until) {
    world_.note({FaultKind::slow_disk, id_.value()});
    takes += node_.disk.slow_us;
    node_.disk.late_until = world_.now() + microseconds(takes);
  }
  world_.time_.queue.push(world_.now() + microseconds(takes), EventKind::sync_done, id_.value(),
                          node_.life);
}

void SimEnv::answered(Party client, SocketId socket, ByteSpan bytes, bool is_all) {
  world_.bytes_digest_.add(bytes);
  if (client == world_.stranger()) return;
  observer_.answered(id_, client - kFirstClient, bytes, is_all);
  if (!bytes.empty()) world_.tap_->answered(world_, id_, socket);
}

}  // namespace quorate::sim
