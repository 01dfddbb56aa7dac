// Real members whose files were damaged while they were stopped.
#include <doctest/doctest.h>

#include <atomic>
#include <cerrno>
#include <filesystem>
#include <fstream>

#include "core/posix/cluster_fixture.h"

namespace damaged_folder_test {

using namespace quorate;
namespace fs = std::filesystem;

constexpr int kKeys = 10;

class Cluster : public MemberCluster {
 public:
  explicit Cluster(Profile profile) {
    NodeConfig& node = config().node;
    node.profile = profile;
    node.heartbeat = node.redial_most = milliseconds(10);
    node.election_timeout = milliseconds(50);
    for (const std::uint32_t n : {1U, 2U, 3U}) start(n);
    for (const std::uint32_t n : {1U, 2U, 3U})
      if (n == 1 || node.elects()) REQUIRE(decides(n, FactKind::doubt_ended));
    REQUIRE(RawClient(port(1)).ask_until_served({"SET", "first", "v"}) == "+OK");
  }

  void write_keys() {
    RawClient client(port(1));
    for (int key = 0; key < kKeys; ++key)
      REQUIRE(client.ask_until_served({"SET", std::to_string(key), "value"}) == "+OK");
  }
  void check_keys() {
    for (int key = 0; key < kKeys; ++key)
      CHECK(RawClient(port(1)).ask_until_served({"GET", std::to_string(key)}) == "$5");
  }
  bool refuses_reads() { return RawClient(port(1)).ask({"GET", "9"}).starts_with('-'); }
  std::string folder(std::uint32_t n) const { return config(n).folder; }
  void replace_disk(std::uint32_t n) {
    stop(n);
    fs::remove_all(folder(n));
    fs::create_directory(folder(n));
    start(n);
  }
  bool is_ready(std::uint32_t n) const {
    RawClient client(port(n));
    client.say("INFO\r\nQUIT\r\n");
    const std::string info = client.hear(SIZE_MAX);
    REQUIRE(info.contains("loading:"));
    return info.contains("loading:0");
  }
  bool gets_ready(std::uint32_t n) const {
    for (const Time until = from_now(kPatience); from_now({}) < until;)
      if (is_ready(n)) return true;
    return false;
  }

  // Damages the folder of member 1, in one way for each subcase.
  void damage() {
    const auto size = static_cast<std::streamoff>(fs::file_size(log(1)));
    const auto flip = [&] { std::fstream(log(1)).seekp(size - 1) << 'd'; };
    const auto halve = [&] { fs::resize_file(log(1), fs::file_size(log(1)) / 2); };
    const auto wipe = [&] {
      fs::remove_all(folder(1));
      fs::create_directory(folder(1));
    };
    SUBCASE("a bit of the last record") { flip(); }
    SUBCASE("zeros at the end") { std::fstream(log(1)).seekp(size - 200) << std::string(200, 0); }
    SUBCASE("half of the log") { halve(); }
    SUBCASE("all of the log") { fs::resize_file(log(1), 0); }
    SUBCASE("beyond an old mark") {
      halve();
      fs::remove(folder(1) + "/durable");
      DurableMark(folder(1)).open(ByteCount(record_format::kFixed));
    }
    SUBCASE("and the mark as well") {
      flip();
      fs::resize_file(folder(1) + "/durable", 5);
    }
    SUBCASE("and the mark is gone") {
      halve();
      fs::remove(folder(1) + "/durable");
    }
    SUBCASE("an empty folder") { wipe(); }
    SUBCASE("an empty folder that rejoins") {
      wipe();
      config().rejoins = true;
    }
  }

  // The second start finds a log without a trace of damage.
  void start_twice(std::uint32_t n) {
    for (const bool is_last : {false, true}) {
      start(n);
      REQUIRE(decides(n, FactKind::doubt_begun));
      if (!is_last) stop(n);
    }
  }
};

TEST_CASE("damaged folder: two empty folders wait for the member that has the data") {
  Cluster cluster(Profile::replicated_log);
  cluster.write_keys();
  REQUIRE(cluster.decides(3, FactKind::synced, NodeId(), Lsn(kKeys + 2)));
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.stop(n);
  cluster.config().node.peer_silence = milliseconds(500);
  for (const std::uint32_t n : {1U, 2U}) {
    fs::remove_all(cluster.folder(n));
    fs::create_directory(cluster.folder(n));
    cluster.start(n);
  }
  for (const std::uint32_t n : {1U, 2U}) REQUIRE(cluster.decides(n, FactKind::doubt_lasts));
  CHECK(cluster.refuses_reads());
  cluster.start(3);
  cluster.check_keys();
}

TEST_CASE("damaged folder: a follower that may lack its records is loading, until it has them") {
  Cluster cluster(Profile::ack_quorum);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 3U}) cluster.stop(n);
  SUBCASE("an empty folder") { cluster.replace_disk(3); }
  SUBCASE("a corrupted mark and log") {
    std::fstream(cluster.folder(3) + "/durable").seekp(2) << '!';
    std::fstream(cluster.log(3)).seekp(200) << '!';
    cluster.start(3);
  }
  CHECK_FALSE(cluster.is_ready(3));
  cluster.start(1);
  REQUIRE(cluster.gets_ready(3));
  CHECK(cluster.decides(3, FactKind::fell_behind, NodeId(1), Lsn(kKeys + 1)));
  CHECK(fs::file_size(cluster.log(3)) > kKeys * record_format::kFixed);
}

TEST_CASE("damaged folder: each disk in turn is replaced as soon as INFO allows it") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster cluster(profile);
    RawClient client(cluster.port(1));
    for (int n = 0; n < 20; ++n)  // A copy then takes longer than a restart.
      REQUIRE(client.ask_until_served({"SET", "long", std::string(200'000, 'v')}) == "+OK");
    cluster.write_keys();
    for (const std::uint32_t n : {3U, 2U, 1U}) {
      cluster.replace_disk(n);
      REQUIRE(cluster.gets_ready(n));
    }
    cluster.check_keys();
  }
}

TEST_CASE("damaged folder: a fixed leader serves nothing until it has its log back") {
  Cluster cluster(Profile::ack_quorum);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.stop(n);
  cluster.damage();
  cluster.start_twice(1);
  CHECK(cluster.refuses_reads());
  for (const std::uint32_t n : {2U, 3U}) cluster.start(n);
  cluster.check_keys();
}

TEST_CASE("damaged folder: a fixed leader that is restored from a backup catches up") {
  Cluster cluster(Profile::ack_quorum);
  const TempFolder backup;
  cluster.stop(1);
  fs::copy(cluster.folder(1), backup.path());
  cluster.start(1);
  cluster.write_keys();
  cluster.stop(1);
  fs::remove_all(cluster.folder(1));
  fs::copy(backup.path(), cluster.folder(1));
  cluster.start(1);
  cluster.check_keys();
}

TEST_CASE("damaged folder: an empty leader and an empty follower take the origin of the third") {
  Cluster cluster(Profile::ack_quorum);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.stop(n);
  for (const std::uint32_t n : {1U, 2U}) {
    fs::remove_all(cluster.folder(n));
    fs::create_directory(cluster.folder(n));
    cluster.start(n);
  }
  REQUIRE(cluster.decides(2, FactKind::peer_connected, NodeId(1)));
  cluster.start(3);
  cluster.check_keys();
  cluster.stop(2);
  cluster.start(2);
  cluster.write_keys();
}

TEST_CASE("damaged folder: it elects no leader while the only other copy is away") {
  Cluster cluster(Profile::replicated_log);
  REQUIRE(cluster.decides(3, FactKind::synced, NodeId(), Lsn(2)));
  cluster.stop(3);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 2U}) cluster.stop(n);
  cluster.damage();
  cluster.start_twice(1);
  cluster.start(3);
  REQUIRE(cluster.decides(3, FactKind::peer_connected, NodeId(1)));
  for (int election = 0; election < 3; ++election) {
    cluster.forget(3);
    REQUIRE(cluster.decides(3, FactKind::stood));
  }
  CHECK(cluster.refuses_reads());
  cluster.start(2);
  cluster.check_keys();
  CHECK(cluster.decides(1, FactKind::doubt_ended));
}

TEST_CASE("damaged folder: torn tails on all members do not stop the cluster") {
  for (const Profile profile : {Profile::ack_quorum, Profile::replicated_log}) {
    Cluster cluster(profile);
    cluster.write_keys();
    for (const std::uint32_t n : {1U, 2U, 3U}) {
      cluster.stop(n);
      std::ofstream(cluster.log(n), std::ios::app) << "half of a record";
    }
    for (const std::uint32_t n : {1U, 2U, 3U}) cluster.start(n);
    cluster.check_keys();
  }
}

TEST_CASE("damaged folder: after a power loss, a majority serves without the missing member") {
  Cluster cluster(Profile::replicated_log);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.stop(n);
  std::ofstream(cluster.log(1), std::ios::app) << "half of a record";
  for (const std::uint32_t n : {1U, 2U}) cluster.start(n);
  cluster.check_keys();
}

TEST_CASE("damaged folder: a loss lasts until the operator accepts it") {
  Cluster cluster(Profile::replicated_log);
  cluster.write_keys();
  for (const std::uint32_t n : {1U, 2U, 3U}) cluster.stop(n);
  fs::resize_file(cluster.log(1), fs::file_size(cluster.log(1)) / 2);
  SUBCASE("with its mark") {}
  SUBCASE("without one") { fs::remove(cluster.folder(1) + "/durable"); }
  for (const std::uint32_t n : {1U, 2U}) cluster.start(n);
  for (int election = 0; election < 3; ++election) {
    cluster.forget(2);
    REQUIRE(cluster.decides(2, FactKind::stood));
  }
  CHECK(cluster.refuses_reads());
  cluster.stop(1);
  for (const char* name : {"/durable", "/member"}) fs::remove(cluster.folder(1) + name);
  cluster.start(1);
  cluster.write_keys();
}

TEST_CASE("damaged folder: a lone member loses nothing to a break that its snapshot covers") {
  MemberCluster cluster(1);
  NodeConfig& node = cluster.config().node;
  node.profile = Profile::replicated_log;
  node.snapshot_bytes = ByteCount(4000);
  node.log_kept_bytes = ByteCount(1000);
  cluster.start(1);
  for (int key = 0; key < kKeys; ++key)
    REQUIRE(RawClient(cluster.port(1))
                .ask_until_served({"SET", std::to_string(key), std::string(500, 'v')}) == "+OK");
  REQUIRE(cluster.decides(1, FactKind::log_dropped));
  cluster.stop(1);
  const SyncMark mark = DurableMark(cluster.config(1).folder).read({}).mark;
  std::fstream(cluster.log(1)).seekp(static_cast<std::streamoff>(mark.start.value()) + 100) << '!';
  for (int start = 0; start < 2; ++start) {
    cluster.start(1);
    REQUIRE(cluster.decides(1, FactKind::serving));
    for (int key = 0; key < kKeys; ++key)
      CHECK(RawClient(cluster.port(1)).ask_until_served({"GET", std::to_string(key)}) == "$500");
    cluster.stop(1);
  }
}

TEST_CASE("clean stop: the mark covers a write that was not synced yet, unless its sync fails") {
  for (const int error : {0, EIO}) {
    MemberCluster cluster(1);
    MemberConfig config = cluster.config(1);
    std::atomic<bool> is_held = false;
    std::atomic<int> next_error = 0;
    config.sync = [&](int /*fd*/) {
      is_held.wait(true);
      return next_error.exchange(0);  // As on Linux, only one sync reports an error.
    };
    std::optional<Member> member;
    bool serves = false;
    const auto hear = [&](const Fact& fact) {
      serves |= fact.kind == FactKind::serving;
      if (fact.kind != FactKind::appended) return;
      if (fact.lsn == Lsn(1)) {
        RawClient(cluster.port(1)).say("SET second v\r\n");
        return;
      }
      next_error = error;
      member->stop();
      is_held = false;
      is_held.notify_all();
    };
    member.emplace(config, MemberEars{hear, {}});
    while (!serves) member->turn();
    const ByteCount before(fs::file_size(cluster.log(1)));
    is_held = true;
    RawClient(cluster.port(1)).say("SET first v\r\n");
    member->run();
    member.reset();
    const ByteCount synced = error == 0 ? ByteCount(fs::file_size(cluster.log(1))) : before;
    CHECK(DurableMark(config.folder).read(synced).trusted() == SyncMark{synced, {}, Generation(1)});
  }
}

}  // namespace damaged_folder_test
