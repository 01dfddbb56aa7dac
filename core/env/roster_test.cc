// What a driver does with the roster that follows a hello, however the two arrive.
#include "core/env/roster.h"

#include <doctest/doctest.h>

#include <algorithm>

#include "core/env/driver_fixture.h"
#include "core/protocol/cluster_number.h"

namespace roster_test {

using namespace quorate;

Roster roster_at(std::uint16_t first, std::uint16_t second, std::uint16_t third) {
  return {{{first}, {}}, {{second}, {}}, {{third}, {}}};
}

// An empty node 1, which node 2 has dialed.
struct Dialed : DriverStage {
  explicit Dialed(Profile profile, Roster own = roster_at(1, 2, 3))
      : DriverStage(config_of(profile), {}, std::move(own)) {
    driver.start(env);
    driver.synced(env, true);
    driver.accepted_peer(env, socket);
  }
  static NodeConfig config_of(Profile profile) {
    NodeConfig config;
    config.profile = profile;
    return config;
  }
  // Returns a hello with records, and then the roster if there is one.
  static Bytes greeting(const Roster& roster) {
    const std::uint64_t cluster = 1 | std::uint64_t{5} << kOriginAt;
    const Message hello{NodeId(2), Generation(1), Hello{cluster, Lsn(9), Generation(1), false}};
    Bytes bytes;
    encode_frame(hello, {}, bytes);
    if (!roster.empty()) encode_roster(roster, hello, bytes);
    return bytes;
  }
  void receives(ByteSpan bytes) { asks(socket, std::string(as_text(bytes))); }
  bool has_noted(FactKind kind) const {
    return std::ranges::count(driver.facts(), kind, &Fact::kind) > 0;
  }
  bool has_sent_roster() {
    const ByteSpan out = as_bytes(at(socket).out);
    const FrameScan second = scan_frame(out.subspan(scan_frame(out).size));
    return second.status == FrameStatus::whole && is_roster(second.message);
  }

  SocketId socket{1};
};

constexpr Profile kProfiles[] = {Profile::ack_quorum, Profile::replicated_log};

TEST_CASE("roster: a stranger is refused before the node hears of it, and learns why") {
  for (const Profile profile : kProfiles) {
    Dialed node(profile);
    node.receives(Dialed::greeting(roster_at(1, 12, 13)));
    CHECK(node.has_noted(FactKind::other_addresses));
    CHECK_FALSE(node.has_noted(FactKind::peer_connected));
    CHECK(node.at(node.socket).closed);
    CHECK(node.has_sent_roster());
  }
}

TEST_CASE("roster: a stranger is refused wherever its bytes are cut") {
  const Bytes greeting = Dialed::greeting(roster_at(1, 12, 13));
  for (const Profile profile : kProfiles)
    for (std::size_t cut = 1; cut < greeting.size(); ++cut) {
      Dialed node(profile);
      node.receives(ByteSpan(greeting).first(cut));
      node.receives(ByteSpan(greeting).subspan(cut));
      CHECK(node.at(node.socket).closed);
    }
}

TEST_CASE("roster: a corrupted one ends the connection, and blames no file") {
  Dialed node(Profile::replicated_log);
  Bytes greeting = Dialed::greeting(roster_at(1, 2, 3));
  greeting.back() ^= 1;
  node.receives(greeting);
  CHECK(node.at(node.socket).closed);
  CHECK(node.has_noted(FactKind::frame_damaged));
}

TEST_CASE("roster: a peer is welcome if one member has moved, or if it sends no roster") {
  for (const Profile profile : kProfiles)
    for (const Roster& theirs : {roster_at(1, 12, 3), Roster()}) {
      Dialed node(profile);
      node.receives(Dialed::greeting(theirs));
      CHECK(node.has_noted(FactKind::peer_connected));
      CHECK_FALSE(node.at(node.socket).closed);
      CHECK(node.has_sent_roster());
    }
}

}  // namespace roster_test
