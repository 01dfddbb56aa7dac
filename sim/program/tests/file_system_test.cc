// What a power loss leaves of a FileSystem, over many draws.
#include "sim/linux/kernel/file_system.h"

#include <doctest/doctest.h>
#include <sys/stat.h>

#include <bitset>
#include <set>
#include <string>
#include <tuple>

#include "core/base/mix.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/program/tests/disk_fixture.h"

namespace {

using namespace quorate;
using namespace quorate::sim::program;
using namespace disk_fixture;

TEST_CASE("file system: a synced page takes memory once, and a released file takes none") {
  TestDisk disk;
  const InodeId id = disk.create(S_IFREG);
  disk.link(FileSystem::kRoot, "large", id, disk.now);
  disk.write(id, 0, std::string(3 * kPage, 'a'), disk.now);
  disk.sync_all(disk.now);
  CHECK(disk.at(id).data.pages() == disk.at(id).durable_data.pages());
  disk.write(id, kPage, "b", disk.now);
  CHECK(disk.at(id).durable_data.pages().at(kPage)->front() == 'a');
  disk.unlink(FileSystem::kRoot, "large", disk.now);
  disk.sync_all(disk.now);
  disk.drop_released_contents();
  CHECK(disk.at(id).data.size() == 3 * kPage);  // it may still be open
  disk.release(id);
  disk.drop_released_contents();
  CHECK(disk.at(id).data.pages().size() + disk.at(id).durable_data.pages().size() == 0);
}

// Two synced files: "f=ab g=x".
struct TwoFiles : TestDisk {
  explicit TwoFiles(bool strictly = false) : TestDisk(strictly) {
    put(file, 0, "ab");
    put(other, 0, "x");
    sync_all(now);
  }
  // A sync of `other` that flushes the drive, and perhaps commits the journal.
  void sync_other(bool commits) {
    now = now + milliseconds(10);
    put(other, 0, "x");
    fsync(other, {.is_data_only = !commits});
  }

  InodeId file = add("f"), other = add("g");
};

}  // namespace

TEST_CASE("file system: a file keeps what was synced, and a prefix of its later changes") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.put(file, 0, "a");
  disk.sync_all(disk.now);
  disk.put(file, 1, "b");
  disk.put(file, 0, "c");
  disk.resize(file, 0, disk.now);
  CHECK(disk.outcomes() == Outcomes{"f=a", "f=ab", "f=cb", "f="});
  CHECK(disk.outcomes({.survives_percent = 0}) == Outcomes{"f=a"});
  CHECK(disk.outcomes({.survives_percent = 100}) == Outcomes{"f="});
}

TEST_CASE("file system: an overwrite may survive the loss of an earlier extension") {
  TwoFiles disk;
  disk.resize(disk.file, 3 * kSector, disk.now);
  disk.put(disk.file, 0, "c");
  CHECK(disk.outcomes({.survives_percent = 50, .unordered_bytes = kSector}).contains("f=cb g=x"));
}

TEST_CASE("file system: a write ends at a page, or at any sector if it is torn") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.put(file, 0, "......");
  disk.sync_all(disk.now);
  disk.put(file, 6, "abcd");
  CHECK(disk.outcomes() == Outcomes{"f=......", "f=......ab", "f=......abcd"});
  CHECK(disk.outcomes({.survives_percent = 30, .is_torn = true}) ==
        Outcomes{"f=......", "f=......a", "f=......ab", "f=......abc", "f=......abcd"});
}

TEST_CASE("file system: unordered blocks are lost one by one, and apart from the size") {
  const PowerLoss unordered{.survives_percent = 50, .unordered_bytes = kSector};
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.put(file, 0, "a");
  disk.sync_all(disk.now);
  disk.put(file, 0, "bc");
  CHECK(disk.outcomes(unordered) == Outcomes{"f=a", "f=b", "f=a.", "f=b.", "f=ac", "f=bc"});
  disk.sync_all(disk.now);
  disk.resize(file, 0, disk.now);
  disk.put(file, 0, "d");
  CHECK(disk.outcomes(unordered) == Outcomes{"f=bc", "f=", "f=.", "f=d"});
}

TEST_CASE("file system: a sync covers what was written before it began") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.fsync(kRoot);
  disk.put(file, 0, "a");
  const FileSystem::Mark begun = disk.mark(file, {}, disk.now);
  disk.put(file, 1, "b");
  disk.sync(begun);
  CHECK(disk.outcomes() == Outcomes{"f=a", "f=ab"});
}

TEST_CASE("file system: a failed sync leaves zeros, which readers see only after a power loss") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.fsync(kRoot);
  disk.put(file, 0, "aaaaaaaa");
  disk.fail_sync(disk.mark(file, {}, disk.now));
  disk.put(file, 8, "b");
  disk.fsync(file);
  CHECK(disk.listing() == "f=aaaaaaaab");
  CHECK(disk.outcomes() == Outcomes{"f=........b"});
}

TEST_CASE("file system: a write during or after a failed sync saves the rest of its page") {
  for (const bool is_during : {false, true}) {
    TestDisk disk;
    const InodeId file = disk.add("f");
    disk.put(file, 7, "aaaa");
    const FileSystem::Mark begun = disk.mark(file, {}, disk.now);
    if (is_during) disk.put(file, 9, "b");
    disk.fail_sync(begun);
    if (!is_during) disk.put(file, 9, "b");
    disk.fsync(file);
    CHECK(disk.outcomes() == Outcomes{"f=........aba"});
  }
}

TEST_CASE("file system: changes are written back after 35 seconds") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.put(file, 0, "a");
  disk.now = Time(FileSystem::kWriteBack.us() - 1);
  CHECK(disk.outcomes() == Outcomes{"", "f=", "f=a"});
  disk.put(file, 1, "b");
  disk.now = disk.now + microseconds(1);
  CHECK(disk.outcomes() == Outcomes{"f=a", "f=ab"});
}

TEST_CASE("file system: on the strict disk a name needs a sync of its own directory") {
  TestDisk disk(true);
  const InodeId directory = disk.add("d", S_IFDIR), file = disk.add("f", S_IFREG, directory);
  disk.put(file, 0, "a");
  disk.fsync(file);
  CHECK(disk.outcomes() == Outcomes{"", "d/", "d/ d/f=a"});
  disk.fsync(directory);
  CHECK(disk.outcomes() == Outcomes{"", "d/ d/f=a"});
  disk.fsync(kRoot);
  CHECK(disk.outcomes() == Outcomes{"d/ d/f=a"});
}

TEST_CASE("file system: a rename is atomic, also between two directories") {
  TestDisk disk(true);
  const InodeId directory = disk.add("d", S_IFDIR);
  disk.put(disk.add("f", S_IFREG, directory), 0, "a");
  disk.put(disk.add("g"), 0, "b");
  disk.sync_all(disk.now);
  disk.rename(kRoot, "g", directory, "f", disk.now);
  CHECK(disk.outcomes() == Outcomes{"d/ d/f=a g=b", "d/ d/f=b"});
  disk.fsync(directory);
  CHECK(disk.outcomes() == Outcomes{"d/ d/f=b"});
}

TEST_CASE("file system: on ext4 a file's sync keeps its name, and all names that came before") {
  TestDisk disk;
  disk.add("e");
  const InodeId file = disk.add("f", S_IFREG, disk.add("d", S_IFDIR));
  disk.add("g");
  CHECK(disk.outcomes() == Outcomes{"", "e=", "d/ e=", "d/ d/f= e=", "d/ d/f= e= g="});
  disk.fsync(file);
  CHECK(disk.outcomes() == Outcomes{"d/ d/f= e=", "d/ d/f= e= g="});
}

TEST_CASE("file system: on ext4 a sync commits other names only if it needs the journal") {
  for (const auto& [is_data_only, sector, later_ms, commits] : {std::tuple{true, 0U, 10, false},
                                                                {true, 1U, 0, true},
                                                                {false, 0U, 10, true},
                                                                {false, 0U, 1, false}}) {
    TestDisk disk;
    const InodeId file = disk.add("f");
    disk.put(file, 0, "a");
    disk.sync_all(disk.now);
    disk.add("g");
    disk.now = disk.now + milliseconds(later_ms);
    disk.put(file, sector, "b");
    disk.fsync(file, {is_data_only});
    CHECK(disk.outcomes().size() == (commits ? 1 : 2));
  }
}

TEST_CASE("file system: on ext4 zeros that fill a hole need the journal, but only once") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.resize(file, 2 * kPage, disk.now);
  for (const auto& [name, outcomes] : {std::pair{"g", 1U}, {"h", 2U}}) {
    disk.sync_all(disk.now);
    disk.add(name);
    disk.write(file, 0, std::string(kPage, '\0'), disk.now);
    disk.fsync(file, {.is_data_only = true});
    CHECK(disk.outcomes().size() == outcomes);
  }
}

TEST_CASE("file system: on ext4 only fsync makes the rename of a synced file durable") {
  for (const bool is_data_only : {false, true}) {
    TwoFiles disk;
    disk.rename(kRoot, "f", kRoot, "h", disk.now);
    disk.fsync(disk.file, {is_data_only});
    CHECK(disk.outcomes().contains("f=ab g=x") == is_data_only);
  }
}

TEST_CASE("file system: on ext4 a file that replaces another has its bytes") {
  for (const bool is_strict : {false, true}) {
    TestDisk disk(is_strict);
    disk.put(disk.add("f"), 0, "a");
    disk.sync_all(disk.now);
    disk.put(disk.add("new"), 0, "b");
    disk.rename(kRoot, "new", kRoot, "f", disk.now);
    CHECK(disk.outcomes().contains("f=") == is_strict);
    CHECK(disk.outcomes().contains("f=a"));
  }
}

TEST_CASE("file system: on ext4 a truncation is in order with the names") {
  TestDisk disk;
  const InodeId log = disk.add("log");
  disk.put(log, 0, "a");
  disk.sync_all(disk.now);
  disk.add("before");
  disk.resize(log, 0, disk.now);
  disk.add("then");
  CHECK(disk.outcomes() ==
        Outcomes{"log=a", "before= log=a", "before= log=", "before= log= then="});
}

TEST_CASE("file system: on ext4 the journal has a size that was set, but not the bytes") {
  TwoFiles disk;
  disk.put(disk.file, 2, "cd");
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=ab g=x", "f=abcd g=x"});
  disk.resize(disk.file, 3 * kSector, disk.now);
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=ab. g=x", "f=abc g=x"});
  disk.resize(disk.file, 5 * kSector, disk.now);
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=ab... g=x", "f=abc.. g=x"});
}

TEST_CASE("file system: on ext4 the whole pages of a punched hole are in the journal") {
  TwoFiles disk;
  disk.put(disk.file, 0, "aaaaaaaabc");
  disk.fsync(disk.file);
  disk.fill_with_zeros(disk.file, 0, kPage + kSector, disk.now);
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=........bc g=x", "f=.........c g=x"});
}

TEST_CASE("file system: a hole that is punched again counts as no write") {
  TwoFiles disk;
  constexpr std::uint64_t kSize = 1 << 20;
  disk.write(disk.file, 0, std::string(kSize, 'a'), disk.now);
  for (std::uint64_t punched = 0; punched <= FileSystem::kMostWritten; punched += kSize) {
    REQUIRE_NOTHROW(disk.fill_with_zeros(disk.file, 0, kSize, disk.now));
    disk.fsync(disk.file);
  }
}

TEST_CASE("file system: a sync looks for stores only if a mapping has been writable") {
  TwoFiles disk;
  disk.mirror(disk.file).write(0, std::string(kSector, 'c'));
  disk.fsync(disk.file);
  const auto first_byte = [&] { return disk.at(disk.file).data.pages().at(0)->front(); };
  CHECK(first_byte() != 'c');
  disk.edit(disk.file).may_have_stores = true;
  disk.fsync(disk.file);
  CHECK(first_byte() == 'c');
}

TEST_CASE("file system: on ext4 a file that was emptied is written out when it is closed") {
  TwoFiles disk;
  disk.resize(disk.file, 0, disk.now);
  disk.put(disk.file, 0, "c");
  disk.close(disk.file, disk.now);
  CHECK(disk.outcomes() == Outcomes{"f=ab g=x", "f= g=x", "f=c g=x"});
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=c g=x"});
}

TEST_CASE("file system: on ext4 a commit does not wait for a file that is being written out") {
  TwoFiles disk;
  disk.put(disk.add("new"), 0, "c");
  disk.rename(kRoot, "new", kRoot, "f", disk.now);
  disk.fsync(kRoot);
  CHECK(disk.outcomes() == Outcomes{"f=c g=x"});
  CHECK(disk.outcomes({30, false, kPage}) == Outcomes{"f=. g=x", "f=c g=x"});
  disk.sync_other(true);
  CHECK(disk.outcomes({30, false, kPage}) == Outcomes{"f=c g=x"});
}

TEST_CASE("file system: on ext4 a direct overwrite is durable by any sync after its end") {
  for (const bool is_strict : {false, true}) {
    TwoFiles disk(is_strict);
    const FileSystem::Mark write = disk.put_directly(disk.file, 0, "c");
    const FileSystem::Mark too_early = disk.mark(disk.other, {}, disk.now);
    disk.complete_direct(write, disk.now);
    disk.sync(too_early);
    CHECK(disk.outcomes() == Outcomes{"f=ab g=x", "f=cb g=x"});
    disk.sync_other(false);
    CHECK(disk.outcomes().contains("f=ab g=x") == is_strict);
  }
}

TEST_CASE("file system: on ext4 a direct append also needs the journal") {
  TwoFiles disk;
  disk.complete_direct(disk.put_directly(disk.file, 2, "c"), disk.now);
  disk.sync_other(false);
  CHECK(disk.outcomes() == Outcomes{"f=ab g=x", "f=abc g=x"});
  disk.sync_other(true);
  CHECK(disk.outcomes() == Outcomes{"f=abc g=x"});
}

TEST_CASE("file system: the sync of a range keeps its pages, and the others may be lost") {
  const std::string page(kPage / kSector, 'a'), lost(kPage / kSector, '.');
  TestDisk disk(true);
  const InodeId file = disk.add("f");
  disk.fsync(kRoot);
  disk.put(file, 0, page + page + page + page);
  disk.resize(file, 3 * kPage, disk.now);
  disk.fsync(file, {true, kPage + 1, kPage + 2});
  CHECK(disk.outcomes() ==
        Outcomes{"f=" + lost + page + lost, "f=" + page + page + lost, "f=" + page + page + page});
}

TEST_CASE("file system: extents count as a set of bytes does") {
  constexpr std::uint64_t kSize = 24;
  Extents extents;
  std::bitset<kSize> model;
  for (std::uint64_t step = 1; step < 3000; ++step) {
    const std::uint64_t bits = mix(step), begin = bits % kSize;
    const std::uint64_t end = std::min(kSize, begin + (bits >> 16) % 9),
                        from = (bits >> 32) % kSize;
    step % 2 == 0 ? extents.add(begin, end) : extents.remove(begin, end);
    for (std::uint64_t at = begin; at < end; ++at) model[at] = step % 2 == 0;
    REQUIRE(extents.bytes_within(from) == (model >> from).count());
    REQUIRE(extents.bytes_within(0, from) == (model << (kSize - from)).count());
  }
}

TEST_CASE("file system: an exchange of two names is atomic") {
  TestDisk disk;
  disk.put(disk.add("f"), 0, "a");
  disk.put(disk.add("g"), 0, "b");
  disk.sync_all(disk.now);
  disk.exchange(kRoot, "f", kRoot, "g", disk.now);
  CHECK(disk.outcomes() == Outcomes{"f=a g=b", "f=b g=a"});
}

TEST_CASE("file system: the observer hears of the paths that /proc and /sys lack") {
  struct : sim::program::KernelObserver {
    void misses_path(const std::string& path) override { paths.insert(path); }
    std::set<std::string> paths;
  } observer;
  Machine machine;
  machine.disk = fresh_disk("node-1", "", {});
  machine.processes[7].pid = 7;
  for (const char* path : {"/proc/self/io", "/proc/7/io", "/proc/8", "/proc/7/fd/3", "/data/none",
                           "/sys/fs/cgroup/cpu.max"})
    CHECK_FALSE(find_path(machine.disk, {{}, 7, &machine, &observer}, path, true).file);
  CHECK_THROWS_AS(find_path(machine.disk, {{}, 7, &machine, &observer}, "/sys/kernel/mm", true),
                  CallFails);
  CHECK(observer.paths == Outcomes{"/proc/PID/io", "/sys/fs/cgroup/cpu.max", "/sys/kernel/mm"});
}
