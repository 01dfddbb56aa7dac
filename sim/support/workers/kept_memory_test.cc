// Is memory that was freed there again without the kernel?
#include "sim/support/workers/kept_memory.h"

#include <doctest/doctest.h>
#include <sys/resource.h>

#include <cstdlib>
#include <vector>

#include "core/base/instrumented.h"

using namespace quorate::sim;

namespace {

// How many pages did the kernel have to find for so many bytes?
long pages_for(std::size_t bytes) {
  rusage before{}, after{};
  getrusage(RUSAGE_SELF, &before);
  { std::vector<char> filled(bytes, 'x'); }
  getrusage(RUSAGE_SELF, &after);
  return after.ru_minflt - before.ru_minflt;
}

}  // namespace

TEST_CASE("kept_memory: what was freed, is had again without asking the kernel for pages" *
          doctest::skip(quorate::kInstrumented)) {
#ifdef __GLIBC__
  keep_freed_memory();
  constexpr std::size_t kBytes = std::size_t{20} << 20;
  pages_for(kBytes);
  CHECK(pages_for(kBytes) < 100);
#endif
}
