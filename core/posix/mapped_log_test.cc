#include "core/posix/mapped_log.h"

#include <doctest/doctest.h>

#include <fstream>
#include <string>

#include "core/posix/cluster_fixture.h"

namespace quorate::mapped_log_test {
namespace {

// A log on a real disk, in segments of one record.
class LogOnDisk {
 public:
  LogOnDisk() {
    WalRecovery found;
    wal_ = Wal::recover_from(disk_.map().value_or(LogMirror()), found);
    for (const char mark : {'a', 'b', 'c', 'd'}) {
      const Lsn lsn = wal_.append(Generation(1), {}, 0, Op::set, "k", std::string(100, mark));
      REQUIRE(disk_.append(wal_.record_bytes(lsn)).ok());
      wal_.seal(wal_.end(), ByteCount(1));
    }
  }

  Wal& wal() { return wal_; }
  void damage(Lsn lsn) const {
    const auto last_byte = static_cast<std::streamoff>(wal_.end_of(lsn).value()) - 1;
    std::fstream(folder_.path() + "/log").seekp(last_byte) << '!';
  }
  // That makes the log read itself again.
  void refuse_a_cut() {
    const ByteCount written = wal_.end();
    wal_.cut(Lsn(1));
    wal_.forget_unwritten(written);
  }

 private:
  TempFolder folder_;
  FileDisk disk_{{folder_.path(), false, {}, {}}};
  Wal wal_;
};

}  // namespace

TEST_CASE("mapped_log: old records come from the file, and the last segment from memory") {
  LogOnDisk log;
  log.damage(Lsn(4));
  CHECK(log.wal().record(Lsn(1)).value == std::string(100, 'a'));
  CHECK(log.wal().record(Lsn(4)).value == std::string(100, 'd'));
  CHECK(log.wal().run_from(Lsn(1), ByteCount(10'000)) == Lsn(3));
}

TEST_CASE("mapped_log: a cut that the disk refuses is undone from the file") {
  LogOnDisk log;
  log.refuse_a_cut();
  REQUIRE(log.wal().append(Generation(1), {}, 0, Op::set, "k", "e") == Lsn(5));
  CHECK(log.wal().record(Lsn(4)).value == std::string(100, 'd'));
  CHECK(log.wal().record(Lsn(5)).value == "e");
}

TEST_CASE("mapped_log: a record that has changed on the disk is never applied, sent or lost") {
  LogOnDisk log;
  SUBCASE("in the middle") {
    log.damage(Lsn(2));
    CHECK_THROWS_AS(log.wal().record(Lsn(2)), DiskError);
    CHECK_THROWS_AS(log.wal().bytes(ByteCount(), log.wal().end_of(Lsn(3))), DiskError);
  }
  SUBCASE("at the end") { log.damage(Lsn(4)); }
  CHECK_THROWS_AS(log.refuse_a_cut(), DiskError);
}

TEST_CASE("mapped_log: a follower catches up from the leader's file") {
  MemberCluster cluster;
  cluster.config().synced = false;
  cluster.config().node.quorum = QuorumRule::majority_of_all;
  cluster.config().node.step_bytes = ByteCount(100);
  cluster.start_all().stop(3);
  RawClient client(cluster.port(1));
  for (int i = 0; i < 50; ++i) REQUIRE(client.ask({"SET", "k", std::string(300, 'v')}) == "+OK");
  cluster.start(3);
  CHECK(cluster.decides(1, FactKind::ack_counted, NodeId(3), Lsn(50)));
}

}  // namespace quorate::mapped_log_test
