#include "sim/support/workers/process_image.h"

#include <fcntl.h>
#include <link.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cfenv>
#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/crc32.h"
#include "core/base/fd.h"
#include "sim/support/workers/kept_memory.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kMostMapped = std::size_t{1} << 30;
constexpr std::size_t kMostCopied = std::size_t{64} << 20;

struct Region {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
  bool has_file = false;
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
    region.has_file = line.contains('/');
    if (region.begin <= callers && callers < region.end) {
      has_stack = line.ends_with("[stack]");
      region.begin = callers;
    }
    regions.push_back(region);
  }
  if (!has_stack) regions.clear();
  return regions;
}

void leave_out(std::vector<Region>& regions, std::uintptr_t begin, std::uintptr_t end) {
  for (std::size_t i = 0; i < regions.size(); ++i) {
    const Region whole = regions[i];
    if (end <= whole.begin || whole.end <= begin) continue;
    regions[i].end = std::max(whole.begin, begin);
    if (end < whole.end)
      regions.insert(regions.begin() + static_cast<std::ptrdiff_t>(++i),
                     {end, whole.end, whole.has_file});
  }
}

// The dynamic linker looks a function up at its first call, and notes the address in a table. If
// that table were put back, it would do so again in each run.
int leave_out_bindings(dl_phdr_info* object, std::size_t /*size*/, void* regions) {
#if defined(__GLIBC__) && (defined(__x86_64__) || defined(__aarch64__))
  constexpr std::size_t kReservedEntries = 3;
  std::uintptr_t table = 0;
  std::size_t entries = 0;
  for (const ElfW(Phdr) & segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
    if (segment.p_type != PT_DYNAMIC) continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): ELF gives addresses as numbers
    const auto* tag = reinterpret_cast<const ElfW(Dyn)*>(object->dlpi_addr + segment.p_vaddr);
    for (; tag->d_tag != DT_NULL; ++tag) {
      if (tag->d_tag == DT_PLTGOT) table = tag->d_un.d_ptr;  // glibc has made it absolute
      if (tag->d_tag == DT_PLTRELSZ) entries = tag->d_un.d_val / sizeof(ElfW(Rela));
    }
  }
  if (table != 0 && entries > 0)
    leave_out(*static_cast<std::vector<Region>*>(regions), table,
              table + (kReservedEntries + entries) * sizeof(void*));
#endif
  return 0;
}

// Without this a run with a deeper stack than its parent's would change the mappings.
[[gnu::noinline]] void grow_stack() {
  std::array<volatile char, std::size_t{512} << 10> room;
  room[0] = 0;
}

// A page, or the part of one that belongs to a region.
struct Piece {
  char* at = nullptr;
  char* copy = nullptr;  // null: it is all zeros
  Piece* next_written = nullptr;
  std::uint32_t size = 0;
  bool is_written = false;
};

// Calls visit(piece, flags) with the flags of each piece's page in /proc/self/pagemap. Where the
// kernel does not tell them, all are set.
template <class Visit>
void visit_pages(int pagemap, std::size_t page_size, std::span<Piece> pieces, Visit visit) {
  const auto page_of = [page_size](const Piece& piece) {
    return reinterpret_cast<std::uintptr_t>(piece.at) / page_size;
  };
  std::array<std::uint64_t, 512> flags;
  for (std::size_t count = 0; !pieces.empty(); pieces = pieces.subspan(count)) {
    const std::size_t first = page_of(pieces.front());
    for (count = 1; count < std::min(pieces.size(), flags.size()); ++count)
      if (page_of(pieces[count]) - page_of(pieces[count - 1]) > 1) break;
    const std::size_t bytes = (page_of(pieces[count - 1]) - first + 1) * sizeof(flags[0]);
    if (::pread(pagemap, flags.data(), bytes, static_cast<off_t>(first * sizeof(flags[0]))) !=
        static_cast<ssize_t>(bytes))
      flags.fill(UINT64_MAX);
    for (Piece& piece : pieces.first(count)) visit(piece, flags[page_of(piece) - first]);
  }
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
  static constexpr std::uint64_t kPresent = std::uint64_t{1} << 63;
  static constexpr std::uint64_t kSwapped = std::uint64_t{1} << 62;
  static constexpr std::uint64_t kExclusive = std::uint64_t{1} << 56;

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
  Piece* written_ = nullptr;
  std::fenv_t floating_point_{};  // the rounding mode, which is in no memory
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
  ::dl_iterate_phdr(leave_out_bindings, &regions);
  regions.reserve(regions.size() + 1);  // from here on nothing is allocated
  const auto [unused, heap_end] = unused_heap();
  leave_out(regions, unused, heap_end);
  std::size_t pages = 0;
  for (const Region& region : regions) pages += (region.end - region.begin) / page_ + 2;
  if (regions.empty() || pages * page_ > kMostCopied || mapped_bytes() != before) return;
  own_bytes_ = pages * (page_ + sizeof(Piece));
  own_ = ::mmap(nullptr, own_bytes_, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (own_ == MAP_FAILED) return;
  mapped_bytes_ = mapped_bytes();
  free_descriptor_ = free_descriptor();
  std::fegetenv(&floating_point_);
  copy(regions, pages);
}

// Memory without a file is zero where it has no page yet, and needs no copy there.
void Image::copy(const std::vector<Region>& regions, std::size_t pages) {
  char* const copies = static_cast<char*>(own_);
  auto* const pieces = reinterpret_cast<Piece*>(copies + pages * page_);
  std::size_t count = 0;
  std::size_t copied = 0;
  for (const Region& region : regions) {
    const std::size_t first = count;
    for (std::uintptr_t at = region.begin; at < region.end; at += pieces[count++].size) {
      const auto size = static_cast<std::uint32_t>(std::min(page_ - at % page_, region.end - at));
      // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives addresses as text
      pieces[count] = {.at = reinterpret_cast<char*>(at), .size = size};
    }
    visit_pages(pagemap_.get(), page_, {pieces + first, count - first},
                [&](Piece& piece, std::uint64_t flags) {
                  if (region.has_file || (flags & (kPresent | kSwapped)) != 0)
                    piece.copy = copies + page_ * copied++;
                });
  }
  pieces_ = {pieces, count};
  map_pages(copies, copied * page_);
  for (const Piece& piece : pieces_)
    if (piece.copy != nullptr) std::memcpy(piece.copy, piece.at, piece.size);
}

std::size_t Image::mapped_bytes() const {
  std::array<char, 32> text{};
  if (::pread(statm_.get(), text.data(), text.size() - 1, 0) <= 0) return SIZE_MAX;
  return std::strtoull(text.data(), nullptr, 10) * page_;
}

// A forked process shares each page with its parent until it first writes to it, which is a page
// fault.
void Image::find_written() {
  visit_pages(pagemap_.get(), page_, pieces_, [this](Piece& piece, std::uint64_t flags) {
    if ((flags & (kSwapped | kExclusive)) != 0 && !std::exchange(piece.is_written, true))
      piece.next_written = std::exchange(written_, &piece);
  });
}

bool Image::restore() {
  if (pieces_.empty() || mapped_bytes() != mapped_bytes_ || free_descriptor() != free_descriptor_)
    return false;
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const long faults = usage.ru_minflt + usage.ru_majflt;
  if (faults != page_faults_ || faults == 0) find_written();
  page_faults_ = faults;
  for (const Piece* piece = written_; piece != nullptr; piece = piece->next_written)
    piece->copy == nullptr ? std::memset(piece->at, 0, piece->size)
                           : std::memcpy(piece->at, piece->copy, piece->size);
  std::fesetenv(&floating_point_);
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
