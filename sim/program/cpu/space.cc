#include "sim/program/cpu/space.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "core/base/fd.h"
#include "sim/program/cpu/call_sites.h"
#include "sim/run/cannot_run.h"
#include "sim/world/digest.h"

namespace quorate::sim::program {

namespace {

// What a window of this process holds from space to space. An image mostly finds its mappings and
// patches there, and only has to copy the pages that can be written.
struct Leftover {
  Regions regions;
  CallSites call_sites;
};

Leftover& leftover_in(Window window) {
  static std::vector<Leftover> all(Window::kCount);
  return all[window.number];
}

std::uint64_t next_version() {
  static std::uint64_t last = 0;
  return ++last;
}

// Two images of one program then find each other's code and relocations in their window.
constexpr std::uint64_t kByContents = std::uint64_t{1} << 63;
std::uint64_t version_by_contents(const Region& region, std::span<const Image::Pages> saved) {
  Digest digest;
  for (const std::uint64_t number : {region.end, region.offset, std::uint64_t(region.protection)})
    digest.add(number);
  digest.add(as_bytes(region.path));
  for (const Image::Pages& pages : (region.protection & PROT_WRITE) == 0 ? saved : saved.first(0)) {
    digest.add(pages.at);
    digest.add(as_bytes(pages.bytes));
  }
  return digest.value() | kByContents;
}

void need(long result, const char* what) {
  if (result < 0)
    throw CannotRun(std::string("this machine refuses to ") + what +
                    " a program's memory: " + std::strerror(static_cast<int>(-result)));
}

// Adds the pages of this process that differ from their file, or from zero. Short gaps are saved,
// too: to copy a page costs a twentieth of the fault that would bring it back.
void save_pages(Address begin, const Region& region, std::vector<Image::Pages>& to) {
  constexpr std::uint64_t kPresent = 1ULL << 63, kSwapped = 1ULL << 62, kOfFile = 1ULL << 61;
  constexpr std::uint64_t kMargin = 4 * kPage;
  const Fd map(::open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC));
  const Fd memory(::open("/proc/self/mem", O_RDONLY | O_CLOEXEC));  // reads PROT_NONE, too
  const auto read = [](const Fd& file, void* into, std::uint64_t size, std::uint64_t at) {
    if (::pread(file.get(), into, size, static_cast<off_t>(at)) != static_cast<ssize_t>(size))
      throw CannotRun("programs need /proc/self/pagemap and /proc/self/mem, which can't be read");
  };
  std::vector<std::uint64_t> states((region.end - begin) / kPage);
  read(map, states.data(), states.size() * 8, begin / kPage * 8);
  const std::uint64_t margin = region.path.empty() ? kMargin : 0;  // a file may end before that
  std::vector<std::pair<Address, Address>> runs;
  for (Address page = begin; page < region.end; page += kPage) {
    const std::uint64_t state = states[(page - begin) / kPage];
    if ((state & (kPresent | kSwapped)) == 0 || (state & kOfFile) != 0) continue;
    if (runs.empty() || runs.back().second + 2 * kMargin < page)
      runs.emplace_back(std::max(begin, page - margin), 0);
    runs.back().second = std::min(region.end, page + kPage + margin);
  }
  for (const auto& [from, end] : runs)
    read(memory, to.emplace_back(Image::Pages{from, std::string(end - from, '\0')}).bytes.data(),
         end - from, from);
}

// Writes only the pages that differ: after a fork, and in a new mapping, each write is a fault.
void put_back(const Image::Pages& pages, bool finds_zeros) {
  static constexpr std::array<char, kPage> kZeros{};
  for (std::size_t done = 0; done < pages.bytes.size(); done += kPage) {
    char* const page = pointer_to(pages.at + done);
    if (std::memcmp(finds_zeros ? kZeros.data() : page, &pages.bytes[done], kPage) != 0)
      std::memcpy(page, &pages.bytes[done], kPage);
  }
}

}  // namespace

void list_code_in(const Regions& regions, std::set<std::string>& to) {
  for (const auto& [at, region] : regions)
    if ((region.protection & PROT_EXEC) != 0 && region.shared == 0 && !region.path.empty())
      to.insert(region.path);
}

Space::Space(Window window, Mechanics mechanics)
    : heap_end(window.heap()), window_(window), mechanics_(mechanics) {
  if (mechanics.shares_process) {
    memory_.call(SYS_munmap, window.begin(), Window::kSize);
    leftover_in(window) = {};
  } else {
    memory_ = memory_.fork(window);
    memory_.call(SYS_munmap, window.begin(), Window::kSize);
  }
}

Space::Space(const Image& image, Mechanics mechanics)
    : heap_end(image.heap_end), window_(image.window), mechanics_(mechanics) {
  if (image.parked.is_here()) {
    restore(image);
  } else {
    memory_ = image.parked.fork(window_);
    regions_ = image.regions;
  }
}

Space::Space(const Space& other, RealMemory memory)
    : heap_end(other.heap_end),
      window_(other.window_),
      mechanics_(other.mechanics_),
      memory_(std::move(memory)),
      regions_(other.regions_) {}

Space::~Space() {
  if (memory_.is_here()) leftover_in(window_).regions = std::move(regions_);
}

std::unique_ptr<Space> Space::fork() const {
  return std::unique_ptr<Space>(new Space(*this, memory_.fork(window_)));
}

void Space::leave_process() {
  memory_ = memory_.fork(window_);
  leftover_in(window_).regions = regions_;
}

Stop Space::run(Registers& registers) {
  const Stop stop = memory_.run(registers);
  if (!stop.was_trapped || !mechanics_.patches_calls || !memory_.is_here()) return stop;
  const Address site = registers.rip - 2;
  const auto code = region_at(site);
  if (code != regions_.end() && site < window_.mappings() && site + 5 <= code->second.end &&
      code->second.protection == (PROT_READ | PROT_EXEC) && !code->second.path.empty())
    leftover_in(window_).call_sites.patch(site);
  return stop;
}

// ---- access

Regions::const_iterator Space::region_at(Address at) const {
  const auto next = regions_.upper_bound(at);
  return next != regions_.begin() && at < std::prev(next)->second.end ? std::prev(next)
                                                                      : regions_.end();
}

bool Space::is_free(Address at, std::uint64_t size) const {
  const auto next = regions_.lower_bound(at + size);
  return next == regions_.begin() || std::prev(next)->second.end <= at;
}

bool Space::allows(Address at, std::uint64_t size, int protection) const {
  if (size == 0) return true;
  if (at + size < at) return false;
  const Address end = at + size;
  for (auto one = region_at(at); one != regions_.end() && one->first <= at; ++one) {
    if ((one->second.protection & protection) != protection) return false;
    at = one->second.end;
    if (at >= end) return true;
  }
  return false;
}

bool Space::read(Address from, std::span<char> to) const {
  return to.empty() || (allows(from, to.size(), PROT_READ) && memory_.read(from, to));
}

bool Space::write(Address to, std::span<const char> from) const {
  return from.empty() || (allows(to, from.size(), PROT_WRITE) && memory_.write(to, from));
}

// ---- changes

Address Space::find_room(std::uint64_t size, bool is_library) const {
  if (is_library && size <= kGiB)
    for (Address slot = window_.begin(); slot < window_.mappings(); slot += Window::kSlot)
      if (is_free(slot, Window::kSlot)) return slot + Window::kSlot / 2;
  const Address in_window = first_fit(window_.mappings(), window_.heap(), size);
  return in_window != 0 ? in_window : first_fit(0x1100'0000'0000, Window::kFirst, size);
}

Address Space::first_fit(Address from, Address end, std::uint64_t size) const {
  if (const auto there = region_at(from); there != regions_.end()) from = there->second.end;
  for (auto next = regions_.lower_bound(from); next != regions_.end(); ++next) {
    if (next->first - from >= size) break;
    from = next->second.end;
  }
  return from <= end && size <= end - from ? from : 0;
}

void Space::map_really(Address at, const Region& region, int protection) {
  const bool is_in_window = window_.holds(at, region.end - at);
  if (memory_.is_here()) leftover_in(window_).call_sites.forget(at, region.end);
  const int flags = (region.shared != 0 ? MAP_SHARED : MAP_PRIVATE) |
                    (is_in_window ? MAP_FIXED : MAP_FIXED_NOREPLACE);
  need(memory_.map(at, region.end - at, protection, flags, region.path, region.offset), "map");
}

void Space::map(Address at, Region region) {
  if (window_.holds(at, region.end - at)) {
    split_at(at);
    split_at(region.end);
    regions_.erase(regions_.lower_bound(at), regions_.lower_bound(region.end));
  } else {
    if (memory_.is_here()) leave_process();
    unmap(at, region.end - at);
  }
  if ((region.protection & PROT_WRITE) != 0) region.protection |= PROT_READ;  // as on x86
  map_really(at, region, region.protection);
  region.version = next_version();
  regions_[at] = std::move(region);
}

void Space::split_at(Address at) {
  const auto found = region_at(at);
  if (found == regions_.end() || found->first == at) return;
  Region& lower = regions_[found->first];
  Region upper = lower;
  upper.offset += at - found->first;
  upper.version = next_version();
  lower.end = at;
  lower.version = next_version();
  regions_[at] = std::move(upper);
}

void Space::unmap(Address at, std::uint64_t size) {
  split_at(at);
  split_at(at + size);
  for (auto one = regions_.lower_bound(at); one != regions_.end() && one->first < at + size;) {
    need(memory_.call(SYS_munmap, one->first, one->second.end - one->first), "unmap");
    one = regions_.erase(one);
  }
}

void Space::protect(Address at, std::uint64_t size, int protection) {
  if ((protection & PROT_WRITE) != 0) protection |= PROT_READ;
  split_at(at);
  split_at(at + size);
  need(memory_.call(SYS_mprotect, at, size, protection), "protect");
  for (auto one = regions_.find(at); one != regions_.end() && one->first < at + size; ++one) {
    one->second.protection = protection;
    one->second.version = next_version();
  }
}

void Space::discard(Address at, std::uint64_t size) {
  need(memory_.call(SYS_madvise, at, size, MADV_DONTNEED), "discard");
  for (auto one = regions_.find(region_at(at)->first);
       one != regions_.end() && one->first < at + size; ++one)
    if ((one->second.protection & PROT_WRITE) == 0) one->second.version = next_version();
}

void Space::move(Address from, std::uint64_t size, Address to) {
  map(to, {.end = to + size, .protection = PROT_NONE});  // makes sure that the place is ours
  regions_.erase(to);
  split_at(from);
  split_at(from + size);
  for (Address at = from; at < from + size;) {
    Region region = std::move(regions_.extract(at).mapped());
    const std::uint64_t length = region.end - at;
    const Address place = to + (at - from);
    need(memory_.call(SYS_mremap, at, length, static_cast<long>(length),
                      MREMAP_MAYMOVE | MREMAP_FIXED, static_cast<long>(place)),
         "move");
    at = std::exchange(region.end, place + length);
    region.version = next_version();
    regions_[place] = std::move(region);
  }
}

// ---- images

Image Space::image() const {
  Image image{window_, regions_, heap_end, {}, {}};
  if (!memory_.is_here()) {
    image.parked = memory_.fork(window_);
    return image;
  }
  for (auto& [at, region] : image.regions) {
    const std::size_t before = image.saved.size();
    save_pages(at, region, image.saved);
    const std::span saved = std::span(image.saved).subspan(before);
    // The stubs may be gone when the image is used.
    if ((region.protection & PROT_EXEC) != 0)
      for (Image::Pages& pages : saved) leftover_in(window_).call_sites.undo(pages.at, pages.bytes);
    if (region.shared == 0 && region.version < kByContents)
      region.version = version_by_contents(region, saved);
  }
  return image;
}

void Space::restore(const Image& image) {
  regions_ = std::move(leftover_in(window_).regions);
  std::erase_if(regions_, [&](const auto& one) {
    const auto wanted = image.regions.find(one.first);
    if (wanted != image.regions.end() && wanted->second.version == one.second.version) return false;
    memory_.call(SYS_munmap, one.first, one.second.end - one.first);
    return true;
  });
  auto first = image.saved.begin();
  for (const auto& [at, region] : image.regions) {
    const auto last = std::find_if(first, image.saved.end(), [end = region.end](const auto& pages) {
      return pages.at >= end;
    });
    restore_region(at, region, {std::exchange(first, last), last});
  }
}

void Space::restore_region(Address at, const Region& region, std::span<const Image::Pages> saved) {
  const bool is_there = !regions_.try_emplace(at, region).second;
  if (is_there && (region.protection & PROT_WRITE) == 0) return;
  const int filling = saved.empty() ? region.protection : PROT_READ | PROT_WRITE;
  if (!is_there) map_really(at, region, filling);
  Address done = at;
  const auto discard_up_to = [&](Address end) {
    if (is_there && done < end) memory_.call(SYS_madvise, done, end - done, MADV_DONTNEED);
  };
  for (const Image::Pages& pages : saved) {
    discard_up_to(pages.at);
    put_back(pages, !is_there && region.path.empty());
    done = pages.at + pages.bytes.size();
  }
  discard_up_to(region.end);
  if (!is_there && filling != region.protection)
    need(memory_.call(SYS_mprotect, at, region.end - at, region.protection), "protect");
}

}  // namespace quorate::sim::program
