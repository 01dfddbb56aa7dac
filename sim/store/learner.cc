// Which code is hot? What a sweep plays, for the compiler to learn from (meson compile learn).
#include "sim/store/bench.h"

int main() {
  quorate::sim::bench({.rounds = 1, .writes = 100, .seeds = 2'000});
  return 0;
}
