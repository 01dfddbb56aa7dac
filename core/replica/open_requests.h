// The requests of one connection whose answers are not on their way yet. A client gets its answers
// in the order of its requests, in whatever order the replica gives them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/buffer.h"

namespace quorate {

// Uses a vector, since a std::deque allocates for each new connection, and is copied, not moved.
class OpenRequests {
 public:
  // Returns the number of a new request; the first is 1.
  std::uint64_t add() {
    requests_.emplace_back();
    return last();
  }
  std::uint64_t last() const { return forgotten_ + requests_.size(); }

  // Marks request `number` as answered. Returns false if it was already answered or does not exist.
  bool answer(std::uint64_t number) {
    return number > forgotten_ + first_ && number <= last() &&
           !std::exchange(requests_[number - forgotten_ - 1].is_answered, true);
  }

  // Releases the answer to request `number`. Appends to `to` all released answers that no longer
  // wait for an earlier one.
  void leave(std::uint64_t number, std::string_view answer, Buffer& to) {
    if (const std::size_t nth = number - forgotten_ - 1; nth != first_) {
      requests_[nth].answer = answer;
      return;
    }
    to.append(as_bytes(answer));
    while (++first_ < requests_.size() && !requests_[first_].answer.empty())
      to.append(as_bytes(std::exchange(requests_[first_].answer, {})));
    if (2 * first_ < requests_.size()) return;
    requests_.erase(requests_.begin(), requests_.begin() + static_cast<std::ptrdiff_t>(first_));
    forgotten_ += std::exchange(first_, 0);
  }

  void clear() {
    requests_.clear();
    forgotten_ = first_ = 0;
  }

 private:
  struct Request {
    bool is_answered = false;
    std::string answer;  // set while a released answer waits for earlier ones
  };

  std::vector<Request> requests_;  // those before `first_` are finished
  std::size_t first_ = 0;
  std::uint64_t forgotten_ = 0;  // the number of requests erased from the front of `requests_`
};

}  // namespace quorate
