#include "sim/run/process_image.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <span>
#include <string>
#include <vector>

#include "core/base/crc32.h"
#include "core/base/fd.h"
#include "sim/run/kept_memory.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kMostMapped = std::size_t{1} << 30;
constexpr std::size_t kMostCopied = std::size_t{64} << 20;

struct Region {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};

// The private writable mappings: of the stack only what lies above `callers`.
// Empty if `callers` is not on the main stack, as in a thread or under Valgrind.
std::vector<Region> writable_regions(std::uintptr_t callers) {
  std::vector<Region> regions;
  bool has_stack = false;
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    Region region;
    std::array<char, 5> mode{};
    const int fields = std::sscanf(line.c_str(), "%" SCNxPTR "-%" SCNxPTR " %4s", &region.begin,
                                   &region.end, mode.data());
    if (fields != 3 || mode[1] != 'w' || mode[3] != 'p') continue;
    if (region.begin <= callers && callers < region.end) {
      has_stack = line.ends_with("[stack]");
      region.begin = callers;
    }
    regions.push_back(region);
  }
  if (!has_stack) regions.clear();
  return regions;
}

// Without this a run with a deeper stack than its parent's would change the mappings.
[[gnu::noinline]] void grow_stack() {
  std::array<volatile char, std::size_t{512} << 10> room;
  room[0] = 0;
}

class Image {
 public:
  // Copies the memory, unless that can't be done.
  explicit Image(std::uintptr_t callers);
  Image(const Image&) = delete;
  Image& operator=(const Image&) = delete;
  ~Image() {
    if (own_ != MAP_FAILED) ::munmap(own_, own_bytes_);
  }

  // False: it can't be done, and nothing is changed.
  bool restore();

 private:
  // A page, or the part of one that belongs to a region.
  struct Piece {
    char* at = nullptr;
    char* copy = nullptr;
    std::uint32_t size = 0;
    bool is_written = false;
  };

  std::size_t mapped_bytes() const;
  int free_descriptor() const { return Fd(::fcntl(statm_.get(), F_DUPFD, 0)).get(); }
  void copy(const std::vector<Region>& regions, std::size_t pages);
  void find_written();

  const std::size_t page_ = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  const Fd statm_{::open("/proc/self/statm", O_RDONLY | O_CLOEXEC)};
  const Fd pagemap_{::open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC)};
  void* own_ = MAP_FAILED;  // the copies, then the pieces
  std::size_t own_bytes_ = 0;
  std::span<Piece> pieces_;  // empty: there is no image
  std::size_t mapped_bytes_ = 0;
  int free_descriptor_ = -1;
  long page_faults_ = -1;  // when find_written() last looked
};

Image::Image(std::uintptr_t callers) {
  if (!statm_ || mapped_bytes() > kMostMapped) return;
  grow_stack();
  reserve_heap();
  crc32(Bytes(page_));  // its first call asks the processor for its features, which is slow
  const std::size_t before = mapped_bytes();
  std::vector<Region> regions = writable_regions(callers);
  const auto [unused, heap_end] = unused_heap();
  std::size_t pages = 0;
  for (Region& region : regions) {
    if (region.begin < heap_end && unused < region.end) region.end = std::max(region.begin, unused);
    pages += (region.end - region.begin) / page_ + 2;
  }
  if (regions.empty() || pages * page_ > kMostCopied || mapped_bytes() != before) return;
  own_bytes_ = pages * (page_ + sizeof(Piece));
  own_ = ::mmap(nullptr, own_bytes_, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
  if (own_ == MAP_FAILED) return;
  mapped_bytes_ = mapped_bytes();
  free_descriptor_ = free_descriptor();
  copy(regions, pages);
}

void Image::copy(const std::vector<Region>& regions, std::size_t pages) {
  char* const copies = static_cast<char*>(own_);
  auto* const pieces = reinterpret_cast<Piece*>(copies + pages * page_);
  std::size_t count = 0;
  for (const Region& region : regions) {
    for (std::uintptr_t at = region.begin; at < region.end; at += pieces[count++].size) {
      const auto size = static_cast<std::uint32_t>(std::min(page_ - at % page_, region.end - at));
      // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives addresses as text
      pieces[count] = {reinterpret_cast<char*>(at), copies + count * page_, size};
      std::memcpy(pieces[count].copy, pieces[count].at, size);
    }
  }
  pieces_ = {pieces, count};
}

std::size_t Image::mapped_bytes() const {
  std::array<char, 32> text{};
  if (::pread(statm_.get(), text.data(), text.size() - 1, 0) <= 0) return SIZE_MAX;
  return std::strtoull(text.data(), nullptr, 10) * page_;
}

// A forked process shares each page with its parent until it first writes to it, which is a page
// fault. Where the kernel does not tell, all pages count as written.
void Image::find_written() {
  constexpr std::uint64_t kSwappedOrExclusive = std::uint64_t{1} << 62 | std::uint64_t{1} << 56;
  std::array<std::uint64_t, 512> entries{};
  std::size_t first = 0;  // the page that entries[0] is about
  std::size_t count = 0;
  for (Piece& piece : pieces_) {
    if (piece.is_written) continue;
    const std::size_t page = reinterpret_cast<std::uintptr_t>(piece.at) / page_;
    if (page - first >= count) {
      first = page;
      const ssize_t bytes = ::pread(pagemap_.get(), entries.data(), sizeof(entries),
                                    static_cast<off_t>(first * sizeof(entries[0])));
      count = bytes < 0 ? 0 : static_cast<std::size_t>(bytes) / sizeof(entries[0]);
    }
    piece.is_written = count == 0 || (entries[page - first] & kSwappedOrExclusive) != 0;
  }
}

bool Image::restore() {
  if (pieces_.empty() || mapped_bytes() != mapped_bytes_ || free_descriptor() != free_descriptor_)
    return false;
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const long faults = usage.ru_minflt + usage.ru_majflt;
  if (faults != page_faults_ || faults == 0) find_written();
  page_faults_ = faults;
  for (const Piece& piece : pieces_)
    if (piece.is_written) std::memcpy(piece.at, piece.copy, piece.size);
  return true;
}

// Its own frame lies below `callers`, and is left alone.
[[gnu::noinline]] void repeat_below(std::uintptr_t callers, const std::function<bool()>& step) {
  Image image(callers);
  while (step() && image.restore()) {
  }
}

}  // namespace

void repeat_from_same_image(const std::function<bool()>& step) {
  volatile char mark = 0;
  repeat_below(reinterpret_cast<std::uintptr_t>(&mark), step);
}

}  // namespace quorate::sim
