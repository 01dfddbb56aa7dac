// The disk model against ext4: both get the same drawn calls, and then lose power.
//
// The model must be able to lose whatever ext4 loses. It also loses three things that ext4 has
// never lost in this test, but may lose:
// - A direct write, or a part of a page. A drive has a volatile cache, which only barriers flush
//   (`barrier` in Linux's admin-guide/ext4.rst).
// - A later name of another file, despite a sync. A sync waits only for its own file's transaction
//   (ext4_fsync_journal()), which may have ended earlier.
// - Unsynced bytes, sizes and pages, in any order. Blocks are allocated and written late
//   (`delalloc` and `commit` in that guide).
#include <fcntl.h>

#include "core/base/mix.h"
#include "core/base/thorough_fixture.h"
#include "sim/program/real/disk.h"
#include "sim/program/real/sandbox.h"
#include "sim/program/tests/disk_fixture.h"
#include "sim/program/tests/sandbox_fixture.h"
#include "sim/support/workers/packing.h"

namespace ext4_test {

using namespace quorate;
using namespace quorate::sim::program;
using namespace disk_fixture;
using real::must;
namespace fs = std::filesystem;

class TwinDisks {
 public:
  // Both begin with two synced files.
  TwinDisks(real::Disk& disk, std::uint64_t seed)
      : disk_(disk), folder_(disk.folder() / std::to_string(seed)), noise_(seed << 20) {
    fs::create_directory(folder_);
    write("f", 0, 0, 16);
    write("g", 0, 0, 3);
    model.sync_all({});
    disk.sync();
    calls.clear();
    for (std::uint64_t left = 2 + draw(6); left > 0; --left) {
      make_call();
      for (const auto& [name, id] : model.at(kRoot).entries) model.close(id, {});
    }
  }

  // As TestDisk::listing().
  std::string left_by_ext4() {
    disk_.lose_power();
    std::string text;
    for (const std::string name : {"f", "g", "h"}) {
      if (!fs::exists(folder_ / name)) continue;
      text += (text.empty() ? "" : " ") + name + '=';
      const std::string bytes = real::text_of_file(folder_ / name);
      for (std::size_t at = 0; at < bytes.size(); at += kSector)
        text += bytes[at] == 0 ? '.' : bytes[at];
    }
    return text;
  }

  TestDisk model;
  std::string calls;

 private:
  std::uint64_t draw(std::uint64_t bound) { return mix(++noise_) % bound; }
  bool has(const std::string& name) const { return model.at(kRoot).entries.contains(name); }
  InodeId id_of(const std::string& name) const {
    return name == "." ? kRoot : model.at(kRoot).entries.at(name);
  }
  Fd opened(const std::string& name, int flags) const {
    return Fd(must(::open((folder_ / name).c_str(), flags, 0600), "open " + name));
  }

  void make_call() {
    const std::string name(1, "fgh"[draw(3)]), other(1, "fgh"[draw(3)]);
    const std::uint64_t sector = draw(20), count = 1 + draw(10);
    if (!has(name)) return write(name, 0, 0, count);
    switch (draw(11)) {
      case 0: return write(name, 0, sector, count);
      case 1: return write(name, O_APPEND, model.at(id_of(name)).data.size() / kSector, count);
      case 2: return write(name, O_TRUNC, 0, count);
      case 3: return write_through(name, O_DSYNC, sector, count);
      case 4: return write_through(name, O_DIRECT, sector / 8 * 8, 8);
      case 5: return sync(name, false);
      case 6: return sync(name, true);
      case 7: return sync(".", false);
      case 8:
        calls += " truncate(" + name + ", " + std::to_string(sector) + ')';
        model.resize(id_of(name), sector * kSector, {});
        return fs::resize_file(folder_ / name, sector * kSector);
      default: return name == other ? remove(name) : rename(name, other);
    }
  }

  // Between the synced and the present end of a file, ext4 may lose even a write with O_DSYNC. The
  // model keeps that promise (sim/docs/reference/machine.md).
  void write_through(const std::string& name, int flag, std::uint64_t sector, std::uint64_t count) {
    const Inode& file = model.at(id_of(name));
    const std::uint64_t end = (sector + count) * kSector;
    write(name, end > file.durable_data.size() && end <= file.data.size() ? 0 : flag, sector,
          count);
  }
  void write(const std::string& name, int flag, std::uint64_t sector, std::uint64_t count) {
    const std::map<int, std::string> flags{{0, ""},
                                           {O_APPEND, ", O_APPEND"},
                                           {O_TRUNC, ", O_TRUNC"},
                                           {O_DSYNC, ", O_DSYNC"},
                                           {O_DIRECT, ", O_DIRECT"}};
    const std::string letters(count, letter_++);
    calls +=
        " write(" + name + ", " + std::to_string(sector) + ", " + letters + flags.at(flag) + ')';
    const std::uint64_t begin = sector * kSector, size = count * kSector;
    const InodeId id = has(name) ? id_of(name) : model.add(name);
    if (flag == O_TRUNC) model.resize(id, 0, {});
    model.put(id, sector, letters);
    if (flag == O_DSYNC) model.fsync(id, {true, begin, begin + size});
    if (flag == O_DIRECT) model.complete_direct(model.mark_direct(id, begin, size), {});
    alignas(kPage) std::array<char, 2 * kPage> bytes{};
    bytes.fill(letters.front());
    must(::pwrite(opened(name, O_WRONLY | O_CREAT | flag).get(), bytes.data(), size,
                  static_cast<off_t>(begin)),
         "write");
  }
  void sync(const std::string& name, bool is_data_only) {
    calls += (is_data_only ? " fdatasync(" : " fsync(") + name + ')';
    model.fsync(id_of(name), {is_data_only});
    must((is_data_only ? ::fdatasync : ::fsync)(opened(name, O_RDONLY).get()), "sync");
  }
  void remove(const std::string& name) {
    calls += " unlink(" + name + ')';
    model.unlink(kRoot, name, {});
    fs::remove(folder_ / name);
  }
  void rename(const std::string& from, const std::string& to) {
    calls += " rename(" + from + ", " + to + ')';
    model.rename(kRoot, from, kRoot, to, {});
    fs::rename(folder_ / from, folder_ / to);
  }

  real::Disk& disk_;
  fs::path folder_;
  std::uint64_t noise_;
  char letter_ = 'a';
};

bool can_leave(const TestDisk& model, const std::string& listing) {
  for (std::uint64_t noise = 0; noise < 5000; ++noise) {
    TestDisk copy = model;
    copy.lose_power({30, false, noise % 2 * kPage, noise}, {});
    if (copy.listing() == listing) return true;
  }
  return false;
}

struct Comparison {
  std::string impossible, harsher;  // a line for each sequence
  std::uint64_t losses = 0;
};
void members(auto& each, Comparison& of) { each(of.impossible, of.harsher, of.losses); }

// In a third of the sequences ext4 commits its journal first, as it does every five seconds.
Comparison compare(std::uint64_t sequences) {
  Comparison all;
  std::optional<real::Disk> disk;
  for (std::uint64_t seed = 0; seed < sequences; ++seed) {
    if (seed % 50 == 0) disk.emplace(fs::path(real::kWorkFolder) / std::to_string(seed), true);
    TwinDisks twins(*disk, seed);
    const bool commits = seed % 3 == 0;
    if (commits) {
      disk->write_back({{"/0/f"}, {"/0/g"}, {"/0/h"}});
      twins.model.fsync(kRoot);
    }
    const std::string left = twins.left_by_ext4();
    const std::string line = '\n' + std::to_string(seed) + ':' + twins.calls +
                             (commits ? " commit" : "") + "; ext4 leaves " + left;
    all.losses += left != twins.model.listing() ? 1U : 0U;
    if (!can_leave(twins.model, left)) all.impossible += line;
    twins.model.lose_power({}, {});
    if (!commits && twins.model.listing() != left)
      all.harsher += line + ", the model " + twins.model.listing();
  }
  return all;
}

TEST_CASE("ext4: the model can leave what a real power loss leaves") {
  if (!can_mount_images()) return;
  const std::uint64_t sequences = is_thorough() ? 400 : 10;
  const auto all = sim::unpacked<Comparison>(
      real::run_in_sandbox([&] { return sim::packed(compare(sequences)); }, milliseconds(600'000))
          .value());
  CHECK_MESSAGE(all.impossible.empty(), all.impossible);
  CHECK(all.losses > sequences / 4);
  if (is_thorough())
    MESSAGE("ext4 lost something in ", all.losses,
            " sequences. The model can lose more in:", all.harsher);
}

}  // namespace ext4_test
