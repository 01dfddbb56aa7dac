// The timeout of a write. The other steps of its path are tested in leader_test.cc.
#include "core/protocol/write_path.h"

#include <doctest/doctest.h>

#include <string>

#include "core/protocol/node_fixture.h"

namespace write_path_test {
namespace {

using namespace quorate;

// A leader's writes, which time out after 100 us. The client of each has the number of its LSN.
struct Writes {
  Writes() {
    node.config.write_timeout = Duration(100);
    node.log.enter(Generation(1));
    path.open();
  }
  Writes& arrives(std::int64_t now, std::int64_t waited = 0) {
    ClientRequest write;
    write.client = ClientId(node.log.last().next().value());
    write.kind = OperationKind::set;
    write.key = "k";
    write.waited = Duration(waited);
    path.append(node, Time(now), write, unread);
    return *this;
  }
  // Returns the LSNs that time out.
  std::string expire(std::int64_t now) {
    Effects out;
    path.expire(node, Time(now), out);
    node.woken_last = Time(now);
    std::string lsns;
    for (const Reply& reply : out.replies) {
      CHECK(reply.kind == ReplyKind::timeout);
      lsns += (lsns.empty() ? "" : " ") + std::to_string(reply.client.value());
    }
    return lsns;
  }
  std::int64_t deadline() { return path.end_turn(node, unread).us(); }

  NodeState node{config_of(1, 2), sound_rules(), Wal()};
  WritePath path{node.config};
  Effects unread;
};

TEST_CASE_FIXTURE(Writes, "write_path: without a write there is no deadline") {
  CHECK(expire(999) == "");
  CHECK(deadline() == Time::never().us());
}

TEST_CASE_FIXTURE(Writes, "write_path: writes time out at their deadlines, the oldest first") {
  arrives(0).arrives(0).arrives(50);
  CHECK(deadline() == 100);
  CHECK(expire(100) == "1 2");
  CHECK(deadline() == 150);
  CHECK(expire(100'000) == "3");
  CHECK(node.log.last() == Lsn(3));
}

TEST_CASE_FIXTURE(Writes, "write_path: no wake-up moves a deadline") {
  arrives(0);
  for (std::int64_t now = 0; now < 100; ++now) CHECK(expire(now) == "");
  CHECK(expire(100) == "1");
}

TEST_CASE_FIXTURE(Writes, "write_path: a write whose quorum has come does not time out") {
  arrives(0).arrives(0);
  node.high_water_mark = Lsn(1);
  CHECK(expire(100) == "");
  CHECK(deadline() == 100);  // The end of the turn has answered the first.
  CHECK(expire(100) == "2");
}

TEST_CASE_FIXTURE(Writes, "write_path: a write that has waited for its turn times out earlier") {
  arrives(50).arrives(55, 35).arrives(60).arrives(60, 30);
  CHECK(deadline() == 120);
  CHECK(expire(119) == "");
  CHECK(expire(130) == "2 4");
  CHECK(deadline() == 150);
}

TEST_CASE_FIXTURE(Writes, "write_path: the longest timeout does not overflow") {
  node.config.write_timeout = Duration(INT64_MAX);
  CHECK(arrives(9).deadline() == Time::never().us());
  CHECK(expire(INT64_MAX - 1) == "");
}

}  // namespace
}  // namespace write_path_test
