#include "sim/suite/frameworks/arguments.h"

#include <algorithm>

#include "sim/support/text/strings.h"

namespace quorate::sim::program {

std::string take_option(Arguments& words, const std::string& name) {
  std::string value;
  for (auto word = words.begin() + 1; word != words.end();) {
    const std::string option = word->substr(word->starts_with("--") ? 1 : 0);
    const int count = option.starts_with(name + '=')              ? 1
                      : option == name && word + 1 != words.end() ? 2
                                                                  : 0;
    if (count > 0) value = count == 1 ? option.substr(name.size() + 1) : word[1];
    word = count == 0 ? word + 1 : words.erase(word, word + count);
  }
  return value;
}

void remove_positionals(Arguments& words, StringList valued) {
  for (std::size_t at = 0; (at = first_positional(words, valued)) < words.size();)
    words.erase(words.begin() + static_cast<std::ptrdiff_t>(at));
}

std::size_t first_positional(const Arguments& words, StringList valued) {
  std::size_t at = 1;
  while (at < words.size() && words[at].starts_with('-'))
    at += std::ranges::contains(valued, words[at]) ? 2 : 1;
  return std::min(at, words.size());
}

}  // namespace quorate::sim::program
