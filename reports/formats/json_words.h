// The mapping between enumerators and their words in JSON.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/json/json_mapping.h"

namespace quorate::reports {

// An enumerator as its word; the words are in the order of the enumerators.
template <class Enum>
void map_word(const sim::JsonMapping& json, Enum& value,
              const std::vector<std::string_view>& words) {
  std::string word(words[static_cast<std::size_t>(value)]);
  json.text(word);
  const auto found = std::ranges::find(words, word);
  json.require(found != words.end(), "this word is not known");
  value = static_cast<Enum>(found - words.begin());
}

}  // namespace quorate::reports
