// The pages of images are stored once, and come back as they were.
#include "sim/linux/cpu/page_files.h"

#include <doctest/doctest.h>

#include "core/base/mix.h"
#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::page_files_test {

std::string pages_from(std::uint64_t first, std::uint64_t count) {
  std::string bytes;
  for (std::uint64_t word = first * kPage / 8; bytes.size() < count * kPage; ++word)
    bytes += as_string(mix(word + 1));
  return bytes;
}

std::vector<Extent> stored(const std::string& pages) {
  std::vector<Extent> extents;
  std::make_shared<PageFile>(pages.size())->store(0, pages, extents);
  return extents;
}

std::string bytes_in(const std::vector<Extent>& extents) {
  std::string bytes;
  for (const Extent& extent : extents) {
    REQUIRE(extent.at == bytes.size());
    if (extent.file) bytes.append(extent.file->bytes() + extent.offset, extent.end - extent.at);
    bytes.resize(extent.end);
  }
  return bytes;
}

TEST_CASE("page files: long ranges that repeat or are zero take no memory") {
  const std::uint64_t before = PageFile::bytes_of_all();
  const auto pages_in_files = [before] { return (PageFile::bytes_of_all() - before) / kPage; };
  const std::string one = pages_from(0, 100) + std::string(50 * kPage, '\0') + pages_from(7, 40);
  std::string other = pages_from(500, 3) + pages_from(1, 99);
  other[60 * kPage + 1] ^= 1;  // outside of the sample that finds ranges
  std::vector<Extent> first = stored(one);
  CHECK(pages_in_files() == 100);
  std::vector<Extent> second = stored(other);
  CHECK(pages_in_files() == 104);
  CHECK(bytes_in(first) == one);
  first.clear();
  CHECK(bytes_in(second) == other);
  second.clear();
  CHECK(pages_in_files() == 0);
  CHECK(bytes_in(stored(other)) == other);
}

TEST_CASE("page files: a run may change, move and protect memory that consists of shared ranges") {
  Programs programs;
  programs.make_server(R"(
    enum { kPages = 400, kBytes = kPages * 4096 };
    char(*pages)[4096] = mmap(0, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
    char wanted[kPages];
    for (int i = 0; i < kPages; ++i) pages[i][0] = wanted[i] = i / 50 % 3 == 1 ? 0 : 1 + i % 50;)",
                       R"(
    const int one = arc4random() % kPages, how = arc4random() % 16;
    if (how == 0) mprotect(pages, kBytes, 0), mprotect(pages, kBytes, PROT_READ | PROT_WRITE);
    if (how == 1) {
      void* const to = mmap(0, kBytes, 0, MAP_PRIVATE | MAP_ANON, -1, 0);
      pages = mremap(pages, kBytes, kBytes, MREMAP_MAYMOVE | MREMAP_FIXED, to);
    }
    pages[one][0] = ++wanted[one];
    for (int i = 0; i < kPages; ++i)
      if (pages[i][0] != wanted[i]) abort())",
                       R"(, "warm_up_ms": 1)");
  programs.write_scenario("");
  CHECK_MESSAGE(programs.run_without_reads("$Q sweep s.json system.json --seeds 40 --jobs 1") == 0,
                programs.out, programs.err);
}

}  // namespace quorate::sim::program::page_files_test
