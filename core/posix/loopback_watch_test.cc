#include "core/posix/loopback_watch.h"

#include <doctest/doctest.h>

#include <atomic>
#include <memory>

#include "core/posix/cluster_fixture.h"
#include "core/posix/posix_error.h"

namespace loopback_watch_test {

using namespace quorate;

// Returns all that the watch of the first member says. In the name server here, "late" is unknown
// at the first two lookups.
std::string verdict_on(const std::vector<std::string>& addresses) {
  const auto look_up = [asked = std::make_shared<std::atomic<int>>(0)](const std::string& text) {
    if (text == "late:1" && ++*asked < 3) throw PosixError("it is unknown");
    const char* const numbers = text == "here:1"    ? "127.0.1.1:1"
                                : text == "here6:1" ? "[::1]:1"
                                                    : "192.0.2.1:1";
    Address address = parse_address(numbers);
    address.text = text;
    return std::vector{address};
  };
  LoopbackWatch watch(addresses, 0, look_up);
  std::string said;
  for (const Time end = from_now(kPatience); watch.due() != Time::never(); ::poll(nullptr, 0, 1)) {
    if (moment() > end) return "no verdict";
    said += watch.look(watch.due());
  }
  return said;
}

TEST_CASE("loopback watch: it reports an own name on loopback beside a peer elsewhere") {
  CHECK(verdict_on({"here:1", "127.0.0.1:2", "there:1"}) ==
        "its own address here:1 resolves to the loopback address 127.0.1.1, where its peer at "
        "there:1 can't reach it. Correct /etc/hosts, or set its `listen_peers`, such as 0.0.0.0:1, "
        "and its `listen_clients`");
  CHECK(verdict_on({"here6:1", "late:1"}).find("::1, where its peer at late:1") !=
        std::string::npos);
}

TEST_CASE("loopback watch: it is silent about one machine, a reachable name, and a number") {
  CHECK(verdict_on({"here:1", "here6:1", "127.0.0.1:2", "0.0.0.0:3"}).empty());
  CHECK(verdict_on({"there:1", "here:1", "late:1"}).empty());
  CHECK(verdict_on({"127.0.0.1:1", "there:1"}).empty());
}

// A fixed leader dials nobody, and nothing else wakes it here.
TEST_CASE("loopback watch: an idle member tells its operator") {
  const MemberCluster cluster(2);
  MemberConfig config = cluster.config(1);
  config.places[0].peers = "localhost:" + std::to_string(cluster.peer_port(1));
  config.places[1].peers = "192.0.2.1:7101";
  std::string notices;
  Member member(config, {{}, [&](const std::string& notice) { notices += notice; }});
  const auto has_told = [&] { return notices.find("listen_peers") != std::string::npos; };
  const Time end = from_now(kPatience);
  while (!has_told() && moment() < end) member.turn(end);
  CHECK(has_told());
  CHECK(moment() < end);
}

}  // namespace loopback_watch_test
