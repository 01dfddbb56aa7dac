#include "sim/store/real/relay.h"

#include <algorithm>

#include "core/posix/monotonic_clock.h"
#include "core/posix/poll_set.h"
#include "core/posix/signals_blocked.h"

namespace quorate::cli {

using sim::Direction;

Relay::Relay(const std::string& target)
    : target_(parse_address(target)), listener_(parse_address(address()), "a relay") {
  // Signals are for the other threads.
  const SignalsBlocked blocked;
  thread_ = std::thread([this] { work(); });
}

Relay::~Relay() {
  change([this] { ends_ = true; });
  thread_.join();
  for (RelayLink& link : links_) link.reset();
}

// ---- what is asked for

template <class Change>
void Relay::change(Change set) {
  const std::lock_guard lock(mutex_);
  set();
  waker_.wake();
}

void Relay::delay(Direction direction, Duration by) {
  change([&] { faults_.delay(direction, by); });
}

void Relay::hold_next(Direction direction, Duration by, Lsn lsn) {
  change([&] { faults_.hold_next(direction, by, lsn); });
}

void Relay::corrupt_next(sim::CorruptPart part, Lsn lsn, int count, Direction direction) {
  change([&] { faults_.corrupt_next(part, lsn, count, direction); });
}

void Relay::block(Direction direction, bool on) {
  change([&] { faults_.block(direction, on); });
}

void Relay::cut() {
  std::unique_lock lock(mutex_);
  const std::uint64_t mine = ++cuts_asked_;
  waker_.wake();
  cut_done_.wait(lock, [&] { return cuts_done_ >= mine; });
}

// ---- the thread

void Relay::work() {
  std::unique_lock lock(mutex_);
  std::vector<pollfd> set;
  while (!ends_) {
    set = {{waker_.fd(), POLLIN, 0}, {listener_.fd(), POLLIN, 0}};
    const Time before = moment();
    Time until = Time::never();
    for (RelayLink& link : links_) {
      link.gather(faults_, before, set);
      until = std::min(until, link.next_at(faults_));
    }
    lock.unlock();
    const int timeout = poll_timeout_ms(before, until);
    if (::poll(set.data(), set.size(), timeout) < 0)
      for (pollfd& one : set) one.revents = 0;
    lock.lock();
    waker_.clear();
    act(set);
  }
}

void Relay::act(const std::vector<pollfd>& set) {
  if (cuts_done_ != cuts_asked_) {
    accept_all();  // who has come before it, is cut too
    for (RelayLink& link : links_) link.reset();
    links_.clear();
    cuts_done_ = cuts_asked_;
    cut_done_.notify_all();
  }
  const Time now = moment();
  const pollfd* found = set.data() + 2;
  for (RelayLink& link : links_) {
    link.act(found, target_, now, faults_);
    found += 2;
  }
  std::erase_if(links_, [](const RelayLink& link) { return link.over(); });
  if (set[1].revents != 0) accept_all();
}

void Relay::accept_all() {
  int error = 0;
  for (Fd fd; listener_.accept(fd, error) == Listener::Knock::somebody;)
    links_.emplace_back(std::exchange(fd, {}));
}

}  // namespace quorate::cli
