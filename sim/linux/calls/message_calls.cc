// Sending and receiving on sockets.
#include <sys/socket.h>

#include <climits>

#include "sim/linux/calls/control_messages.h"
#include "sim/linux/calls/interfaces.h"
#include "sim/linux/calls/sockets.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/calls/transfer.h"

namespace quorate::sim::program {

namespace {

// For a message that passes them.
void hold(const Call& call, const std::vector<FileNumber>& files) {
  call.machine.has_loose_references |= !files.empty();
  for (const FileNumber file : files) ++call.machine.files.at(file).descriptors;
}

// Requires that one is there.
long receive_record(Call& call, Socket& socket, const Buffers& to, int flags, Receipt& receipt) {
  const std::size_t size = receipt.whole_size = socket.parcels.front().size;
  to.scatter(0, as_text(socket.in.bytes().first(std::min(size, to.size()))));
  if ((flags & MSG_PEEK) == 0) {
    receipt.files = std::move(socket.parcels.front().files);
    call.kernel.network.consume(socket, size);
  }
  return static_cast<long>((flags & MSG_TRUNC) != 0 ? size : std::min(size, to.size()));
}

long receive_urgent_byte(Socket& socket, const Buffers& to, int flags) {
  require(socket.has_byte_out_of_band() && !socket.urgent->is_read, EINVAL);
  const std::string_view byte =
      as_text(socket.in.bytes()).substr(socket.urgent->offset, std::min<std::size_t>(to.size(), 1));
  to.scatter(0, byte);
  socket.urgent->is_read = (flags & MSG_PEEK) == 0;
  return std::ssize(byte);
}

long receive_stream(Call& call, const OpenFile& file, Socket& socket, const Buffers& to, int flags,
                    Receipt& receipt) {
  require(socket.state != SocketState::fresh && socket.state != SocketState::listening,
          socket.is_unix ? EINVAL : ENOTCONN);
  receipt.sender = peer_pid(call, socket);
  if (socket.keeps_records && !socket.parcels.empty())
    return receive_record(call, socket, to, flags, receipt);
  const bool peeks = (flags & MSG_PEEK) != 0;
  std::uint64_t& done = call.thread.wait.progress;
  if (peeks) done = 0;
  // A read ends before an urgent byte, and the next one may leave that byte out.
  const bool is_at_urgent = socket.urgent && socket.urgent->offset == 0;
  if (is_at_urgent && done > 0) return static_cast<long>(done);
  const std::size_t skipped = socket.skips_first_byte() ? 1 : 0;
  const bool ends_at_urgent = socket.urgent && !is_at_urgent;
  std::size_t count = std::min(to.size() - done,
                               ends_at_urgent ? socket.urgent->offset : socket.in.size() - skipped);
  // A read ends with the bytes that came with files.
  Socket::Parcel* const parcel = socket.parcels.empty() ? nullptr : &socket.parcels.front();
  const bool has_files = parcel != nullptr && parcel->offset < count;
  if (has_files) count = std::min(count, parcel->offset + parcel->size);
  to.scatter(done, as_text(socket.in.bytes().subspan(skipped, count)));
  if (has_files && !peeks) receipt.files = std::move(parcel->files);
  if (skipped + count > 0 && !peeks) call.kernel.network.consume(socket, skipped + count);
  done += count;
  if (done == to.size() || has_files || ends_at_urgent ||
      (done > 0 && ((flags & MSG_WAITALL) == 0 || socket.is_read_shut)))
    return static_cast<long>(done);
  // EPIPE stands for a reset after the end of the stream, and that end is what a reader gets.
  if (socket.error != 0 && socket.error != EPIPE) return -std::exchange(socket.error, 0);
  if (socket.is_read_shut) return 0;
  const long waits = wait_on(call, file, socket, flags, SO_RCVTIMEO);
  return waits == kWaits || done == 0 ? waits : static_cast<long>(done);
}

long send_stream(Call& call, const OpenFile& file, Socket& socket, const Buffers& from, int flags,
                 const std::vector<FileNumber>& files) {
  std::uint64_t& done = call.thread.wait.progress;
  const bool is_open = socket.state == SocketState::open && !socket.is_write_shut;
  if (!is_open && socket.state != SocketState::connecting) {
    if (done > 0) return static_cast<long>(done);
    require(!socket.is_unix || socket.state == SocketState::open, ENOTCONN);
    const int error = socket.is_unix ? 0 : std::exchange(socket.error, 0);
    if (error != 0 && error != EPIPE) return -error;
    return (flags & MSG_NOSIGNAL) != 0 ? -EPIPE : broken_pipe(call);
  }
  require(!socket.keeps_records || from.size() <= socket.largest_record(), EMSGSIZE);
  const std::size_t room = call.kernel.network.room(socket);
  std::size_t count =
      socket.keeps_records && room > 0 ? from.size() : std::min(from.size() - done, room);
  if (is_open && count > 0) {
    if (socket.machine != socket.remote_machine && !may_wait(file, flags) &&
        (flags & MSG_BATCH) == 0) {
      count = call.kernel.links().takes(socket.machine, socket.remote_machine, count,
                                        call.kernel.network.unacknowledged(socket));
      if (count < from.size()) call.kernel.network.tell(socket);  // the edge that its writer awaits
    }
    call.kernel.network.send(socket, from.gather(done, count),
                             done == 0 ? files : std::vector<FileNumber>(),
                             (flags & MSG_OOB) != 0 && done + count == from.size());
    if (done == 0) hold(call, files);
    done += count;
  }
  const long waits = done == from.size() ? 0 : wait_on(call, file, socket, flags, SO_SNDTIMEO);
  return waits == kWaits || done == 0 ? waits : static_cast<long>(done);
}

long sys_recvfrom(Call& call, int descriptor, Address to, std::size_t size, int flags,
                  Address sender, Address sender_size) {
  const Socket& socket = socket_of(call, descriptor);
  Endpoint from;
  const long count = receive(call, call.file(descriptor), {call, to, size}, flags, &from);
  if (count >= 0)
    put_sized(call, sender, sender_size, from.is_set() ? bytes_of_endpoint(socket, from) : "");
  return count;
}

long sys_recvmsg(Call& call, int descriptor, Address at, int flags) {
  const Socket& socket = socket_of(call, descriptor);
  auto message = call.get<msghdr>(at);
  const Buffers to = Buffers::of_vector(call, reinterpret_cast<Address>(message.msg_iov),
                                        static_cast<long>(message.msg_iovlen));
  Receipt receipt;
  const long count = receive(call, call.file(descriptor), to, flags, receipt);
  if (count < 0) return count;
  message.msg_flags = (receipt.whole_size > to.size() ? MSG_TRUNC : 0) | (flags & MSG_CMSG_CLOEXEC);
  put_control_messages(call, socket, message, receipt, (flags & MSG_CMSG_CLOEXEC) != 0);
  call.put(at, message);
  put_sized(call, reinterpret_cast<Address>(message.msg_name), at + offsetof(msghdr, msg_namelen),
            receipt.from.is_set() ? bytes_of_endpoint(socket, receipt.from) : "");
  return count;
}

long send_to(Call& call, int descriptor, const Buffers& from, int flags, Address to, unsigned size,
             const std::vector<FileNumber>& files = {}) {
  const Socket& socket = socket_of(call, descriptor);
  const bool names = to != 0 && !socket.is_stream && (size != 0 || !socket.is_unix) &&
                     !(socket.is_ipv6 && get_family(call, to, size) == AF_UNSPEC);
  return send(call, call.file(descriptor), from, flags,
              names ? get_destination(call, socket, to, size, AddressUse::send) : Endpoint(),
              files);
}

long sys_sendto(Call& call, int descriptor, Address from, std::size_t size, int flags, Address to,
                unsigned to_size) {
  return send_to(call, descriptor, {call, from, size}, flags, to, to_size);
}

long sys_sendmsg(Call& call, int descriptor, Address at, int flags) {
  const auto message = call.get<msghdr>(at);
  const Socket& socket = socket_of(call, descriptor);
  const Buffers from = Buffers::of_vector(call, reinterpret_cast<Address>(message.msg_iov),
                                          static_cast<long>(message.msg_iovlen));
  // Unlike sendto(), it ignores an empty address, and the end of a long one.
  const Address to = message.msg_namelen == 0 ? 0 : reinterpret_cast<Address>(message.msg_name);
  return send_to(call, descriptor, from, flags, to,
                 std::min<unsigned>(message.msg_namelen, sizeof(sockaddr_storage)),
                 get_passed_files(call, socket, message));
}

// Only the first message may wait.
template <long (*kOne)(Call&, int, Address, int)>
long each_message(Call& call, int descriptor, Address at, unsigned count, int flags) {
  unsigned done = 0;
  for (; done < std::min<unsigned>(count, IOV_MAX); ++done, at += sizeof(mmsghdr)) {
    const long size = kOne(call, descriptor, at, flags | MSG_BATCH | (done > 0 ? MSG_DONTWAIT : 0));
    if (size < 0) return done > 0 ? done : size;
    call.put(at + offsetof(mmsghdr, msg_len), static_cast<unsigned>(size));
    call.thread.wait.progress = 0;
  }
  return done;
}

}  // namespace

long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Receipt& receipt) {
  if ((flags & MSG_ERRQUEUE) != 0) return -EAGAIN;
  Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
  if ((flags & MSG_OOB) != 0) return receive_urgent_byte(socket, to, flags);
  if (socket.is_stream) return receive_stream(call, file, socket, to, flags, receipt);
  if (socket.error != 0) return -std::exchange(socket.error, 0);
  if (socket.datagrams.empty())
    return socket.is_read_shut ? 0 : wait_on(call, file, socket, flags, SO_RCVTIMEO);
  Datagram& datagram = socket.datagrams.front();
  const std::size_t size = datagram.bytes.size();
  to.scatter(0, std::string_view(datagram.bytes).substr(0, to.size()));
  receipt = {datagram.from, datagram.to, size, datagram.sender, {}};
  if ((flags & MSG_PEEK) == 0) {
    receipt.files = std::move(datagram.files);
    call.kernel.network.consume(socket, size);
  }
  return static_cast<long>((flags & MSG_TRUNC) != 0 ? size : std::min(size, to.size()));
}

long receive(Call& call, OpenFile& file, const Buffers& to, int flags, Endpoint* from) {
  Receipt receipt;
  const long count = receive(call, file, to, flags, receipt);
  for (const FileNumber passed : receipt.files) call.kernel.release(call.machine, passed);
  if (from != nullptr) *from = std::move(receipt.from);
  return count;
}

long send(Call& call, OpenFile& file, const Buffers& from, int flags, const Endpoint& to,
          const std::vector<FileNumber>& files) {
  Socket& socket = call.kernel.network[file.as<SocketEnd>()->socket];
  if ((flags & MSG_OOB) != 0) {
    require(socket.is_stream && !socket.keeps_records, EOPNOTSUPP);
    if (socket.is_unix) call.lacks("send(MSG_OOB) on a Unix socket", EOPNOTSUPP);
  }
  if (socket.is_stream) return send_stream(call, file, socket, from, flags, files);
  if (socket.is_netlink) {
    std::string answer = answer_to_netlink(call, from.gather(0, from.size()));
    Datagram& datagram = socket.datagrams.emplace_back();
    datagram.from.path = "kernel";
    datagram.bytes = std::move(answer);
    call.kernel.network.tell(socket);
    return static_cast<long>(from.size());
  }
  require(to.is_set() || socket.state == SocketState::open,
          socket.is_unix ? ENOTCONN : EDESTADDRREQ);
  if (socket.error != 0) return -std::exchange(socket.error, 0);
  require(!socket.is_write_shut, EPIPE);
  if (call.kernel.network.send_datagram(socket, to.is_set() ? to : socket.remote,
                                        from.gather(0, from.size()), files)) {
    hold(call, files);
    return static_cast<long>(from.size());
  }
  return wait_on(call, file, socket, flags, SO_SNDTIMEO);
}

CallRows message_calls() {
  constexpr const char* kGaps =
      "no MSG_OOB on Unix sockets, and no UDP_SEGMENT; netlink only lists what the machine has";
  return {row<sys_recvfrom>(SYS_recvfrom),
          row<sys_recvmsg>(SYS_recvmsg),
          partial(row<each_message<sys_recvmsg>>(SYS_recvmmsg), "waits only for the first message"),
          with_gaps(row<sys_sendto>(SYS_sendto), kGaps),
          with_gaps(row<sys_sendmsg>(SYS_sendmsg), kGaps),
          with_gaps(row<each_message<sys_sendmsg>>(SYS_sendmmsg), kGaps)};
}

}  // namespace quorate::sim::program
