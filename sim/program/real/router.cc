#include "sim/program/real/router.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>
#include <sched.h>

#include <cstring>

namespace quorate::sim::program::real {

namespace {

// A frame begins with a virtio_net_hdr, which passes on the checksums and segments still to be
// made.
constexpr std::size_t kIpHeaderAt = 10 + ETH_HLEN;
constexpr std::size_t kLongestFrame = 1 << 17, kLongestQueue = 1024;

Fd present_space() {
  return Fd(must(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "open a network namespace"));
}

void enter_space(const Fd& space) {
  must(::setns(space.get(), CLONE_NEWNET), "enter a network namespace");
}

void run_ip(const std::string& lines) { run_system_tool({"ip", "-batch", "-"}, "iproute2", lines); }

// For these two, `address` is in the network's byte order.
Ip ip_at(const std::uint8_t* address) {
  std::uint32_t bits = 0;
  std::memcpy(&bits, address, sizeof bits);
  return Ip{ntohl(bits)};
}

Party machine_with(const std::uint8_t* address, bool is_ipv6) {
  if (is_ipv6 && address[0] == 0xfd)
    return machine_at(Ip{0x7f00'0000U | address[13] << 8 | address[15]}, kMaxNodes);
  return machine_at(ip_at(address + (is_ipv6 ? 12 : 0)), kMaxNodes);
}

// The following read a packet of IPv4.
constexpr std::size_t kProtocolAt = 9;
enum class End : std::uint8_t { source, destination };

const std::uint8_t* payload_of(const std::uint8_t* ip) { return ip + 4 * (ip[0] & 15); }

// Requires TCP or UDP.
PortOwners::Place place_in(const std::uint8_t* ip, End end) {
  const std::uint8_t* const port = payload_of(ip) + (end == End::source ? 0 : 2);
  return {ip_at(ip + (end == End::source ? 12 : 16)),
          static_cast<std::uint16_t>(port[0] << 8 | port[1]), ip[kProtocolAt] == IPPROTO_UDP};
}

union SocketAddress {
  sockaddr any;
  sockaddr_in four;
  sockaddr_in6 six;
};

// Its family is AF_UNSPEC if the socket has no peer.
SocketAddress peer_address_of(const Fd& socket) {
  SocketAddress peer{};
  socklen_t size = sizeof peer;
  ::getpeername(socket.get(), &peer.any, &size);
  return peer;
}

}  // namespace

Party peer_of_socket(const Fd& socket, Party own) {
  const SocketAddress peer = peer_address_of(socket);
  Party machine = 0;
  if (peer.any.sa_family == AF_INET6) machine = machine_with(peer.six.sin6_addr.s6_addr, true);
  if (peer.any.sa_family == AF_INET)
    machine = machine_at(Ip{ntohl(peer.four.sin_addr.s_addr)}, kMaxNodes);
  return machine == own ? 0 : machine;
}

Router::Router(const System& system, Links& links, bool has_links)
    : system_(system), links_(links), has_links_(has_links), own_space_(present_space()) {}

const Fd& Router::namespace_of(Party machine) {
  Port& port = ports_[has_links_ ? machine : 0];
  if (port.space) return port.space;
  must(::unshare(CLONE_NEWNET), "make a network namespace");
  port.space = present_space();
  put_text("/proc/sys/net/ipv4/conf/all/route_localnet", "1");
  put_text("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
  put_text("/proc/sys/net/ipv4/tcp_orphan_retries", "1");  // such sockets keep a namespace alive
  has_links_ ? plug(machine, port) : run_ip("link set lo up\n");
  enter_space(own_space_);
  return port.space;
}

// Without ARP a machine sends to its own hardware address, so all have the same.
void Router::plug(Party machine, Port& port) {
  const std::string link = "link" + std::to_string(++links_made_);
  enter_space(own_space_);
  // Only the first fragment of a datagram has its port, so there must be no others.
  const std::string mtu = system_.shares_localhost ? " mtu 65535" : "";
  run_ip("link add " + link + mtu + " up type veth peer name eth0" + mtu +
         " address 02:00:00:00:00:01 netns " + path_to(port.space).string() + '\n');
  port.socket = Fd(must(::socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
                        "open a packet socket"));
  const int on = 1, buffer = 4 << 20;
  for (const int option : {PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING, PACKET_QDISC_BYPASS})
    ::setsockopt(port.socket.get(), SOL_PACKET, option, &on, sizeof on);
  ::setsockopt(port.socket.get(), SOL_SOCKET, SO_RCVBUF, &buffer, sizeof buffer);
  sockaddr_ll end{};
  end.sll_family = AF_PACKET;
  end.sll_protocol = htons(ETH_P_ALL);
  end.sll_ifindex = static_cast<int>(::if_nametoindex(link.c_str()));
  must(::bind(port.socket.get(), reinterpret_cast<sockaddr*>(&end), sizeof end), "bind to a link");

  enter_space(port.space);
  std::string lines =
      "link set lo up\naddress del 127.0.0.1/8 dev lo\naddress add 127.0.0.1/24 dev lo\n"
      "link set eth0 arp off up\naddress add " +
      to_text(address_of(machine)) + "/22 dev eth0 scope global\n";
  if (text_of_file("/proc/sys/net/ipv6/conf/eth0/disable_ipv6") == "0\n") {
    std::array<char, INET6_ADDRSTRLEN> text{};
    ::inet_ntop(AF_INET6, ipv6_of(address_of(machine)).data(), text.data(), text.size());
    lines += "address add " + std::string(text.data()) + "/64 dev eth0 nodad\n";
  }
  if (system_.shares_localhost) {
    put_text("/proc/sys/net/ipv4/ip_local_port_range", owners_.ephemeral_ports_of(machine));
    put_text("/proc/sys/net/ipv4/tcp_tw_reuse", "1");
    put_text("/proc/sys/net/ipv4/icmp_ratemask", "0");  // as on a loopback device
    put_text("/proc/sys/net/ipv4/conf/all/accept_local", "1");
    for (const std::string device : {"all", "eth0"})
      put_text("/proc/sys/net/ipv4/conf/" + device + "/rp_filter", "0");
    // All loopback addresses are shared, but for those of the nodes and of the clients. For the
    // machine's own packets, table 7 comes before the routes of its local addresses.
    lines +=
        "route add local 127.0.0.0/8 dev lo table local\n"
        "route add 127.0.0.0/8 dev eth0 src 127.0.0.1 table 7\n"
        "rule add pref 1 iif lo table 7\nrule add pref 2 table local\nrule del pref 0\n";
    for (const char* const table : {"7", "local"})
      for (const char* const machines : {"127.0.1.0/24", "127.0.2.0/24"})
        lines += std::string("route add throw ") + machines + " table " + table + '\n';
  }
  run_ip(lines);
}

std::map<Party, std::string> Router::socket_tables(bool of_udp) {
  const std::string file = of_udp ? "/proc/self/net/udp" : "/proc/self/net/tcp";
  std::map<Party, std::string> tables;
  for (const auto& [machine, port] : ports_) {
    enter_space(port.space);
    tables[machine] = text_of_file(file) + text_of_file(file + '6');
  }
  enter_space(own_space_);
  return tables;
}

// `ip` is a packet of IPv4. If nobody has its destination, the sender's own kernel refuses it.
Party Router::local_destination(Party from, const std::uint8_t* ip) {
  const std::uint8_t* const header = payload_of(ip);
  Party owner = 0;
  if (ip[kProtocolAt] == IPPROTO_ICMP && header[0] == ICMP_DEST_UNREACH) {
    // It quotes the refused datagram. Without it, each query for a missing DNS server takes
    // seconds.
    owner = owners_.owner_of(place_in(header + ICMP_MINLEN, End::source));
  } else if (ip[kProtocolAt] == IPPROTO_UDP || ip[kProtocolAt] == IPPROTO_TCP) {
    if (ip[kProtocolAt] == IPPROTO_TCP && (header[13] & TH_RST) != 0)
      owners_.doubt(place_in(ip, End::source));
    else
      owners_.note_sender(from, place_in(ip, End::source));
    owner = owners_.owner_of(place_in(ip, End::destination));
  } else {
    return 0;
  }
  return owner == 0 ? from : owner;
}

Party Router::peer_of(const Fd& socket, Party own) {
  if (const Party peer = peer_of_socket(socket, own); peer != 0 || !system_.shares_localhost)
    return peer;
  const SocketAddress peer = peer_address_of(socket);
  if (peer.any.sa_family == AF_INET6)
    return owners_.owner_of({ip_at(peer.six.sin6_addr.s6_addr + 12), ntohs(peer.six.sin6_port)});
  if (peer.any.sa_family != AF_INET) return 0;
  return owners_.owner_of({Ip{ntohl(peer.four.sin_addr.s_addr)}, ntohs(peer.four.sin_port)});
}

Fd Router::connect(Party machine, const Endpoint& to) {
  enter_space(namespace_of(machine));
  Fd socket(
      must(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), "open a socket"));
  enter_space(own_space_);
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  sockaddr_in server{AF_INET, htons(to.port), {htonl(static_cast<std::uint32_t>(to.ip))}, {}};
  std::ignore = ::connect(socket.get(), reinterpret_cast<sockaddr*>(&server), sizeof server);
  return socket;
}

void Router::unplug(Party machine) { ports_.erase(machine); }

void Router::watch(Poller& poller) {
  for (const auto& [machine, port] : ports_)
    poller.add(port.socket, POLLIN, [this, from = machine](short) { receive(from); });
}

void Router::receive(Party from) {
  std::array<std::uint8_t, kLongestFrame> frame;
  for (std::size_t count = 0; count < kLongestQueue; ++count) {
    const ssize_t size = ::recv(ports_.at(from).socket.get(), frame.data(), frame.size(), 0);
    if (size < 0) return;
    const std::uint8_t* const ip = &frame[kIpHeaderAt];
    const bool is_ipv6 = ip[0] >> 4 == 6;
    const std::uint8_t protocol = ip[is_ipv6 ? 6 : kProtocolAt];
    const std::uint8_t* const payload = is_ipv6 ? ip + 40 : payload_of(ip);
    const bool is_udp = protocol == IPPROTO_UDP;
    const bool has_data = is_udp || (protocol == IPPROTO_TCP &&
                                     payload + 4 * (payload[12] >> 4) < frame.data() + size);
    Party to = machine_with(ip + (is_ipv6 ? 24 : 16), is_ipv6);
    if (to == 0 && system_.shares_localhost && !is_ipv6) to = local_destination(from, ip);
    if (to == from) {
      ::send(ports_.at(to).socket.get(), frame.data(), static_cast<std::size_t>(size), 0);
      continue;
    }
    if (!ports_.contains(to) || queues_[{from, to}].size() >= kLongestQueue) continue;
    if (const std::optional<Deadline> due = links_.admit(from, to, has_data, is_udp))
      queues_[{from, to}].push_back({{frame.data(), frame.data() + size}, *due});
  }
}

Duration Router::forward(Time now) {
  Duration next = kLongestPoll;
  for (auto& [link, queue] : queues_) {
    for (Packet& packet : queue) packet.due.left(now);  // so that their real times run together
    if (links_.is_blocked(link.first, link.second)) queue.clear();
    for (; !queue.empty(); queue.pop_front()) {
      auto& [frame, due] = queue.front();
      if (const Duration left = due.left(now); left > Duration()) {
        next = std::min(next, left);
        break;
      }
      if (const auto port = ports_.find(link.second); port != ports_.end())
        ::send(port->second.socket.get(), frame.data(), frame.size(), 0);
    }
  }
  return next;
}

}  // namespace quorate::sim::program::real
