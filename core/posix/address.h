// Where does somebody listen? "127.0.0.1:7001", "[::1]:7001" or "localhost:7001" as a socket
// address.
//
// To look a name up can take many seconds: peer_address.h does it for those who can't wait.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

struct Address {
  sockaddr_storage storage{};
  socklen_t size = 0;
  std::string text;  // as it was given

  const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage); }
  int family() const { return storage.ss_family; }
  std::uint16_t port() const;
  std::string host() const;  // in numbers, such as "127.0.1.1"
  bool is_loopback() const;
  bool is_wildcard() const;  // 0.0.0.0 or [::]
};

// All three throw PosixError, which names the text and what is wrong with it. Port 0 is none.
//
// Nothing: it has a name, which may be unknown.
std::optional<Address> numeric_address(std::string_view text);
// All that it stands for now, at least one, IPv4 first. Looks a name up.
std::vector<Address> look_up(std::string_view text);
// The first of those.
Address parse_address(std::string_view text);

// Are both ends of that socket one and the same? A dial to a free port of the own machine can meet
// itself, when the kernel picks that very port for its own end.
bool is_self_connected(int fd);

}  // namespace quorate
