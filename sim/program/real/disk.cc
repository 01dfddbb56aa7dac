#include "sim/program/real/disk.h"

// Before glibc 2.36, <sys/mount.h> does not compile after <linux/fs.h>.
// clang-format off
#include <sys/mount.h>
// clang-format on

#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/mman.h>

namespace quorate::sim::program::real {

namespace {

constexpr off_t kDiskBytes = off_t{1} << 30;
constexpr std::size_t kBlock = 4096;
using Block = std::array<char, kBlock>;
constexpr const char* kUseLoopDevice =
    "mount ext4 on a loop device, which a power loss needs (run as root, find a failure "
    "--without power_loss,fail_sync, or give your scenario's crashes \"kills\": true)";

Fd empty_image() {
  Fd image(::memfd_create("quorate-disk", MFD_CLOEXEC));
  must(::ftruncate(image.get(), kDiskBytes), "make a disk image");
  return image;
}

Fd sparse_copy(const Fd& image) {
  Fd copy = empty_image();
  for (off_t from = 0; (from = ::lseek(image.get(), from, SEEK_DATA)) >= 0;) {
    off_t to = from;
    const off_t size = ::lseek(image.get(), from, SEEK_HOLE) - from;
    must(::copy_file_range(image.get(), &from, copy.get(), &to, size, 0), "copy a disk image");
  }
  return copy;
}

// A running program may have put a link or a pipe in a file's place.
Fd opened(const fs::path& path, int flags) {
  return Fd(::open(path.c_str(), flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600));
}

// For each block of the file that ext4 has written: its offset in the file, and that in the image.
std::map<off_t, off_t> written_blocks(const Fd& file) {
  alignas(fiemap) std::array<char, sizeof(fiemap) + sizeof(fiemap_extent)> room{};
  fiemap& query = *new (room.data()) fiemap();
  query.fm_length = FIEMAP_MAX_OFFSET;
  query.fm_extent_count = 1;
  const fiemap_extent& extent = query.fm_extents[0];
  std::map<off_t, off_t> blocks;
  while (::ioctl(file.get(), FS_IOC_FIEMAP, &query) == 0 && query.fm_mapped_extents > 0) {
    if ((extent.fe_flags & (FIEMAP_EXTENT_UNKNOWN | FIEMAP_EXTENT_UNWRITTEN)) == 0)
      for (std::uint64_t at = 0; at < extent.fe_length; at += kBlock)
        blocks.emplace(extent.fe_logical + at, extent.fe_physical + at);
    query.fm_start = extent.fe_logical + extent.fe_length;
  }
  return blocks;
}

Block block_at(const Fd& file, off_t offset) {
  Block block{};
  must(::pread(file.get(), block.data(), kBlock, offset), "read a block");
  return block;
}

void put_block(const Fd& image, off_t offset, const Block& block) {
  must(::pwrite(image.get(), block.data(), kBlock, offset), "write to a disk image");
}

// Puts pages from the cache where ext4 would write them. The kernel can't be asked for just these,
// as it writes large folios whole.
void write_pages(const Fd& file, const std::vector<std::uint64_t>& offsets, const Fd& image) {
  for (const auto& [in_file, in_image] : written_blocks(file))
    if (std::ranges::binary_search(offsets, static_cast<std::uint64_t>(in_file)))
      put_block(image, in_image, block_at(file, in_file));
}

// Lets a file that has lost its unsynced end keep as much of it as the `model` has.
void append_pages(const Fd& cached, const HarmedFile& model, const Fd& file) {
  const off_t synced = ::lseek(file.get(), 0, SEEK_END);
  const off_t size =
      std::min(static_cast<off_t>(model.grown_to), ::lseek(cached.get(), 0, SEEK_END));
  if (synced < 0 || size <= synced) return;
  for (const std::uint64_t page : model.appended_pages)
    if (const auto at = static_cast<off_t>(page); at + off_t{kBlock} > synced)
      put_block(file, at, block_at(cached, at));
  must(::ftruncate(file.get(), size), "resize a file");
  must(::fsync(file.get()), "sync a file");
}

}  // namespace

Disk::Disk(fs::path folder, bool is_ext4, const std::string& top)
    : folder_(std::move(folder)), top_(top.empty() ? folder_ : folder_ / top) {
  fs::create_directories(folder_);
  if (is_ext4) {
    image_ = empty_image();
    run_system_tool({"mkfs.ext4", "-q", "-b4096", "-Elazy_journal_init", path_to(image_)},
                    "e2fsprogs");
    mount_image();
  } else {
    const std::string options = "size=" + std::to_string(kDiskBytes);
    must(::mount("tmpfs", folder_.c_str(), "tmpfs", 0, options.c_str()), "mount a tmpfs");
  }
}

bool Disk::can_be_ext4() { return ::geteuid() == 0 && ::access("/dev/loop-control", W_OK) == 0; }

void Disk::mount_image() {
  const Fd control(must(::open("/dev/loop-control", O_RDWR | O_CLOEXEC), kUseLoopDevice));
  loop_config config{};
  config.fd = image_.get();
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR;
  for (;;) {
    device_ =
        "loop" + std::to_string(must(::ioctl(control.get(), LOOP_CTL_GET_FREE), kUseLoopDevice));
    const std::string path = "/dev/" + device_;
    const Fd device(must(::open(path.c_str(), O_RDWR | O_CLOEXEC), kUseLoopDevice));
    const int result = ::ioctl(device.get(), LOOP_CONFIGURE, &config);
    if (result < 0 && errno == EBUSY) continue;  // another process was quicker
    must(result, kUseLoopDevice);
    must(::mount(path.c_str(), folder_.c_str(), "ext4", 0, "noinit_itable"), kUseLoopDevice);
    return;
  }
}

void Disk::sync() const { must(::syncfs(opened(folder_, O_RDONLY).get()), "sync a disk"); }

std::vector<std::pair<fs::path, std::string>> Disk::files() const {
  std::vector<std::pair<fs::path, std::string>> all;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(top_))
    if (fs::is_regular_file(entry.symlink_status()))
      all.emplace_back(entry, path_pattern(entry.path().string().substr(top_.size())));
  std::ranges::sort(all);
  return all;
}

void Disk::write_back(const HarmedFiles& except) const {
  const auto pattern_of = [](const HarmedFile& file) { return path_pattern(file.path); };
  for (const auto& [path, pattern] : files())
    if (!std::ranges::contains(except, pattern, pattern_of))
      ::sync_file_range(opened(path, O_RDONLY).get(), 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT);
  must(::fsync(opened(folder_, O_TMPFILE | O_WRONLY).get()), "commit a journal");
}

// A copy during which the kernel has written would be a state that the disk never had.
void Disk::lose_power(const HarmedFiles& torn) {
  const auto statistics = [this] { return text_of_file("/sys/block/" + device_ + "/stat"); };
  Fd copy;
  std::string before;
  do {
    before = statistics();
    copy = sparse_copy(image_);
  } while (statistics() != before);
  std::vector<Fd> cached;
  for (const HarmedFile& file : torn)
    write_pages(cached.emplace_back(opened(top_ + file.path, O_RDONLY)), file.kept_pages, copy);
  must(::umount2(folder_.c_str(), MNT_DETACH), "unmount a disk");
  image_ = std::move(copy);
  mount_image();
  // files() follows no link, so nothing outside the disk is written.
  for (const auto& [path, pattern] : files())
    for (std::size_t nth = 0; nth < torn.size(); ++nth)
      if (path == top_ + torn[nth].path)
        append_pages(cached[nth], torn[nth], opened(path, O_WRONLY));
}

// The image can't refuse a write, so it takes the pages and then gets its old blocks back.
void Disk::drop_dirty_pages(const Fd& file) const {
  if (!fs::is_regular_file(path_to(file))) return;
  std::map<off_t, Block> old;
  for (const auto& [in_file, in_image] : written_blocks(file))
    old[in_file] = block_at(image_, in_image);
  ::sync_file_range(file.get(), 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT);
  for (const auto& [in_file, in_image] : written_blocks(file))
    put_block(image_, in_image, old[in_file]);
}

void Disk::save() const {
  run_system_tool({"cp", "-aT", folder_, folder_.string() + ".saved"}, "coreutils");
}

void Disk::restore() const {
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_)) fs::remove_all(entry);
  run_system_tool({"cp", "-aT", folder_.string() + ".saved", folder_}, "coreutils");
  sync();
}

void Disk::damage(Damage how, const FileDamage& model) const {
  // Whether the bytes differ, the distance, whether the name differs, the file, and the offset.
  std::set<std::tuple<bool, std::uint64_t, bool, fs::path, std::uint64_t>> places;
  for (const auto& [path, pattern] : files()) {
    if (pattern != path_pattern(model.path)) continue;
    const std::string text = text_of_file(path);
    for (const std::uint64_t at : {text.rfind(model.bytes, model.offset),
                                   text.find(model.bytes, model.offset), model.offset})
      if (at < text.size())
        places.emplace(text.compare(at, model.bytes.size(), model.bytes) != 0,
                       std::max(at, model.offset) - std::min(at, model.offset),
                       !path.string().ends_with(model.path), path, at);
  }
  if (places.empty()) return;
  const auto& [differs, distance, is_renamed, path, at] = *places.begin();
  std::string text = text_of_file(path);
  if (how == Damage::bit) {
    text[at] = static_cast<char>(text[at] ^ model.amount);
  } else if (how == Damage::zeros) {
    const std::uint64_t begin = at - at % model.amount;
    std::fill_n(&text[begin], std::min(model.amount, text.size() - begin), '\0');
  } else {
    text.resize(at);
  }
  put_text(path, text);
  sync();
}

}  // namespace quorate::sim::program::real
