// Real members that get the folder or the port of another cluster, and the advice that they print.
#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "core/posix/cluster_fixture.h"
#include "core/posix/log_file.h"
#include "core/posix/member_file.h"
#include "core/posix/posix_error.h"
#include "core/protocol/cluster_number.h"
#include "core/protocol/founding.h"

namespace foreign_folder_test {

using namespace quorate;
namespace fs = std::filesystem;

class Cluster : public MemberCluster {
 public:
  explicit Cluster(std::uint64_t seed, Profile profile = Profile::replicated_log) {
    NodeConfig& node = config().node;
    node.profile = profile;
    node.identity_seed = seed;
    node.heartbeat = node.redial_most = milliseconds(10);
    node.election_timeout = milliseconds(50);
  }

  // Starts all members, and returns when each has stored the write.
  void start_with(std::string_view value) {
    for (const std::uint32_t n : {1U, 2U, 3U}) start(n);
    REQUIRE(RawClient(port(1)).ask_until_served({"SET", "k", value}) == "+OK");
    for (const std::uint32_t n : {1U, 2U, 3U})
      for (Lsn next; as_text(log_bytes(n)).find(value) == std::string_view::npos;) {
        next = next.next();
        REQUIRE(decides(n, FactKind::appended, NodeId(), next));
      }
  }
  void stop_all() {
    for (const std::uint32_t n : {1U, 2U, 3U}) stop(n);
  }
  std::string value_at(std::uint32_t n) {
    RawClient client(port(n));
    const std::string head = client.ask_until_served({"GET", "k"});
    return head == "$3" ? client.line() : head;
  }
  Bytes log_bytes(std::uint32_t n) const { return read_log_file(log(n)).bytes; }
  void empty_folder(std::uint32_t n) const {
    fs::remove_all(config(n).folder);
    fs::create_directory(config(n).folder);
  }
};

TEST_CASE("foreign folder: both sides refuse it, and --rejoin brings its member back") {
  Cluster earlier(100);
  earlier.start_with("old");
  earlier.stop_all();
  SUBCASE("as it was left") {}
  SUBCASE("without its file `member`") { fs::remove(earlier.config(3).folder + "/member"); }
  Cluster cluster(200);
  cluster.start_with("new");
  cluster.stop(3);
  cluster.empty_folder(3);
  fs::copy(earlier.config(3).folder, cluster.config(3).folder);
  cluster.start(3);
  for (const std::uint32_t n : {1U, 2U}) {
    CHECK(cluster.decides(n, FactKind::foreign_cluster, NodeId(3)));
    CHECK(cluster.decides(3, FactKind::foreign_cluster, NodeId(n)));
  }
  CHECK(RawClient(cluster.port(3)).ask({"GET", "k"}).starts_with("-NOTLEADER"));
  cluster.stop(3);
  CHECK(cluster.log_bytes(3) == earlier.log_bytes(3));

  cluster.empty_folder(3);
  cluster.config().rejoins = true;
  cluster.start(3);
  CHECK(cluster.decides(3, FactKind::identity_settled));
  CHECK(cluster.value_at(3) == "new");
}

TEST_CASE("foreign port: a member with data is refused there") {
  Cluster first(100);
  Cluster second(200);
  first.start_with("one");
  second.start_with("two");
  second.stop_all();
  second.config().places[0].peers = first.config().places[0].peers;
  for (const std::uint32_t n : {2U, 3U}) {
    second.start(n);
    CHECK(second.decides(n, FactKind::foreign_cluster, NodeId(1)));
    CHECK(first.decides(1, FactKind::foreign_cluster, NodeId(n)));
  }
  CHECK(first.value_at(1) == "one");
  CHECK(second.value_at(2) == "two");
}

TEST_CASE("foreign port: an empty member gets neither a place nor data there") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log})
    for (const bool rejoins : {false, true}) {
      Cluster first(100, profile);
      Cluster second(200, profile);
      first.start_with("one");
      first.stop(2);
      second.config().places[0].peers = first.config().places[0].peers;
      second.config().rejoins = rejoins;
      second.start(2);
      CHECK(first.decides(1, FactKind::other_addresses, NodeId(2)));
      CHECK(second.decides(2, FactKind::other_addresses, NodeId(1)));
      second.stop(2);
      CHECK(second.log_bytes(2).empty());
    }
}

TEST_CASE("foreign port: an empty member that listens there takes no data from those who dial") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster first(100, profile);
    Cluster second(200, profile);
    first.start_with("one");
    first.stop(1);
    second.config().places[0].peers = first.config().places[0].peers;
    second.start(1);
    for (const std::uint32_t n : {2U, 3U}) {
      CHECK(second.decides(1, FactKind::other_addresses, NodeId(n)));
      CHECK(first.decides(n, FactKind::other_addresses, NodeId(1)));
    }
    second.stop(1);
    CHECK(second.log_bytes(1).empty());
  }
}

TEST_CASE("addresses: a cluster moves one member at a time, and then replaces a disk") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster cluster(100, profile);
    cluster.start_with("old");
    cluster.stop_all();
    cluster.start(1);
    // Of these addresses, member 1 knows none.
    for (const std::uint32_t n : {2U, 3U}) {
      cluster.config().places[n - 1] = {local(free_port()), local(free_port())};
      cluster.start(n);
      REQUIRE(cluster.decides(1, FactKind::peer_connected, NodeId(n)));
    }
    CHECK(cluster.value_at(1) == "old");

    cluster.stop_all();
    for (MemberConfig::Place& place : cluster.config().places)
      place = {local(free_port()), local(free_port())};
    for (const std::uint32_t n : {1U, 2U}) cluster.start(n);
    // The new disk is in a new machine, whose address the running members don't know.
    cluster.config().places[2] = {local(free_port()), local(free_port())};
    cluster.empty_folder(3);
    cluster.config().rejoins = true;
    cluster.start(3);
    CHECK(cluster.decides(3, FactKind::appended, NodeId(), Lsn(1)));
    CHECK(cluster.value_at(1) == "old");
  }
}

TEST_CASE("foreign port: an empty member does not displace the one that is connected") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster first(100, profile);
    Cluster second(200, profile);
    first.start_with("one");
    REQUIRE(first.decides(1, FactKind::peer_connected, NodeId(2)));
    for (const std::size_t n : {0U, 2U}) second.config().places[n] = first.config().places[n];
    second.start(2);
    CHECK(first.decides(1, FactKind::place_taken, NodeId(2)));
    CHECK(second.decides(2, FactKind::misplaced, NodeId(2)));
    CHECK(second.log_bytes(2).empty());
  }
}

// Two stopped clusters with fixed leaders.
struct FixedPair {
  FixedPair() {
    earlier.start_with("old");
    earlier.stop_all();
    // A leader with an empty log never draws the origin that its `member` has.
    fs::copy(earlier.config(1).folder + "/member", cluster.config(1).folder);
    std::ofstream(cluster.log(1)).close();
    cluster.start_with("new");
    cluster.stop_all();
  }
  void copy_earlier_log(std::uint32_t n) const {
    fs::copy_file(earlier.log(n), cluster.log(n), fs::copy_options::overwrite_existing);
  }

  Cluster earlier{0, Profile::ack_quorum};
  Cluster cluster{0, Profile::ack_quorum};
};

TEST_CASE_FIXTURE(FixedPair, "foreign folder: a fixed leader with another's log is refused") {
  SUBCASE("beside its own file `member`") {}
  SUBCASE("without that file") { cluster.empty_folder(1); }
  copy_earlier_log(1);
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.start(n);
  for (const std::uint32_t n : {2U, 3U})
    CHECK(cluster.decides(1, FactKind::foreign_cluster, NodeId(n)));
  CHECK(RawClient(cluster.port(1)).ask({"GET", "k"}).starts_with("-LOADING"));
}

TEST_CASE_FIXTURE(FixedPair, "foreign folder: an empty fixed leader forgets who has left") {
  copy_earlier_log(2);
  cluster.empty_folder(1);
  cluster.config().rejoins = true;
  for (const std::uint32_t n : {1U, 2U}) cluster.start(n);
  REQUIRE(cluster.decides(1, FactKind::peer_connected, NodeId(2)));
  cluster.start(3);
  REQUIRE(cluster.decides(1, FactKind::foreign_cluster, NodeId(3)));
  cluster.stop(2);
  REQUIRE(cluster.decides(1, FactKind::peer_gone, NodeId(2)));
  cluster.empty_folder(2);
  cluster.start(2);
  CHECK(cluster.value_at(1) == "new");
}

TEST_CASE("foreign folder: a member that refuses another member's folder leaves it as it is") {
  const Cluster cluster(100);
  MemberConfig config = cluster.config(1);
  REQUIRE(write_member_file(config.folder, NodeId(2), cluster_number(config.node)));
  config.rejoins = true;
  CHECK_THROWS_WITH_AS(Member{config}, doctest::Contains("check --id"), PosixError);
  REQUIRE(write_member_file(config.folder, NodeId(1), kServedCluster));
  CHECK_THROWS_WITH_AS(Member{config}, doctest::Contains("calls serve()"), PosixError);
  CHECK(std::distance(fs::directory_iterator(config.folder), fs::directory_iterator()) == 1);
}

TEST_CASE("advice: a new cluster that was started with --rejoin is told how to begin") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster cluster(100, profile);
    for (const bool rejoins : {true, false}) {
      MemberConfig config = cluster.config(1);
      config.rejoins = rejoins;
      std::string notices;
      const Member member(config, {{}, [&](const std::string& notice) { notices += notice; }});
      CHECK(notices.find("without --rejoin") != std::string::npos);
    }
    cluster.empty_folder(1);
    cluster.start_with("new");
  }
}

TEST_CASE("identity: a client can read it, but not write it") {
  Cluster cluster(0);
  cluster.start_with("new");
  RawClient client(cluster.port(1));
  CHECK(client.ask({"SET", kIdentityKey, "x"}).starts_with("-ERR"));
  CHECK(client.ask({"ONCE", "1", "1", "DEL", kIdentityKey}).starts_with("-ERR"));
  REQUIRE(client.ask_until_served({"GET", kIdentityKey}) == "$16");
  CHECK_FALSE(parse_identity(client.line()).is_none());
}

}  // namespace foreign_folder_test
