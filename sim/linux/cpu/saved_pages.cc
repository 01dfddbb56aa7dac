#include "sim/linux/cpu/saved_pages.h"

#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>

#include "sim/harness/world/digest.h"
#include "sim/linux/cpu/processor.h"
#include "sim/linux/cpu/real_memory.h"

namespace quorate::sim::program {

namespace {

// Short gaps are saved, too: to copy a page costs a twentieth of the fault that would bring it
// back.
std::vector<PageRange> runs_to_save(ProcessFiles& files, PageRange real, bool is_anonymous) {
  const std::uint64_t margin = is_anonymous ? 4 * kPage : 0;  // a file may end before that
  std::vector<PageRange> runs;
  for (const PageRange& written : files.written(real)) {
    const std::uint64_t at = written.at - real.at, end = written.end - real.at;
    if (runs.empty() || runs.back().end + 8 * kPage < at)
      runs.push_back({at - std::min(at, margin), 0});
    runs.back().end = std::min(real.end - real.at, end + margin);
  }
  return runs;
}

// `at` is relative to the start of the region, and within the extent.
const char* page_in(const Extent& extent, std::uint64_t at) {
  return extent.file ? extent.file->bytes() + extent.offset + (at - extent.at) : zero_page();
}

// Writes the page only if it differs: after a fork, and in a new mapping, each write is a fault.
void copy_page(const char* from, Address to, bool finds_zeros) {
  const char* const present = finds_zeros ? zero_page() : pointer_to(to);
  if (present != from && std::memcmp(present, from, kPage) != 0)
    std::memcpy(pointer_to(to), from, kPage);
}

}  // namespace

SavedPages::SavedPages(const Regions& regions, const std::function<Address(Address)>& real) {
  ProcessFiles files(0);
  std::map<Address, std::vector<PageRange>> runs;
  std::uint64_t size = 0;
  for (const auto& [at, region] : regions) {
    if (region.is_pristine || region.shared != 0) continue;
    const Address begin = real(at);
    runs[at] = runs_to_save(files, {begin, begin + (region.end - at)}, region.path.empty());
    for (const PageRange& run : runs[at]) size += run.end - run.at;
  }
  const auto file = std::make_shared<PageFile>(size);
  std::string copy;
  for (const auto& [at, own] : runs)
    for (const PageRange& run : own) {
      std::string_view pages(pointer_to(real(at) + run.at), run.end - run.at);
      if ((regions.at(at).protection & PROT_READ) == 0) {
        copy.resize(pages.size());
        files.read(real(at) + run.at, copy);
        pages = copy;
      }
      file->store(run.at, pages, extents_[at]);
    }
}

std::span<const Extent> SavedPages::extents_of(Address region) const {
  const auto found = extents_.find(region);
  return found == extents_.end() ? std::span<const Extent>() : found->second;
}

std::uint64_t SavedPages::size_of(Address region) const {
  std::uint64_t size = 0;
  for (const Extent& extent : extents_of(region)) size += extent.end - extent.at;
  return size;
}

std::uint64_t SavedPages::digest_of(Address region) const {
  Digest digest;
  for (const Extent& extent : extents_of(region))
    for (std::uint64_t at = extent.at; at < extent.end; at += kPage) {
      digest.add(at);
      digest.add(as_bytes(std::string_view(page_in(extent, at), kPage)));
    }
  return digest.value();
}

void SavedPages::lend(Address region, int protection) const {
  for (const Extent& extent : extents_of(region))
    if (extent.file)
      need(real_call(SYS_mmap, static_cast<long>(region + extent.at),
                     static_cast<long>(extent.end - extent.at), protection,
                     MAP_PRIVATE | MAP_FIXED | MAP_NORESERVE, extent.file->descriptor(),
                     static_cast<long>(extent.offset)),
           "map");
}

void SavedPages::fill(Address region, Address real, bool is_anonymous) const {
  for (const Extent& extent : extents_of(region))
    for (std::uint64_t at = extent.at; at < extent.end; at += kPage)
      copy_page(page_in(extent, at), real + at, is_anonymous);
}

void SavedPages::refill(Address region, PageRange real) const {
  Address done = real.at;
  const auto discard_up_to = [&](Address end) {
    if (done < end) ::madvise(pointer_to(done), end - done, MADV_DONTNEED);
  };
  for (const Extent& extent : extents_of(region)) {
    discard_up_to(real.at + extent.at);
    done = real.at + extent.end;
  }
  discard_up_to(real.end);
  fill(region, real.at, false);
}

// The pages stay private, since the next run will probably write them again.
void SavedPages::put_back(Address region, PageRange real, ProcessFiles& files) const {
  const std::span<const Extent> extents = extents_of(region);
  auto extent = extents.begin();
  for (const PageRange& run : files.written(real))
    for (std::uint64_t at = run.at - real.at; at < run.end - real.at; at += kPage) {
      while (extent != extents.end() && extent->end <= at) ++extent;
      const bool is_saved = extent != extents.end() && extent->at <= at;
      copy_page(is_saved ? page_in(*extent, at) : zero_page(), real.at + at, false);
    }
}

}  // namespace quorate::sim::program
