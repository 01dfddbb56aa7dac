// How does a list grow on a path that is taken often? As by std::vector::push_back, with the rare
// part out of the way.
//
// gcc inlines what push_back does when the storage is full: 300 bytes of code and six registers to
// save at each place, for what happens a few times in the life of a list. Here it is one cold
// function of each type, which the item does not pass through: so it need not lie in memory before
// it lies in the list.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "core/base/long_list.h"

namespace quorate {

template <class Item>
[[gnu::cold, gnu::noinline]] void make_room(std::vector<Item>& in) {
  // At once, instead of room for 1, 2, 4, 8 ... glibc keeps freed blocks up to this size at hand.
  constexpr std::size_t kFirstBytes = 1024;
  static_assert(sizeof(Item) <= kFirstBytes);
  const std::size_t items = std::max(2 * in.size(), kFirstBytes / sizeof(Item));
  make_long_room(in, items - in.size());
  in.reserve(items);
}

// Requires that `item` is none of the list's own.
template <class Item>
inline void push(std::vector<Item>& to, const Item& item) {
  if (to.size() == to.capacity()) [[unlikely]]
    make_room(to);
  if (to.size() == to.capacity()) __builtin_unreachable();  // so push_back need not ask
  to.push_back(item);
}

}  // namespace quorate
