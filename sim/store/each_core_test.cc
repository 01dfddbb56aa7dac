// Does a measurement get a share of every core, and leave the thread as it was?
#include "sim/store/each_core.h"

#include <doctest/doctest.h>
#include <sched.h>

#include <set>

TEST_CASE("each_core: round after round, is on each core in turn, and at the end on any again") {
  const auto cores = [] {
    cpu_set_t set;
    REQUIRE(sched_getaffinity(0, sizeof(set), &set) == 0);
    std::set<int> all;
    for (int core = 0; core < CPU_SETSIZE; ++core)
      if (CPU_ISSET(core, &set)) all.insert(core);
    return all;
  };
  const std::set<int> before = cores();
  {
    quorate::sim::EachCore each;
    std::set<int> been;
    for (std::size_t round = 0; round < before.size(); ++round) {
      each.go_on();
      CHECK(cores().size() == 1);
      been.merge(cores());
    }
    CHECK(been == before);
  }
  CHECK(cores() == before);
}
