#include "core/posix/durable_mark.h"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

#include "core/posix/cluster_fixture.h"
#include "core/posix/log_file.h"
#include "core/posix/posix_error.h"

using namespace quorate;

namespace {

// Three stopped members with five writes of a page each, whose third page reads as zeros.
struct ZeroedPage : MemberCluster {
  ZeroedPage() {
    start_all();
    RawClient client(port(1));
    for (const char* key : {"a", "b", "c", "d", "e"})
      REQUIRE(client.ask({"SET", key, std::string(4096, 'v')}) == "+OK");
    for (const std::uint32_t n : {1U, 2U, 3U}) {
      stop(n);
      std::fstream(log(n)).seekp(8192) << std::string(4096, '\0');
    }
  }
};

}  // namespace

TEST_CASE("durable_mark: a cluster that lost unsynced pages everywhere serves again") {
  ZeroedPage cluster;
  for (const std::uint32_t n : {1U, 2U, 3U})
    REQUIRE(DurableMark(cluster.config(n).folder).store({ByteCount(47), {}, Generation(1)}) == 0);
  cluster.start_all();
  RawClient client(cluster.port(1));
  CHECK(client.ask({"SET", "f", "v"}) == "+OK");
  CHECK(client.ask({"GET", "e"}) == "$-1");
  CHECK(client.ask({"GET", "a"}) == "$4096");
}

TEST_CASE("durable_mark: zeros in what was synced are a loss, and what follows them is saved") {
  ZeroedPage cluster;
  const std::string folder = cluster.config(1).folder;
  const Bytes before = read_log_file(cluster.log(1)).bytes;
  FactKind says = FactKind::doubt_begun;
  SUBCASE("by the mark") { says = FactKind::damage_found; }
  SUBCASE("without one") { std::filesystem::remove(folder + "/durable"); }
  SUBCASE("with a damaged one") { std::ofstream(folder + "/durable") << std::string(56, '\0'); }
  SUBCASE("on a full disk") {
    std::filesystem::create_symlink("/dev/full", folder + "/discarded.new");
  }
  const bool has_room = !std::filesystem::exists(folder + "/discarded.new");
  cluster.start(1);
  CHECK(cluster.decides(1, says));
  Bytes after = read_log_file(cluster.log(1)).bytes;
  REQUIRE(after.size() < 8192);
  const std::string saved = folder + "/discarded-" + std::to_string(after.size());
  REQUIRE(std::filesystem::exists(saved) == has_room);
  if (!has_room) return;
  append_bytes(after, read_log_file(saved).bytes);
  CHECK(after == before);
}

TEST_CASE("durable_mark: each loss is read as it was stored") {
  const TempFolder folder;
  for (const Loss& loss :
       {Loss(), Loss{TailLoss::unknown, true}, Loss{TailLoss::unknown, true, true},
        Loss{TailLoss::certain, false}, Loss{TailLoss::certain, true}}) {
    const SyncMark mark{ByteCount(900), loss};
    REQUIRE(DurableMark(folder.path()).store(mark) == 0);
    CHECK(DurableMark(folder.path()).read(mark.offset).trusted() == mark);
  }
}

TEST_CASE("durable_mark: any changed bit is an unknown loss, and keeps a known one") {
  const TempFolder folder;
  const SyncMark mark{ByteCount(900), {TailLoss::certain, false},
                      Generation(7),  NodeId(2),
                      ByteCount(300), ByteCount(500),
                      ByteCount(600)};
  DurableMark file(folder.path());
  constexpr int kHeadBits = 12 * 8;
  for (int bit = 0; bit < 56 * 8; bit += 5) {
    REQUIRE(file.store(mark) == 0);
    REQUIRE(file.read(ByteCount(1000)).trusted() == mark);
    std::fstream bytes(folder.path() + "/durable");
    const int old = bytes.seekg(bit / 8).get();
    bytes.seekp(bit / 8).put(static_cast<char>(old ^ 1 << bit % 8)).flush();
    const SyncMark found = file.read(ByteCount(1000)).trusted().value();
    REQUIRE(found.loss == Loss{bit < kHeadBits ? TailLoss::unknown : TailLoss::certain, true});
    REQUIRE((found.generation.is_none() && found.search_below == ByteCount(1000)));
  }
}

TEST_CASE("durable_mark: a new head, as a downgraded member writes it, voids the rest") {
  const TempFolder folder, old;
  DurableMark file(folder.path());
  REQUIRE(file.store({ByteCount(100), {}, Generation(7), NodeId(2), ByteCount(50)}) == 0);
  DurableMark(old.path()).open(ByteCount(900));
  std::fstream(folder.path() + "/durable") << std::ifstream(old.path() + "/durable").rdbuf();
  const SyncMark found = file.read(ByteCount(1000)).trusted().value();
  CHECK(found == SyncMark{.offset = ByteCount(900),
                          .loss = {TailLoss::unknown, true},
                          .search_below = ByteCount(1000)});
}

TEST_CASE("durable_mark: a head alone is trusted only if the log ends exactly there") {
  const TempFolder folder;
  DurableMark file(folder.path());
  file.open(ByteCount(100));
  CHECK(file.read(ByteCount(100)).trusted()->loss == Loss());
  CHECK(file.read(ByteCount(150)).trusted()->loss == Loss{TailLoss::unknown, true});
}

TEST_CASE("durable_mark: a write is confirmed only when it is within the mark of a quorum") {
  MemberCluster cluster;
  cluster.start_all();
  for (int write = 0; write < 20; ++write) {
    REQUIRE(RawClient(cluster.port(1)).ask({"SET", "k", "v"}) == "+OK");
    for (const std::uint32_t n : {1U, 2U, 3U}) {
      const ByteCount size(std::filesystem::file_size(cluster.log(n)));
      REQUIRE(DurableMark(cluster.config(n).folder).read(size).mark.offset == size);
    }
  }
}

TEST_CASE("durable_mark: a member does not start with a mark that it can't write") {
  MemberCluster cluster;
  std::filesystem::create_symlink("/dev/full", cluster.config(1).folder + "/durable");
  CHECK_THROWS_AS(Member(cluster.config(1)), DiskError);
}

TEST_CASE("durable_mark: the dropped head of a copied log is not taken for lost pages") {
  Wal wal;
  wal.append(Generation(1), ClientId(), 0, Op::set, "k", std::string(10'000, 'v'));
  wal.append_chunk({Lsn(1), Generation(1), 9, 0xCBF43926}, 0, as_bytes("123456789"));
  wal.finish_snapshot(Lsn(1));
  for (const ByteCount stale : {ByteCount(), ByteCount(47)}) {
    const TempFolder folder;
    DurableMark(folder.path()).open(stale);
    std::ofstream(folder.path() + "/log").seekp(8192)
        << as_text(wal.bytes(ByteCount(8192), wal.end()));
    FileDisk disk({folder.path(), true, {}, {}});
    WalRecovery found;
    CHECK(Wal::recover(disk.read().value(), found, disk.begin()).snapshot() == wal.snapshot());
  }
}
