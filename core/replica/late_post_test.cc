#include "core/replica/late_post.h"

#include <doctest/doctest.h>

namespace quorate::late_post_test {

TEST_CASE("late post: a storm is worked off, and what is due comes in the order of its arrival") {
  constexpr std::uint32_t kMessages = 100'000;
  LatePost post;
  post.late_percent = 100;
  std::uint32_t at_once = 0, in_order = 0, count = 0;
  for (std::uint32_t nth = 0; nth < kMessages; ++nth)
    at_once += post.takes(Time(), nth, "") ? 1 : 0;
  CHECK(at_once == 0);
  LatePost::Message message;
  while (post.take_due(Time() + milliseconds(1), message)) ++count;
  CHECK(post.first_due() > Time() + milliseconds(1));
  const std::uint32_t early = count;
  for (std::uint32_t least = 0; post.take_due(Time() + post.latest, message); ++count)
    in_order += std::exchange(least, message.from + 1) <= message.from ? 1 : 0;
  CHECK(count == kMessages);
  CHECK(early > 0);
  CHECK(in_order == kMessages - early);
  CHECK(post.first_due() == Time::never());
}

}  // namespace quorate::late_post_test
