// A list that grows in place, however long it gets.
//
// A list that has no more room is moved as a whole to where there is twice as much. A node stands
// still meanwhile, and with hundreds of megabytes that is longer than its peers wait. So a long
// list gets much room at once: address space, which costs no memory until it is used.
#pragma once

#ifdef __linux__
#include <malloc.h>
#endif

#include <cstddef>
#include <new>
#include <vector>

#include "core/base/instrumented.h"

namespace quorate {

inline constexpr std::size_t kLongListBytes = std::size_t{16} << 20;

// Reserves address space for a list of `items`: half of the memory of the machine, or more.
template <class Item>
[[gnu::cold, gnu::noinline]] void lengthen(std::vector<Item>& list, std::size_t items) {
  constexpr std::size_t kGiB = std::size_t{1} << 30;
#ifdef __GLIBC__
  // With MALLOC_PERTURB_, as `meson test` sets it, malloc would write to all of it, and so use it.
  mallopt(M_PERTURB, 0);
#endif
  // A sanitizer keeps books on each byte, used or not.
  for (std::size_t ahead = kInstrumented ? kGiB : 1024 * kGiB; ahead >= kGiB; ahead /= 2) {
    try {
      return list.reserve(items + ahead / sizeof(Item));
    } catch (const std::bad_alloc&) {
      // More than the system promises to anybody. If it promises hardly any, the list is moved.
    }
  }
}

// Call it before adding `more` items.
template <class Item>
void make_long_room(std::vector<Item>& list, std::size_t more) {
  const std::size_t items = list.size() + more;
  if (items > list.capacity() && items * sizeof(Item) >= kLongListBytes) lengthen(list, items);
}

}  // namespace quorate
