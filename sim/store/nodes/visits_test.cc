#include "sim/store/nodes/visits.h"

#include <doctest/doctest.h>

namespace visits_test {

bool matches(const char* answer, const char* heard) {
  return quorate::sim::Visit{.answer = answer}.is_answered_by(heard);
}

TEST_CASE("visits: an answer without gaps must come exactly") {
  CHECK(matches("+PONG", "+PONG"));
  CHECK_FALSE(matches("+PONG", "+PONG+PONG"));
  CHECK_FALSE(matches("", "x"));
}

TEST_CASE("visits: a gap stands for at least one byte, and the rest keeps its order") {
  CHECK(matches("a~b~c", "a1b22c"));
  CHECK(matches("~", "x"));
  for (const char* wrong : {"", "ab1c", "a1bc", "a1c2b", "0a1b2c", "a1b2c3"})
    CHECK_FALSE(matches("a~b~c", wrong));
}

}  // namespace visits_test
