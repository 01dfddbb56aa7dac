// The sockets of all machines: TCP and UDP over IPv4 and IPv6, and Unix sockets.
//
// Within a machine, data arrives at once, apart from LinkModel::loopback_delay(). Between machines
// a stream's bytes stay with their sender until they arrive, so a partition holds them up, and a
// power loss may lose them. The functions implement the system calls of the same names: they throw
// CallFails, and never block.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <set>
#include "core/base/buffer.h"
#include "sim/harness/world/choice.h"
#include "sim/linux/interface/addresses.h"
#include "sim/linux/kernel/agenda.h"
#include "sim/linux/kernel/kernel_hooks.h"

namespace quorate::sim::program {

using FileNumber = std::uint64_t;  // identifies an OpenFile; never reused on a machine; 0: none

struct Datagram {
  Endpoint from;
  Endpoint to;  // set only for UDP
  std::string bytes;
  int sender = 0;                      // on a Unix socket: the sender's pid
  std::vector<FileNumber> files = {};  // on a Unix socket: the files passed with SCM_RIGHTS
};

using SocketNumber = std::uint64_t;  // 0: none

struct Socket {
  enum class State : std::uint8_t { fresh, listening, connecting, open, broken };

  // One Segment represents all TCP segments of a write that arrive together.
  struct Segment {
    enum class Kind : std::uint8_t { dial, answer, confirm, data, end, reset };

    Kind kind = Kind::data;
    Time arrives_at;
    std::string bytes = {};
    std::uint64_t ticket = 0;
    std::size_t offset = 0, write_size = 0;  // where `bytes` begin in their write, and its size
    bool is_on_link = true;                  // false: it has not left its machine yet
    bool is_urgent = false;                  // the last byte was sent with MSG_OOB
    std::uint64_t position = 0;              // where `bytes` begin in the stream
  };

  // The last byte that was sent with MSG_OOB, until the reader has gone past it.
  struct UrgentByte {
    std::size_t offset = 0;  // the byte's position in Socket::in
    bool is_read = false;    // the byte has been read with MSG_OOB
  };

  // A range of Socket::in that one call sent on a Unix socket, as a record or with passed files.
  struct Parcel {
    std::size_t offset = 0, size = 0;
    std::vector<FileNumber> files;
  };

  SocketNumber number = 0;
  Party machine = 0;
  int pid = 0;  // the process that created the socket, or last called listen() or connect()
  bool is_unix = false;
  bool is_netlink = false;  // otherwise like a Unix socket for datagrams
  bool is_ipv6 = false;     // the family is AF_INET6; the socket may still use IPv4
  bool is_stream = true;
  bool keeps_records = false;  // SOCK_SEQPACKET; otherwise like a Unix stream
  State state = State::fresh;
  Endpoint local, remote;
  Party remote_machine = 0;
  SocketNumber peer = 0;
  std::map<std::pair<int, int>, std::string> options;  // by level and name, as they were set

  Buffer in;
  std::optional<UrgentByte> urgent;
  std::vector<Parcel> parcels;
  std::vector<Datagram> datagrams;
  std::size_t charged = 0;  // UDP: the bytes of SO_RCVBUF that `datagrams` take
  std::vector<SocketNumber> backlog;
  std::size_t most_backlog = 0;
  int error = 0;              // the pending error, as in SO_ERROR
  bool is_read_shut = false;  // by either end
  bool is_write_shut = false;
  bool has_told_connection = false;  // connect() has returned 0
  std::uint64_t news = 0;            // counts the events for edge-triggered epoll

  std::vector<Segment> sent;  // the segments in flight, oldest first
  std::size_t sent_bytes = 0;
  std::uint64_t total_sent = 0, total_received = 0;  // bytes, since the connection was made
  Time held_since = Time::never();   // since when the oldest segment can't get through
  Time resumes_at;                   // when that segment is retransmitted after a partition
  Time unacknowledged_since;         // since when data arrives but its ACKs are blocked
  Time acknowledged_at;              // when the ACK for that data gets through
  Time gives_up_at = Time::never();  // when TCP_USER_TIMEOUT expires on the peer's closed window
  Time heard_at;  // the last contact with the peer; while connecting, the start of the attempt
  // The next keepalive probe; while connecting, the next check for a lost answer.
  Time keepalive_at = Time::never();
  int unanswered_probes = 0;
  // A closed socket only finishes sending, and answers data with a reset. The server's end also
  // counts as closed until its handshake is complete.
  bool is_closed = false;
  bool has_lost_power = false;
  bool is_accepted = false;  // the server's end of a TCP connection
  bool has_peer_ended = false;
  bool is_lingering = false;   // close() is blocked by SO_LINGER
  bool is_queued = false;      // in the backlog of a listener
  bool has_read_part = false;  // its last read ended within a message that the network has split

  bool is_gone() const { return is_closed || state == State::broken || has_lost_power; }
  void use_ipv6() {
    is_ipv6 = true;
    local.versions = IpVersions::both;
  }
  int option(int level, int name, int otherwise = 0) const;
  int tcp_option(int name) const;  // returns Linux's default if the option is not set
  Duration retry_timeout() const;  // how long a segment is retried before the connection fails
  std::optional<int> linger_seconds() const;  // nullopt: SO_LINGER is off
  std::size_t buffer_size(int name) const;    // SO_SNDBUF or SO_RCVBUF
  std::size_t largest_record() const;  // the size limit of a Unix socket's records and datagrams
  // Whether `in` has an urgent byte that ordinary reads leave out.
  bool has_byte_out_of_band() const;
  bool skips_first_byte() const { return has_byte_out_of_band() && urgent->offset == 0; }
};

class Network {
 public:
  // Required before anything else, and again for a copy.
  void attach(Agenda& agenda, const KernelHooks& hooks, const Choice& choice);
  // If true, all machines share 127.0.0.1, and a port there belongs to the machine that bound it.
  bool shares_localhost = false;
  // The ports of that 127.0.0.1 on which only one machine at a time may listen, as on a real host.
  // Any other port may be bound on several machines, and belongs to the last of them.
  std::set<std::uint16_t> exclusive_ports;
  // The ports that a machine could not bind because of a closed connection, and has not bound
  // since.
  std::set<std::pair<Party, std::uint16_t>> refused_ports;
  // If true, the seed draws port numbers, the socket that gets a connection to a shared port, and
  // the exact size of TCP's buffers. Otherwise these are the same in all runs.
  bool is_drawn = false;
  std::uint32_t nodes = 0;
  Roles roles;  // the system's roles, which give the nodes their host names

  Socket& operator[](SocketNumber number) { return sockets_.at(number); }
  Socket& open(Party machine, bool is_unix, bool is_stream);
  void pair(Socket& one, Socket& other);
  void bind(Socket& socket, Endpoint to);
  void listen(Socket& socket, int backlog);
  // Begins to connect. Returns false if the backlog of a Unix listener is full.
  bool connect(Socket& socket, const Endpoint& to);
  Socket* accept(Socket& listener);  // returns null if no connection is waiting
  void shut_down(Socket& socket, bool reading, bool writing);
  void close(Socket& socket);
  // Closes a socket that has failed to connect, and returns one that can try again.
  Socket& renew(Socket& socket);
  void options_changed(Socket& socket);

  unsigned poll(const Socket& socket) const;
  // Returns a count that rises with Socket::news and at the close. It is quicker to look up than
  // the socket.
  std::uint32_t changes_of(SocketNumber number) const { return changes_[number]; }
  void tell(Socket& socket);  // counts a change of the socket, and wakes its machine
  std::size_t room(const Socket& socket) const;
  // Returns the bytes of a TCP socket that are in flight, or that exceed the peer's receive buffer.
  std::size_t unacknowledged(const Socket& socket) const;
  // Requires an open stream that has room for `bytes`.
  void send(Socket& socket, std::string bytes, std::vector<FileNumber> files = {},
            bool is_urgent = false);
  // Returns false if the receiver is a Unix socket whose queue is full.
  bool send_datagram(Socket& socket, const Endpoint& to, std::string bytes,
                     std::vector<FileNumber> files);
  // Removes what the reader has taken: `count` bytes of a stream, or one datagram.
  void consume(Socket& socket, std::size_t count);

  // ---- for the kernel

  void happen(const Due& due);
  // Returns the passed files (SCM_RIGHTS) left unread in sockets closed since the last call.
  std::vector<FileNumber> take_unreceived() { return std::exchange(unreceived_, {}); }
  // Breaks the connections between two machines. Returns whether there were any.
  bool cut(Party a, Party b);
  // Returns the time by which all connections that a partition has delayed send again.
  Time resumes_at() const;
  // Frees the ports that the machine's closed connections still occupy, as a reboot does.
  void free_ports(Party machine);
  // Call it before ending the machine's processes.
  void lose_power(Party machine);
  void power_on(Party machine) { unpowered_ &= ~(1U << machine); }

 private:
  using Kind = Socket::Segment::Kind;

  enum class Drawn : std::uint8_t { port, first_port, port_step, shared_port, room, prefix };

  struct Flying {
    SocketNumber sender = 0;
    Party from = 0, to = 0;
    Endpoint destination;
    Datagram datagram = {};
    std::uint64_t ticket = 0;
  };

  // A connection that its server has closed first keeps the port, in FIN_WAIT or TIME_WAIT.
  struct KeptPort {
    Party machine = 0;
    Endpoint local;
    Time until;
    bool reuses_address = false, reuses_port = false;
  };

  std::uint64_t draw(Drawn what, std::uint64_t nth) const;
  Party route(const Socket& socket, const Endpoint& to) const;
  // Returns the socket that receives at `endpoint`, or null. If several share the port, the source
  // address `from` selects one.
  Socket* bound_to(Party machine, bool is_stream, const Endpoint& endpoint,
                   const Endpoint& from = {});
  // Returns the socket that keeps `socket` from using `place`, or null.
  const Socket* occupant_of(const Endpoint& place, const Socket& socket) const;
  void require_vacant(const Endpoint& place, const Socket& socket) const;
  bool is_kept(const Endpoint& place, const Socket& socket) const;  // by a closed connection
  void keep_port(const Socket& socket);
  // `destination`: that of the connect() which needs the port; null for any other call.
  void bind(Socket& socket, Endpoint to, const Endpoint* destination);
  std::uint16_t first_port_to_try(const Socket& socket, const Endpoint* destination);
  void bind_for(Socket& socket, const Endpoint& to);
  bool is_unpowered(Party machine) const {
    return machine <= kMaxNodes && (unpowered_ >> machine & 1) != 0;
  }
  // Returns when a socket that has had no answer since `since` learns that there is no route to its
  // peer, or Time::never().
  Time unreachable_at(const Socket& socket, Time since) const;
  // Breaks the connection of such a socket, with EHOSTUNREACH or ETIMEDOUT.
  void give_up(Socket& socket, Time since);
  void note(const Socket& socket, const char* what, bool is_reset = false) const;
  void note_part(Socket& reader, const Socket& writer, std::size_t count) const;

  void transmit(Socket& from, Kind kind, std::string bytes = {}, bool is_urgent = false);
  void deliver_due(Socket& from);
  void deliver_oldest(Socket& from);
  bool hold(Socket& from);
  void await_acknowledgement(Socket& from);
  void watch_window(Socket& from, const Socket& to);
  void receive(Socket& from, const Socket::Segment& segment);
  void receive_data(Socket& to, const Socket::Segment& segment);
  void receive_dial(Socket& from);
  void admit(Socket& made);
  void await_answer(Socket& socket);
  void receive_datagram(const Flying& flying);
  void break_off(Socket& socket, int error);
  // Drops the segments in flight, except for the oldest `kept`.
  void drop_sent(Socket& socket, std::size_t kept = 0) const;
  void probe(Socket& socket);
  void forget_if_done(SocketNumber number);
  // Hands bytes to a link, which may damage them. Returns a ticket for the trace, or 0.
  std::uint64_t enter_link(Party from, Party to, std::string& bytes) const;

  // If a fault is aimed at the oldest segment, which is due, splits it and delays the second part.
  void tear_oldest(Socket& from);
  // Draws how many of `bytes` get through: a whole number of segments, but never all of them.
  std::size_t draw_prefix(const Socket& from, std::size_t bytes) const;
  // The link has failed: delivers the bytes that were already past the point of failure.
  void deliver_prefix(Socket& from);
  // The machine has lost power: drops the bytes that had not left it yet.
  void drop_suffix(Socket& from);
  // `stopped` is the first segment that does not get through.
  void note_if_torn(const Socket& from, const Socket::Segment& stopped) const;

  Agenda* agenda_ = nullptr;
  KernelHooks hooks_;
  const Choice* choice_ = nullptr;
  std::map<SocketNumber, Socket> sockets_;
  std::vector<std::uint32_t> changes_;
  std::map<std::uint64_t, Flying> flying_;
  // With `shares_localhost`: the machine that has bound each port.
  std::map<std::tuple<bool, std::uint16_t, Ip>, Party> owners_;
  std::map<SocketNumber, KeptPort> kept_ports_;
  std::vector<FileNumber> unreceived_;
  std::uint64_t made_ = 0;
  std::uint32_t ports_given_ = 0;
  std::map<std::uint64_t, std::uint64_t> port_steps_;  // by destination: the sum of the drawn steps
  std::uint32_t unpowered_ = 0;                        // a bit for each node
};

}  // namespace quorate::sim::program
