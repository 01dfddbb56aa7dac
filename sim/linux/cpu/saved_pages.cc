#include "sim/linux/cpu/saved_pages.h"

#include <sys/mman.h>

#include <algorithm>
#include <cstring>

#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/digest.h"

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

// Writes only the pages that differ: after a fork, and in a new mapping, each write is a fault.
void copy_pages(const char* from, PageRange to, bool finds_zeros) {
  static constexpr std::array<char, kPage> kZeros{};
  for (Address page = to.at; page < to.end; page += kPage, from += kPage)
    if (std::memcmp(finds_zeros ? kZeros.data() : pointer_to(page), from, kPage) != 0)
      std::memcpy(pointer_to(page), from, kPage);
}

}  // namespace

SavedPages::SavedPages(const Regions& regions, const std::function<Address(Address)>& real)
    : file_(::memfd_create("quorate-image", MFD_CLOEXEC)) {
  ProcessFiles files(0);
  std::uint64_t size = kPage;
  for (const auto& [at, region] : regions) {
    if (region.is_pristine || region.shared != 0) continue;
    const Address begin = real(at), length = region.end - at;
    std::vector<PageRange> runs = runs_to_save(files, {begin, begin + length}, region.path.empty());
    if (!runs.empty()) parts_[at] = {std::exchange(size, size + length), std::move(runs)};
  }
  void* const all = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0);
  if (all == MAP_FAILED ||  // NOLINT(performance-no-int-to-ptr)
      ::ftruncate(file_.get(), static_cast<off_t>(size)) != 0)
    throw CannotRun(std::string("this machine can't hold a program's image: ") +
                    std::strerror(errno));
  bytes_.reset(static_cast<char*>(all), [size](char* at) { ::munmap(at, size); });
  for (const auto& [at, part] : parts_)
    for (const PageRange& run : part.runs)
      files.read(real(at) + run.at, {bytes_.get() + part.offset + run.at, run.end - run.at});
}

std::span<const PageRange> SavedPages::runs_of(Address region) const {
  const auto part = parts_.find(region);
  return part == parts_.end() ? std::span<const PageRange>() : part->second.runs;
}

std::uint64_t SavedPages::size_of(Address region) const {
  std::uint64_t size = 0;
  for (const PageRange& run : runs_of(region)) size += run.end - run.at;
  return size;
}

std::uint64_t SavedPages::digest_of(Address region) const {
  Digest digest;
  for (const PageRange& run : runs_of(region)) {
    digest.add(run.at);
    digest.add(as_bytes(std::string_view(bytes_of(region) + run.at, run.end - run.at)));
  }
  return digest.value();
}

void SavedPages::fill(Address region, Address real, bool is_anonymous) const {
  for (const PageRange& run : runs_of(region))
    copy_pages(bytes_of(region) + run.at, {real + run.at, real + run.end}, is_anonymous);
}

void SavedPages::refill(Address region, PageRange real) const {
  Address done = real.at;
  const auto discard_up_to = [&](Address end) {
    if (done < end) ::madvise(pointer_to(done), end - done, MADV_DONTNEED);
  };
  for (const PageRange& run : runs_of(region)) {
    discard_up_to(real.at + run.at);
    done = real.at + run.end;
  }
  discard_up_to(real.end);
  fill(region, real.at, false);
}

// The pages stay private, since the next run will probably write them again.
void SavedPages::put_back(Address region, PageRange real, ProcessFiles& files) const {
  for (const PageRange& run : files.written(real))
    copy_pages(bytes_of(region) + (run.at - real.at), run, false);
}

}  // namespace quorate::sim::program
