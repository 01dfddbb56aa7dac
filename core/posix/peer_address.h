// A peer's address as written in the cluster file, and what that currently resolves to.
//
// A host name can resolve to several addresses, and these can change, since a member may restart on
// another machine. So the name is looked up again whenever a connection to the peer fails or ends.
// A lookup can take many seconds, so it runs on its own thread. The known addresses stay in use
// meanwhile, and also if the lookup fails. Only one thread may call this class.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/posix/address.h"

namespace quorate {

class PeerAddress {
 public:
  // Resolves `text`. Throws PosixError if it finds no address.
  using LookUp = std::function<std::vector<Address>(const std::string& text)>;

  // Starts a lookup if `text` has a host name. Throws PosixError if `text` is malformed. `look_up`
  // is called on other threads, and may still be running after this object is destroyed.
  explicit PeerAddress(std::string text, LookUp look_up = quorate::look_up);

  // Adopts the result of a finished lookup, if any. Returns the number of known addresses.
  std::size_t refresh();
  // Returns the address to try. Requires that refresh() has returned more than 0.
  const Address& current() const { return known_[turn_ % known_.size()]; }
  // Moves on to the next address. Call it when current() does not answer.
  void pass_on() { ++turn_; }
  // Starts a new lookup, unless the address is numeric or a lookup is already running.
  void look_again();

 private:
  struct Lookup;

  std::string text_;
  LookUp look_up_;
  std::vector<Address> known_;
  std::size_t turn_ = 0;
  std::shared_ptr<Lookup> lookup_;  // null if the address is numeric
};

}  // namespace quorate
