#include "sim/program/simulated/page_search.h"

#include <doctest/doctest.h>

#include <string>

namespace quorate::sim::program::page_search_test {

TEST_CASE("page search: a large file is searched once, and then only where it changes") {
  constexpr std::uint64_t kPages = 2500;
  Contents file;
  file.write(0, std::string(kPages * kPage, '.'));
  PageSearch search;
  std::uint64_t searched = 0;
  const auto find = [&] {
    searched = 0;
    return search.find(file, [&](std::uint64_t start) -> PageSearch::Outcome {
      ++searched;
      std::string bytes(std::min(kPage + 4, file.size() - start), '\0');
      file.read(start, bytes);
      const std::size_t at = bytes.find("value");
      if (at == std::string::npos) return {};
      return {true, start + at};
    });
  };
  CHECK(!find());
  CHECK(searched == kPages);
  file.write(900 * kPage - 2, "va");
  CHECK(!find());
  CHECK(searched == 3);  // that page, the one before it, and the last one
  file.write(900 * kPage, "lue");
  CHECK(find() == 900 * kPage - 2);
  CHECK(find() == 900 * kPage - 2);
  CHECK(searched == 1);
  file.write(900 * kPage, "x");
  CHECK(!find());
  CHECK(searched == 3);
}

}  // namespace quorate::sim::program::page_search_test
