#include "core/posix/roster_entry.h"

#include <optional>
#include <string>

#include "core/base/crc32.h"
#include "core/base/parse_number.h"
#include "core/posix/address.h"
#include "core/posix/posix_error.h"

namespace quorate {

namespace {

struct Condensed {
  RosterAddress address;
  bool is_local = false;  // it means whichever machine reads it
};

std::uint16_t host_hash(const std::string& host) {
  return static_cast<std::uint16_t>(crc32(as_bytes(host)));
}

Condensed condensed(std::string_view text) {
  using Host = RosterAddress::Host;
  std::optional<Address> numeric;
  try {
    numeric = numeric_address(text);
  } catch (const PosixError&) {
    return {};
  }
  if (numeric && numeric->is_wildcard()) return {{numeric->port()}, true};
  if (numeric) {
    const Host host = numeric->family() == AF_INET ? Host::ipv4 : Host::ipv6;
    return {{numeric->port(), host, host_hash(numeric->host())}, numeric->is_loopback()};
  }
  const std::size_t colon = text.rfind(':');
  const std::uint16_t port = parse_number<std::uint16_t>(text.substr(colon + 1)).value_or(0);
  std::string name(text.substr(0, colon));
  if (name.ends_with('.')) name.pop_back();
  for (char& letter : name)
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  return {{port, Host::name, host_hash(name)}, name == "localhost"};
}

}  // namespace

RosterEntry roster_entry(std::string_view peers, std::string_view clients) {
  const Condensed for_peers = condensed(peers);
  const Condensed for_clients = condensed(clients);
  // Clusters on different machines may all serve their clients at 127.0.0.1:7001.
  const bool tells_nothing = for_clients.is_local && !for_peers.is_local;
  return {for_peers.address, tells_nothing ? RosterAddress() : for_clients.address};
}

}  // namespace quorate
