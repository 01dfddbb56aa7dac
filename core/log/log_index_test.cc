// The outline of a log, compared with its full index.
#include "core/log/log_index.h"

#include <doctest/doctest.h>

#include "core/base/mix.h"

namespace log_index_test {

using namespace quorate;

TEST_CASE("log index: an outline knows the same generations as a full index") {
  LogIndex full, outline = LogIndex::outline();
  for (std::uint64_t step = 0; step < 1000; ++step) {
    const std::uint64_t draw = mix(step), count = full.last().value() - full.base().value();
    const Lsn some(full.base().value() + mix(draw) % (count + 1));
    for (LogIndex* index : {&full, &outline}) {
      if (draw % 50 == 0)
        index->begin_behind(some);
      else if (draw % 10 == 0)
        index->cut(some);
      else
        index->add({ByteCount(step), Generation(1 + step / 4), 1});
    }
    REQUIRE(outline.last() == full.last());
    for (Lsn lsn = full.last(); lsn > full.base(); lsn = lsn.prev())
      REQUIRE(outline.generation_at(lsn) == full.generation_at(lsn));
  }
}

}  // namespace log_index_test
