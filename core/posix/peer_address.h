// A peer's address as the cluster file has it, and what that currently resolves to.
//
// A name can stand for several addresses, and for others tomorrow: a member that is started anew
// may come back on another machine. So the name is looked up again whenever a connection to the
// peer has failed or is over, by a thread of its own, since that can take many seconds; who dials
// meanwhile takes what is known. Where a lookup fails, what was known stays.
// One thread, but for the lookup.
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
  // Throws a PosixError where there is no address.
  using LookUp = std::function<std::vector<Address>(const std::string& text)>;

  // Begins a lookup where the text has a name in it. Throws PosixError for what is no address at
  // all. `look_up` is called by other threads, and may be under way when this object is gone.
  explicit PeerAddress(std::string text, LookUp look_up = quorate::look_up);

  // How many there are to try. Takes over what a lookup has found.
  std::size_t refresh();
  // The one whose turn it is. Requires that refresh() was not 0.
  const Address& current() const { return known_[turn_ % known_.size()]; }
  // That one does not answer: it's the next one's turn.
  void pass_on() { ++turn_; }
  // It may be elsewhere now. Where it has no name, or a lookup is under way, there is nothing to
  // do.
  void look_again();

 private:
  struct Lookup;

  std::string text_;
  LookUp look_up_;
  std::vector<Address> known_;
  std::size_t turn_ = 0;
  std::shared_ptr<Lookup> lookup_;  // null: it has no name
};

}  // namespace quorate
