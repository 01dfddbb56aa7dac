#include "core/replica/replica_log.h"

#include <doctest/doctest.h>

#include <algorithm>

#include "core/replica/replica_frame.h"

using namespace quorate;

namespace {

struct File final : Disk {
  ByteCount begin() const override { return ByteCount(first); }
  ByteCount known_durable() const override { return durable; }
  Result<Bytes> read() override {
    return Bytes(bytes.begin() + static_cast<std::ptrdiff_t>(first), bytes.end());
  }
  Status append(ByteSpan more) override {
    if (is_full) return ErrorKind::disk_full;
    append_bytes(bytes, more);
    return Done{};
  }
  Status cut(ByteCount size) override {
    bytes.resize(size.value());
    return Done{};
  }
  void drop(ByteCount before) override { dropped = before.value(); }
  void start_sync() override { ++syncs; }

  Bytes bytes;
  std::size_t first = 0;
  std::uint64_t dropped = 0;
  ByteCount durable;
  int syncs = 0;
  bool is_full = false;
};

using Records = ReplicaLog::Records;

Records read(File& file) {
  ReplicaLog log;
  Records records;
  REQUIRE(log.open(file, records));
  return records;
}

// What `records` are on a disk.
File written(const Records& records) {
  File file;
  ReplicaLog log;
  Records none;
  REQUIRE(log.open(file, none));
  for (const auto& record : records) REQUIRE(log.append(file, record.value_or("")));
  return file;
}

}  // namespace

TEST_CASE("replica log: a new process reads what was appended") {
  File file = written({"one", "", std::string(100'000, 'x')});
  CHECK(read(file) == Records{"one", "", std::string(100'000, 'x')});
}

TEST_CASE(
    "replica log: a torn end is cut off wherever it was torn, and the log goes on from there") {
  const File whole = written({"one", "two"});
  const std::size_t of_one = written({"one"}).bytes.size();
  for (std::size_t size = of_one; size < whole.bytes.size(); ++size) {
    File file = whole;
    file.bytes.resize(size);
    ReplicaLog log;
    Records records;
    REQUIRE(log.open(file, records));
    REQUIRE(records == Records{"one"});
    REQUIRE(log.append(file, "three"));
    REQUIRE(read(file) == Records{"one", "three"});
  }
}

TEST_CASE("replica log: one that was replaced is the new one, or the old one if that is torn") {
  File file = written({"one", "two"});
  ReplicaLog log;
  Records records;
  REQUIRE(log.open(file, records));
  const std::size_t before = file.bytes.size();
  const std::string_view anew[] = {"all of it", "three"};
  REQUIRE(log.replace(file, anew));
  const std::size_t after = file.bytes.size();
  REQUIRE(log.append(file, "four"));
  CHECK(read(file) == Records{"all of it", "three", "four"});
  File torn = file;
  torn.bytes.resize(after - 1);
  CHECK(read(torn) == Records{"one", "two"});
  // What it stands for is given back once it is durable, and may come back as anything.
  log.sync(file);
  CHECK(file.dropped == 0);
  log.synced(file);
  CHECK(file.dropped == before);
  File zeros = file;
  std::fill_n(zeros.bytes.begin(), before - 5, Byte{0});
  CHECK(read(zeros) == Records{"all of it", "three", "four"});
  File later = file;
  later.first = before - 3;
  CHECK(read(later) == Records{"all of it", "three", "four"});
}

TEST_CASE("replica log: a log within a record is not taken for one") {
  const File inner = written({"not this"});
  ReplicaLog log;
  Records records;
  File file;
  REQUIRE(log.open(file, records));
  const std::string_view whole[] = {"nor this"};
  REQUIRE(log.replace(file, whole));
  const std::string copy(as_text(file.bytes));
  File outer = written({"one", copy + std::string(as_text(inner.bytes))});
  outer.bytes.back() ^= 1;  // so that the record itself is damaged
  CHECK(read(outer) == Records{"one"});
}

TEST_CASE("replica log: an append is durable when a sync that began after it has ended") {
  File file;
  ReplicaLog log;
  Records records;
  REQUIRE(log.open(file, records));
  log.sync(file);
  CHECK(file.syncs == 0);  // there is nothing to sync
  REQUIRE(log.append(file, "one"));
  log.sync(file);
  REQUIRE(log.append(file, "two"));
  log.sync(file);
  CHECK(file.syncs == 1);  // one at a time
  CHECK(log.synced(file));
  CHECK((log.durable_appends() == 1 && log.durable() < log.written()));
  log.sync(file);
  CHECK(log.synced(file));
  CHECK((log.durable_appends() == 2 && log.durable() == log.written()));
  file.is_full = true;
  CHECK_FALSE(log.append(file, "three"));
  CHECK(log.appends() == 2);
}

TEST_CASE("replica log: damage in its synced part is a gap until the log is replaced") {
  const File whole = written({"one", "two", "six"});
  const std::size_t each = whole.bytes.size() / 3;
  for (std::size_t byte = 0; byte < whole.bytes.size(); ++byte) {
    File file = whole;
    file.durable = ByteCount(file.bytes.size());
    file.bytes[byte] ^= 1;
    file.bytes.push_back(7);  // a torn tail
    Records expected{"one", "two", "six"};
    expected[byte / each].reset();
    ReplicaLog log;
    Records records;
    REQUIRE(log.open(file, records));
    REQUIRE(records == expected);
    REQUIRE(log.damaged_at() == byte / each * each);
    REQUIRE(file.bytes.size() == whole.bytes.size() + 1);
    REQUIRE(log.append(file, "ten"));
    expected.emplace_back("ten");
    REQUIRE(read(file) == expected);
    const std::string_view repaired[] = {"all"};
    REQUIRE(log.replace(file, repaired));
    REQUIRE(read(file) == Records{"all"});
  }
}

TEST_CASE("replica log: a failed sync takes back what was not durable, and only that") {
  File file = written({"one"});
  ReplicaLog log;
  Records records;
  REQUIRE(log.open(file, records));
  log.sync(file);
  CHECK_FALSE(ReplicaLog(log).sync_failed());  // the replica has seen "one" already
  log.synced(file);
  const std::string_view anew[] = {"lost"};
  REQUIRE(log.replace(file, anew));
  log.sync(file);
  REQUIRE(log.sync_failed());
  CHECK_FALSE(ReplicaLog(log).sync_failed());
  REQUIRE(log.append(file, "two"));
  log.sync(file);
  log.synced(file);
  CHECK((log.durable_appends() == 1 && file.dropped == 0));
  CHECK(read(file) == Records{"one", "two"});
}
