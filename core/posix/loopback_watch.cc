#include "core/posix/loopback_watch.h"

namespace quorate {

namespace {

// As often as a member dials an absent peer, which also looks up its name.
constexpr Duration kLookupPause = milliseconds(500);

bool is_resolved(PeerAddress& address) {
  if (address.refresh() > 0) return true;
  address.look_again();
  return false;
}

}  // namespace

LoopbackWatch::LoopbackWatch(const std::vector<std::string>& addresses, std::size_t own,
                             const PeerAddress::LookUp& look_up) {
  if (numeric_address(addresses[own])) return;
  own_.emplace(addresses[own], look_up);
  for (std::size_t n = 0; n < addresses.size(); ++n)
    if (n != own) peers_.emplace_back(addresses[n], look_up);
  due_ = Time();
}

std::string LoopbackWatch::look(Time now) {
  if (now < due_ || !own_) return "";
  due_ = now + kLookupPause;
  if (!is_resolved(*own_)) return "";
  due_ = Time::never();
  const Address& own = own_->current();
  if (!own.is_loopback()) return "";
  for (PeerAddress& peer : peers_) {
    if (!is_resolved(peer)) {
      due_ = now + kLookupPause;
    } else if (!peer.current().is_loopback() && !peer.current().is_wildcard()) {
      due_ = Time::never();
      return "its own address " + own.text + " resolves to the loopback address " + own.host() +
             ", where its peer at " + peer.current().text +
             " can't reach it. Correct /etc/hosts, or set its `listen_peers`, such as 0.0.0.0:" +
             std::to_string(own.port()) + ", and its `listen_clients`";
    }
  }
  return "";
}

}  // namespace quorate
