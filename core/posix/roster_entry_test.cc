#include "core/posix/roster_entry.h"

#include <doctest/doctest.h>

namespace roster_entry_test {

using namespace quorate;

bool may_be_one(std::string_view first, std::string_view second) {
  return roster_entry(first, "").peers.may_be(roster_entry(second, "").peers);
}

TEST_CASE("roster entry: two spellings of one address agree") {
  CHECK(may_be_one("Alpha.example.:7101", "alpha.example:7101"));
  CHECK(may_be_one("[0:0::1]:7101", "[::1]:7101"));
  CHECK(may_be_one("localhost:7101", "127.0.0.1:7101"));
  CHECK(may_be_one("alpha:7101", "192.0.2.1:7101"));
  CHECK(may_be_one("0.0.0.0:7101", "192.0.2.1:7101"));
  CHECK(may_be_one("[::]:7101", "alpha:7101"));
}

TEST_CASE("roster entry: a different port, name or number does not agree") {
  CHECK_FALSE(may_be_one("alpha:7101", "alpha:8101"));
  CHECK_FALSE(may_be_one("alpha:7101", "192.0.2.1:8101"));
  CHECK_FALSE(may_be_one("db1.live:7101", "db1.trial:7101"));
  CHECK_FALSE(may_be_one("192.0.2.1:7101", "192.0.2.2:7101"));
  CHECK_FALSE(may_be_one("no port", "no port"));
}

TEST_CASE("roster entry: local clients identify a member only if its peers are local, too") {
  const auto is_compared = [](std::string_view peers, std::string_view clients) {
    const RosterAddress address = roster_entry(peers, clients).clients;
    return address.may_be(address);
  };
  for (const char* clients : {"127.0.0.1:7001", "localhost:7001", "0.0.0.0:7001"}) {
    CHECK_FALSE(is_compared("alpha:7101", clients));
    CHECK(is_compared("127.0.0.1:7101", clients));
  }
  CHECK(is_compared("127.0.0.1:7101", "alpha:7001"));
  CHECK(is_compared("alpha:7101", "alpha:7001"));
}

}  // namespace roster_entry_test
