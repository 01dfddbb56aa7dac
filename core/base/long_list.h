// A list that grows in place, however long it gets.
//
// A vector that outgrows its capacity is copied to a buffer of twice the size. With hundreds of
// megabytes, the copy blocks a node for longer than its peers' timeouts. So a long list reserves a
// large capacity at once. That takes only address space, and no memory until it is used.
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
  // With MALLOC_PERTURB_, which `meson test` sets, malloc would fill the whole reservation.
  mallopt(M_PERTURB, 0);
#endif
  // A sanitizer tracks every allocated byte, used or not, so reserve less under one.
  for (std::size_t ahead = kInstrumented ? kGiB : 1024 * kGiB; ahead >= kGiB; ahead /= 2) {
    try {
      return list.reserve(items + ahead / sizeof(Item));
    } catch (const std::bad_alloc&) {
      // The system refuses that much, so try half. If all tries fail, the list grows by copying.
    }
  }
}

// Reserves address space if `list` is about to become long. Call it before adding `more` items.
template <class Item>
void make_long_room(std::vector<Item>& list, std::size_t more) {
  const std::size_t items = list.size() + more;
  if (items > list.capacity() && items * sizeof(Item) >= kLongListBytes) lengthen(list, items);
}

}  // namespace quorate
