// Appends an item to a short list, unless the list already contains it.
#pragma once

#include <algorithm>
#include <type_traits>
#include <vector>

namespace quorate {

template <class Item>
void add_once(std::vector<Item>& to, const std::type_identity_t<Item>& item) {
  if (std::ranges::find(to, item) == to.end()) to.push_back(item);
}

}  // namespace quorate
