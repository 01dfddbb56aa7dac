// Sets switch points (cpu/space.h) at the instructions of a program's files.
#pragma once

#include <sys/mman.h>

#include "core/base/mix.h"
#include "sim/linux/cpu/space.h"
#include "sim/linux/kernel/code_sites.h"

namespace quorate::sim::program {

inline bool can_have_points(const Region& region) {
  return region.traps != nullptr && region.is_pristine && (region.protection & PROT_EXEC) != 0;
}

// Sets a switch point at `site`, and returns its address. `code` is the region at `at`, and `site`
// is in that region's file. Returns 0 if the site lies outside the region.
inline Address set_point(Space& space, Address at, const Region& code, CodeSite site) {
  const Address point = at + (site.offset - code.offset);
  if (!is_within(point, 1, at, code.end)) return 0;
  space.set_switch_point(point, site.first_byte);
  return point;
}

// Sets switch points at a random sample of `sites`, one in `one_in` on average. `salt` is the seed.
inline void set_sample_of_points(Space& space, Address at, const Region& code,
                                 std::span<const CodeSite> sites, std::size_t one_in,
                                 std::uint64_t salt) {
  const auto gap = [&](std::size_t nth) { return mix(salt + mix(nth)) % (2 * one_in - 1); };
  for (std::size_t nth = gap(sites.size()); nth < sites.size(); nth += 1 + gap(nth))
    set_point(space, at, code, sites[nth]);
}

}  // namespace quorate::sim::program
