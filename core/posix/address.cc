#include "core/posix/address.h"

#include <netdb.h>

#include <algorithm>
#include <cstring>
#include <memory>

#include "core/base/parse_number.h"
#include "core/posix/posix_error.h"

namespace quorate {

namespace {

[[noreturn]] void refuse(std::string_view text, const std::string& why) {
  throw PosixError("the address \"" + std::string(text) + "\": " + why);
}

struct HostAndPort {
  std::string host;
  std::string port;
};

HostAndPort split(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) refuse(text, "write it as host:port");
  std::string_view host = text.substr(0, colon);
  const std::string port(text.substr(colon + 1));
  if (host.starts_with('[') && host.ends_with(']'))
    host = host.substr(1, host.size() - 2);
  else if (host.find(':') != std::string_view::npos)
    refuse(text, "write an IPv6 address in brackets: [::1]:7001");
  if (host.empty()) refuse(text, "it has no host");
  if (parse_number<std::uint16_t>(port).value_or(0) == 0)
    refuse(text, "a port is a number from 1 to 65535");
  return {std::string(host), port};
}

// Returns 0, and has found one at least, or what getaddrinfo says.
int find(std::string_view text, int flags, std::vector<Address>& found) {
  const auto [host, port] = split(text);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICSERV | flags;
  addrinfo* list = nullptr;
  if (const int failed = getaddrinfo(host.c_str(), port.c_str(), &hints, &list); failed != 0)
    return failed;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(list, freeaddrinfo);
  for (const addrinfo* one = list; one != nullptr; one = one->ai_next) {
    Address& address = found.emplace_back();
    std::memcpy(&address.storage, one->ai_addr, one->ai_addrlen);
    address.size = one->ai_addrlen;
    address.text = text;
  }
  return 0;
}

}  // namespace

std::uint16_t Address::port() const {
  if (family() == AF_INET6)
    return ntohs(reinterpret_cast<const sockaddr_in6*>(&storage)->sin6_port);
  return ntohs(reinterpret_cast<const sockaddr_in*>(&storage)->sin_port);
}

std::string Address::host() const {
  char host[NI_MAXHOST] = "";
  getnameinfo(get(), size, host, sizeof(host), nullptr, 0, NI_NUMERICHOST);
  return host;
}

bool Address::is_loopback() const {
  const std::string numbers = host();
  return numbers == "::1" || numbers.starts_with("127.") || numbers.starts_with("::ffff:127.");
}

bool Address::is_wildcard() const { return host() == "0.0.0.0" || host() == "::"; }

std::optional<Address> numeric_address(std::string_view text) {
  std::vector<Address> found;
  const int failed = find(text, AI_NUMERICHOST, found);
  if (failed == EAI_NONAME) return {};
  if (failed != 0) refuse(text, gai_strerror(failed));
  return found.front();
}

std::vector<Address> look_up(std::string_view text) {
  std::vector<Address> found;
  if (const int failed = find(text, 0, found); failed != 0) refuse(text, gai_strerror(failed));
  std::stable_partition(found.begin(), found.end(),
                        [](const Address& address) { return address.family() == AF_INET; });
  return found;
}

Address parse_address(std::string_view text) { return look_up(text).front(); }

bool is_self_connected(int fd) {
  sockaddr_storage ours{};
  sockaddr_storage theirs{};
  socklen_t our_size = sizeof(ours);
  socklen_t their_size = sizeof(theirs);
  if (getsockname(fd, reinterpret_cast<sockaddr*>(&ours), &our_size) != 0) return false;
  if (getpeername(fd, reinterpret_cast<sockaddr*>(&theirs), &their_size) != 0) return false;
  return our_size == their_size && std::memcmp(&ours, &theirs, our_size) == 0;
}

}  // namespace quorate
