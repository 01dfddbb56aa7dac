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

// Not a std::deque, which allocates for each new connection, and is copied rather than moved.
class OpenRequests {
 public:
  // Returns the number of a new request; the first is 1.
  std::uint64_t add() {
    requests_.emplace_back();
    return last();
  }
  std::uint64_t last() const { return forgotten_ + requests_.size(); }

  // The replica has answered that request. False: it had done so before, or there is none such.
  bool answer(std::uint64_t number) {
    return number > forgotten_ + first_ && number <= last() &&
           !std::exchange(requests_[number - forgotten_ - 1].is_answered, true);
  }

  // The answer to an open request may leave. Appends all answers whose turn it is now.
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
    std::string answer;  // once it may leave, but for those before it
  };

  std::vector<Request> requests_;  // those before `first_` are over
  std::size_t first_ = 0;
  std::uint64_t forgotten_ = 0;  // requests before all of these
};

}  // namespace quorate
