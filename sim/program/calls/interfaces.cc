#include "sim/program/calls/interfaces.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>

namespace quorate::sim::program {

namespace {

struct Interface {
  int index;
  std::string_view name;
  unsigned short type;
  unsigned flags;
  int mtu;
  std::uint32_t ip;  // in network order
  std::array<char, 6> hardware;
};
constexpr std::uint8_t kPrefixBits = 24;

std::array<Interface, 2> interfaces_of(Party machine) {
  const auto in_order = [](Ip ip) { return htonl(static_cast<std::uint32_t>(ip)); };
  return {{{1,
            "lo",
            ARPHRD_LOOPBACK,
            IFF_UP | IFF_RUNNING | IFF_LOOPBACK,
            65536,
            in_order(Ip::localhost),
            {}},
           {2,
            "eth0",
            ARPHRD_ETHER,
            IFF_UP | IFF_RUNNING,
            1500,
            in_order(address_of(machine)),
            {2, 0, 0, 0, 0, static_cast<char>(machine)}}}};
}

std::string attribute(unsigned short type, std::string value) {
  value.insert(0, as_string(rtattr{static_cast<unsigned short>(RTA_LENGTH(value.size())), type}));
  value.resize(RTA_ALIGN(value.size()));
  return value;
}

std::string link_of(const Interface& one) {
  return as_string(ifinfomsg{AF_UNSPEC, 0, one.type, one.index, one.flags, 0}) +
         attribute(IFLA_IFNAME, std::string(one.name) + '\0') +
         attribute(IFLA_MTU, as_string(one.mtu)) + attribute(IFLA_ADDRESS, as_string(one.hardware));
}

std::string addresses_of(const Interface& one) {
  return as_string(ifaddrmsg{AF_INET, kPrefixBits, IFA_F_PERMANENT, RT_SCOPE_UNIVERSE,
                             static_cast<unsigned>(one.index)}) +
         attribute(IFA_ADDRESS, as_string(one.ip)) + attribute(IFA_LOCAL, as_string(one.ip)) +
         attribute(IFA_LABEL, std::string(one.name) + '\0');
}

// A `struct ifreq`.
std::string entry_of(const Interface& one, const std::string& value) {
  std::string entry(one.name);
  entry.resize(IFNAMSIZ);
  (entry += value).resize(sizeof(ifreq));
  return entry;
}

std::string socket_address(std::uint32_t ip) {
  return as_string(sockaddr_in{AF_INET, 0, {ip}, {}});
}

long list_interfaces(const Call& call, Address at) {
  const auto to = call.get<Address>(at + offsetof(ifconf, ifc_buf));
  std::string all;
  for (const Interface& one : interfaces_of(call.machine.party))
    if (to == 0 || std::ssize(all) + std::ssize(entry_of(one, "")) <= call.get<int>(at))
      all += entry_of(one, socket_address(one.ip));
  if (to != 0) call.write(to, all);
  return call.put(at, static_cast<int>(all.size()));
}

std::optional<std::string> property_of(const Interface& one, unsigned request) {
  switch (request) {
    case SIOCGIFNAME:
    case SIOCGIFINDEX: return as_string(one.index);
    case SIOCGIFFLAGS: return as_string(one.flags);
    case SIOCGIFMTU: return as_string(one.mtu);
    case SIOCGIFADDR: return socket_address(one.ip);
    case SIOCGIFBRDADDR: return socket_address(INADDR_ANY);
    case SIOCGIFNETMASK: return socket_address(htonl(~0U << (32 - kPrefixBits)));
    case SIOCGIFHWADDR: return as_string(one.type) + as_string(one.hardware);
    default: return {};
  }
}

}  // namespace

std::string answer_to_netlink(const Call& call, std::string_view request) {
  nlmsghdr asked{};
  require(request.size() > sizeof asked, EINVAL);
  std::memcpy(&asked, request.data(), sizeof asked);
  const bool asks_links = asked.nlmsg_type == RTM_GETLINK;
  if ((!asks_links && asked.nlmsg_type != RTM_GETADDR) || (asked.nlmsg_flags & NLM_F_DUMP) == 0)
    call.lacks("netlink request " + std::to_string(asked.nlmsg_type), EOPNOTSUPP);
  std::string answer;
  const auto add = [&](unsigned short type, const std::string& body) {
    answer += as_string(nlmsghdr{static_cast<unsigned>(NLMSG_LENGTH(body.size())), type,
                                 NLM_F_MULTI, asked.nlmsg_seq, kNetlinkPort}) +
              body;
  };
  for (const Interface& one : interfaces_of(call.machine.party))
    if (asks_links)
      add(RTM_NEWLINK, link_of(one));
    else if (request[sizeof asked] != AF_INET6)
      add(RTM_NEWADDR, addresses_of(one));
  add(NLMSG_DONE, as_string(0));
  return answer;
}

std::optional<long> ask_about_interface(const Call& call, unsigned request, Address argument) {
  if (request == SIOCGIFCONF) return list_interfaces(call, argument);
  for (const Interface& one : interfaces_of(call.machine.party)) {
    const std::optional<std::string> value = property_of(one, request);
    if (!value) return {};
    if (request == SIOCGIFNAME ? call.get<int>(argument + IFNAMSIZ) != one.index
                               : call.text(argument, IFNAMSIZ, ENODEV) != one.name)
      continue;
    call.write(argument, entry_of(one, *value));
    return 0;
  }
  return -ENODEV;
}

}  // namespace quorate::sim::program
