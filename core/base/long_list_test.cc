#include "core/base/long_list.h"

#include <doctest/doctest.h>

using namespace quorate;

// Under the sanitizers a list gets only one gigabyte at once.
TEST_CASE("long list: one that has become long is not copied when it grows by gigabytes" *
          doctest::skip(kInstrumented)) {
  constexpr std::size_t kMiB = std::size_t{1} << 20;
  std::vector<char> list;
  make_long_room(list, 16 * kMiB);
  list.resize(16 * kMiB);
  const char* const where = list.data();
  for (std::size_t size = 64 * kMiB; size <= 1536 * kMiB; size *= 2) {
    make_long_room(list, size);
    CHECK(list.capacity() >= list.size() + size);
    CHECK(list.data() == where);
  }
  make_long_room(list, 1536 * kMiB);
  CHECK(list.data() == where);
}

TEST_CASE("long list: a short one gets no room that it does not ask for") {
  std::vector<char> list;
  make_long_room(list, 1000);
  CHECK(list.capacity() < 2000);
}
