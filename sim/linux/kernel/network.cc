#include "sim/linux/kernel/network.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <bit>
#include <cstring>

#include "core/base/check.h"
#include "core/base/mix.h"
#include "sim/linux/kernel/errors.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

using State = Socket::State;

constexpr int kDefaultBuffer = 64 << 10;     // of each direction; Linux doubles what it is given
constexpr int kDefaultUdpBuffer = 212'992;   // net.core.rmem_default, and wmem_default
constexpr std::size_t kMostDatagrams = 256;  // that wait in a Unix socket
constexpr Duration kDialTimeout = milliseconds(127'000);  // tcp_syn_retries = 6
constexpr int kSendTimeoutMs = 924'600;                   // tcp_retries2 = 15
constexpr int kFirstPort = 32768, kPorts = 28232;         // ip_local_port_range
constexpr Duration kTimeWait = milliseconds(60'000);

bool is_loopback(Ip ip) { return static_cast<std::uint32_t>(ip) >> 24 == 127; }

// Returns whether it is a multicast address of IPv4, or the broadcast address. A socket may bind to
// one, but does not send from it.
bool is_of_group(const Endpoint& endpoint) {
  const auto bits = static_cast<std::uint32_t>(endpoint.ip);
  return endpoint.versions == IpVersions::four && (IN_MULTICAST(bits) || bits == INADDR_BROADCAST);
}

bool meet(IpVersions a, IpVersions b) {
  return a == b || a == IpVersions::both || b == IpVersions::both;
}

bool overlap(const Endpoint& a, const Endpoint& b) {
  if (!a.path.empty()) return a.inode != 0 ? a.inode == b.inode : a.path == b.path;
  return a.port == b.port && meet(a.versions, b.versions) &&
         (a.ip == b.ip || a.ip == Ip::any || b.ip == Ip::any);
}

std::uint64_t number_for(const Endpoint& endpoint) {
  return std::uint64_t{static_cast<std::uint32_t>(endpoint.ip)} << 16 | endpoint.port;
}

// What a datagram takes of its receiver's SO_RCVBUF, as SO_MEMINFO shows on the loopback device of
// Linux: a block that also holds the headers, and the record that describes it.
std::size_t charge_for(const Datagram& datagram) {
  constexpr std::size_t kHeaders = 379, kSmallBlock = 576, kLargestBlock = 16 << 10, kRecord = 256;
  const std::size_t size = datagram.bytes.size(), needed = size + kHeaders;
  if (needed >= kLargestBlock) return size + kSmallBlock + kRecord;
  return (needed <= kSmallBlock ? kSmallBlock : std::bit_ceil(needed)) + kRecord;
}

// An empty buffer takes a datagram of any size.
bool has_room_for(const Socket& udp, const Datagram& datagram) {
  return udp.datagrams.empty() || udp.charged + charge_for(datagram) <= udp.buffer_size(SO_RCVBUF);
}

}  // namespace

int Socket::option(int level, int name, int otherwise) const {
  const auto set = options.find({level, name});
  if (set != options.end()) std::memcpy(&otherwise, set->second.data(), sizeof otherwise);
  return otherwise;
}

int Socket::tcp_option(int name) const {
  constexpr std::pair<int, int> kDefaults[] = {
      {TCP_KEEPIDLE, 7200}, {TCP_KEEPINTVL, 75}, {TCP_KEEPCNT, 9}, {TCP_MAXSEG, 1448}};
  const auto* const usual = std::ranges::find(kDefaults, name, &std::pair<int, int>::first);
  return option(IPPROTO_TCP, name, usual == std::end(kDefaults) ? 0 : usual->second);
}

Duration Socket::retry_timeout() const {
  const int user_timeout_ms = tcp_option(TCP_USER_TIMEOUT);
  return user_timeout_ms > 0          ? milliseconds(user_timeout_ms)
         : state == State::connecting ? kDialTimeout
                                      : milliseconds(kSendTimeoutMs);
}

std::optional<int> Socket::linger_seconds() const {
  linger value{};
  if (const auto set = options.find({SOL_SOCKET, SO_LINGER}); set != options.end())
    std::memcpy(&value, set->second.data(), sizeof value);
  return value.l_onoff != 0 ? std::optional(value.l_linger) : std::nullopt;
}

std::size_t Socket::buffer_size(int name) const {
  constexpr std::size_t kLeast = 2304, kMost = 4 << 20;
  if (name == SO_RCVBUF && !is_stream && !is_unix)
    return 2 * std::clamp<std::size_t>(option(SOL_SOCKET, name, kDefaultUdpBuffer / 2), kLeast / 2,
                                       kMost);
  return 2 * std::clamp<std::size_t>(option(SOL_SOCKET, name, kDefaultBuffer), kLeast, kMost);
}

std::size_t Socket::largest_record() const {
  constexpr std::size_t kOverhead = 32;
  const bool is_set = options.contains({SOL_SOCKET, SO_SNDBUF});
  return (is_set ? buffer_size(SO_SNDBUF) : kDefaultUdpBuffer) - kOverhead;
}

bool Socket::has_byte_out_of_band() const {
  return urgent && option(SOL_SOCKET, SO_OOBINLINE) == 0;
}

void Network::attach(Agenda& agenda, const KernelHooks& hooks, const Choice& choice) {
  agenda_ = &agenda;
  hooks_ = hooks;
  choice_ = &choice;
}

std::uint64_t Network::enter_link(Party from, Party to, std::string& bytes) const {
  hooks_.observer->sent(from, to, bytes.size());
  const bool is_damaged = hooks_.links->transmit(from, to, bytes);
  return hooks_.trace->is_traced ? hooks_.trace->note_message(from, to, bytes, is_damaged) : 0;
}

// Nothing that is drawn is kept, so a copy that gets another seed follows that seed from then on.
std::uint64_t Network::draw(Drawn what, std::uint64_t nth) const {
  constexpr std::uint64_t kNoMachine = std::uint64_t{1} << 32;  // beyond each whom_of()
  return choice_->draw(Purpose::program_dice, kNoMachine + static_cast<std::uint64_t>(what), nth);
}

void Network::tell(Socket& socket) {
  ++socket.news;
  ++changes_[socket.number];
  if (!socket.is_closed) agenda_->stir(socket.machine);
}

void Network::note(const Socket& socket, const char* what, bool is_reset) const {
  if (!hooks_.trace->is_traced || socket.machine == socket.remote_machine) return;
  hooks_.trace->note_connection(socket.machine, socket.remote_machine,
                                "connection " + std::to_string(socket.local.port) + " - " +
                                    host_name_of(socket.remote_machine, roles) + ':' +
                                    std::to_string(socket.remote.port) + ' ' + what,
                                is_reset);
}

// Before the reader takes that many bytes.
void Network::note_part(Socket& reader, const Socket& writer, std::size_t count) const {
  reader.has_read_part =
      count == reader.in.size() && !writer.sent.empty() && writer.sent.front().offset > 0;
  if (reader.has_read_part)
    hooks_.trace->note(reader.machine,
                       "has read only a part of a message from " +
                           host_name_of(writer.machine, roles) + "; the other " +
                           reports::counted(writer.sent.front().bytes.size(), "byte") +
                           " will come later",
                       Topic::routine);
}

// ---- addresses

Socket& Network::open(Party machine, bool is_unix, bool is_stream) {
  Socket& socket = sockets_[++made_];
  changes_.resize(made_ + 1);
  socket.number = made_;
  socket.machine = socket.remote_machine = machine;
  socket.is_unix = is_unix;
  socket.is_stream = is_stream;
  return socket;
}

Socket* Network::bound_to(Party machine, bool is_stream, const Endpoint& endpoint,
                          const Endpoint& from) {
  const std::uint64_t source =
      is_drawn ? draw(Drawn::shared_port, number_for(from)) : number_for(from) << 16;
  const auto rank = [source](const Socket& socket) {
    const bool shares = socket.option(SOL_SOCKET, SO_REUSEPORT) != 0;
    return std::tuple(socket.state == State::open, socket.local.ip != Ip::any,
                      shares ? mix(source ^ socket.number) : socket.number);
  };
  Socket* found = nullptr;
  for (auto& [number, socket] : sockets_) {
    if (socket.machine != machine || socket.is_closed || socket.is_stream != is_stream ||
        !overlap(endpoint, socket.local) || (is_stream && socket.state != State::listening) ||
        (socket.state == State::open && !socket.is_unix && !overlap(socket.remote, from)))
      continue;
    if (found == nullptr || rank(socket) > rank(*found)) found = &socket;
  }
  return found;
}

const Socket* Network::occupant_of(const Endpoint& place, const Socket& socket) const {
  const bool is_exclusive = exclusive_ports.contains(place.port);
  for (const auto& entry : sockets_) {
    const Socket& other = entry.second;
    const bool is_on_same_host =
        other.machine == socket.machine || (is_exclusive && !other.remote.is_set());
    if (&other == &socket || !is_on_same_host || other.is_closed ||
        other.is_stream != socket.is_stream || !overlap(place, other.local))
      continue;
    const auto both = [&](int name) {
      return socket.option(SOL_SOCKET, name) != 0 && other.option(SOL_SOCKET, name) != 0;
    };
    if (!both(SO_REUSEPORT) && !(both(SO_REUSEADDR) && other.state != State::listening))
      return &other;
  }
  return nullptr;
}

void Network::require_vacant(const Endpoint& place, const Socket& socket) const {
  const Socket* const occupant = occupant_of(place, socket);
  if (occupant == nullptr) return;
  if (hooks_.trace->is_traced && occupant->machine != socket.machine)
    hooks_.trace->note(socket.machine,
                       "can't bind to port " + std::to_string(place.port) + ": " +
                           host_name_of(occupant->machine, roles) +
                           " has it, and all machines share 127.0.0.1",
                       Topic::trouble);
  fail(EADDRINUSE);
}

// Both the old socket and the new one must have had the option.
bool Network::is_kept(const Endpoint& place, const Socket& socket) const {
  const bool reuses_address = socket.option(SOL_SOCKET, SO_REUSEADDR) != 0;
  const bool reuses_port = socket.option(SOL_SOCKET, SO_REUSEPORT) != 0;
  return socket.is_stream && std::ranges::any_of(kept_ports_, [&](const auto& entry) {
           const KeptPort& kept = entry.second;
           return kept.machine == socket.machine && agenda_->now < kept.until &&
                  overlap(place, kept.local) && !(reuses_address && kept.reuses_address) &&
                  !(reuses_port && kept.reuses_port);
         });
}

void Network::keep_port(const Socket& socket) {
  while (!kept_ports_.empty() && kept_ports_.begin()->second.until <= agenda_->now)
    kept_ports_.erase(kept_ports_.begin());
  kept_ports_[socket.number] = {socket.machine, socket.local, agenda_->now + kTimeWait,
                                socket.option(SOL_SOCKET, SO_REUSEADDR) != 0,
                                socket.option(SOL_SOCKET, SO_REUSEPORT) != 0};
}

// Linux gives UDP any port, and TCP's bind() any odd one. Its connect() takes even ones: each
// destination has a start of its own, from which they rise in steps of 2 to 16.
std::uint16_t Network::first_port_to_try(const Socket& socket, const Endpoint* destination) {
  constexpr std::uint64_t kSteps = 8;
  std::uint64_t offset = ports_given_++;
  if (is_drawn && socket.is_stream && destination != nullptr) {
    std::uint64_t& steps = port_steps_[number_for(*destination)];
    steps += 1 + draw(Drawn::port_step, offset) % kSteps;
    offset = 2 * (draw(Drawn::first_port, number_for(*destination)) % kPorts + steps);
  } else if (is_drawn) {
    offset = draw(Drawn::port, offset) | (socket.is_stream ? 1 : 0);
  }
  return static_cast<std::uint16_t>(kFirstPort + offset % kPorts);
}

void Network::bind(Socket& socket, Endpoint to) { bind(socket, std::move(to), nullptr); }

void Network::bind(Socket& socket, Endpoint to, const Endpoint* destination) {
  require(!socket.local.is_set(), EINVAL);
  if (socket.is_ipv6 && socket.option(IPPROTO_IPV6, IPV6_V6ONLY) != 0) {
    require(to.versions != IpVersions::four, EINVAL);
    to.versions = IpVersions::six;
  }
  const Party owner = machine_at(to.ip, nodes);
  const bool is_own = is_loopback(to.ip) && (owner == 0 || owner == socket.machine);
  const bool binds_freely = socket.option(IPPROTO_IP, IP_FREEBIND) != 0 ||
                            socket.option(IPPROTO_IPV6, IPV6_FREEBIND) != 0;
  require(to.ip == Ip::any || is_own || is_of_group(to) || binds_freely, EADDRNOTAVAIL);
  if (to.is_set()) require_vacant(to, socket);
  if (to.port != 0 && is_kept(to, socket)) {
    refused_ports.emplace(socket.machine, to.port);
    if (hooks_.trace->is_traced)
      hooks_.trace->note(
          socket.machine,
          "can't bind to port " + std::to_string(to.port) +
              ": a closed connection keeps it for 60 s, unless the server sets SO_REUSEADDR",
          Topic::trouble);
    fail(EADDRINUSE);
  }
  if (!to.is_set() && !socket.is_unix) {
    to.port = first_port_to_try(socket, destination);
    for (int tries = 1; occupant_of(to, socket) != nullptr; ++tries, ++ports_given_) {
      // Linux uses one port for connections to different destinations.
      if (tries == kPorts && socket.is_stream && destination != nullptr)
        hooks_.observer->exceeds("more than " + reports::grouped(kPorts) + " connections at once");
      require(tries < kPorts, EADDRINUSE);
      to.port = static_cast<std::uint16_t>(kFirstPort + (to.port + 1 - kFirstPort) % kPorts);
    }
  }
  if (socket.is_stream) refused_ports.erase({socket.machine, to.port});
  if (socket.is_stream && !socket.is_unix && destination == nullptr)
    hooks_.observer->bound(to.port);
  // Nobody dials the port of an outgoing connection, so it must not displace a server's.
  if (shares_localhost && !(socket.is_stream && destination != nullptr))
    owners_[{socket.is_stream, to.port, to.ip}] = socket.machine;
  socket.local = std::move(to);
}

Party Network::route(const Socket& socket, const Endpoint& to) const {
  if (const Party machine = machine_at(to.ip, nodes); machine != 0) return machine;
  require(socket.is_unix || is_loopback(to.ip), ENETUNREACH);
  for (const Ip ip : {to.ip, Ip::any})
    if (const auto owner = owners_.find({socket.is_stream, to.port, ip});
        owner != owners_.end() && !socket.is_unix)
      return owner->second;
  return socket.machine;
}

// Gives the socket the address from which it reaches `to`.
void Network::bind_for(Socket& socket, const Endpoint& to) {
  if (socket.is_unix) return;
  if (socket.local.port == 0) bind(socket, socket.local, &to);
  require(meet(socket.local.versions, to.versions), ENETUNREACH);
  socket.local.versions = to.versions;
  if (socket.local.ip == Ip::any || is_of_group(socket.local))
    socket.local.ip = machine_at(to.ip, nodes) != 0 ? address_of(socket.machine) : Ip::localhost;
}

// ---- connections

void Network::pair(Socket& one, Socket& other) {
  one.state = other.state = State::open;
  one.has_told_connection = other.has_told_connection = true;
  one.peer = other.number;
  other.peer = one.number;
}

void Network::listen(Socket& socket, int backlog) {
  require(socket.is_stream, EOPNOTSUPP);
  require(socket.state == State::fresh || socket.state == State::listening, EINVAL);
  require(!socket.is_unix || socket.local.is_set(), EINVAL);
  if (!socket.local.is_set()) bind(socket, socket.local);
  // SO_REUSEADDR lets two sockets bind to one port, but only one of them may listen.
  if (!socket.is_unix && socket.state != State::listening) require_vacant(socket.local, socket);
  socket.state = State::listening;
  socket.most_backlog = std::min(static_cast<unsigned>(backlog), 4096U) + 1;
  if (hooks_.trace->is_traced)
    hooks_.trace->note(socket.machine, "listens on " + to_text(socket.local), Topic::routine);
}

bool Network::connect(Socket& socket, const Endpoint& to) {
  socket.remote_machine = route(socket, to);
  if (socket.is_unix) {
    const Socket* const there = bound_to(socket.machine, socket.is_stream, to);
    require(there != nullptr, ECONNREFUSED);
    if (socket.is_stream && there->backlog.size() >= there->most_backlog) return false;
    if (!socket.is_stream) socket.peer = there->number;
  }
  bind_for(socket, to);
  socket.remote = to;
  socket.state = socket.is_stream ? State::connecting : State::open;
  if (!socket.is_stream) return true;
  socket.heard_at = agenda_->now;
  transmit(socket, Kind::dial);
  if (socket.machine != socket.remote_machine) await_answer(socket);
  return true;
}

// Dials again if the answer is lost, after 1, 3, 7, ... seconds.
void Network::await_answer(Socket& socket) {
  const Time now = agenda_->now, gives_up_at = socket.heard_at + socket.retry_timeout();
  if (now >= gives_up_at) return break_off(socket, ETIMEDOUT);
  if (socket.peer != 0 && sockets_.at(socket.peer).sent.empty()) {
    sockets_.erase(std::exchange(socket.peer, 0));
    transmit(socket, Kind::dial);
  }
  socket.keepalive_at = std::min(now + (now - socket.heard_at) + milliseconds(1000), gives_up_at);
  agenda_->add(socket.keepalive_at, Due::Kind::keepalive, socket.number);
}

Socket* Network::accept(Socket& listener) {
  require(listener.is_stream, EOPNOTSUPP);
  require(listener.state == State::listening, EINVAL);
  if (listener.backlog.empty()) return nullptr;
  Socket& accepted = sockets_.at(listener.backlog.front());
  listener.backlog.erase(listener.backlog.begin());
  accepted.is_queued = false;
  if (listener.is_unix) agenda_->stir(listener.machine);  // another may wait for room
  return &accepted;
}

void Network::shut_down(Socket& socket, bool reading, bool writing) {
  if (socket.state == State::listening && reading) {
    socket.state = State::fresh;
    for (const SocketNumber waiting : std::exchange(socket.backlog, {})) {
      sockets_.at(waiting).in.append(as_bytes("?"));  // so that it is reset, not ended
      close(sockets_.at(waiting));
    }
    return tell(socket);
  }
  require(socket.state == State::open || socket.state == State::listening || socket.is_unix,
          ENOTCONN);
  socket.is_read_shut = socket.is_read_shut || reading;
  if (socket.is_stream && socket.state == State::open) {
    if (reading && socket.is_unix) sockets_.at(socket.peer).is_write_shut = true;
    if (writing && !socket.is_write_shut) transmit(socket, Kind::end);
  }
  socket.is_write_shut = socket.is_write_shut || writing;
  tell(socket);
}

void Network::close(Socket& socket) {
  if (socket.state == State::listening) shut_down(socket, true, true);
  socket.is_closed = true;
  ++changes_[socket.number];
  if (socket.has_lost_power || !socket.is_stream) {
    socket.peer = socket.is_stream ? socket.peer : 0;
  } else if (socket.state == State::connecting) {
    drop_sent(socket);
  } else if (socket.state == State::open && socket.is_unix) {
    Socket& peer = sockets_.at(socket.peer);
    peer.is_read_shut = peer.is_write_shut = true;
    if (!socket.in.empty()) peer.error = ECONNRESET;
    tell(peer);
  } else if (socket.state == State::open) {
    note(socket, "is closed");
    if (!socket.in.empty() || socket.linger_seconds() == 0)
      transmit(socket, Kind::reset);
    else if (!socket.is_write_shut)
      transmit(socket, Kind::end);
  }
  socket.in.clear();
  socket.urgent.reset();
  for (const Socket::Parcel& parcel : std::exchange(socket.parcels, {}))
    unreceived_.insert(unreceived_.end(), parcel.files.begin(), parcel.files.end());
  for (const Datagram& datagram : std::exchange(socket.datagrams, {}))
    unreceived_.insert(unreceived_.end(), datagram.files.begin(), datagram.files.end());
  forget_if_done(socket.number);
}

Socket& Network::renew(Socket& socket) {
  Socket& made = open(socket.machine, socket.is_unix, socket.is_stream);
  made.options = socket.options;
  made.keeps_records = socket.keeps_records;
  if (socket.is_ipv6) made.use_ipv6();
  made.news = socket.news + 1;
  close(socket);
  return made;
}

void Network::forget_if_done(SocketNumber number) {
  const auto is_done = [this](SocketNumber one) {
    const auto found = sockets_.find(one);
    return found == sockets_.end() || (found->second.is_closed && found->second.sent.empty());
  };
  const SocketNumber peer = sockets_.at(number).peer;
  if (!is_done(number) || !is_done(peer)) return;
  sockets_.erase(number);
  sockets_.erase(peer);
}

// ---- reading and writing

std::size_t Network::room(const Socket& socket) const {
  const auto peer = sockets_.find(socket.peer);
  if (peer == sockets_.end()) return kDefaultBuffer;
  if (!socket.is_stream) return peer->second.datagrams.size() < kMostDatagrams ? kDefaultBuffer : 0;
  std::size_t all = socket.buffer_size(SO_SNDBUF) + peer->second.buffer_size(SO_RCVBUF);
  // On Linux it is no round number, so the last piece of a long write rarely fills it exactly.
  constexpr std::size_t kSlackOneIn = 8;
  if (is_drawn && !socket.is_unix) all += draw(Drawn::room, socket.number) % (all / kSlackOneIn);
  return all - std::min(all, socket.sent_bytes + peer->second.in.size());
}

std::size_t Network::unacknowledged(const Socket& socket) const {
  const auto peer = sockets_.find(socket.peer);
  if (socket.is_unix || !socket.is_stream || socket.state != State::open || peer == sockets_.end())
    return 0;
  const std::size_t arrived = peer->second.in.size();
  return socket.sent_bytes + arrived - std::min(arrived, peer->second.buffer_size(SO_RCVBUF));
}

unsigned Network::poll(const Socket& socket) const {
  if (socket.state == State::listening) return socket.backlog.empty() ? 0 : POLLIN | POLLRDNORM;
  unsigned events = socket.error != 0 ? POLLERR : 0;
  if (socket.state == State::connecting) return events;
  if (socket.in.size() > (socket.skips_first_byte() ? 1 : 0) || !socket.datagrams.empty())
    events |= POLLIN | POLLRDNORM;
  if (socket.urgent && !socket.urgent->is_read) events |= POLLPRI;
  if (socket.is_read_shut) events |= POLLIN | POLLRDNORM | POLLRDHUP;
  if (socket.is_write_shut || room(socket) > 0) events |= POLLOUT | POLLWRNORM;
  if ((socket.is_read_shut && socket.is_write_shut) ||
      (socket.is_stream && socket.state == State::fresh))
    events |= POLLHUP;
  return events;
}

void Network::send(Socket& socket, std::string bytes, std::vector<FileNumber> files,
                   bool is_urgent) {
  if (socket.keeps_records || !files.empty()) {
    Socket& peer = sockets_.at(socket.peer);
    peer.parcels.push_back({peer.in.size(), bytes.size(), std::move(files)});
  }
  if (std::exchange(socket.has_read_part, false) && is_client(socket.remote_machine))
    hooks_.trace->note(
        socket.machine,
        "answers " + host_name_of(socket.remote_machine, roles) +
            " before it has read the rest of a request that the network has split; that is"
            " harmless if the answer does not need the rest",
        Topic::trouble);
  if (socket.machine == socket.remote_machine)
    return transmit(socket, Kind::data, std::move(bytes), is_urgent);
  const std::size_t size = bytes.size();
  const std::size_t ahead = hooks_.links->split(socket.machine, socket.remote_machine, size);
  if (ahead > 0) {
    transmit(socket, Kind::data, bytes.substr(0, ahead));
    socket.sent.back().write_size = size;
    bytes.erase(0, ahead);
  }
  transmit(socket, Kind::data, std::move(bytes), is_urgent);
  socket.sent.back().offset = ahead;
  socket.sent.back().write_size = size;
}

bool Network::send_datagram(Socket& socket, const Endpoint& to, std::string bytes,
                            std::vector<FileNumber> files) {
  constexpr std::size_t kLargestUdp = 65507;
  require(bytes.size() <= (socket.is_unix ? socket.largest_record() : kLargestUdp), EMSGSIZE);
  if (socket.is_unix) {
    const auto peer = sockets_.find(socket.peer);
    Socket* const there = to.is_set()              ? bound_to(socket.machine, false, to)
                          : peer != sockets_.end() ? &peer->second
                                                   : nullptr;
    require(there != nullptr && !there->is_closed, ECONNREFUSED);
    if (there->datagrams.size() >= kMostDatagrams) return false;
    Datagram& datagram = there->datagrams.emplace_back();
    datagram.from = socket.local;
    datagram.bytes = std::move(bytes);
    datagram.sender = socket.pid;
    datagram.files = std::move(files);
    tell(*there);
    return true;
  }
  const Party machine = route(socket, to);
  if (socket.local.port == 0) bind(socket, socket.local);
  const Endpoint bound = socket.local;
  bind_for(socket, to);
  Flying flying{socket.number, socket.machine, machine, to};
  flying.datagram.from = socket.local;
  flying.datagram.to = to;
  flying.datagram.bytes = std::move(bytes);
  if (socket.state != State::open) socket.local = bound;
  const auto fly = [&](Duration delay) {
    flying_[++made_] = flying;
    agenda_->add(agenda_->now + delay, Due::Kind::datagram, made_);
    flying.ticket = 0;
  };
  if (machine == socket.machine) {
    const Duration delay = socket.is_unix ? Duration() : hooks_.links->loopback_delay();
    delay == Duration() ? receive_datagram(flying) : fly(delay);
    return true;
  }
  // A datagram for a blocked link never enters it, so it triggers no fault and makes no draw.
  std::vector<Duration> delays;
  if (hooks_.links->blocked_until(socket.machine, machine) <= agenda_->now) {
    flying.ticket = enter_link(socket.machine, machine, flying.datagram.bytes);
    delays = hooks_.links->datagram_delays(socket.machine, machine);
  } else if (hooks_.trace->is_traced) {
    flying.ticket = hooks_.trace->note_message(socket.machine, machine, flying.datagram.bytes,
                                               /*is_damaged=*/false);
  }
  if (delays.empty() && flying.ticket != 0) hooks_.trace->carried(flying.ticket, false, false);
  for (const Duration delay : delays) fly(delay);
  return true;
}

void Network::receive_datagram(const Flying& flying) {
  const bool is_reached = !is_unpowered(flying.to) &&
                          hooks_.links->blocked_until(flying.from, flying.to) <= agenda_->now;
  Socket* const there =
      is_reached ? bound_to(flying.to, false, flying.destination, flying.datagram.from) : nullptr;
  const bool is_taken = there != nullptr && has_room_for(*there, flying.datagram);
  if (flying.ticket != 0) hooks_.trace->carried(flying.ticket, is_taken, false);
  if (is_taken) {
    there->datagrams.push_back(flying.datagram);
    there->charged += charge_for(flying.datagram);
    return tell(*there);
  }
  const auto sender = sockets_.find(flying.sender);
  if (!is_reached || there != nullptr || sender == sockets_.end() ||
      sender->second.state != State::open)
    return;
  sender->second.error = ECONNREFUSED;
  tell(sender->second);
}

void Network::consume(Socket& socket, std::size_t count) {
  if (!socket.is_stream) {
    if (socket.datagrams.size() == kMostDatagrams) agenda_->stir(socket.machine);
    if (!socket.is_unix) socket.charged -= charge_for(socket.datagrams.front());
    socket.datagrams.erase(socket.datagrams.begin());
    QUORATE_CHECK(!socket.datagrams.empty() || socket.charged == 0, "queued datagrams add up");
    return;
  }
  QUORATE_CHECK(count <= socket.in.size(), "a read takes only what has arrived");
  Socket& writer = sockets_.at(socket.peer);
  const bool was_full = room(writer) == 0;
  if (hooks_.trace->is_traced) note_part(socket, writer, count);
  socket.in.consume(count);
  if (socket.urgent && socket.urgent->offset < count) socket.urgent.reset();
  if (socket.urgent) socket.urgent->offset -= count;
  std::erase_if(socket.parcels, [count](const auto& parcel) { return parcel.offset < count; });
  for (Socket::Parcel& parcel : socket.parcels) parcel.offset -= count;
  if (was_full) tell(writer);
  if (writer.is_lingering) agenda_->stir(writer.machine);
  if (std::exchange(writer.gives_up_at, Time::never()) != Time::never())
    watch_window(writer, socket);
}

}  // namespace quorate::sim::program
