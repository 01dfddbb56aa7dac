#include "sim/linux/cpu/page_files.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>

#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/digest.h"

namespace quorate::sim::program {

namespace {

// Each extent of a borrowed region is a real mapping, so shorter ranges are stored again.
constexpr std::uint64_t kLeastShared = 32 * kPage, kLeastZeros = 16 * kPage;

struct AllPageFiles {
  struct Place {
    const PageFile* file = nullptr;
    std::uint64_t offset = 0;
  };

  std::map<std::uint64_t, Place> places;  // by the key of the range that begins there
  std::uint64_t bytes = 0;
};

// It is never destroyed, as static objects may own files.
AllPageFiles& all_page_files() {
  static auto* const all = new AllPageFiles;
  return *all;
}

[[noreturn]] void throw_no_room() {
  throw CannotRun(std::string("this machine can't hold a program's image: ") +
                  std::strerror(errno));
}

// Returns a key for each page that begins a range of kLeastShared, from a sample of that range.
std::vector<std::uint64_t> keys_of_ranges(std::string_view pages) {
  constexpr std::size_t kPagesPerKey = kLeastShared / kPage, kBetweenSamples = 520;
  std::vector<std::uint64_t> keys;
  for (std::size_t page = 0; page < pages.size(); page += kPage) {
    Digest digest;
    for (std::size_t at = 0; at < kPage; at += kBetweenSamples) {
      std::uint64_t word = 0;
      std::memcpy(&word, &pages[page + at], sizeof word);
      digest.add(word);
    }
    keys.push_back(digest.value());
  }
  const std::size_t count = keys.size() - std::min(keys.size(), kPagesPerKey - 1);
  for (std::size_t first = 0; first < count; ++first) {
    Digest digest;
    for (std::size_t nth = 0; nth < kPagesPerKey; ++nth) digest.add(keys[first + nth]);
    keys[first] = digest.value();
  }
  keys.resize(count);
  return keys;
}

std::uint64_t size_of_zeros(std::string_view pages) {
  std::uint64_t size = 0;
  while (size < pages.size() && std::memcmp(&pages[size], zero_page(), kPage) == 0) size += kPage;
  return size;
}

}  // namespace

const char* zero_page() {
  static constexpr std::array<char, kPage> kZeros{};
  return kZeros.data();
}

PageFile::PageFile(std::uint64_t most_bytes)
    : file_(::memfd_create("quorate-image", MFD_CLOEXEC)), most_bytes_(most_bytes + kPage) {
  void* const all = ::mmap(nullptr, most_bytes_, PROT_READ, MAP_SHARED, file_.get(), 0);
  if (all == MAP_FAILED) throw_no_room();  // NOLINT(performance-no-int-to-ptr)
  bytes_ = static_cast<char*>(all);
}

PageFile::~PageFile() {
  ::munmap(bytes_, most_bytes_);
  all_page_files().bytes -= size_;
  std::erase_if(all_page_files().places,
                [this](const auto& entry) { return entry.second.file == this; });
}

std::uint64_t PageFile::bytes_of_all() { return all_page_files().bytes; }

void PageFile::store(std::uint64_t at, std::string_view pages, std::vector<Extent>& to) {
  const std::vector<std::uint64_t> keys = keys_of_ranges(pages);
  std::uint64_t done = 0;  // the pages from here to `next` are new, and have yet to be appended
  const auto append_up_to = [&](std::uint64_t end) {
    if (end == done) return;
    Extent* const last = to.empty() ? nullptr : &to.back();
    if (last != nullptr && last->file.get() == this && last->end == at + done &&
        last->offset + (last->end - last->at) == size_)
      last->end = at + end;
    else
      to.push_back({at + done, at + end, shared_from_this(), size_});
    append(pages.substr(done, end - done));
    done = end;
  };
  for (std::uint64_t next = 0; next < pages.size();) {
    AllPageFiles::Place found;
    std::uint64_t size = size_of_zeros(pages.substr(next));
    if (size < kLeastZeros) size = 0;
    if (size == 0 && next / kPage < keys.size()) {
      const auto [known, is_new] = all_page_files().places.try_emplace(
          keys[next / kPage], AllPageFiles::Place{this, size_ + next - done});
      found = known->second;
      if (!is_new && found.file == this) append_up_to(next);
      if (!is_new) size = found.file->common_size(found.offset, pages.substr(next));
      if (size < kLeastShared) size = 0;
    }
    if (size == 0) {
      next += kPage;
      continue;
    }
    append_up_to(next);
    to.push_back({at + next, at + next + size,
                  found.file != nullptr ? found.file->shared_from_this() : nullptr, found.offset});
    done = next += size;
  }
  append_up_to(pages.size());
}

void PageFile::append(std::string_view pages) {
  while (!pages.empty()) {
    const ssize_t count = ::write(file_.get(), pages.data(), pages.size());
    if (count <= 0) throw_no_room();
    pages.remove_prefix(count);
    size_ += count;
    all_page_files().bytes += count;
  }
}

std::uint64_t PageFile::common_size(std::uint64_t offset, std::string_view pages) const {
  std::uint64_t size = 0;
  while (size < pages.size() && offset + size < size_ &&
         std::memcmp(bytes_ + offset + size, &pages[size], kPage) == 0)
    size += kPage;
  return size;
}

}  // namespace quorate::sim::program
