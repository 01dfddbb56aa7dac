// The assertions of the simulated kernel notice a broken state, and no sequence of calls trips one.
#include <doctest/doctest.h>
#include <fcntl.h>

#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/base/mix.h"
#include "core/base/thorough_fixture.h"
#include "sim/linux/kernel/invariants.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/program/tests/disk_fixture.h"

namespace quorate::sim::program::kernel_invariants_test {

using disk_fixture::TestDisk;

// Makes random calls on three names in each of two directories. Syncs end some calls later.
class RandomCalls {
 public:
  explicit RandomCalls(std::uint64_t seed) : state_(mix(seed)), disk_(seed % 3 == 0) {
    folder_ = disk_.add("d", S_IFDIR);
    disk_.sync_all(disk_.now);
  }

  void make_one() {
    disk_.now = disk_.now + microseconds(below(20) == 0 ? 20'000'000 : 500);
    if (below(25) == 0) return lose_power();
    if (!syncs_.empty() && below(3) == 0) return end_sync();
    const InodeId folder = any_folder();
    const std::string name = any_name();
    if (!disk_.at(folder).entries.contains(name))
      disk_.edit(disk_.add(name, S_IFREG, folder)).modified_ns = 1;
    const InodeId file = disk_.at(folder).entries.at(name);
    const std::uint64_t begin = below(4 * kPage), end = begin + 1 + below(2 * kPage);
    switch (below(12)) {
      case 0: return disk_.unlink(folder, name, disk_.now);
      case 1: return rename(folder, name);
      case 2: return disk_.resize(file, below(2) * begin, disk_.now);
      case 3: return disk_.fill_with_zeros(file, begin, end, disk_.now);
      case 4: return disk_.close(file, disk_.now);
      case 5: return syncs_.push_back(disk_.mark(folder, {}, disk_.now));
      case 6: return syncs_.push_back(disk_.mark(file, {below(2) == 0}, disk_.now));
      case 7: return syncs_.push_back(disk_.mark(file, {true, begin, end}, disk_.now));
      case 8: return disk_.complete_direct(disk_.put_directly(file, below(30), "xy"), disk_.now);
      default:
        disk_.write(file, begin, std::string(end - begin, static_cast<char>(below(9))), disk_.now);
    }
  }

 private:
  std::uint64_t below(std::uint64_t bound) { return mix(++state_) % bound; }
  InodeId any_folder() { return below(2) == 0 ? FileSystem::kRoot : folder_; }
  std::string any_name() { return std::to_string(below(3)); }

  void rename(InodeId folder, const std::string& name) {
    const InodeId to = any_folder();
    const std::string new_name = any_name();
    if (to != folder || new_name != name) disk_.rename(folder, name, to, new_name, disk_.now);
  }

  void end_sync() {
    std::swap(syncs_[below(syncs_.size())], syncs_.back());
    below(10) == 0 ? disk_.fail_sync(syncs_.back()) : disk_.sync(syncs_.back());
    syncs_.pop_back();
  }

  void lose_power() {
    syncs_.clear();
    disk_.lose_power({.survives_percent = 30,
                      .is_torn = below(2) == 0,
                      .unordered_bytes = below(2) * disk_fixture::kSector,
                      .noise = state_},
                     disk_.now);
  }

  std::uint64_t state_;
  TestDisk disk_;
  InodeId folder_ = 0;
  std::vector<FileSystem::Mark> syncs_;
};

TEST_CASE("kernel invariants: no calls on files trip one") {
  for (std::uint64_t nth = 0; nth < some_of(20'000U); ++nth) {
    const std::uint64_t seed = first_test_seed() + nth;
    CAPTURE(seed);
    RandomCalls calls(seed);
    for (int left = 100; left > 0; --left) REQUIRE_NOTHROW(calls.make_one());
  }
}

TEST_CASE("kernel invariants: a power loss must not lose what was synced") {
  TestDisk disk;
  const InodeId file = disk.add("f");
  disk.edit(file).modified_ns = 1;
  disk.put(file, 0, "ab");
  disk.sync_all(disk.now);
  SUBCASE("a byte") { disk.edit(file).durable_data.write(7, "x"); }
  SUBCASE("the end") { disk.edit(file).durable_data.resize(7); }
  SUBCASE("the name") { disk.edit(FileSystem::kRoot).durable_entries.clear(); }
  CHECK_THROWS_AS(disk.lose_power({}, disk.now), InvariantBroken);
}

TEST_CASE("kernel invariants: an open file counts its descriptors") {
  Kernel kernel;
  Machine& machine = kernel.add_machine(1, FileSystem());
  OpenFile& file = kernel.open(machine, EventCounter(), O_RDWR);
  kernel.install(machine, machine.processes[100], file, false);
  CHECK_NOTHROW(assert_references(machine));
  SUBCASE("one too many") { ++file.descriptors; }
  SUBCASE("one too few") { --file.descriptors; }
  CHECK_THROWS_AS(assert_references(machine), InvariantBroken);
}

}  // namespace quorate::sim::program::kernel_invariants_test
